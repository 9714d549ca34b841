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

// The first message carries the compiled module, and each later one carries a request.
self.onmessage = async ({ data }) => {
  if (data.module) {
    const go = new globalThis.Go();
    globalThis.process.cwd = () => "/"; // wasm_exec.js does not implement this in browsers.
    await go.run(await WebAssembly.instantiate(data.module, go.importObject));
    throw new Error("the engine exited");
  }
  const handleRequest = await engineReady;
  fs.load(data.files);
  const start = performance.now();
  handleRequest(JSON.stringify(data.request), (json) =>
    postMessage({ json, elapsedMs: performance.now() - start }),
  );
};
