import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { commandLine } from "../../src/command.js";

test("a shell reads a command line back as the original arguments", () => {
  const args = ["run", "my file.toml", "it's", "$(echo x)", "a;b", '{at = "1s"}', "*", ""];
  const output = execFileSync("sh", ["-c", `printf '%s\\n' ${commandLine(args)}`], { encoding: "utf8" });
  assert.deepEqual(output.split("\n").slice(1, -1), args);
});
