// The same load and output as jobs.py.
const Redis = require("ioredis");
const report = (label, start, outcome) => console.log(`${label} 0 ${start} ${Date.now() - start} ${outcome}`);
const attempt = reply => reply.then(() => "ok", e => e.message.slice(0, 60));

async function run(label, configure) {
  const options = { name: "main", sentinels: [0, 1, 2].map(i => ({ host: "127.0.0.1", port: 26379 + i })) };
  configure(options);
  const [producer, consumer] = [0, 1].map(() => new Redis(options).on("error", () => {}));
  if (process.argv[2] !== "idle") {
    setInterval(async () => report(label + "/producer", Date.now(), await attempt(producer.lpush(label, 1))), 100);
  }
  for (;;) {
    const outcome = await attempt(consumer.brpop(label, 4));
    report(label + "/consumer", Date.now(), outcome);
    if (outcome !== "ok") await new Promise(resolve => setTimeout(resolve, 1000));
  }
}

// CLIENTS
