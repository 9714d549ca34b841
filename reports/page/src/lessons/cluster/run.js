// Times are nanoseconds since the start of the run, as in the Go package reports/page/figure.

/** One second of simulated time. */
export const SECOND = 1e9;

const SLOW_TRIP_MS = 900; // How long a labeled message takes on the screen.
const PREFETCH = SECOND; // The next clip is requested this long before the current one ends.

/**
 * A run of a cluster figure, and the reader's position in it. The run is nothing but a list of
 * actions. The engine simulates it from the start whenever another clip is needed.
 */
export class Run {
  actions = [];
  observer = "";
  selection;
  time;
  /** The latest figure.Clip. It may be out of date while isWaiting is true. */
  clip;

  #simulate;
  #onChange;
  #loaded; // What the clip was simulated for.
  #isLoading = false;

  /**
   * @param {object} clip the recorded first moment
   * @param {number[]} selection the option of each control that it was recorded with
   * @param {Function} simulate takes a livecluster.Request and a selection, and resolves to {clip} or {error}
   * @param {(error?: string) => void} onChange is called when the engine has answered
   */
  constructor(clip, selection, simulate, onChange) {
    this.clip = clip;
    this.time = clip.until;
    this.selection = selection;
    this.#loaded = { actions: this.actions, observer: "", selection };
    this.#simulate = simulate;
    this.#onChange = onChange;
  }

  /** Whether the clip is of a run with other actions, another observer or other options. */
  get isOutdated() {
    return Object.entries(this.#loaded).some(([name, value]) => this[name] !== value);
  }

  /** Whether the clip does not show the current moment. The clock stands still until it does. */
  get isWaiting() {
    const isCovered = this.clip.frames[0].at <= this.time && this.time <= this.clip.until;
    return !isCovered || this.isOutdated;
  }

  get frame() {
    return this.clip.frames.findLast(({ at }) => at <= this.time) ?? this.clip.frames[0];
  }

  /** The labeled messages that are under way. The clock runs in slow motion while there are any. */
  get featured() {
    return this.clip.messages.filter((m) => m.label && m.sent <= this.time && this.time < m.arrived);
  }

  /** Does something at the current moment. If the reader has rewound, the later actions are forgotten. */
  act(action) {
    const past = this.actions.filter(({ at }) => at <= this.time);
    const at = 1000 * (Math.floor(this.time / 1000) + 1);
    this.change({ actions: [...past, { at, ...action }], time: at });
  }

  /** Sets any of actions, observer, selection and time. */
  change(properties) {
    Object.assign(this, properties);
    if (this.isWaiting) this.#load();
  }

  /** Advances the clock by what ms milliseconds on the screen amount to. */
  advance(ms) {
    if (!this.isWaiting) {
      const { featured, clip } = this;
      const trips = featured.map(({ sent, arrived }) => (arrived - sent) / SLOW_TRIP_MS);
      const step = ms * Math.min(SECOND / 1000, trips.length > 0 ? Math.max(...trips) : Infinity);
      const stops =
        featured.length > 0
          ? [Math.max(...featured.map(({ arrived }) => arrived))]
          : clip.messages.filter(({ label, sent }) => label && sent > this.time).map(({ sent }) => sent);
      this.time = Math.min(this.time + step, clip.until, ...stops);
    }
    if (this.isWaiting || this.clip.until < Math.min(this.time + PREFETCH, this.clip.end)) this.#load();
  }

  async #load() {
    if (this.#isLoading) return;
    this.#isLoading = true;
    const { actions, observer, selection } = this;
    const { clip, error } = await this.#simulate(
      { actions, observer, from: Math.floor(this.time) },
      selection,
    );
    this.#isLoading = false;
    if (error) {
      Object.assign(this, this.#loaded, { time: Math.min(this.time, this.clip.until) });
    } else {
      this.clip = clip;
      this.#loaded = { actions, observer, selection };
      if (actions === this.actions) this.time = Math.min(this.time, clip.end);
      if (this.isWaiting) this.#load();
    }
    this.#onChange(error);
  }
}
