// The ways that messages take through the picture. A route is a list of [x, y] points, and a box
// has the properties of a DOMRect.

const CURVE_POINTS = 16;
const DIP = 56; // How far the control point of a route between neighbors is from their row.
const PORT_SHIFT = 0.15; // As a share of the distance between the nodes.

const middle = (box) => (box.left + box.right) / 2;

/** Returns the route from the client or the tool to a node. It passes beside the nodes above that one. */
function routeFromAbove(source, node, nodes) {
  const start = [middle(source), source.bottom];
  const above = nodes.find((other) => other.left === node.left && other.top < node.top);
  if (!above) return [start, [middle(node), node.top]];
  const gutter = (nodes[1].left - nodes[0].right) / 2;
  const isLast = !nodes.some((other) => other.left > node.left);
  const [edge, x] = isLast ? [node.left, node.left - gutter] : [node.right, node.right + gutter];
  const y = node.top + 16;
  return [start, [x, above.top - 8], [x, y], [edge, y]];
}

/**
 * Returns the route between two nodes, through the space below the first row. Each end is shifted
 * toward the other node, so that the routes from one node to several do not overlap.
 */
function routeBetween(a, b, firstRowTop) {
  const port = (box, other) => [
    middle(box) + PORT_SHIFT * (middle(other) - middle(box)),
    box.top === firstRowTop ? box.bottom : box.top,
  ];
  const ends = [port(a, b), port(b, a)];
  if (a.top !== b.top) return ends;
  const [[x0, y0], [x1, y1]] = ends;
  const dip = a.top === firstRowTop ? DIP : -DIP;
  return Array.from({ length: CURVE_POINTS + 1 }, (_, i) => {
    const t = i / CURVE_POINTS;
    return [x0 + t * (x1 - x0), y0 + t * (y1 - y0) + 2 * t * (1 - t) * dip];
  });
}

/** Returns the route between two named boxes. nodes lists the boxes that are nodes, row by row. */
export function findRoute(boxes, nodes, from, to) {
  const [a, b] = [boxes.get(from), boxes.get(to)];
  if (!nodes.includes(a)) return routeFromAbove(a, b, nodes);
  if (!nodes.includes(b)) return routeFromAbove(b, a, nodes).reverse();
  return routeBetween(a, b, nodes[0].top);
}

/** Returns the point at a share of a route's length, from 0 to 1. */
export function pointOn(route, share) {
  const lengths = route.slice(1).map(([x, y], i) => Math.hypot(x - route[i][0], y - route[i][1]));
  let left = share * lengths.reduce((a, b) => a + b);
  for (const [i, length] of lengths.entries()) {
    if (left < length)
      return route[i].map((start, axis) => start + (left / length) * (route[i + 1][axis] - start));
    left -= length;
  }
  return route.at(-1);
}

/** Returns a route as the d attribute of an SVG path. */
export const pathOf = (route) => `M${route.map((point) => point.map((x) => x.toFixed(1))).join("L")}`;
