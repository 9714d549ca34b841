import { el } from "../dom.js";

/** A row of buttons for each of a figure's controls. One option in each row is selected. */
export class Options {
  /** The index of each control's selected option. A change replaces the array. */
  selection;
  /** The rows, which the caller adds to the document. */
  elements;

  #buttons;

  /** controls is a list of figure.Control. onChange is called when the reader has pressed a button. */
  constructor(controls, onChange) {
    const press = (control, option) => {
      this.select(this.selection.with(control, option));
      onChange();
    };
    this.#buttons = controls.map(({ options }, control) =>
      options.map((label, option) =>
        el("button", { type: "button", onclick: () => press(control, option) }, label),
      ),
    );
    this.elements = controls.map(({ label }, i) =>
      el("fieldset", { class: "options" }, el("legend", {}, label), el("div", {}, this.#buttons[i])),
    );
    this.select(controls.map((control) => control.default));
  }

  select(selection) {
    this.selection = selection;
    for (const [control, buttons] of this.#buttons.entries())
      for (const [option, button] of buttons.entries()) button.ariaPressed = option === selection[control];
  }
}
