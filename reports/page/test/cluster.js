// Helpers for the tests of the cluster figure in browser.test.js.

/**
 * For each cluster figure of a lesson, steps that complete its tasks. Each gives a time in seconds
 * and the button to press then. They differ from the lessons' own solutions where they can.
 */
export const WALKTHROUGHS = {
  failover: [
    ["2 Kill C"],
    ["1 Isolate B", "12 Restore B"],
    ["1 Kill C", "2 Restore C"],
    ["3 Kill B"],
    ["1 Isolate B", "2 Kill C", "15 Restore C"],
    ["2 Isolate A", "3 INCR likes:3", "4 INCR likes:3", "14 Restore A"],
  ],
  moving: [
    ["1 Open the slot", "2 Move 2 keys"],
    ["1 Open the slot", "2 Move 2 keys", "3 GET {cart}:0", "4 GET {cart}:0"],
    [
      "1 Open the slot",
      "2 Move 2 keys",
      "3 Move 2 keys",
      "4 Hand the slot over",
      "5 GET {cart}:0",
      "6 GET {cart}:0",
    ],
    ["1 Open the slot", "2 Move 2 keys", "3 MGET {cart}:0 {cart}:2", "4 MGET {cart}:1 {cart}:2"],
    ["1 Open the slot", "2 Move 2 keys", "3 Kill A", "4 Move 2 keys", "5 Restore A", "9 Run --cluster fix"],
    ["1 Migrate the slot atomically", "2 MGET {cart}:1 {cart}:2", "12 MGET {cart}:1 {cart}:2"],
  ],
};

/**
 * Runs in the page before its script, and records each exchange with the engine in window.exchanges.
 * window.repeatRequest sends the latest message again, and waits for the response.
 */
export function recordExchanges() {
  window.exchanges = [];
  const { postMessage } = Worker.prototype;
  Worker.prototype.postMessage = function (message) {
    const record = ({ data }) => window.exchanges.push({ request: message.request, ...data });
    if (message.request) this.addEventListener("message", record, { once: true });
    postMessage.call(this, message);
    window.repeatRequest = () =>
      new Promise((resolve) => {
        this.addEventListener("message", () => resolve(), { once: true });
        postMessage.call(this, message);
      });
  };
}

/** Operates a cluster figure with the keyboard. */
export class ClusterDriver {
  constructor(page, lesson, index) {
    this.figure = page.locator(`[data-lesson=${lesson}] figure.cluster`).nth(index);
  }

  /** Waits until the picture is up to date. */
  settle() {
    return this.figure.locator(".scene[aria-busy=false]").waitFor();
  }

  async press(name) {
    await this.figure.getByRole("button", { name, exact: true }).press("Enter");
    await this.settle();
  }

  /** Stops the clock at the given time. */
  async seek(seconds) {
    await this.figure.getByRole("slider").fill(String(Math.round(10 * seconds)));
    await this.settle();
  }

  /** Takes steps as in WALKTHROUGHS. */
  async follow(steps) {
    for (const step of steps) {
      const [, seconds, name] = /^(\S+) (.*)/.exec(step);
      await this.seek(Number(seconds));
      await this.press(name);
    }
  }

  /** Returns everything that the figure shows about the cluster, including the messages under way. */
  async state() {
    const parts = this.figure.locator(".tasks, .scene, .log, .time");
    // The order of attributes, and whether empty ones exist, depend on the history of an element.
    return parts.evaluateAll((roots) =>
      roots
        .flatMap((root) => [root, ...root.querySelectorAll("*")])
        .map((e) =>
          [
            [...e.attributes].flatMap(({ name, value }) => (value ? `${name}=${value}` : [])).sort(),
            e.textContent,
          ].join(),
        ),
    );
  }

  verdict() {
    return this.figure.locator(".tasks [role=status]").textContent();
  }
}
