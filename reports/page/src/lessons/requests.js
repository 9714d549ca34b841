import { el, setChildren } from "../dom.js";
import { formatMicros } from "../format.js";
import { SATURATED } from "../run.js";
import { linePath } from "../scales.js";
import { chartWidth, label, line, svg, text } from "../svg.js";
import { clamp } from "../util.js";
import { zoomOf } from "./full-screen.js";
import { Playback } from "./playback.js";

const NETWORK_SHARE = 0.75; // The part of a flight that is drawn outside the node.
const SHUFFLE_TICKS = 20; // Time that a queue takes to move up by one place.
const LONG_QUEUE = 15; // An animation that begins or ends with a queue this long does not repeat.
const ROW_GAP = 6;
const SCREEN_MARGIN = 24; // The height that a figure leaves free on the screen.
const DATABASE = "database";
const STAGES = ["sent", "arrived", "started", "finished", "replied", "received"];

/** The letter and the legend entry of each kind of marker. Reads and writes are listed by command. */
const KINDS = {
  read: [],
  write: [],
  own: ["★", "your request"],
  query: ["", "database query"],
  resent: ["R", "sent again"],
  abandoned: ["×", "client has timed out"],
  reply: ["", "reply"],
  stale: ["S", "stale reply"],
  miss: ["?", "cache miss"],
  MOVED: ["M", "MOVED"],
  ASK: ["A", "ASK"],
  error: ["!", "error"],
  replication: ["", "replicated write"],
};
const SQUARE_KINDS = ["write", "replication"];

/** Animates requests as they travel from the clients to the nodes, wait, execute and return. */
export function requestsPicture(container, { hide = [] }) {
  const shows = { cpu: !hide.includes("cpu"), replies: !hide.includes("replies") };
  const stage = el("div");
  const legend = el("p", { class: "key" });
  const playback = new Playback(stage);
  setChildren(container, stage, legend, playback.element);

  // If the view continues an earlier one, elapsed is the simulated time that has been shown so far.
  // If it covers the same period as the earlier one, keepsPosition is true.
  return ({ nodes, animation, placement, elapsed, keepsPosition }, changed) => {
    const requests = decodeRequests(animation);
    // Stop soon after the last reply, without changing the speed.
    const ticks = Math.min(animation.ticks, 100 + Math.max(0, ...requests.map(({ received }) => received)));
    const [us, seconds] = [animation.us, animation.seconds].map((total) => (total * ticks) / animation.ticks);
    setChildren(
      legend,
      placement?.tenants.map(({ name }, i) => legendEntry("read", name, i + 1)),
      legendEntries(requests, animation, shows),
    );
    const scene = new Scene(
      chartWidth(stage),
      heightFor(stage),
      nodes,
      requests,
      animation.transfers ?? [],
      shows,
    );
    setChildren(stage, scene.element);
    container.classList.toggle("has-tenants", Boolean(placement));
    const events = requests.flatMap(({ arrived, started, replied, received }) => [
      arrived,
      started,
      replied,
      received,
    ]);
    const stops = [...new Set([0, ticks, ...events.filter((tick) => tick > 0 && tick < ticks)])];
    const clock = (position) => formatMicros((elapsed ?? 0) + position * us);
    playback.load(
      {
        seconds,
        // Repeating would make the queue seem to empty or to fill in an instant.
        once: Math.max(scene.longestQueue(0), scene.longestQueue(ticks)) >= LONG_QUEUE,
        stops: stops.sort((a, b) => a - b).map((tick) => tick / ticks),
        poster: elapsed === undefined ? posterTick(requests, ticks) / ticks : 0,
        time: (position) => animation.from_us + position * us,
        draw(position) {
          scene.draw(position * ticks + 1e-6); // Rounding must not put a stop before its event.
          return clock(position);
        },
        describe: (position) => `At ${clock(position)}: ${scene.describe(position * ticks + 1e-6)}`,
      },
      changed && !keepsPosition,
    );
    return playback;
  };
}

