// Latency by percentile: the chosen strategy and its counterpart by name, the others grey.
function latencyCurve(host, runs, chosen, counterpart) {
  const width = widthOf(host), height = Math.round(20 * em()), left = 4.6 * em(), right = width - 6, top = em(), bottom = height - 3 * em();
  const pointsOf = run => run.strategy.latency.curve.map(point => [-Math.log10(1 - point.quantile), point.us]);
  const {low, high, ticks} = decadesAround(runs.flatMap(run => pointsOf(run).map(point => point[1])).concat(chosen.limit || []));
  const x = linear(0, 4, left, right), y = logarithmic(low, high, bottom, top);
  const curve = run => curveThrough(pointsOf(run).map(([q, us]) => [x(q), us > 0 ? y(us) : null]));
  const heightOf = run => y(pointsOf(run).at(-20)?.[1] || low), below = counterpart && heightOf(chosen) > heightOf(counterpart);
  const name = (run, under) => label(x(2.7), clamp(heightOf(run) + (under ? 1.5 : -0.6) * em(), em(), bottom - 4), run.name, {class: 'halo strong', 'text-anchor': 'middle'});
  const p = chosen.strategy.latency;
  fill(host, picture(width, height, `${chosen.name}: half of the operations take up to ${micros(p.p50_us)}, 99% up to ${micros(p.p99_us.mean)}, 99.9% up to ${micros(p.p999_us)}`,
    gridLines(ticks, y, left, right, micros),
    [[0.301, '50%'], [1, '90%'], [2, '99%'], [3, '99.9%'], [4, '99.99%']].map(([q, text]) => el('text', {x: x(q), y: bottom + 1.4 * em(), class: 'soft', 'text-anchor': q === 4 ? 'end' : 'middle'}, text)),
    el('text', {x: left, y: bottom + 2.8 * em(), class: 'soft'}, '… of the operations take no longer'),
    chosen.limit && [line(left, y(chosen.limit), right, y(chosen.limit), {class: 'limit'}), label(x(2), y(chosen.limit) - 5, 'threshold of the P99', {'text-anchor': 'end'})],
    runs.filter(run => run !== chosen && run !== counterpart).map(run => el('path', {d: curve(run), class: 'other'})),
    counterpart && el('path', {d: curve(counterpart), class: 'counterpart'}), el('path', {d: curve(chosen), class: 'chosen'}),
    counterpart && name(counterpart, !below), name(chosen, below)));
}

const stops = [['client_us', 'waits in the client', 'client'], ['network_us', 'network', 'work'], ['server_wait_us', 'waits for the main thread', 'hot'],
  ['execution_us', 'executes', 'ink'], ['redirect_us', 'redirections and retries', 'worked'], ['proxy_us', 'proxy', 'proxy']];

// breakdownOf splits up the time of a mean operation and of the slowest, in the order in which it passes.
function breakdownOf(host, runs) {
  const width = widthOf(host), partsOf = (run, which) => stops.map(([field]) => run.strategy.blame[which][field] || 0);
  const time = microsAlike(runs.flatMap(run => ['all', 'slowest_1pct'].map(which => sum(partsOf(run, which)))));
  fill(host, el('p', {class: 'small'}, 'In shares: each bar is 100% of its time, however long that is.'), runs.map(run => [el('h3', {}, run.name), ...[['A mean operation', 'all'], ['One of the slowest 1%', 'slowest_1pct']].map(([name, which]) => {
    const parts = partsOf(run, which), whole = sum(parts);
    if (!whole) return null;
    let x = 0;
    const bars = parts.map((part, i) => {
      const wide = part / whole * width, bar = wide > 0.5 && el('rect', {x, width: Math.max(1, wide - 1.5), height: 18, class: stops[i][2]});
      x += wide;
      return bar;
    });
    const words = stops.map(([, text], i) => parts[i] / whole >= 0.005 && `${text} ${percent(parts[i] / whole)}`).filter(Boolean).join(' · ');
    return el('div', {class: 'split'}, el('p', {}, name + ': ', el('b', {}, time(whole))), picture(width, 18, null, bars.filter(Boolean)), el('p', {class: 'small'}, words));
  })]));
}
