import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import {
  formatCount,
  formatMicros,
  formatPercent,
  formatRate,
  formatSeconds,
  trimZeros,
} from "../../src/format.js";

test("formats numbers like the Go package internal/text", () => {
  const cases = JSON.parse(
    readFileSync(new URL("../../../../internal/text/testdata/numbers.json", import.meta.url)),
  );
  const formats = { micros: formatMicros, rate: formatRate, count: formatCount, percent: formatPercent };
  for (const [unit, format] of Object.entries(formats)) {
    for (const { value, text } of cases[unit]) {
      // The page spells out the unit of a rate, which the text report abbreviates.
      assert.equal(format(value), text.replace(/ ([kM]?)\/s$/, "$1 ops/s"), `${unit}(${value})`);
    }
  }
});

test("formats missing values as a dash", () => {
  for (const value of [null, undefined, Number.NaN, Infinity]) {
    assert.equal(formatMicros(value), "-");
    assert.equal(formatPercent(value), "-");
  }
});

test("trims only zeros after the decimal point", () => {
  assert.deepEqual(["2.50 ms", "1.00k ops/s", "100 µs", "10.0", "0.05"].map(trimZeros), [
    "2.5 ms",
    "1k ops/s",
    "100 µs",
    "10",
    "0.05",
  ]);
  assert.equal(formatSeconds(1.5), "1.5 s");
});
