import { el, setChildren } from "./dom.js";
import { formatMicros, formatPercent, formatSeconds } from "./format.js";
import { linearScale, linePath, logAxis, logScale } from "./scales.js";
import { chartWidth, em, gridLines, label, line, svg, text, textWidth, thresholdLine } from "./svg.js";

const MARKER_LABELS = new Map([
  ["election-won", "replica promoted"],
  ["elected-leader", "Sentinel leader elected"],
]);
const TICK_SECONDS = [
  0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 3600, 10800, 43200,
];

/**
 * Plots P99 latency over time, with errors and events. A transparent range input covers the chart,
 * so the user can move through the run with the mouse or the keyboard.
 */
export class Timeline {
  #container;
  #onSeek;
  #run;
  #x;
  #cursor;
  #slider;

  /** onSeek is called with a bucket when the user moves the cursor. */
  constructor(container, onSeek) {
    this.#container = container;
    this.#onSeek = onSeek;
  }

  /** Plots run, with the other runs of the same duration as thinner lines. The reference run is labeled. */
  show(run, allRuns, reference) {
    const width = chartWidth(this.#container);
    const height = Math.round(13.5 * em());
    const [left, right, top, bottom] = [4.6 * em(), width - 4, 1.9 * em(), height - 2 * em()];
    const others = allRuns.filter((other) => other !== run && other.hasSameDuration(run));
    const { low, high, ticks } = logAxis([
      ...[run, ...others].flatMap((r) => r.p99Series()),
      run.p99Threshold,
    ]);
    const x = linearScale(0, run.totalSeconds, left, right);
    const y = logScale(low, high, bottom, top);
    const plot = { x, y, left, right, top, bottom };
    const curve = (r, emphasis) => {
      const points = r.p99Series().map((p99, bucket) => [x(r.secondsAt(bucket)), p99 ? y(p99) : null]);
      return el("path", { d: linePath(points), color: r.color, class: `series ${emphasis}` });
    };
    const referenceP99 = others.includes(reference) && reference.p99Series().findLast(Boolean);

    this.#run = run;
    this.#x = x;
    this.#cursor = line(0, top - 4, 0, bottom + 4, "cursor");
    const chart = svg(
      width,
      height,
      null,
      text(left, em(), width > 560 ? chartTitle(run) : "P99 latency", "muted"),
      gridLines(ticks, y, left, right, formatMicros),
      timeTicks(run, plot, height - 5),
      errorOverlay(run, plot),
      run.p99Threshold && thresholdLine(left, right, y(run.p99Threshold), formatMicros(run.p99Threshold)),
      others.map((other) => curve(other, other === reference ? "reference" : "background")),
      referenceP99 && label(right, y(referenceP99) - 6, reference.name, "muted", "end"),
      curve(run, "selected"),
      this.#cursor,
      missingDataLabel(run, plot),
      eventMarkers(run.markers, plot),
    );

    this.#slider = el("input", {
      type: "range",
      id: "time-slider",
      min: 0,
      max: run.bucketCount - 1,
      "aria-label": "Simulated time",
      oninput: () => this.#onSeek(Number(this.#slider.value)),
    });
    // Extend the slider by half a thumb on each side, so that its travel matches the x axis.
    this.#slider.style.left = `${left - 8}px`;
    this.#slider.style.width = `${right - left + 16}px`;
    setChildren(this.#container, chart, this.#slider);
  }

  /** Moves the cursor to a bucket. Screen readers announce the description. */
  seek(bucket, description) {
    const x = this.#x(this.#run.secondsAt(bucket));
    this.#cursor.setAttribute("x1", x);
    this.#cursor.setAttribute("x2", x);
    this.#slider.value = bucket;
    this.#slider.setAttribute("aria-valuetext", description);
  }
}

function chartTitle(run) {
  if (!run.recording) return "P99 latency";
  const notes = [];
  if (run.strategy.seeds_finished > 1) notes.push("first seed");
  if (run.series.errors.some(Boolean)) notes.push("hidden when over 10% fail");
  return `P99 latency by start time${notes.length > 0 ? ` (${notes.join("; ")})` : ""}`;
}

