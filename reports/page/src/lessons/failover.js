import { el, setChildren } from "../dom.js";
import { chartWidth, line, svg, text } from "../svg.js";
import { capitalize, clamp } from "../util.js";
import { Playback } from "./playback.js";

const SECONDS_PER_STEP = 4;
const FLIGHT = 0.4; // The part of a step during which its packets are in flight.
const HEIGHT = 370;
const BOX_HEIGHT = 72;
const LINE_HEIGHT = 16;

/** The reader's actions, and the state in which each leaves a node. */
const STATE_AFTER = { kill: "down", isolate: "isolated", restore: "up" };

/** Returns the lines below a node's name, each with the kind of state that gives it its color. */
const linesOf = ({ kind, text: state, flags }) => [
  { kind, state },
  ...Object.entries(flags).map(([flag, nodes]) => ({ kind: flag.toLowerCase(), state: `${flag}: ${nodes}` })),
];

const describeNode = (node) =>
  `${node.name}: ${linesOf(node)
    .map(({ state }) => state)
    .join(", ")}.`;

/** Says whether there is a majority at a step. */
const majorityStatus = ({ shards, reachable, majority }) => [
  reachable < majority && el("b", {}, "No majority. "),
  `Reachable primaries: ${reachable} of ${shards.length}. A failover needs ${majority}.`,
];

/** Returns a paragraph on how each shard fares at a step. */
const shardStatus = ({ shards }) =>
  shards.map((shard, i) =>
    el("p", { class: `feedback ${shard.served ? "good" : "bad"}` }, el("b", {}, `Shard ${i}: `), shard.text),
  );

/**
 * Animates failures one step at a time, showing the packets on the bus and each node's state. With live
 * controls, a transparent button covers each node. It applies the selected action at the step shown, in place
 * of any later actions. The animation then pauses there, so that the reader can add more.
 */
