// The strategies, a row each: the cells of the text report, with the nodes' CPU and the P99 drawn on common scales.
function compareStrategies(host, table, runs, chosen, choose) {
  const byName = new Map(runs.map(run => [run.name, run]));
  const {low, high, ticks} = decadesAround(runs.flatMap(run => [run.strategy.latency.p99_us.mean, ...run.limit ? [run.limit] : []])), width = 150, x = logarithmic(low, high, 12, width - 14);
  const each = Math.ceil(4 * em() / (ticks.length > 1 ? x(ticks[1]) - x(ticks[0]) : width));
  const scale = picture(width, 1.3 * em(), null, ticks.map((v, i) => i % each ? null : el('text', {x: x(v), y: em(), class: 'soft', 'text-anchor': 'middle'}, short(micros(v)))));
  const busy = runs.some(run => run.busiest().utilization > 0.05); // else the bars would be empty
  const rows = (table.rows || []).map((cells, row) => {
    const run = byName.get(cells[0]), outcome = run && run.strategy.diagnosis.outcome;
    if (!run) return el('tr', {}, cells.map(cell => el('td', {}, cell)));
    return el('tr', {class: run === chosen ? 'chosen' : '', onclick: () => choose(run)},
      el('th', {scope: 'row'}, el('button', {type: 'button', id: 'pick' + row, class: 'pick', 'aria-pressed': String(run === chosen)}, run.name),
        el('div', {class: 'small', title: run.changes}, cut(run.changes.replace(/\bworkload\./g, ''), 90))),
      el('td', {class: 'outcome ' + outcome}, outcomes[outcome] || '', run.unclear.length > 0 && el('div', {class: 'small'}, 'a threshold inconclusive')),
      busy && el('td', {}, nodeBars(run)), el('td', {class: 'wide'}, latencyDot(run, x, ticks, width)),
      cells.slice(1).map((cell, i) => el('td', {class: classOf(table.heads[i + 1])}, cell)));
  });
  fill(host, el('table', {class: 'strategies'},
    el('thead', {}, el('tr', {}, ['Strategy', 'Outcome', ...(busy ? ['CPU of primaries'] : [])].map(head => el('th', {scope: 'col', class: head.toLowerCase()}, head)), el('th', {scope: 'col', class: 'wide'}, 'P99', scale),
      table.heads.slice(1).map(head => el('th', {scope: 'col', class: classOf(head)}, head === 'P50' || head === 'P99' ? head : capital(head.toLowerCase()).replace(/^Vs /, 'vs '))))),
    el('tbody', {}, rows)));
  host.firstChild.classList.toggle('tight', host.scrollWidth > host.clientWidth);
}

// figuresOf returns a table of two runs.
function figuresOf(before, after) {
  const runs = [before, after], covers = run => before.measured !== after.measured && [el('br'), seconds(run.measured)];
  return el('table', {}, el('thead', {}, el('tr', {}, el('td'), runs.map(run => el('th', {scope: 'col'}, run.name, covers(run))))),
    el('tbody', {}, keyFigures(runs).map(([name, ...cells]) => el('tr', {}, el('th', {scope: 'row'}, name), cells.map(cell => el('td', {}, cell))))));
}

// keyFigures returns rows with a name and a cell for each run.
function keyFigures(runs) {
  const about = run => run.preview ? '≈ ' : '', p99 = run => run.strategy.latency.p99_us.mean, time = microsAlike(runs.map(p99));
  const fail = runs.some(run => run.shares().failed > 0), waits = run => run.shares().waiting > 0.005;
  return [
    ['Served', run => about(run) + (run.strategy.offered ? percent(run.shares().served) : rate(run.slower * run.strategy.throughput.mean))],
    fail && ['Failed', run => about(run) + percent(run.shares().failed)],
    runs.some(waits) && ['Still waiting', run => waits(run) ? about(run) + percent(run.shares().waiting) : '0'],
    [fail ? 'P99 of the served' : 'P99: 99% are faster', run => !run.knowsP99() ? '…' : p99(run) ? about(run) + time(p99(run)) : '-'],
    ['Busiest node', run => about(run) + run.busy()],
    ['Machines', run => count(run.strategy.bill.machines)],
  ].filter(Boolean).map(([name, of]) => [name, ...runs.map(of)]);
}

// classOf returns how a column is set. On a phone there is no room for most.
const classOf = head => head === 'P99' ? 'number' : head === 'COST' ? 'less' : 'number less';

// outcomes are the words of the verdict.
const outcomes = {problem: 'problem', result: 'no problem', works: 'works', 'loses-data': 'loses data', helps: 'helps', 'no-help': 'no help', better: 'better', similar: 'similar', worse: 'worse',
  'other-fault': 'other fault'};

function nodeBars(run) {
  const shards = run.shards().slice(0, 60), width = clamp(110 / shards.length, 2, 24), height = 28, most = shards.length * width;
  return picture(most, height, 'CPU: ' + shards.slice(0, 12).map(shard => percent(run.nodes[shard.primary].utilization)).join(', '), line(0, 3, most, 3, {class: 'grid'}),
    shards.map((shard, i) => {
      const busy = run.nodes[shard.primary].utilization, tall = busy * (height - 3);
      return el('rect', {x: i * width, y: height - tall, width: Math.max(1, width - 2), height: tall, class: busy > full ? 'hot' : 'work'});
    }));
}

function latencyDot(run, x, ticks, width) {
  const {mean: p99, ci95: [from, to]} = run.strategy.latency.p99_us, at = x(p99), growing = run.strategy.overloaded;
  return picture(width, 26, null, ticks.map(v => line(x(v), 0, x(v), 26, {class: 'grid'})), run.limit && line(x(run.limit), 3, x(run.limit), 23, {class: 'limit'}),
    to > from && line(x(from), 13, x(to), 13, {class: 'whisker'}),
    growing && el('path', {d: `M${at + 4} 13h10m-4-4l4 4l-4 4`, class: 'growing'}), p99 > 0 && el('circle', {cx: at, cy: 13, r: 4.5, class: growing ? 'hot' : 'dot'}));
}
