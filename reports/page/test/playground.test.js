import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { contentOf, repository, run } from "./simulate.js";
import { DARK_PHONE, directory, LAPTOP, open, requestedPaths, violationsOf, visit } from "./site.js";

// These tests use the playground in the output of "make site". Run them with "make site-test".

const simulate = process.env.SIMULATE ?? path.join(repository, "simulate");
const downloads = mkdtempSync(path.join(tmpdir(), "hotslot-playground-"));
after(() => rmSync(downloads, { recursive: true }));

const LIMITER = `title = "Our rate limiter"
slo = ["p99 < 100ms"]
seeds = 2
duration = "1s"
warmup = "200ms"
cluster = { primaries = 4, replicas = 0 }
node.costs = { profile = "round-100k", speed = 0.02 }

[workload.limits]
kind = "keys"
keys = "{limit}:%d"
count = 1000
rate = "2800/s"
mix = { incr = 1 }

[strategy.today]
[strategy.narrow-tag]
workload.limits.keys = "{limit:%d}"
`;

const linkTo = (text) => `playground.html#scenario=${gzipSync(text).toString("base64url")}`;
const waitForText = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor();
const waitForResult = (page) => waitForText(page, "#status", "Simulated in");
const editorText = async (page) => (await page.locator(".cm-line").allTextContents()).join("\n");
const hasResult = (page) => page.locator("#page").isVisible();

/** Moves the focus to an element with the Tab key. */
async function tabTo(page, selector, key = "Tab") {
  for (let i = 0; i < 30; i++) {
    if (await page.locator(selector).evaluate((element) => element === document.activeElement)) return;
    await page.keyboard.press(key);
  }
  assert.fail(`the keyboard does not reach ${selector}`);
}

async function press(page, selector, key) {
  await tabTo(page, selector, key);
  await page.keyboard.press("Enter");
}

/** Replaces the text in the editor, which must have the focus. */
async function paste(page, text) {
  await page.keyboard.press("Control+a");
  await page.keyboard.insertText(text);
}

/** Presses a button with the keyboard, and returns the path of the file that it saves. */
async function save(page, selector) {
  const [download] = await Promise.all([page.waitForEvent("download"), page.press(selector, "Enter")]);
  const file = path.join(downloads, download.suggestedFilename());
  await download.saveAs(file);
  return file;
}

/** Checks that the command on the page, run beside the downloaded scenario, gives the downloaded report. */
async function checkAgainstCommand(page) {
  await save(page, "#download-scenario");
  const report = await save(page, "#download-report");
  const command = (await page.textContent("#command")).replace("simulate ", "");
  const native = contentOf(run("sh", ["-c", `"$0" ${command} --format=html --static`, simulate], downloads));
  const inBrowser = contentOf(readFileSync(report, "utf8"));
  const fingerprints = ({ result }) => result.strategies.map(({ fingerprint }) => fingerprint);
  assert.match(fingerprints(native).join(" "), /^[\da-f]{16}\b/);
  assert.deepEqual(fingerprints(inBrowser), fingerprints(native));
  inBrowser.result.scenario.simulator_version = native.result.scenario.simulator_version; // The engine has no version stamp.
  assert.deepEqual(inBrowser, native);
  return report;
}

