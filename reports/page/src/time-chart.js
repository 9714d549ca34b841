// Line charts over time. Each has one unit, and a legend that names every line.

import { el } from "./dom.js";
import { formatBytes, formatCount, formatMicros, formatPercent, formatRate, trimZeros } from "./format.js";
import { linearAxis, linearScale, linePath, logAxis, logScale } from "./scales.js";
import { em, gridLines, line, svg } from "./svg.js";
import { mean, sum } from "./util.js";

/**
 * @typedef {object} TimeChart
 * @property {string} title
 * @property {string} [note] a qualification of the title
 * @property {(value: number) => string} format
 * @property {Line[]} lines the main line first
 * @property {{name: string, value: number}} [limit] a level to mark with a dashed line
 * @property {string} [gapName] the meaning of gaps in the main line, which are then shaded
 * @property {boolean} [log] whether the y axis is logarithmic
 *
 * @typedef {object} Line
 * @property {string} name
 * @property {string} color
 * @property {[number, number | null][]} points pairs of seconds and value; null leaves a gap
 */

const MAX_RATE_POINTS = 250; // Finer buckets hold so few operations that their rates are mostly noise.
const NODE_COLORS = ["var(--hot)", "var(--text)", "var(--fill-strong)"];
const UNIT_FORMATS = {
  bytes: formatBytes,
  "bytes/s": (rate) => (rate ? `${formatBytes(rate)}/s` : "0"),
  cores: (cores) => (cores ? `${formatCount(cores)} ${cores === 1 ? "core" : "cores"}` : "0"),
  share: formatPercent,
};

/** Returns a point for each group of buckets. valueIn takes a group's first bucket and the one after its last. */
function mergeBuckets(run, valueIn) {
  const step = Math.ceil(run.bucketCount / MAX_RATE_POINTS);
  const points = [];
  for (let from = 0; from < run.bucketCount; from += step) {
    const to = Math.min(from + step, run.bucketCount);
    points.push([run.secondsAt((from + to - 1) / 2), valueIn(from, to)]);
  }
  return points;
}

/** Returns a line for each run, from its series of operations per second. */
function rateLines(runs, field) {
  return runs.map((run) => ({
    name: run.label,
    color: run.color,
    points: mergeBuckets(run, (from, to) => run.slowdown * mean(run.series[field].slice(from, to))),
  }));
}

/** Returns the chart of successful operations. In this and the next two functions, runs[0] is the main run. */
export function throughputChart(runs) {
  const offered = runs[0].slowdown * runs[0].strategy.offered_load;
  const chart = { title: "Throughput", format: formatRate, lines: rateLines(runs, "throughput") };
  if (offered > 0 && runs[0].strategy.peak && runs[0].series.offered_load) {
    const [line] = rateLines([runs[0]], "offered_load");
    chart.lines.push({ ...line, name: "offered load", color: "var(--text)" });
    return chart;
  }
  return { ...chart, limit: offered > 0 && { name: "mean offered load", value: offered } };
}

/** Returns the chart of failed operations. */
export const errorChart = (runs) => ({
  title: "Errors",
  format: formatRate,
  lines: rateLines(runs, "errors"),
});

/** Returns the chart of P99 latency. */
export function latencyChart(runs) {
  const [{ playback, p99Limit, p99Workload, series, slowdown }] = runs;
  const notes = [
    series.errors.some(Boolean) && "successful operations",
    !p99Workload && playback && "by start time",
  ];
  return {
    title: p99Workload ? `P99 latency of ${p99Workload.name}` : "P99 latency",
    note: notes.filter(Boolean).join(", "),
    gapName: playback && (slowdown > 1 ? "not measured in the preview" : "no reply, or no traffic"),
    format: formatMicros,
    log: true,
    lines: runs.map((run) => ({
      name: run.label,
      color: run.color,
      points: run.p99Series().map((p99, bucket) => [run.secondsAt(bucket), p99 || null]),
    })),
    limit: p99Limit > 0 && { name: "SLO", value: p99Limit },
  };
}

/** Returns the chart of the main-thread utilization of whichever node is busiest at the time. */
export function cpuChart(runs) {
  const lines = runs.map((run) => ({
    name: run.label,
    color: run.color,
    points: mergeBuckets(run, (from, to) =>
      Math.max(...run.nodes.map(({ cpu }) => mean(cpu.slice(from, to)))),
    ),
  }));
  return { title: "CPU of the busiest node", format: formatPercent, lines };
}

/** Returns the chart of jobs that wait for a consumer, or null if the main run has no job queues. */
export function backlogChart(runs) {
  const lines = runs.map((run) => {
    const queues = run.strategy.workloads.map(({ queue }) => queue?.depths).filter(Boolean);
    const points = (queues[0] ?? []).map((_, i, { length }) => [
      ((i + 1) / length) * run.totalSeconds,
      run.slowdown * sum(queues.map((depths) => depths[i])),
    ]);
    return { name: run.label, color: run.color, points };
  });
  const format = (jobs) => formatCount(Math.round(jobs));
  return lines[0].points.length > 0 ? { title: "Waiting jobs", format, lines } : null;
}

