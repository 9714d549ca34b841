import { byId, el, setChildren } from "../dom.js";
import { compressText, decompressText } from "../encoding.js";
import { CANNOT_SIMULATE, Engine } from "../engine.js";
import { formatSeconds } from "../format.js";
import {
  copyLink,
  describeSize,
  MAX_UNASKED_BYTES,
  MAX_UNASKED_SECONDS,
  needsConsent,
  planWork,
  scenarioFragment,
} from "../link.js";
import { ReportPage } from "../report-page.js";
import { truncate } from "../util.js";
import { listDrafts, saveDraft } from "./drafts.js";
import { Editor } from "./editor.js";
import { download, fileName, filesOf } from "./files.js";
import { Settings } from "./settings.js";
import { WorkerPool } from "./worker-pool.js";

const CHECK_DELAY_MS = 400;
const MAX_LINK_BYTES = 1 << 20; // More than the loader accepts, so that it is the one to explain its limit.
// A run that nobody asked for is stopped at twice the limits for its estimate.
const WATCHED_MS = 2 * 1000 * MAX_UNASKED_SECONDS;
const WATCHED_BYTES = 2 * MAX_UNASKED_BYTES;

/** The playground. It shows a result only while the editor holds the text that produced it. */
export class Playground {
  #content;
  #scenarios;
  #editor;
  #checker = new Engine({ interruptible: true });
  #pool = new WorkerPool();
  #report; // The ReportPage, once there has been a result.

  #draft; // {id, text} of the draft that edits go to, as this tab last saw it.
  #hasUnsavedEdits = false; // Only if the browser's storage is blocked or full.
  #menuValue; // The entry of the menu that the text is, if any.
  #latestCheck; // {text, response}, where response is a promise.
  #checkTimer;
  #running; // The AbortController of the run in progress.
  #result; // {text, content, seconds} of the latest run that finished.

  /** content is a page.Playground. */
  constructor(content) {
    this.#content = content;
    this.#scenarios = content.groups.flatMap(({ scenarios }) => scenarios);
    this.#editor = new Editor(new Settings(content.schema, content.help), () => this.#onEdit());
    byId("static-notice").hidden = true;
    byId("command-label").textContent = "To reproduce this report, download the scenario, and run:";
    byId("open").onchange = ({ target }) => this.#openFromMenu(target.value);
    byId("run").onclick = () => this.#run({ isAsked: true });
    byId("stop").onclick = () => this.#running && this.#interrupt("Stopped.");
    byId("copy-link").onclick = async () => {
      await this.#saveToURL();
      await copyLink(byId("copy-link"));
    };
    byId("download-scenario").onclick = () => {
      for (const [name, contents] of Object.entries(this.#files(this.#editor.text))) download(name, contents);
    };
    byId("download-report").onclick = () => this.#downloadReport();
    addEventListener("keydown", (event) => {
      if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) this.#run({ isAsked: true });
    });
    addEventListener("hashchange", () => this.openFromURL());
    addEventListener("beforeunload", (event) => this.#hasUnsavedEdits && event.preventDefault());
  }

  /** Opens the scenario that the URL holds or names. Otherwise, it opens this tab's draft or the latest one. */
  async openFromURL() {
    if (!this.#mayDiscardText()) return history.replaceState(null, "", location.pathname);
    const { hash } = location;
    const params = new URLSearchParams(hash.slice(1));
    const drafts = listDrafts();
    if (params.size === 0) {
      const draft = drafts.find(({ id }) => id === history.state?.draftId) ?? drafts[0];
      return this.#open(draft ?? this.#scenario(this.#content.first));
    }
    const text = params.has("scenario")
      ? await decompressText(params.get("scenario"), MAX_LINK_BYTES).catch(() => undefined)
      : this.#scenario(params.get("example"))?.text;
    if (location.hash !== hash) return; // Another link has been opened meanwhile.
    if (text === undefined) {
      this.#load({ text: "" });
      setStatus("This link is incomplete or damaged. Ask for it again, or choose a scenario from the menu.");
    } else {
      this.#open([...this.#scenarios, ...drafts].find((known) => known.text === text) ?? { text });
    }
    revealOutput();
  }

  #scenario(name) {
    return this.#scenarios.find((scenario) => scenario.name === name);
  }

  #files(text) {
    return filesOf(text, this.#content.recordings);
  }

  /** Reports whether another text may replace the editor's. It asks if edits would be lost. */
  #mayDiscardText() {
    return !this.#hasUnsavedEdits || confirm("The browser could not save your changes. Discard them?");
  }

  #openFromMenu(value) {
    if (!this.#mayDiscardText()) return this.#renderMenu();
    const draft = listDrafts().find(({ id }) => id === value);
    const source = draft ?? this.#scenario(value);
    if (!source) return this.#renderMenu(); // Another tab has deleted the draft.
    history.replaceState({ draftId: draft?.id }, "", draft ? location.pathname : `#example=${value}`);
    this.#open(source);
  }

  /** Loads a source and runs it, unless it is large. */
  #open(source) {
    this.#load(source);
    this.#run({ isAsked: false });
  }

