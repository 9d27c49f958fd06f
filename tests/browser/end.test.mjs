// A reader stays in their course, sees which labs they have solved, and is asked the missed questions again at its end.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { idle, until } from "./hands.mjs";
import { address, open } from "./harness.mjs";
import { atStep, LAPTOP, names, sandboxOf } from "./in-labs.mjs";

/** @typedef {import("playwright-core").Page} Page */

const OPTIONS = { viewport: LAPTOP, context: { reducedMotion: "reduce" } };
const RELEASED = join(root, "crates", "course", "exercises", "tests", "all", "released");
/** A review day that never comes. */
const NEVER = 99_999;

/** @type {(id: string) => number[]} */
const allSteps = (id) => [...names(id).headings.keys()];
/** @type {(page: Page, route: string) => Promise<unknown>} */
const go = async (page, route) => page.goto(new URL(`labs/#${route}`, await address()).href);
/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const region = (page, name) => page.getByRole("region", { name });
/** @type {(page: Page, name: string) => Promise<void>} */
const follow = (page, name) => page.getByRole("link", { name, exact: true }).click();
/** @type {(page: Page) => Promise<any>} */
async function stored(page) {
  const { version, ...progress } = await page.evaluate(() => JSON.parse(localStorage["/some/where/lightcone.labs"]));
  return progress;
}
/** @type {(labs: object) => Record<string, string>} */
const progress = (labs) => ({ "lightcone.labs": JSON.stringify({ labs }) });

/** @type {(t: import("node:test").TestContext, route: string, storage: Record<string, string>) => ReturnType<typeof open>} */
async function returning(t, route, storage) {
  const opened = await open(t, { url: "about:blank", ...OPTIONS });
  await opened.page.addInitScript((storage) => {
    for (const [key, value] of Object.entries(storage)) localStorage[key] ??= value;
  }, storage);
  await go(opened.page, route);
  return opened;
}

/** @type {(page: Page, text: string) => Promise<void>} */
async function answer(page, text) {
  await page.getByLabel("Your answer").fill(text);
  await page.getByRole("button", { name: "Check" }).click();
}

/** Presses the forward button of a lab's last step until it leads out. @type {(page: Page, id: string) => Promise<void>} */
async function leave(page, id) {
  const last = allSteps(id).length;
  await go(page, `${id}/${last}`);
  await page.getByRole("heading", { level: 1, name: names(id).title }).waitFor();
  await atStep(await sandboxOf(page), last);
  await until(async () => {
    await page.locator(".steps > button").last().click();
    await idle(page);
    return !(await page.evaluate(() => location.hash)).includes(id);
  }, "the way out of the lab");
}

/** The line that says in which course the reader takes the lab on Paxos. @type {(page: Page) => Promise<string>} */
async function placeOfPaxos(page) {
  await go(page, "paxos/single/2");
  await atStep(await sandboxOf(page), 2);
  return page.locator(".step-count").innerText();
}

test("another browser tab does not take the reader out of the short course", async (t) => {
  const { page, context } = await returning(t, "course", progress({ "net/udp": { seen: allSteps("net/udp"), answered: allSteps("net/udp") } }));
  await page.locator(".short-course").waitFor();

  const other = await context.newPage();
  await go(other, "");
  await other.locator(".home-tools").waitFor();
  await leave(other, "net/udp");
  assert.match(await placeOfPaxos(other), /^Consensus/, "that tab has gone on by chapters");
  await other.close();
  assert.match(await placeOfPaxos(page), /^Lab 12 of 15/);

  const fresh = await context.newPage();
  assert.match(await placeOfPaxos(fresh), /^Lab 12 of 15/);
  await follow(fresh, "Course");
  await fresh.locator(".short-course").waitFor();
});

test("the header's tabs do not take the reader out of the short course", async (t) => {
  const { page } = await returning(t, "course", {});
  await page.locator(".short-course").waitFor();
  for (const tab of ["Teach", "Learn", "Manual", "Learn"]) {
    await follow(page, tab);
    await page.locator(".site-links [aria-current]", { hasText: tab }).waitFor();
  }
  await follow(page, names("net/udp").title);
  await sandboxOf(page);
  assert.match(await placeOfPaxos(page), /^Lab 12 of 15/);

  await follow(page, "Labs");
  await follow(page, "Back to the course");
  await page.locator(".short-course").waitFor();
});

