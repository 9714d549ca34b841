import { el } from "../dom.js";
import { SlotBoard } from "./slot-board.js";

// How many animations' worth of the run the reader can watch in a row. After that, it starts over.
const MAX_ANIMATIONS = 6;

/**
 * The controls of a figure whose outcome is simulated in the browser: sliders, buttons that add
 * primaries, a board of slots, and buttons that send a request.
 *
 * Most changes apply to the whole run, and the animation keeps its position. A request, or a move of a
 * stepped slider, happens at the moment shown, and the animation continues from there.
 */
export class LiveControls {
  /** The controls, which the caller adds to the document. */
  element;

  #settings = {}; // The changes that apply to the whole run.
  #steps = [];
  #moment = {}; // Where the animation continues, and the request that is sent then.
  #id;
  #board;
  #maxAdded;
  #basePrimaries;
  #isStepped;
  #recorded;
  #now;
  #onChange;
  #count = el("output");
  #add = el(
    "button",
    { type: "button", "aria-label": "Add a primary", onclick: () => this.#addPrimaries(1) },
    "+",
  );
  #remove = el(
    "button",
    { type: "button", "aria-label": "Remove a primary", onclick: () => this.#addPrimaries(-1) },
    "−",
  );
  #rebalance = el("button", { type: "button", hidden: true, onclick: () => this.#shareSlots() }, "Rebalance");
  #results; // Maps each key that can be sent to the element that describes its latest request.

  /**
   * @param {object} live a figure.Live
   * @param {string} id a unique prefix for element IDs
   * @param {object} [recorded] the figure's first recorded animation
   * @param {() => number} now pauses the picture and returns its simulated time, in microseconds
   * @param {() => void} onChange is called after each change
   */
  constructor({ sliders, stepped, max_added: maxAdded, send }, id, recorded, now, onChange) {
    this.#id = id;
    this.#maxAdded = maxAdded;
    this.#isStepped = stepped;
    this.#recorded = recorded;
    this.#now = now;
    this.#onChange = onChange;
    this.#board = new SlotBoard(id, (name, primary) =>
      this.#change({ owners: { ...this.#settings.owners, [name]: primary } }),
    );
    this.#results = new Map(send.map((key) => [key, el("p", { class: "sent", role: "status" })]));
    const sendRow = (key) => [
      el("button", { type: "button", onclick: () => this.#send(key) }, `GET ${key}`),
      this.#results.get(key),
    ];
    this.element = el(
      "div",
      { class: "live" },
      sliders.map((slider, i) => this.#slider(slider, i)),
      maxAdded > 0 &&
        el(
          "fieldset",
          { class: "row" },
          el("legend", {}, "Primaries: ", this.#count),
          el("div", {}, this.#add, this.#remove, this.#rebalance),
        ),
      this.#board.element,
      send.length > 0 &&
        el("fieldset", { class: "send" }, el("legend", {}, "Send a request"), send.map(sendRow)),
    );
  }

  /** What the reader has changed, as a figures.Changes. It is undefined if a recorded view will do. */
  get changes() {
    const changes = { ...this.#settings, ...this.#moment };
    if (this.#steps.length > 0) changes.steps = this.#steps;
    return Object.keys(changes).length > 0 ? changes : undefined;
  }

  /** Makes the next animation begin where the recorded one does, and forgets the requests that were sent. */
  rewind() {
    this.#moment = {};
    for (const result of this.#results.values()) result.textContent = "";
  }

  /** Shows what happened to the reader's request for key. */
  showSent(key, description) {
    const result = this.#results.get(key);
    if (result.textContent) result.textContent = description; // Otherwise, the scenario has changed since.
  }

  /** Makes the animation go on from the moment shown. */
  continue() {
    this.#holdMoment();
    this.#onChange();
  }

  /** Updates the controls for the view that the figure shows. */
  show({ primaries, placement, added = 0 }) {
    this.#basePrimaries = primaries - added;
    if (placement) this.#board.setPlacement(placement);
    this.#rebalance.hidden = !placement; // Without a board, an added primary gets its share at once.
    this.#showPrimaries();
  }

  get #primaries() {
    return this.#basePrimaries + (this.#settings.added ?? 0);
  }

  #showPrimaries() {
    const added = this.#settings.added ?? 0;
    this.#count.textContent = this.#primaries;
    this.#board.show(this.#primaries, this.#settings.owners);
    // Unlike disabled, ariaDisabled lets a button keep the keyboard focus.
    this.#add.ariaDisabled = added === this.#maxAdded;
    this.#remove.ariaDisabled = added === 0;
  }

  #change(settings) {
    Object.assign(this.#settings, settings);
    this.rewind();
    this.#showPrimaries();
    this.#onChange();
  }

  /** Makes the next animation begin at the moment shown. */
  #holdMoment() {
    const { from_us: start, us } = this.#recorded;
    const now = this.#now();
    const at = Math.max(1, Math.ceil(now < start + MAX_ANIMATIONS * us ? now : start));
    this.#moment = { from_ns: 1000 * at };
    // After a jump back, the slider's latest position applies from then on.
    const latest = this.#steps.at(-1);
    if (latest?.at_ns > 1000 * at) this.#addStep(latest.position);
  }

  #addStep(position) {
    const at = this.#moment.from_ns;
    this.#steps = [...this.#steps.filter((step) => step.at_ns < at), { at_ns: at, position }];
  }

  #send(key) {
    this.#holdMoment();
    this.#moment.send = key;
    this.#results.get(key).textContent = "Sending…";
    this.#onChange();
  }

  #moveSlider(index, position) {
    if (!this.#isStepped) {
      this.#change({ sliders: { ...this.#settings.sliders, [index]: position } });
      return;
    }
    this.#holdMoment();
    this.#addStep(position);
    this.#onChange();
  }

  #addPrimaries(count) {
    const added = (this.#settings.added ?? 0) + count;
    if (added < 0 || added > this.#maxAdded) return;
    // The slots of a removed primary return to their first owners.
    const primaries = this.#basePrimaries + added;
    const owners = Object.entries(this.#settings.owners ?? {}).filter(([, owner]) => owner < primaries);
    const sharing = Math.min(this.#settings.sharing ?? 0, primaries);
    this.#change({ added, sharing, owners: Object.fromEntries(owners) });
  }

  #shareSlots() {
    const isBalanced = this.#primaries === Math.max(this.#basePrimaries, this.#settings.sharing ?? 0);
    if (isBalanced) this.#board.showHint("No rebalancing needed: the slot counts are even.");
    else this.#change({ sharing: this.#primaries });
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
        this.#moveSlider(index, input.valueAsNumber);
      },
    });
    return el("div", { class: "slider" }, el("label", { for: input.id }, `${label}: `, value), input);
  }
}