  /** Puts a source into the editor: a draft {id, text}, a built-in scenario {name, text}, or a link's {text}. */
  #load({ id, name, text }) {
    this.#stop();
    this.#draft = { id, text };
    this.#hasUnsavedEdits = false;
    this.#menuValue = id ?? name;
    this.#result = undefined;
    this.#editor.open(text);
    this.#renderMenu();
    this.#renderResult();
  }

  #renderMenu() {
    const option = (value, label) => el("option", { value, selected: value === this.#menuValue }, label);
    const drafts = listDrafts().map(({ id, text, savedAt }) => option(id, describeDraft(text, savedAt)));
    setChildren(
      byId("open"),
      !this.#menuValue && el("option", { selected: true, disabled: true }, "Open a scenario…"),
      drafts.length > 0 && el("optgroup", { label: "Your drafts" }, drafts),
      this.#content.groups.map(({ label, scenarios }) =>
        el(
          "optgroup",
          { label },
          scenarios.map(({ name }) => option(name, name)),
        ),
      ),
    );
  }

  #onEdit() {
    if (this.#running) this.#stop(); // Its result would not be shown.
    const { text } = this.#editor;
    const id = saveDraft(this.#draft, text);
    this.#draft = { id, text };
    this.#menuValue = id;
    this.#hasUnsavedEdits = !id;
    if (location.hash || history.state?.draftId !== id)
      history.replaceState({ draftId: id }, "", location.pathname);
    this.#renderMenu();
    this.#renderResult();
    clearTimeout(this.#checkTimer);
    this.#checkTimer = setTimeout(() => this.#check(this.#editor.text), CHECK_DELAY_MS);
  }

  async #saveToURL() {
    const { text } = this.#editor;
    const fragment = await scenarioFragment(text);
    if (text === this.#editor.text) history.replaceState(null, "", fragment);
  }

  /** Loads text in the engine, and shows its problems. Resolves to the response, or to undefined if superseded. */
  async #check(text) {
    if (this.#latestCheck?.text !== text) {
      const request = { file: fileName(text), check: true };
      const response = this.#checker
        .run(request, this.#files(text))
        .catch(() => ({ error: CANNOT_SIMULATE }));
      this.#latestCheck = { text, response };
    }
    const response = await this.#latestCheck.response;
    if (response && text === this.#editor.text) this.#editor.showProblems(response);
    return response;
  }

  /** Ends the run in progress, if there is one. */
  #stop(...status) {
    this.#running?.abort();
    this.#running = undefined;
    byId("stop").ariaDisabled = true;
    byId("progress").hidden = true;
    setStatus(status);
  }

  /** Is like #stop, but also ends a check, which can take long too. */
  #interrupt(...status) {
    this.#stop(status);
    this.#checker.cancel();
    this.#latestCheck = undefined;
  }

  /** Stops the run in progress, and offers to run it regardless of its size. */
  #askToRun(reason) {
    const consent = button("Run anyway", () => this.#run({ isAsked: true }));
    this.#interrupt(reason, consent);
  }

  /** Runs the text in the editor. Unless the reader has asked for that, it does not take long or use much memory. */
  async #run({ isAsked }) {
    this.#stop("Simulating in your browser…");
    this.#running = new AbortController();
    const { signal } = this.#running;
    const { text } = this.#editor;
    this.#result = undefined;
    this.#renderResult();
    byId("stop").ariaDisabled = false;
    showProgress({});
    if (isAsked) this.#saveToURL();

    // A scenario may defeat the estimate, as with a storm of retries. The built-in ones do not.
    const isWatched = !isAsked && !this.#scenarios.some((scenario) => scenario.text === text);
    if (isWatched) {
      const timer = setTimeout(
        () => this.#askToRun("Stopped: the run took longer than expected."),
        WATCHED_MS,
      );
      signal.addEventListener("abort", () => clearTimeout(timer));
    }

    const checked = await this.#check(text);
    if (signal.aborted) return;
    if (checked.error) {
      this.#stop(
        checked.problems ? "The scenario has errors. They are listed below the editor." : checked.error,
      );
      byId("problems").scrollIntoView({ block: "nearest" });
    } else if (!isAsked && needsConsent(checked.size)) {
      this.#askToRun(describeSize(checked.size));
    } else {
      if (isAsked) revealOutput();
      await this.#simulate(text, checked.size, signal, isWatched ? WATCHED_BYTES : Infinity);
    }
  }

  /** Simulates a valid scenario of the given runner.Size, and shows its result. */
  async #simulate(text, size, signal, maxBytes) {
    const start = performance.now();
    const response = await this.#pool.run({ file: fileName(text), record: true }, this.#files(text), {
      workers: planWork(size).workers,
      signal,
      onProgress: showProgress,
      onMemory: (bytes) => {
        if (bytes > maxBytes) this.#askToRun("Stopped: the run needed more memory than expected.");
      },
    });
    if (signal.aborted) return;
    if (response.error) return this.#stop(el("span", { class: "warning" }, response.error));
    this.#stop();
    this.#result = { text, content: response.content, seconds: (performance.now() - start) / 1000 };
    this.#renderResult();
  }

  /** Shows the result if it is that of the text in the editor, and hides it otherwise. */
  #renderResult() {
    const result = this.#result;
    const isCurrent = result?.text === this.#editor.text;
    const wasHidden = byId("page").hidden;
    byId("page").hidden = !isCurrent;
    byId("download-report").ariaDisabled = !isCurrent;
    if (isCurrent && wasHidden) {
      if (this.#report) this.#report.load(result.content);
      else this.#report = new ReportPage(result.content, { hasWhatIf: false });
      setStatus(`Simulated in ${formatSeconds(Number(result.seconds.toPrecision(2)))}.`);
    }
    if (isCurrent) return;
    document.title = "Playground · hotslot";
    if (this.#running) return;
    setStatus(
      result ? "The scenario has changed since the last run." : "Run the scenario to see its result.",
      button("Run", () => this.#run({ isAsked: true })),
      result && button("Undo the changes", () => this.#editor.replace(result.text)),
    );
  }

  async #downloadReport() {
    if (byId("page").hidden) return;
    const { text, content } = this.#result;
    const html = this.#content.around_content.join(await compressText(JSON.stringify(content)));
    download(fileName(text).replace(/toml$/, "html"), html);
  }
}

/** Returns a button for the status line. It leaves the focus on the result, since the button itself goes away. */
function button(label, action) {
  const onclick = () => {
    byId("output").focus({ preventScroll: true });
    action();
  };
  return el("button", { type: "button", onclick }, label);
}

function setStatus(...children) {
  const status = el("span", {}, children);
  // Screen readers announce every replacement, so it must not happen with each key that is typed.
  if (status.textContent !== byId("status").textContent) setChildren(byId("status"), status);
}

/** Shows a RunQueue.progress, or a bar without a value if there is none yet. */
function showProgress({ done, total, share }) {
  const [bar, label] = byId("progress").children;
  byId("progress").hidden = false;
  if (total) bar.value = share;
  else bar.removeAttribute("value");
  label.textContent = total ? `${done} of ${total} runs` : "";
}

/** Scrolls to the start of the result, which is below the editor on a phone. */
function revealOutput() {
  const isBelowEditor = byId("output").offsetTop > byId("actions").offsetHeight + byId("source").offsetHeight;
  if (isBelowEditor) byId("output").scrollIntoView();
  else scrollTo(0, 0);
}

function describeDraft(text, savedAt) {
  const title = /^title\s*=\s*["'](.+)["']/m.exec(text)?.[1] ?? "Untitled";
  const time = new Date(savedAt).toLocaleString(undefined, { dateStyle: "short", timeStyle: "short" });
  return `${truncate(title, 50)} (${time})`;
}
