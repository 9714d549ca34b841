// Scales map data values to pixel coordinates, and axes choose a range and tick marks for the data.

import { clamp } from "./util.js";

/** Returns a function that maps [low, high] linearly to [from, to], clamping values outside the range. */
export const linearScale = (low, high, from, to) => (value) =>
  from + ((clamp(value, low, high) - low) / (high - low)) * (to - from);

/** Returns a function that maps [low, high] logarithmically to [from, to]. */
export function logScale(low, high, from, to) {
  const scale = linearScale(Math.log10(low), Math.log10(high), from, to);
  return (value) => scale(Math.log10(Math.max(value, low)));
}

/** Returns an axis from zero to at least max, with up to five evenly spaced ticks after zero. */
export function linearAxis(max) {
  if (!(max > 0)) return { low: 0, high: 1, ticks: [0] };
  const magnitude = 10 ** Math.floor(Math.log10(max / 3));
  const step = [1, 2, 5, 10].map((n) => n * magnitude).find((candidate) => max / candidate <= 5);
  const ticks = Array.from({ length: Math.ceil(max / step) + 1 }, (_, i) => i * step);
  return { low: 0, high: ticks.at(-1), ticks };
}

/** Returns a logarithmic axis that covers all positive values, with a tick at each power of ten. */
export function logAxis(values) {
  const positive = values.filter((value) => value > 0);
  if (positive.length === 0) return { low: 1, high: 10, ticks: [] };
  const low = 10 ** Math.floor(Math.log10(Math.min(...positive)));
  const high = Math.max(10 * low, 1.3 * Math.max(...positive));
  const ticks = [];
  for (let tick = low; tick <= high; tick *= 10) ticks.push(tick);
  return { low, high, ticks };
}

/** Moves label positions down until they are at least minGap apart, preserving their order. */
export function spreadLabels(positions, minGap) {
  const order = positions.map((_, i) => i).sort((a, b) => positions[a] - positions[b]);
  const spread = [...positions];
  for (let k = 1; k < order.length; k++) {
    spread[order[k]] = Math.max(spread[order[k]], spread[order[k - 1]] + minGap);
  }
  return spread;
}

/** Returns SVG path data that connects [x, y] points. A point without a finite y leaves a gap. */
export function linePath(points) {
  let path = "";
  let command = "M";
  for (const [x, y] of points) {
    if (Number.isFinite(y)) path += `${command}${x.toFixed(1)} ${y.toFixed(1)}`;
    command = Number.isFinite(y) ? "L" : "M";
  }
  return path;
}