/** Returns the greatest height of stage at which its whole figure fits on the screen. */
function heightFor(stage) {
  const figure = stage.closest("figure");
  const screen = document.documentElement.clientHeight / zoomOf(figure);
  // Make the stage the tallest part for a moment, so that a panel beside it does not count.
  stage.style.height = `${figure.offsetHeight}px`;
  const rest = figure.offsetHeight - stage.offsetHeight;
  stage.style.height = "";
  return screen - SCREEN_MARGIN - rest;
}

/** Converts the delays of each request to the ticks at which it reaches each stage. */
function decodeRequests({ requests, timeout }) {
  let lastSent = 0;
  return requests.map(({ delays, ...request }) => {
    let tick = lastSent;
    for (const [i, stage] of STAGES.entries()) {
      tick += delays[i] ?? Infinity;
      request[stage] = tick;
    }
    lastSent = request.sent;
    request.backlog ??= 0;
    request.abandoned = timeout > 0 && request.kind !== "query" ? request.sent + timeout : Infinity;
    return request;
  });
}

/**
 * Returns a moment to use as a still picture. It has many requests in progress, and if possible an
 * unusual reply, such as a redirect, because that is what the figure is about.
 */
function posterTick(requests, ticks) {
  const count = (tick) => {
    const active = requests.filter(({ sent, received }) => sent + 20 < tick && tick < received - 20);
    const hasUnusualReply = active.some(({ reply, replied }) => reply !== "reply" && replied < tick);
    return active.length + (hasUnusualReply ? requests.length : 0);
  };
  const candidates = Array.from({ length: 41 }, (_, i) => (ticks * (i + 5)) / 50);
  return candidates.reduce((best, tick) => (count(tick) > count(best) ? tick : best));
}

/** Draws a request or a reply. tenant is as in figure.Request. */
function marker(kind, radius, tenant) {
  const shape = SQUARE_KINDS.includes(kind)
    ? el("rect", { x: 1 - radius, y: 1 - radius, width: 2 * radius - 2, height: 2 * radius - 2, rx: 2 })
    : el("circle", { r: radius });
  const [letter] = KINDS[kind];
  const className = tenant ? `marker ${kind} tenant-${tenant}` : `marker ${kind}`;
  return el("g", { class: className }, shape, letter ? text(0, 3.6, letter, "", "middle") : null);
}

function legendEntry(kind, name, tenant) {
  const sample = el("g", { transform: "translate(9 9)" }, marker(kind, 7, tenant));
  return el("span", {}, svg(18, 18, null, sample), name);
}

function legendEntries(requests, { ticks, transfers = [] }, shows) {
  const present = new Set(transfers.length > 0 ? ["replication"] : []);
  for (const { kind, reply, finished, received, abandoned } of requests) {
    present.add(kind);
    if (shows.replies && finished < ticks) present.add(reply);
    if (abandoned < Math.min(received, ticks)) present.add("abandoned");
  }
  const commands = (kind) =>
    [...new Set(requests.filter((r) => r.kind === kind).map((r) => r.command))].join(", ");
  const prefix = requests.some(({ tenant }) => tenant) ? "other " : "";
  return Object.entries(KINDS)
    .filter(([kind]) => present.has(kind))
    .map(([kind, [, name]]) => legendEntry(kind, name ?? prefix + commands(kind)));
}

/** Returns the number of requests that wait in the clients for a connection to a row's node. */
function backlogOf(row, tick) {
  return row.bySent.findLast(({ sent }) => sent <= tick)?.backlog ?? 0;
}

/** Returns how many of a node's requests are ahead when a request joins the queue, and when its reply does. */
function placesOf(request, requests) {
  const count = (isAhead) => requests.filter((other) => other !== request && isAhead(other)).length;
  return [
    count(({ arrived, started }) => arrived <= request.arrived && started > request.arrived),
    count(({ finished, replied }) => finished < request.finished && replied > request.finished),
  ];
}