function timeTicks({ totalSeconds }, { x, left, right }, y) {
  const step =
    TICK_SECONDS.find((seconds) => ((right - left) * seconds) / totalSeconds > 6.5 * em()) ?? totalSeconds;
  const ticks = [text(left, y, "0", "muted")];
  for (let seconds = step; seconds <= totalSeconds * 1.0001; seconds += step) {
    ticks.push(
      text(x(seconds), y, formatSeconds(seconds), "muted", seconds > 0.97 * totalSeconds ? "end" : "middle"),
    );
  }
  return ticks;
}

/** Returns the ranges of buckets [start, end) with errors, merging ranges that are close together. */
function errorSpans(run) {
  const spans = [];
  for (let bucket = 0; bucket < run.bucketCount; bucket++) {
    const rate = run.errorRate(bucket);
    if (rate < 0.002) continue;
    const last = spans.at(-1);
    if (last && bucket - last.end < 3) Object.assign(last, { end: bucket + 1, rateSum: last.rateSum + rate });
    else spans.push({ start: bucket, end: bucket + 1, rateSum: rate });
  }
  return spans;
}

/**
 * Hatches the periods with errors and plots the error rate as an area from 0 to 100%. Failed
 * operations have no latency, so an outage would otherwise be invisible.
 */
function errorOverlay(run, { x, left, top, bottom }) {
  const bucketX = (bucket) => x(bucket * run.series.bucket_s);
  const height = bottom - top;
  const spans = errorSpans(run).map(({ start, end, rateSum }) => ({
    from: bucketX(start),
    width: bucketX(end) - bucketX(start),
    meanRate: rateSum / (end - start),
  }));
  const steps = run.series.errors.map(
    (_, bucket) =>
      `V${(bottom - run.errorRate(bucket) * height).toFixed(1)}H${bucketX(bucket + 1).toFixed(1)}`,
  );
  return [
    el(
      "defs",
      {},
      el(
        "pattern",
        { id: "hatch", width: 6, height: 6, patternUnits: "userSpaceOnUse", patternTransform: "rotate(45)" },
        line(0, 0, 0, 6, "hatch"),
      ),
    ),
    spans.map(({ from, width }) =>
      el("rect", { x: from, y: top, width: Math.max(2, width), height, fill: "url(#hatch)" }),
    ),
    el("path", { class: "error-rate", d: `M${left} ${bottom}${steps.join("")}V${bottom}z` }),
    spans
      .filter(({ width }) => width > 5 * em())
      .map(({ from, meanRate }) =>
        label(from + 6, top + height / 2 + 0.6 * em(), `${formatPercent(meanRate)} errors`, "strong"),
      ),
  ];
}

/** Explains why the curve stops before the end of the run, if it does and there is room. */
function missingDataLabel(run, { x, y, right, bottom }) {
  const p99 = run.p99Series();
  const end = p99.findLastIndex((value) => value != null) + 1;
  const from = x(end * run.series.bucket_s);
  if (run.slowdown > 1 || run.series.errors.slice(end).some(Boolean) || right - from <= 12 * em())
    return null;
  const reason = run.strategy.idle ? "no workload" : "no reply before the run ended";
  return label(from + 8, end > 0 ? y(p99[end - 1]) + 4 : bottom - 7, reason, "muted");
}

/** Draws a vertical line for each event, and labels as many as fit in two rows. */
function eventMarkers(markers, { x, top, bottom, right }) {
  const rowEnds = [0, 0];
  return markers.map((marker) => {
    const at = x(marker.t_s);
    const name = MARKER_LABELS.get(marker.name) ?? marker.name;
    const width = textWidth(name) + 4;
    const onLeft = at + width > right;
    const start = onLeft ? at - width : at;
    const row = rowEnds.findIndex((end) => end < start);
    if (row >= 0) rowEnds[row] = start + width;
    return [
      line(at, top - 4, at, bottom, "marker"),
      row >= 0 &&
        label(at + (onLeft ? -4 : 4), top + (1 + 1.3 * row) * em(), name, "strong", onLeft ? "end" : "start"),
    ];
  });
}
