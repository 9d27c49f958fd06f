// The inputs that the benchmarks of the page share, in the form that `measure` takes.

import { browser } from "./browser.mjs";
import { install } from "./frames.mjs";
import { telling } from "./hands.mjs";

export const VIEWPORT = { width: 1920, height: 1080 };
/** A run that takes longer than this to open is told of, and not measured. */
export const PATIENCE = 60_000;

/** A page of its own in a fresh profile, so that nothing is cached. */
export async function fresh() {
  const context = await (await browser()).newContext({ viewport: VIEWPORT });
  context.setDefaultTimeout(PATIENCE);
  await context.addInitScript(install);
  const page = await context.newPage();
  const cdp = await context.newCDPSession(page);
  await cdp.send("Performance.enable", { timeDomain: "threadTicks" });
  return { context, page, cdp };
}

export const key = (page) => ({ type: "keydown", sign: "now", act: () => page.keyboard.press("ArrowRight") });

/** One move of the pointer, forth and back by turns, so that it stays in the window. */
export const drags = (page, x, y) => ({
  type: "pointermove",
  sign: "now",
  act: (count) => page.mouse.move(x + (count % 2 === 0 ? 60 : 0) + (count % 7) * 5, y),
});

/** So far with every turn of the wheel that new marks come into sight in every frame. Where lanes are higher than the window
 * the wheel goes down and up them, unless it is turned sideways. */
export const wheel = (page, turn = [0, 256]) => ({
  type: "wheel",
  sign: "scrolled",
  before: () => page.evaluate(async () => {
    const scroll = document.querySelector(".scroll");
    if (!scroll || scroll.scrollLeft + scroll.clientWidth < scroll.scrollWidth - 300) return;
    scroll.scrollLeft = 0;
    for (let count = 0; count < 3; count += 1) await new Promise((resolve) => requestAnimationFrame(resolve));
  }),
  act: () => page.mouse.wheel(...turn),
});

export async function playhead(page) {
  const { x, y, width, height } = await page.locator(".now-pill").boundingBox();
  return [x + width / 2, y + height / 2];
}

/** Crashes a node at the playhead; each time the crash before is taken back. */
export function edit(page) {
  const crash = page.locator('[data-sheet="lane"]').getByRole("button", { name: /^Crash/ }).first();
  let place;
  const before = async (count) => {
    if (count > 0) await telling(page, () => page.keyboard.press("u"));
    await page.locator('article[data-node] .card-name').nth(count % 5).click();
    await crash.waitFor();
    const { x, y, width, height } = await crash.boundingBox();
    place = [x + width / 2, y + height / 2];
    // What the page does a while after an edit is over.
    await page.waitForTimeout(400);
  };
  return { type: "click", sign: "said", before, act: () => page.mouse.click(...place) };
}
