import { el, setChildren } from "./dom.js";
import { formatNumber, trimZeros } from "./format.js";
import { linearScale, logAxis, logScale } from "./scales.js";
import { chartWidth, em, line, svg, text, textWidth } from "./svg.js";
import { clamp, truncate } from "./util.js";

/**
 * Draws a reports.Comparison into container: bars from zero, or dots on a log scale. Each row must also have a color
 * and an onClick function.
 */
export function drawRowChart(container, { title, log, reference, unit, rows }) {
  const format = (value) => trimZeros(formatNumber(value, unit));
  const width = chartWidth(container);
  const nameWidth = Math.max(...rows.map(({ name }) => textWidth(name))) + em();
  const namesAbove = nameWidth > 0.3 * width; // Narrow screens have no room beside the marks.
  const left = namesAbove ? 0 : nameWidth;
  const right = width - Math.max(...rows.map((row) => textWidth(row.text))) - em();
  const values = rows.flatMap(({ value, reference }) => [value.mean ?? 0, value.ci95[1] ?? 0, reference]);
  const { low, high, ticks } = log ? logAxis(values) : { low: 0, high: Math.max(...values) || 1, ticks: [] };
  const x = (log ? logScale : linearScale)(low, high, left, right);
  const limits = [...new Set(rows.filter((row) => row.reference > 0).map((row) => format(row.reference)))];
  const top = 1.6 * em(); // With or without a limit, so that the rows of adjacent charts line up.
  const barHeight = 1.3 * em();
  const nameHeight = namesAbove ? 1.25 * em() : 0;
  const rowHeight = barHeight + (namesAbove ? 1.8 : 0.7) * em();
  const bottom = top + rows.length * rowHeight;

  const mark = ({ value, color, open_ended: isOpen }, y) => {
    const end = x(value.mean);
    const shape = { class: "mark", fill: color };
    if (!log)
      return el("rect", {
        ...shape,
        x: left,
        y: y - barHeight / 2,
        width: Math.max(1, end - left),
        height: barHeight,
      });
    return [
      el("path", { class: "series background", color, d: `M${left} ${y}H${end}` }),
      isOpen
        ? el("path", { ...shape, d: `M${end - 6} ${y - 8}l15 8l-15 8z` })
        : el("circle", { ...shape, cx: end, cy: y, r: 7 }),
    ];
  };
  const drawn = rows.map((row, i) => {
    const rowTop = top + i * rowHeight;
    const middle = rowTop + rowHeight - 0.35 * em() - barHeight / 2;
    const [from, to] = row.value.ci95;
    return el(
      "g",
      { class: "clickable", onclick: row.onClick },
      el("title", {}, `${row.name} ${row.note}`),
      row.value.mean > 0 && mark(row, middle),
      to > from &&
        !row.open_ended &&
        el("path", { class: "error-bar", d: `M${x(from)} ${middle - 4}v8m0-4H${x(to)}m0-4v8` }),
      row.reference > 0 &&
        line(x(row.reference), rowTop + nameHeight, x(row.reference), rowTop + rowHeight, "target"),
      namesAbove
        ? text(0, rowTop + em(), truncate(row.name, width / textWidth("x")), "halo")
        : text(0, middle + 4, row.name),
      text(width, middle + 4, row.text, "strong", "end"),
    );
  });

  const limitLabel = limits.length === 1 ? `${reference}: ${limits[0]}` : reference;
  const margin = textWidth(limitLabel) / 2;
  const firstLimit = rows.find((row) => row.reference > 0)?.reference;
  const labelEvery = Math.ceil((5 * em() * ticks.length) / (right - left));
  setChildren(
    container,
    svg(
      width,
      bottom + (log ? 1.5 * em() : 0),
      `${title} by strategy. ${rows.map((row) => `${row.name}: ${row.text}, ${row.note}`).join(". ")}`,
      ticks.map((tick, i) => [
        line(x(tick), top, x(tick), bottom, "grid"),
        i % labelEvery === 0 &&
          text(x(tick), bottom + 1.2 * em(), format(tick), "muted", x(tick) > 0 ? "middle" : "start"),
      ]),
      firstLimit && text(clamp(x(firstLimit), margin, width - margin), em(), limitLabel, "muted", "middle"),
      drawn,
    ),
  );
}
