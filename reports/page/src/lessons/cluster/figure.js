import { el, setChildren } from "../../dom.js";
import { Options } from "../options.js";
import { Picture } from "./picture.js";
import { Run, SECOND } from "./run.js";

const SPEEDS = [1, 0.25];
const SLIDER_STEP = SECOND / 10;
const MAX_FRAME_MS = 100; // After a stall, the clock goes on from where it was.

const reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
const formatTime = (time) => `${(Math.floor(time / SLIDER_STEP) / 10).toFixed(1)} s`;
const button = (label, onclick, attributes) =>
  el("button", { type: "button", onclick, ...attributes }, label);

/** Returns the line of the log for a figure.Note. Its parts, if any, are drawn as a bar with a legend. */
function logLine({ at, text, parts = [] }) {
  const segments = parts.map(({ length }) => {
    const segment = el("i");
    segment.style.flexGrow = length / SLIDER_STEP;
    return segment;
  });
  const legend = parts.map((part) => el("span", {}, `${part.text} `));
  const breakdown = parts.length > 0 && [
    el("span", { class: "waits bar" }, segments),
    el("span", { class: "waits legend" }, legend),
  ];
  return el("p", {}, el("span", { class: "when" }, formatTime(at)), " ", el("span", {}, text, breakdown));
}

/** Returns the list that the page's URL gives under a name, if any. */
function linkedList(name) {
  try {
    const list = JSON.parse(new URLSearchParams(location.search).get(name));
    return Array.isArray(list) && !list.includes(null) ? list : undefined;
  } catch {
    return undefined;
  }
}

/**
 * A cluster that the reader can act on while its clock runs. The engine (internal/teach/lessons/livecluster)
 * supplies every state, sentence and verdict, and this class plays them back.
 */
export class ClusterFigure {
  #id;
  #data;
  #run;
  #picture;
  #options;
  #onSolved;
  #demo = []; // The latest actions that were not the reader's own.
  #isPlaying = false;
  #isVisible = false;
  #hasStarted = false;
  #speed = SPEEDS[0];
  #lastFrameAt; // Undefined unless an animation frame is pending.
  #outlined = {}; // What the log, the tasks and the strip were last drawn for.

