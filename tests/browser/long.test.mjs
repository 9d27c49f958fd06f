// A long sitting: runs that take long to compute, many steps forth and back, and panels that come and go. The harness
// fails on anything that goes wrong in the page meanwhile.

import assert from "node:assert/strict";
import test from "node:test";

import { undrivable } from "./browser.mjs";
import { card, cards, drawing, assertSameDrawing, laneMenu, pause, playhead, press, ready, script, until } from "./hands.mjs";
import { open, sweep, turnStoryOff } from "./harness.mjs";
import { longRun } from "./long-run.mjs";

turnStoryOff();

const SIZE = { width: 1440, height: 900 };
/** So long that nobody's machine computes it in a moment. */
const EVENTS = 150_000;
/** How much slower the processor is made, so that there is time to see what happens meanwhile. */
const SLOWER = 6;
const UNTHROTTLED = undrivable("WebDriver cannot slow Firefox down");

/** Opens a page whose processor can be slowed down. Chromium does that by keeping it busy, so keep those times short. */
async function throttled(t, url) {
  const { page, shot } = await open(t, { url, viewport: SIZE });
  await ready(page);
  const cdp = await page.context().newCDPSession(page);
  const slow = (rate = SLOWER) => cdp.send("Emulation.setCPUThrottlingRate", { rate });
  return { page, shot, slow, fast: () => slow(1) };
}

/** Opens a long run on a slow machine; it is being computed. */
async function slowly(t, share = 0) {
  const opened = await throttled(t, "#raft?t=0s");
  await opened.slow();
  await opened.page.evaluate((link) => void (location.hash = link), longRun(EVENTS, share));
  return opened;
}

/** The bar that tells how far the run has come, and the button beside it. */
function progress(page, name = "Computing") {
  const bar = page.getByRole("group", { name, exact: true });
  const percent = async () => Number((await bar.textContent()).match(/(\d+) %/)[1]);
  return { bar, percent, press: (button) => bar.getByRole("button", { name: button, exact: true }) };
}

/** The same run once it is all there. */
async function computed(page) {
  await progress(page).bar.waitFor({ state: "hidden" });
  await ready(page);
}

/** Opens a long run, and waits until it is all there. */
async function computedRun(t, events, share) {
  const opened = await throttled(t, longRun(events, share));
  await computed(opened.page);
  return opened;
}

test("a long run opens at once, says how far it is, and answers meanwhile", UNTHROTTLED, async (t) => {
  const { page, shot, fast } = await slowly(t);
  const { bar, percent } = progress(page);
  const resuming = page.waitForRequest(/-link_raft\.wasm$/);
  await bar.waitFor();
  await resuming;
  await pause(page);
  const first = await percent();
  const before = await playhead(page);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await until(async () => (await playhead(page)).event > before.event, "a step while it is being computed");
  assert.match((await playhead(page)).place, /so far, still computing/);
  await shot("computing");
  await until(async () => (await percent()) > first, "progress");
  await fast();
  await computed(page);
  assert.match((await playhead(page)).place, /of 1[45]\d{4}$/);
});

test("a run that is cancelled by a click stays as far as it has come, and can go on", UNTHROTTLED, async (t) => {
  const { page, shot, fast } = await slowly(t);
  await progress(page).bar.waitFor();
  await progress(page).press("Cancel").click();
  await fast();
  const stopped = progress(page, "Computed");
  await stopped.bar.waitFor();
  await shot("stopped");
  const { place } = await playhead(page);
  assert.match(place, /so far$/);
  await pause(page);
  await press(page, "ArrowRight", "ArrowLeft");
  await stopped.press("Go on").click();
  await computed(page);
  assert.match((await playhead(page)).place, /of 1[45]\d{4}$/);
});

test("an edit of a long run that is cancelled by Escape is not done", UNTHROTTLED, async (t) => {
  const { page, shot, slow, fast } = await computedRun(t, EVENTS / 2, 0.3);
  const before = { ...(await playhead(page)), cards: await cards(page), drawn: await drawing(page) };
  await laneMenu(page, "C");
  await slow(SLOWER * 2);
  await page.keyboard.press("c");
  await progress(page).bar.waitFor();
  await shot("computing an edit");
  await page.keyboard.press("Escape");
  await fast();
  await until(async () => (await script(page)).length === 0, "an empty script");
  await progress(page).bar.waitFor({ state: "hidden" });
  const after = { ...(await playhead(page)), cards: await cards(page) };
  // More may be there by now: what is beside the window is drawn when there is time.
  const isAsBefore = async () => {
    const drawn = new Set(await drawing(page));
    return before.drawn.every((mark) => drawn.has(mark));
  };
  await until(isAsBefore, "the drawing as it was");
  assert.deepEqual([after.place, after.now, after.cards], [before.place, before.now, before.cards]);
  await (await laneMenu(page, "C")).getByRole("button", { name: "Crash", exact: true }).click();
  await until(async () => (await card(page, "C")).condition === "down", "the crash, after all");
  await computed(page);
});

test("another run shows the one before, dimmed, until it has come to the playhead", UNTHROTTLED, async (t) => {
  const { page, shot, slow, fast } = await computedRun(t, EVENTS, 0.8);
  const before = { ...(await playhead(page)), drawn: await drawing(page) };
  const fold = page.locator("#panel-setup .fold");
  if ((await fold.getAttribute("aria-expanded")) === "false") await fold.click();
  const seed = page.locator('#panel-setup input[name="seed"]');
  await seed.fill("2");
  await slow();
  await seed.press("Enter");
  await progress(page).bar.waitFor();
  await page.locator(".awaiting").waitFor();
  await shot("awaiting");
  assertSameDrawing(await drawing(page), before.drawn);
  await progress(page).press("Cancel").click();
  await fast();
  await page.locator(".awaiting").waitFor({ state: "detached" });
  assertSameDrawing(await drawing(page), before.drawn);
  assert.equal((await playhead(page)).place, before.place);
  assert.equal(await seed.inputValue(), "1");
});

sweep("sixty steps forth and back, with panels that come and go, end where they began", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: SIZE });
  await ready(page);
  await pause(page);
  await press(page, "Home", "ArrowRight");
  const before = { place: (await playhead(page)).place, cards: await cards(page), drawn: await drawing(page) };
  const panels = ["Next", "Nodes", "Invariants", "Script", "Set-up"];
  const fold = (step) => page.locator(".side").getByRole("button", { name: panels[step % panels.length], exact: true }).click();
  for (const key of ["ArrowRight", "ArrowLeft"]) {
    for (let step = 0; step < 60; step += 1) {
      await press(page, key);
      if (step % 6 === 0) await fold(step / 6);
      if (step % 10 === 0) await page.keyboard.press(step % 20 === 0 ? "e" : "Escape");
    }
  }
  await page.keyboard.press("Escape");
  await page.locator("[data-pick]").waitFor({ state: "detached" });
  assert.equal((await playhead(page)).place, before.place);
  assert.deepEqual(await cards(page), before.cards);
  assertSameDrawing(await drawing(page), before.drawn);
});

test("holding a key down steps as fast as the page can", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: SIZE });
  await ready(page);
  await pause(page);
  await press(page, "Home");
  for (let step = 0; step < 60; step += 1) await page.keyboard.down("ArrowRight");
  await page.keyboard.up("ArrowRight");
  await until(async () => (await playhead(page)).event >= 60, "60 steps");
  for (let step = 0; step < 60; step += 1) await page.keyboard.down("ArrowLeft");
  await page.keyboard.up("ArrowLeft");
  await until(async () => (await playhead(page)).event === 0, "the beginning");
});
