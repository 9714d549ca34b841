// Helpers for all tests that use a browser.

import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import path from "node:path";
import { chromium } from "playwright-core";

function findChromium() {
  // The headless shell comes first. A full browser spends seconds on the user interface of each new window.
  const names = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome", "chrome.exe"];
  const candidates = names.flatMap((name) =>
    process.env.PATH.split(path.delimiter).map((dir) => path.join(dir, name)),
  );
  const executable = process.env.CHROMIUM ?? candidates.find(existsSync);
  assert.ok(executable, "Chromium is not in PATH. Install it, or set CHROMIUM to its executable.");
  return executable;
}

export function launchChromium() {
  return chromium.launch({
    executablePath: findChromium(),
    // Each page compiles the engine anew, and optimizing it would take longer than the page's simulations.
    args: ["--disable-gpu", "--js-flags=--liftoff-only"],
    timeout: 120_000,
  });
}

/** Runs axe, which must have been added to the page, on the elements that match selector. */
export async function accessibilityViolations(page, selector = "html") {
  const { violations } = await page.evaluate(
    (s) => window.axe.run(s, { resultTypes: ["violations"] }),
    selector,
  );
  return violations.map(({ id, nodes: [node] }) => `${id} at ${node.target}: ${node.failureSummary}`);
}
