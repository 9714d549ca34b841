// Usage: node node-redis.js PORT. See ../clients_test.go.
import assert from "node:assert/strict";
import { createCluster } from "redis";

const cluster = await createCluster({ rootNodes: [{ url: `redis://127.0.0.1:${process.argv[2]}` }] }).connect();
for (const key of ["a", "b", "c"]) {
  await cluster.set(`{${key}}node-redis`, "12345");
  assert.deepEqual(await cluster.mGet([`{${key}}node-redis`, `{${key}}missing`]), ["xxxxx", null]);
}
assert.equal(cluster.masters.length, 3);
const node = await cluster.nodeClient(cluster.masters[0]);
assert.equal((await node.configGet("maxmemory-policy"))["maxmemory-policy"], "noeviction");
assert.equal((await node.role()).role, "master");
assert.ok((await node.clientList()).length > 1);
await cluster.close();
console.log("ok");
