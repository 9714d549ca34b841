import { el, setChildren } from "../dom.js";

/**
 * The controls of a figure whose outcome is simulated in the browser: sliders, buttons that add
 * primaries, menus that move slots, and buttons that send a request.
 */
export class LiveControls {
  /** What the reader has changed, as a figures.Changes. It is undefined until the first change. */
  changes;

  /** The controls that belong above the picture and below it. The caller adds them to the document. */
  above;
  below;

  #id;
  #maxAdded;
  #onChange;
  #count = el("output");
  #add = el("button", { type: "button", onclick: () => this.#addPrimaries(1) }, "Add a primary");
  #remove = el("button", { type: "button", onclick: () => this.#addPrimaries(-1) }, "Remove one");
  #slots = el("div", { class: "slot-menus" });
  #sent = el("p", { class: "sent", role: "status" });

  /**
   * @param {object} live a figure.Live
   * @param {string} id a unique prefix for element IDs
   * @param {() => number} now returns the simulated time that the picture shows, in microseconds
   * @param {(restart: boolean) => void} onChange is called after each change, with whether the
   *   animation should start over
   */
  constructor({ sliders, max_added: maxAdded, send }, id, now, onChange) {
    this.#id = id;
    this.#maxAdded = maxAdded;
    this.#onChange = onChange;
    this.above = el(
      "div",
      { class: "live" },
      sliders.map((slider, i) => this.#slider(slider, i)),
      maxAdded > 0 &&
        el(
          "fieldset",
          { class: "row" },
          el("legend", {}, "Primaries: ", this.#count),
          this.#add,
          this.#remove,
        ),
      this.#slots,
    );
    const sendButton = (key) => {
      const onclick = () => this.#change({ send: { key, at_us: Math.ceil(now()) } }, false);
      return el("button", { type: "button", onclick }, `GET ${key}`);
    };
    this.below =
      send.length > 0 &&
      el(
        "div",
        { class: "live send" },
        el("fieldset", { class: "row" }, el("legend", {}, "Send a request"), send.map(sendButton)),
        this.#sent,
      );
  }

  /** Updates the controls for the view that the figure shows. */
  show({ primaries, slots = [], sent }) {
    const added = this.changes?.added ?? 0;
    this.#count.textContent = primaries;
    // Unlike disabled, ariaDisabled lets a button keep the keyboard focus.
    this.#add.ariaDisabled = added === this.#maxAdded;
    this.#remove.ariaDisabled = added === 0;
    this.#sent.textContent = sent ?? "";
    setChildren(
      this.#slots,
      slots.map((slot, i) => this.#slotMenu(slot, i, primaries)),
    );
  }

  #change(changes, restart = true) {
    this.changes = { ...this.changes, ...changes };
    this.#onChange(restart);
  }

  #addPrimaries(count) {
    const added = (this.changes?.added ?? 0) + count;
    if (added >= 0 && added <= this.#maxAdded) this.#change({ added });
  }

  #slider({ label, options, default: initial }, index) {
    const value = el("span", { "aria-hidden": "true" }, options[initial]);
    const input = el("input", {
      id: `${this.#id}-slider-${index}`,
      type: "range",
      max: options.length - 1,
      value: initial,
      "aria-valuetext": options[initial],
      oninput: () => {
        value.textContent = options[input.value];
        input.ariaValueText = options[input.value];
        this.#change({ sliders: { ...this.changes?.sliders, [index]: input.valueAsNumber } });
      },
    });
    return el("div", { class: "slider" }, el("label", { for: input.id }, `${label}: `, value), input);
  }

  #slotMenu({ key, number, owner }, index, primaries) {
    const menu = el(
      "select",
      {
        id: `${this.#id}-slot-${index}`,
        onchange: () => this.#change({ owners: { ...this.changes?.owners, [key]: menu.selectedIndex } }),
      },
      Array.from({ length: primaries }, (_, i) => el("option", { selected: i === owner }, `primary ${i}`)),
    );
    return el("div", {}, el("label", { for: menu.id }, `Slot ${number} `, el("code", {}, key)), menu);
  }
}
