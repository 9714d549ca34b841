import assert from "node:assert/strict";
import { test } from "node:test";
import { loadFactors, parseControlValue, sliderSteps } from "../../src/controls.js";
import { Experiment } from "../../src/experiment.js";
import { Run } from "../../src/run.js";
import { sampleContent } from "./fixture.js";

function newExperiment() {
  const content = sampleContent();
  const run = new Run(content, 0);
  return new Experiment(content, run, [run]);
}

test("the load slider multiplies the report's --load", () => {
  const experiment = newExperiment();
  experiment.set("load", 1.5);
  experiment.set("client.read_from", 1);
  assert.deepEqual(experiment.request(), {
    file: "a.toml",
    strategies: ["baseline"],
    seeds: 1,
    load: 3,
    slo: [],
    set: ["client.read_from=any"],
  });
});

test("killing a node extends the run to cover the failover", () => {
  const experiment = newExperiment();
  experiment.set("cluster.node_timeout", 10);
  experiment.set("kill", "primary 1");
  assert.deepEqual(experiment.request().set, [
    "cluster.node_timeout=10s",
    'event.killed={at = "2s", do = "kill", node = "primary 1"}',
    "duration=20s",
  ]);
});

test("restoring a control's value removes the change", () => {
  const experiment = newExperiment();
  experiment.set("load", 2);
  experiment.set("load", 1);
  assert.equal(experiment.changes.size, 0);
});

test("slider steps are distinct and include the current value", () => {
  assert.deepEqual(sliderSteps({ low: 0, high: 3, value: 1 }), [0, 1, 2, 3]);
  const steps = sliderSteps({ low: 1, high: 1000, value: 123 });
  assert.deepEqual([steps[0], steps.at(-1), steps.includes(123)], [1, 1000, true]);
  assert.ok(steps.every((step, i) => i === 0 || step > steps[i - 1]));
});

test("the load slider reaches a load that saturates the busiest node", () => {
  const highest = (...shares) => loadFactors([{}, { calls: shares.map((cpu) => ({ cpu })) }]).at(-1);
  assert.deepEqual([highest(0.5), highest(0.003, 0.001), highest(1e-9)], [4, 300, 1000]);
});

test("values from the URL are validated", () => {
  const parse = (control, texts) => texts.map((text) => parseControlValue(control, text));
  assert.deepEqual(parse({ kind: "slider", values: [1, 4] }, ["2.5", "4", "5", "x"]), [
    2.5,
    4,
    undefined,
    undefined,
  ]);
  assert.deepEqual(parse({ kind: "menu", values: ["", "primary 0"] }, ["primary 0", '"}']), [
    "primary 0",
    undefined,
  ]);
});
