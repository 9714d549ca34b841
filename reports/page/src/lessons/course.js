import { byId, el, setChildren } from "../dom.js";
import { Engine, hasEngine } from "../engine.js";
import { isDark, systemDarkMode } from "../theme.js";
import { Figure } from "./figure.js";

/** Shows one lesson at a time. The text of all lessons is already in the document. */
export class Course {
  #lessons;
  #articles = [...document.querySelectorAll("article[data-lesson]")];
  #figures = []; // The figures of each lesson that has been opened.
  #current = -1;
  #engine = new Engine({ interruptible: false });
  #isEngineWarm = false;
  #simulations = Promise.resolve(); // Settles when the figures' requests to the engine are done.
  #wide = matchMedia("(min-width: 68rem)"); // Must match lessons.css.

  constructor(lessons) {
    this.#lessons = lessons;
    const labelThemeButton = () => {
      byId("course-theme").textContent = isDark() ? "Light theme" : "Dark theme";
    };
    byId("course-theme").onclick = () => {
      document.documentElement.dataset.theme = isDark() ? "light" : "dark";
      labelThemeButton();
    };
    byId("skip").onclick = () => this.#articles[this.#current].querySelector("h1").focus();
    systemDarkMode.addEventListener("change", labelThemeButton);
    labelThemeButton();

    // Phones fire resize events while scrolling, so redraw only if the width has changed.
    let width = innerWidth;
    addEventListener("resize", () => {
      if (innerWidth === width) return;
      width = innerWidth;
      byId("contents").open = this.#wide.matches;
      this.#redraw();
    });
  }

  /** Shows "lesson" or "lesson/step". An unknown name shows the first lesson and a notice. */
  show(path, { focus = false } = {}) {
    const [id, step] = path.split("/");
    const found = this.#lessons.findIndex((lesson) => lesson.id === id);
    const index = Math.max(0, found);
    byId("bad-link").hidden = found >= 0 || path === "";
    const article = this.#articles[index];
    if (index !== this.#current) {
      this.#current = index;
      for (const other of this.#articles) other.hidden = other !== article;
      for (const link of byId("contents").querySelectorAll("a"))
        link.ariaCurrent = link.hash === `#${article.dataset.lesson}` ? "page" : null;
      // The report of an exercise would give away its answer.
      byId("course-report").hidden = !hasEngine() || article.querySelector(".spoiler") !== null;
      byId("course-report").href = article.querySelector(".report").href;
      document.title = `${this.#lessons[index].title} · hotslot`;
      if (this.#figures[index]) this.#redraw();
      else this.#figures[index] = this.#setUp(index);
    }
    byId("contents").open = this.#wide.matches;

    const section = found >= 0 ? article.querySelectorAll("section")[Number(step)] : undefined;
    if (section) {
      if (section.hidden) revealSpoilers(article);
      section.scrollIntoView();
    } else {
      scrollTo(0, 0);
    }
    if (focus) (section?.querySelector("h2") ?? article.querySelector("h1")).focus({ preventScroll: true });
  }

  #redraw() {
    for (const figure of this.#figures[this.#current]) figure.draw();
  }

  /** Runs a request after all earlier ones, so that one figure cannot supersede another's. */
  #simulate(request, files) {
    this.#simulations = this.#simulations
      .then(() => this.#engine.run(request, files))
      .catch(({ message }) => ({ error: `The simulator could not start (${message}).` }));
    return this.#simulations;
  }

  /** Makes a lesson interactive and returns its figures. */
  #setUp(index) {
    const article = this.#articles[index];
    const { figures, file, scenario, id } = this.#lessons[index];
    for (const quiz of article.querySelectorAll(".quiz")) setUpQuiz(quiz);
    for (const terminal of article.querySelectorAll(".terminal")) keepWordsWhole(terminal);
    article.querySelector(".download").href = URL.createObjectURL(new Blob([scenario]));
    article.querySelector(".report").hidden = !hasEngine();

    const [previous, next] = [this.#lessons[index - 1], this.#lessons[index + 1]];
    setChildren(
      article.querySelector(".pager"),
      previous && el("a", { href: `#${previous.id}`, rel: "prev" }, `← ${previous.title}`),
      next && el("a", { href: `#${next.id}`, rel: "next" }, `${next.title} →`),
    );

    const firstSpoiler = article.querySelector(".spoiler");
    const giveUp = () => {
      revealSpoilers(article);
      firstSpoiler.querySelector("h2").focus();
    };
    firstSpoiler?.before(
      el("button", { type: "button", class: "give-up", onclick: giveUp }, "Show the answer"),
    );

    const onSolved = () => revealSpoilers(article);
    const simulate = hasEngine() && ((figure) => this.#simulate({ file, figure }, { [file]: scenario }));
    // The engine's first run is several times slower than later ones, so get it over with.
    const firstLive = figures?.find(({ live }) => live);
    if (simulate && firstLive && !this.#isEngineWarm) {
      this.#isEngineWarm = true;
      simulate({ source: firstLive.live.source, selection: firstLive.controls.map(() => 0) });
    }
    const elements = article.querySelectorAll("figure");
    return (figures ?? []).map(
      (data, i) => new Figure(elements[i], data, `${id}-${i}`, { onSolved, simulate }),
    );
  }
}

/** Shows the steps that explain an exercise. */
function revealSpoilers(article) {
  for (const section of article.querySelectorAll(".spoiler")) section.hidden = false;
  article.querySelector(".give-up")?.remove();
}

/** Makes the lines in an element wrap only at spaces and after commas, and not at hyphens or slashes. */
function keepWordsWhole(element) {
  for (const child of [...element.childNodes]) {
    if (child instanceof Text) {
      const parts = child.data.match(/\s+|[^\s,]*,|[^\s,]+/g) ?? [];
      child.replaceWith(...parts.map((part) => (part.trim() ? el("span", { class: "word" }, part) : part)));
    } else {
      keepWordsWhole(child);
    }
  }
}

function setUpQuiz(quiz) {
  const buttons = [...quiz.querySelectorAll("button")];
  const status = quiz.querySelector("[role=status]");
  for (const button of buttons) {
    button.onclick = () => {
      for (const other of buttons) other.ariaPressed = other === button;
      status.className = "correct" in button.dataset ? "feedback good" : "feedback bad";
      setChildren(status, button.nextElementSibling.content.cloneNode(true));
    };
  }
}