/** Returns the chart for a reports.ResourceChart of a run. */
export function resourceChart(run, { view, title, unit, limit, limit_name: limitName, lines, omitted }) {
  return {
    title,
    note: omitted > 0 && `the ${lines.length} most affected of ${lines.length + omitted} nodes`,
    format: UNIT_FORMATS[unit],
    gapName: view === "memory" ? "node is down" : "warm-up",
    lines: lines.map(({ name, values }, i) => ({
      name,
      color: NODE_COLORS[i],
      points: values.map((value, k) => [((k + 1) / values.length) * run.totalSeconds, value]),
    })),
    limit: limit > 0 && { name: limitName, value: limit },
  };
}

/** Says whether the most affected node is at the limit of a view's main resource at the given time. */
export function describeResource(run, view, seconds) {
  const resource = run.resources.find((r) => r.view === view);
  const [{ name, values }] = resource.lines;
  const value = values[Math.min(values.length - 1, Math.floor((seconds / run.totalSeconds) * values.length))];
  if (value === null) return "";
  let relation = value < 0.97 * resource.limit ? "below" : "at";
  if (value > 1.03 * resource.limit) relation = "above";
  return `${resource.title}: ${name} is ${relation} the limit. `;
}

/** Describes the value of a chart's main line at the given time, for screen readers. */
export function describeValue({ title, format, lines: [{ points }] }, seconds) {
  const [, value] = points.find(([time]) => time >= seconds) ?? points.at(-1);
  return `${title}: ${value === null ? "unknown" : format(value)}.`;
}

/** Draws a TimeChart whose plot area has the given height. */
export function drawTimeChart({ title, note, format, lines, limit, gapName, log }, axis, plotHeight) {
  const [top, bottom] = [0.6 * em(), 0.6 * em() + plotHeight];
  const valuesOf = ({ points }) => points.map(([, value]) => value).filter((value) => value !== null);
  const values = [...lines.flatMap(valuesOf), limit?.value ?? 0];
  const { low, high, ticks } = log ? logAxis(values) : linearAxis(Math.max(...values));
  const y = (log ? logScale : linearScale)(low, high, bottom, top);
  const tickStride = Math.ceil((1.4 * em() * ticks.length) / plotHeight);
  // Two strategies with the same verdict have the same color.
  const style = (i) => {
    if (i === 0) return "series main";
    return `series dash-${lines[i].color === lines[0].color ? i : i - 1}`;
  };
  const curves = lines.map(({ color, points }, i) =>
    el("path", {
      d: linePath(points.map(([seconds, value]) => [axis.x(seconds), value === null ? null : y(value)])),
      color,
      class: style(i),
    }),
  );

  const gaps = gapName ? findGaps(lines[0].points, axis) : [];
  const limitName = limit && `${limit.name}: ${trimZeros(format(limit.value))}`;
  const main = valuesOf(lines[0]);
  const range = main.length > 0 ? `${format(Math.min(...main))} to ${format(Math.max(...main))}` : "no data";
  return el(
    "div",
    { class: "time-chart" },
    el(
      "div",
      { class: "chart-heading" },
      el("h3", {}, title),
      note && el("span", { class: "small" }, note),
      el(
        "p",
        { class: "small legend" },
        lines.map(({ name, color }, i) => legendLine(name, style(i), color)),
        limit && legendLine(limitName, "target"),
        gaps.length > 0 && el("span", { class: "legend-item" }, el("i", { class: "swatch gap" }), gapName),
      ),
    ),
    svg(
      axis.width,
      bottom + 1.8 * em(),
      `${title} of ${lines[0].name} over time: ${range}`,
      gaps.map(([from, to]) =>
        el("rect", { x: from, y: top, width: to - from, height: plotHeight, class: "gap" }),
      ),
      gridLines(
        ticks.filter((_, i) => i % tickStride === 0),
        y,
        axis.left,
        axis.right,
        format,
      ),
      curves.toReversed(),
      limit && line(axis.left, y(limit.value), axis.right, y(limit.value), "target"),
      axis.overlay(top, bottom),
    ),
  );
}

/** Returns the ranges of x in which points have no value, except for those that are too narrow to matter. */
function findGaps(points, axis) {
  const gaps = [];
  let from = axis.left;
  for (const [i, [seconds, value]] of points.entries()) {
    if (value === null) continue;
    if (points[i - 1]?.[1] === null) gaps.push([from, axis.x(seconds)]);
    from = axis.x(seconds);
  }
  if (points.at(-1)[1] === null) gaps.push([from, axis.right]);
  return gaps.filter(([start, end]) => end - start > 0.02 * (axis.right - axis.left));
}

/** Returns a legend entry for a line with the given CSS classes. */
export function legendLine(name, className, color) {
  const sample = svg(22, 10, null, el("path", { d: "M0 5H22", class: className, color }));
  return el("span", { class: "legend-item" }, sample, name);
}
