// The diagram stays in place under a click, and keeps its elements while it scrolls.

import assert from "node:assert/strict";
import test from "node:test";

import { firstScreen, painted, until } from "./hands.mjs";
import { open } from "./harness.mjs";
import { longRun } from "./long-run.mjs";

const viewport = { width: 1440, height: 900 };

/** Runs in the page: the rightmost message that a click can reach, and the point to click. */
function lastMessage() {
  const points = [...document.querySelectorAll("svg.body line.arrow")].map((arrow) => {
    const { x, y, width, height } = arrow.getBoundingClientRect();
    return { target: arrow.dataset.target, x: Math.round(x + width / 2), y: Math.round(y + height / 2) };
  });
  const reachable = points.filter(({ target, x, y }) => document.elementFromPoint(x, y)?.dataset.target === target);
  return reachable.sort((one, other) => other.x - one.x)[0];
}

for (const [name, url] of [["a run that fills the window", "#paxos?t=100ms"], ["a long run", longRun(2_000)]]) {
  test(`clicking a message opens its panel and does not move ${name}`, async (t) => {
    const { page } = await open(t, { url, viewport });
    await firstScreen(page);
    await painted(page);
    const { target, x, y } = await page.evaluate(lastMessage);
    const place = async () => {
      for (let frames = 0; frames < 3; frames += 1) await painted(page);
      return page.locator(`line.arrow[data-target="${target}"]`).first().evaluate((arrow) => arrow.getBoundingClientRect().toJSON());
    };
    const before = await place();
    await page.mouse.click(x, y);
    await page.locator(".look-message").waitFor();
    await page.locator(".scroll[aria-activedescendant]").waitFor();
    assert.deepEqual(await place(), before);
    await page.getByRole("button", { name: "Clear the selection" }).click();
    await page.locator(".side").waitFor({ state: "hidden" });
    assert.deepEqual(await place(), before);
  });
}

test("scrolling keeps the elements of the marks that stay", async (t) => {
  const { page } = await open(t, { url: longRun(2_000), viewport });
  await firstScreen(page);
  await painted(page);
  const layers = await page.locator(".layer-marks").elementHandles();
  const stays = (layer) => layer.evaluate((layer) => layer.isConnected);
  await page.locator(".scroll").evaluate((scroll) => scroll.scrollBy(1_024, 0));
  await until(async () => !(await stays(layers[0])), "the first chunk gone");
  assert.ok(await stays(layers.at(-1)));
});
