// Sends an open-loop load through a real client library until it is killed.
//
//	node load.js SITUATION PORT CHANGES
//
// CHANGES is a JSON object with the scenario settings of a mitigation, which the situation
// applies as an application would. The script prints "ready" once the load is running, or else
// "cannot apply" and the settings in question. It exits with status 1 then, or if a request fails.
const { createHash } = require("node:crypto");
const { once } = require("node:events");
const { Queue, Worker } = require("bullmq");
const { RedisStore } = require("connect-redis");
const { Cluster } = require("ioredis");
const { RateLimiterRedis } = require("rate-limiter-flexible");
const { createCluster } = require("redis");

const [situation, port, json] = process.argv.slice(2);
const changes = new Map(Object.entries(JSON.parse(json)));
const value = "v".repeat(100);
const below = (n) => Math.floor(Math.random() * n);

// take removes the settings whose path matches, and returns the value of the last one.
function take(pattern) {
  let found;
  for (const path of [...changes.keys()].filter((path) => pattern.test(path))) {
    found = changes.get(path);
    changes.delete(path);
  }
  return found;
}

// These apply to the situation's own traffic, and not to the products in the background.
const readFrom = take(/^workload\.(?!product)[^.]*\.read_from$/);
const cacheMillis = take(/^workload\.(?!product)[^.]*\.cache\.ttl$/) ?? 0;
if (cacheMillis >= 10) {
  take(/^workload\.(?!product)[^.]*\.cache\./); // The cache below is unbounded and coalesces its misses.
}

async function ioredis(options) {
  const scaleReads = { undefined: "master", any: "all", replica: "slave" }[readFrom];
  const client = new Cluster([{ host: "127.0.0.1", port: Number(port) }], { scaleReads, slotsRefreshTimeout: 10_000, ...options });
  await once(client, "ready");
  return client;
}

const cache = new Map();

// cached returns the result of read, or a recent one for the same key.
function cached(key, read) {
  if (!(cache.get(key)?.until > Date.now())) {
    cache.set(key, { until: Date.now() + cacheMillis, result: read() });
  }
  return cache.get(key).result;
}

async function fill(n, write) {
  for (let i = 0; i < n; i += 100) {
    await Promise.all(Array.from({ length: 100 }, (_, j) => write(i + j)));
  }
}

const streams = [];

// background adds the evenly spread traffic of an ordinary cache.
async function background(shared) {
  const client = readFrom ? await ioredis({ scaleReads: "master" }) : shared;
  await fill(3000, (i) => client.set(`product:${i}`, value));
  streams.push([400, (key = `product:${below(3000)}`) => (below(10) ? client.get(key) : client.set(key, value))]);
}

// Each situation adds pairs of a rate per second and a request to streams.
const situations = {
  // One tenant makes 60% of the requests to a rate limiter, far more than its limit of 100 per second.
  async "rate-limiter-flexible"() {
    const client = await ioredis();
    await background(client);
    const points = 100;
    const inMemoryBlockOnConsumed = take(/^workload\.[^.]*\.reject_locally$/) ? points : 0;
    const limiter = new RateLimiterRedis({ storeClient: client, points, duration: 1, inMemoryBlockOnConsumed });
    const consume = (key) => limiter.consume(key).catch((refusal) => {
      if (refusal instanceof Error) throw refusal;
    });
    const parts = take(/^workload\.[^.]*(acme|rlflx)[^.]*\.shards$/);
    take(/^workload\.[^.]*(acme|rlflx)[^.]*\.(independent_shards|same_slot)$/); // A request uses one part anyway.
    streams.push([1500, () => consume(below(10) < 6 ? `acme${parts ? `:${below(parts)}` : ""}` : `tenant-${below(2000)}`)]);
  },

  // One tenant's sessions share a hash tag.
  async "connect-redis"() {
    const client = createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${port}` }], useReplicas: Boolean(readFrom) });
    await client.connect();
    const prefix = take(/^workload\.sess-acme[^.]*\.keys$/)?.includes("{") === false ? "sess:acme:" : "sess:{acme}:";
    const stores = [new RedisStore({ client, prefix }), new RedisStore({ client, prefix: "sess:" })];
    const session = { cookie: { maxAge: 864e5 }, user: value };
    const id = (i) => createHash("sha256").update(String(i)).digest("base64url").slice(0, 32);
    await fill(4000, (i) => stores[i % 2].set(id(i), session));
    streams.push([1000, async (i = 2 * below(2000) + (below(10) < 6 ? 0 : 1), store = stores[i % 2]) => {
      await cached(i, () => store.get(id(i)));
      await (below(5) ? store.touch(id(i), session) : store.set(id(i), session));
    }]);
  },

  // All jobs go through one queue.
  async bullmq() {
    const connection = await ioredis();
    await background(connection);
    const perPrimary = take(/^workload\.bull[^.]*\.tags\.per_primary$/);
    take(/^workload\.bull[^.]*\.(keys|count|same_slot|tags\.template)$/); // the rest of that split
    const parts = take(/^workload\.bull[^.]*\.(shards|tags)$/) ?? (perPrimary ? 3 * perPrimary : 1);
    const queues = [];
    for (let i = 0; i < parts; i++) {
      const name = `{emails${i || ""}}`;
      queues.push(new Queue(name, { connection }));
      new Worker(name, async () => {}, { connection: await ioredis({ redisOptions: { maxRetriesPerRequest: null } }), concurrency: 20 });
    }
    streams.push([200, () => queues[below(parts)].add("send", { body: value }, { removeOnComplete: true })]);
  },

  // Most requests read the top of one leaderboard.
  async ioredis() {
    const client = await ioredis();
    await background(client);
    await fill(10_000, (i) => client.zadd("leaderboard:global", below(1e5), `player:${i}`));
    streams.push([200, () => client.zincrby("leaderboard:global", 1, `player:${below(10_000)}`)]);
    streams.push([700, () => cached("top", () => client.zrevrangeBuffer("leaderboard:global", 0, 99, "WITHSCORES"))]);
  },
};

async function main() {
  await situations[situation]();
  if (changes.size > 0) {
    console.log(`cannot apply ${[...changes.keys()].join(", ")}`);
    process.exit(1);
  }
  for (const [rate, request] of streams) {
    let next = performance.now();
    setInterval(() => {
      for (; next <= performance.now(); next -= (1000 * Math.log(1 - Math.random())) / rate) {
        request(); // An unhandled rejection ends the process.
      }
    }, 1);
  }
  console.log("ready");
}

main();
