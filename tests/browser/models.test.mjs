// What a person can do to nodes, clocks and messages beyond crashes and cuts: suspended machines, clocks of every kind,
// slow steps, slow disks, lies, and altered messages.

import assert from "node:assert/strict";
import test from "node:test";

import { laneMenu, pause, pickMessage, press, ready, script, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

const SIZE = { width: 1440, height: 900 };

/** What the script says more once a thing is done. */
async function added(page, deed) {
  const before = await script(page);
  await deed();
  await until(async () => (await script(page)).length === before.length + 1, "an entry more");
  return (await script(page)).filter((line) => !before.includes(line)).join();
}

test("a node's menu sets clocks in every way, slows steps, and makes it lie; each is one entry, and undo takes it out", async (t) => {
  const { page, shot } = await open(t, { url: "#raft?t=500ms", viewport: SIZE });
  await ready(page);
  await pause(page);
  const menu = async () => {
    await laneMenu(page, "A");
    const more = page.getByText("Clocks, slowness and lies");
    if (!(await page.locator("details.menu-more[open]").count())) await more.click();
  };
  for (const [row, button, told] of [
    ["wall clock", "leap second", /Clock of A|A.*clock/],
    ["wall clock", "slewed true", /Clock of A|A.*clock/],
    ["it is", "stopped", /Clock of A|A.*clock/],
    ["believes ±", "10 ms", /Clock of A|A.*clock/],
    ["a step takes", "5 ms", /A becomes slow/],
    ["a write to disk takes", "20 ms", /A's disk becomes slow: a write takes 20 ms/],
    ["byzantine", "tells nodes different things", /A says one thing to some/],
    ["byzantine", "is honest", /A .*honest|truth/],
  ]) {
    await menu();
    const before = (await script(page)).length;
    const line = await added(page, () => page.getByRole("group", { name: row, exact: true }).getByRole("button", { name: button, exact: true }).click());
    assert.match(line, told, button);
    if (button === "stopped") await shot("menu-models");
    await page.keyboard.press("Escape");
    await press(page, "u");
    await until(async () => (await script(page)).length === before, "undone");
  }
  await menu();
  await page.getByRole("combobox", { name: "lies to" }).selectOption("B");
  const field = page.getByLabel("says term is");
  await field.fill("9");
  const lie = await added(page, () => field.press("Tab"));
  assert.match(lie, /term/);
  assert.match(lie, /\bB\b/);
});

test("a message's numbers can be altered on its way: another form of it goes on, and says so", async (t) => {
  const { page, shot } = await open(t, { url: "#raft?t=900ms", viewport: SIZE });
  await ready(page);
  await pause(page);
  await pickMessage(page);
  await page.keyboard.press("m");
  const field = page.locator('[data-sheet="message"]').getByLabel("alter term");
  await field.waitFor();
  await shot("menu-alter");
  await field.fill("9");
  assert.match(await added(page, () => field.press("Tab")), /term/);
  await page.locator('svg.body [data-target^="message "][data-target*="/"]').first().waitFor({ state: "attached" });
});