/**
 * The drawing: the clients on the left, and a row for each node. Requests enter a row along its
 * upper lane, queue for the thread at its right end, and leave along its lower lane.
 */
class Scene {
  element;
  #rows;
  #transfers;
  #shows; // Whether to draw {cpu, replies}.
  #layer = el("g");
  #markers = new Map(); // Maps each request or transfer on screen to {kind, element}.
  #radius;
  #pitch; // Distance between neighbors in a queue.
  #x;
  #clientY;
  #clients;
  #backlogLabels;

  /** The rows shrink to fit in maxHeight, but not so far that their lanes overlap. */
  constructor(width, maxHeight, nodes, requests, transfers, shows) {
    this.#shows = shows;
    const narrow = width < 520;
    const top = 22;
    const [lowest, highest] = [shows.replies ? 58 : 42, nodes.length === 1 ? 124 : 88];
    const rowHeight = clamp(Math.floor((maxHeight - top) / nodes.length) - ROW_GAP, lowest, highest);
    const height = Math.max(top + nodes.length * (rowHeight + ROW_GAP) - ROW_GAP, top + 96); // The clients need 96.
    const right = width - (transfers.length > 0 ? 28 : 1);
    this.#radius = narrow ? 6.5 : 8;
    this.#pitch = 2 * this.#radius + 2;
    this.#transfers = transfers;
    this.#x = {
      client: narrow ? 26 : 64,
      node: Math.round(width * (!narrow ? 0.42 : transfers.length > 0 ? 0.22 : 0.3)),
      thread: right - 30,
      right,
    };
    this.#clientY = Math.max(top + 56, (top + height) / 2); // Their backlog is written above them.
    const x = this.#x;

