import { el } from "../dom.js";
import { prefersReducedMotion } from "../theme.js";

const SLIDER_STEPS = 200;
const LATEST_HOLD = 0.8; // A request that is sent later than this could not be followed.
const END_PAUSE_SECONDS = 2; // How long the last frame stays before the animation repeats.

/**
 * The transport controls of an animation. Positions run from 0 to 1. The animation plays while it
 * is on screen, unless the reader has paused it or prefers reduced motion.
 */
export class Playback {
  #animation;
  #position = 0; // Above 1 during the pause at the end.
  #playing = !prefersReducedMotion();
  #visible = false;
  #frameRequest = 0;
  #toggle = el("button", {
    type: "button",
    class: "toggle",
    onclick: () => this.#setPlaying(!this.#playing),
  });
  #clock = el("span", { class: "clock" });
  #announcement = el("span", { class: "visually-hidden", role: "status" });
  #slider = el("input", {
    type: "range",
    max: SLIDER_STEPS,
    "aria-label": "Simulated time",
    oninput: () => this.#seek(this.#slider.value / SLIDER_STEPS),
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
   * @param {number[]} animation.stops the positions that the step buttons visit, in increasing order
   * @param {number} animation.poster the position to show instead of playing, for reduced motion
   * @param {(position: number) => string} animation.draw draws a frame and returns the time to display
   * @param {(position: number) => string} animation.describe describes a frame for screen readers
   * @param {(position: number) => number} animation.time returns microseconds since the start of the run
   * @param {boolean} restart whether to start over
   */
  load(animation, restart) {
    if (restart || !this.#animation) {
      this.#playing = !prefersReducedMotion();
      this.#position = this.#playing ? 0 : animation.poster;
    }
    this.#animation = animation;
    this.#setPlaying(this.#playing);
    this.#draw();
  }

  /** Pauses so that a request can be added, and returns its simulated time in microseconds. */
  hold() {
    this.#seek(this.#position > LATEST_HOLD ? 1 - LATEST_HOLD : this.#position);
    return this.#animation.time(this.#position);
  }

  /** Plays on from the current position, unless the reader prefers reduced motion. */
  resume() {
    this.#setPlaying(!prefersReducedMotion());
  }

  #setPlaying(playing) {
    this.#playing = playing;
    this.#toggle.textContent = playing ? "Pause" : "Play";
    this.#schedule();
  }

  #step(direction) {
    const { stops } = this.#animation;
    const position = Math.min(1, this.#position);
    const next =
      direction > 0 ? stops.find((stop) => stop > position) : stops.findLast((stop) => stop < position);
    this.#seek(next ?? position);
  }

  #seek(position) {
    this.#setPlaying(false);
    this.#position = position;
    this.#draw();
    this.#announcement.textContent = this.#animation.describe(position);
  }

  #schedule() {
    cancelAnimationFrame(this.#frameRequest);
    if (!this.#playing || !this.#visible) return;
    let previous;
    const frame = (now) => {
      const { seconds } = this.#animation;
      // Limit the step, so that the animation does not jump after the tab was in the background.
      this.#position += Math.min(0.25, (now - (previous ?? now)) / 1000) / seconds;
      if (this.#position > 1 + END_PAUSE_SECONDS / seconds) this.#position = 0;
      previous = now;
      this.#draw();
      this.#frameRequest = requestAnimationFrame(frame);
    };
    this.#frameRequest = requestAnimationFrame(frame);
  }

  #draw() {
    const position = Math.min(1, this.#position);
    this.#clock.textContent = this.#animation.draw(position);
    this.#slider.value = position * SLIDER_STEPS;
    if (!this.#playing) this.#slider.ariaValueText = this.#clock.textContent;
  }
}