  #tasks;
  #verdict = el("p", { class: "feedback bad", role: "status" });
  #notice = el("span", { class: "notice" });
  #leaveView = button("", () => this.#change({ observer: "" }), { class: "notice", hidden: true });
  #toggle = button("Play", () => this.#togglePlay(), { class: "play" });
  #slow = button("Slow", () => this.#toggleSpeed(), { "aria-pressed": "false" });
  #strip = el("svg", { "aria-hidden": "true", preserveAspectRatio: "none" });
  #slider = el("input", {
    type: "range",
    "aria-label": "Time",
    oninput: () => this.#seek(this.#slider.valueAsNumber * SLIDER_STEP),
  });
  #clock = el("span", { class: "time" });
  #link = el("a", { href: "", title: "A link that replays this run" }, "Link");
  #log = el("div", { class: "log", role: "log", tabindex: 0 });
  #clusterNodes = el("pre", { tabindex: 0, hidden: true });
  #error = el("p", { class: "feedback bad", role: "alert", hidden: true });

  /** The arguments are those of a Figure. */
  constructor(element, data, id, { onSolved, wasSolved, simulate }) {
    const { cluster, controls, live, views } = data;
    this.#id = id;
    this.#data = cluster;
    this.#onSolved = onSolved;
    const play = async (request, selection) => {
      const { view, error } = await simulate({ source: live.source, selection, cluster: request });
      return { clip: view?.clip, error };
    };
    // Another option replays the reader's actions with it.
    this.#options = new Options(controls, () => this.#change({ selection: this.#options.selection }));
    this.#run = new Run(views[0].clip, this.#options.selection, play, (error) => this.#onClip(error));
    this.#picture = new Picture(cluster, this.#run.frame, {
      act: (action) => this.#act(action),
      observe: (name) => this.#change({ observer: name === this.#run.observer ? "" : name }),
    });
    this.#tasks = cluster.tasks.map((task) => el("li", {}, task));
    this.#log.ariaLabel = "Events";
    element.className = "cluster";
    setChildren(
      element,
      data.has_task &&
        el(
          "div",
          { class: wasSolved ? "tasks solved-before" : "tasks" },
          el("ol", { "aria-label": "Tasks" }, this.#tasks),
          this.#verdict,
          // This copy reserves the space, so that the buttons do not move when the reader succeeds.
          el("p", { class: "feedback spacer" }, el("b", {}, "Solved. "), cluster.solved),
        ),
      controls.length > 0 && el("div", { class: "settings live" }, this.#options.elements),
      this.#picture.element,
      this.#controls(),
      this.#error,
      this.#log,
      this.#clusterNodes,
    );
    this.#link.hash =
      element.closest("section").querySelector("h2 a")?.hash ?? element.closest("article").dataset.lesson;

    this.#demo = linkedList(id) ?? [];
    if (this.#demo.length > 0) {
      this.#options.select(linkedList(`${id}.options`) ?? this.#options.selection);
      this.#run.change({ actions: this.#demo, selection: this.#options.selection });
    }
    new IntersectionObserver((entries) => this.#onScroll(entries.at(-1)), { threshold: [0, 0.6] }).observe(
      element,
    );
    this.draw();
  }

  /** Draws the figure at the current width. */
  draw() {
    this.#picture.invalidate();
    this.#show();
  }

  #controls() {
    const step = (label, name, direction) =>
      button(label, () => this.#jumpToNote(direction), { "aria-label": name, title: name, class: "jump" });
    return el(
      "div",
      { class: "controls live" },
      el(
        "div",
        { class: "scrubber" },
        el("div", {}, this.#strip, this.#slider, this.#notice, this.#leaveView),
        this.#clock,
      ),
      this.#toggle,
      step("‹", "Previous event", -1),
      step("›", "Next event", 1),
      this.#slow,
      button("Reset", () => this.#restart([])),
      this.#data.tasks.length > 0 && button("Show me", () => this.#restart(this.#data.solution)),
      this.#link,
    );
  }

  /** The clock runs only while the figure is on the screen. It starts when most of the figure first is. */
  #onScroll({ isIntersecting, intersectionRatio }) {
    this.#isVisible = isIntersecting;
    const autoplays = intersectionRatio >= 0.6 && !this.#hasStarted && !reducedMotion.matches;
    if (autoplays) this.#setPlaying(true);
    this.#animate();
  }

  #onClip(error) {
    if (error) {
      this.#error.hidden = false;
      this.#error.textContent = error;
      this.#options.select(this.#run.selection);
      this.#setPlaying(false);
    }
    this.#show();
  }

  #change(properties) {
    this.#error.hidden = true;
    this.#run.change(properties);
    this.#show();
  }

  #act(action) {
    this.#error.hidden = true;
    this.#run.act(action);
    this.#setPlaying(true);
  }

  #restart(actions) {
    this.#demo = actions;
    this.#change({ actions, time: this.#data.start, observer: "" });
    this.#setPlaying(actions.length > 0 || !reducedMotion.matches);
  }

  #seek(time) {
    this.#change({ time: Math.max(time, this.#data.start) });
    this.#setPlaying(false);
  }

  #jumpToNote(direction) {
    const { clip, time, isOutdated } = this.#run;
    if (isOutdated) return; // The events of the new run are not known yet.
    const times = [0, ...clip.notes.map(({ at }) => at), clip.end];
    this.#seek((direction > 0 ? times.find((at) => at > time) : times.findLast((at) => at < time)) ?? time);
  }

  #togglePlay() {
    if (!this.#isPlaying)
      this.#change({ time: this.#run.time < this.#run.clip.end ? this.#run.time : this.#data.start });
    this.#setPlaying(!this.#isPlaying);
  }

  #toggleSpeed() {
    this.#speed = SPEEDS.find((speed) => speed !== this.#speed);
    this.#slow.ariaPressed = this.#speed < 1;
  }

  #setPlaying(isPlaying) {
    this.#hasStarted = true;
    this.#isPlaying = isPlaying;
    this.#show();
    this.#animate();
  }

  #animate() {
    if (!this.#isPlaying || !this.#isVisible || this.#lastFrameAt !== undefined) return;
    this.#lastFrameAt = performance.now();
    requestAnimationFrame(() => {
      const ms = Math.min(performance.now() - this.#lastFrameAt, MAX_FRAME_MS);
      this.#lastFrameAt = undefined;
      if (!this.#isPlaying) return;
      const run = this.#run;
      run.advance(ms * this.#speed);
      if (!run.isWaiting && run.time >= run.clip.end) this.#isPlaying = false;
      this.#animate();
      this.#show();
    });
  }

  #show() {
    const run = this.#run;
    const { clip, time, isWaiting } = run;
    const setText = (element, content) => element.textContent === content || setChildren(element, content);
    setText(this.#toggle, this.#isPlaying ? "Pause" : time < clip.end ? "Play" : "Replay");
    setText(this.#clock, formatTime(time));
    this.#slider.max = clip.end / SLIDER_STEP;
    this.#slider.value = Math.floor(time / SLIDER_STEP);
    this.#slider.ariaValueText = formatTime(time);
    this.#picture.element.ariaBusy = isWaiting;
    const isStarting = this.#isPlaying && clip.until === this.#data.start;
    this.#leaveView.hidden = !run.observer;
    setText(this.#leaveView, `Leave ${run.observer}'s view`);
    setText(this.#notice, isStarting ? "starting…" : run.featured.length > 0 ? "slow motion" : "");
    if (isWaiting) return;

    this.#picture.show(run, reducedMotion.matches);
    this.#clusterNodes.hidden = !run.observer;
    if (run.observer)
      setText(this.#clusterNodes, `${run.observer}> CLUSTER NODES\n${run.frame.cluster_nodes}`);
    this.#showOutline();
  }

  /** Shows the notes, the tasks and the outcomes of requests up to the current moment. */
  #showOutline() {
    const { clip, time, actions, selection } = this.#run;
    const notes = clip.notes.filter(({ at }) => at <= time);
    const periods = Math.floor((time / clip.end) * clip.outcomes.length);
    const done = clip.done.filter((at) => at <= time).length;
    const hint = clip.hints.findLast(({ at, task }) => at <= time && task === done)?.text;
    const outline = { clip, notes: notes.length, periods, hint };
    if (Object.entries(outline).every(([name, value]) => this.#outlined[name] === value)) return;
    this.#outlined = outline;

    this.#showNotes(notes);
    this.#showTasks(done, hint);
    const lists = Object.entries({ [this.#id]: actions, [`${this.#id}.options`]: selection });
    const query = lists.flatMap(([name, list]) => (list.length > 0 ? [[name, JSON.stringify(list)]] : []));
    this.#link.search = actions.length > 0 ? new URLSearchParams(query) : "";
    this.#strip.setAttribute("viewBox", `0 0 ${clip.outcomes.length} 1`);
    const bars = clip.outcomes.slice(0, periods).map(({ succeeded, failed }, x) => {
      const share = failed / (succeeded + failed);
      return (
        share >= 0 && [
          el("rect", { x, y: share, width: 0.85, height: 1 - share, class: "succeeded" }),
          el("rect", { x, y: 0, width: 0.85, height: share, class: "failed" }),
        ]
      );
    });
    const marks = actions.map(({ at }) =>
      el("path", { d: `M${(at / clip.end) * clip.outcomes.length},0v1`, class: "action" }),
    );
    setChildren(this.#strip, bars, marks);
  }

  /** Changes only the lines that differ, because a screen reader reads those that are added. */
  #showNotes(notes) {
    const lines = notes.map(logLine);
    const shown = [...this.#log.children];
    const differs = shown.findIndex((line, i) => line.textContent !== lines[i]?.textContent);
    const kept = differs < 0 ? shown.length : differs;
    if (kept === shown.length && kept === lines.length) return;
    for (const line of shown.slice(kept)) line.remove();
    this.#log.append(...lines.slice(kept));
    this.#log.scrollTop = this.#log.scrollHeight;
  }

  #showTasks(done, hint) {
    const isSolved = done > 0 && done === this.#tasks.length;
    for (const [i, task] of this.#tasks.entries()) {
      task.classList.toggle("done", i < done);
      task.ariaCurrent = i === done ? "step" : null;
    }
    const isDemo = this.#demo.includes(this.#run.actions.at(-1));
    let [heading, text] = hint ? ["Not solved. ", hint] : ["", ""];
    if (isSolved) [heading, text] = [isDemo ? "Done. " : "Solved. ", this.#data.solved];
    if (this.#verdict.textContent === heading + text) return;
    this.#verdict.className = isSolved ? "feedback good" : "feedback bad";
    setChildren(this.#verdict, heading !== "" && [el("b", {}, heading), text]);
    if (isSolved && !isDemo) this.#onSolved();
  }
}
