// Ends what a test has started, in reverse order. Node runs `t.after` hooks in the order of their calls, which would stop a
// server while its page is still fetching.

/** @type {WeakMap<import("node:test").TestContext, (() => unknown)[]>} */
const steps = new WeakMap();

/**
 * Runs `step` when the test ends, before the steps that were added earlier. All steps run, even if one throws.
 * @param {import("node:test").TestContext} t
 * @param {() => unknown} step
 */
export function cleanUp(t, step) {
  if (!steps.has(t)) t.after(() => runAll(steps.get(t) ?? []));
  steps.set(t, [step, ...(steps.get(t) ?? [])]);
}

/** @param {(() => unknown)[]} all */
async function runAll([first, ...rest]) {
  try {
    await first();
  } finally {
    if (rest.length > 0) await runAll(rest);
  }
}
