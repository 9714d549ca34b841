/**
 * Remembers what the reader has done, as strings in localStorage. If the browser has no storage, or it is
 * full, the values last until the page is closed.
 */
export class Progress {
  #prefix;
  #unsaved = new Map();

  /** course names the course. Pages on one host share their storage, and so may all local files. */
  constructor(course) {
    this.#prefix = `hotslot/${course}/`;
  }

  /** Returns the value of a name, or null. Other pages can write to the storage, so it may be any string. */
  get(name) {
    try {
      return this.#unsaved.get(name) ?? localStorage.getItem(this.#prefix + name);
    } catch {
      return null;
    }
  }

  set(name, value) {
    try {
      localStorage.setItem(this.#prefix + name, value);
      this.#unsaved.delete(name);
    } catch {
      this.#unsaved.set(name, String(value));
    }
  }

  /** Reports whether a name has been set to true. */
  has(name) {
    return this.get(name) === "true";
  }

  /** Forgets everything about this course. */
  clear() {
    this.#unsaved.clear();
    try {
      for (const key of Object.keys(localStorage))
        if (key.startsWith(this.#prefix)) localStorage.removeItem(key);
    } catch {
      // Without storage, nothing was saved.
    }
  }
}
