const markNames = new Map([['election-won', 'a replica took over'], ['elected-leader', 'the Sentinels agreed']]);

// Latency over time, with errors and events, and the handle on time: a range input lies over the picture.
class TimeLine {
  constructor(host, move) {
    this.host = host;
    this.move = move;
  }

  show(run, others, counterpart) {
    this.run = run;
    const width = widthOf(this.host), height = Math.round(13.5 * em()), left = 4.6 * em(), right = width - 4;
    const top = 1.9 * em(), bottom = height - 2 * em();
    others = others.filter(other => other !== run && Math.abs(other.length - run.length) < 1e-6);
    const values = [run, ...others].flatMap(r => r.series.throughput.map((_, i) => r.p99(i)));
    const {low, high, ticks} = decadesAround([...values, run.limit]);
    const x = this.x = linear(0, run.length, left, right), y = logarithmic(low, high, bottom, top);
    const curve = r => curveThrough(r.series.throughput.map((_, i) => [x(r.secondsAt(i)), r.p99(i) ? y(r.p99(i)) : null]));
    this.cursor = line(0, top - 4, 0, bottom + 4, {class: 'cursor'});
    const drawing = picture(width, height, null,
      el('text', {x: left, y: em(), class: 'soft'}, run.recording && width > 560 ? 'P99 of the operations that begin at this moment' + (run.series.errors.some(Boolean) ? ', while 90% succeed' : '') + (run.strategy.seeds_finished > 1 ? ', in the run of the first seed' : '') : 'P99'),
      gridLines(ticks, y, left, right, micros),
      this.timeTicks(run, x, height),
      this.failures(run, x, top, bottom),
      run.limit && el('g', {}, line(left, y(run.limit), right, y(run.limit), {class: 'limit'}), label(left + 4, y(run.limit) - 5, 'threshold ' + short(micros(run.limit)))),
      others.map(other => el('path', {d: curve(other), class: other === counterpart ? 'counterpart' : 'other'})),
      others.includes(counterpart) && this.name(counterpart, right, y),
      el('path', {d: curve(run), class: 'chosen'}),
      this.cursor, // below the labels
      this.unknown(run, x, y, bottom),
      this.marks(run.marks, x, top, bottom, right));
    this.input = el('input', {type: 'range', id: 'instant', min: 0, max: run.buckets - 1, step: 1, 'aria-label': 'Time in the run', oninput: () => this.move(+this.input.value)});
    this.input.style.left = left - 8 + 'px';
    this.input.style.width = right - left + 16 + 'px';
    fill(this.host, drawing, this.input);
  }

  timeTicks(run, x, height) {
    const step = [0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 3600, 10800, 43200].find(s => (x(run.length) - x(0)) * s / run.length > 6.5 * em()) || run.length;
    const ticks = [];
    for (let t = 0; t <= run.length * 1.0001; t += step) ticks.push(el('text', {x: x(t), y: height - 5, class: 'soft', 'text-anchor': t ? (t > 0.97 * run.length ? 'end' : 'middle') : 'start'}, t ? seconds(t) : '0'));
    return ticks;
  }

  // name writes the name of a run at the end of its curve.
  name(run, right, y) {
    const last = run.series.throughput.map((_, i) => run.p99(i)).findLast(Boolean);
    return last && label(right, y(last) - 6, run.name, {class: 'halo soft', 'text-anchor': 'end'});
  }

  // failures shades when operations fail, so that a dead node cannot look calm. The share that fails is filled.
  failures(run, x, top, bottom) {
    const spans = [];
    for (let i = 0; i < run.buckets; i++) {
      const share = run.failing(i), last = spans.at(-1);
      if (share < 0.002) continue;
      if (last && i - last.to < 3) Object.assign(last, {to: i + 1, shares: last.shares + share});
      else spans.push({from: i, to: i + 1, shares: share});
    }
    const place = bucket => x(Math.min(run.length, bucket * run.series.bucket_s));
    return [el('defs', {}, el('pattern', {id: 'hatch', width: 6, height: 6, patternUnits: 'userSpaceOnUse', patternTransform: 'rotate(45)'}, line(0, 0, 0, 6, {class: 'hatch'}))),
      ...spans.map(s => el('rect', {x: place(s.from), width: Math.max(2, place(s.to) - place(s.from)), y: top, height: bottom - top, fill: 'url(#hatch)'})),
      el('path', {class: 'failing', d: `M${x(0)} ${bottom}${run.series.errors.map((_, i) => `V${(bottom - run.failing(i) * (bottom - top)).toFixed(1)}H${place(i + 1).toFixed(1)}`).join('')}V${bottom}z`}),
      ...spans.filter(s => place(s.to) - place(s.from) > 5 * em()).map(s => label(place(s.from) + 6, (top + bottom) / 2 + 0.6 * em(), `${percent(s.shares / (s.to - s.from))} fail`, {class: 'halo strong'}))];
  }

  // unknown names the end of a run whose operations have no answer yet.
  unknown(run, x, y, bottom) {
    let last = run.buckets;
    while (last > 0 && run.p99(last - 1) == null) last--;
    const from = x(last * run.series.bucket_s), width = x(run.length) - from;
    return run.slower === 1 && !run.series.errors.slice(last).some(Boolean) && width > 12 * em() && label(from + 8, last ? y(run.p99(last - 1)) + 4 : bottom - 7, run.strategy.idle ? 'no workload' : 'no answer before the run ends', {class: 'halo soft'});
  }

  // marks draws events, and names those that have room in one of two rows.
  marks(marks, x, top, bottom, right) {
    const taken = [0, 0];
    return marks.map(mark => {
      const at = x(mark.s), name = markNames.get(mark.name) || mark.name, wide = 0.64 * em() * name.length, late = at + wide > right;
      const row = taken.findIndex(end => end < (late ? at - wide : at));
      if (row >= 0) taken[row] = late ? at : at + wide;
      return [line(at, top - 4, at, bottom, {class: 'mark'}),
        row >= 0 && label(at + (late ? -4 : 4), top + (1 + 1.3 * row) * em(), name, {class: 'halo strong', 'text-anchor': late ? 'end' : 'start'})];
    });
  }

  draw(bucket, words) {
    const at = this.x(this.run.secondsAt(bucket));
    this.cursor.setAttribute('x1', at);
    this.cursor.setAttribute('x2', at);
    this.input.value = bucket;
    this.input.setAttribute('aria-valuetext', words);
  }
}
