const FILE_MODE = 0o100444;
const DIRECTORY_MODE = 0o40555;
const FIRST_DESCRIPTOR = 3; // 0 to 2 are the standard streams.
const UNSUPPORTED =
  "chmod chown fchmod fchown ftruncate lchown link mkdir readdir readlink rename rmdir symlink truncate unlink utimes";

const systemError = (code) => Object.assign(new Error(code), { code });

function fileInfo(size, mode) {
  const unused = "dev ino uid gid rdev blocks atimeMs mtimeMs ctimeMs".split(" ").map((field) => [field, 0]);
  return {
    ...Object.fromEntries(unused),
    size,
    mode,
    nlink: 1,
    blksize: 4096,
    isDirectory: () => mode === DIRECTORY_MODE,
  };
}

/** A read-only, in-memory implementation of the parts of Node's fs API that Go's wasm port uses. */
export class MemoryFS {
  constants = {
    O_WRONLY: 1,
    O_RDWR: 2,
    O_CREAT: 64,
    O_EXCL: 128,
    O_TRUNC: 512,
    O_APPEND: 1024,
    O_DIRECTORY: 65536,
  };
  #files = new Map();
  #openFiles = new Map();

  constructor() {
    for (const name of UNSUPPORTED.split(" ")) this[name] = (...args) => args.at(-1)(systemError("ENOSYS"));
  }

  /** Replaces all files and closes any that are open. files maps paths to text. */
  load(files) {
    this.#files = new Map(
      Object.entries(files).map(([path, text]) => [path, new TextEncoder().encode(text)]),
    );
    this.#openFiles.clear();
  }

  open(path, _flags, _mode, callback) {
    if (!this.#files.has(path)) return callback(systemError("ENOENT"));
    const fd = FIRST_DESCRIPTOR + this.#openFiles.size;
    this.#openFiles.set(fd, { bytes: this.#files.get(path), position: 0 });
    callback(null, fd);
  }

  read(fd, buffer, offset, length, position, callback) {
    const file = this.#openFiles.get(fd);
    const start = position ?? file.position;
    const chunk = file.bytes.subarray(start, start + length);
    buffer.set(chunk, offset);
    if (position == null) file.position += chunk.length;
    callback(null, chunk.length);
  }

  close(_fd, callback) {
    callback(null);
  }

  stat(path, callback) {
    if (this.#files.has(path)) return callback(null, fileInfo(this.#files.get(path).length, FILE_MODE));
    const isDirectory = [...this.#files.keys()].some((name) => name.startsWith(`${path}/`));
    if (isDirectory) return callback(null, fileInfo(0, DIRECTORY_MODE));
    callback(systemError("ENOENT"));
  }

  lstat(path, callback) {
    this.stat(path, callback);
  }

  fstat(fd, callback) {
    if (!this.#openFiles.has(fd)) return callback(systemError("EBADF"));
    callback(null, fileInfo(this.#openFiles.get(fd).bytes.length, FILE_MODE));
  }

  /** Logs the data to the console. The engine writes only when the Go runtime crashes. */
  writeSync(_fd, buffer) {
    console.error(new TextDecoder().decode(buffer));
    return buffer.length;
  }

  write(fd, buffer, _offset, _length, _position, callback) {
    callback(null, this.writeSync(fd, buffer));
  }

  fsync(_fd, callback) {
    callback(null);
  }
}
