// The lessons that the page offers to a lecturer.

import assert from "node:assert/strict";
import test from "node:test";

import { playhead, ready, until } from "./hands.mjs";
import { open } from "./harness.mjs";

const caption = (page) => page.locator(".last-event").innerText();

/** The lesson of this title, opened by one click: it stands still, with notes and a caption. */
async function teach(page, title) {
  await page.getByRole("button", { name: title, exact: true }).click();
  await page.locator(`.lesson[aria-pressed="true"]:text-is("${title}")`).waitFor();
  await page.locator(".lesson-notes").waitFor();
  await page.getByRole("button", { name: "Play", exact: true }).waitFor();
}

test("a lecturer teaches four stories with ten clicks, and the class sees nothing before it happens", async (t) => {
  const { page } = await open(t, { viewport: { width: 1280, height: 720 } });
  await ready(page);
  let clicks = 0;
  const stories = [
    ["Leader crash", /C crashes/, 2, /it leads term 2/],
    ["Minority leader", /Partition B C c1 \| A D E c2/, 2, /it leads term 2/],
    ["Duelling proposers", /may propose tea/, 1, /Ballot 3\.A/],
    ["Blocked participants", /A crashes/, 1, /I am blocked/],
  ];
  for (const [title, first, presses, last] of stories) {
    await teach(page, title);
    assert.match(await caption(page), first);
    const notes = page.locator(".lesson-notes");
    assert.doesNotMatch(await notes.innerText(), /Answer/);
    assert.doesNotMatch((await playhead(page)).place, / of /, "how long the story is stays hidden, too");
    for (let press = 0; press < presses; press++) await page.getByRole("button", { name: /^Next highlight/ }).click();
    clicks += 1 + presses;
    await until(async () => last.test(await caption(page)), `${title}: ${last}`);
    assert.match(await notes.innerText(), /Answer/);
  }
  assert.equal(clicks, 10);
});

test("a lesson is a link, ends, and stays in the list of examples when the row is put away", async (t) => {
  const { page } = await open(t, { viewport: { width: 1280, height: 720 } });
  await ready(page);
  await teach(page, "Stale read");
  await until(async () => (await page.evaluate(() => location.hash)).length > 20, "the address");
  await page.reload();
  await page.locator(".lesson-notes").getByText(/c1 asks C for x/).waitFor();
  await page.getByRole("button", { name: "End the lesson" }).click();
  await page.locator(".lesson-notes").waitFor({ state: "detached" });
  assert.match((await playhead(page)).place, / of /, "nothing is hidden any more");
  await page.getByRole("button", { name: /^Put the lessons away/ }).click();
  await page.locator(".teach").waitFor({ state: "hidden" });
  await page.locator("select[name=examples]").selectOption("snapshot");
  await page.locator(".lesson-notes").getByText(/Three accounts/).waitFor();
});

test("before an audience a story asks its question, leads to the next, and leaves no answer behind", async (t) => {
  const { page } = await open(t, { viewport: { width: 1280, height: 720 } });
  await ready(page);
  await teach(page, "Leader crash");
  await page.keyboard.press("v");
  const ask = page.locator(".caption-ask");
  await ask.getByText(/How will the others notice/).waitFor();
  await page.keyboard.press("PageDown");
  await ask.waitFor({ state: "hidden" });
  await page.getByRole("combobox", { name: "Lesson" }).selectOption({ label: "Blocked participants" });
  await ask.getByText(/May they commit now/).waitFor();
  await page.keyboard.press("Escape");
  await page.locator(".presenting").waitFor({ state: "detached" });
  assert.doesNotMatch((await playhead(page)).place, / of /, "what comes next stays hidden");
});