test("with only a keyboard: edit, correct an error, stop a run, and share the result", async () => {
  const page = await open({ ...LAPTOP, permissions: ["clipboard-read", "clipboard-write"] });
  await press(page, "article .md-button--primary");
  await waitForResult(page);
  assert.match(await page.textContent("#strategies"), /misses.*meets|meets.*misses/);
  assert.deepEqual(await violationsOf(page), []);
  requestedPaths.length = 0;

  await tabTo(page, ".cm-content");
  await paste(page, LIMITER.replace("count =", "cuont =").replace('"1s"', '"1h"'));
  assert.equal(await hasResult(page), false, "the result outlives its scenario");
  await waitForText(page, "#problems", /Line 12.*Did you mean workload\.limits\.count/);
  assert.equal(await page.textContent(".cm-lintRange-error"), "cuont = 1000");
  assert.deepEqual(await violationsOf(page), []);
  await press(page, "#problems button");
  await page.keyboard.press("Control+Delete");
  await page.keyboard.type("count");
  await page.locator("#problems button").waitFor({ state: "detached" });

  await page.keyboard.press("Control+Enter");
  await waitForText(page, "#progress", "0 of 4 runs");
  assert.deepEqual(await violationsOf(page), []);
  await press(page, "#stop", "Shift+Tab");
  await waitForText(page, "#status", "Stopped");
  assert.equal(await hasResult(page), false);

  await tabTo(page, ".cm-content");
  await paste(page, LIMITER);
  await press(page, "#run", "Shift+Tab");
  await waitForResult(page);
  await press(page, "#copy-link");
  await waitForText(page, "#copy-link", "Copied");
  const link = await page.evaluate(() => navigator.clipboard.readText());
  assert.deepEqual(requestedPaths, [], "something has left the browser");

  const recipient = await open(DARK_PHONE, link);
  await waitForResult(recipient);
  assert.equal(await recipient.textContent("#title"), "Our rate limiter");
  assert.equal(await recipient.textContent("#strategies td"), await page.textContent("#strategies td"));
  const { y } = await recipient.locator("#title").boundingBox();
  assert.ok(y > 0 && y < 300, `the result is at ${y} px`);
  assert.equal(await recipient.evaluate(() => document.documentElement.scrollWidth), 360);
  assert.deepEqual(await violationsOf(recipient), []);

  const report = await checkAgainstCommand(recipient);
  assert.doesNotMatch(readFileSync(report, "utf8"), /cm-editor/);
  const saved = await open({ ...LAPTOP, offline: true }, pathToFileURL(report).href);
  await waitForText(saved, "#title", "Our rate limiter");
});

test("a phone shows the trade-offs of each strategy", async () => {
  const page = await open(DARK_PHONE, linkTo(`${LIMITER}cluster.primaries = 6`));
  await waitForResult(page);
  assert.match(await page.innerText("#strategies"), /\+2\smachines/);
});

test("workers share added seeds, a fitted speed and the cases of an unknown input", async () => {
  const scenario = `${LIMITER.replace("seeds = 2", 'seeds = "auto"\nmeasured_cpu = "30%"')
    .replace(", speed = 0.02", "")
    .replace('"2800/s"', '"2k/s"')
    .replace('"1s"', '"200ms"')}
[[basis.inputs]]
name = "keys"
basis = "unknown"
cases = [{ name = "few" }, { name = "many", set = ["workload.limits.count=5000"] }]
`;
  const page = await open(LAPTOP, linkTo(scenario));
  await page.locator("html[data-ready] #run").click();
  await waitForResult(page);
  await checkAgainstCommand(page);
});

test("a large link asks first, and a damaged one says so. Neither shows a result", async () => {
  const page = await open(LAPTOP);
  for (const [link, want] of [
    [linkTo(LIMITER.replace('"1s"', '"1h"')), /may take about \d+ .* of memory.*Run anyway/],
    [linkTo(LIMITER.replace("seeds = 2", "seeds = 10000")), /Run anyway/],
    [linkTo(LIMITER.replace('rate = "2800/s"', "workers = 50").replace('"1s"', '"1h"')), /Run anyway/],
    [
      linkTo(LIMITER.replace("primaries = 4", "primaries = 1000, zones = 1").replace("= 0 }", "= 2 }")),
      /GB.*Run anyway/,
    ],
    [linkTo(LIMITER.replace('rate = "2800/s"', "workers = 5000\npipeline = 4096")), /GB.*Run anyway/],
    [linkTo(LIMITER.replace("kind =", "knid =")), /has errors/],
    [linkTo(LIMITER).slice(0, -30), /incomplete or damaged/],
    [linkTo("#".repeat(5e6)), /incomplete or damaged/],
    ["playground.html#example=__proto__", /incomplete or damaged/],
  ]) {
    await page.goto("about:blank");
    await visit(page, link);
    await page.locator("#progress").waitFor({ state: "hidden" });
    assert.match(await page.textContent("#status"), want);
    assert.equal(await hasResult(page), false);
  }
});

