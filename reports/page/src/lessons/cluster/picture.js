import { el, setChildren } from "../../dom.js";
import { measureText, text } from "../../svg.js";
import { clamp } from "../../util.js";
import { zoomOf } from "../full-screen.js";
import { findRoute, pathOf, pointOn } from "./routes.js";
import { SECOND } from "./run.js";

const STRETCHED_TRIP = 0.3 * SECOND; // A real trip would be over between two frames of the screen.

const button = (label, onclick, attributes) =>
  el("button", { type: "button", onclick, ...attributes }, label);

/** A node, with the buttons that act on it. */
class NodeCard {
  element;
  #node;
  #title;
  #role = el("span");
  #tag = el("span", { class: "tag" });
  #detail = el("p", { class: "detail" });
  #badges = el("ul", { class: "badges" });
  #keys = el("ul", { class: "keys" });
  #timers = [];
  #kill;
  #isolate;

  constructor(name, hasFaults, { act, observe }) {
    const toggle = (isFaulty, fault) => () => act({ do: isFaulty() ? "restore" : fault, on: name });
    this.#title = button([el("b", {}, name), " ", this.#role], () => observe(name), {
      class: "title",
      title: `See the cluster as ${name} does`,
    });
    this.#kill = button(
      "",
      toggle(() => this.#node.down, "kill"),
    );
    this.#isolate = button(
      "",
      toggle(() => this.#node.isolated, "isolate"),
    );
    this.element = el(
      "div",
      { class: "node", role: "group", "aria-label": `Node ${name}` },
      el("div", { class: "head" }, this.#title, this.#detail),
      this.#tag,
      this.#badges,
      this.#keys,
      hasFaults && el("div", { class: "faults" }, this.#kill, this.#isolate),
    );
  }

  /** Shows a figure.Node. */
  show(node, observer) {
    const {
      name,
      down = false,
      isolated = false,
      role,
      detail,
      rejects = false,
      badges = [],
      keys = [],
    } = node;
    this.#node = node;
    this.element.className = ["node", role, down && "down", isolated && "isolated"].filter(Boolean).join(" ");
    this.#title.ariaPressed = observer === name;
    this.#role.textContent = role;
    this.#tag.textContent = down ? "down" : isolated ? "isolated" : "";
    this.#detail.textContent = rejects ? "CLUSTERDOWN" : detail;
    this.#detail.classList.toggle("rejects", rejects);
    this.#timers = badges.map((badge) => [badge, el("li", { class: badge.kind }, badge.text)]);
    setChildren(
      this.#badges,
      this.#timers.map(([, item]) => item),
    );
    setChildren(
      this.#keys,
      keys.map((key) =>
        key.present ? el("li", {}, key.text) : el("li", { class: "absent", "aria-hidden": "true" }),
      ),
    );
    for (const [control, label] of [
      [this.#kill, down ? "Restore" : "Kill"],
      [this.#isolate, isolated ? "Restore" : "Isolate"],
    ]) {
      if (control.textContent !== label) control.textContent = label;
      control.ariaLabel = `${label} ${name}`;
    }
    this.#isolate.hidden = down;
  }

  fillTimers(time) {
    for (const [{ from = 0, until }, item] of this.#timers)
      if (until)
        item.style.setProperty("--elapsed", `${clamp((100 * (time - from)) / (until - from), 0, 100)}%`);
  }
}

/** Draws the client, the nodes and the messages between them. It knows nothing about what they mean. */
export class Picture {
  element;
  #cards;
  #ends = new Map(); // The elements that messages travel between, by name.
  #status = el("span", { class: "requests" });
  #slotMap = el("ul", { class: "slot-map", "aria-label": "Slot map" });
  #step;
  #wires = el("svg", { "aria-hidden": "true" });
  #messages = el("svg", { "aria-hidden": "true" });
  #shown; // The frame that the elements show.
  #route;

  /** data is a figure.Cluster. handlers has act, which takes an action without a time, and observe. */
  constructor(data, frame, handlers) {
    const { act } = handlers;
    this.#cards = frame.nodes.map(({ name }) => new NodeCard(name, data.has_faults, handlers));
    for (const [i, { name }] of frame.nodes.entries()) this.#ends.set(name, this.#cards[i].element);
    const send = data.send.map((command) => button(command, () => act({ do: "send", on: command })));
    if (data.has_client) {
      const head = el("p", {}, el("b", {}, "Client"), " ", this.#status);
      const commands = send.length > 0 && el("div", { class: "commands" }, send);
      this.#ends.set("client", el("div", { class: "client" }, head, commands, this.#slotMap));
    }
    if (frame.tool) {
      this.#step = button("", () => this.#shown.tool.ready && act({ do: "migrate" }));
      this.#ends.set(
        "tool",
        el("div", { class: "migrator" }, el("p", {}, el("b", {}, "Tool"), " redis-cli"), this.#step),
      );
    }
    const shards = data.shards.map((slots, shard) =>
      el(
        "div",
        { class: "shard" },
        this.#cards.filter((_, i) => i % data.shards.length === shard).map((card) => card.element),
        !frame.tool && el("p", { class: "slots" }, `slots ${slots}`),
      ),
    );
    const outside = [this.#ends.get("client"), this.#ends.get("tool")].filter(Boolean);
    this.element = el(
      "div",
      { class: frame.nodes.length > data.shards.length ? "scene live has-replicas" : "scene live" },
      outside.length > 0 && el("div", { class: "outside" }, outside),
      el("div", { class: "columns" }, shards),
      this.#wires,
      this.#messages,
    );
  }

  /** Makes the next call of show measure the layout again. */
  invalidate() {
    this.#shown = undefined;
  }

  /** Shows the current moment of a Run. If isStill is true, nothing travels. */
  show(run, isStill) {
    const { frame, time } = run;
    if (frame !== this.#shown) this.#showFrame(frame, run.observer);
    for (const card of this.#cards) card.fillTimers(time);
    if (!this.#route) return;

    const dots = [];
    for (const { from, to, kind, label, sent, leg = 0 } of isStill ? [] : run.clip.messages) {
      const share = (time - sent) / STRETCHED_TRIP - leg;
      if (label || share <= 0 || share >= 1) continue;
      const [cx, cy] = pointOn(this.#route(from, to), share);
      dots.push(el("circle", { cx, cy, r: kind === "heartbeat" ? 3 : 4, class: `message ${kind}` }));
    }
    const { featured } = run;
    const labeled = featured.map((message) => {
      // The copies of a broadcast share one label.
      const isFirst =
        featured.find(({ from, label }) => from === message.from && label === message.label) === message;
      return this.#drawFeatured(
        message,
        isStill ? 0.7 : (time - message.sent) / (message.arrived - message.sent),
        isFirst,
      );
    });
    setChildren(
      this.#messages,
      dots,
      labeled.map(([trail]) => trail),
      labeled.map(([, marker]) => marker).reverse(),
    );
  }

  /** Returns the trail and the marker of a labeled message. */
  #drawFeatured({ from, to, kind, label }, share, hasLabel) {
    const route = this.#route(from, to);
    const [cx, cy] = pointOn(route, share);
    const trail = el("path", { d: pathOf(route), class: `message way ${kind}` });
    if (!hasLabel) return [trail, el("circle", { cx, cy, r: 6, class: `message ${kind}` })];
    const width = measureText(label, 700) + 14;
    const x = clamp(cx, width / 2, this.element.clientWidth - width / 2);
    const pill = el("rect", { x: x - width / 2, y: cy - 11, width, height: 22, rx: 11 });
    return [trail, el("g", { class: `message ${kind}` }, pill, text(x, cy + 4.5, label, null, "middle"))];
  }

  #showFrame(frame, observer) {
    this.#shown = frame;
    for (const [i, card] of this.#cards.entries()) card.show(frame.nodes[i], observer);
    this.#status.textContent = frame.requests;
    setChildren(
      this.#slotMap,
      frame.slot_map.map(({ slots, owner, stale }) =>
        el("li", { class: stale && "stale" }, `${slots} → `, el("b", {}, owner || "?"), stale && " (stale)"),
      ),
    );
    if (this.#step) {
      if (this.#step.textContent !== frame.tool.text) this.#step.textContent = frame.tool.text;
      this.#step.ariaDisabled = !frame.tool.ready;
    }
    this.#drawWires(frame);
  }

  /** Measures the layout, and draws the replication links and the connections in the client's slot map. */
  #drawWires(frame) {
    const origin = this.element.getBoundingClientRect();
    this.#route = undefined;
    if (origin.width === 0) return; // The lesson is hidden.
    const boxes = new Map(
      [...this.#ends].map(([name, element]) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        const edges = [x - origin.x, y - origin.y, width, height];
        return [name, new DOMRect(...edges.map((pixels) => Math.round(pixels / zoomOf(element))))];
      }),
    );
    const nodes = frame.nodes.map(({ name }) => boxes.get(name));
    this.#route = (from, to) => findRoute(boxes, nodes, from, to);

    const link = ({ name, follows, in_sync: isInSync }) => {
      const route = this.#route(follows, name);
      const [[x, y], down] = [route.at(-1), Math.sign(route.at(-1)[1] - route.at(-2)[1])];
      const state = isInSync ? "link" : "link broken";
      return [
        el("path", { d: pathOf(route), class: state }),
        el("path", { d: `M${x},${y}l-5,${-9 * down}h10z`, class: `${state} tip` }),
      ];
    };
    const connection = ({ owner, stale }) =>
      el("path", {
        d: pathOf(this.#route("client", owner)),
        class: stale ? "connection stale" : "connection",
      });
    setChildren(
      this.#wires,
      frame.nodes.filter(({ follows }) => follows).map(link),
      boxes.has("client") && frame.slot_map.filter(({ owner }) => owner).map(connection),
    );
  }
}
