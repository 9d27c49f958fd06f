// The time that a student waits for Check of the right Raft. `node tests/browser/bench-check.mjs ADDRESS…` measures each
// built page in turn, and prints its ratio to the first.

import { readFileSync } from "node:fs";
import { join } from "node:path";

import { fresh } from "./bench-inputs.mjs";
import { root, stop } from "./browser.mjs";
import { setProgram } from "./program-hands.mjs";

const SOLUTION = readFileSync(join(root, "crates/class/programs/raft/solution.js"), "utf8");

/** @param {string} address */
async function check(address) {
  const { page, context } = await fresh();
  try {
    await page.goto(`${address}labs/#program/raft`);
    await setProgram(page, SOLUTION);

    const began = performance.now();
    await page.getByRole("button", { name: "Check", exact: true }).click();
    const verdict = await page.getByText(/^Passed\. /).textContent({ timeout: 600_000 });
    return { seconds: (performance.now() - began) / 1000, runs: /\d+ runs/.exec(verdict)[0] };
  } finally {
    await context.close();
  }
}

try {
  let first;
  for (const address of process.argv.slice(2)) {
    const { seconds, runs } = await check(address);
    first ??= seconds;
    console.log(`${address}: ${runs} in ${seconds.toFixed(1)} s, ${(seconds / first).toFixed(2)} of the first`);
  }
} finally {
  await stop();
}
