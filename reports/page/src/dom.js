// Helpers for building the DOM. Strings always become text nodes, so text from a scenario file
// cannot inject markup.

const SVG_NAMESPACE = "http://www.w3.org/2000/svg";
const SVG_TAGS = new Set("svg g path rect line circle text defs pattern title".split(" "));

/** Flattens nested arrays and drops null, undefined and false, to allow conditional children. */
const flatten = (children) => children.flat(Infinity).filter((child) => child != null && child !== false);

/**
 * Creates an HTML or SVG element. Attributes whose names start with "on" become event listeners.
 * Attributes whose values are null, undefined or false are omitted.
 */
export function el(tag, attributes, ...children) {
  const element = SVG_TAGS.has(tag)
    ? document.createElementNS(SVG_NAMESPACE, tag)
    : document.createElement(tag);
  for (const [name, value] of Object.entries(attributes || {})) {
    if (value === false || value == null) continue;
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...flatten(children));
  return element;
}

/** Returns the element with the given ID. */
export const byId = (id) => document.getElementById(id);

/** Replaces an element's children. If one of them had keyboard focus, the new child with the same ID gets it. */
export function setChildren(element, ...children) {
  const focusedId = element.contains(document.activeElement) && document.activeElement.id;
  element.replaceChildren(...flatten(children));
  if (focusedId) byId(focusedId)?.focus({ preventScroll: true });
}

/** Returns a small colored square for use in a legend. */
export function swatch(color) {
  const square = el("i", { class: "swatch" });
  square.style.background = color; // The Content Security Policy forbids style attributes.
  return square;
}
