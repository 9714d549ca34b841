import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, afterEach, before, test } from "node:test";
import { pathToFileURL } from "node:url";
import axeCore from "axe-core";
import { accessibilityViolations, launchChromium } from "./chromium.js";
import { ClusterDriver, recordExchanges, stepAt, WALKTHROUGHS } from "./cluster.js";
import { checkLayout, completeLesson, timeControls } from "./lessons.js";
import { contentOf, repository, run } from "./simulate.js";
import { ANSWERS, answer } from "./tasks.js";

// These tests generate pages with the simulate command and use them in Chromium. See ../README.md.

const directory = mkdtempSync(path.join(tmpdir(), "hotslot-page-"));
const simulate = process.env.SIMULATE ? path.resolve(process.env.SIMULATE) : path.join(directory, "simulate");

const COUNTER = "scenarios/lessons/counter.toml";
const PAGES = {
  counter: ["run", COUNTER, "--interactive"],
  busy: ["run", "testdata/scenarios/page-view-counter.toml", "--seeds=2", "--interactive"],
  recorded: ["run", "scenarios/flash-sale.toml", "--seeds=1", "--interactive"],
  monitor: ["run", "reports/testdata/monitor.toml", "--allow-external-files", "--interactive"],
  hostile: ["run", "reports/testdata/hostile.toml", "--static"],
  sweep: ["run", COUNTER, "--set=vary.cluster.primaries=[3, 4, 5]", "--static"],
  export: ["run", "reports/testdata/export-delays-checkout.toml", "--static"],
  rate: ["run", "reports/page/test/throughput.toml", "--static"],
  views: ["run", "reports/page/test/views.toml", "--static"],
  doubt: ["run", "internal/run/doubt/testdata/crossslot.toml", "--static"],
  saved: ["report", path.join(directory, "saved.json")],
  capacity: ["capacity", "reports/page/test/throughput.toml"],
};

const FIRST_CHART = "#charts > :first-child";

let browser;
const browserErrors = [];

/** Returns the path of a page, generating it on first use. */
function pageFile(name) {
  const file = path.join(directory, name === "lessons" ? "lessons/index.html" : `${name}.html`);
  if (existsSync(file)) return file;
  if (name === "lessons") run(simulate, ["learn", "--out", path.dirname(file)]);
  else writeFileSync(file, run(simulate, [...PAGES[name], "--format=html"]));
  return file;
}

const waitUntilReady = (page) => page.locator("html[data-ready]").waitFor();
const waitForText = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const control = (page, hasText) => page.locator(".control", { hasText });

/** Lists the chart labels in an element that overlap each other or leave the window. It runs in the page. */
async function findMisplacedLabels(element) {
  await new Promise(requestAnimationFrame); // Charts are redrawn in the frame after a resize.
  const problems =
    document.documentElement.scrollWidth > innerWidth ? ["the page is wider than the window"] : [];
  for (const chart of element.querySelectorAll("svg")) {
    const labels = [...chart.querySelectorAll("text")]
      .filter((label) => label.textContent && label.checkVisibility())
      .map((label) => [label.textContent, label.getBoundingClientRect()]);
    for (const [i, [name, a]] of labels.entries()) {
      if (a.left < 0 || a.right > innerWidth) problems.push(`"${name}" is outside the window`);
      for (const [other, b] of labels.slice(0, i))
        if (a.left < b.right && b.left < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom)
          problems.push(`"${name}" overlaps "${other}"`);
    }
  }
  return problems;
}

/** Opens a page offline. Any script error, dialog or network request fails the test. */
async function open(name, { fragment = "", ...options } = {}) {
  const url = pathToFileURL(pageFile(name)) + fragment;
  const context = await browser.newContext({
    viewport: { width: 1360, height: 950 },
    offline: true,
    ...options,
  });
  const page = await context.newPage();
  page.setDefaultTimeout(120_000);
  page.on("pageerror", (error) => browserErrors.push(error.stack));
  page.on("console", (message) => message.type() === "error" && browserErrors.push(message.text()));
  page.on(
    "request",
    (request) =>
      /^(file|blob|data):/.test(request.url()) || browserErrors.push(`network request: ${request.url()}`),
  );
  page.on("dialog", (dialog) => {
    browserErrors.push(`dialog: ${dialog.message()}`);
    dialog.dismiss();
  });
  await page.goto(url);
  if (name !== "capacity") await waitUntilReady(page); // That page has no script.
  return page;
}

/**
 * Returns a function that reads the CPU time of a page's main thread, in milliseconds. Unlike the time on
 * the clock, it does not depend on what else the machine is doing.
 */
async function cpuClock(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await session.send("Performance.getMetrics");
    return 1000 * metrics.find(({ name }) => name === "TaskDuration").value;
  };
}

before(async () => {
  if (!process.env.SIMULATE)
    execFileSync("go", ["build", "-o", simulate, "./cmd/simulate"], { cwd: repository });
  browser = await launchChromium();
});

afterEach(async () => {
  for (const context of browser.contexts()) await context.close(); // This stops any running simulation.
  assert.deepEqual(browserErrors.splice(0), []);
});

after(async () => {
  await browser?.close();
  rmSync(directory, { recursive: true });
});

// Rendering should take less than a second, but that depends too much on the machine to fail a test.
test("renders again after a reload, and reports the CPU time", async (t) => {
  const page = await open("counter");
  const cpuMillis = await cpuClock(page);
  await reload(page);
  t.diagnostic(`rendering took ${Math.round(await cpuMillis())} ms of CPU time`);
});

test("stays within its size limits", () => {
  assert.ok(statSync(pageFile("busy")).size < 6.9e6);
  assert.ok(statSync(pageFile("hostile")).size < 1e6);
});

test("passes accessibility checks in both themes", async () => {
  for (const [name, colorScheme] of [
    ["counter", "light"],
    ["counter", "dark"],
    ["capacity", "light"],
    ["sweep", "dark"],
  ]) {
    const page = await open(name, { colorScheme, bypassCSP: true });
    await page.addScriptTag({ content: axeCore.source });
    assert.deepEqual(await accessibilityViolations(page), [], `${name}, ${colorScheme}`);
    await page.context().close();
  }
});

