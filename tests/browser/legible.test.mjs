// The texts of the page's pictures are whole, uncovered and large enough.

import assert from "node:assert/strict";
import test from "node:test";

import { firstScreen, idle, press, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { lab, LAPTOP, PHONE } from "./in-labs.mjs";
import { smallType } from "./sight.mjs";

turnStoryOff();

/** Runs in the page: the texts that a selector finds, by whether they are wholly in sight or cut along the time axis. */
function texts(selector) {
  const box = (part) => document.querySelector(part)?.getBoundingClientRect();
  const [start, end] = box(".scroll.down") ? ["top", "bottom"] : ["left", "right"];
  const edges = [box("svg.heads")[end], box("svg.tail")?.[start] ?? box(".scroll")[end]];
  const found = { whole: [], cut: [] };
  for (const text of document.querySelectorAll(`svg.body > :not(.layer-now) ${selector}`)) {
    // A text's box is larger than its letters.
    const from = text.getBoundingClientRect()[start] + 5;
    const to = text.getBoundingClientRect()[end] - 5;
    if (edges.some((edge) => from < edge && edge < to)) found.cut.push(text.textContent);
    else if (edges[0] <= from && to <= edges[1]) found.whole.push(text.textContent);
  }
  return found;
}

for (const [url, viewport] of [["#raft?t=500ms", LAPTOP], ["#paxos?t=100ms", PHONE], ["labs/#paxos/single/6", LAPTOP]]) {
  test(`the edges of a scrolled diagram cut no word: ${url}`, async (t) => {
    const { page } = await open(t, { url, viewport });
    await firstScreen(page);
    for (let step = 0; step < 8; step += 1) {
      await page.locator(".scroll").evaluate((scroll) => scroll.scrollBy(scroll.matches(".down") ? { top: 17 } : { left: 17 }));
      await until(async () => {
        const { whole, cut } = await page.evaluate(texts, "text");
        return whole.length > 3 && cut.length === 0;
      }, `whole words after ${step + 1} moves`);
    }
  });
}

test("stepping keeps the last message's label wholly in sight", async (t) => {
  const { page } = await open(t, { url: "#paxos?t=100ms", viewport: { width: 800, height: 720 } });
  await firstScreen(page);
  let labels = 0;
  for (const key of [...Array(12).fill("ArrowRight"), ...Array(12).fill("ArrowLeft")]) {
    await press(page, key);
    await idle(page);
    if ((await page.locator(".last-arrow").count()) === 0) continue;
    await until(async () => (await page.evaluate(texts, "text.last")).whole.length > 0, "the label");
    labels += 1;
  }
  assert.ok(labels > 8, `${labels} labels`);
});

test("stepping onto a violation shows its whole sentence", async (t) => {
  const { page } = await lab(t, "paxos/single/6", { viewport: LAPTOP });
  await page.getByRole("button", { name: "Show all" }).click();
  await page.evaluate(() => document.activeElement.blur());
  await page.locator(".health.ahead").waitFor();
  await until(async () => {
    await press(page, "ArrowRight");
    await idle(page);
    return (await page.locator(".health.ahead").count()) === 0;
  }, "the violation");
  await until(async () => {
    const { whole, cut } = await page.evaluate(texts, "text.violation-text");
    return whole.length > 0 && cut.length === 0;
  }, "the sentence");
});

for (const [url, text] of [["#services", ".plot text"], ["#raft?t=1s&view.as=logs", ".log-epoch"], ["labs/#paxos/single/6", "svg.body text"]]) {
  test(`type has 12 px, and 18 px before an audience: ${url}`, async (t) => {
    const { page } = await open(t, { url, viewport: LAPTOP });
    await page.locator(text).first().waitFor();
    await idle(page);
    assert.deepEqual(await smallType(page, 12), []);
    await page.keyboard.press("v");
    await page.locator(`.presenting ${text}`).first().waitFor();
    await idle(page);
    await until(async () => (await smallType(page, 18)).length === 0, "type for a hall");
  });
}

test("a low frame does not scale its illustration down", async (t) => {
  const { page } = await open(t, { url: "?embed#services", viewport: { width: 700, height: 380 } });
  for (const text of [".illustration-picture text", ".plot text"]) await page.locator(text).first().waitFor();
  assert.deepEqual(await smallType(page, 12), []);
});

test("an exercise's type has 12 px on a phone, and 18 px before an audience", async (t) => {
  const { page } = await open(t, { url: "labs/#clocks/lamport/5", viewport: PHONE });
  const hasType = (least) => {
    const image = document.querySelector(".exercise-picture img");
    if (!image) return false;
    const svg = decodeURIComponent(image.src);
    const sizes = [...svg.matchAll(/font-size="([\d.]+)"/g)].map(([, size]) => Number(size));
    const scale = image.width / Number(/viewBox="\S+ \S+ (\S+)/.exec(svg)[1]);
    return sizes.length > 0 && Math.min(...sizes) * scale > least - 0.1;
  };
  await page.waitForFunction(hasType, 12);
  await page.setViewportSize(LAPTOP);
  await page.getByRole("button", { name: "Present" }).click();
  await page.waitForFunction(hasType, 18);
});

test("on a phone, Show all covers neither the switch of views nor the heads' texts", async (t) => {
  const { page } = await lab(t, "clocks/vector/3", { viewport: PHONE });
  await page.locator(".sight-switch").getByText("Space-time").click();
  await page.locator("svg.heads text").first().waitFor();
  await page.getByRole("button", { name: "Controls and panels" }).click();
  const covered = await page.getByRole("button", { name: "Show all" }).evaluate((button) => {
    const own = button.getBoundingClientRect();
    const overlaps = ({ left, right, top, bottom }) => left < own.right && own.left < right && top < own.bottom && own.top < bottom;
    const others = [...document.querySelectorAll(".sight-switch, svg.heads text")];
    return others.filter((other) => overlaps(other.getBoundingClientRect())).map((other) => other.textContent);
  });
  assert.deepEqual(covered, []);
});

test("on a phone, a lab shows the logs of seven servers at once", async (t) => {
  const { page } = await open(t, { url: "labs/#raft/replication/5", viewport: PHONE });
  await page.waitForFunction(() => {
    const last = document.querySelectorAll(".log-row")[6];
    return last && last.getBoundingClientRect().bottom <= last.closest(".logs").getBoundingClientRect().bottom;
  });
  await page.waitForFunction(() => document.querySelector(".logs").scrollWidth <= innerWidth);
});
