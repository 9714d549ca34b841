// Steps shows a story as a space-time diagram: actors side by side, time downwards, messages as arrows. One step is
// chosen, and told in words; buttons, arrow keys and clicks go forward and back.
class Steps {
  constructor(host, title) {
    this.caption = el('p', {class: 'caption', role: 'status'});
    this.place = el('span', {class: 'small'});
    this.back = el('button', {type: 'button', 'aria-label': 'One step back', onclick: () => this.go(-1)}, '←');
    this.forward = el('button', {type: 'button', 'aria-label': 'One step forward', onclick: () => this.go(1)}, '→');
    this.diagram = el('div', {class: 'diagram', tabindex: 0, role: 'group', 'aria-label': title + ': diagram. Arrow keys step forward and back.', onkeydown: e => this.key(e)});
    this.choice = el('select', {'aria-label': title, onchange: () => this.choose(+this.choice.value)});
    this.host = host;
    host.prepend(el('h2', {}, title), el('div', {class: 'walk'}, this.back, this.forward, this.choice, this.place), this.caption, this.diagram);
  }

  show(stories) {
    this.stories = stories.filter(story => story.steps && story.steps.length);
    this.host.hidden = !this.stories.length;
    if (this.host.hidden) return;
    fill(this.choice, this.stories.map((story, i) => el('option', {value: i}, story.name)));
    this.choice.hidden = this.stories.length < 2;
    this.choose(0);
  }

  choose(i) {
    this.story = this.stories[i];
    this.step = 0;
    this.draw();
  }

  go(by) {
    this.step = clamp(this.step + by, 0, this.story.steps.length - 1);
    this.draw();
    this.diagram.scrollTop = this.diagram.querySelector('.current').y.baseVal.value - this.diagram.clientHeight / 2;
  }

  key(event) {
    const by = {ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1}[event.key];
    if (!by) return;
    event.preventDefault();
    this.go(by);
  }

  draw() {
    if (this.host.hidden) return;
    const {actors, steps} = this.story, width = widthOf(this.diagram), left = 6 * em(), row = 2.7 * em(), top = 3.2 * em();
    const x = actor => left + (actor + 0.5) * (width - left) / actors.length, y = i => top + i * row, height = y(steps.length) + 4;
    const narrow = (width - left) / actors.length < 6 * em(), ends = steps.findIndex(step => step.ends);
    fill(this.diagram, picture(width, height, null, el('rect', {x: 0, y: y(this.step) - 0.5 * row, width, height: row, class: 'current'}),
      actors.map((actor, k) => this.actor(narrow ? actor.replace('primary ', 'P').replace('replica ', 'R') : actor, x(k), ends >= 0 && steps[ends].at.includes(k) ? y(ends) : null, height)),
      steps.map((step, i) => this.drawStep(step, i, x, y(i), left, row, width))));
    const step = steps[this.step];
    fill(this.caption, el('b', {}, step.title), step.text && ' ' + step.text);
    this.place.textContent = `step ${this.step + 1} of ${steps.length}`;
    this.back.ariaDisabled = !this.step; // a button that is disabled would lose the keyboard's focus
    this.forward.ariaDisabled = this.step === steps.length - 1;
  }

  actor(name, x, end, height) {
    return el('g', {}, el('text', {x, y: em(), class: 'strong', 'text-anchor': 'middle'}, name), line(x, 1.8 * em(), x, end || height, {class: 'actor'}),
      end && line(x, end, x, height, {class: 'actor gone-actor'}), end && el('path', {d: `M${x - 6} ${end - 6}l12 12m0-12l-12 12`, class: 'arrow current-arrow'}));
  }

  drawStep(step, i, x, y, left, row, width) {
    const now = i === this.step ? ' current-arrow' : '', slow = step.for_us >= 1000;
    return el('g', {class: 'step' + (i > this.step ? ' later' : ''), onclick: () => { this.step = i; this.draw(); }},
      el('rect', {x: 0, y: y - 0.5 * row, width, height: row, fill: 'transparent'}),
      el('text', {x: left - 12, y: y + 4, class: now ? 'strong' : 'soft', 'text-anchor': 'end'}, step.us < 0.5 ? '0' : step.us < 1e6 ? micros(step.us) : (step.us / 1e6).toFixed(3) + ' s'),
      step.ends ? [] : (step.at || []).map(actor => step.for_us ? el('rect', {x: x(actor) - 4, y: y - 0.42 * row, width: 8, height: 0.84 * row, class: slow ? 'hot' : 'dot'})
        : el('circle', {cx: x(actor), cy: y, r: now ? 5 : 4, class: 'dot'})),
      step.label && step.at && this.word(step.label, x(step.at[0]), y + 4, 1, width),
      (step.arrows || []).map(arrow => this.arrow(x(arrow.from), x(arrow.to), y, row, now)),
      (step.arrows || []).map(({from, to, label: name}) => name && this.word(name, x(from), y - 0.2 * row - 4, Math.sign(to - from), width)));
  }

  arrow(from, to, y, row, now) {
    const y1 = y - 0.2 * row, y2 = y + 0.32 * row, angle = Math.atan2(y2 - y1, to - from), wing = turn => `L${to} ${y2}L${to - 9 * Math.cos(angle + turn)} ${y2 - 9 * Math.sin(angle + turn)}`;
    return el('path', {d: `M${from} ${y1}${wing(0.4)}M${to} ${y2}${wing(-0.4)}`, class: 'arrow' + now});
  }

  // word writes to the right (1) or left (-1) of a point, or on the other side if it would leave the diagram.
  word(text, x, y, side, width) {
    const wide = 0.62 * em() * text.length + 11, right = side > 0 ? x + wide < width : x < wide;
    return label(x + (right ? 11 : -11), y, text, {'text-anchor': right ? 'start' : 'end'});
  }
}