test("a lab that was clicked through is finished, and solved only when nothing is missed", async (t) => {
  const { page } = await returning(t, "course", progress({
    "paxos/single": { seen: allSteps("paxos/single"), answered: [1, 2, 4], solved: [3, 5], answers: { 1: ["Yes: a majority has promised"], 2: ["Coffee"], 4: ["I don't know"] }, again: { 1: NEVER, 4: NEVER } },
    // As release 0.1 stored it.
    "raft/election": { seen: allSteps("raft/election"), answered: [0], solved: [] },
  }));
  const entry = (id) => page.locator(".short-course li, .card").filter({ hasText: names(id).title });
  assert.match(await entry("paxos/single").innerText(), /Finished\s+1 of 3 answers right · 2 of 2 puzzles solved/);

  await go(page, `paxos/single/${allSteps("paxos/single").length}`);
  await follow(page, "Answer the question of step 2 again");
  await page.getByRole("button", { name: "No: B promises" }).click();
  await follow(page, "Next question");
  await answer(page, "coffee");
  await follow(page, "Back to the summary");
  await region(page, "Your result").getByText("Solved", { exact: true }).waitFor();

  for (const route of ["course", ""]) {
    await go(page, route);
    await page.locator(route ? ".short-course" : ".contents").getByText(/2 of \d+ labs finished, 1 solved/).click();
    assert.match(await entry("paxos/single").innerText(), /Solved\s+3 of 3 answers right/);
    assert.match(await entry("raft/election").innerText(), /Finished\s+0 of \d puzzles? solved/);
  }
});

test("the last lab leads to the end of the reader's course", async (t) => {
  const { page } = await returning(t, "", progress({ "prod/retries": { seen: allSteps("prod/retries") } }));
  await leave(page, "prod/retries");
  await page.locator("h1:focus", { hasText: "The end of the course" }).waitFor();
  assert.ok((await region(page, "What to remember").locator("li").count()) > 100);

  await go(page, "course");
  await page.locator(".short-course").waitFor();
  await leave(page, "prod/retries");
  await page.locator("h1:focus", { hasText: "The end of the short course" }).waitFor();
  assert.equal(await region(page, "What to remember").locator("li").count(), 15);
  await region(page, "What to remember").getByText("Paxos never chooses two values").waitFor();
  await region(page, "Where to go next").getByRole("link").nth(2).click();
  await atStep(page, 1);

  await go(page, "end/paxos/single/99");
  await page.getByText("has no question at step 99").waitFor();
});

test("a missed question is asked again, and a release's progress and hand-in keep all that they have", async (t) => {
  const storage = JSON.parse(readFileSync(join(RELEASED, "local-storage.json"), "utf8"));
  const expected = JSON.parse(storage["lightcone.labs"]);
  const { page } = await returning(t, "course/end", storage);
  const download = async (name) => {
    const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name }).click()]);
    return readFileSync(await file.path(), "utf8");
  };

  await region(page, "Questions that you missed").getByRole("link", { name: "How many of B's events" }).click();
  await sandboxOf(page);
  assert.equal(await page.locator(".because").count(), 0, "the earlier answers are hidden");
  await page.getByRole("button", { name: "I don't know" }).click();
  await page.locator(".choices .right").waitFor();
  await follow(page, "Back to the summary");
  assert.deepEqual(await stored(page), expected, "looking corrects nothing");

  await follow(page, "Try 1 question again");
  await answer(page, "3");
  await follow(page, "Back to the summary");
  await page.getByText("There is no missed question").waitFor();
  expected.labs["clocks/vector"].corrected = expected.labs["clocks/vector"].again;
  assert.deepEqual(await stored(page), expected);

  await go(page, "homework");
  const handIn = JSON.parse(await download("Hand in"));
  for (const [key, value] of Object.entries(JSON.parse(readFileSync(join(RELEASED, "ada.hand-in.json"), "utf8")))) {
    assert.deepEqual(handIn[key], value, key);
  }
  // The homework was under way, so no answer is dropped.
  expected.labs["clocks/vector"].dropped = {};

  await go(page, "");
  const exported = await download("Export progress");
  const older = readFileSync(join(RELEASED, "progress.json"), "utf8");
  await page.getByRole("button", { name: "Forget everything" }).click();
  for (const text of [older, exported, older]) {
    await page.reload();
    await page.getByLabel("Import progress").evaluate((field, text) => {
      const data = new DataTransfer();
      data.items.add(new File([text], "progress.json"));
      field.files = data.files;
      field.dispatchEvent(new Event("change", { bubbles: true }));
    }, text);
    await page.getByText("Added your progress in 1 lab").waitFor();
  }
  assert.deepEqual(await stored(page), expected, "an older file does not undo the correction");
});
