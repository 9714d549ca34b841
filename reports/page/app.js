// The page: one run is chosen, and everything shows it. Its counterpart is the baseline, or the cheapest cure of that.
class Page {
  constructor(content) {
    this.whatIf = engine.exists() ? new WhatIf(this) : null;
    this.cluster = new ClusterPicture(byId('nodes'), this.whatIf && (node => this.whatIf.ask('kill', this.whatIf.valueOf('kill') === node ? '' : node)));
    this.time = new TimeLine(byId('time'), bucket => this.goTo(bucket));
    this.request = new Steps(byId('request'), 'One request, step by step');
    this.failover = new Steps(byId('failover'), 'A failover, step by step');
    byId('play').onclick = () => this.playing ? this.stop() : this.play();
    byId('pace').onchange = () => { if (this.playing) { this.stop(); this.play(); } };
    byId('back').onclick = () => this.goTo(this.bucket - 1);
    byId('forward').onclick = () => this.goTo(this.bucket + 1);
    byId('strategy').onchange = () => this.pick(this.runs[byId('strategy').value]);
    byId('theme').onclick = () => { document.documentElement.dataset.theme = isDark() ? 'light' : 'dark'; this.redraw(); };
    systemDark.addEventListener('change', () => this.redraw());
    let width = innerWidth;
    addEventListener('resize', () => { if (innerWidth !== width) { width = innerWidth; this.redraw(); } });
    addEventListener('beforeprint', () => this.print());
    byId('skip').onclick = event => { event.preventDefault(); byId('cluster').focus(); }; // the address keeps its experiment
    this.read(content);
    if (content.lessons) this.lessons = new Lessons(this, content.lessons);
  }

  // print draws the pictures for paper: light, and as wide as a sheet.
  print() {
    const {dataset} = document.documentElement, {theme = ''} = dataset;
    dataset.theme = 'paper';
    this.redraw();
    addEventListener('afterprint', () => { dataset.theme = theme; this.redraw(); }, {once: true});
  }

  // read takes the content of a page: the result, and what Go says of it.
  read(content) {
    const {result} = this.content = content;
    this.runs = result.strategies.flatMap((s, i) => s.seeds_finished ? Object.assign(new Run(result, s), {stories: content.stories[i], changes: content.changes[i]}) : []);
    this.baseline = this.runs.find(run => run.strategy === result.strategies[result.baseline]) || this.runs[0];
    this.cure = this.runs.find(run => run.strategy.diagnosis.rank === 1 && run.strategy.diagnosis.reference === this.baseline.name);
    this.longestQueue = Math.max(1, ...this.runs.map(run => run.longestQueue()));
    fill(byId('strategy'), this.runs.map((run, i) => el('option', {value: i}, run.name)));
    this.head();
    this.basis();
    this.choose(this.baseline);
  }

  head() {
    const {title, provenance, model, partial, verdict, headline, mechanism} = this.content;
    byId('title').textContent = title;
    document.title = title + ' · hotslot';
    for (const [id, text] of [['headline', headline], ['mechanism', mechanism]]) {
      byId(id).textContent = text;
      byId(id).hidden = !text;
    }
    byId('headline').classList.toggle('long', headline.length > 44);
    const key = this.baseline.strategy.diagnosis.bottleneck.key, at = key ? headline.indexOf(` ${key} `) + 1 : 0;
    if (at) fill(byId('headline'), headline.slice(0, at), el('span', {class: 'bad'}, key), headline.slice(at + key.length));
    fill(byId('provenance'), model);
    fill(byId('runs'), provenance);
    const failed = this.content.result.thresholds.some(t => t.verdict !== 'pass');
    fill(byId('warning'), partial, failed && ` Thresholds: ${this.content.tally}.`);
    // The problem and the best answer to it stand first. The other strategies are judged below their table.
    const lines = (verdict || []).filter(said => said.text), first = lines.filter(said => said.label !== 'LOAD').slice(0, 2);
    const row = said => el('div', {class: said.label.toLowerCase().replace(/ /g, '-') || 'more'}, el('dt', {}, said.label), el('dd', {}, said.text));
    const open = this.baseline.strategy.diagnosis.outcome === 'problem' && !this.cure && !this.content.cures;
    fill(byId('verdict'), first.map(row), open && row({label: 'NEXT', text: 'To search for a cure: ' + commandLine(['advise', argumentsOf(this.content.result)[0]])}));
    fill(byId('verdicts'), lines.length > first.length && lines.slice(lines[0] === first[0] ? 1 : 0).map(row));
    fill(byId('figures'), this.cure && figuresOf(this.baseline, this.cure));
  }

  basis() {
    const {result, tables, cures} = this.content, {about, text} = result.scenario;
    byId('cures').hidden = !cures;
    if (cures) fill(byId('settings'), cures.map(cure => el('div', {}, el('p', {}, cure.label), el('pre', {}, cure.text.trim()))));
    fill(byId('about'), about.trim().split(/\n\n+/).filter(Boolean).map(paragraph => el('p', {}, paragraph)));
    byId('command').textContent = commandLine([cures ? 'advise' : 'run', ...argumentsOf(result)]);
    fill(byId('tables'), (tables || []).map(table => el('details', {open: table.name === 'thresholds' && table.rows.some(row => row[0] !== '✓')}, el('summary', {}, capital(table.name), table.name === 'thresholds' && ': ' + this.content.tally),
      el('div', {class: 'scroll', tabindex: 0}, el('table', {class: 'plain'}, el('thead', {}, el('tr', {}, table.heads.map(head => head ? el('th', {scope: 'col'}, head) : el('td')))),
        el('tbody', {}, table.rows.map(row => el('tr', {}, row.map(cell => el('td', {}, cell))))))))));
    byId('scenario').hidden = !text;
    byId('text').value = text || '';
  }

