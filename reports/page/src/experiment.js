import { controlsFor } from "./controls.js";
import { clamp, sum } from "./util.js";

const NODE_TIMEOUT = "cluster.node_timeout";
const FAILURE_SETTINGS = [NODE_TIMEOUT, "client.retries"]; // These matter only when something fails.
const SENTINEL_TIMEOUT_SECONDS = 30; // The default of down-after-milliseconds.
const ATTEMPTS_PER_FAILURE = 5; // Rough number of commands that a failing operation sends.
const PREVIEW_COMMANDS = 20_000; // A browser simulates this many commands in well under a second.

/** A strategy together with the user's changes to it. It builds the engine request that simulates them. */
export class Experiment {
  /** Maps the path of each control that the user has changed to its new value. */
  changes = new Map();
  #result;
  #baseRequest;

  /** Starts an experiment from run, which is one of allRuns in the content of a report. */
  constructor({ result, what_if: baseRequest }, run, allRuns) {
    this.#result = result;
    this.#baseRequest = baseRequest;
    this.run = run;
    this.controls = controlsFor(run, allRuns);
  }

  /** Returns a control's current value, or undefined if there is no such control. */
  get(path) {
    return this.changes.get(path) ?? this.#control(path)?.value;
  }

  /** Sets a control's value. Setting it to the strategy's own value removes the change. */
  set(path, value) {
    if (value === this.#control(path).value) this.changes.delete(path);
    else this.changes.set(path, value);
  }

  /** Returns the controls that can affect the outcome. */
  relevantControls() {
    const hasFailures =
      this.changes.has("kill") ||
      this.run.strategy.errors.rate > 0 ||
      this.run.playback?.states?.some((history) => history.length > 1);
    return this.controls.filter(
      ({ path }) => hasFailures || this.changes.has(path) || !FAILURE_SETTINGS.includes(path),
    );
  }

  /** The simulated time, in seconds, at which the selected node is killed. */
  get killTime() {
    return this.#result.warmup_s + 1;
  }

  /** Returns the engine request for one run of the experiment. */
  request() {
    const request = {
      set: [],
      slo: [],
      load: 1,
      ...structuredClone(this.#baseRequest),
      strategies: [this.run.name],
      seeds: 1,
    };
    for (const [path, value] of this.changes) {
      const { toTOML } = this.#control(path);
      if (toTOML) request.set.push(`${path}=${toTOML(value)}`);
    }
    if (this.changes.has("kill"))
      request.set.push(`event.killed={at = "${this.killTime}s", do = "kill", node = "${this.get("kill")}"}`);
    if (this.#duration() > this.#result.duration_s) request.set.push(`duration=${this.#duration()}s`);
    const load = Number((request.load * (this.get("load") ?? 1)).toPrecision(9));
    return { ...request, load: load === 1 ? undefined : load };
  }

  /** Returns the factor by which to shrink the run for an instant preview, or 1 if it is already small enough. */
  previewFactor() {
    const { offered_load: offered, throughput, nodes, errors } = this.run.strategy;
    const rates = this.controls.filter(({ unit }) => unit === "/s");
    const rateFactor =
      sum(rates.map(({ path }) => this.get(path))) / sum(rates.map(({ value }) => value)) || 1;
    const commandRate = Math.max(
      offered * (1 + ATTEMPTS_PER_FAILURE * errors.rate),
      throughput.mean,
      sum(nodes.map((node) => node.commands_per_s)),
    );
    const commands =
      commandRate * rateFactor * (this.get("load") ?? 1) * (this.#result.warmup_s + this.#duration());
    return clamp(Math.round(commands / PREVIEW_COMMANDS), 1, 1000);
  }

  #control(path) {
    return this.controls.find((control) => control.path === path);
  }

  /**
   * Returns the number of seconds to measure. Killing a node extends the run to cover failure
   * detection, which takes up to 1.5 node timeouts, and the election that follows.
   */
  #duration() {
    if (!this.changes.has("kill")) return this.#result.duration_s;
    const failoverSeconds = Math.ceil(1.5 * (this.get(NODE_TIMEOUT) ?? SENTINEL_TIMEOUT_SECONDS)) + 5;
    return Math.max(this.#result.duration_s, failoverSeconds);
  }
}
