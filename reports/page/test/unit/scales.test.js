import assert from "node:assert/strict";
import { test } from "node:test";
import { linearAxis, linearScale, linePath, logAxis, logScale, spreadLabels } from "../../src/scales.js";

test("scales interpolate and clamp", () => {
  assert.deepEqual([-1, 0, 5, 11].map(linearScale(0, 10, 200, 100)), [200, 200, 150, 100]);
  assert.deepEqual([0, 1, 10, 1000].map(logScale(1, 100, 0, 50)), [0, 0, 25, 50]);
});

test("a linear axis ends at the first round tick that covers the data", () => {
  assert.deepEqual(linearAxis(145_000).ticks, [0, 50_000, 100_000, 150_000]);
  assert.deepEqual(linearAxis(4).ticks, [0, 1, 2, 3, 4]);
  assert.deepEqual(linearAxis(0), { low: 0, high: 1, ticks: [0] });
});

test("a logarithmic axis ignores missing values", () => {
  assert.deepEqual(logAxis([null, 0, 250, 10_000]), { low: 100, high: 13_000, ticks: [100, 1000, 10_000] });
  assert.deepEqual(logAxis([null]).ticks, []);
});

test("overlapping labels are spread in order", () => {
  assert.deepEqual(spreadLabels([12, 10, 100, 11], 10), [30, 10, 100, 20]);
});

test("a line has gaps at missing points", () => {
  assert.equal(
    linePath([
      [0, 1],
      [1, 2],
      [2, null],
      [3, 4],
    ]),
    "M0.0 1.0L1.0 2.0M3.0 4.0",
  );
});
