// WhatIf asks the engine what another setting would do. What is asked stands in the address behind #, so that a link
// carries the experiment.
class WhatIf {
  constructor(page) {
    this.page = page;
    this.source = {}; // the part of the address that names a lesson or has an edited scenario
    for (const id of ['whatif', 'rerun', 'share', 'find']) byId(id).hidden = false;
    byId('static').hidden = true;
    byId('text').readOnly = false;
    byId('text-label').textContent = 'Change it, and run it here.';
    byId('reset').onclick = () => page.pick(this.run);
    byId('run').onclick = () => this.runText();
    byId('share').onclick = () => this.share();
    byId('whatif').onsubmit = event => event.preventDefault();
    byId('find').onsubmit = event => { event.preventDefault(); this.trace(); };
    addEventListener('hashchange', () => location.reload()); // somebody has pasted another link
  }

  get result() { return this.page.content.result; }

  // absent has the names of recorded traffic that is not in the page, without which nothing can be simulated here.
  get absent() { return this.result.scenario.absent || []; }

  // begin ends the experiment, and begins another from a strategy.
  begin(run) {
    thorough.stop();
    Object.assign(this, {run, levers: leversOf(run, this.page.runs), asked: new Map(), question: null});
    this.offer();
    this.invite();
  }

  // offer shows the levers. Those that matter only if something fails appear then.
  offer() {
    const fails = this.asked.has('kill') || this.run.strategy.errors.rate > 0 || this.run.recording?.events?.length > 0;
    const shown = this.levers.filter(({path}) => fails || this.asked.has(path) || ![nodeTimeout, 'client.retries'].includes(path));
    const controls = levers => levers.map(lever => lever.control(lever, this.valueOf(lever.path), value => this.ask(lever.path, value)));
    const further = shown.filter(lever => lever.further);
    fill(byId('levers'), controls(shown.filter(lever => !lever.further)), further.length > 0 &&
      el('details', {open: further.some(({path}) => this.asked.has(path))}, el('summary', {}, 'More settings of the strategies'), controls(further)));
  }

  lever(path) { return this.levers.find(lever => lever.path === path); }
  valueOf(path) { return this.asked.get(path) ?? this.lever(path)?.value; }

  ask(path, value) {
    if (value === this.lever(path).value) this.asked.delete(path);
    else this.asked.set(path, value);
    if (path === 'kill') this.offer();
    this.simulate();
  }

  // words returns the arguments of the experiment, for the verbs run and trace.
  words() {
    const given = argumentsOf(this.result), load = (given.includes('--load') ? given[given.lastIndexOf('--load') + 1] : 1) * (this.valueOf('load') ?? 1);
    const set = [...this.asked].filter(([path]) => this.lever(path).written).map(([path, value]) => `--set=${path}=${this.lever(path).written(value)}`);
    if (this.asked.has('kill')) set.push(`--set=event.killed={at = "${this.killedAt()}s", do = "kill", node = "${this.valueOf('kill')}"}`);
    if (this.duration() > this.result.duration_s) set.push(`--duration=${this.duration()}s`);
    if (load !== 1) set.push('--load=' + Number(load.toPrecision(9)));
    return [...withoutOptions(given, ['--strategy', '--seeds', '--load']), '--strategy=' + this.run.name, ...set];
  }

  command() { return ['run', ...this.words(), '--seeds=1']; }
  files(text = this.result.scenario.text) { return {...this.result.scenario.files, [argumentsOf(this.result)[0]]: text}; }
  killedAt() { return this.result.warmup_s + 1; }

  // duration returns how many seconds are measured. After a kill, nodes find out within one and a half node timeouts, and
  // then there is an election.
  duration() {
    return Math.max(this.result.duration_s, this.asked.has('kill') ? Math.ceil(1.5 * (this.valueOf(nodeTimeout) ?? sentinelTimeout)) + 5 : 0);
  }

  // excess returns by what factor the experiment is too large for an answer at once.
  excess() {
    const {offered, throughput, nodes, errors} = this.run.strategy, rates = this.levers.filter(l => l.unit === '/s');
    const more = (sum(rates.map(l => this.valueOf(l.path))) / sum(rates.map(l => l.value)) || 1) * (this.valueOf('load') ?? 1);
    const commands = Math.max(offered * (1 + attemptsOfFailures * errors.rate), throughput.mean, sum(nodes.map(node => node.commands_per_s))) * more * (this.result.warmup_s + this.duration());
    return clamp(Math.round(commands / commandsAtOnce), 1, 1000);
  }

  call(caller, smaller) { return caller.run([...this.command(), '--format=html'], this.files(), smaller); }

  // simulate answers twice if it has to: at once with a preview, and then as the command does.
  async simulate() {
    const question = this.question = {}, excess = this.excess();
    this.note();
    thorough.stop();
    if (!this.asked.size) {
      this.invite();
      return this.page.show(this.run, true); // the levers stay: one of them may be held
    }
    if (this.absent.length) return fill(byId('effect'), el('pre', {}, commandLine(this.command())));
    byId('hint').textContent = 'Simulating …';
    byId('effect').classList.add('busy');
    for (const smaller of new Set([excess, 1])) {
      const answer = await this.call(smaller === excess ? quick : thorough, smaller);
      if (this.question !== question || !answer) return;
      if (!answer.out) {
        this.say('That cannot be simulated:', el('p', {class: 'bad'}, answer.notes.trim()));
        return this.page.show(this.run, true);
      }
      this.answered(JSON.parse(answer.out), answer.took);
    }
  }

