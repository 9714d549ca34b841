import { el } from "./dom.js";
import { formatCount, formatMicros, formatPercent, formatRate, formatSeconds } from "./format.js";

const MIN_PENDING = 0.005; // A smaller backlog at the end of a run is just requests in flight.

/**
 * Returns the main metrics of the runs as rows of {name, values}, with one formatted value per run.
 * Rows marked isHeadline are the ones to show when space is limited.
 */
export function keyMetrics(runs) {
  const p99 = (run) => run.strategy.latency.p99_us.mean;
  const estimate = (run, value) => (run.isPreview ? `≈ ${value}` : value);
  const pending = (run) => (run.outcomes().pending > MIN_PENDING ? run.outcomes().pending : 0);
  const hasErrors = runs.some((run) => run.strategy.errors.rate > 0);
  const isOpenLoop = runs.every((run) => run.strategy.offered_load > 0);
  const hasPrices = runs.some((run) => run.strategy.cost.monthly);
  const hasTransfer = runs.some((run) => run.strategy.cost.monthly?.transfer_bytes > 0);
  const row = (name, format, isHeadline = false) => ({ name, values: runs.map(format), isHeadline });

  const formatP99 = (run) => {
    if (!run.hasReliableP99()) return "…";
    if (!run.hasLatency) return "-";
    return estimate(run, formatMicros(p99(run))) + (run.strategy.latency.rising ? " and rising" : "");
  };
  // A preview is too short or too slow to measure these.
  const formatGoal = (name) => (run) =>
    run.isPreview ? "…" : run.goals.find(({ label }) => label === name)?.text || "-";
  return [
    ...runs[0].goals.map(({ label }) => row(label, formatGoal(label))),
    isOpenLoop
      ? row("Load served", (run) => estimate(run, formatPercent(run.outcomes().succeeded)), true)
      : row(
          "Throughput",
          (run) => estimate(run, formatRate(run.slowdown * run.strategy.throughput.mean)),
          true,
        ),
    hasErrors && row("Error rate", (run) => estimate(run, formatPercent(run.strategy.errors.rate))),
    runs.some(pending) && row("Still queued", (run) => estimate(run, formatPercent(pending(run)))),
    row(hasErrors ? "P99 of successes" : "P99 latency", formatP99, true),
    row("Busiest node's CPU", (run) => estimate(run, run.cpu)),
    row("Machines", (run) => formatCount(run.strategy.cost.machines)),
    hasPrices && row("Nodes per month", (run) => formatCost(run, "nodes")),
    hasTransfer && row("Cross-zone transfer per month", (run) => formatCost(run, "transfer")),
  ]
    .filter(Boolean)
    .filter(({ name }, i, rows) => rows.findIndex((other) => other.name === name) === i);
}

/** Formats one part of a run's monthly cost, "nodes" or "transfer". */
function formatCost(run, part) {
  const cost = run.strategy.cost.monthly;
  if (cost?.[part] === undefined) return "unknown";
  if (part === "transfer" && run.slowdown !== 1) return "…"; // a slowed-down run sends less traffic
  const amount = cost[part].toLocaleString("en-US");
  const currency = cost.currency ?? "";
  return /^[A-Za-z]{3}$/.test(currency) ? `${amount} ${currency}` : currency + amount;
}

/** Returns a table that compares the key metrics of two runs. */
export function beforeAfterTable(before, after) {
  const runs = [before, after];
  const durationsDiffer = before.measuredSeconds !== after.measuredSeconds;
  const headings = runs.map((run) =>
    el("th", { scope: "col" }, run.name, durationsDiffer && [el("br"), formatSeconds(run.measuredSeconds)]),
  );
  const rows = keyMetrics(runs).map(({ name, values }) =>
    el(
      "tr",
      {},
      el("th", { scope: "row" }, name),
      values.map((value) => el("td", {}, value)),
    ),
  );
  return el(
    "table",
    { class: "before-after" },
    el("thead", {}, el("tr", {}, el("td"), headings)),
    el("tbody", {}, rows),
  );
}
