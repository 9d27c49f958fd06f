// An evening's practice: the way to it, ten mixed questions, the misses, and mastery.

import assert from "node:assert/strict";
import test from "node:test";

import { open } from "./harness.mjs";
import { LAPTOP, PHONE } from "./in-labs.mjs";
import { sideways, smallTargets, violations } from "./sight.mjs";

const go = (page, place) => page.evaluate((place) => void (location.hash = place), place);
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const link = (page, name) => page.getByRole("link", { name, exact: true });
const box = (page, name) => page.getByRole("checkbox", { name, exact: true });
const tally = (page, hasText) => page.locator("summary", { hasText });
const heading = (page, name) => page.getByRole("heading", { level: 1, name });

/** Opens `place` for a reader with this stored progress. */
async function returning(t, progress, place, options = { viewport: LAPTOP }) {
  const { page } = await open(t, { url: "labs/", ...options });
  await page.evaluate((json) => localStorage.setItem("/some/where/lightcone.labs", json), JSON.stringify(progress));
  await page.reload();
  await go(page, place);
  return page;
}

/** Types 99 for every Lamport clock, or takes the first choice of every part. Returns whether that was right. */
async function guess(page) {
  await page.getByRole("button", { name: "Check" }).waitFor();
  for (const field of await page.locator(".blank input").all()) await field.fill("99");
  for (const part of await page.locator(".asked-part").all()) await part.getByRole("button").first().click();
  await press(page, "Check");
  return (await page.locator("[data-mark]").getAttribute("data-mark")) === "done";
}

test("a student ticks three topics, answers ten questions across a reload, and repeats the misses", async (t) => {
  const { page } = await open(t, { url: "labs/#practice", viewport: LAPTOP });
  await box(page, "All topics").uncheck();
  assert.ok(await page.getByRole("button", { name: "Ten questions" }).isDisabled());
  await box(page, "Lamport clocks").check();
  await box(page, "Raft: voting").check();
  await box(page, "Raft: appending").check();
  assert.ok(await box(page, "Consensus").evaluate((box) => box.indeterminate));
  await link(page, "Ten questions").click();

  // The last question is skipped, unless it is on Lamport clocks.
  let right = 0;
  const misses = new Set();
  for (let number = 1; number <= 10; number += 1) {
    const title = heading(page, `Question ${number} of 10`);
    await title.and(page.locator(":focus")).waitFor();
    const isLamport = (await title.textContent()).includes("Lamport");
    if (number === 10 && !isLamport) {
      await press(page, "Skip");
      break;
    }
    if (await guess(page)) right += 1;
    else misses.add(isLamport ? "lamport" : number);

    if (number === 3) {
      await page.reload();
      await page.locator("[data-mark]").waitFor();
      await link(page, "All topics").click();
      await page.getByText(/^3 of \d+ ticked$/).waitFor();
      await link(page, "Continue at 3 of 10").click();
    }
    await press(page, number === 10 ? "See the score" : "Next question");
  }

  await heading(page, `${right} of 10 right`).waitFor();
  assert.equal(await page.getByRole("row", { name: "Lamport clocks 0 of" }).getByRole("link").first().getAttribute("href"), "#clocks/lamport");
  await link(page, `Repeat my ${misses.size} misses`).click();
  await heading(page, `Question 1 of ${misses.size}`).waitFor();
});

test("the default is the chapters that the student has begun, and a chapter is ticked as a whole", async (t) => {
  const page = await returning(t, { labs: { "txn/2pc": { seen: [0] } } }, "practice");
  assert.deepEqual([await box(page, "Transactions").isChecked(), await box(page, "Raft: voting").isChecked()], [true, false]);
  await box(page, "Consensus").check();
  await box(page, "Transactions").uncheck();
  await link(page, "Ten questions").click();
  for (let number = 1; number <= 10; number += 1) {
    assert.doesNotMatch(await heading(page, `Question ${number} of 10`).textContent(), /2PC|Lamport/);
    await press(page, "Skip");
  }
  await page.getByText("You skipped 10.").waitFor();
  assert.equal(await page.getByRole("link", { name: "Repeat my" }).count(), 0);
  await link(page, "Ten more questions").click();
  await heading(page, "Question 1 of 10").waitFor();
});

