// Two tabs share what the browser keeps, and neither erases the other's work. Progress travels to another browser as a file.

import assert from "node:assert/strict";
import test from "node:test";

import { download } from "./browser.mjs";
import { ready, until } from "./hands.mjs";
import { address, open, turnStoryOff } from "./harness.mjs";
import { atStep, DESK, drop, next } from "./in-labs.mjs";

turnStoryOff();

/** @typedef {import("playwright-core").Page} Page */

/** @type {(page: Page, key?: string) => Promise<any>} */
const stored = (page, key = "/some/where/lightcone.labs") => page.evaluate((key) => JSON.parse(localStorage.getItem(key)), key);

/** @type {(page: Page, url: string) => Promise<Page>} */
async function another(page, url) {
  const tab = await page.context().newPage();
  await tab.goto(new URL(url, await address()).href);
  return tab;
}

/** The steps that the stored progress has seen, by lab. @type {(page: Page, expected: object) => Promise<void>} */
async function seen(page, expected) {
  const now = async () => Object.entries((await stored(page))?.labs ?? {}).map(([id, done]) => [id, done.seen]);
  await until(async () => JSON.stringify(await now()) === JSON.stringify(Object.entries(expected)), JSON.stringify(expected));
}

test("two tabs of labs keep each other's progress, and both forget it", async (t) => {
  const { page: first } = await open(t, { url: "labs/#nodes/state-machine", viewport: DESK });
  await seen(first, { "nodes/state-machine": [0] });
  const second = await another(first, "labs/#raft/election");
  await seen(second, { "nodes/state-machine": [0], "raft/election": [0] });
  await next(first);
  await atStep(first, 2);
  await first.locator("button.choice").first().click();
  await next(second);
  await seen(first, { "nodes/state-machine": [0, 1], "raft/election": [0, 1] });
  await until(async () => (await stored(second)).labs["nodes/state-machine"].answers?.[1].length === 1, "the answer");

  // The list follows the other tab without a reload.
  await first.getByRole("link", { name: "Labs", exact: true }).click();
  await next(second);
  await first.getByRole("region", { name: "Where you were" }).getByText("Step 3 of").waitFor();

  await first.getByRole("button", { name: "Forget everything" }).click();
  await seen(second, {});
  await next(second);
  await seen(first, { "raft/election": [3] });
  await first.getByRole("button", { name: "Undo" }).click();
  await seen(second, { "nodes/state-machine": [0, 1], "raft/election": [0, 1, 2, 3] });
});

test("two sandboxes keep each other's preferences", async (t) => {
  const { page: first } = await open(t, { url: "#raft?t=1s" });
  const second = await another(first, "#raft?t=1s");
  await Promise.all([ready(first), ready(second)]);
  const habits = (page) => stored(page, "lightcone.habits");
  await first.keyboard.press("t");
  await until(async () => (await habits(second))?.large, "large text");
  await second.keyboard.press("h");
  await until(async () => (await habits(first)).aside, "the hidden panel");
  assert.equal((await habits(first)).large, true);
});

test("exported progress is added to that of another browser, and other files are refused", async (t) => {
  /** @type {(progress: object) => Promise<Page>} */
  async function browserWith(progress) {
    const { page, context } = await open(t, { url: "about:blank", viewport: DESK, context: { reducedMotion: "reduce" } });
    await context.addInitScript((text) => (localStorage["lightcone.labs"] ??= text), JSON.stringify(progress));
    await page.goto(new URL("labs/", await address()).href);
    await page.locator(".home-tools").waitFor();
    return page;
  }
  const answers = { answered: [0], answers: { 0: ["A"] }, again: { 0: 20_000 } };
  const home = await browserWith({ labs: { "raft/election": { seen: [0, 1], solved: [5], ...answers } }, last: ["raft/election", 99] });
  const file = await download(home, () => home.getByRole("button", { name: "Export progress" }).click());
  assert.equal(file.name, "lightcone-progress.json");

  // As release 0.1 stored it.
  const page = await browserWith({ labs: { "paxos/single": { seen: [0], answered: [], solved: [] }, "raft/election": { seen: [2], answered: [], solved: [] } } });
  const section = page.getByRole("region", { name: "What this browser remembers" });
  const choose = (text) =>
    section.getByLabel("Import progress").evaluate((field, text) => {
      const data = new DataTransfer();
      data.items.add(new File([text], "chosen.json"));
      field.files = data.files;
      field.dispatchEvent(new Event("change", { bubbles: true }));
    }, text);
  const before = await stored(page);
  for (const [text, why] of [
    ['{"version":1,"protocol":"raft"}', "is not a whole file from “Export progress”"],
    ['{"version":99,"progress":[]}', "has version 99"],
    [file.text.replace("[0,1]", "[-1]"), /is damaged: .* line 1 column/],
    [" ".repeat(2 ** 24 + 1), "is too large"],
  ]) {
    await choose(text);
    await section.getByRole("alert").getByText(why).waitFor();
  }
  await drop(page, file.name, file.text);
  await page.getByText("This file holds progress, not a lab.").waitFor();
  assert.deepEqual(await stored(page), before);

  await choose(file.text);
  await section.getByText("Added your progress in 1 lab.").waitFor();
  const { labs } = await stored(page);
  assert.deepEqual(labs, { ...before.labs, "raft/election": { seen: [0, 1, 2], solved: [5], ...answers } });
  await page.getByRole("region", { name: "Review" }).getByRole("link").click();
  await atStep(page, 1);
});
