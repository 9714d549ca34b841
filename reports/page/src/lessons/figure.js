import { el, setChildren } from "../dom.js";
import { curvePicture, loadPicture, timelinePicture } from "./charts.js";
import { hashPicture } from "./hash.js";
import { LiveControls } from "./live.js";
import { Options } from "./options.js";
import { requestsPicture } from "./requests.js";

/**
 * The types of figure. Each is a function of a container, the figure's data (a page.Figure), a unique
 * ID, and a function that takes the verdict if the picture checks its own task. It returns a function that
 * draws a view of the figure. That function's second argument is true if the reader has just changed a
 * control. For an animation, it returns the Playback.
 */
const PICTURES = {
  hash: hashPicture,
  requests: requestsPicture,
  load: loadPicture,
  curve: curvePicture,
  timeline: timelinePicture,
};

/** Returns the option of each control that selects the view with the given index. */
function selectionOf({ controls, views }, index) {
  let stride = views.length;
  return controls.map(({ options }) => {
    stride /= options.length;
    return Math.floor(Math.max(0, index) / stride) % options.length;
  });
}

/** A picture with controls that select one of several recorded runs, or simulate a new one. */
export class Figure {
  #data;
  #onSolved;
  #wasSolved;
  #options;
  #drawPicture;
  #element;
  #simulate;
  #live; // Undefined if the figure has only recorded views.
  #liveView; // The latest view that the engine has returned.
  #playback;
  #pending = []; // The requests for the engine whose simulation has not begun.
  #isSimulating = false;
  #busy = el("p", { class: "busy-note", hidden: true }, "Simulating…");
  #error = el("p", { class: "feedback bad", role: "alert", hidden: true });
  #task = el("p", { role: "status" });
  #stats = el("dl", { class: "stats" });
  #caption = el("p", { class: "figure-caption" });

  /**
   * onSolved is called when the reader meets the figure's goal, and wasSolved is true if that happened on an
   * earlier visit. simulate takes a figuresim.Request and returns the engine's response.
   */
  constructor(element, data, id, { onSolved, wasSolved, simulate }) {
    this.#element = element;
    this.#simulate = simulate;
    if (data.live) {
      const now = () => this.#playback.hold();
      this.#live = new LiveControls(data.live, id, data.views[0].animation, now, () => this.#update());
    }
    this.#data = data;
    this.#onSolved = onSolved;
    this.#wasSolved = wasSolved;
    this.#options = new Options(data.controls, () => this.#select());
    if (wasSolved && data.has_fixes) {
      const fix = data.views.findIndex(({ works }) => works);
      this.#options.select(selectionOf(data, fix));
    }
    const picture = el("div", { class: `picture ${data.type}` });
    // The results follow the controls, so that the reader sees both, even if the picture is cut off.
    const results = el("div", { role: "status" }, data.has_task && this.#task, this.#stats);
    const panel = el(
      "div",
      { class: data.has_fixes && data.controls.length === 1 ? "panel fixes" : "panel" },
      this.#options.elements,
      this.#live?.element,
      this.#error,
    );
    const hasControls = panel.querySelector("button, input") !== null;
    if (hasControls) panel.append(results);
    element.classList.toggle("has-panel", hasControls);
    setChildren(
      element,
      panel,
      el("div", { class: "stage" }, picture, this.#busy),
      !hasControls && results,
      !data.has_fixes && el("div", { role: "status" }, this.#caption),
    );
    this.#drawPicture = PICTURES[data.type](picture, data, id, (verdict) => this.#showVerdict(verdict));
    this.draw();
    if (this.#live && this.#playback) this.#playback.onContinue = () => this.#live.continue();
  }

  /** Draws the selected view at the current size. */
  draw(changed = false) {
    const view = this.#view;
    this.#live?.show(view);
    setChildren(
      this.#stats,
      (view.stats ?? []).map(([name, value]) => el("div", {}, el("dt", {}, name), el("dd", {}, value))),
    );
    this.#caption.textContent = view.caption;
    this.#showVerdict(view);
    this.#playback = this.#drawPicture(view, changed); // This comes last, because it fills the remaining height.
  }

  /** Says whether the task is solved, and if not, why. The caption of a fix is a part of that. */
  #showVerdict({ works, hint, caption }) {
    const [good, bad] = this.#data.has_fixes ? ["Fixed.", "Not fixed."] : ["Solved.", "Not solved yet."];
    const earlier = this.#wasSolved && !this.#data.has_fixes && "Solved earlier, but not now.";
    const reasons = [this.#data.has_fixes && caption, hint].filter(Boolean).map((reason) => ` ${reason}`);
    this.#task.className = works ? "feedback good" : "feedback bad";
    setChildren(this.#task, el("b", {}, works ? good : earlier || bad), reasons);
    if (works && !this.#wasSolved) {
      this.#wasSolved = true;
      this.#onSolved();
    }
  }

  #setBusy(isBusy) {
    this.#element.ariaBusy = isBusy;
    this.#busy.hidden = !isBusy;
  }

  get #view() {
    if (this.#liveView) return this.#liveView;
    const { controls, views } = this.#data;
    return views[
      controls.reduce((index, { options }, i) => index * options.length + this.#options.selection[i], 0)
    ];
  }

  #select() {
    this.#live?.rewind();
    if (this.#live?.changes) {
      this.#update();
      return;
    }
    this.#liveView = undefined;
    if (this.#live) this.#setBusy(false);
    this.draw(true);
  }

  /**
   * Simulates the figure with the reader's changes, and then draws it. The changes that the reader
   * makes in the meantime are combined into one more simulation, except that each key sent gets a result.
   */
  async #update() {
    const latest = {
      source: this.#data.live.source,
      selection: this.#options.selection,
      ...this.#live.changes,
    };
    this.#pending = [...this.#pending.filter(({ send }) => send && send !== latest.send), latest];
    this.#setBusy(true);
    if (this.#isSimulating) return;
    this.#isSimulating = true;
    while (this.#pending.length > 0) {
      const request = this.#pending.shift();
      const { view, error } = await this.#simulate(request);
      if (request.send) this.#live.showSent(request.send, view?.sent ?? "");
      if (this.#pending.length > 0 || !this.#live.changes) continue; // The reader has moved on.
      this.#error.hidden = !error;
      this.#error.textContent = error ?? "";
      if (view) {
        const start = this.#data.views[0].animation?.from_us;
        const elapsed = request.from_ns ? Math.max(0, view.animation.from_us - start) : undefined;
        const keepsPosition = elapsed === undefined && this.#view.elapsed === undefined;
        this.#liveView = { ...view, elapsed, keepsPosition, added: request.added };
      }
      this.draw(true);
    }
    this.#isSimulating = false;
    this.#setBusy(false);
  }
}
