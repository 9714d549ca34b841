import assert from "node:assert/strict";
import { test } from "node:test";
import { findSweep, groupName } from "../../src/sweep.js";

const run = (name, changes) => ({ name, strategy: { changes } });

test("groups runs that differ only in the varied setting", () => {
  const runs = [12, 3, 6].flatMap((n) => [
    run(`plain-primaries-${n}`, { "cluster.primaries": n }),
    run(`retry-primaries-${n}`, { "client.retries": 3, "cluster.primaries": n }),
  ]);
  const { path, values, groups } = findSweep(runs);
  assert.equal(path, "cluster.primaries");
  assert.deepEqual(values, [3, 6, 12]);
  assert.deepEqual(
    groups.map((group) => groupName(group, path)),
    ["plain", "retry"],
  );
});

test("two values are not a sweep", () => {
  assert.equal(findSweep([run("base"), run("a", { x: 1 }), run("b", { x: 2 })]), null);
});
