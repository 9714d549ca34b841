import { el, setChildren } from "../dom.js";
import { linearScale } from "../scales.js";
import { chartWidth, line, svg, text } from "../svg.js";
import { crc16, SLOT_COUNT, slotOf, splitKey } from "./slots.js";

const LETTERS = "ABCDEFGH";
const CROSSSLOT = "CROSSSLOT Keys in request don't hash to the same slot";

/**
 * Shows how the keys that the reader types map to a checksum, a slot and a node. With several keys, the
 * task is to make one MGET of them work, and onVerdict is called with {works, hint}.
 */
export function hashPicture(container, { keys }, id, onVerdict) {
  let owners;
  const rows = keys.slice(0, LETTERS.length).map((key, i) => ({
    input: el("input", {
      id: `${id}-${i}`,
      value: key,
      spellcheck: "false",
      autocapitalize: "off",
      oninput: draw,
    }),
    chain: el("div", { class: "chain", role: "status" }),
  }));
  const map = el("div");
  setChildren(
    container,
    rows.map(({ input, chain }, i) =>
      el(
        "div",
        { class: rows.length > 1 ? "key-row compact" : "key-row" },
        el("label", { for: input.id }, rows.length > 1 ? `Key ${LETTERS[i]}` : "Type a key"),
        input,
        chain,
      ),
    ),
    map,
  );

  function draw() {
    const slots = rows.map(({ input }) => slotOf(input.value));
    const ownerOf = (slot) =>
      owners.find(({ first, last }) => first <= slot && slot <= last)?.node ?? "no node";
    const link = (name, ...value) => el("div", {}, el("span", {}, name), " ", el("b", {}, value), " ");
    for (const [i, { input, chain }] of rows.entries()) {
      const [before, hashed, after] = splitKey(input.value);
      setChildren(
        chain,
        link("hashed part", el("code", {}, before, el("mark", {}, hashed), after)),
        link("CRC16", crc16(hashed)),
        link("slot", slots[i]),
        link("owner", ownerOf(slots[i])),
      );
    }
    setChildren(map, slotMap(chartWidth(map), owners, slots));
    if (rows.length > 1) onVerdict(judge(rows.map(({ input }) => input.value)));
  }

  return (view) => {
    owners = view.owners;
    draw();
  };
}

/** Says whether one MGET can read the given keys. */
function judge(keys) {
  const command = `MGET ${[...LETTERS.slice(0, keys.length)].join(" ")}`;
  const slots = new Set(keys.map(slotOf));
  if (new Set(keys).size < keys.length)
    return { hint: "Two of the names are the same, so they are one key." };
  if (slots.size > 1) return { hint: `${command} fails with “${CROSSSLOT}”.` };
  return { works: true, hint: `${command} works, because all keys are in slot ${[...slots]}.` };
}

/** Draws all slots as a bar that is divided among the primaries, with a pin for each key. */
function slotMap(width, owners, slots) {
  const x = linearScale(0, SLOT_COUNT, 0, width);
  const pinX = (slot) => Math.max(12, Math.min(width - 12, x(slot)));
  const top = 14 + 24 * slots.length;
  const ranges = owners.map(({ first, last, node }) => {
    const [left, size] = [x(first), x(last + 1) - x(first)];
    const used = slots.some((slot) => first <= slot && slot <= last);
    return [
      el("rect", {
        x: left + 1,
        y: top,
        width: Math.max(1, size - 2),
        height: 58,
        rx: 6,
        class: used ? "box used" : "box",
      }),
      size > 90 && [
        text(left + size / 2, top + 26, node, "name", "middle"),
        text(left + size / 2, top + 45, `${first}–${last}`, "muted", "middle"),
      ],
    ];
  });
  const pinY = (i) => 13 + 24 * i;
  return svg(
    width,
    top + 60,
    null,
    ranges,
    slots.map((slot, i) => line(pinX(slot), pinY(i), x(slot), top + 8, "pin")),
    slots.map((slot, i) => [
      el("circle", { cx: pinX(slot), cy: pinY(i), r: slots.length > 1 ? 11 : 8, class: "hot-fill" }),
      slots.length > 1 && text(pinX(slot), pinY(i) + 4.5, LETTERS[i], "inverted strong", "middle"),
    ]),
  );
}
