// The diagram keeps its place under a click, its subject after an edit, and its elements while it scrolls.

import assert from "node:assert/strict";
import test from "node:test";

import { firstScreen, idle, toNode, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { lab, LAPTOP, sandboxOf, wholeStep } from "./in-labs.mjs";
import { longRun } from "./long-run.mjs";

turnStoryOff();

const viewport = { width: 1440, height: 900 };

/** Runs in the page: the rightmost message that ends `margin` px before the state and that a click can reach, and the point to click. */
function lastMessage(margin = 0) {
  const tail = document.querySelector("svg.tail").getBoundingClientRect();
  const edge = (document.querySelector(".scroll.down") ? tail.right : tail.left) - margin;
  const points = [...document.querySelectorAll("svg.body line.arrow")].filter((arrow) => arrow.getBoundingClientRect().right < edge).map((arrow) => {
    const { x, y, width, height } = arrow.getBoundingClientRect();
    return { target: arrow.dataset.target, x: Math.round(x + width / 2), y: Math.round(y + height / 2) };
  });
  const reachable = points.filter(({ target, x, y }) => document.elementFromPoint(x, y)?.dataset.target === target);
  return reachable.sort((one, other) => other.x - one.x)[0];
}

/** The panel takes up to this many px from the diagram, unless it shares the column of the rule's card. */
const PANEL = 400;

for (const [name, url, margin] of [
  ["a run that fills the window", "#paxos?t=100ms", PANEL],
  ["a long run beside the rule's card", longRun(2_000, 0.5, { rule: true }), 0],
  ["a story", "#paxos?t=300ms&view.story=true", PANEL],
]) {
  test(`clicking a message opens its panel and does not move ${name}`, async (t) => {
    const { page } = await open(t, { url, viewport });
    await firstScreen(page);
    await idle(page);
    const { target, x, y } = await page.evaluate(lastMessage, margin);
    const place = async () => {
      for (let frames = 0; frames < 3; frames += 1) await idle(page);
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

for (const [name, url] of [["a run", "#paxos?t=100ms&view.rule=false"], ["a scene", "labs/#paxos/single/4"]]) {
  test(`a panel does not cover the message whose click opens it, in ${name}`, async (t) => {
    const { page } = await open(t, { url, viewport });
    await firstScreen(page);
    await idle(page);
    const { target, x, y } = await page.evaluate(lastMessage);
    await page.mouse.click(x, y);
    await page.locator(".look-message").waitFor();
    await page.waitForFunction((target) => {
      const parts = ["svg.heads", `line.arrow[data-target="${target}"]`, "svg.tail"];
      const [heads, arrow, tail] = parts.map((part) => document.querySelector(part)?.getBoundingClientRect());
      return arrow && heads.right <= arrow.left && arrow.right <= tail.left;
    }, target);
  });
}

const STILL = { viewport: LAPTOP, context: { reducedMotion: "reduce" } };
const inFocus = (page) =>
  page.locator("svg.body .arrow.in-focus").evaluateAll((all) => [...new Set(all.map((arrow) => arrow.dataset.target))].sort().join());

test("after an edit, a lab's picture has the subject that it has after a reload", async (t) => {
  const { page } = await lab(t, "paxos/single/6", STILL);
  await toNode(page, "A", "Recover");
  await page.getByText("A is back, but").waitFor();
  await idle(page);
  const edited = await inFocus(page);
  assert.match(edited, /C#1/);
  assert.doesNotMatch(edited, /A#1\b/, "A's first ballot stays dim");

  await page.reload();
  await sandboxOf(page);
  await until(async () => (await inFocus(page)) === edited, "the same messages in focus");
});

test("after a control, a lab's picture keeps its subject", async (t) => {
  const { page } = await lab(t, "cast/orders/1", STILL);
  await page.getByText("best effort", { exact: true }).click();
  await until(async () => (await inFocus(page)) === "message A#1,message A#2", "A's broadcast alone in focus");
});

test("an answer keeps the order of the lanes", async (t) => {
  const { page } = await lab(t, "paxos/single/5", STILL);
  await wholeStep(page);
  await page.locator(".asks-all input").fill("coffee");
  await page.keyboard.press("Enter");
  await page.locator("svg.body .violation").first().waitFor({ state: "attached" });
  const lanes = await page.locator(".head-name").evaluateAll((all) => all.sort((a, b) => a.getBBox().y - b.getBBox().y).map((name) => name.dataset.target));
  assert.deepEqual(lanes, ["c1", "A", "B", "C", "c2"].map((node) => `lane ${node}`));
});

test("scrolling keeps the elements of the marks that stay", async (t) => {
  const { page } = await open(t, { url: longRun(2_000), viewport });
  await firstScreen(page);
  await idle(page);
  const layers = await page.locator(".layer-marks").elementHandles();
  const stays = (layer) => layer.evaluate((layer) => layer.isConnected);
  await page.locator(".scroll").evaluate((scroll) => scroll.scrollBy(1_024, 0));
  await until(async () => !(await stays(layers[0])), "the first chunk gone");
  assert.ok(await stays(layers.at(-1)));
});