test("picks the main picture by the kind of problem", async () => {
  const symptoms = ["Throughput", "Errors", "P99 latency"];
  const headings = {
    topology: ["Zone 0", "Zone 1", "Zone 2", "Node states", ...symptoms],
    cpu: ["What keeps the main thread of primary 2 busy", "P99 latency"],
    memory: ["Memory used", ...symptoms],
    network: ["Outbound traffic", "Burst credit left", ...symptoms],
    "host-cpu": ["CPU used by the container", "Time throttled", ...symptoms],
  };
  const page = await open("views", { bypassCSP: true });
  await page.addScriptTag({ content: axeCore.source });
  const cluster = page.locator("#cluster");
  for (const [width, colorScheme] of [
    [1360, "light"],
    [375, "dark"],
  ]) {
    await page.setViewportSize({ width, height: 900 });
    await page.emulateMedia({ colorScheme });
    for (const [view, want] of Object.entries(headings)) {
      const where = `${view} at ${width} px`;
      await page.selectOption("#strategy-menu", view);
      assert.equal(await page.inputValue("#view-menu"), view);
      assert.deepEqual(await cluster.locator("h3:visible").allTextContents(), want, where);
      assert.doesNotMatch(await cluster.innerHTML(), /NaN|undefined|Infinity/, where);
      assert.deepEqual(await cluster.evaluate(findMisplacedLabels), [], where);
      assert.deepEqual(await page.locator("#failover").evaluate(findMisplacedLabels), [], where);
      assert.deepEqual(await accessibilityViolations(page, "#cluster"), [], where);
      assert.equal(
        await page.locator("#timeline .legend .series").count(),
        await page.locator("#timeline [role=img] .series").count(),
        `${where}: a line has no label`,
      );
    }
  }
});

test("follows a zone loss with the keyboard, and shows one error rate", async () => {
  const page = await open("views", { reducedMotion: "reduce" });
  const tiles = (state) => page.locator(".tile", { hasText: state }).count();
  const spoken = await page.getAttribute("#time-slider", "aria-valuetext");
  assert.match(spoken, /8 nodes in zone 1 are down\. Operations are failing\. Throughput: .* Errors: /);
  assert.doesNotMatch(await page.innerText("#cluster"), /% of operations|% errors/);
  await page.press("#time-slider", "Home");
  assert.deepEqual([await tiles("down"), await tiles("promoted")], [0, 0]);
  await page.press("#time-slider", "End");
  assert.deepEqual([await tiles("down"), await tiles("promoted")], [8, 4]);

  await page.press("#view-menu", "ArrowUp");
  assert.equal(await page.locator("#nodes .outline.down").count(), 8);
  assert.equal(await page.evaluate(() => document.activeElement.id), "view-menu");
});

test("shows the CPU view for a saved result without playback data", async () => {
  const json = run(simulate, ["run", "reports/page/test/views.toml", "--strategy=topology", "--format=json"]);
  writeFileSync(PAGES.saved[1], json);
  const page = await open("saved");
  assert.equal(await page.getAttribute("#cluster", "data-view"), "cpu");
  assert.match(await page.innerText("#fault"), /Zone 1 .* is lost/);
});

test("fits narrow and wide windows", async () => {
  for (const [name, width] of [
    ["counter", 390],
    ["counter", 820],
    ["counter", 2560],
    ["capacity", 390],
  ]) {
    const page = await open(name, { viewport: { width, height: 900 } });
    assert.ok(
      await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth),
      `${name} overflows at ${width} px`,
    );
    await page.context().close();
  }
});

test("opens with the answer and the comparison, on a laptop and on a phone", async () => {
  const page = await open("counter");
  const answer = await page.innerText("#answer");
  assert.equal(await page.locator("main").getByText(answer).count(), 1);
  const titles = await page.locator("#charts h3").allTextContents();
  assert.match(titles.join("\n"), /^\S+ ends the overload, and P99 .*\n\S+ raises throughput from .*$/);
  assert.match(await page.innerText("#charts-note"), /^Load: \d+k ops\/s/);
  for (const [size, chartsInView] of [
    [{ width: 1366, height: 660 }, 2],
    [{ width: 390, height: 844 }, 1],
  ]) {
    await page.setViewportSize(size);
    assert.deepEqual(await page.locator("#charts").evaluate(findMisplacedLabels), []);
    const { y, height } = await page.locator(`#charts > :nth-child(${chartsInView})`).boundingBox();
    assert.ok(y + height <= size.height, `the comparison ends at ${y + height} px`);
  }
  assert.deepEqual(await page.locator("#strategies th.number:visible").allTextContents(), ["P99 latency"]);
  const [name, limit] = await Promise.all(
    [".halo", ".target"].map((part) => page.locator(`#charts ${part}`).first().boundingBox()),
  );
  assert.ok(limit.y >= name.y + name.height - 2, "the limit strikes through a name");
  await page.emulateMedia({ media: "print" });
  assert.doesNotMatch(await page.innerText("#comparison"), /Click/);
});

test("prints in the light theme and then restores the dark one", async () => {
  const page = await open("sweep", { colorScheme: "dark" });
  await page.evaluate(() => {
    window.textColor = () => getComputedStyle(document.body).color;
    addEventListener("beforeprint", () => {
      window.printedColor = window.textColor();
    });
  });
  await page.pdf();
  assert.deepEqual(await page.evaluate(() => [window.printedColor, window.textColor()]), [
    "rgb(27, 27, 25)",
    "rgb(233, 231, 225)",
  ]);
});

test("compares the strategies by the missed objective, in the colors of their verdicts", async () => {
  const blue = ["rgb(0, 114, 178)", "rgb(63, 159, 224)"];
  const red = ["rgb(204, 43, 29)", "rgb(242, 96, 79)"];
  const page = await open("export", { colorScheme: "light" });
  assert.match(await page.innerText(`${FIRST_CHART} h3`), /lowers P99 latency of checkout at the peak from/);
  assert.match(await page.textContent(FIRST_CHART), /limit: 2 ms.*\d ms.*\d µs/);
  assert.equal(await page.locator("#timeline h3", { hasText: "P99 latency of checkout" }).count(), 1);
  const [limit] = await page
    .locator(`${FIRST_CHART} .target`)
    .evaluateAll((all) => all.map((l) => l.x1.baseVal.value));
  for (const theme of [0, 1]) {
    const [baseline, fix] = await page
      .locator(`${FIRST_CHART} .mark`)
      .evaluateAll((dots) =>
        dots.map((dot) => ({ fill: getComputedStyle(dot).fill, x: dot.cx.baseVal.value })),
      );
    assert.deepEqual([baseline.fill, fix.fill], [red[theme], blue[theme]]);
    assert.ok(fix.x < limit && limit < baseline.x, "the limit is not between the strategies");
    await page.click("#theme");
  }
});

test("draws bars in proportion", async () => {
  const { rows } = contentOf(readFileSync(pageFile("rate"), "utf8")).charts[0];
  const page = await open("rate");
  assert.match(await page.innerText(`${FIRST_CHART} h3`), /throughput .*ops\/s/i);
  const widths = await page
    .locator(`${FIRST_CHART} .mark`)
    .evaluateAll((bars) => bars.map((bar) => bar.width.baseVal.value));
  assert.equal(widths.length, rows.length);
  for (const [i, { value }] of rows.entries()) {
    const ratio = value.mean / rows[0].value.mean;
    assert.ok(Math.abs(widths[i] / widths[0] - ratio) < 0.001, `bar ${i} is out of proportion`);
  }
  assert.equal(await page.locator(`${FIRST_CHART} .target`).count(), rows.length);
  assert.ok((await page.locator(`${FIRST_CHART} .error-bar`).count()) > 0);
});

