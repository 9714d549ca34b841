// Entry point of the web worker that hosts the engine. page.go appends Go's wasm_exec.js, which
// defines the class Go.

import { MemoryFS } from "./memory-fs.js";

// Go's os package calls the global fs object for all file access.
const fs = new MemoryFS();
globalThis.fs = fs;

// The engine calls onEngineReady with its request handler once it has started.
const engineReady = new Promise((resolve) => {
  globalThis.onEngineReady = resolve;
});

// Turn rejected promises into error events. Otherwise the page would wait forever for a response.
self.onunhandledrejection = ({ reason }) => reportError(reason);

const PROGRESS_INTERVAL_MS = 100;
const claims = []; // The callback of each claim, by its ID.
let hasPeers;
let lastProgress = 0;

/** The engine's link to the other workers that have got the same request. See playground/run-queue.js. */
const peers = {
  claim: (key, reply) => postMessage({ claim: { key, id: claims.push(reply) - 1 } }),
  finish: (key, entry) => postMessage({ finish: { key, entry } }),
  advance(share) {
    if (performance.now() - lastProgress < PROGRESS_INTERVAL_MS) return;
    lastProgress = performance.now();
    postMessage({ advance: { share } });
  },
};

/** Calls listener with the size of the engine's memory whenever it grows, even while the engine is busy. */
function onMemoryGrowth(go, listener) {
  const { gojs } = go.importObject;
  const resetView = gojs["runtime.resetMemoryDataView"];
  gojs["runtime.resetMemoryDataView"] = (stackPointer) => {
    resetView(stackPointer);
    listener(go.mem.byteLength);
  };
}

// The first message carries the compiled module, and each later one a request or the reply to a claim.
self.onmessage = async ({ data }) => {
  if (data.module) {
    const go = new globalThis.Go();
    globalThis.process.cwd = () => "/"; // wasm_exec.js does not implement this in browsers.
    onMemoryGrowth(go, (bytes) => hasPeers && postMessage({ bytes }));
    const instance = await WebAssembly.instantiate(data.module, go.importObject);
    await go.run(instance);
    throw new Error("the engine exited");
  }
  if (data.reply) return claims[data.reply.id](data.reply.entry);
  hasPeers = data.hasPeers;
  const handleRequest = await engineReady;
  fs.load(data.files);
  const start = performance.now();
  handleRequest(
    JSON.stringify(data.request),
    (json) => postMessage({ json, elapsedMs: performance.now() - start }),
    hasPeers && peers,
  );
};
