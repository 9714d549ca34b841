// Number formatting. The rules match the Go package internal/text, and both are tested against
// internal/text/testdata/numbers.json.

import { clamp } from "./util.js";

// Each unit is a list of [power of ten, suffix] pairs in increasing order.
const MICROSECONDS = [
  [-3, " ns"],
  [0, " µs"],
  [3, " ms"],
  [6, " s"],
];
const RATE = [
  [0, " ops/s"],
  [3, "k ops/s"],
  [6, "M ops/s"],
];
const BYTES = [
  [0, " B"],
  [3, " kB"],
  [6, " MB"],
  [9, " GB"],
  [12, " TB"],
];
const COUNT = [[0, ""]];

/** Returns the power of ten of x's leading digit after rounding x to the given number of digits. */
const exponentOf = (x, digits) => Number(x.toExponential(digits - 1).split("e")[1]);

/** Rounds x to a multiple of 10^precision and formats it in units of 10^scale. */
function formatDecimal(x, precision, scale) {
  const step = 10 ** Math.abs(precision);
  const rounded = precision < 0 ? Math.round(x * step) / step : Math.round(x / step) * step;
  if (rounded === 0) return "0";
  const [whole, fraction] = (rounded / 10 ** scale).toFixed(Math.max(0, scale - precision)).split(".");
  const grouped = whole.length > 4 ? whole.replace(/\B(?=(\d{3})+$)/g, ",") : whole;
  return fraction ? `${grouped}.${fraction}` : grouped;
}

/** Formats x with three significant digits. */
export function formatNumber(x, unit) {
  if (!Number.isFinite(x)) return "-";
  if (x === 0) return "0";
  const precision = Number.isInteger(x) && Math.abs(x) < 1000 ? 0 : exponentOf(x, 3) - 2;
  const magnitude = Math.abs(Number(x.toPrecision(3)));
  const [scale, suffix] = unit.findLast(([exponent]) => magnitude >= 10 ** exponent) ?? unit[0];
  return formatDecimal(x, precision, scale) + suffix;
}

/** Formats a duration given in microseconds, such as "2.50 ms". */
export const formatMicros = (micros) => formatNumber(micros, MICROSECONDS);

/** Formats a number of operations per second, such as "145k ops/s". */
export const formatRate = (rate) => formatNumber(rate, RATE);

/** Formats a number of bytes, such as "1.50 GB". */
export const formatBytes = (bytes) => formatNumber(bytes, BYTES);

/** Formats a count, such as "12,300". */
export const formatCount = (count) => formatNumber(count, COUNT);

/** Formats a duration given in seconds, without trailing zeros, such as "1.5 s". */
export const formatSeconds = (seconds) => trimZeros(formatMicros(seconds * 1e6));

/** Formats a fraction as a percentage: whole numbers from 10% up, two significant digits below. */
export function formatPercent(fraction) {
  if (!Number.isFinite(fraction)) return "-";
  if (fraction === 0) return "0";
  const percent = 100 * fraction;
  return `${formatDecimal(percent, clamp(exponentOf(percent, 2) - 1, -4, 0), 0)}%`;
}

/** Removes trailing zeros after the decimal point: "2.50 ms" becomes "2.5 ms". */
export const trimZeros = (text) => text.replace(/(\.\d*?)0+(?=\D|$)/, "$1").replace(/\.(?=\D|$)/, "");
