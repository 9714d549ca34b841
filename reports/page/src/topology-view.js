// The picture of a failure: the nodes by availability zone, and their states over time.

import { el, setChildren } from "./dom.js";
import { formatSeconds } from "./format.js";
import { em, svg, text, textWidth } from "./svg.js";
import { capitalize } from "./util.js";

const MAX_TILES = 48; // Larger clusters show the nodes that change state, and fill up with others.
const MAX_LANES = 18;
const STATE_NAMES = {
  primary: "primary",
  replica: "replica",
  syncing: "full resync",
  down: "down",
  stalled: "stalled",
  partitioned: "cut off",
  absent: "not added",
};

/** Returns the index of every node whose state changes. */
const changingNodes = (run) => [...run.nodes.keys()].filter((node) => run.stateHistory(node).length > 1);

/** Returns {name, all, nodes} for each zone, where nodes is limited to the given ones. Both are in shard order. */
function groupByZone(run, nodes) {
  const zoneOf = (node) => run.playback?.zones?.[node] ?? 0;
  const zones = [...new Set(run.nodes.map((_, node) => zoneOf(node)))].sort((a, b) => a - b);
  const ordered = run.shards().flatMap(({ primary, replicas }) => [primary, ...replicas]);
  return zones.map((zone) => ({
    name: zones.length > 1 ? `Zone ${zone}` : "",
    all: ordered.filter((node) => zoneOf(node) === zone),
    nodes: ordered.filter((node) => zoneOf(node) === zone && nodes.includes(node)),
  }));
}

/** Shows each node as a tile with its state at one point in time, grouped by zone. */
export class TopologyView {
  #container;
  #onKill;
  #run;
  #zones;

  /** If onKill is provided, it is called with a node's ID when the user activates the node's tile. */
  constructor(container, onKill) {
    this.#container = container;
    this.#onKill = onKill;
  }

  /** Lays out a run. */
  show(run) {
    const visible = [...new Set([...changingNodes(run), ...run.nodes.keys()])].slice(0, MAX_TILES);
    this.#run = run;
    this.#zones = groupByZone(run, visible).map((zone) => ({
      ...zone,
      summary: el("span", { class: "small" }),
      tiles: zone.nodes.map((node) => this.#createTile(node)),
    }));
    const boxes = this.#zones.map(({ name, all, summary, tiles }) =>
      el(
        "div",
        { class: "zone", role: "group", "aria-label": name || "Nodes" },
        el("div", { class: "chart-heading" }, el("h3", {}, name || "Nodes"), summary),
        el(
          "div",
          { class: "tiles" },
          tiles.map(({ element }) => element),
        ),
        all.length > tiles.length && el("p", { class: "small" }, `and ${all.length - tiles.length} more`),
      ),
    );
    setChildren(this.#container, el("div", { class: "zones" }, boxes));
  }

  /** Updates the view to show the given bucket. */
  seek(bucket) {
    const stateOf = (node) => this.#run.nodeState(node, this.#run.secondsAt(bucket));
    for (const { all, summary, tiles } of this.#zones) {
      const states = all.map(stateOf).filter((state) => state !== "absent");
      const running = states.filter((state) => state !== "down").length;
      summary.textContent = `${running} of ${states.length} running`;
      for (const { node, element, caption } of tiles) {
        element.dataset.state = stateOf(node);
        const isPromoted = stateOf(node) === "primary" && this.#run.stateHistory(node)[0].state === "replica";
        caption.textContent = isPromoted ? "promoted" : STATE_NAMES[stateOf(node)];
      }
    }
  }

  #createTile(node) {
    const { id } = this.#run.nodes[node];
    const caption = el("span");
    const action = this.#onKill && { type: "button", title: `Kill ${id}`, onclick: () => this.#onKill(id) };
    const attributes = { id: `tile-${node}`, class: "tile", ...action };
    return {
      node,
      caption,
      element: el(action ? "button" : "div", attributes, el("b", {}, id), " ", caption),
    };
  }
}