test("works with only a keyboard", async () => {
  const page = await open("counter");
  const clock = await page.innerText("#clock");
  await page.press("#time-slider", "ArrowRight");
  assert.notEqual(await page.innerText("#clock"), clock);

  await page.locator(".strategy-name", { hasText: "six-primaries" }).press("Enter");
  assert.equal(await page.textContent("#run-name"), "six-primaries");
  assert.equal(await page.evaluate(() => document.activeElement.textContent), "six-primaries");
  await page.selectOption("#strategy-menu", "baseline");
  assert.equal(await page.textContent("#run-name"), "baseline");

  await page.press("#time-slider", "End");
  const startBucket = await page.evaluate(() => {
    document.querySelector("#play").click();
    document.querySelector("#play").click();
    return document.querySelector("#time-slider").value;
  });
  assert.equal(startBucket, "0");

  // The request first waits for a connection, is then sent, and then waits for the main thread.
  await page.press("#request .diagram", "ArrowDown");
  assert.match(await page.innerText("#request .caption"), /The client sends INCR/);
  await page.press("#request .diagram", "ArrowDown");
  assert.match(await page.innerText("#request .caption"), /main thread/);
});

test("a what-if run matches the command that the page prints", async () => {
  const page = await open("counter");
  await page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message) {
      this.addEventListener("message", ({ data }) => {
        window.lastResponse = data.json;
      });
      postMessage.call(this, message);
    };
  });
  await control(page, "Keys to split").locator("input").press("PageUp");
  const command = await page.innerText("#what-if-result pre");
  assert.match(page.url(), /#strategy=baseline&workload\.views\.shards=\d+/);

  const inBrowser = JSON.parse(await page.evaluate(() => window.lastResponse)).content;
  const native = contentOf(
    run("sh", ["-c", `"$0" ${command.replace("simulate ", "")} --format=html --static`, simulate]),
  );
  inBrowser.result.scenario.simulator_version = native.result.scenario.simulator_version; // The engine has no version stamp.
  assert.deepEqual(inBrowser, native);

  await page.fill("#trace-key", "page:view:count:1");
  await page.press("#trace-key", "Enter");
  await page.waitForFunction(() =>
    [...document.querySelectorAll("#request option")].every((option) => option.text.includes("count:1: ")),
  );
});

test("a slider can be dragged across its original value", async () => {
  const page = await open("counter");
  const slider = control(page, "Keys to split").locator("input");
  const value = async () => Number(await control(page, "Keys to split").locator("output").innerText());
  await slider.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await slider.boundingBox();
  const values = [];
  await page.mouse.move(x + 8, y + height / 2);
  await page.mouse.down();
  for (const offset of [9, 11, 0.3 * width, 8, 0.5 * width]) {
    await page.mouse.move(x + offset, y + height / 2, { steps: 3 });
    values.push(await value());
  }
  await page.mouse.up();
  assert.ok(values[2] > 1 && values[3] === 1 && values[4] > values[2], `values while dragging: ${values}`);
  await slider.press("Home");
  await slider.press("ArrowRight");
  assert.equal(await value(), 2);
});

test("previews the failure of a node in a busy cluster", async () => {
  const page = await open("busy");
  await page.locator("html[data-engine=ready]").waitFor();
  // Record every status, because the full run may replace the preview's between two polls.
  await page.evaluate(() => {
    const status = document.querySelector("#what-if-status");
    window.statuses = [];
    new MutationObserver(() => window.statuses.push(status.textContent)).observe(status, { childList: true });
  });
  await page.selectOption("#control-kill", "primary 0");
  await page.waitForFunction(() => window.statuses.some((status) => status.includes("scaled-down run")));
  await waitForText(page, "#nodes .tile", /down$/);
});

test("a preview shows no empty chart", async () => {
  const page = await open("busy");
  await page.evaluate(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message) {
      if (!/preview\W+1\b/.test(JSON.stringify(message))) postMessage.call(this, message); // Drop the full run.
    };
  });
  await page.fill("#control-load", "3"); // At half the load, latencies are short.
  await waitForText(page, "#what-if-status", "scaled-down run");
  const charts = await page
    .locator("#timeline .time-chart > svg")
    .evaluateAll((all) => all.map((c) => c.ariaLabel));
  assert.match(charts.join(), /over time/);
  assert.doesNotMatch(charts.join(), /no data/);
});

test("replays recorded traffic", async () => {
  const page = await open("recorded");
  await page.press("#control-load", "PageUp");
  await waitForText(page, "#what-if-status", /Simulated \S+ operations/);
});

test("prints a command when recorded traffic is not included", async () => {
  const page = await open("monitor");
  await page.press("#control-load", "PageUp");
  assert.match(
    await page.innerText("#what-if-result pre"),
    /^simulate run \S+ .*--load .*--allow-external-files/,
  );
  assert.match(
    await page.innerText("#what-if-status"),
    /does not include the recorded traffic in \S*monitor/,
  );
});

test("restores an experiment from the URL", async () => {
  const page = await open("counter", { fragment: "#strategy=sixteen-keys&cluster.primaries=1" });
  await waitForText(page, "#run-name", "sixteen-keys (modified)");
  assert.equal(await page.textContent("#link-warning"), "");
});

test("says which parts of a link it ignores", async () => {
  const page = await open("counter", { fragment: "#scenario=H4sI&strategy=gone&kill=nobody&load=x" });
  await waitForText(page, "#link-warning", /not the result .* scenario, strategy, kill, load\./);
});

test("asks before it runs a link that would take long", async () => {
  const page = await open("busy", { fragment: "#load=4&cluster.node_timeout=30&kill=primary+0" });
  await waitForText(page, "#what-if-status", /not simulated yet\. The run may take about \d/);
  assert.equal(await page.isVisible("#timeline"), false, "the stored run is shown with the link's controls");
  await page.getByRole("button", { name: "Run anyway" }).click();
  await waitForText(page, "#run-name", "(modified)");
  assert.equal(await page.isVisible("#timeline"), true);
});

test("shows markup in names as text", async () => {
  const page = await open("hostile");
  assert.match(await page.innerText("#title"), /<img src=x onerror=alert\(1\)>/);
  assert.equal(await page.locator("img").count(), 0);
});

test("lessons fit in one file with the engine", () => {
  assert.ok(statSync(pageFile("lessons")).size < 6.9e6);
});

// A 1366×768 laptop, less the browser's toolbars, and two phones.
const SCREENS = [
  { width: 1366, height: 660 },
  { width: 390, height: 844 },
  { width: 360, height: 740 },
];

