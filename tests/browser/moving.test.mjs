// The panels beside a busy run, while its playhead moves and when it rests.

import assert from "node:assert/strict";
import test from "node:test";

import { cards, idle, pause, playhead, press, ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { longRun } from "./long-run.mjs";

turnStoryOff();

async function busy(t) {
  const { page } = await open(t, { url: longRun(3_000, 0.4) });
  await ready(page);
  return page;
}

const nodes = async (page) => JSON.stringify(await cards(page));

test("the panels follow a playing run, and show its exact moment when it is paused", async (t) => {
  const page = await busy(t);
  await page.keyboard.press("Space");
  for (let changes = 0; changes < 2; changes += 1) {
    const before = await nodes(page);
    await until(async () => (await nodes(page)) !== before, "the nodes to change");
  }
  await pause(page);
  const paused = await nodes(page);
  await press(page, "ArrowRight", "ArrowLeft");
  assert.equal(await nodes(page), paused);
});

test("the panels catch up with a playhead that is held still", async (t) => {
  const page = await busy(t);
  const { x, y, width, height } = await page.locator(".scrubber").boundingBox();
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await idle(page);
  assert.ok((await page.locator(".card .log-item").count()) > 0);
  await page.mouse.move(x, y + height / 2, { steps: 5 });
  await until(async () => (await page.locator(".card .log-item").count()) === 0, "the empty logs of the start");
  await page.mouse.up();
  assert.equal((await playhead(page)).event, 0);
});

test("the wheel reaches the end of a long list of what comes next", async (t) => {
  const page = await busy(t);
  const list = page.getByRole("list", { name: "What may happen next" });
  const count = Number.parseInt(await page.locator(".next-count").textContent());
  assert.ok(count > 15, `${count} wait`);
  // On a busy machine, one turn of the wheel can miss the list.
  await until(async () => {
    await list.hover();
    await page.mouse.wheel(0, 60);
    return (await list.getByRole("listitem").count()) === Math.min(count, 24);
  }, "all rows");
});
