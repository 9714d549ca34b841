// Runs BullMQ on three Redis primaries over loopback and prints each server's
// CPU time as CSV. It needs Linux, redis-server and redis-cli:
//
//   npm install bullmq@6.9.0 ioredis@6.2.0
//   chrt --fifo 10 node measure.mjs > cpu.csv
//
// Real-time priority keeps other processes from stretching the script times in
// INFO commandstats, which are wall time. With the argument "monitor", it prints
// the commands of a few jobs instead.
import { execFileSync, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { Queue, Worker } from "bullmq";
import { Cluster, Redis } from "ioredis";

const runs = 3;
const seconds = 3;
const workers = 6; // in all, divided evenly among the queues
const processingMs = 5;
const payload = { text: "x".repeat(200) };

// Each case is a number of queues and the jobs per second for all of them together.
const cases = [[1, 400], [2, 400], [3, 400], [6, 400], [1, 700], [3, 700]];

function freePort() {
  return new Promise((resolve) => {
    const s = createServer().listen(0, "127.0.0.1", () => {
      const { port } = s.address();
      s.close(() => resolve(port));
    });
  });
}

async function startCluster(dir) {
  const nodes = [];
  for (let i = 0; i < 3; i++) {
    const port = await freePort();
    const args = ["--port", port, "--cluster-port", await freePort(), "--bind", "127.0.0.1", "--dir", dir, "--save", "",
      "--cluster-enabled", "yes", "--cluster-config-file", `nodes-${i}.conf`];
    nodes.push({ port, server: spawn("redis-server", args, { stdio: "ignore" }) });
  }
  process.on("exit", () => nodes.forEach((n) => n.server.kill("SIGKILL")));
  await sleep(500);
  execFileSync("redis-cli", ["--cluster", "create", ...nodes.map((n) => `127.0.0.1:${n.port}`), "--cluster-yes"]);
  for (const n of nodes) n.admin = new Redis(n.port, "127.0.0.1");
  await sleep(2500);
  return nodes;
}

// cpuMicros returns the CPU time of a server's main thread.
const cpuMicros = (n) => Number(readFileSync(`/proc/${n.server.pid}/schedstat`, "utf8").split(" ")[0]) / 1000;

// poisson calls f at random times, at the given mean rate, and returns the number of calls.
async function poisson(rate, duration, f) {
  const pending = [];
  const start = performance.now();
  for (let due = start; due < start + duration * 1000; due -= (Math.log(Math.random()) * 1000) / rate) {
    if (due > performance.now()) await sleep(due - performance.now());
    pending.push(f());
  }
  await Promise.all(pending);
  return pending.length;
}

// measure prints one row per node for the load, which returns its number of operations.
async function measure(nodes, label, load) {
  await Promise.all(nodes.map((n) => n.admin.config("RESETSTAT")));
  const before = nodes.map(cpuMicros);
  const start = performance.now();
  const ops = await load();
  const elapsed = (performance.now() - start) / 1000;
  const cpu = nodes.map((n, i) => cpuMicros(n) - before[i]);
  for (const [i, n] of nodes.entries()) {
    const info = await n.admin.info("all");
    const stat = (command) => new RegExp(`cmdstat_${command}:calls=(\\d+),usec=(\\d+)`).exec(info)?.slice(1) ?? [0, 0];
    const reads = /total_reads_processed:(\d+)/.exec(info)[1];
    console.log([...label, i, elapsed.toFixed(3), ops, cpu[i].toFixed(0), reads, ...stat("evalsha"), stat("bzpopmin")[0]].join());
  }
}

// withQueues starts the workers and passes f a function that adds a job to a random queue.
async function withQueues(nodes, count, f) {
  const names = Array.from({ length: count }, (_, i) => `{jobs-${i}}`);
  const connections = [];
  const connect = () => {
    connections.push(new Cluster([{ host: "127.0.0.1", port: nodes[0].port }]));
    return connections.at(-1);
  };
  const producer = connect();
  const defaultJobOptions = { removeOnComplete: true };
  const queues = names.map((name) => new Queue(name, { connection: producer, defaultJobOptions }));
  const pool = Array.from({ length: workers }, (_, i) =>
    new Worker(names[i % names.length], () => sleep(processingMs), { connection: connect() }));
  await Promise.all([...queues, ...pool].map((x) => x.waitUntilReady()));
  await f(() => queues[Math.floor(Math.random() * queues.length)].add("job", payload));
  await Promise.all([...pool, ...queues].map((x) => x.close()));
  connections.forEach((c) => c.disconnect());
  await Promise.all(nodes.map((n) => n.admin.flushall()));
}

async function printCommands(nodes) {
  await withQueues(nodes, 1, async (add) => {
    await poisson(200, 0.5, add);
    await sleep(200);
    for (const n of nodes) {
      const monitor = await n.admin.monitor();
      monitor.on("monitor", (_, args, source) => console.log(source === "lua" ? "   " : source, args[0], args[1], args.join(" ").length));
    }
    for (const burst of [1, 1, 8]) {
      await Promise.all(Array.from({ length: burst }, add));
      await sleep(100);
      console.log();
    }
  });
}

// referenceScript shows how much slower scripts run on a server that sleeps between
// requests and wakes up with cold caches. It shares no code with BullMQ.
const referenceScript = `
  local item = cjson.decode(ARGV[1])
  local id = redis.call("INCR", KEYS[1] .. ":n")
  local key = KEYS[1] .. ":" .. id
  redis.call("HSET", key, "text", item.text, "id", id)
  redis.call("LPUSH", KEYS[1] .. ":list", id)
  redis.call("ZADD", KEYS[1] .. ":zset", id, "latest")
  redis.call("XADD", KEYS[1] .. ":stream", "MAXLEN", "~", 1000, "*", "id", id)
  redis.call("RPOP", KEYS[1] .. ":list")
  local fields = redis.call("HGETALL", key)
  redis.call("DEL", key)
  return fields`;

// measureBackToBack measures each script in large batches, when the caches are warm.
async function measureBackToBack(nodes, client, run) {
  const batch = async (name, f) => {
    let results;
    await measure(nodes, [name, 1, 0, run], async () =>
      (results = await Promise.all(Array.from({ length: 1000 }, (_, i) => f(i)))).length);
    return results;
  };
  const queue = new Queue("{jobs-0}", { connection: client, defaultJobOptions: { removeOnComplete: true } });
  const worker = new Worker("{jobs-0}", null, { connection: client, autorun: false });
  const add = () => queue.add("job", payload);
  const claim = () => worker.getNextJob("token", { block: false });
  await add().then(claim).then((job) => job.moveToCompleted(null, "token", true)); // loads the scripts
  await batch("warm-reference", () => client.reference("{jobs-0}", JSON.stringify(payload)));
  await batch("warm-claim-empty", claim);
  await batch("warm-add", add);
  const jobs = await batch("warm-claim", claim);
  await batch("warm-finish-empty", (i) => jobs[i].moveToCompleted(null, "token", true));
  await worker.close(true);
}

async function printCPU(nodes) {
  const client = new Cluster([{ host: "127.0.0.1", port: nodes[0].port }]);
  client.defineCommand("reference", { numberOfKeys: 1, lua: referenceScript });
  await client.reference("{jobs-0}", JSON.stringify(payload));
  console.log("load,queues,rate,run,node,seconds,ops,cpu_us,reads,scripts,script_us,bzpopmin");
  for (let run = 1; run <= runs; run++) {
    await measure(nodes, ["idle", 0, 0, run], () => sleep(1000, 0));
    await measureBackToBack(nodes, client, run);
    for (const [queues, rate] of cases) {
      // The baselines reach the same nodes about as often as the jobs' requests do. They are
      // measured next to each case, because the speed of a shared core varies.
      const key = () => `{jobs-${Math.floor(Math.random() * queues)}}`;
      await measure(nodes, ["get", queues, rate, run], () => poisson(4 * rate, 0.6, () => client.get(key())));
      await measure(nodes, ["reference", queues, rate, run], () =>
        poisson(4 * rate, 0.6, () => client.reference(key(), JSON.stringify(payload))));
      await withQueues(nodes, queues, async (add) => {
        await poisson(rate, 0.5, add); // warm-up
        await measure(nodes, ["jobs", queues, rate, run], () => poisson(rate, seconds, add));
      });
    }
  }
}

const dir = mkdtempSync(`${tmpdir()}/bullmq-`);
const nodes = await startCluster(dir);
await (process.argv[2] === "monitor" ? printCommands(nodes) : printCPU(nodes));
rmSync(dir, { recursive: true });
process.exit();