test("a run that nobody asked for stops if it outlasts its estimate", async () => {
  const page = await open(LAPTOP);
  await page.clock.install();
  await visit(page, linkTo(LIMITER.replace('"1s"', '"100s"')));
  await waitForText(page, "#progress", "0 of 4 runs");
  await page.clock.fastForward(31_000);
  await waitForText(page, "#status", /longer than expected.*Run anyway/);
});

test("a run that nobody asked for stops if it needs much memory before its first event", async () => {
  // The estimate leaves out the counters of these caches, which take 2.2 GB.
  const caches = 'client = { processes = 130, cache = { entries = 1_000_000, policy = "tinylfu" } }\n';
  const page = await open(LAPTOP);
  await page.clock.install({ time: 0 });
  await page.clock.pauseAt(3_600_000); // On a busy machine, the time limit would come first.
  await visit(page, linkTo(caches + LIMITER.replace("incr", "get")));
  await waitForText(page, "#status", /expected|Simulated/);
  assert.match(await page.textContent("#status"), /more memory than expected.*Run anyway/);
  assert.equal(await page.textContent("#progress span"), "", "a run has got past its setup");
});

test("Stop ends a check that takes long, and Run starts it again", async () => {
  const page = await open(LAPTOP);
  await page.addInitScript(() => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (message) {
      if (!message.request?.check) return postMessage.call(this, message);
      Worker.prototype.postMessage = postMessage; // Only the first check gets no response.
    };
  });
  const [checker] = await Promise.all([page.waitForEvent("worker"), visit(page, linkTo("# empty"))]);
  await Promise.all([checker.waitForEvent("close", { timeout: 30_000 }), page.click("#stop")]);
  assert.equal(await page.textContent("#status"), "Stopped.");
  await page.click("#run");
  await waitForText(page, "#status", "has errors");
});

test("if the download of the simulator fails, the page suggests a reload", async () => {
  const page = await open(LAPTOP);
  await page.route("**/engine-*", (route) => route.fulfill({ body: "cut off" }), { times: 1 });
  await visit(page, linkTo("# empty"));
  await waitForText(page, "#status", "cannot start");
  assert.match(await page.textContent("#status"), /reload/);
  await page.reload();
  await waitForText(page, "#status", "has errors");
});

test("edits that the browser cannot store are discarded only with consent", async () => {
  const page = await open(LAPTOP, linkTo("# start\n"));
  await waitForText(page, "#editor", "# start");
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new Error("the storage is full");
    };
  });
  await page.locator(".cm-content").press("Control+End");
  await page.keyboard.type("# mine");
  await page.selectOption("#open", "failover"); // Playwright dismisses the dialog.
  assert.equal(await editorText(page), "# start\n# mine");
  await page.evaluate(() => location.assign("#example=failover"));
  await page.waitForFunction(() => location.hash === "");
  assert.equal(await editorText(page), "# start\n# mine");

  page.once("dialog", (dialog) => dialog.accept());
  await page.selectOption("#open", "failover");
  assert.match(await editorText(page), /^title/);
});

