// Helpers for the tests of the cluster figure in browser.test.js.

/**
 * For each cluster figure with tasks: a typical wrong answer, the hint that it must get, and steps that
 * complete the tasks. Each step gives a time in seconds and the button to press then. They differ from
 * the lessons' own solutions where they can.
 */
export const WALKTHROUGHS = {
  "failover/": [["2 Kill C", "3 Restore C"], /^$/, ["2 Kill C"]],
  "failover/election": [["1 Kill E", "12 Restore E"], /^$/, ["1 Isolate B", "12 Restore B"]],
  "failover/silence": [["1 Kill B", "2 Restore B"], /more than a silence/, ["1 Isolate C", "2 Restore C"]],
  "failover/restart": [["1 Kill A", "12 Restore A"], /D has taken over/, ["2 Kill A", "4 Restore A"]],
  "failover/outage": [["3 Kill E"], /^$/, ["3 Kill B"]],
  "failover/minority": [
    ["1 Kill A", "12 Kill B"],
    /votes like any primary/,
    ["1 Isolate B", "2 Kill C", "15 Restore C"],
  ],
  "failover/lost-write": [
    ["1 Kill D", "2 INCR likes:3", "3 Kill A", "4 Restore D"],
    /may not take over/,
    ["2 Isolate A", "3 INCR likes:3", "4 INCR likes:3", "14 Restore A"],
  ],
  "moving/": [["1 Open the slot", "2 GET {cart}:0"], /^$/, ["1 Open the slot", "2 Move 2 keys"]],
  "moving/ask": [
    ["1 Move 2 keys", "2 Hand the slot over", "3 GET {cart}:0"],
    /Only an open slot/,
    ["3 GET {cart}:0", "4 GET {cart}:0"],
  ],
  "moving/moved": [
    ["1 GET {cart}:0"],
    /That was ASK/,
    ["4 Hand the slot over", "5 GET {cart}:0", "6 GET {cart}:0"],
  ],
  "moving/tryagain": [
    ["1 Move 2 keys", "2 MGET {cart}:1 {cart}:2"],
    /together again/,
    ["3 MGET {cart}:0 {cart}:2", "4 MGET {cart}:1 {cart}:2"],
  ],
  "moving/interrupted": [
    ["1 Move 2 keys", "2 Kill A"],
    /All keys have moved/,
    ["3 Kill A", "4 Move 2 keys", "5 Restore A", "9 Run --cluster fix"],
  ],
  "moving/atomic": [
    ["1 Migrate the slot atomically", "12 MGET {cart}:1 {cart}:2"],
    /migration is over/,
    ["1 Migrate the slot atomically", "2 MGET {cart}:1 {cart}:2", "12 MGET {cart}:1 {cart}:2"],
  ],
};

/** Returns the section of the lessons page at an address such as "failover/election". */
export function stepAt(page, address) {
  const [lesson, step] = address.split("/");
  return page.locator(`[data-lesson=${lesson}] [data-step="${step}"]`);
}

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
  constructor(page, address) {
    this.figure = stepAt(page, address).locator("figure.cluster");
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
