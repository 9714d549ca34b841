'use strict';

// Everything on the page is made by el. It takes texts as texts, so a name from a scenario can never become markup.
const inSVG = new Set(['svg', 'g', 'path', 'rect', 'line', 'circle', 'text', 'tspan', 'defs', 'pattern', 'title']);

function el(name, attributes, ...children) {
  const made = inSVG.has(name) ? document.createElementNS('http://www.w3.org/2000/svg', name) : document.createElement(name);
  for (const [key, value] of Object.entries(attributes || {})) {
    if (key.startsWith('on')) made.addEventListener(key.slice(2), value);
    else if (value === true) made.setAttribute(key, '');
    else if (value !== false && value != null) made.setAttribute(key, value);
  }
  made.append(...present(children));
  return made;
}

const present = children => children.flat(Infinity).filter(child => child != null && child !== false);
const byId = id => document.getElementById(id);

// fill replaces what is in an element. The keyboard's focus stays, if the control that has it is made again.
function fill(element, ...children) {
  const focused = element.contains(document.activeElement) && document.activeElement.id;
  element.replaceChildren(...present(children));
  if (focused) byId(focused)?.focus({preventScroll: true});
}

const clamp = (x, low, high) => Math.max(low, Math.min(high, x));
const sum = list => list.reduce((a, b) => a + b, 0);
const cut = (text, most) => text.length > most ? text.slice(0, Math.max(1, Math.floor(most) - 1)) + '…' : text;
const capital = text => text && text[0].toUpperCase() + text.slice(1);

// em is the height of text in pictures, in pixels.
const em = () => 0.8 * parseFloat(getComputedStyle(document.documentElement).fontSize);

// widthOf returns how wide a picture can be. While the window opens, nothing has a width yet.
const widthOf = host => Math.max(240, host.clientWidth);

const systemDark = matchMedia('(prefers-color-scheme: dark)');
const isCalm = () => matchMedia('(prefers-reduced-motion: reduce)').matches;
const isDark = () => (document.documentElement.dataset.theme || (systemDark.matches ? 'dark' : 'light')) === 'dark';
const color = name => getComputedStyle(document.documentElement).getPropertyValue('--' + name).trim();

// label is a text in a picture that stays readable on lines.
const label = (x, y, text, attributes) => el('text', {x, y, class: 'halo', ...attributes}, text);

// picture is an SVG as wide as its host. What it shows is also said in words, so it is hidden from screen readers unless
// it has a name.
const picture = (width, height, name, ...children) => el('svg', {width, height, viewBox: `0 0 ${width} ${height}`,
  ...(name ? {role: 'img', 'aria-label': name} : {'aria-hidden': 'true'})}, ...children);

const line = (x1, y1, x2, y2, attributes) => el('line', {x1, y1, x2, y2, ...attributes});

// gridLines draws a line with its value for each tick of the y axis.
const gridLines = (ticks, y, left, right, write) => ticks.map(v => [line(left, y(v), right, y(v), {class: 'grid'}),
  el('text', {x: left - 7, y: y(v) + 4, class: 'soft', 'text-anchor': 'end'}, short(write(v)))]);

// curveThrough returns the path through points; a point without a height interrupts it.
function curveThrough(points) {
  let path = '', pen = 'M';
  for (const [x, y] of points) {
    if (y == null || !Number.isFinite(y)) pen = 'M';
    else {
      path += pen + x.toFixed(1) + ' ' + y.toFixed(1);
      pen = 'L';
    }
  }
  return path;
}

// unpacked returns what gzip in base64 holds, as a response, which can be read as JSON.
const unpacked = text => unzipped(Uint8Array.from(atob(text.trim()), letter => letter.charCodeAt(0)), 'application/json');

// packed returns a text as unpacked takes it.
async function packed(text) {
  const bytes = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream('gzip'))).arrayBuffer();
  return btoa(Array.from(new Uint8Array(bytes), byte => String.fromCharCode(byte)).join(''));
}

function unzipped(bytes, type) {
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip')), {headers: {'content-type': type}});
}