const RELEASED = { mastery: { "cut A fresh diagram": { changed_ms: 1, owed: 0 }, "lamport A fresh diagram": { changed_ms: 1, owed: 2 }, "vector A fresh diagram": { changed_ms: 1, owed: 1 } } };

test("one button repeats the misses of an earlier release, until the student forgets everything", async (t) => {
  const page = await returning(t, RELEASED, "practice");
  await tally(page, "Consistent cuts: 1 of 1 mastered").waitFor();
  for (const [place, title] of [["practice", "Practice"], ["end", "The end"], ["", "Labs"]]) {
    await go(page, place);
    await heading(page, title).waitFor();
    await link(page, "Repeat my 2 misses").click();
    await heading(page, "Question 1 of 2").waitFor();
    await page.goBack();
    await heading(page, title).waitFor();
  }

  await page.getByRole("button", { name: "Forget everything" }).click();
  await link(page, "Repeat my 2 misses").waitFor({ state: "detached" });
  await go(page, "review");
  await link(page, "Ten questions").waitFor();
  assert.equal(await page.getByRole("link", { name: "Continue" }).count(), 0);
});

test("one lucky yes masters nothing, and three right answers in a row do", async (t) => {
  const page = await returning(t, { drills: { "practice 0 cut 4": { seed: 1, answers: [], is_marked: false, changed_ms: 1 } } }, "practice/cut");
  for (const [answer, note] of [["no", "2 more right answers in a row"], ["yes", "One more right answer"]]) {
    await press(page, answer);
    await press(page, "Check");
    await page.getByText(note).waitFor();
    await link(page, "All topics").click();
    await tally(page, /Consistent cuts: 0 of 1 mastered(?!,)/).waitFor();
    await link(page, "Consistent cuts").click();
    await press(page, "Another one");
  }
  await press(page, "no");
  await press(page, "Check");
  await link(page, "All topics").click();
  await tally(page, "Consistent cuts: 1 of 1 mastered").waitFor();
});

test("the first screen, the list of labs and both searches lead to practice", async (t) => {
  const { page } = await open(t, { url: "", viewport: LAPTOP });
  const field = page.getByLabel("Find a topic");
  const first = page.locator(".topics li a").first();
  for (const words of ["practice", "exam", "practice exam questions", "quiz"]) {
    await field.fill(words);
    assert.match(await first.getAttribute("href"), /#practice$/, words);
  }
  await field.press("Escape");
  await link(page, "Practise for an exam").click();
  await heading(page, "Practice").waitFor();

  await field.fill("practise vector clocks");
  await first.waitFor();
  await field.press("Enter");
  await heading(page, "Vector clocks").waitFor();

  await go(page, "");
  await page.getByRole("banner").getByRole("link", { name: "Practice" }).waitFor();
  await page.getByPlaceholder("Ask in your own words").fill("exam");
  await page.locator(".found-labs a").first().click();
  await heading(page, "Practice").waitFor();
});

test("on a phone, the topics, a round and its score fit, and axe finds nothing", async (t) => {
  const page = await returning(t, RELEASED, "practice", { viewport: PHONE, colorScheme: "dark" });
  const inspect = async (name) => assert.deepEqual([await sideways(page), await smallTargets(page), await violations(page)].flat(), [], name);
  await tally(page, "Lamport clocks: 0 of 1 mastered, 1 to repeat").click();
  await inspect("topics");
  await link(page, "Repeat my 2 misses").click();
  for (const number of [1, 2]) {
    await heading(page, `Question ${number} of 2`).waitFor();
    await inspect("question");
    await press(page, "Skip");
  }
  await page.getByText("What to read").waitFor();
  await inspect("score");
});
