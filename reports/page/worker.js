'use strict';
// This worker runs the command simulate, which it gets compiled. The command finds its files in memory: Go's script asks
// this object, which answers as Node's fs does.
const files = new Map(), opened = new Map();

const failure = code => Object.assign(new Error(code), {code});
const statOf = (size, mode = 0o100444) => ({dev: 0, ino: 0, mode, nlink: 1, uid: 0, gid: 0, rdev: 0, size, blksize: 4096, blocks: 0, atimeMs: 0, mtimeMs: 0, ctimeMs: 0, isDirectory: () => false});
const none = (...words) => words.at(-1)(failure('ENOSYS'));
const isFolder = path => [...files.keys()].some(name => name.startsWith(path + '/'));
const stat = (path, done) => files.has(path) ? done(null, statOf(files.get(path).length)) : isFolder(path) ? done(null, statOf(0, 0o40555)) : done(failure('ENOENT'));

globalThis.fs = {
  constants: {O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_TRUNC: 512, O_APPEND: 1024, O_EXCL: 128, O_DIRECTORY: 65536},
  open(path, flags, mode, done) {
    if (!files.has(path)) return done(failure('ENOENT'));
    const number = 3 + opened.size;
    opened.set(number, {content: files.get(path), at: 0});
    done(null, number);
  },
  read(number, buffer, offset, length, position, done) {
    const file = opened.get(number), from = position ?? file.at, part = file.content.subarray(from, from + length);
    buffer.set(part, offset);
    if (position == null) file.at += part.length;
    done(null, part.length);
  },
  close(number, done) { done(null); },
  fstat: (number, done) => opened.has(number) ? done(null, statOf(opened.get(number).content.length)) : done(failure('EBADF')),
  stat, lstat: stat,
  writeSync(number, buffer) { console.error(new TextDecoder().decode(buffer)); return buffer.length; },
  write(number, buffer, offset, length, position, done) { done(null, this.writeSync(number, buffer)); },
  fsync: (number, done) => done(null),
  chmod: none, chown: none, fchmod: none, fchown: none, ftruncate: none, lchown: none, link: none, mkdir: none, readdir: none, readlink: none, rename: none,
  rmdir: none, symlink: none, truncate: none, unlink: none, utimes: none,
};

let command;
const started = new Promise(done => { globalThis.hotslotReady = simulate => { command = simulate; done(); }; });

onunhandledrejection = ({reason}) => reportError(reason); // or the page would wait for an answer

onmessage = async ({data}) => {
  if (data.module) {
    const go = new Go();
    process.cwd = () => '/'; // which Go's script leaves out
    await go.run(await WebAssembly.instantiate(data.module, go.importObject));
    throw new Error('it has exited');
  }
  await started;
  for (const [name, text] of Object.entries(data.files)) files.set(name, new TextEncoder().encode(text));
  opened.clear();
  const began = performance.now();
  command(data.words, data.smaller, (status, out, notes) => postMessage({status, out, notes, took: performance.now() - began}));
};
