import { byId, el, setChildren } from "../dom.js";
import { Engine, hasEngine } from "../engine.js";
import { isDark, systemDarkMode } from "../theme.js";
import { ClusterFigure } from "./cluster/figure.js";
import { Figure } from "./figure.js";
import { Progress } from "./progress.js";

/** Explains an engine that does not start. */
export const CANNOT_SIMULATE =
  "The simulator cannot start in this browser. It needs WebAssembly and web workers, so allow them for this page, or try another browser.";

/** Shows one lesson at a time. The text of all lessons is already in the document. */
export class Course {
  #lessons;
  #progress;
  #articles = [...document.querySelectorAll("article[data-lesson]")];
  #figures = []; // The figures of each lesson that has been opened.
  #current = -1;
  #engine = new Engine({ interruptible: false });
  #firstRun; // Resolves to the engine's first response, which shows whether it works in this browser.
  #simulations = Promise.resolve(); // Settles when the figures' requests to the engine are done.
  #wide = matchMedia("(min-width: 68rem)"); // Must match lessons.css.

  constructor(lessons) {
    this.#lessons = lessons;
    this.#progress = new Progress(lessons.map(({ id }) => id).join());
    this.#markFinished();
    byId("reset-progress").onclick = () => {
      if (!confirm("Forget your answers and solved tasks in all lessons?")) return;
      this.#progress.clear();
      location.reload();
    };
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

    // Phones fire resize events while scrolling, but those leave the size of the root element as it is.
    const measure = () => `${innerWidth}x${document.documentElement.clientHeight}`;
    let size = measure();
    addEventListener("resize", () => {
      if (measure() === size) return;
      size = measure();
      this.#redraw();
    });
    this.#wide.addEventListener("change", () => {
      byId("contents").open = this.#wide.matches;
    });
  }

  /** The ID of the lesson that the reader opened last, if any. */
  get lastRead() {
    return this.#lessons.find(({ id }) => id === this.#progress.get("last"))?.id;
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
      this.#progress.set("last", article.dataset.lesson);
      this.#record(index, "opened");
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
      if (section.hidden) this.#revealSpoilers(index);
      section.scrollIntoView();
    } else {
      scrollTo(0, 0);
    }
    if (focus) (section?.querySelector("h2") ?? article.querySelector("h1")).focus({ preventScroll: true });
  }

  #redraw() {
    for (const figure of this.#figures[this.#current] ?? []) figure.draw();
  }

  /** Returns the name under which a fact about a lesson is saved. An edited lesson starts afresh. */
  #nameOf(index, fact) {
    return `${this.#lessons[index].version}/${fact}`;
  }

  #record(index, fact) {
    this.#progress.set(this.#nameOf(index, fact), true);
    this.#markFinished();
  }

  #isRecorded(index, fact) {
    return this.#progress.has(this.#nameOf(index, fact));
  }

  /** Marks in the contents each lesson whose tasks have been solved and whose quizzes answered correctly. */
  #markFinished() {
    for (const [index, { id, figures }] of this.#lessons.entries()) {
      const tasks = (figures ?? []).flatMap((data, i) =>
        data.is_goal || data.live?.has_goal ? [`solved-${i}`] : [],
      );
      const quizzes = Array.from(this.#articles[index].querySelectorAll(".quiz"), (_, i) => `correct-${i}`);
      const isFinished = ["opened", ...tasks, ...quizzes].every((fact) => this.#isRecorded(index, fact));
      byId("contents").querySelector(`[href="#${id}"] .finished`).hidden = !isFinished;
    }
  }

  /** Shows the steps that explain an exercise. */
  #revealSpoilers(index) {
    const article = this.#articles[index];
    if (!article.querySelector(".spoiler[hidden]")) return;
    for (const section of article.querySelectorAll(".spoiler")) section.hidden = false;
    article.querySelector(".give-up")?.remove();
    this.#record(index, "revealed");
    this.#redraw(); // A hidden figure has no size.
  }

  #setUpQuiz(index, quiz, number) {
    const buttons = [...quiz.querySelectorAll("button")];
    const status = quiz.querySelector("[role=status]");
    const name = this.#nameOf(index, `choice-${number}`);
    for (const [choice, button] of buttons.entries()) {
      const isCorrect = "correct" in button.dataset;
      const show = () => {
        for (const other of buttons) other.ariaPressed = other === button;
        status.className = isCorrect ? "feedback good" : "feedback bad";
        setChildren(status, button.nextElementSibling.content.cloneNode(true));
      };
      button.onclick = () => {
        show();
        this.#progress.set(name, choice);
        if (isCorrect) this.#record(index, `correct-${number}`);
      };
      if (this.#progress.get(name) === String(choice)) show();
    }
  }

  /** Runs a request after all earlier ones, so that one figure cannot supersede another's. */
  #simulate(request, files) {
    this.#simulations = this.#simulations
      .then(() => this.#engine.run(request, files))
      .catch(() => ({ error: CANNOT_SIMULATE, hasStopped: true }));
    return this.#simulations;
  }

  /** Makes a lesson interactive and returns its figures. */
  #setUp(index) {
    const article = this.#articles[index];
    const { figures, file, scenario, id } = this.#lessons[index];
    for (const [i, quiz] of article.querySelectorAll(".quiz").entries()) this.#setUpQuiz(index, quiz, i);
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
      this.#revealSpoilers(index);
      firstSpoiler.querySelector("h2").focus();
    };
    firstSpoiler?.before(
      el("button", { type: "button", class: "give-up", onclick: giveUp }, "Show the answer"),
    );
    if (this.#isRecorded(index, "revealed")) this.#revealSpoilers(index);

    const simulate = (figure) => this.#simulate({ file, figure }, { [file]: scenario });
    // The engine's first run is several times slower than later ones, so get it over with.
    const firstLive = figures?.find(({ live }) => live);
    if (firstLive)
      this.#firstRun ??= simulate({
        source: firstLive.live.source,
        selection: firstLive.controls.map(() => 0),
      });
    const elements = article.querySelectorAll("figure");
    return (figures ?? []).map((data, i) => {
      if (data.live) this.#firstRun.then(({ hasStopped }) => hasStopped && disableLiveControls(elements[i]));
      const wasSolved = this.#isRecorded(index, `solved-${i}`);
      const onSolved = () => {
        this.#record(index, `solved-${i}`);
        if (data.is_goal) this.#revealSpoilers(index);
      };
      const Type = data.cluster ? ClusterFigure : Figure;
      return new Type(elements[i], data, `${id}-${i}`, { onSolved, wasSolved, simulate });
    });
  }
}

/** Tells the reader that a figure's live controls do not work, and turns them off. */
function disableLiveControls(figure) {
  const heading = el("b", {}, "The live controls below do not work. ");
  figure.before(el("p", { class: "feedback bad", role: "alert" }, heading, CANNOT_SIMULATE));
  for (const controls of figure.querySelectorAll(".live")) controls.inert = true;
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
