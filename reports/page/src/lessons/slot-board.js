import { el, setChildren } from "../dom.js";
import { formatRate, trimZeros } from "../format.js";
import { sum } from "../util.js";
import { zoomOf } from "./full-screen.js";

const DRAG_PIXELS = 6; // A pointer that moves less than this is tapping.
const ARROWS = { ArrowLeft: -1, ArrowRight: 1 };
const HINT = "Drag or tap a slot, or use the arrow keys.";

const roughRate = (rate) => trimZeros(formatRate(Number(rate.toPrecision(2))));

/** Draws each primary as a stack of its slots, whose heights are their loads, and lets the reader move them. */
export class SlotBoard {
  #id;
  #onMove;
  #placement;
  #tenants; // Those of the placement, on the primaries that the reader has chosen.
  #primaries;
  #selected; // The name of the tenant whose slot has been tapped.
  #columns = el("div", { class: "columns" });
  #hint = el("p", { class: "small", role: "status" });
  #legend = el("p", { class: "small" });

  /** The board, which the caller adds to the document. */
  element = el("div", { class: "slot-board", hidden: true }, this.#columns, this.#legend, this.#hint);

  /** id is a unique prefix for element IDs. onMove is called with a tenant's name and its new primary, and must call show. */
  constructor(id, onMove) {
    this.#id = id;
    this.#onMove = onMove;
  }

  /** Sets the figure.Placement to show. */
  setPlacement(placement) {
    this.#placement = placement;
  }

  /**
   * Draws the slots, if there is a placement, on the given number of primaries. owners maps the name of each
   * tenant that the reader has moved to its primary, so the board need not wait for a simulation.
   */
  show(primaries, owners = {}) {
    if (!this.#placement) return;
    this.#primaries = primaries;
    this.#tenants = this.#placement.tenants.map(({ name, load, slot }) => ({
      name,
      load,
      slot: slot && { number: slot.number, owner: owners[name] < primaries ? owners[name] : slot.home },
    }));
    this.element.hidden = false;
    // A drag in progress would lose its element. It draws the board when it ends.
    if (!this.#columns.querySelector(".held")) this.#draw();
  }

  /** Replaces the hint below the board until the board is drawn again. */
  showHint(text) {
    this.#hint.textContent = text;
  }

  get #selectedTenant() {
    return this.#tenants.find(({ name, slot }) => slot && name === this.#selected);
  }

  #draw() {
    const { other_load: otherLoad, sharing, capacity } = this.#placement;
    const tallest = sum(this.#tenants.map(({ load }) => load)) + otherLoad / sharing;
    this.#columns.style.setProperty("--tallest", Math.max(1.2, tallest / capacity));
    setChildren(
      this.#columns,
      Array.from({ length: this.#primaries }, (_, i) => this.#column(i)),
    );
    this.#legend.textContent = `Height is load, and gray is all other slots. The dashed line is one thread's limit, ${roughRate(capacity)}.`;
    this.#hint.textContent = this.#selectedTenant ? `Now choose a primary for ${this.#selected}.` : HINT;
  }

  #column(primary) {
    const { other_load: otherLoad, sharing, capacity } = this.#placement;
    let total = 0;
    const sized = (block, load) => {
      total += load;
      block.style.setProperty("--load", load / capacity);
      return block;
    };
    const hasRange = primary < sharing;
    const blocks = this.#tenants.map((tenant, i) => {
      const color = `tenant-${i + 1}`;
      if (tenant.slot) return tenant.slot.owner === primary && sized(this.#slot(tenant, color), tenant.load);
      const spread = el(
        "div",
        { class: `block ${color}` },
        el("b", {}, tenant.name),
        el("span", {}, "many slots"),
      );
      return hasRange && sized(spread, tenant.load / sharing);
    });
    const others = hasRange && sized(el("div", { class: "block" }), otherLoad / sharing);
    const isTarget = Boolean(this.#selectedTenant) && this.#selectedTenant.slot.owner !== primary;
    return el(
      "div",
      {
        class: isTarget ? "column available" : "column",
        onclick: () => isTarget && this.#move(this.#selected, primary),
      },
      el("div", { class: "stack" }, others, blocks),
      el(
        "button",
        { type: "button", id: `${this.#id}-primary-${primary}`, "aria-disabled": String(!isTarget) },
        `primary ${primary} `,
        el("span", { class: total > capacity ? "warning" : "muted" }, roughRate(total)),
      ),
    );
  }

  #slot({ name, load, slot }, color) {
    return el(
      "button",
      {
        type: "button",
        id: `${this.#id}-slot-${name}`,
        class: `block ${color}`,
        "aria-label": `${name} slot ${slot.number}, ${roughRate(load)}, on primary ${slot.owner}`,
        "aria-pressed": String(name === this.#selected),
        onpointerdown: (event) => event.button === 0 && this.#drag(event, name),
        onclick: (event) => {
          const selected = this.#selectedTenant;
          if (selected && selected.slot.owner !== slot.owner) return; // The click chooses this slot's column.
          this.#selected = name === this.#selected ? undefined : name;
          event.stopPropagation();
          this.#draw();
        },
        onkeydown: (event) => {
          if (!(event.key in ARROWS)) return;
          event.preventDefault();
          this.#move(name, slot.owner + ARROWS[event.key]);
        },
      },
      el("b", {}, name),
      " ",
      el("span", {}, `slot ${slot.number}`),
    );
  }

  /** Makes a slot follow the pointer that has just pressed it, and moves it to where it is dropped. */
  #drag({ currentTarget: block, pointerId, clientX: startX, clientY: startY }, name) {
    let hasMoved = false;
    block.setPointerCapture(pointerId);
    block.classList.add("held");
    block.onpointermove = ({ clientX, clientY }) => {
      hasMoved ||= Math.hypot(clientX - startX, clientY - startY) > DRAG_PIXELS;
      const zoom = zoomOf(block);
      if (hasMoved) block.style.translate = `${(clientX - startX) / zoom}px ${(clientY - startY) / zoom}px`;
    };
    block.onpointercancel = () => this.#draw();
    block.onpointerup = ({ clientX, clientY }) => {
      block.onpointermove = null;
      block.classList.remove("held");
      if (!hasMoved) return;
      const below = document.elementsFromPoint(clientX, clientY);
      this.#move(
        name,
        [...this.#columns.children].findIndex((column) => below.includes(column)),
      );
    };
  }

  /** Moves a tenant's slot, unless there is no such primary. */
  #move(name, primary) {
    const { slot } = this.#tenants.find((tenant) => tenant.name === name);
    if (slot && primary >= 0 && primary < this.#primaries && primary !== slot.owner)
      this.#onMove(name, primary);
    this.#selected = undefined;
    this.#draw();
  }
}
