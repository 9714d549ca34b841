// plotLines draws lines over common places on the x axis, with intervals and a limit: {places: [[x, text]], lines: [{name,
// points: [{x, y, low, high, bad, text, choose}]}], limit, what, write, log}.
function plotLines(host, {places, lines, limit, what, write, log}) {
  const width = widthOf(host), height = Math.round(17 * em()), left = 5 * em(), right = width - 9 * em(), top = 2.2 * em(), bottom = height - 2.2 * em();
  const all = lines.flatMap(l => l.points), values = all.flatMap(p => [p.y, p.low, p.high]).concat(limit).filter(v => v > 0);
  const {low, high, ticks} = log ? decadesAround(values) : evenTicks(Math.max(...values, 0));
  const first = places[0][0], last = places.at(-1)[0], x = linear(first, last > first ? last : first + 1, left + em(), right - em()), y = log ? logarithmic(low, high, bottom, top) : linear(0, high, bottom, top);
  const names = apart(lines.map(l => y(l.points.at(-1).y)), 1.2 * em());
  let free = -Infinity;
  fill(host, picture(width, height, null, el('text', {x: 0, y: em(), class: 'soft'}, what),
    gridLines(ticks, y, left, right, write),
    places.map(([at, text]) => {
      if (x(at) - free < 0.62 * em() * text.length) return null;
      free = x(at) + 0.35 * em() * text.length;
      return el('text', {x: x(at), y: height - 5, class: 'soft', 'text-anchor': 'middle'}, text);
    }),
    limit && [line(left, y(limit), right, y(limit), {class: 'limit'}), label(left + 4, y(limit) - 5, 'threshold ' + short(write(limit)))],
    lines.map((l, i) => el('g', {class: 'line' + i % 4}, el('path', {d: curveThrough(l.points.map(p => [x(p.x), y(p.y)])), class: 'plotted'}),
      l.points.map(p => el('g', {class: p.choose ? 'node' : null, onclick: p.choose}, el('title', {}, `${l.name}, ${p.text}`), p.high > p.low && line(x(p.x), y(p.low), x(p.x), y(p.high), {class: 'whisker'}),
        el('circle', {cx: x(p.x), cy: y(p.y), r: 4.5, class: p.bad ? 'hot' : 'dot'}))),
      lines.length > 1 && label(x(l.points.at(-1).x) + 10, names[i] + 4, cut(l.name, 15))))));
}

// evenTicks returns round numbers from 0 to a little above the largest value.
function evenTicks(largest) {
  if (!(largest > 0)) return {low: 0, high: 1, ticks: [0]};
  const step = [1, 2, 5, 10].map(n => n * 10 ** Math.floor(Math.log10(largest / 3))).find(s => largest / s <= 5), ticks = [];
  for (let v = 0; v < largest + step; v += step) ticks.push(v);
  return {low: 0, high: ticks.at(-1), ticks};
}

// apart moves heights so far that texts there do not cover each other.
function apart(heights, least) {
  const order = heights.map((_, i) => i).sort((a, b) => heights[a] - heights[b]), moved = [...heights];
  order.forEach((i, k) => { if (k) moved[i] = Math.max(moved[i], moved[order[k - 1]] + least); });
  return moved;
}

// sweepOf finds the setting that most strategies differ in, with at least three values. A line has strategies that differ
// in nothing else.
function sweepOf(runs) {
  const paths = new Set(runs.flatMap(run => Object.keys(run.strategy.changes || {}))), valueOf = (run, path) => (run.strategy.changes || {})[path];
  let best = null;
  for (const path of paths) {
    const values = [...new Set(runs.map(run => valueOf(run, path)).filter(v => typeof v !== 'object'))], lines = new Map();
    for (const run of runs.filter(r => values.includes(valueOf(r, path)) && valueOf(r, path) != null)) {
      const others = JSON.stringify(Object.entries(run.strategy.changes).filter(([other]) => other !== path));
      lines.set(others, [...(lines.get(others) || []), run]);
    }
    const long = [...lines.values()].filter(line => line.length >= 3);
    if (long.length && (!best || long[0].length > best.lines[0].length)) best = {path, values: values.filter(v => v != null), lines: long};
  }
  if (best && best.values.every(Number.isFinite)) best.values.sort((a, b) => a - b);
  return best;
}

const sweepMetrics = [
  ['P99', run => run.strategy.latency.p99_us, micros, true],
  ['Operations served', run => run.strategy.throughput, rate, false],
  ['CPU of the busiest node', run => ({mean: run.busiest().utilization}), percent, false],
  ['Failed operations', run => ({mean: run.strategy.errors.rate}), percent, false],
];

// showSweep plots a metric against the setting that strategies differ in.
function showSweep(runs, choose) {
  const sweep = sweepOf(runs);
  byId('sweep').hidden = !sweep;
  if (!sweep) return;
  const {path, values, lines} = sweep, key = path.split('.').pop(), at = run => values.indexOf(run.strategy.changes[path]);
  byId('varied').textContent = `The effect of ${path}`;
  if (!byId('metric').options.length) fill(byId('metric'), sweepMetrics.map(([name], i) => el('option', {value: i}, name)));
  byId('metric').onchange = () => showSweep(runs, choose);
  const [what, of, write, log] = sweepMetrics[byId('metric').value];
  plotLines(byId('swept'), {what: `${what}, by ${path}`, write, log, limit: what === 'P99' ? lines[0][0].limit : null, places: values.map((v, i) => [i, String(v)]),
    lines: lines.map(line => ({name: nameOfLine(line, key), points: line.sort((a, b) => at(a) - at(b)).map(run => {
      const {mean, ci95} = of(run), [low, high] = ci95 || [mean, mean];
      return {x: at(run), y: mean, low, high, bad: run.strategy.overloaded, text: `${values[at(run)]}: ${write(mean)}`, choose: () => choose(run)};
    })}))});
}

// nameOfLine returns what the names of strategies have in common: baseline of baseline-primaries-3 and -6.
function nameOfLine(line, key) {
  let common = line[0].name;
  while (!line.every(run => run.name.startsWith(common))) common = common.slice(0, -1);
  return (common || line[0].name).split('-' + key)[0].replace(/-$/, '');
}
