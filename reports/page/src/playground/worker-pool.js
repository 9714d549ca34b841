import { prepareEngine, stopped } from "../engine.js";
import { sum } from "../util.js";
import { RunQueue } from "./run-queue.js";

/** Runs a request in several workers. It keeps the latest runs, so that an edit repeats only those it affects. */
export class WorkerPool {
  #entries = new Map();

  /**
   * Resolves to the engine's response, or to undefined if signal aborts the request. Rejects if the
   * browser cannot compile the engine.
   *
   * onProgress is called with RunQueue.progress, and onMemory with the bytes of memory that the workers use.
   */
  async run(request, files, { workers: count, signal, onProgress, onMemory }) {
    const startWorker = await prepareEngine();
    if (signal.aborted) return undefined;
    const queue = new RunQueue(this.#entries);
    const memory = new Map();
    // New workers, because WebAssembly never gives memory back.
    const workers = Array.from({ length: count }, startWorker);
    const response = await new Promise((resolve) => {
      signal.addEventListener("abort", () => resolve());
      for (const worker of workers) {
        worker.onerror = (event) => resolve(stopped(event));
        worker.onmessage = ({ data: { claim, advance, finish, bytes, json } }) => {
          if (json) return resolve(JSON.parse(json)); // All workers arrive at the same response.
          if (claim) {
            queue.claim(worker, claim.key, (entry) => worker.postMessage({ reply: { id: claim.id, entry } }));
            return;
          }
          if (bytes) {
            memory.set(worker, bytes);
            onMemory(sum([...memory.values()]));
            return;
          }
          if (finish) queue.finish(worker, finish.key, finish.entry);
          else queue.advance(worker, advance.share);
          onProgress(queue.progress);
        };
        worker.postMessage({ request, files, hasPeers: true });
      }
    });
    for (const worker of workers) worker.terminate();
    if (queue.finished.size > 0) this.#entries = queue.finished;
    return response;
  }
}
