// A figure fills the screen by being magnified, so that its text grows with its picture. It is the
// figure's section that the browser shows in full screen, and lessons.css hides the rest of it.

import { el } from "../dom.js";

const MARGIN = 40; // Around the figure, before it is magnified.
const LEAST_HEIGHT = 500; // A smaller figure may grow when the reader uses its controls.

/** Returns the factor by which an element is magnified. Pointer positions and client rectangles include it. */
export const zoomOf = (element) => element.currentCSSZoom ?? 1;

/** Returns the factor by which a figure of the given width can be magnified and still fit in the window. */
function largestZoom(figure, width) {
  figure.style.width = `${width}px`;
  const height = Math.max(LEAST_HEIGHT, figure.offsetHeight + MARGIN);
  figure.style.width = "";
  return Math.max(1, Math.min(innerWidth / (width + MARGIN), innerHeight / height));
}

/** Adds a button to a figure that makes it fill the screen. redraw draws the figure at its current size. */
export function offerFullScreen(figure, redraw) {
  if (!document.fullscreenEnabled) return;
  const section = figure.closest("section");
  let width; // Of the figure in the page, while it fills the screen.
  const enter = () => {
    width = figure.offsetWidth;
    section.requestFullscreen();
  };
  const toggle = () => (document.fullscreenElement ? document.exitFullscreen() : enter());
  const button = el("button", { type: "button", class: "full-screen", onclick: toggle }, "Full screen");
  const fit = () => {
    if (!width) return;
    const isFull = document.fullscreenElement === section;
    figure.classList.toggle("magnified", isFull);
    figure.style.zoom = "";
    if (isFull) figure.style.zoom = largestZoom(figure, width);
    button.textContent = isFull ? "Leave full screen" : "Full screen";
    redraw();
  };
  section.addEventListener("fullscreenchange", () => {
    fit();
    if (!document.fullscreenElement) width = undefined;
  });
  addEventListener("resize", fit); // The window may reach its size after the change.
  figure.append(button);
}