export function failoverPicture(container, data, id, live) {
  const targets = el("div", { class: "targets" });
  const stage = el("div");
  const narration = el("p", { class: "narration" });
  const quorum = el("p", { class: "quorum" });
  const status = el("div", { class: "shards" });
  const hint = el("p", { class: "hint small", role: "status" });
  const playback = new Playback(stage);
  let selected = "kill";
  let pending; // The actions that are being simulated, and the time in microseconds at which to show them.

  const simulate = (actions, us) => {
    pending = { actions, us };
    hint.textContent = actions.length > 0 ? "Click another node, or play the steps that follow." : "";
    live.setActions(actions);
  };
  const startOver = () => simulate([], data.views[0].steps[0].us);
  const select = (action) => {
    selected = action;
    for (const button of buttons) button.ariaPressed = button.value === action;
  };
  const buttons = Object.keys(STATE_AFTER).map((action) =>
    el("button", { type: "button", value: action, onclick: () => select(action) }, capitalize(action)),
  );
  select(selected);
  setChildren(
    container,
    live && [
      el(
        "fieldset",
        { class: "actions" },
        el("legend", {}, "Click a node to"),
        buttons,
        el("button", { type: "button", class: "restart", onclick: startOver }, "Start over"),
      ),
      hint,
    ],
    quorum,
    el("div", { class: "ring" }, stage, targets),
    playback.element,
    narration,
    status,
  );

  return ({ actions, steps }, changed) => {
    const names = steps[0].nodes.map(({ name }) => name);
    const width = chartWidth(stage);
    const boxWidth = Math.min(150, width / 2 - 36);
    const centers = names.map((_, i) => {
      const angle = (2 * Math.PI * i) / names.length;
      const reach = Math.min(240, (width - boxWidth) / 2 - 2);
      const x = reach * clamp(1.16 * Math.sin(angle), -1, 1);
      const depth = 1 - Math.abs(1 - angle / Math.PI); // Evenly spaced rows keep the boxes apart on a phone.
      return [width / 2 + x, 2 + BOX_HEIGHT / 2 + depth * (HEIGHT - BOX_HEIGHT - 4)];
    });
    const stepAt = (position) => Math.min(steps.length - 1, Math.floor(position * steps.length));

    const act = (node) => {
      const shown = playback.hold();
      // A click during a simulation follows the previous click.
      const us = pending?.us ?? shown;
      const earlier = (pending?.actions ?? actions).filter((action) => action.at_ns <= 1000 * us);
      const state = STATE_AFTER[earlier.findLast((action) => action.node === node)?.do ?? "restore"];
      if (state === STATE_AFTER[selected] || (state === "down" && selected === "isolate")) {
        hint.textContent = `${capitalize(node)} is already ${state}.`;
        return;
      }
      simulate([...earlier, { at_ns: 1000 * (us + 1), do: selected, node }], us + 1);
    };

    const targetButton = (name, i) => {
      const [x, y] = centers[i];
      const button = el("button", {
        type: "button",
        id: `${id}-target-${i}`,
        "aria-label": name,
        onclick: () => act(name),
      });
      Object.assign(button.style, {
        left: `${x}px`,
        top: `${y}px`,
        width: `${boxWidth}px`,
        height: `${BOX_HEIGHT}px`,
      });
      return button;
    };
    if (live) setChildren(targets, names.map(targetButton));

    const drawNode = (node, i) => {
      const [x, y] = centers[i];
      const lines = linesOf(node);
      const top = y + 5 - (lines.length * LINE_HEIGHT) / 2;
      return el(
        "g",
        { class: `state-${node.kind}` },
        el("rect", {
          x: x - boxWidth / 2,
          y: y - BOX_HEIGHT / 2,
          width: boxWidth,
          height: BOX_HEIGHT,
          rx: 8,
          class: "box",
        }),
        text(x, top, node.name, "name", "middle"),
        lines.map(({ kind, state }, row) =>
          text(x, top + (row + 1) * LINE_HEIGHT, state, `state state-${kind}`, "middle"),
        ),
      );
    };

    /** Draws a packet that has covered a fraction of the way between the edges of two boxes. */
    const drawPacket = ({ from, to }, fraction) => {
      const [[x1, y1], [x2, y2]] = [centers[from], centers[to]];
      const inset = Math.min(
        (boxWidth / 2 + 8) / Math.abs(x2 - x1),
        (BOX_HEIGHT / 2 + 8) / Math.abs(y2 - y1),
      );
      const at = (f) => [x1 + f * (x2 - x1), y1 + f * (y2 - y1)];
      const [cx, cy] = at(inset + fraction * (1 - 2 * inset));
      return [line(x1, y1, cx, cy, "trail"), el("circle", { cx, cy, r: 7, class: "packet" })];
    };

    const bus = (nodes) => {
      const connected = centers.filter((_, i) => !["isolated", "down"].includes(nodes[i].kind));
      return connected.map((a, i) => connected.slice(0, i).map((b) => line(...a, ...b, "wire")));
    };

    let drawn;
    const draw = (position) => {
      const index = stepAt(position);
      const step = steps[index];
      const fraction = step.arrows ? Math.min(1, (position * steps.length - index) / FLIGHT) : 1;
      if (drawn !== `${index} ${fraction}`) {
        drawn = `${index} ${fraction}`;
        const arrows = step.arrows ?? [];
        // Senders change their state at once, and the other nodes when the packets arrive.
        const isCurrent = (i) => fraction === 1 || arrows.some(({ from }) => from === i);
        const nodes = names.map((_, i) => steps[isCurrent(i) ? index : index - 1].nodes[i]);
        const description = nodes.map(describeNode).join(" ");
        setChildren(quorum, majorityStatus(step));
        setChildren(status, shardStatus(step));
        setChildren(
          stage,
          svg(
            width,
            HEIGHT,
            description,
            bus(nodes),
            arrows.map((arrow) => drawPacket(arrow, fraction)),
            nodes.map(drawNode),
          ),
        );
        setChildren(
          narration,
          el(
            "span",
            { class: "small" },
            `Step ${index + 1} of ${steps.length}`,
            arrows[0] && ` · ${arrows[0].type}`,
          ),
          el("b", {}, step.title),
          ` ${step.text}`,
        );
      }
      return `${(step.us / 1e6).toFixed(3)} s`;
    };

    const stops = steps.map((_, i) => (i + 0.9) / steps.length);
    const describe = (position) => `${steps[stepAt(position)].title} ${steps[stepAt(position)].text}`;
    const time = (position) => steps[stepAt(position)].us;
    playback.load(
      { seconds: SECONDS_PER_STEP * steps.length, once: true, stops, poster: stops[0], draw, describe, time },
      changed,
    );
    if (changed && pending) {
      playback.seek(stops[steps.findLastIndex(({ us }) => us <= pending.us)]);
      pending = undefined;
    }
  };
}
