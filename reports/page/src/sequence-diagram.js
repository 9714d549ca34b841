import { el, setChildren } from "./dom.js";
import { formatMicros } from "./format.js";
import { chartWidth, em, label, line, svg, text, textWidth } from "./svg.js";
import { clamp } from "./util.js";

const KEY_DIRECTIONS = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 };
const SLOW_STEP_MICROS = 1000; // Steps that take at least this long are highlighted.

/**
 * Shows a reports.Story as a sequence diagram, with a column for each actor and time running down.
 * A caption explains the current step, which the user selects with buttons, arrow keys or clicks.
 */
export class SequenceDiagram {
  #container;
  #menu;
  #diagram;
  #caption = el("p", { class: "caption", role: "status" });
  #position = el("span", { class: "small" });
  #previous = el(
    "button",
    { type: "button", "aria-label": "Previous step", onclick: () => this.#move(-1) },
    "←",
  );
  #next = el("button", { type: "button", "aria-label": "Next step", onclick: () => this.#move(1) }, "→");
  #stories = [];
  #step = 0;

  constructor(container, title) {
    this.#container = container;
    this.#menu = el("select", { "aria-label": title, onchange: () => this.#selectStep(0) });
    this.#diagram = el("div", {
      class: "diagram",
      tabindex: 0,
      role: "group",
      "aria-label": `${title}. Use the arrow keys to move between steps.`,
      onkeydown: (event) => this.#handleKey(event),
    });
    container.prepend(
      el("h2", {}, title),
      el("div", { class: "step-controls" }, this.#previous, this.#next, this.#menu, this.#position),
      this.#caption,
      this.#diagram,
    );
  }

  /** Offers the stories in a menu and shows the first. If there are none, the container is hidden. */
  show(stories) {
    this.#stories = stories.filter((story) => story.steps?.length > 0);
    this.#container.hidden = this.#stories.length === 0;
    setChildren(
      this.#menu,
      this.#stories.map(({ name }) => el("option", {}, name)),
    );
    this.#menu.hidden = this.#stories.length < 2;
    this.#selectStep(0);
  }

  /** Redraws the diagram, for example after the window is resized. */
  draw() {
    if (!this.#story) return;
    const { actors, steps } = this.#story;
    const width = chartWidth(this.#diagram);
    const left = 6 * em();
    const rowHeight = 2.7 * em();
    const columnWidth = (width - left) / actors.length;
    const x = (actor) => left + (actor + 0.5) * columnWidth;
    const y = (step) => 3.2 * em() + step * rowHeight;
    const height = y(steps.length) + 4;

    const crashStep = steps.findIndex((step) => step.ends);
    const lifelines = actors.map((name, actor) => {
      const title = columnWidth < 6 * em() ? name.replace("primary ", "P").replace("replica ", "R") : name;
      const crashY = steps[crashStep]?.at.includes(actor) ? y(crashStep) : null;
      return lifeline(title, x(actor), crashY, height);
    });
    setChildren(
      this.#diagram,
      svg(
        width,
        height,
        null,
        el("rect", {
          x: 0,
          y: y(this.#step) - rowHeight / 2,
          width,
          height: rowHeight,
          class: "current-step",
        }),
        lifelines,
        steps.map((step, i) => this.#drawStep(step, i, { x, y: y(i), left, width, rowHeight })),
      ),
    );

    const current = steps[this.#step];
    setChildren(this.#caption, el("b", {}, current.title), current.text && ` ${current.text}`);
    this.#position.textContent = `Step ${this.#step + 1} of ${steps.length}`;
    // Use aria-disabled, because a disabled button would lose keyboard focus.
    this.#previous.ariaDisabled = this.#step === 0;
    this.#next.ariaDisabled = this.#step === steps.length - 1;
  }

  get #story() {
    return this.#stories[this.#menu.selectedIndex];
  }

  #selectStep(step) {
    this.#step = step;
    this.draw();
  }

  #move(direction) {
    this.#selectStep(clamp(this.#step + direction, 0, this.#story.steps.length - 1));
    const y = this.#diagram.querySelector(".current-step").y.baseVal.value;
    this.#diagram.scrollTop = y - this.#diagram.clientHeight / 2;
  }

  #handleKey(event) {
    if (!KEY_DIRECTIONS[event.key]) return;
    event.preventDefault();
    this.#move(KEY_DIRECTIONS[event.key]);
  }

  #drawStep(step, index, { x, y, left, width, rowHeight }) {
    const isCurrent = index === this.#step;
    const activity = (actor) =>
      step.for_us
        ? el("rect", {
            x: x(actor) - 4,
            y: y - 0.42 * rowHeight,
            width: 8,
            height: 0.84 * rowHeight,
            class: step.for_us >= SLOW_STEP_MICROS ? "hot" : "point",
          })
        : el("circle", { cx: x(actor), cy: y, r: isCurrent ? 5 : 4, class: "point" });
    const messages = step.arrows ?? [];
    const sentY = y - 0.2 * rowHeight;
    return el(
      "g",
      {
        class: index > this.#step ? "clickable future-step" : "clickable",
        onclick: () => this.#selectStep(index),
      },
      el("rect", { x: 0, y: y - rowHeight / 2, width, height: rowHeight, fill: "transparent" }),
      text(left - 12, y + 4, formatElapsed(step.us), isCurrent ? "strong" : "muted", "end"),
      !step.ends && step.at?.map(activity),
      step.label && step.at && sideLabel(step.label, x(step.at[0]), y + 4, true, width),
      messages.map(({ from, to }) => arrow(x(from), sentY, x(to), y + 0.32 * rowHeight, isCurrent)),
      messages.map(
        (message) =>
          message.label &&
          sideLabel(message.label, x(message.from), sentY - 4, message.to > message.from, width),
      ),
    );
  }
}

/** Formats the time of a step. It keeps millisecond precision, since an election takes only milliseconds. */
function formatElapsed(micros) {
  if (micros < 0.5) return "0";
  return micros < 1e6 ? formatMicros(micros) : `${(micros / 1e6).toFixed(3)} s`;
}

/** Draws an actor's name and vertical line. If the actor crashes, the line is dashed below crashY. */
function lifeline(name, x, crashY, height) {
  return [
    text(x, em(), name, "strong", "middle"),
    line(x, 1.8 * em(), x, crashY ?? height, "lifeline"),
    crashY && [
      line(x, crashY, x, height, "lifeline crashed"),
      el("path", { d: `M${x - 6} ${crashY - 6}l12 12m0-12l-12 12`, class: "arrow bold" }),
    ],
  ];
}

function arrow(x1, y1, x2, y2, isBold) {
  const angle = Math.atan2(y2 - y1, x2 - x1);
  const barb = (offset) => `M${x2} ${y2}l${-9 * Math.cos(angle + offset)} ${-9 * Math.sin(angle + offset)}`;
  return el("path", {
    d: `M${x1} ${y1}L${x2} ${y2}${barb(0.4)}${barb(-0.4)}`,
    class: isBold ? "arrow bold" : "arrow",
  });
}

/** Places a label on the preferred side of a point, or on the other side if it would not fit. */
function sideLabel(content, x, y, preferRight, diagramWidth) {
  const width = textWidth(content) + 11;
  const onRight = preferRight ? x + width < diagramWidth : x < width;
  return label(x + (onRight ? 11 : -11), y, content, "", onRight ? "start" : "end");
}
