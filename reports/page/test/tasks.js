// The answers with which browser.test.js tries the tasks of the lessons. Those of the cluster figures are
// in cluster.js.

/**
 * For each step with a task or a typed question: a typical wrong answer, the reason that it must get, and
 * then a right answer. An action is the name of a button, "LABEL = VALUE" for a field or a slider's
 * position, or "NAME > KEY" for a key that is pressed on a slot.
 */
export const ANSWERS = {
  "incident/wait": [["1 s"], /Let the vote run/, ["4 s"]],
  "tags/crossslot": [["Key C = user:{7}:profile"], /CROSSSLOT/, ["Key C = {user:7}:profile"]],
  "tags/one-tag": [
    ["Requests for carts = 4"],
    /fewer customers/,
    ["{user:N}:cart", "Requests for carts = 11"],
  ],
  "thread/queue": [["Offered load = 10"], /cannot drain/, ["Offered load = 4"]],
  "thread/saturation": [["98k ops/s"], /no longer clear/, ["95k ops/s"]],
  "thread/more-threads": [["Offered load = 29", "3"], /no time to spare/, ["4"]],
  "counter/": [["Offered load = 1"], /only at/, ["Offered load = 8"]],
  "counter/split": [["4"], /too many of the writes/, ["16"]],
  "reads/": [["Offered load = 4"], /fewer readers/, ["any copy", "Offered load = 14"]],
  "reads/cache": [["100 ms"], /old article/, ["10 ms"]],
  "slots/": [
    ["Add a primary", "Rebalance"],
    /overload a thread/,
    ["acme > ArrowLeft", "globex > ArrowRight"],
  ],
  "slots/too-hot": [
    ["Add a primary", "acme > ArrowRight"],
    /too much/,
    ["Load from acme = 19", "{acme:order:N}", "Rebalance"],
  ],
  "relief/choose": [["Your answer = 14041", "Check"], /another has/, ["Your answer = 11304", "Check"]],
  "relief/early": [["1000"], /saturated before/, ["before the peak", "100"]],
  "big/size": [["1000"], /so is a larger/, ["10,000"]],
  "big/fix": [["six primaries"], /still holds the thread/, ["read one field with HGET"]],
  "checkout/investigate": [
    ["Your answer = sale:views", "Check"],
    /how busy/,
    ['Your answer =  "Stock:TV" ', "Check"],
  ],
  "checkout/fix": [["Cache the key in the application for a second"], /changes many/, ["Read from replicas"]],
  "customer/investigate": [["Your answer = 4703", "Check"], /keeps up/, ["Your answer = 11304", "Check"]],
  "customer/fix": [["11304", "primary 1"], /primary 1 is saturated/, ["14041"]],
  "midnight/investigate": [
    ["Your answer = session:1", "Check"],
    /Which tool/,
    ["Your answer = visitors:yesterday", "Check"],
  ],
  "midnight/fix": [
    ["Split the leaderboard into small keys"],
    /never the problem/,
    ["Remove the key with UNLINK"],
  ],
  "errors/investigate": [["Your answer = 0", "Check"], /is serving/, ["Your answer = 5461", "Check"]],
  "errors/fix": [["Retry failed commands"], /same node/, ["Reload the slot map after a connection error"]],
};

/** Takes actions as in ANSWERS in a figure or a quiz, and returns its feedback. */
export async function answer(task, actions) {
  for (const action of actions) {
    const [name, operator, value] = action.split(/ ([=>]) /);
    if (operator === "=") await task.getByLabel(name).fill(value);
    else if (operator === ">") await task.getByRole("button", { name: `${name} slot` }).press(value);
    else await task.getByRole("button", { name, exact: true }).click();
    await task.and(task.page().locator(":not([aria-busy=true])")).waitFor();
  }
  const feedback = task.locator(".feedback[role=status]");
  return { isSolved: /good/.test(await feedback.getAttribute("class")), text: await feedback.innerText() };
}