  // warm builds the tables of keys before somebody asks.
  async warm() {
    if (!this.asked.size && !this.absent.length) await this.call(quick, 2 * this.excess());
  }

  // say tells what the simulator does, and what came out.
  say(hint, ...effect) {
    byId('hint').textContent = hint;
    byId('effect').classList.remove('busy');
    fill(byId('effect'), effect);
  }

  invite() {
    this.killed = undefined;
    this.say(this.absent.length ? `This page does not have the recorded traffic of ${this.absent.join(', ')}. Move something for the command that simulates it:`
      : 'Move something: the simulator is in this page. To kill a node, click on it.');
  }

  // answered shows before and after together, and what is new in all pictures.
  answered({result, verdict, stories}, took) {
    const after = Object.assign(new Run(result, result.strategies[0]), {name: 'changed', stories: stories[0]}), figures = figuresOf(this.run, after), said = verdict?.[0];
    if (after.preview) {
      this.say(`${after.slower > 1 ? 'Roughly, from a run in slow motion' : `Only the first ${seconds(after.length)}`}. The whole run follows …`, figures);
    } else {
      this.say(`${count(result.simulated.operations)} operations simulated in ${seconds(took / 1000)}`, figures,
        said && el('p', {}, el('b', {}, said.label + ' '), said.text.replace(this.run.name + ': ', '').replace(this.run.name + ' ', 'It ')), el('pre', {}, commandLine(this.command())));
    }
    this.page.show(after, true);
    if (after.length < this.killedAt() + 1) return;
    if (this.asked.has('kill') && this.asked.get('kill') !== this.killed) this.page.playFrom(this.killedAt() - 0.3);
    this.killed = this.asked.get('kill');
  }

  // trace runs the experiment again, and follows the requests for a key or at an instant.
  async trace() {
    const key = byId('key').value, at = byId('at').value, {run} = this.page;
    const words = ['trace', ...this.words(), '--slowest=20', ...(key ? ['--key=' + key] : []), ...(at ? [`--at=${Number(at)}s`] : [])];
    byId('found').textContent = this.absent.length ? commandLine(words) : 'Simulating …';
    const answer = !this.absent.length && await aside.run([...words, '--format=json'], this.files());
    if (!answer) return;
    byId('found').textContent = answer.out ? '' : answer.notes.split('\n')[0];
    if (answer.out && run === this.page.run) this.page.request.show(JSON.parse(answer.out));
  }

  async runText() {
    const text = byId('text').value, [file] = argumentsOf(this.result), absent = this.absent.filter(name => text.includes(name));
    byId('said').textContent = absent.length ? `This page does not have ${absent.join(', ')}. Save the text as a file, and run: ${commandLine(['run', file])}` : 'Simulating …';
    const answer = !absent.length && await aside.run(['run', file, '--seeds=1', '--format=html'], this.files(text));
    if (!answer) return;
    byId('said').textContent = answer.out ? `Done in ${seconds(answer.took / 1000)}. The whole page shows it.` : answer.notes.trim();
    if (!answer.out) return byId('said').scrollIntoView({block: 'nearest'});
    this.source = {scenario: await packed(text)};
    this.page.lessons?.leave();
    this.page.read(JSON.parse(answer.out));
    this.note();
  }

  // note writes the experiment into the address.
  note() { setAddress([...Object.entries(this.source), ['strategy', this.run.name], ...this.asked]); }

  // open repeats the experiment of the address. It takes only values that the levers have, or numbers between them.
  async open() {
    const parts = new URLSearchParams(location.hash.slice(1));
    if (parts.has('scenario')) await this.openText(parts.get('scenario'));
    else if (parts.has('lesson')) await this.page.lessons?.follow(parts.get('lesson') - 1, parts.has('strategy'));
    const run = this.page.runs.find(r => r.name === parts.get('strategy'));
    if (run) this.page.pick(run);
    for (const {path, values, control} of this.levers.filter(lever => parts.has(lever.path))) {
      const value = control === list ? parts.get(path) : Number(parts.get(path));
      if (values.includes(value) || control === slider && value > values[0] && value < values.at(-1)) this.asked.set(path, value);
    }
    if (!this.asked.size) return this.warm();
    this.offer();
    this.simulate();
  }

  async openText(letters) {
    this.page.lessons?.leave();
    byId('scenario').open = true;
    try {
      byId('text').value = await unpacked(letters).text();
    } catch {
      byId('said').textContent = 'The address is damaged: this is the page without its scenario.';
      return byId('said').scrollIntoView();
    }
    await this.runText();
  }

  async share() {
    const button = byId('share');
    try {
      await navigator.clipboard.writeText(location.href);
      button.textContent = 'Copied';
    } catch {
      button.textContent = 'The address has it';
    }
    setTimeout(() => { button.textContent = 'Copy link'; }, 1500);
  }
}

const nodeTimeout = 'cluster.node_timeout';
const sentinelTimeout = 30; // seconds: the default of down-after-milliseconds
const attemptsOfFailures = 5; // a guess at the timeouts and retries of an operation that fails
const commandsAtOnce = 20_000; // that are simulated well within a second

const setAddress = parts => history.replaceState(null, '', '#' + new URLSearchParams(parts));

// withoutOptions leaves out options with their values.
const withoutOptions = (words, names) => words.filter((word, i) => !names.includes(word) && !names.includes(words[i - 1]));
