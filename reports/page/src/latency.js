// Charts of the latency distribution and of where the time is spent.

import { el, setChildren, swatch } from "./dom.js";
import { formatMicros, formatPercent } from "./format.js";
import { linearScale, linePath, logAxis, logScale } from "./scales.js";
import { chartWidth, em, gridLines, svg, text, thresholdLine } from "./svg.js";
import { legendLine } from "./time-chart.js";
import { sum } from "./util.js";

const PERCENTILE_TICKS = [
  [0.5, "P50"],
  [0.9, "P90"],
  [0.99, "P99"],
  [0.999, "P99.9"],
  [0.9999, "P99.99"],
];

// The components of an operation's latency, in the order in which they occur.
const COMPONENTS = [
  { field: "client_us", name: "client queue", color: "var(--muted)" },
  { field: "network_us", name: "network", color: "var(--fill)" },
  { field: "queue_us", name: "server queue", color: "var(--hot)" },
  { field: "execution_us", name: "execution", color: "var(--text)" },
  { field: "redirect_us", name: "redirects and retries", color: "var(--fill-strong)" },
  { field: "proxy_us", name: "proxy", color: "var(--border)" },
];

const WORK_COLORS = ["--fill-strong", "--fill", "--text", "--hot-pale", "--hot-text", "--border"];

const POPULATIONS = [
  ["all", "Average operation"],
  ["slowest_1pct", "Slowest 1%"],
];

/** Converts a quantile to its number of nines (0.99 is 2), which stretches out the tail. */
const nines = (quantile) => -Math.log10(1 - quantile);

const legendItem = (color, content) => [el("span", { class: "legend-item" }, swatch(color), content), " "];

/** Plots latency by percentile for all runs, emphasizing the selected run and its reference. */
export function drawPercentileChart(container, runs, selected, reference) {
  const width = chartWidth(container);
  const height = Math.round(20 * em());
  const [left, right, top, bottom] = [4.6 * em(), width - 6, em(), height - 3 * em()];
  const latencies = runs.flatMap((run) => run.strategy.latency.curve.map((point) => point.us));
  const { low, high, ticks } = logAxis([...latencies, selected.p99Threshold]);
  const x = linearScale(0, 4, left, right);
  const y = logScale(low, high, bottom, top);
  // Color shows the verdict, so only the two runs that are compared have one.
  const style = (run) => {
    if (run === selected) return ["series selected", run.color];
    if (run !== reference) return ["series background", "var(--fill)"];
    return [run.color === selected.color ? "series dash-1" : "series", run.color];
  };
  const others = runs.filter((run) => run !== selected && run !== reference);
  const compared = [selected, reference].filter(Boolean);
  const curve = (run) => {
    const [className, color] = style(run);
    const points = run.strategy.latency.curve.map(({ quantile, us }) => [
      x(nines(quantile)),
      us > 0 ? y(us) : null,
    ]);
    return el("path", { d: linePath(points), color, class: className });
  };

  const { p50_us: p50, p99_us: p99, p999_us: p999 } = selected.strategy.latency;
  const description = `Latency of ${selected.name}: P50 ${formatMicros(p50)}, P99 ${formatMicros(p99.mean)}, P99.9 ${formatMicros(p999)}`;
  const chart = svg(
    width,
    height,
    description,
    gridLines(ticks, y, left, right, formatMicros),
    PERCENTILE_TICKS.map(([quantile, name]) =>
      text(x(nines(quantile)), bottom + 1.4 * em(), name, "muted", quantile === 0.9999 ? "end" : "middle"),
    ),
    text((left + right) / 2, bottom + 2.8 * em(), "Percentile", "muted", "middle"),
    selected.p99Threshold &&
      thresholdLine(left, right, y(selected.p99Threshold), `P99 < ${formatMicros(selected.p99Threshold)}`),
    [...others, ...compared.toReversed()].map(curve),
  );
  const legend = [
    compared.map((run) => [legendLine(run.name, ...style(run)), " "]),
    others.length > 0 &&
      legendLine(others.length > 1 ? "other strategies" : others[0].name, ...style(others[0])),
  ];
  setChildren(container, chart, el("p", { class: "small legend" }, legend));
}

/** Returns a bar that is divided into segments of {name, share, color}, with a heading and a legend. */
function drawStackedBar(heading, segments, width) {
  const rects = segments.map(({ share, color }, i) => {
    const x = width * sum(segments.slice(0, i).map((segment) => segment.share));
    return (
      share * width > 0.5 &&
      el("rect", { x, width: Math.max(1, share * width - 1.5), height: 18, fill: color })
    );
  });
  const legend = segments
    .filter(({ share }) => share >= 0.005)
    .map(({ name, share, color }) => legendItem(color, `${name} ${formatPercent(share)}`));
  return el(
    "div",
    { class: "stacked-bar" },
    heading,
    svg(width, 18, null, rects),
    el("p", { class: "small" }, legend),
  );
}

/** Draws a reports.ThreadBreakdown, or clears the container if there is none. */
export function drawThreadBreakdown(container, thread) {
  const segments = thread?.parts.map((part, i) => ({ ...part, color: `var(${WORK_COLORS[i]})` }));
  setChildren(
    container,
    thread && drawStackedBar(el("h3", {}, thread.title), segments, chartWidth(container)),
  );
}

/** Draws stacked bars that split each run's latency into its components. */
export function drawLatencyBreakdown(container, runs) {
  const width = chartWidth(container);
  const durations = (run, population) =>
    COMPONENTS.map(({ field }) => run.strategy.latency_breakdown[population][field] || 0);

  const stackedBar = (name, parts) => {
    const total = sum(parts);
    if (total === 0) return null;
    const segments = COMPONENTS.map((component, i) => ({ ...component, share: parts[i] / total }));
    return drawStackedBar(el("p", {}, `${name}: `, el("b", {}, formatMicros(total))), segments, width);
  };

  setChildren(
    container,
    el("p", { class: "small" }, "Share of total latency"),
    runs.map((run) => [
      el("h3", {}, run.name),
      POPULATIONS.map(([population, name]) => stackedBar(name, durations(run, population))),
    ]),
  );
}
