import { el, setChildren } from "./dom.js";
import { linearScale } from "./scales.js";
import { chartWidth, em, line, svg, text, textWidth } from "./svg.js";
import { clamp, truncate } from "./util.js";

/**
 * @typedef {object} Bar
 * @property {string} name
 * @property {string} color
 * @property {number} value
 * @property {[number, number]} [interval] confidence interval, drawn as an error bar
 * @property {number} [target] value to mark with a dashed line, such as the offered load
 * @property {() => void} [onClick]
 */

/**
 * Draws a horizontal bar chart into container. The axis starts at zero.
 *
 * @param {object} options
 * @param {string} options.title description for screen readers
 * @param {Bar[]} options.bars
 * @param {(value: number) => string} options.format
 * @param {string} options.targetLabel label for the dashed line
 */
export function drawBarChart(container, { title, bars, format, targetLabel }) {
  const width = chartWidth(container);
  const nameWidth = Math.max(...bars.map(({ name }) => textWidth(name))) + em();
  const namesAbove = nameWidth > 0.3 * width; // Narrow screens have no room beside the bars.
  const left = namesAbove ? 0 : nameWidth;
  const right = width - Math.max(...bars.map(({ value }) => textWidth(format(value)))) - em();
  const max = Math.max(
    ...bars.flatMap(({ value, interval, target }) => [value, interval?.[1] ?? 0, target ?? 0]),
  );
  const x = linearScale(0, max || 1, left, right);
  const firstTarget = bars.find((bar) => bar.target > 0)?.target;
  const top = firstTarget ? 1.6 * em() : 0;
  const barHeight = 1.3 * em();
  const rowHeight = barHeight + (namesAbove ? 1.8 : 0.7) * em();

  const rows = bars.map(({ name, color, value, interval, target, onClick }, i) => {
    const rowTop = top + i * rowHeight;
    const middle = rowTop + rowHeight - 0.35 * em() - barHeight / 2;
    const [low, high] = interval ?? [value, value];
    return el(
      "g",
      onClick && { class: "clickable", onclick: onClick },
      el("rect", {
        class: "bar",
        fill: color,
        x: left,
        y: middle - barHeight / 2,
        width: Math.max(1, x(value) - left),
        height: barHeight,
      }),
      high > low && el("path", { class: "error-bar", d: `M${x(low)} ${middle - 4}v8m0-4H${x(high)}m0-4v8` }),
      target > 0 && line(x(target), rowTop, x(target), rowTop + rowHeight, "target"),
      namesAbove
        ? text(0, rowTop + em(), truncate(name, width / textWidth("x")), "halo")
        : text(0, middle + 4, name),
      text(width, middle + 4, format(value), "strong", "end"),
    );
  });

  const labelMargin = textWidth(targetLabel) / 2;
  const description = `${title}. ${bars.map(({ name, value }) => `${name}: ${format(value)}`).join(", ")}`;
  setChildren(
    container,
    svg(
      width,
      top + bars.length * rowHeight,
      description,
      firstTarget &&
        text(clamp(x(firstTarget), labelMargin, width - labelMargin), em(), targetLabel, "muted", "middle"),
      rows,
    ),
  );
}
