// Lessons ask a question, and show what the simulator says of it once somebody has guessed.
class Lessons {
  constructor(page, lessons) {
    Object.assign(this, {page, lessons});
    byId('lesson').hidden = false;
    fill(byId('lessons'), lessons.map((lesson, i) => el('option', {value: i}, `${i + 1}. ${lesson.name}`)));
    byId('lessons').onchange = () => this.open(+byId('lessons').value);
    byId('next').onclick = () => this.open((this.number + 1) % lessons.length);
    byId('own').onclick = () => this.edit();
    this.ask(0);
    this.content = Promise.resolve(page.content);
  }

  // open simulates a lesson while its question is read.
  open(number) {
    this.ask(number);
    setAddress(this.page.whatIf.source);
    const {file, text} = this.lessons[number];
    this.content = aside.run(['run', file, '--format=html'], {[file]: text}).then(answer => answer && JSON.parse(answer.out));
  }

  // follow opens the lesson of a link. If the link has an experiment, nobody has to guess first.
  async follow(number, experiment) {
    if (!this.lessons[number]) return;
    this.open(number);
    if (experiment) await this.reveal();
  }

  // edit goes to the text of the scenario.
  async edit() {
    await this.reveal();
    byId('scenario').open = true;
    byId('text').focus();
  }

  // leave puts the question away, since the page shows somebody's own scenario.
  leave() {
    byId('page').classList.remove('teaching', 'guessing');
    byId('lessons').selectedIndex = -1;
    byId('cluster').after(byId('compared').parentNode);
    this.page.redraw();
  }

  ask(number) {
    const lesson = this.lessons[this.number = number];
    byId('lessons').value = number;
    byId('title').textContent = lesson.name;
    byId('question').textContent = lesson.question;
    fill(byId('choices'), lesson.choices.map((choice, i) => el('button', {type: 'button', onclick: () => this.guess(i)}, choice)));
    byId('why').textContent = '';
    byId('page').classList.add('teaching', 'guessing');
    byId('lesson').after(byId('compared').parentNode); // instead of the verdict, which is about a load and not about the question
    this.page.whatIf.source = {lesson: number + 1};
  }

  async guess(choice) {
    const {answer, choices, why} = this.lessons[this.number], waits = el('p', {class: 'small'}, 'Simulating it …');
    [...byId('choices').children].forEach((button, i) => {
      button.className = i === answer ? 'right' : i === choice ? 'wrong' : '';
      button.disabled = i !== answer;
    });
    byId('choices').children[answer].focus();
    fill(byId('why'), el('b', {}, choice === answer ? 'Right. ' : `No: ${choices[answer]}. `), why, waits);
    await this.reveal();
    waits.remove();
  }

  // reveal shows what the simulator says, unless another lesson was opened meanwhile.
  async reveal() {
    const simulated = this.content, content = await simulated, {classList} = byId('page');
    if (simulated !== this.content || !classList.contains('guessing')) return;
    classList.remove('guessing');
    this.page.read(content); // pictures could not be measured while they were hidden
    this.page.whatIf.warm();
  }
}