test("a draft survives a reload, a link and an example, and undoing an edit brings back the result", async () => {
  const page = await open(LAPTOP, linkTo(LIMITER));
  await waitForResult(page);
  await page.locator(".cm-content").press("Control+End");
  await page.keyboard.type("# mine");
  await page.getByRole("button", { name: "Undo the changes" }).click();
  assert.equal(await hasResult(page), true);
  await page.locator(".cm-content").press("Control+z");
  await page.reload();
  await waitForResult(page);
  assert.equal(await editorText(page), `${LIMITER}# mine`);

  await page.selectOption("#open", "templates/failover");
  await waitForText(page, "#editor", "[event.crash]");
  await page.evaluate((link) => location.assign(link), linkTo("# theirs"));
  await waitForText(page, "#editor", "# theirs");
  await page.locator(".cm-content").press("x");
  await page.selectOption(
    "#open",
    await page.getAttribute("#open option:has-text('Our rate limiter')", "value"),
  );
  assert.equal(await editorText(page), `${LIMITER}# mine`);
});

test("two tabs that edit the same draft lose nothing", async () => {
  const first = await open(LAPTOP, linkTo("# start\n"));
  await first.locator(".cm-content").press("Control+End");
  await first.keyboard.type("# a");
  const second = await first.context().newPage();
  await visit(second, "playground.html");
  await first.keyboard.type("b");
  await second.locator(".cm-content").press("Control+End");
  await second.keyboard.type("c");
  for (const [page, want] of [
    [first, "# start\n# ab"],
    [second, "# start\n# ac"],
  ]) {
    await page.reload();
    await page.locator("html[data-ready]").waitFor();
    assert.equal(await editorText(page), want);
  }
});

test("of two links in quick succession, the second one is opened", async () => {
  const page = await open(LAPTOP, linkTo("# start"));
  await waitForText(page, "#status", "has errors");
  await page.evaluate((link) => {
    addEventListener("hashchange", () => location.assign("#example=failover"), { once: true });
    location.assign(link);
  }, linkTo("# first"));
  await page.locator("#progress:has-text(' runs'), #status:has-text('Run anyway')").waitFor();
  assert.match(await editorText(page), /^title/);
});

test("the editor completes and explains settings", async () => {
  const page = await open(LAPTOP, linkTo(LIMITER));
  await page.locator(".cm-content").press("Control+End");
  const complete = async (typed, option) => {
    await page.keyboard.type(typed);
    await waitForText(page, ".cm-tooltip-autocomplete [aria-selected=true]", option);
    await page.waitForTimeout(100); // The list ignores keys for a moment after it opens.
    await page.keyboard.press("Enter");
  };
  await complete("clie", "client");
  await complete(".libr", "library");
  await complete(' = "iore', "ioredis");
  await waitForText(page, "#setting-help", /^client\.library: /);
  const address = await page.getAttribute("#setting-help a", "href");
  await complete("\nworkl", "workload");
  await complete(".", "limits");
  await page.keyboard.type(".");
  await waitForText(page, ".cm-tooltip-autocomplete", "popularity");
  assert.deepEqual(await violationsOf(page), []);
  await page.keyboard.type("consum"); // Only a queue has consumers.
  await page.locator(".cm-completionLabel", { hasText: /^consumers$/ }).waitFor({ state: "detached" });
  assert.match(await editorText(page), /\nclient\.library = "ioredis"\nworkload\.limits\.consum$/);

  await visit(page, address);
  assert.match(await page.textContent("tr:has(:target)"), /library/);
});

test("an example that replays a recording is valid, and so are the scenarios that the docs link to", async () => {
  const page = await open(LAPTOP);
  const pages = readdirSync(directory, { recursive: true }).filter((name) =>
    /^(docs|index).*html$/.test(name),
  );
  const links = pages.flatMap(
    (name) =>
      readFileSync(path.join(directory, name), "utf8").match(/playground\.html#scenario=[\w-]+/g) ?? [],
  );
  assert.ok(links.length >= 5, `the docs have ${links.length} links`);
  for (const link of ["playground.html#example=flash-sale", links[0], links.at(-1)]) {
    await page.goto("about:blank");
    await visit(page, link);
    await page.locator("#progress:has-text(' runs'), #status:has-text('Run anyway')").waitFor();
  }
});
