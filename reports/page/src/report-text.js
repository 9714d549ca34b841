// The parts of the report that are the same whichever strategy is selected.

import { argumentsOf, commandLine } from "./command.js";
import { byId, el, setChildren } from "./dom.js";
import { beforeAfterTable } from "./key-metrics.js";
import { capitalize } from "./util.js";

/** Renders the title and the verdict. bestFix is the run that best fixes the baseline's problem, if any. */
export function renderVerdict(content, baseline, bestFix) {
  const { result, title, headline, mechanism } = content;
  const { diagnosis } = baseline.strategy;
  document.title = `${title} · hotslot`;
  byId("title").textContent = title;
  byId("model").textContent = content.model;
  const allPassed = result.thresholds.every(({ verdict }) => verdict === "pass");
  setChildren(byId("warning"), content.partial, !allPassed && ` Thresholds: ${content.threshold_summary}.`);

  setChildren(
    byId("headline"),
    highlightKey(headline, baseline.strategy.diagnostics?.[0]?.subjects?.find((s) => s.kind === "key")?.name),
  );
  byId("headline").hidden = !headline;
  byId("headline").classList.toggle("long", headline.length > 44);
  byId("mechanism").textContent = mechanism;
  byId("mechanism").hidden = !mechanism;
  setChildren(byId("key-metrics"), bestFix && beforeAfterTable(baseline, bestFix));

  // The problem and its best fix go at the top. The verdicts on the other strategies follow the table.
  // A fault is described next to the picture instead, for whichever strategy is selected.
  const lines = (content.verdict ?? []).filter(({ label }) => label !== "FAULT");
  const topLines = lines.filter(({ label }) => label !== "LOAD").slice(0, 2);
  const isUnsolved = diagnosis.outcome === "problem" && !bestFix && !content.recommendations;
  const nextStep = {
    label: "NEXT",
    text: `To search for a fix, run: ${commandLine(["advise", argumentsOf(result)[0]])}`,
  };
  setChildren(byId("verdict"), topLines.map(verdictRow), isUnsolved && verdictRow(nextStep));
  const otherLines = lines[0] === topLines[0] ? lines.slice(1) : lines;
  setChildren(byId("other-verdicts"), lines.length > topLines.length && otherLines.map(verdictRow));
}

/** Renders the recommended settings, the assumptions, the detail tables and the scenario's source. */
export function renderDetails(content) {
  const { result, recommendations } = content;
  const { description, text } = result.scenario;
  byId("recommendations").hidden = !recommendations;
  setChildren(
    byId("recommended-settings"),
    recommendations?.map(({ summary, settings }) =>
      el("div", {}, el("p", {}, summary), el("pre", {}, settings.trim())),
    ),
  );
  byId("provenance").textContent = content.provenance;
  setChildren(
    byId("about"),
    description
      .trim()
      .split(/\n\n+/)
      .filter(Boolean)
      .map((paragraph) => el("p", {}, paragraph)),
  );
  byId("command").textContent = commandLine([recommendations ? "advise" : "run", ...argumentsOf(result)]);
  setChildren(
    byId("details"),
    content.details?.map((table) => detailTable(table, content)),
  );
  byId("scenario").hidden = !text;
  byId("editor").value = text ?? "";
}

/** Highlights the hot key in the headline, if it appears there as a word. */
function highlightKey(headline, key) {
  const start = key ? headline.indexOf(` ${key} `) + 1 : 0;
  if (start === 0) return headline;
  return [
    headline.slice(0, start),
    el("span", { class: "warning" }, key),
    headline.slice(start + key.length),
  ];
}

function verdictRow({ label, text }) {
  return el("div", { "data-label": label }, el("dt", {}, label), el("dd", {}, text));
}

/** Returns a collapsible table. The threshold table starts open unless every threshold passed. */
function detailTable({ name, table: { headings, rows } }, content) {
  const isThresholds = name === "thresholds";
  const head = el(
    "tr",
    {},
    headings.map((heading) => (heading ? el("th", { scope: "col" }, heading) : el("td"))),
  );
  const body = rows.map((row) =>
    el(
      "tr",
      {},
      row.map((cell) => el("td", {}, cell)),
    ),
  );
  return el(
    "details",
    { open: isThresholds && content.result.thresholds.some(({ verdict }) => verdict !== "pass") },
    el("summary", {}, capitalize(name), isThresholds && `: ${content.threshold_summary}`),
    el(
      "div",
      { class: "scroll", tabindex: 0 },
      el("table", { class: "plain" }, el("thead", {}, head), el("tbody", {}, body)),
    ),
  );
}
