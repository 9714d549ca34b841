import { el } from "./dom.js";
import { SATURATED } from "./run.js";
import { em } from "./svg.js";
import { themeColor } from "./theme.js";
import { clamp } from "./util.js";

/**
 * Draws each shard's hash slots as a grid, shaded by CPU usage, with a dot for each hot slot. It
 * uses a canvas because 16,384 SVG elements would be too slow to animate.
 */
export class SlotMap {
  canvas = el("canvas", { "aria-hidden": "true" });
  #run;
  #shards;
  #layout;
  #height;
  #drawnState; // Identifies what is on the canvas, to skip redundant redraws.

  /** Selects the run and the shards to draw. The layout comes from the enclosing ClusterView. */
  show(run, shards, layout) {
    this.#run = run;
    this.#shards = shards;
    this.#layout = layout;
    this.#height = Math.round(clamp(0.06 * layout.width, 48, 90));
    this.#drawnState = null;
  }

  /** Updates the map to show the given bucket and its hot slots. */
  seek(bucket, hotSlots) {
    const { owners, version } = this.#run.slotOwners(this.#run.secondsAt(bucket));
    const statuses = this.#shards.map((shard) => this.#shardStatus(shard, owners, bucket));
    const state = JSON.stringify([
      version,
      statuses,
      hotSlots.map(({ slot, cpu }) => [slot, cpu.toFixed(1)]),
    ]);
    if (state === this.#drawnState) return;
    this.#drawnState = state;
    this.canvas.hidden = this.#run.slotCPU().length === 0 || version === 0;
    if (!this.canvas.hidden) this.#draw(owners, hotSlots, statuses);
  }

  /** Returns "unavailable", "saturated" or "ok" for the node that currently owns a shard's slots. */
  #shardStatus({ primary, replicas }, owners, bucket) {
    const run = this.#run;
    const owner = replicas.find((node) => owners.includes(node)) ?? primary;
    if (run.faultState(owner, run.secondsAt(bucket))) return "unavailable";
    return run.nodes[owner].cpu[bucket] > SATURATED ? "saturated" : "ok";
  }

  #draw(owners, hotSlots, statuses) {
    const { width, left, shardWidth, shardX } = this.#layout;
    const height = this.#height;
    this.canvas.width = width * devicePixelRatio;
    this.canvas.height = height * devicePixelRatio;
    this.canvas.style.width = `${width}px`;
    const context = this.canvas.getContext("2d");
    context.scale(devicePixelRatio, devicePixelRatio);
    context.font = `600 ${em()}px ${getComputedStyle(document.body).fontFamily}`;
    if (left > 0) {
      context.fillStyle = themeColor("muted");
      context.fillText("slots", 0, em());
    }

    const slotsByShard = this.#shards.map(({ primary, replicas }) =>
      [...owners.keys()].filter((slot) => owners[slot] === primary || replicas.includes(owners[slot])),
    );
    const maxSlots = Math.max(1, ...slotsByShard.map((slots) => slots.length));
    const columns = Math.ceil(Math.sqrt((maxSlots * shardWidth) / height));
    const grid = {
      columns,
      cellWidth: shardWidth / columns,
      cellHeight: height / Math.ceil(maxSlots / columns),
    };
    for (const [i, slots] of slotsByShard.entries()) {
      this.#drawShard(context, { x: shardX(i), ...grid }, slots, hotSlots, statuses[i]);
    }
  }

  #drawShard(context, { x, columns, cellWidth, cellHeight }, slots, hotSlots, status) {
    const { shardWidth } = this.#layout;
    const slotCPU = this.#run.slotCPU();
    const cellPosition = (i) => [x + (i % columns) * cellWidth, Math.floor(i / columns) * cellHeight];
    const isUnavailable = status === "unavailable";

    context.fillStyle = themeColor(isUnavailable ? "hot" : "text");
    for (const [i, slot] of slots.entries()) {
      context.globalAlpha = isUnavailable
        ? 0.4
        : 0.09 + clamp(0.012 * (Math.log2(slotCPU[slot]) + 19), 0, 0.28);
      context.fillRect(...cellPosition(i), cellWidth, cellHeight);
    }
    context.globalAlpha = 1;
    if (isUnavailable) {
      if (slots.length > 0)
        this.#drawLabel(context, "unavailable", x + shardWidth / 2, this.#height / 2, "center");
      return;
    }

    const hottest = hotSlots.reduce((a, b) => (b.cpu > a.cpu ? b : a), hotSlots[0]);
    for (const { slot, cpu } of hotSlots.filter((hot) => slots.includes(hot.slot))) {
      const [cellX, cellY] = cellPosition(slots.indexOf(slot));
      const radius = clamp(15 * Math.sqrt(cpu), 2, 20); // The dot's area is proportional to CPU usage.
      const cx = clamp(cellX, x + radius, x + shardWidth - radius);
      const cy = clamp(cellY, radius, this.#height - radius);
      context.fillStyle = themeColor(status === "saturated" ? "hot" : "fill-strong");
      context.beginPath();
      context.arc(cx, cy, radius, 0, 2 * Math.PI);
      context.fill();
      if (slot !== hottest.slot || cpu <= 0.1) continue;
      if (cx > x + shardWidth / 2) this.#drawLabel(context, `slot ${slot}`, cx - radius - 5, cy, "right");
      else this.#drawLabel(context, `slot ${slot}`, cx + radius + 5, cy, "left");
    }
  }

  #drawLabel(context, text, x, y, textAlign) {
    if (this.#layout.shardWidth <= 9 * em()) return;
    Object.assign(context, {
      fillStyle: themeColor("text"),
      strokeStyle: themeColor("background"),
      lineWidth: 4,
      lineJoin: "round",
      textAlign,
    });
    const baseline = clamp(y + 4, em(), this.#height - 3);
    context.strokeText(text, x, baseline);
    context.fillText(text, x, baseline);
  }
}
