import { byId } from "./dom.js";
import { clamp } from "./util.js";

/** Tracks the current position in a run, and handles the play and step buttons. */
export class Player {
  /** The bucket that is currently shown. */
  bucket = 0;
  #bucketCount = 1;
  #onChange;
  #timer = null;
  #playFromStart = true;

  /** onChange is called with the bucket whenever the position changes. */
  constructor(onChange) {
    this.#onChange = onChange;
    byId("play").onclick = () => (this.#timer ? this.pause() : this.play());
    byId("step-back").onclick = () => this.seek(this.bucket - 1);
    byId("step-forward").onclick = () => this.seek(this.bucket + 1);
    byId("playback-time").onchange = () => {
      if (this.#timer) this.play();
    };
  }

  /**
   * Switches to a run with bucketCount buckets, without calling onChange. If playFromStart is true,
   * playback begins at the start of the run instead of at bucket, unless the user seeks first.
   */
  load(bucketCount, bucket, playFromStart) {
    this.#bucketCount = bucketCount;
    this.bucket = bucket;
    this.#playFromStart = playFromStart;
  }

  /** Pauses and moves to a bucket. */
  seek(bucket) {
    this.pause();
    this.#playFromStart = false;
    this.#moveTo(bucket);
  }

  /** Starts playback, rewinding first if the position is at the end. */
  play() {
    clearInterval(this.#timer);
    if (this.#playFromStart || this.#isAtEnd()) this.#moveTo(0);
    this.#playFromStart = false;
    const frameMs = (1000 * byId("playback-time").value) / this.#bucketCount;
    this.#timer = setInterval(
      () => (this.#isAtEnd() ? this.pause() : this.#moveTo(this.bucket + 1)),
      frameMs,
    );
    setPlayButton("❚❚", "Pause");
  }

  /** Stops playback at the current position. */
  pause() {
    clearInterval(this.#timer);
    this.#timer = null;
    setPlayButton("▶", "Play");
  }

  #isAtEnd() {
    return this.bucket >= this.#bucketCount - 1;
  }

  #moveTo(bucket) {
    this.bucket = clamp(bucket, 0, this.#bucketCount - 1);
    this.#onChange(this.bucket);
  }
}

function setPlayButton(symbol, name) {
  byId("play").textContent = symbol;
  byId("play").setAttribute("aria-label", name);
}
