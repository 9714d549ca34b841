// Entry point of the summary page, which is written by the capacity and compare commands. The text
// is already in the HTML, so this script only adds the charts.

import { drawBarChart } from "./bar-chart.js";
import { byId, el, setChildren } from "./dom.js";
import { decompressText } from "./encoding.js";
import { formatMicros, formatPercent, trimZeros } from "./format.js";
import { drawLineChart } from "./line-chart.js";
import { linearAxis, logScale } from "./scales.js";
import { chartWidth, em, label, line, svg, text, textWidth } from "./svg.js";
import { truncate } from "./util.js";

/** Draws the maximum load of each strategy as a multiple of the current load. */
function drawMaxLoad(container, { strategies }, colors) {
  drawBarChart(container, {
    title: "Maximum load by strategy",
    bars: strategies.map(({ name, load_factor: factor }, i) => ({
      name,
      color: colors[i],
      value: factor[0] ?? 0,
      target: 1,
    })),
    format: (factor) => `${factor.toFixed(factor < 10 ? 2 : 0)}x`,
    targetLabel: "current load",
  });
}

/** Plots P99 latency against the load, or against the setting that the search varied. */
function drawCapacityCurves(container, { strategies, vary }, colors) {
  const formatX = (x) => (vary ? String(x) : `${trimZeros(x.toFixed(2))}x`);
  const toPoint = ({ value, load_factor: factor, p99_us: p99, verdict }) => {
    const x = vary ? value : factor;
    return { x, y: p99, failed: verdict === "fail", tooltip: `${formatX(x)}: ${formatMicros(p99)}` };
  };
  const series = strategies
    .map(({ name, curve }, i) => ({
      name,
      color: colors[i],
      points: (curve ?? [])
        .map(toPoint)
        .filter(({ y }) => y > 0)
        .sort((a, b) => a.x - b.x),
    }))
    .filter(({ points }) => points.length > 0);
  if (series.length === 0) return;
  const maxX = Math.max(1.2, ...series.map(({ points }) => points.at(-1).x));
  // A line across the whole chart would be misleading if the strategies had different limits.
  const limits = new Set(strategies.map((strategy) => strategy.p99_limit_us));
  drawLineChart(container, {
    title: vary ? `P99 vs. ${vary}` : "P99 vs. load (1x = current load)",
    series,
    xTicks: linearAxis(maxX).ticks.map((x) => [x, formatX(x)]),
    formatY: formatMicros,
    logY: true,
    threshold: limits.size === 1 ? [...limits][0] : undefined,
  });
  container.append(el("p", { class: "small" }, "Hollow points violate a limit."));
}

/** Formats a ratio as a multiple, such as "3x", or as a change, such as "+20%", if it is below 2. */
function formatChange(ratio) {
  if (ratio >= 2) return `${Number(ratio.toPrecision(2))}x`;
  return (ratio > 1 ? "+" : "−") + formatPercent(Math.abs(ratio - 1));
}

/** Plots the ratio of after to before for each metric that changed. */
function drawChanges(container, { strategies }) {
  const rows = strategies.flatMap(({ name, metrics }) =>
    metrics
      .filter(({ verdict, before, after }) => verdict !== "same" && before.mean > 0 && after.mean > 0)
      .map(({ metric, verdict, before, after }) => ({
        name: `${name}: ${metric}`,
        verdict,
        ratio: after.mean / before.mean,
      })),
  );
  if (rows.length === 0) return;
  const width = Math.min(900, chartWidth(container));
  const rowHeight = 1.9 * em();
  const height = (rows.length + 1.2) * rowHeight;
  const nameWidth = Math.min(0.45 * width, Math.max(...rows.map(({ name }) => textWidth(name))) + 1);
  const maxRatio = Math.max(1.2, ...rows.map(({ ratio }) => Math.max(ratio, 1 / ratio)));
  const x = logScale(1 / maxRatio, maxRatio, nameWidth + 4 * em(), width - 5 * em());

  const plotted = rows.map(({ name, verdict, ratio }, i) => {
    const y = (i + 1.6) * rowHeight;
    const caption = formatChange(ratio) + (verdict === "unclear" ? " (within noise)" : "");
    return [
      text(0, y + 4, truncate(name, nameWidth / textWidth("x"))),
      line(x(1), y, x(ratio), y, verdict === "worse" ? "hot-line" : "marker"),
      el("circle", {
        cx: x(ratio),
        cy: y,
        r: 5,
        class: { worse: "hot", unclear: "inconclusive" }[verdict] ?? "point",
      }),
      label(x(ratio) + (ratio < 1 ? -9 : 9), y + 4, caption, "", ratio < 1 ? "end" : "start"),
    ];
  });
  setChildren(
    container,
    svg(
      width,
      height,
      null,
      line(x(1), 1.4 * em(), x(1), height, "marker"),
      text(x(1), em(), "no change", null, "middle"),
      plotted,
    ),
  );
}

decompressText(byId("content").textContent).then((json) => {
  const { capacity, changes, colors } = JSON.parse(json);
  const draw = () => {
    if (changes) return drawChanges(byId("chart"), changes);
    if (!capacity.strategies?.length) return;
    if (!capacity.vary) drawMaxLoad(byId("overview"), capacity, colors);
    drawCapacityCurves(byId("chart"), capacity, colors);
  };
  draw();
  addEventListener("resize", draw);
  document.documentElement.dataset.ready = "true";
});
