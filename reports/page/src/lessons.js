import { byId, el, setChildren } from "./dom.js";
import { setURLParams } from "./what-if.js";

/** Presents each lesson as a multiple-choice question, and reveals its simulation once the user has answered. */
export class Lessons {
  #page;
  #lessons;
  #index;
  #simulation; // A promise of the engine's response for the current lesson.

  /** The page must already have loaded the first lesson's result. */
  constructor(page, lessons) {
    this.#page = page;
    this.#lessons = lessons;
    this.#simulation = Promise.resolve({ content: page.content });
    const menu = byId("lesson-menu");
    setChildren(
      menu,
      lessons.map(({ name }, i) => el("option", {}, `${i + 1}. ${name}`)),
    );
    menu.onchange = () => this.#open(menu.selectedIndex);
    byId("next-lesson").onclick = () => this.#open((this.#index + 1) % lessons.length);
    byId("write-scenario").onclick = () => this.#openEditor();
    byId("lesson").hidden = false;
    this.#showQuestion(0);
  }

  /** Opens the lesson named in a link. If skipQuestion is true, it reveals the simulation right away. */
  async restore(index, skipQuestion) {
    if (!this.#lessons[index]) return;
    this.#open(index);
    if (skipQuestion) await this.#reveal();
  }

  /** Hides the question and restores the normal report layout. */
  close() {
    byId("page").classList.remove("in-lesson", "awaiting-answer");
    byId("lesson-menu").selectedIndex = -1;
    byId("cluster").after(byId("comparison"));
    this.#page.redraw();
  }

  /** Shows a lesson's question and simulates its scenario in the background. */
  #open(index) {
    const { whatIf } = this.#page;
    const { file, text } = this.#lessons[index];
    this.#showQuestion(index);
    setURLParams(whatIf.scenarioParams);
    this.#simulation = whatIf.runScenario(file, text);
  }

  async #openEditor() {
    await this.#reveal();
    byId("scenario").open = true;
    byId("editor").focus();
  }

  #showQuestion(index) {
    const { name, question, choices } = this.#lessons[index];
    this.#index = index;
    this.#page.whatIf.scenarioParams = { lesson: index + 1 };
    byId("lesson-menu").selectedIndex = index;
    byId("title").textContent = name;
    byId("question").textContent = question;
    byId("explanation").textContent = "";
    setChildren(
      byId("choices"),
      choices.map((choice, i) => el("button", { type: "button", onclick: () => this.#answer(i) }, choice)),
    );
    byId("page").classList.add("in-lesson", "awaiting-answer");
    // The comparison replaces the verdict, which does not address the lesson's question.
    byId("lesson").after(byId("comparison"));
  }

  async #answer(choice) {
    const { answer, choices, why } = this.#lessons[this.#index];
    const buttons = [...byId("choices").children];
    for (const [i, button] of buttons.entries()) {
      button.classList.toggle("correct", i === answer);
      button.classList.toggle("incorrect", i === choice && i !== answer);
      button.disabled = i !== answer;
    }
    buttons[answer].focus();
    const feedback = choice === answer ? "Correct. " : `Not quite. The answer is “${choices[answer]}”. `;
    const progress = el("p", { class: "small" }, "Simulating…");
    setChildren(byId("explanation"), el("b", {}, feedback), why, progress);
    await this.#reveal();
    progress.remove();
  }

  /** Shows the lesson's report when it is ready, unless the user has moved to another lesson. */
  async #reveal() {
    const simulation = this.#simulation;
    const response = await simulation;
    const { classList } = byId("page");
    if (!response || simulation !== this.#simulation || !classList.contains("awaiting-answer")) return;
    if (response.error) return byId("explanation").append(el("p", { class: "warning" }, response.error));
    classList.remove("awaiting-answer"); // Charts can be measured only while they are visible.
    this.#page.load(response.content);
    this.#page.whatIf.warmUp();
  }
}