test("every option, tool and quiz of the lessons works, and fits on the screen", async () => {
  const page = await open("lessons", { reducedMotion: "reduce", bypassCSP: true });
  await page.addScriptTag({ content: axeCore.source });
  await page.exposeFunction("cpuMillis", await cpuClock(page));
  const lessons = contentOf(readFileSync(pageFile("lessons"), "utf8"));
  assert.equal(lessons.length, 19);
  for (const [i, { id }] of lessons.entries()) {
    // Alternate between a light desktop and a dark phone, and check the layout on every screen.
    await page.emulateMedia({ colorScheme: i % 2 ? "light" : "dark" });
    const article = page.locator(`article[data-lesson=${id}]`);
    await article.waitFor();
    assert.deepEqual(await article.evaluate(completeLesson), [], id);
    for (const size of i % 2 ? SCREENS.toReversed() : SCREENS) {
      await page.setViewportSize(size);
      assert.deepEqual(await article.evaluate(checkLayout), [], `${id} at ${size.width} px`);
    }
    assert.deepEqual(await accessibilityViolations(page), [], id);
    if (i + 1 < lessons.length) await article.locator("[rel=next]").press("Enter");
  }
});

test("every task can be solved, and a typical wrong answer gets a reason", async () => {
  const page = await open("lessons", { reducedMotion: "reduce" });
  const TASK = ":is(figure[data-fact], .quiz:has(form))";
  const addresses = await page
    .locator(TASK)
    .evaluateAll((tasks) =>
      tasks.map(
        (task) => `${task.closest("article").dataset.lesson}/${task.closest("section").dataset.step}`,
      ),
    );
  assert.deepEqual(addresses.sort(), Object.keys({ ...ANSWERS, ...WALKTHROUGHS }).sort());

  for (const [address, [wrong, reason, right]] of Object.entries(ANSWERS)) {
    await page.evaluate((hash) => location.assign(hash), `#${address.split("/")[0]}`);
    const step = stepAt(page, address);
    const refusal = await answer(step.locator(TASK), wrong);
    assert.ok(!refusal.isSolved && reason.test(refusal.text), `${address}: ${refusal.text}`);
    // An exercise shows its next step only now.
    const isExercise = (await step.locator("~ .give-up").count()) > 0;
    const next = step.locator("+ section");
    assert.equal(await next.isHidden(), isExercise, address);
    const { isSolved, text } = await answer(step.locator(TASK), right);
    assert.ok(isSolved && (await next.isVisible()), `${address}: ${text}`);
  }
});

async function reload(page) {
  await page.reload();
  await waitUntilReady(page);
}

const finishedLessons = (page) =>
  page.locator("nav a:has(.finished:not([hidden]))").evaluateAll((links) => links.map(({ hash }) => hash));