  // choose takes a strategy, from which experiments start.
  choose(run) {
    this.chosen = run;
    this.stop();
    this.whatIf?.begin(run);
    this.show(run);
  }

  // pick takes the strategy that somebody asks for.
  pick(run) {
    this.choose(run);
    this.whatIf?.note();
  }

  // show shows a run in all pictures: that of a strategy, or what an experiment came to, which begins where the run
  // before was.
  show(run, goOn = false) {
    const same = goOn && this.run && Math.abs(this.run.length - run.length) < 1e-6, at = same && this.run.secondsAt(this.bucket);
    this.run = run;
    this.counterpart = run !== this.chosen ? this.chosen : run === this.baseline ? this.cure : this.baseline;
    this.untouched = !same;
    this.redraw(same ? run.bucketAt(at) : this.telling());
    if (run.slower === 1) this.request.show(run.stories.operations || []); // in slow motion they take too long
    this.failover.show([run.stories.failover]);
  }

  // telling returns an instant worth looking at first: when half of the failures have happened, or a stall, else well into what is measured.
  telling() {
    const {run} = this, failing = run.series.errors, half = sum(failing) / 2, middle = run.bucketAt(run.middle);
    let failed = 0;
    if (half > 0) return failing.findIndex(now => (failed += now) >= half);
    const p99 = failing.map((_, i) => i < run.series.measured_from ? 0 : run.p99(i)), worst = Math.max(...p99);
    return p99[middle] && worst > 10 * p99[middle] ? p99.indexOf(worst) : middle;
  }

  redraw(bucket = this.bucket) {
    const {run, runs} = this;
    byId('theme').textContent = isDark() ? 'Light' : 'Dark';
    fill(byId('changed'), run === this.chosen ? cut(run.changes, 70) : [el('b', {}, run.preview && run.slower === 1 ? `changed, its first ${seconds(run.length)}: ` : 'changed: '),
      keyFigures([this.chosen, run]).filter(([name]) => /^(Served|P99)/.test(name)).map(([name, was, is]) => `${name.split(/\W/)[0]} ${was} → ${is}`).join(' · ')]);
    byId('shown').textContent = run === this.chosen ? run.name : this.chosen.name + ', changed';
    byId('strategy').value = runs.indexOf(this.chosen);
    byId('strategy').hidden = runs.length < 2;
    this.cluster.show(run, Math.max(this.longestQueue, run.longestQueue()));
    this.time.show(run, runs, this.counterpart);
    if (run.slower > 1) return this.draw(bucket); // the other pictures are about short latencies, too
    showSweep(runs, chosen => this.pick(chosen));
    compareStrategies(byId('strategies'), this.content.strategies, runs, this.chosen, chosen => {
      this.pick(chosen);
      byId('cluster').scrollIntoView({behavior: isCalm() ? 'auto' : 'smooth'});
    });
    byId('curve').closest('section').hidden = Boolean(run.strategy.idle);
    latencyCurve(byId('curve'), runs.includes(run) ? runs : [...runs, run], run, this.counterpart);
    breakdownOf(byId('breakdown'), [run, this.counterpart].filter(Boolean));
    if (this.request.story) this.request.draw();
    if (this.failover.story) this.failover.draw();
    this.draw(bucket);
  }

  draw(bucket) {
    this.bucket = clamp(bucket, 0, this.run.buckets - 1);
    this.cluster.draw(this.bucket);
    fill(byId('now'), this.cluster.tell(this.bucket));
    byId('clock').textContent = `${this.run.secondsAt(this.bucket).toFixed(this.run.length < 20 ? 2 : 1)} s of ${Number(this.run.length.toPrecision(4))} s`;
    this.time.draw(this.bucket, `${byId('clock').textContent}. ${byId('now').textContent}`);
  }

  // playFrom plays from an instant on, for those who do not mind what moves.
  playFrom(seconds) {
    this.goTo(this.run.bucketAt(seconds));
    if (!isCalm()) this.play();
  }

  // goTo shows the bucket that somebody asks for.
  goTo(bucket) {
    this.stop();
    this.untouched = false;
    this.draw(bucket);
  }

  // play goes on from the bucket that somebody asked for, else it begins with the run.
  play() {
    if (this.untouched || this.bucket >= this.run.buckets - 1) this.draw(0);
    this.untouched = false;
    byId('play').textContent = '❚❚';
    byId('play').setAttribute('aria-label', 'Pause');
    this.playing = setInterval(() => this.bucket < this.run.buckets - 1 ? this.draw(this.bucket + 1) : this.stop(), 1000 * byId('pace').value / this.run.buckets);
  }

  stop() {
    clearInterval(this.playing);
    this.playing = null;
    byId('play').textContent = '▶';
    byId('play').setAttribute('aria-label', 'Play');
  }
}

// argumentsOf returns what the command was called with: the file first.
const argumentsOf = ({scenario}) => scenario.arguments || [scenario.file];

// commandLine returns a command as a shell wants it.
const commandLine = words => ['simulate', ...words].map(word => /^[\w./:=@%+,-]+$/.test(word) ? word : `'${word.replace(/'/g, `'\\''`)}'`).join(' ');

unpacked(byId('content').textContent).json().then(content => {
  byId('page').hidden = false;
  const page = new Page(content);
  document.documentElement.dataset.ready = Math.round(performance.now());
  requestAnimationFrame(() => setTimeout(() => page.whatIf?.open())); // the engine is unpacked after the first picture
});