/** Returns {state, from, to} for each period in a node's history, in seconds. */
function periods(run, node) {
  return run.stateHistory(node).map(({ state, t_s: from }, i, history) => ({
    state,
    from,
    to: history[i + 1]?.t_s ?? run.totalSeconds,
  }));
}

/** Draws a lane on the time axis for each node whose state changes. */
export function drawStateLanes(run, axis) {
  const changing = changingNodes(run);
  const shown = (changing.length > 0 ? changing : [...run.nodes.keys()]).slice(0, MAX_LANES);
  const pitch = (shown.length > 6 ? 1.5 : 2.1) * em();
  const [bars, labels] = [[], []];
  let y = 2;
  for (const { name, nodes } of groupByZone(run, shown)) {
    if (name && nodes.length > 0) {
      labels.push(text(0, y + 1.1 * em(), name, "strong"));
      y += 1.5 * em();
    }
    for (const node of nodes) {
      const baseline = y + pitch / 2 + 0.25 * em();
      labels.push(text(axis.left - 7, baseline, run.nodes[node].id, "muted", "end"));
      for (const { state, from, to } of periods(run, node)) {
        const [x, width] = [axis.x(from), Math.max(4, axis.x(to) - axis.x(from))];
        bars.push(el("rect", { x, y, width, height: pitch - 3, "data-state": state }));
        if (width > textWidth(STATE_NAMES[state]) + 8) {
          labels.push(el("text", { x: x + 5, y: baseline, "data-state": state }, STATE_NAMES[state]));
        }
      }
      y += pitch;
    }
  }

  // Draw brief states last, so that their neighbors do not cover them.
  bars.sort((a, b) => b.getAttribute("width") - a.getAttribute("width"));

  const states = new Set(shown.flatMap((node) => periods(run, node).map(({ state }) => state)));
  const legend = Object.entries(STATE_NAMES)
    .filter(([state]) => states.has(state))
    .map(([state, name]) =>
      el("span", { class: "legend-item" }, el("i", { class: "swatch", "data-state": state }), name),
    );
  const description = shown.map((node) => describeHistory(run, node)).join(" ");
  return el(
    "div",
    { class: "time-chart", id: "lanes" },
    el(
      "div",
      { class: "chart-heading" },
      el("h3", {}, "Node states"),
      el("span", { class: "small" }, laneNote(run, changing, shown)),
      el("p", { class: "small legend" }, legend),
    ),
    svg(axis.width, y + 1.8 * em(), description, bars, axis.overlay(0, y), labels),
  );
}

function laneNote(run, changing, shown) {
  if (changing.length === 0) return "no node changes state";
  if (changing.length > shown.length)
    return `${shown.length} of the ${changing.length} nodes that change state`;
  return changing.length < run.nodes.length ? "other nodes do not change" : "";
}

function describeHistory(run, node) {
  const steps = periods(run, node)
    .slice(0, 8)
    .map(({ state, from }) => STATE_NAMES[state] + (from > 0 ? ` from ${formatSeconds(from)}` : ""));
  return `${capitalize(run.nodes[node].id)}: ${steps.join(", ")}.`;
}

/** Describes the nodes that are out of service at the given time. It returns "" if there are none. */
export function describeFaults(run, seconds) {
  const sentences = ["down", "stalled", "partitioned"].map((state) => {
    const nodes = [...run.nodes.keys()].filter((node) => run.nodeState(node, seconds) === state);
    if (nodes.length === 0) return "";
    const zone = groupByZone(run, nodes).find((z) => z.name && z.nodes.length === nodes.length);
    let subject = nodes.map((node) => run.nodes[node].id).join(" and ");
    if (nodes.length > 2) subject = `${nodes.length} nodes${zone ? ` in ${zone.name.toLowerCase()}` : ""}`;
    return `${capitalize(subject)} ${nodes.length > 1 ? "are" : "is"} ${STATE_NAMES[state]}. `;
  });
  return sentences.join("");
}
