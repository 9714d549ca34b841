// Charts and tables that compare strategies.

import { byId, el, setChildren, swatch } from "./dom.js";
import { formatNumber, formatPercent } from "./format.js";
import { drawLineChart } from "./line-chart.js";
import { drawRowChart } from "./row-chart.js";
import { findSweep, groupName } from "./sweep.js";
import { capitalize, truncate } from "./util.js";

// Labels for the verdict on a strategy's SLO.
const VERDICT_LABELS = { pass: "✓ meets", fail: "✗ misses", inconclusive: "? inconclusive" };

/** Returns the label for the verdict that is shown for a run. A doubt that marks a pass adds a question mark. */
function verdictLabel(verdict, run) {
  const isMarked = run.strategy.slo.doubts?.some((doubt) => doubt.effect === "marks");
  return verdict === "pass" && isMarked ? "✓? in doubt" : VERDICT_LABELS[verdict];
}

// The metrics that a sweep offers after those of the report's charts.
const SWEEP_METRICS = [
  {
    title: "Busiest node's CPU",
    value: (run) => ({ mean: (run.strategy.busiest_cpu ?? run.busiestNode()).utilization }),
    format: formatPercent,
  },
  { title: "Error rate", value: (run) => ({ mean: run.strategy.errors.rate }), format: formatPercent },
];

/** Returns the sweep metric for a reports.Comparison. */
function sweepMetric({ title, log, unit, rows, reference }) {
  const limits = new Set(rows.map((row) => row.reference));
  return {
    title,
    log,
    value: (run) => rows.find(({ name }) => name === run.name).value,
    format: (value) => formatNumber(value, unit),
    limit: reference === "limit" && limits.size === 1 ? rows[0].reference : null,
  };
}

/** Draws each reports.Comparison of the content, side by side if there is room. */
export function drawComparisons({ charts, load, provenance }, runs, onSelect) {
  const panels = (charts ?? []).map(() => el("div"));
  setChildren(
    byId("charts"),
    panels.map((panel, i) =>
      el("div", {}, el("h3", {}, charts[i].finding), panel, el("p", { class: "small" }, charts[i].note)),
    ),
  );
  for (const [i, panel] of panels.entries()) {
    if (i > 0 && charts[i].moot) continue; // Its title says it all.
    const rows = charts[i].rows.map((row) => {
      const run = runs.find(({ name }) => name === row.name);
      const name = `${verdictLabel(row.verdict, run).split(" ")[0]} ${row.name}`;
      return { ...row, name, color: run.color, onClick: () => onSelect(run) };
    });
    drawRowChart(panel, { ...charts[i], rows });
  }
  byId("charts-note").textContent = [
    load,
    `${provenance}.`,
    charts && "Blue (✓) meets the SLO, and red (✗) misses it.",
    charts && runs[0].strategy.seeds_finished > 1 ? "Error bars are 95% confidence intervals." : "",
  ].join(" ");
}

/** Plots a metric against the setting that the strategies vary, or hides the section if there is no such setting. */
export function drawSweepChart(charts, runs, onSelect) {
  const sweep = findSweep(runs);
  byId("sweep").hidden = !sweep;
  if (!sweep) return;
  const { path, values, groups } = sweep;
  byId("sweep-title").textContent = `Effect of ${path}`;

  const menu = byId("sweep-metric");
  const metrics = [
    ...charts.map(sweepMetric),
    ...SWEEP_METRICS.filter(({ title }) => !charts.some((chart) => chart.title === title)),
  ];
  const metric = metrics.find(({ title }) => title === menu.value) ?? metrics[0];
  setChildren(
    menu,
    metrics.map(({ title }) => el("option", { selected: title === metric.title }, title)),
  );
  menu.onchange = () => drawSweepChart(charts, runs, onSelect);

  const toPoint = (run) => {
    const setting = run.strategy.changes[path];
    const { mean, ci95 } = metric.value(run);
    const [low, high] = ci95 ?? [mean, mean];
    return {
      x: values.indexOf(setting),
      y: mean,
      low,
      high,
      color: run.color,
      failed: run.strategy.slo.verdict !== "pass",
      tooltip: `${setting}: ${metric.format(mean)}`,
      onClick: () => onSelect(run),
    };
  };
  drawLineChart(byId("sweep-chart"), {
    title: `${metric.title} vs. ${path} (hollow points do not meet the SLO)`,
    series: groups.map((group) => ({
      name: groupName(group, path),
      points: group.map(toPoint).sort((a, b) => a.x - b.x),
    })),
    xTicks: values.map((value, i) => [i, String(value)]),
    formatY: metric.format,
    logY: metric.log,
    threshold: metric.limit,
  });
}

/** Renders the text report's strategy table. */
export function drawStrategyTable(container, table, runs, selected, onSelect) {
  const headings = table.headings.slice(2);
  const tradeOffs = headings.indexOf("TRADE-OFFS");

  const rows = (table.rows ?? []).map(([, name, ...cells], i) => {
    const run = runs.find((candidate) => candidate.name === name);
    if (!run)
      return el(
        "tr",
        {},
        [name, ...cells].map((cell) => el("td", {}, cell)),
      );
    const isRefuted = run.strategy.caveats?.some((caveat) => caveat.kind === "failed-retest");
    const verdict = isRefuted ? "fail" : run.strategy.slo.verdict;
    return el(
      "tr",
      { class: run === selected && "selected", onclick: () => onSelect(run) },
      el(
        "th",
        { scope: "row" },
        el(
          "button",
          {
            type: "button",
            id: `strategy-${i}`,
            class: "strategy-name",
            "aria-pressed": String(run === selected),
          },
          swatch(run.color),
          name,
        ),
        el(
          "div",
          { class: "small", title: run.changes },
          truncate(run.changes.replace(/\bworkload\./g, ""), 90),
        ),
        el("div", { class: "phone-trade-offs" }, cells[tradeOffs]),
      ),
      el("td", { class: `outcome ${verdict}` }, verdictLabel(verdict, run)),
      cells.map((cell, column) => el("td", { class: columnClass(headings[column], column) }, cell)),
    );
  });

  const heading = (className, ...children) => el("th", { scope: "col", class: className }, children);
  const head = el(
    "tr",
    {},
    heading(null, "Strategy"),
    heading("outcome", "SLO"),
    headings.map((name, column) => heading(columnClass(name, column), sentenceCase(name))),
  );
  const element = el("table", { class: "strategies" }, el("thead", {}, head), el("tbody", {}, rows));
  setChildren(container, element);
  element.classList.toggle("compact", container.scrollWidth > container.clientWidth);
}

/** Converts a heading such as "THROUGHPUT" from the text report. */
function sentenceCase(heading) {
  return capitalize(heading.toLowerCase()).replace(/\bcpu\b/i, "CPU");
}

/** Returns a column's CSS classes. Phones show only the main metric, which follows the throughput. */
function columnClass(heading, column) {
  if (heading === "TRADE-OFFS") return "optional";
  return column === 1 ? "number" : "number optional";
}
