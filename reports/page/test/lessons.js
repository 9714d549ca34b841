// Functions that browser.test.js runs inside the lessons page. Each takes a lesson's <article> and
// returns a list of problems. They cannot refer to anything outside their own bodies.

/**
 * Uses every recorded option, tool and quiz of a lesson. The browser must prefer reduced motion, and the
 * caller must provide the clock, window.cpuMillis.
 */
export async function completeLesson(article) {
  const problems = [];
  const check = (ok, problem) => ok || problems.push(problem);
  const all = (parent, selector) => [...parent.querySelectorAll(selector)];

  check(
    article.querySelector(".takeaway").hidden === (article.querySelector(".give-up") !== null),
    "an exercise, and nothing else, must hide its answer at first",
  );
  article.querySelector(".give-up")?.click();
  const isPlayground = article.dataset.lesson === "playground";
  check(isPlayground || article.querySelector(".quiz"), "there is no quiz");
  for (const summary of all(article, ".tool summary")) summary.click();
  check(
    isPlayground || all(article, ".terminal").some((terminal) => terminal.checkVisibility()),
    "there is no terminal",
  );

  for (const [i, figure] of all(article, "figure").entries()) {
    const appearance = () => figure.textContent + figure.querySelector("svg")?.innerHTML;
    const playThrough = () => {
      const isPlaying = all(figure, "button").some((button) => button.textContent === "Pause");
      check(!isPlaying && document.getAnimations().length === 0, `figure ${i} moves by itself`);
      const slider = figure.querySelector(".transport [type=range]");
      const frames = new Set();
      for (let value = 0; slider && value <= slider.max; value += 10) {
        slider.value = value;
        slider.dispatchEvent(new Event("input"));
        frames.add(figure.querySelector("svg").innerHTML);
      }
      check(!slider || frames.size > 3, `figure ${i} does not move`);
      check(figure.querySelector("svg"), `figure ${i} has no picture`);
      check(
        !/NaN|undefined|Infinity|\{\{/.test([...frames, figure.innerHTML]),
        `figure ${i} has a bad value`,
      );
    };
    playThrough();
    for (const button of all(figure, ".panel .options button")) {
      const start = await window.cpuMillis();
      const [before, wasSelected] = [appearance(), button.ariaPressed === "true"];
      button.click();
      check(wasSelected || appearance() !== before, `"${button.textContent}" changed nothing`);
      const millis = (await window.cpuMillis()) - start;
      check(millis < 1000, `"${button.textContent}" took ${millis} ms of CPU time`);
      playThrough();
    }
  }

  for (const quiz of all(article, ".quiz")) {
    const feedback = all(quiz, ":scope > button").map((button) => {
      button.click();
      return quiz.querySelector("[role=status]").textContent;
    });
    check(
      feedback.filter((text) => text.startsWith("Correct.")).length === 1,
      "a quiz needs one correct answer",
    );
    check(feedback.length > 2 || quiz.querySelector("form"), "a quiz has only two choices");
    check(new Set(feedback).size === feedback.length, "two choices get the same feedback");
  }
  return problems;
}

/**
 * Checks that the lesson is no wider than the window and begins with a picture, and that each figure fits
 * on the screen and has no overlapping labels, with any of its options.
 */
export async function checkLayout(article) {
  await new Promise(requestAnimationFrame); // Figures are redrawn in the frame after a resize.
  const problems = [];
  if (document.documentElement.scrollWidth > innerWidth) problems.push("the page is wider than the window");
  if (article.querySelector("figure").getBoundingClientRect().top + scrollY > innerHeight - 200)
    problems.push("the first screen has no picture");

  // A word that is wider than its terminal makes the terminal scroll.
  for (const terminal of article.querySelectorAll(".terminal")) {
    const walker = document.createTreeWalker(terminal, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      for (const { 0: word, index } of node.data.matchAll(/[^\s,]+/g)) {
        const range = new Range();
        range.setStart(node, index);
        range.setEnd(node, index + word.length);
        if (range.getClientRects().length > 1) problems.push(`"${word}" is broken across lines`);
      }
    }
  }

  const checkFigure = (figure, i) => {
    if (figure.offsetHeight > innerHeight) problems.push(`figure ${i} is ${figure.offsetHeight} px tall`);
    const labels = [...figure.querySelectorAll("svg text:not(.marker text)")]
      .filter((label) => label.textContent)
      .map((label) => [label.textContent, label.getBoundingClientRect()]);
    for (const [i, [name, a]] of labels.entries())
      for (const [other, b] of labels.slice(0, i))
        if (a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom)
          problems.push(`"${name}" overlaps "${other}"`);
  };
  for (const [i, figure] of article.querySelectorAll("figure").entries()) {
    checkFigure(figure, i);
    for (const button of figure.querySelectorAll(".options button")) {
      button.click();
      checkFigure(figure, i);
    }
  }
  return [...new Set(problems)];
}

/**
 * Uses every control of a lesson. Unlike the functions above, it returns a name for each and the
 * CPU time until the next frame, or null if that frame looks the same as the one before. The caller
 * must provide the clock, window.cpuMillis.
 */
export async function timeControls(article) {
  const nextFrame = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  const times = [];
  for (const [i, part] of article.querySelectorAll("figure, .quiz").entries()) {
    const appearance = () => {
      const shown = [
        ...part.querySelectorAll("p, label, dd, svg, .clock, .chain, .toggle, [aria-pressed=true]"),
      ];
      return shown.flatMap((element) => (element.checkVisibility() ? [element.innerHTML] : [])).join();
    };
    // Going backward leaves an option that is selected at first until another has been.
    const controls = [
      ...part.querySelectorAll("button:not(.full-screen, [hidden]), input, select"),
    ].reverse();
    for (const [j, control] of controls.entries()) {
      if (control.ariaPressed === "true") continue;
      control.scrollIntoView({ block: "center" });
      await nextFrame();
      const name = `${i}.${j} ${control.ariaLabel ?? (control.textContent || control.type)}`;
      const start = await window.cpuMillis();
      const before = appearance();
      if (control.matches("input")) {
        const middle = Math.floor(control.max / 2);
        const position = control.valueAsNumber === middle ? middle - 1 : middle;
        control.value = control.type === "range" ? position : `x${control.value}`;
        control.dispatchEvent(new Event("input", { bubbles: true }));
      } else {
        control.click();
      }
      const hasChanged = appearance() !== before;
      await nextFrame();
      times.push([name, hasChanged ? (await window.cpuMillis()) - start : null]);
      if (control.textContent === "Pause") control.click();
    }
  }
  return times;
}
