// The engine is the command simulate in workers.
const engine = {
  exists: () => byId('worker').textContent !== '',
  arrived: new Promise(done => addEventListener('DOMContentLoaded', done)), // it comes last, so that the answer is drawn before

  // load compiles the command once. It returns what starts a worker with it.
  load() {
    return this.loading ??= this.arrived.then(() => WebAssembly.compileStreaming(unzipped(fromLetters(byId('engine').textContent), 'application/wasm'))).then(module => {
      const script = URL.createObjectURL(new Blob([byId('worker').textContent]));
      return () => {
        const worker = new Worker(script);
        worker.postMessage({module});
        return worker;
      };
    });
  },
};

// A Caller calls the command in a worker of its own. Only the newest call matters: those before it return undefined. A
// patient caller lets a call that has begun come to its end, since the tables that it builds are of use for the next.
class Caller {
  constructor(patient) { this.patient = patient; }

  // run calls the command with some words and files; for a preview, on a run that is so many times smaller.
  async run(words, files, smaller = 1) {
    const call = this.newest = {}, start = await engine.load();
    while (this.busy && this.newest === call) {
      if (!this.patient) this.stop();
      await this.busy;
    }
    if (this.newest !== call) return undefined;
    const worker = this.worker ??= start();
    this.busy = new Promise(end => {
      this.end = end;
      worker.onmessage = ({data}) => end(data);
      worker.onerror = ({message}) => {
        end({notes: `The simulator has stopped (${message}). The run may need more memory than a browser gives: use the command line.`});
        this.stop();
      };
      worker.postMessage({words, files, smaller});
    });
    const answer = await this.busy;
    if (this.worker === worker) this.busy = null;
    return this.newest === call ? answer : undefined;
  }

  // stop ends a call at once.
  stop() {
    if (!this.busy) return;
    this.worker.terminate();
    this.worker = this.busy = null;
    this.end();
  }
}

// quick answers at once, with a preview; thorough simulates all of an experiment; aside does what levers must not end.
const quick = new Caller(true), thorough = new Caller(false), aside = new Caller(false);

// fromLetters returns what ASCII 85 stands for, in which "v" is written for "<".
function fromLetters(text) {
  const bytes = new Uint8Array(text.length + 4 * text.split('z').length);
  let end = 0, group = 0, n = 0;
  const add = letter => {
    group = group * 85 + letter;
    if (++n < 5) return;
    for (let shift = 24; shift >= 0; shift -= 8) bytes[end++] = group >>> shift;
    group = n = 0;
  };
  for (let i = 0; i < text.length; i++) {
    const letter = text.charCodeAt(i);
    if (letter === 122) end += 4; // "z": four zeros
    else add((letter === 118 ? 60 : letter) - 33);
  }
  const lacking = n ? 5 - n : 0;
  for (let i = 0; i < lacking; i++) add(84);
  return bytes.subarray(0, end - lacking);
}