    this.#rows = nodes.map((node, i) => {
      const y = top + i * (rowHeight + ROW_GAP);
      const middle = y + 9 + rowHeight / 2;
      // The distance of each lane from the middle. In the lowest rows, the two lanes are one.
      const spread = Math.min(nodes.length === 1 ? 18 : 11, (rowHeight - 41) / 2);
      const row = { node, y, inY: middle - spread, outY: middle + spread, middle };
      row.requests = requests
        .filter((request) => request.node === i)
        .sort((a, b) => a.started - b.started || 0);
      row.bySent = requests.filter((request) => request.node === i);
      row.thread = el("rect", {
        x: x.thread - 20,
        y: middle - spread - 9,
        width: 40,
        height: 2 * spread + 18,
        rx: 6,
      });
      row.note = text(right - 10, y + 16, "", node.cpu > SATURATED ? "hot-text strong" : "muted", "end");
      row.inOverflow = text(x.node + 6, row.inY + 4, "", "hot-text strong overflow");
      row.outOverflow = text(x.node + 6, row.outY + 4, "", "muted overflow");
      return row;
    });

    const clientLabel = narrow
      ? el(
          "g",
          { transform: `translate(17 ${this.#clientY}) rotate(-90)` },
          text(0, 0, "clients", "name", "middle"),
        )
      : text(x.client / 2, this.#clientY + 5, "clients", "name", "middle");
    this.#clients = el("rect", { x: 1, y: this.#clientY - 40, width: x.client, height: 80, rx: 8 });
    this.#backlogLabels = [61, 46].map((above) =>
      label(2, this.#clientY - above, "", "hot-text strong backlog"),
    );
    const bothLanes = narrow ? "queue, replies" : "queue above, replies below";
    const hasQueue = requests.some(({ arrived, started }) => started > arrived);
    this.element = svg(
      width,
      height + 2,
      `Requests travel from the clients to ${nodes.map(({ name }) => name).join(", ")}. Use the step buttons to hear what happens.`,
      text((x.client + x.node) / 2, 14, "network", "muted", "middle"),
      hasQueue &&
        text((x.node + x.thread) / 2 - 14, 14, shows.replies ? bothLanes : "queue", "muted", "middle"),
      text(x.thread, 14, "thread", "muted", "middle"),
      this.#rows.map((row) => [
        line(x.client, this.#clientY - 12, x.node, row.inY, "wire"),
        line(x.client, this.#clientY + 12, x.node, row.outY, "wire"),
        el("rect", { x: x.node, y: row.y, width: right - x.node, height: rowHeight, rx: 8, class: "box" }),
        text(x.node + 10, row.y + 16, row.node.name, "name"),
        row.node.name !== DATABASE && row.thread,
        row.note,
      ]),
      [...new Set(transfers.map((transfer) => this.#transferPath(transfer)))].map((d) =>
        el("path", { d, class: "wire" }),
      ),
      this.#layer,
      this.#rows.map((row) => [row.inOverflow, row.outOverflow]),
      this.#clients,
      this.#backlogLabels,
      clientLabel,
    );
  }

  /** Returns the most requests that wait for one node at a tick, either there or in the clients. */
  longestQueue(tick) {
    const waiting = (row) => row.requests.filter((r) => r.arrived <= tick && tick < r.started).length;
    return Math.max(...this.#rows.map((row) => waiting(row) + backlogOf(row, tick)));
  }

  /** Describes the state of each node at a tick. */
  describe(tick) {
    const describeRow = (row) => {
      const { node, requests } = row;
      const backlog = backlogOf(row, tick);
      const inClients = backlog > 0 ? ` Another ${backlog} wait for it in the clients.` : "";
      const count = (from, to) => requests.filter((r) => r[from] <= tick && tick < r[to]).length;
      const replies = requests
        .filter((r) => r.finished <= tick && tick < r.received)
        .map((r) => KINDS[r.reply][1]);
      const returning =
        replies.length > 0 ? `, ${replies.length} returning (${[...new Set(replies)].join(", ")})` : "";
      return `${node.name} has ${count("sent", "arrived")} on the way, ${count("arrived", "started")} waiting, ${count("started", "finished")} executing${returning}.${inClients}`;
    };
    return this.#rows.map(describeRow).join(" ");
  }

  draw(tick) {
    const previous = this.#markers;
    this.#markers = new Map();
    const place = (item, kind, [x, y]) => {
      let shown = previous.get(item);
      if (shown?.kind === kind) previous.delete(item);
      else
        shown = { kind, element: this.#layerFor(kind).appendChild(marker(kind, this.#radius, item.tenant)) };
      const scale = kind === "own" ? " scale(1.4)" : "";
      shown.element.setAttribute("transform", `translate(${x.toFixed(1)} ${y.toFixed(1)})${scale}`);
      this.#markers.set(item, shown);
    };
    for (const row of this.#rows) this.#drawRow(row, tick, place);
    const backlog = this.#rows.reduce((sum, row) => sum + backlogOf(row, tick), 0);
    this.#backlogLabels[0].textContent = backlog > 0 ? backlog.toLocaleString("en-US") : "";
    this.#backlogLabels[1].textContent = backlog > 0 ? "waiting" : "";
    this.#clients.setAttribute("class", backlog > 0 ? "box used" : "box");
    for (const transfer of this.#transfers) {
      const { sent, arrived } = transfer;
      if (tick < sent || tick >= arrived) continue;
      place(transfer, "replication", this.#transferPoint(transfer, (tick - sent) / (arrived - sent)));
    }
    for (const { element } of previous.values()) element.remove();
  }

  /** Returns the parent of a marker. Nothing may cover the reader's own request. */
  #layerFor(kind) {
    return kind === "own" ? this.element : this.#layer;
  }

  /** Returns the point at a fraction of the way along the link between two nodes. */
  #transferPoint({ from, to }, progress) {
    const y = this.#rows[from].middle + progress * (this.#rows[to].middle - this.#rows[from].middle);
    return [this.#x.right + 19 * Math.sqrt(Math.sin(Math.PI * progress)), y];
  }

  #transferPath(transfer) {
    return linePath(Array.from({ length: 41 }, (_, i) => this.#transferPoint(transfer, i / 40)));
  }

  #drawRow(row, tick, place) {
    const x = this.#x;
    const isDatabase = row.node.name === DATABASE;
    const capacity = Math.floor((x.thread - x.node - 90) / this.#pitch);
    const laneX = (index) => x.thread - 32 - Math.min(index, capacity) * this.#pitch;
    /** Returns the point at a fraction of the way from the clients to endX in a lane. */
    const along = (fraction, endX, clientY, laneY) => {
      if (fraction < NETWORK_SHARE) {
        const progress = fraction / NETWORK_SHARE;
        return [x.client + progress * (x.node - x.client), clientY + progress * (laneY - clientY)];
      }
      return [x.node + ((fraction - NETWORK_SHARE) / (1 - NETWORK_SHARE)) * (endX - x.node), laneY];
    };

    let [waiting, shuffle, buffered, executing, arrivals] = [0, 0, 0, 0, 0];
    for (const request of row.requests) {
      const { sent, arrived, started, finished, replied, received } = request;
      if (tick >= arrived) arrivals++;
      if (tick < sent && request.kind === "own") place(request, "own", [x.client, this.#clientY - 28]);
      if (tick < sent || tick >= received) continue;
      request.places ??= placesOf(request, row.requests);
      const [placeIn, placeOut] = request.places;
      const isReply = tick >= finished && request.kind !== "own";
      if (isReply && !this.#shows.replies) continue;
      const kind = tick >= request.abandoned ? "abandoned" : isReply ? request.reply : request.kind;
      const endX = (wait, index) => (wait > 0 || isDatabase ? laneX(index) : x.thread);
      const isShown = (index) => index <= capacity || request.kind === "own";
      if (tick < arrived) {
        const end = endX(started - arrived, placeIn);
        const point = along((tick - sent) / (arrived - sent), end, this.#clientY - 12, row.inY);
        // A request that joins a full queue disappears into its counter instead of crossing it.
        if (isShown(placeIn) || point[0] < x.node - this.#radius) place(request, kind, point);
      } else if (tick < started) {
        if (isShown(waiting)) place(request, kind, [laneX(waiting + shuffle), row.inY]);
        waiting++;
      } else if (tick < finished && isDatabase) {
        if (executing <= capacity) place(request, kind, [laneX(executing), row.inY]);
        executing++;
      } else if (tick < finished) {
        const progress = (tick - started) / (finished - started);
        shuffle = 1 - clamp((tick - started) / Math.min(SHUFFLE_TICKS, finished - started), 0, 1) || 0;
        place(request, kind, [x.thread, row.inY + (progress || 0) * (row.outY - row.inY)]);
        executing++;
      } else if (tick < replied) {
        if (isShown(placeOut)) place(request, kind, [laneX(placeOut), row.outY]);
        buffered++;
      } else {
        const start = endX(replied - finished, placeOut);
        place(
          request,
          kind,
          along(1 - (tick - replied) / (received - replied), start, this.#clientY + 12, row.outY),
        );
      }
    }

    const overflow = (count) => (count > capacity + 1 ? `+${count - capacity - 1}` : "");
    const cpu = this.#shows.cpu ? `CPU ${Math.round(100 * row.node.cpu)}%` : "";
    const note = row.node.notes?.findLast((n) => n.tick <= tick)?.text || cpu;
    row.thread.setAttribute("class", executing > 0 ? "thread busy" : "thread");
    row.inOverflow.textContent = overflow(isDatabase ? executing : waiting);
    row.outOverflow.textContent = overflow(buffered);
    row.note.textContent = isDatabase ? `queries so far: ${arrivals}` : note;
  }
}
