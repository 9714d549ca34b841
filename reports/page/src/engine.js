// The engine is the simulator compiled to WebAssembly (internal/engine). It runs in web workers
// so that the page stays responsive.

import { byId } from "./dom.js";
import { decodeAscii85, gunzip } from "./encoding.js";

// The engine is the last element in the file, so the report can render before it has been parsed.
const documentParsed = new Promise((resolve) => addEventListener("DOMContentLoaded", resolve));
let compiled;

/** What to tell the reader if the browser cannot download or compile the engine. */
export const CANNOT_SIMULATE =
  "The simulator cannot start. If the connection was interrupted, reload the page. " +
  "Otherwise, allow WebAssembly and web workers for this page, or try another browser.";

/** Reports whether this page includes the engine. */
export const hasEngine = () => byId("worker").textContent !== "";

/** Returns the encoded engine. On the site, pages share one file, whose name changes with its contents. */
async function loadEngine() {
  await documentParsed;
  const { dataset, textContent } = byId("engine");
  return dataset.src ? (await fetch(dataset.src, { cache: "force-cache" })).text() : textContent;
}

/** Compiles the engine and returns a function that starts a worker running it. */
async function compile() {
  const wasm = gunzip(decodeAscii85(await loadEngine()), "application/wasm");
  const module = await WebAssembly.compileStreaming(wasm);
  const scriptURL = URL.createObjectURL(new Blob([byId("worker").textContent]));
  return () => {
    const worker = new Worker(scriptURL);
    worker.postMessage({ module });
    return worker;
  };
}

/**
 * Resolves to a function that starts a worker with the engine. It compiles the engine on first use, and
 * rejects if the browser cannot.
 */
export function prepareEngine() {
  compiled ??= compile();
  return compiled;
}

/** Returns the response for a worker's error event. */
export const stopped = ({ message }) => ({
  error: `The simulator stopped (${message}). The run may need more memory than the browser allows. Try it on the command line.`,
  hasStopped: true,
});

/** Runs requests one at a time in a dedicated worker. A new request supersedes all earlier ones. */
export class Engine {
  #interruptible;
  #worker;
  #latestCall;
  #pendingResponse;
  #resolvePending;

  /**
   * If interruptible is true, a new request terminates the worker that is running the previous
   * one. Otherwise it waits, which preserves the key tables that the worker has cached.
   */
  constructor({ interruptible }) {
    this.#interruptible = interruptible;
  }

  /**
   * Runs a request. files maps the path of each file that the request reads to its contents.
   *
   * Resolves to {args, elapsedMs} plus one of content, stories, view, size or error, or to undefined if
   * the request was canceled or superseded. If the worker fails, resolves to {error, hasStopped: true}.
   * Rejects if the browser cannot compile the engine.
   */
  async run(request, files) {
    const call = Symbol();
    this.#latestCall = call;
    const startWorker = await prepareEngine();
    while (this.#pendingResponse && this.#latestCall === call) {
      if (this.#interruptible) this.cancel();
      await this.#pendingResponse;
    }
    if (this.#latestCall !== call) return undefined;

    this.#worker ??= startWorker();
    const worker = this.#worker;
    this.#pendingResponse = new Promise((resolve) => {
      this.#resolvePending = resolve;
      worker.onmessage = ({ data }) => resolve({ ...JSON.parse(data.json), elapsedMs: data.elapsedMs });
      worker.onerror = (event) => {
        resolve(stopped(event));
        this.cancel();
      };
      worker.postMessage({ request, files });
    });
    const response = await this.#pendingResponse;
    if (this.#worker === worker) this.#pendingResponse = null;
    return this.#latestCall === call ? response : undefined;
  }

  /** Cancels the request in progress, if any, by terminating the worker. */
  cancel() {
    if (!this.#pendingResponse) return;
    this.#worker.terminate();
    this.#worker = null;
    this.#pendingResponse = null;
    this.#resolvePending();
  }
}
