import { el } from "../dom.js";
import { prefersReducedMotion } from "../theme.js";

const SLIDER_STEPS = 200;
const END_PAUSE_SECONDS = 2; // How long the last frame stays before the animation repeats.

/**
 * The transport controls of an animation. Positions run from 0 to 1. The animation plays while it
 * is on screen, unless the reader has paused it or prefers reduced motion.
 */
export class Playback {
  /** If set, the reader can continue an animation that has ended, instead of replaying it. */
  onContinue;

  #animation;
  #position = 0; // Above 1 during the pause at the end.
  #playing = !prefersReducedMotion(); // It stays true at the end, so that the next animation plays.
  #visible = false;
  #frameRequest = 0;
  #toggle = el("button", {
    type: "button",
    class: "toggle",
    onclick: () => this.#togglePlaying(),
  });
  #clock = el("span", { class: "clock" });
  #announcement = el("span", { class: "visually-hidden", role: "status" });
  #slider = el("input", {
    type: "range",
    max: SLIDER_STEPS,
    "aria-label": "Simulated time",
    oninput: () => this.seek(this.#slider.value / SLIDER_STEPS),
  });

  /** The controls, which the caller adds to the document. */
  element = el(
    "div",
    { class: "transport" },
    this.#toggle,
    el("button", { type: "button", "aria-label": "Step back", onclick: () => this.#step(-1) }, "←"),
    el("button", { type: "button", "aria-label": "Step forward", onclick: () => this.#step(1) }, "→"),
    this.#slider,
    this.#clock,
    this.#announcement,
  );

  /** stage is the element in which the animation is drawn. */
  constructor(stage) {
    new IntersectionObserver(
      (entries) => {
        this.#visible = entries.at(-1).intersectionRatio >= 0.4;
        this.#schedule();
      },
      { threshold: 0.4 },
    ).observe(stage);
  }

  /**
   * Switches to another animation.
   *
   * @param {object} animation
   * @param {number} animation.seconds the time it takes to play
   * @param {boolean} [animation.once] whether to stop at the end instead of repeating
   * @param {number[]} animation.stops the positions that the step buttons visit, in increasing order
   * @param {number} animation.poster the position to show instead of playing, for reduced motion
   * @param {(position: number) => string} animation.draw draws a frame and returns the time to display
   * @param {(position: number) => string} animation.describe describes a frame for screen readers
   * @param {(position: number) => number} animation.time returns microseconds since the start of the run
   * @param {boolean} restart whether to start over. Otherwise it keeps its position, and plays if the last one did
   */
  load(animation, restart) {
    if (restart || !this.#animation) {
      this.#playing = !prefersReducedMotion();
      this.#position = this.#playing ? 0 : animation.poster;
    }
    this.#animation = animation;
    this.#announcement.textContent = ""; // It described the previous animation.
    this.#setPlaying(this.#playing);
    this.#draw();
  }

  /** Pauses so that the run can be changed, and returns the simulated time shown, in microseconds. */
  hold() {
    this.#setPlaying(false);
    return this.#animation.time(Math.min(1, this.#position));
  }

  get #hasEnded() {
    return this.#animation?.once && this.#position >= 1;
  }

  #togglePlaying() {
    if (this.#hasEnded && this.onContinue) {
      this.onContinue();
      return;
    }
    const shouldPlay = this.#hasEnded || !this.#playing;
    if (this.#hasEnded) this.#position = 0;
    this.#setPlaying(shouldPlay);
  }

  #setPlaying(playing) {
    this.#playing = playing;
    if (this.#hasEnded) this.#toggle.textContent = this.onContinue ? "Continue" : "Replay";
    else this.#toggle.textContent = playing ? "Pause" : "Play";
    if (playing) this.#announcement.textContent = "";
    this.#schedule();
  }

  #step(direction) {
    const { stops } = this.#animation;
    const position = Math.min(1, this.#position);
    const next =
      direction > 0 ? stops.find((stop) => stop > position) : stops.findLast((stop) => stop < position);
    this.seek(next ?? position);
  }

  /** Pauses at a position. */
  seek(position) {
    this.#position = position;
    this.#setPlaying(false);
    this.#draw();
    this.#announcement.textContent = this.#animation.describe(position);
  }

  #schedule() {
    cancelAnimationFrame(this.#frameRequest);
    if (!this.#playing || this.#hasEnded || !this.#visible) return;
    let previous;
    const frame = (now) => {
      const { seconds } = this.#animation;
      // Limit the step, so that the animation does not jump after the tab was in the background.
      this.#position += Math.min(0.25, (now - (previous ?? now)) / 1000) / seconds;
      if (!this.#animation.once && this.#position > 1 + END_PAUSE_SECONDS / seconds) this.#position = 0;
      previous = now;
      this.#draw();
      if (this.#hasEnded)
        this.#setPlaying(true); // This relabels the button.
      else this.#frameRequest = requestAnimationFrame(frame);
    };
    this.#frameRequest = requestAnimationFrame(frame);
  }

  #draw() {
    const position = Math.min(1, this.#position);
    this.#clock.textContent = this.#animation.draw(position);
    this.#slider.value = position * SLIDER_STEPS;
    if (!this.#playing || this.#hasEnded) this.#slider.ariaValueText = this.#clock.textContent;
  }
}