test("progress in the lessons survives a reload until it is reset", async () => {
  const page = await open("lessons", { fragment: "#slots", reducedMotion: "reduce" });
  const visit = async (id) => {
    await page.click(`nav [href="#${id}"]`);
    // The previous lesson stays in view until the hashchange event, which comes after the click.
    await page.locator(`article[data-lesson=${id}]`).waitFor();
  };
  const shown = (selector) => page.locator(`article:not([hidden]) ${selector}`);
  await shown("[data-correct]").click(); // Its tasks remain.
  await visit("stale");
  await shown("[data-correct]").click();
  await shown(".quiz button:not([data-correct])").first().click();
  await visit("customer");
  await shown(".give-up").click();
  await visit("checkout");
  await answer(shown(".quiz"), ANSWERS["checkout/investigate"][2]);
  await shown("button:has-text('Read from replicas')").click();

  await page.goto(page.url().split("#")[0]);
  await waitUntilReady(page);
  assert.match(page.url(), /#checkout$/);
  assert.deepEqual(await finishedLessons(page), ["#stale", "#checkout"]);
  assert.match(await shown("figure .feedback:visible").innerText(), /^Fixed/);
  assert.equal(await shown(":is(section[hidden], .give-up:visible)").count(), 0);
  await visit("customer");
  await page.locator("[data-lesson=customer] .takeaway").waitFor();
  await visit("stale");
  await waitForText(page, "[data-lesson=stale] .quiz .feedback", "Not quite.");

  await page.evaluate(() => localStorage.setItem("another page", "kept"));
  page.removeAllListeners("dialog").on("dialog", (dialog) => dialog.accept());
  await Promise.all([page.waitForEvent("load"), page.click("#reset-progress")]);
  await waitUntilReady(page);
  assert.deepEqual(await finishedLessons(page), []);
  assert.equal(await shown(".quiz .feedback").count(), 0);
  assert.equal(await page.evaluate(() => localStorage.getItem("another page")), "kept");
});

test("the lessons work if the browser's storage holds garbage or is blocked", async () => {
  const page = await open("lessons", { fragment: "#stale", reducedMotion: "reduce" });
  const answer = () => page.click("[data-lesson=stale] [data-correct]");
  await answer();
  await page.evaluate(() => {
    for (const key of Object.keys(localStorage)) localStorage.setItem(key, '"]{length');
  });
  await page.goto(page.url().split("#")[0]);
  await page.locator("[data-lesson=incident] svg").first().waitFor();
  assert.deepEqual([await finishedLessons(page), await page.isVisible("#bad-link")], [[], false]);

  await page.addInitScript(() =>
    Object.defineProperty(window, "localStorage", {
      get() {
        throw new DOMException("Access is denied.", "SecurityError");
      },
    }),
  );
  await reload(page);
  await page.click('nav [href="#stale"]');
  await answer();
  assert.deepEqual(await finishedLessons(page), ["#stale"]);
});

test("a typed key gets the same slot as in the simulator", async () => {
  const page = await open("lessons", { fragment: "#tags", reducedMotion: "reduce" });
  const row = page.locator(".key-row").first();
  for (const key of ["cart:2", "{a}b", "x{}{y}", "{{z}}", "}{", "ключ{é}"]) {
    await row.locator("input").fill(key);
    const [, , slot, owner] = await row.locator(".chain b").allTextContents();
    const columns = run(simulate, ["slot", key]).trim().split("\n").at(-1).split(/ +/);
    assert.deepEqual([slot, owner], [columns[1], `primary ${columns.at(-1)}`], key);
  }
});

test("an animation plays unless motion is reduced, and steps in both directions", async () => {
  for (const reducedMotion of ["no-preference", "reduce"]) {
    const page = await open("lessons", { fragment: "#thread/queue", reducedMotion });
    const figure = page.locator("[data-lesson=thread] figure").nth(1);
    const press = (name) => figure.getByRole("button", { name }).press("Enter");
    const frame = () => figure.locator("svg").first().innerHTML();
    const first = await frame();
    if (reducedMotion === "reduce") {
      await page.waitForTimeout(300);
      assert.equal(await frame(), first);
    } else {
      await figure.locator(".clock", { hasText: /^[1-9]\d\d µs/ }).waitFor();
      await press("Pause");
      await figure.getByLabel("Simulated time").fill("50"); // A busy machine may have paused it near the end.
    }
    await press("Step forward");
    const time = await figure.locator(".clock").innerText();
    await press("Step forward");
    await press("Step forward");
    assert.notEqual(await figure.locator(".clock").innerText(), time);
    await press("Step back");
    await press("Step back");
    assert.equal(await figure.locator(".clock").innerText(), time);
    assert.match(
      await figure.locator(".transport [role=status]").textContent(),
      /primary 0 has \d+ on the way/,
    );
    await page.context().close();
  }
});

/** Waits until a figure has simulated the reader's latest change, and returns one of its numbers. */
async function statAfterChange(figure, name) {
  await figure.and(figure.page().locator("[aria-busy=false]")).waitFor();
  assert.equal(await figure.getByRole("alert").count(), 0);
  return Number.parseFloat(await figure.locator(".stats div", { hasText: name }).locator("dd").innerText());
}

test("the reader can drag the load and send a request", async () => {
  const page = await open("lessons", { fragment: "#counter", reducedMotion: "reduce" });
  const figure = page.locator("[data-lesson=counter] figure").first();
  const send = async (key) => {
    await figure.getByRole("button", { name: `GET ${key}` }).click();
    await statAfterChange(figure, "Throughput");
    return figure.locator(`button:text-is("GET ${key}") + .sent`).innerText();
  };
  await figure.getByLabel("Simulated time").fill("100");
  assert.match(
    await send("cart:2"),
    /takes ([5-9]|1[01])(\.\d+)?\sms. It waits in the clients, with \d{3} more for primary 2/,
  );
  await figure.getByLabel("Simulated time").fill("200");
  assert.equal(await figure.locator(".picture > div .marker.own").count(), 1); // It is still waiting.
  assert.match(await send("cart:1"), /takes 2\d\d\sµs. There is no queue at primary 0/);
  await figure.getByLabel("Simulated time").fill("5");
  assert.equal(await figure.locator(".picture > div .marker.own").count(), 1);

  const slider = figure.getByLabel("Offered load");
  for (const position of ["9", "6", "3"]) await slider.fill(position); // Only the last one counts.
  assert.equal(await slider.getAttribute("aria-valuetext"), "40k ops/s");
  assert.ok(Math.abs((await statAfterChange(figure, "Throughput")) - 40) < 2);
});

/** Moves an animation to a position from 0 to 200, and returns the number of requests that wait. */
async function queueAt(figure, position) {
  await figure.getByLabel("Simulated time").fill(String(position));
  const description = await figure.locator(".transport [role=status]").textContent();
  return [...description.matchAll(/(\d+) wait/g)].reduce((sum, [, count]) => sum + Number(count), 0);
}

test("a queue that keeps growing does not start over", async () => {
  const page = await open("lessons", { fragment: "#incident/queue" });
  const figure = page.locator("[data-lesson=incident] figure").nth(3);
  const [early, late] = [await queueAt(figure, 1), await queueAt(figure, 199)];
  assert.ok(early > 1000 && late > early + 100, `${early} requests wait at first, and ${late} at the end`);
  await figure.getByRole("button", { name: "Play", exact: true }).click();
  await figure.getByRole("button", { name: "Continue" }).click();
  await statAfterChange(figure, "Average CPU");
  assert.equal(await figure.locator(".transport [role=status]").textContent(), "");
  assert.ok((await queueAt(figure, 199)) > late + 100);
});

test("lowering the load drains the queue that is there", async () => {
  const page = await open("lessons", { fragment: "#thread/queue", reducedMotion: "reduce" });
  const figure = page.locator("[data-lesson=thread] figure").nth(1);
  const before = await queueAt(figure, 150);
  await figure.getByLabel("Offered load").fill("1");
  assert.ok(Math.abs((await statAfterChange(figure, "Throughput")) - 20) < 2);
  const after = await queueAt(figure, 0);
  assert.ok(before > 80 && Math.abs(after - before) < 10, `the queue jumps from ${before} to ${after}`);
  assert.ok((await queueAt(figure, 200)) < 5);
});

test("each control of the first four lessons responds within 200 ms of CPU time", async (t) => {
  const page = await open("lessons", { reducedMotion: "reduce" });
  await page.exposeFunction("cpuMillis", await cpuClock(page));
  await page.evaluate(() => {
    Worker.prototype.postMessage = () => {}; // The feedback must not depend on the engine.
  });
  const times = [];
  for (const id of ["incident", "tags", "thread", "counter"]) {
    const article = page.locator(`article[data-lesson=${id}]`);
    await article.waitFor();
    for (const [name, millis] of await article.evaluate(timeControls)) {
      assert.notEqual(millis, null, `${id}: ${name} changed nothing`);
      assert.ok(millis > 0 && millis <= 200, `${id}: ${name} took ${millis} ms`);
      times.push(millis);
    }
    await article.locator("[rel=next]").press("Enter");
  }
  assert.ok(times.length > 60, `only ${times.length} controls were found`);
  t.diagnostic(`the slowest control took ${Math.round(Math.max(...times))} ms`);
});

test("the first lesson opens with its task, and the keyboard can skip to it", async () => {
  const page = await open("lessons", { viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" });
  const article = page.locator("[data-lesson=incident]");
  const figure = article.locator("figure").first();
  const task = await article.getByText("Load a cart").boundingBox();
  const caption = await figure.locator(".figure-caption").boundingBox();
  assert.ok(task.y < (await figure.boundingBox()).y && caption.y + caption.height <= 800);
  for (const key of ["Tab", "Enter", "Tab"]) await page.keyboard.press(key);
  assert.equal(await page.locator(":focus").innerText(), "GET cart:1");
  assert.doesNotMatch(await figure.innerText(), /CPU|queue|waiting|primary 1/);

  // The three results can be compared, however quickly the reader clicks.
  const rush = article.locator("figure").nth(3);
  await rush.locator(".send button").evaluateAll((buttons) => buttons.map((button) => button.click()));
  await statAfterChange(rush, "Average CPU");
  const units = (await rush.locator(".sent").allInnerTexts()).map((result) => /[mµ]s/.exec(result)?.[0]);
  assert.deepEqual(units.sort(), ["ms", "µs", "µs"]);
});

/** Opens a lesson with cluster figures, and records its exchanges with the engine. */
async function openClusterLesson(lesson, options = { reducedMotion: "reduce" }) {
  const page = await open("lessons", { fragment: `#${lesson}`, ...options });
  await page.evaluate(recordExchanges);
  return page;
}

const median = (values) => values.toSorted((a, b) => a - b)[values.length >> 1];

/** Returns a function that reads the CPU time that pages and their workers have used since this call, in ms. */
async function rendererCpuClock() {
  const session = await browser.newBrowserCDPSession();
  const renderers = async () =>
    (await session.send("SystemInfo.getProcessInfo")).processInfo.filter(({ type }) => type === "renderer");
  const start = new Map((await renderers()).map(({ id, cpuTime }) => [id, cpuTime]));
  return async () =>
    (await renderers()).reduce((sum, { id, cpuTime }) => sum + 1000 * (cpuTime - (start.get(id) ?? 0)), 0);
}

test("every task of the cluster figures can be solved, and a native engine shows the same", async (t) => {
  const engine = path.join(directory, "engine");
  execFileSync("go", ["build", "-o", engine, "./internal/engine"], { cwd: repository });
  const times = [];
  const page = await openClusterLesson("failover");
  for (const [address, [wrong, hint, steps]] of Object.entries(WALKTHROUGHS)) {
    await page.evaluate((hash) => location.assign(hash), `#${address}`);
    const cluster = new ClusterDriver(page, address);
    const verdictAfter = async (actions) => {
      await cluster.follow(actions);
      await cluster.seek(29);
      return cluster.verdict();
    };
    assert.match(await verdictAfter(wrong), hint, address);
    await cluster.press("Reset");
    await page.evaluate(() => window.exchanges.splice(0));
    assert.doesNotMatch(await verdictAfter(steps.slice(0, -1)), /^Solved/, `${address} is solved too early`);
    assert.match(await verdictAfter(steps.slice(-1)), /^Solved\./, address);

    const exchanges = await page.evaluate(() => window.exchanges.splice(0));
    const cpuMillis = await rendererCpuClock();
    await page.evaluate(() => window.repeatRequest());
    times.push(await cpuMillis());

    const { request, json } = exchanges.find(
      (e) => e.request.figure.cluster?.actions.length === steps.length,
    );
    const cwd = path.join(repository, "scenarios/lessons");
    const native = execFileSync(engine, ["page"], {
      cwd,
      input: JSON.stringify(request),
      encoding: "utf8",
    });
    assert.equal(json, native.trim(), address);
  }
  await reload(page);
  await page.click('nav [href="#failover"]');
  await stepAt(page, "failover/").locator(".solved-before").waitFor();
  assert.equal(await page.locator(".solved-before").count(), Object.keys(WALKTHROUGHS).length);
  // Each request replays at least 30 s of the run, and returns a clip of which 3 s are new.
  // A reader's browser also optimizes the engine, which makes it almost twice as fast.
  const millis = median(times);
  t.diagnostic(
    `a clip takes ${millis.toFixed(0)} ms of CPU time, and at most ${Math.max(...times).toFixed(0)} ms`,
  );
  assert.ok(millis > 0 && millis < 3000 / 3, "the engine is less than three times as fast as the clock");
});

test("rewinding a cluster figure, repeating an action or following its link gives the same state", async () => {
  const page = await openClusterLesson("failover", {});
  const cluster = new ClusterDriver(page, "failover/outage");
  const stateAt = async (seconds) => {
    await cluster.seek(seconds);
    return cluster.state();
  };
  await cluster.follow(["1 Kill A", "3 Isolate E"]);
  const [early, late] = [await stateAt(5), await stateAt(12)];
  assert.notDeepEqual(early, late);
  await cluster.seek(28);
  assert.deepEqual(await stateAt(5), early);

  await cluster.follow(["2 Restore A"]); // This replaces the later action.
  assert.notDeepEqual(await stateAt(12), late);
  assert.doesNotMatch(await cluster.figure.getByRole("log").textContent(), /cut off/);
  await cluster.follow(["0.5 Kill B"]);
  await cluster.press("Reset");
  await cluster.follow(["1 Kill A", "3 Isolate E"]);
  assert.deepEqual(await stateAt(12), late);

  await cluster.figure.getByRole("link").click();
  await page.waitForURL(/\?failover-outage=.*#failover\/outage$/);
  await waitUntilReady(page);
  assert.deepEqual(await stateAt(5).then((state) => state.slice(1)), early.slice(1)); // The task is now checked off.

  await page.goto(page.url().replace("kill", "explode"));
  await waitForText(page, "[role=alert]", 'unknown action "explode"');
});

test("the clock of a cluster figure runs by itself, and slows down for a redirect", async (t) => {
  const page = await openClusterLesson("moving", {});
  const cluster = new ClusterDriver(page, "moving/moved");
  await cluster.figure.scrollIntoViewIfNeeded();
  await cluster.figure.locator(".message.heartbeat").first().waitFor();
  await cluster.follow(["4 Hand the slot over"]);
  await cluster.seek(5);
  const { labels, delayMs } = await cluster.figure.evaluate(async (figure) => {
    const start = performance.now();
    figure.querySelector(".commands button").click();
    const seen = { labels: [] };
    while (!figure.querySelector(".log").textContent.includes("second try")) {
      await new Promise(requestAnimationFrame);
      const label = figure.querySelector(".message text")?.textContent;
      if (label) seen.delayMs ??= performance.now() - start;
      if (label && label !== seen.labels.at(-1)) seen.labels.push(label);
    }
    return seen;
  });
  assert.deepEqual(labels, ["GET {cart}:0", "MOVED A", "GET {cart}:0", "value"]);
  t.diagnostic(`an action shows after ${delayMs.toFixed(0)} ms`);
});

test("a cluster figure shows one node's view, steps through events, and demonstrates its solution", async () => {
  const page = await openClusterLesson("failover");
  const cluster = new ClusterDriver(page, "failover/election");
  await cluster.figure.scrollIntoViewIfNeeded();
  await page.waitForTimeout(300);
  assert.equal(
    await cluster.figure.locator(".time").textContent(),
    "0.0 s",
    "it plays despite reduced motion",
  );

  await cluster.follow(["1 Isolate A"]);
  await cluster.seek(1.1);
  await cluster.press("Next event");
  assert.match(await cluster.figure.locator(".log p").last().textContent(), /flags (it|A) PFAIL/);
  await cluster.seek(15);
  const nodeD = cluster.figure.getByRole("group", { name: "Node D" });
  assert.match(await nodeD.textContent(), /D primary.*epoch 7/);
  await cluster.press("A primary");
  assert.match(await nodeD.textContent(), /D replica.*PFAIL, says A/);
  assert.match(await cluster.figure.locator("pre").textContent(), /\nD \S+ slave,fail\? A /);

  await cluster.press("Leave A's view");
  assert.match(await nodeD.textContent(), /D primary/);

  const prevent = new ClusterDriver(page, "failover/silence");
  await prevent.follow(["1 Isolate A", "12 Restore A"]);
  await prevent.seek(15);
  assert.match(await prevent.verdict(), /^Not solved\./);
  await prevent.seek(2);
  assert.equal(await prevent.verdict(), "");

  await cluster.press("Show me");
  await cluster.seek(20);
  assert.match(await cluster.verdict(), /^Done\./);
  await page.reload();
  await waitUntilReady(page);
  assert.equal(await page.locator(".solved-before").count(), 0, "watching the solution counts as solving");

  await cluster.press("Show me");
  await cluster.follow(["0.5 Kill B", "12 Restore B"]);
  await cluster.seek(20);
  assert.match(await cluster.verdict(), /^Solved\./);
});

test("the next event is not taken from a run that the reader has just replaced", async () => {
  const page = await openClusterLesson("failover");
  const cluster = new ClusterDriver(page, "failover/election");
  const time = await cluster.figure.evaluate((figure) => {
    const buttons = [...figure.querySelectorAll("button")];
    // The engine cannot answer between these two clicks.
    for (const label of ["Show me", "›"]) buttons.find(({ textContent }) => textContent === label).click();
    return figure.querySelector(".time").textContent;
  });
  assert.equal(time, "0.0 s");
});

test("the playground replays the reader's actions with another node timeout, and so does its link", async () => {
  const page = await openClusterLesson("playground");
  const cluster = new ClusterDriver(page, "playground/");
  const hasFailedOver = async () => {
    await cluster.seek(5);
    return /D wins/.test(await cluster.figure.getByRole("log").textContent());
  };
  await cluster.follow(["1 Kill A"]);
  assert.equal(await hasFailedOver(), false);
  await cluster.press("1 s");
  assert.equal(await hasFailedOver(), true);
  await cluster.figure.getByRole("link").click();
  await page.waitForURL(/options=.*#playground$/);
  await waitUntilReady(page);
  assert.equal(await hasFailedOver(), true);
});

test("a figure fills the screen, with larger text and with its links between the same nodes", async () => {
  const viewport = { width: 1920, height: 1080 };
  const page = await open("lessons", { fragment: "#failover/election", reducedMotion: "reduce", viewport });
  const { figure } = new ClusterDriver(page, "failover/election");
  const box = (selector) => figure.locator(selector).first().boundingBox();
  const small = await box(".title b");
  await figure.getByRole("button", { name: "Full screen" }).click();
  await figure.getByRole("button", { name: "Leave full screen" }).waitFor();
  const [whole, name, node, link] = [
    await box(":scope"),
    await box(".title b"),
    await box(".node"),
    await box(".link"),
  ];
  assert.ok(whole.width > 0.95 * viewport.width && whole.y + whole.height <= viewport.height);
  assert.ok(name.height > 1.5 * small.height, `the name grows from ${small.height} to ${name.height} px`);
  assert.ok(Math.abs(link.x + link.width / 2 - (node.x + node.width / 2)) < 4);
  await figure.getByRole("button", { name: "Leave full screen" }).click();
  await figure.getByRole("button", { name: "Full screen", exact: true }).waitFor();
  assert.equal((await box(".title b")).height, small.height);
});

test("the reader can fix hot slots by adding a primary and moving them", async () => {
  const page = await open("lessons", {
    fragment: "#slots",
    reducedMotion: "reduce",
    viewport: { width: 390, height: 800 },
    hasTouch: true,
  });
  const [first, second] = await page.locator("[data-lesson=slots] figure").all();
  const slot = (name) => first.getByRole("button", { name: `${name} slot` });
  const column = (primary) => first.locator(".column").nth(primary);
  let wasSolved = false;
  const expectBoard = async (want, isSolved) => {
    const cpu = await statAfterChange(first, "Busiest");
    assert.ok(isSolved ? cpu < 70 : cpu > 95, `${cpu}% CPU with ${want}`);
    assert.equal(
      await first.locator(".feedback[role=status] b").innerText(),
      isSolved ? "Solved." : wasSolved ? "Solved earlier, but not now." : "Not solved yet.",
    );
    wasSolved ||= isSolved;
    const stacks = await first.locator(".stack").allInnerTexts();
    assert.deepEqual(
      stacks.map((stack) => stack.match(/acme|globex|initech/g)?.join(" ") ?? ""),
      want,
    );
  };

  const colors = (selector, property) =>
    first.locator(selector).evaluateAll((all, name) => all.map((e) => getComputedStyle(e)[name]), property);
  const slotColors = new Set(await colors("button.block", "backgroundColor"));
  assert.equal(slotColors.size, 3);
  assert.deepEqual(new Set(await colors(".picture > div .marker[class*=tenant]", "fill")), slotColors);
  const [small, large] = [
    await slot("acme").boundingBox(),
    await second.locator("button.block").boundingBox(),
  ];
  assert.ok(Math.abs(large.height / small.height - 140 / 50) < 0.15);

  await first.getByRole("button", { name: "Rebalance" }).click();
  assert.match(await first.innerText(), /No rebalancing needed/);
  await first.getByRole("button", { name: "Add a primary" }).click();
  await expectBoard(["", "acme globex initech", ""], false);
  await slot("acme").dragTo(column(0));
  await expectBoard(["acme", "globex initech", ""], false);
  await slot("globex").tap();
  await column(2).tap();
  await expectBoard(["acme", "initech", "globex"], true);
  await slot("acme").press("ArrowRight");
  await expectBoard(["", "acme initech", "globex"], false);
  await page.keyboard.press("ArrowLeft"); // The slot has kept the focus.
  await expectBoard(["acme", "initech", "globex"], true);
  await first.getByRole("button", { name: "Remove a primary" }).click();
  await expectBoard(["acme", "globex initech"], false);

  // A recorded option keeps the reader's other changes.
  await second.getByLabel("Load from acme").fill("3");
  await second.getByRole("button", { name: "{acme:order:N}" }).click();
  assert.ok((await statAfterChange(second, "Busiest")) < 50);
  await answer(second, ["Load from acme = 13"]);

  await page.locator("[data-lesson=slots] [data-correct]").click();
  await reload(page);
  assert.deepEqual(await finishedLessons(page), ["#slots"]);
  assert.match(await first.innerText(), /Solved earlier/);
});

test("a lesson's figure still fits on the screen when its live controls have made it grow", async () => {
  const page = await open("lessons", { reducedMotion: "reduce" });
  const problems = [];
  for (const { id, figures } of contentOf(readFileSync(pageFile("lessons"), "utf8"))) {
    const growing = [...figures.keys()].filter(
      (i) => figures[i].live?.max_added || figures[i].live?.send?.length > 1,
    );
    if (growing.length === 0) continue;
    await page.evaluate((hash) => location.assign(hash), `#${id}`);
    const article = page.locator(`[data-lesson=${id}]`);
    await article.waitFor();
    // Set the sliders to their maximum, add all primaries, and send every key.
    await article.evaluate((element) => {
      for (const slider of element.querySelectorAll(".slider input")) {
        slider.value = slider.max;
        slider.dispatchEvent(new Event("input"));
      }
      for (const add of element.querySelectorAll(".live .row button:first-child"))
        while (add.ariaDisabled !== "true") add.click();
      for (const send of element.querySelectorAll(".send button")) send.click();
    });
    await article.locator("[aria-busy=true]").first().waitFor({ state: "detached" });
    for (const size of SCREENS) {
      await page.setViewportSize(size);
      await page.evaluate(() => new Promise(requestAnimationFrame)); // Figures are redrawn in that frame.
      for (const i of growing) {
        const { height } = await article.locator("figure").nth(i).boundingBox();
        if (height > size.height)
          problems.push(`${id}: figure ${i} is ${height} px tall at ${size.width} px`);
      }
    }
  }
  assert.deepEqual(problems, []);
});

test("a lesson can be finished with only a keyboard, and nothing moves if motion is reduced", async () => {
  const page = await open("lessons", { fragment: "#slots", reducedMotion: "reduce" });
  const [first, second] = await page.locator("[data-lesson=slots] figure").all();
  /** Moves the focus to an element with Tab or Shift+Tab, and presses keys there. */
  const pressAt = async (locator, ...keys) => {
    const nextKey = (target) =>
      target !== document.activeElement &&
      (target.compareDocumentPosition(document.activeElement) & Node.DOCUMENT_POSITION_FOLLOWING
        ? "Shift+Tab"
        : "Tab");
    for (let i = 0; i <= 60; i++) {
      const key = await locator.evaluate(nextKey);
      if (!key) break;
      assert.ok(i < 60, `the keyboard cannot reach ${locator}`);
      await page.keyboard.press(key);
    }
    for (const key of keys) await page.keyboard.press(key);
  };
  await pressAt(page.locator("#skip"), "Enter");
  await pressAt(first.getByLabel("Add a primary"), "Enter");
  await pressAt(first.locator("[id$=slot-acme]"), "ArrowLeft");
  await pressAt(first.locator("[id$=slot-globex]"), "Space");
  await pressAt(first.locator("[id$=primary-2]"), "Enter");
  await first.getByText("Solved.", { exact: true }).waitFor();
  assert.equal(await first.locator(".toggle").innerText(), "Play");
  await pressAt(second.getByRole("button", { name: "{acme:order:N}" }), "Enter");
  await second.getByText("Solved.", { exact: true }).waitFor();
  await pressAt(page.locator("[data-lesson=slots] [data-correct]"), "Space");
  assert.deepEqual(await finishedLessons(page), ["#slots"]);
});

test("moving a slot shows the loads at once, and does not restart the lesson's animation", async () => {
  const page = await open("lessons", { fragment: "#slots" });
  const figure = page.locator("[data-lesson=slots] figure").first();
  const time = figure.getByLabel("Simulated time");
  await time.fill("120");
  const labels = await figure.evaluate((element) => {
    element.querySelector(".row button").click();
    element
      .querySelector("[id$=slot-acme]")
      .dispatchEvent(new KeyboardEvent("keydown", { key: "ArrowRight" }));
    return [...element.querySelectorAll(".column > button")].map(({ textContent }) => textContent);
  });
  assert.match(labels.join(), /^primary 0 1\dk.*primary 1 1[01]\dk.*primary 2 [45]\dk/);
  await statAfterChange(figure, "Busiest");
  assert.deepEqual([await time.inputValue(), await figure.locator(".toggle").innerText()], ["120", "Play"]);

  // An animation that has stopped at the end of an overload plays again once the overload is gone.
  await time.fill("199");
  await figure.locator(".toggle").click();
  await figure.getByRole("button", { name: "Continue" }).waitFor();
  await figure.locator("[id$=slot-globex]").press("ArrowLeft");
  await figure.getByRole("button", { name: "Pause" }).waitFor();
});

test("a lesson's redirects and resent requests differ in color", async () => {
  const page = await open("lessons", { fragment: "#retries", reducedMotion: "reduce" });
  const colors = await page
    .locator("[data-lesson=retries] .key .marker")
    .first()
    .evaluate((marker) =>
      ["ASK", "MOVED", "resent", "read", "write", "replication"].map((kind) => {
        marker.setAttribute("class", `marker ${kind}`);
        return getComputedStyle(marker).fill;
      }),
    );
  assert.equal(new Set(colors).size, colors.length);
});

test("each live figure of a lesson says so if the browser cannot run the simulator", async () => {
  const obstacles = {
    "no WebAssembly": () => delete window.WebAssembly,
    "a worker that fails": () => {
      Worker.prototype.postMessage = function () {
        setTimeout(() => this.dispatchEvent(new Event("error")));
      };
    },
  };
  const page = await open("lessons", { fragment: "#thread", reducedMotion: "reduce" });
  for (const [name, obstacle] of Object.entries(obstacles).reverse()) {
    await page.addInitScript(obstacle);
    await reload(page);
    await page.getByRole("alert").first().waitFor();
    const notices = await page
      .locator("[data-lesson=thread] figure")
      .evaluateAll((figures) =>
        figures.map((figure) => /cannot start.*WebAssembly/.test(figure.previousElementSibling.textContent)),
      );
    assert.deepEqual(notices, [false, true, false, true], name);
    assert.equal(await page.locator(".slider:not([inert] *)").count(), 0, name);
  }
  const last = page.locator("[data-lesson=thread] figure").last();
  await last.getByRole("button", { name: "2", exact: true }).click(); // Recorded options still work.
  assert.match(await last.innerText(), /primary 1/);
  await page.click("#course-report");
  await waitForText(page, "#report-banner", "cannot start");
});

test("a link to an unknown lesson, step or report shows the beginning and says so", async () => {
  const page = await open("lessons", { fragment: "#report=nope", reducedMotion: "reduce" });
  for (const [fragment, lesson, isBad] of [
    ["#report=nope", "incident", true],
    ["#counter/split", "counter", false],
    ["#counter/2", "counter", true],
    ["#counter/%", "counter", true],
    ["#nope/2", "incident", true],
  ]) {
    await page.evaluate((hash) => location.assign(hash), fragment);
    await page.locator(`[data-lesson=${lesson}]`).waitFor();
    assert.equal(await page.isVisible("#bad-link"), isBad, fragment);
  }
});

test("a lesson links to its full report and back", async () => {
  const page = await open("lessons", { fragment: "#stale", reducedMotion: "reduce" });
  await page.click("#course-report");
  await waitForText(page, "#title", "Replicas serve half of the reads");
  await page.selectOption("#strategy-menu", "any-replica");
  assert.match(page.url(), /#report=stale&strategy=any-replica/);
  await page.click("#report-banner a");
  await page.locator("[data-lesson=stale] figure svg").first().waitFor();
});

test("a pass in doubt is marked in the table", async () => {
  const page = await open("doubt");
  assert.match((await page.locator("td.outcome").allTextContents()).join(), /✓\? in doubt/);
});
