// Check gives the same result in the page as in the command.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { printed, skip } from "./command.mjs";
import { copyLink, idle } from "./hands.mjs";
import { open, sweep, turnStoryOff } from "./harness.mjs";
import { setProgram } from "./program-hands.mjs";

turnStoryOff();

const DESK = { viewport: { width: 1280, height: 720 }, story: true, context: { permissions: ["clipboard-read", "clipboard-write"] } };

const SOLUTION = readFileSync(join(root, "crates/course/exercises/programs/counter/solution.js"), "utf8");
/** Answers before it writes. No named scenario has a crash between the two. */
const HASTY = SOLUTION.replace("  reply(call);\n", "").replace("(call, amount) => {", "$&\n  reply(call);");

/**
 * Returns the output of `program check`.
 * @param {string} source
 * @param {string[]} flags
 */
function checkByCommand(source, ...flags) {
  const folder = mkdtempSync(join(tmpdir(), "check-"));
  try {
    writeFileSync(join(folder, "mine.js"), source);
    return printed("program", "check", "counter", join(folder, "mine.js"), ...flags);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Checks a program in both places, and compares the verdict of each case. Returns the command's case for the random runs.
 * @param {import("node:test").TestContext} t
 * @param {string} source
 */
async function checkInBoth(t, source) {
  const cases = JSON.parse(checkByCommand(source, "--json")).parts.flatMap((part) => part.cases);
  const hunt = cases.pop();
  assert.deepEqual([...new Set(cases.map(({ result }) => result))], ["passed"], "the named scenarios");

  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  await setProgram(page, source);
  await page.getByRole("button", { name: "Check", exact: true }).click();
  const huntRow = page.locator('.check-list > li:last-child .check-part .check-row:not([data-result="not tried"])');
  await huntRow.waitFor({ state: "attached", timeout: 180_000 });

  const listed = await page
    .locator(".check-cases .check-row")
    .evaluateAll((rows) => rows.map((row) => [row.querySelector(".check-name").textContent, row.dataset.result]));
  assert.deepEqual(listed, [...cases, hunt].map(({ name, result }) => [name, result]));
  return { page, hunt };
}

sweep("a right program passes after as many runs in the page as in the command", { skip }, async (t) => {
  const { page, hunt } = await checkInBoth(t, SOLUTION);
  assert.equal(hunt.result, "passed");

  const sentence = checkByCommand(SOLUTION).trim();
  assert.match(sentence, /\d runs/);
  assert.equal(await page.getByText(/^Passed\. /).textContent(), `Passed. ${sentence}`);
});

test("a mistake that only random runs find has the same shrunk run in the page as in the command", { skip }, async (t) => {
  const { page, hunt } = await checkInBoth(t, HASTY);
  assert.equal(hunt.result, "failed");

  const [sentence] = checkByCommand(HASTY).split("\n");
  assert.equal(await page.locator(".program-report .wrong").textContent(), sentence);

  await page.locator(".pane.story").waitFor();
  await idle(page);
  const scenario = (link) => JSON.parse(printed("scenario", link));
  assert.deepEqual(scenario(await copyLink(page)), scenario(hunt.link));
});
