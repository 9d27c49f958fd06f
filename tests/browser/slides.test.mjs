// A deck of reveal.js with two diagrams whose steps are fragments: however one comes to a slide, it shows the same.

/* global Reveal */

import assert from "node:assert/strict";
import test from "node:test";

import { inFirefox } from "./browser.mjs";
import { elsewhere, figures, installed, live } from "./elsewhere.mjs";
import { assertSameDrawing, drawing, until } from "./hands.mjs";
import { open } from "./harness.mjs";

const deck = (lightcone) => `<!DOCTYPE html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <title>Consensus</title>
    <link rel="stylesheet" href="reveal/reveal.css">
    <link rel="stylesheet" href="reveal/theme/white.css">
  </head>
  <body>
    <div class="reveal"><div class="slides">
      <section><h2>Consensus</h2></section>
      <section><lightcone-diagram lab="raft/election" steps="3"></lightcone-diagram></section>
      <section><h2>Meanwhile</h2><p class="fragment">Something else.</p></section>
      <section><lightcone-diagram src="#raft?t=160ms" data-steps="2" step="2"></lightcone-diagram></section>
      <section><h2>The end</h2></section>
    </div></div>
    <script src="reveal/reveal.js"></script>
    <script src="reveal/plugin/notes.js"></script>
    <script src="${lightcone}embed/reveal.js"></script>
    <script>Reveal.initialize({ hash: true, transition: "none", plugins: [RevealLightcone, RevealNotes] });</script>
  </body>
</html>`;

/** The same for those who only paste what *Share* gives them. */
const pasted = (lightcone) => deck(lightcone).replace("RevealLightcone, ", "").replace("white.css", "black.css");

/** Where the deck can be: slide and fragment (-1: none yet), and the step of the slide's diagram. */
const PLACES = [
  [0, -1],
  [1, -1, 1], [1, 0, 2], [1, 1, 3], [1, 2, 4],
  [2, -1], [2, 0],
  [3, -1, 2], [3, 0, 3], [3, 1, 4],
  [4, -1],
];
const LAST = PLACES.length - 1;

async function present(t, url = "", page = deck) {
  const site = await elsewhere(t, { "deck.html": page }, { reveal: installed("reveal.js/dist") });
  const opened = await open(t, { url: `${site}deck.html${url}` });
  await opened.page.waitForFunction(() => window.Reveal?.isReady());
  return opened;
}

/** Waits until the deck is at a place and its diagram (this one of all) at that step, and says what the diagram shows. */
async function shown(page, [slide, fragment, step], which = slide === 1 ? 0 : 1) {
  await page.waitForFunction(
    ([slide, fragment]) => {
      const { indexh, indexf } = Reveal.getState();
      return indexh === slide && (indexf ?? -1) === fragment;
    },
    [slide, fragment],
  );
  if (!step) return null;
  const frame = await live(page, which);
  await frame.waitForFunction((step) => document.querySelector("[data-step]")?.dataset.step === String(step), step);
  return drawing(frame);
}

/** What each diagram shows at each place, on the way through the deck. */
async function through(page) {
  const seen = [];
  for (const [number, place] of PLACES.entries()) {
    if (number > 0) await page.keyboard.press("ArrowRight");
    seen.push(await shown(page, place));
  }
  return seen;
}

test("forward, back, a jump to the end and back, and a reload show the same frames", async (t) => {
  const { page, shot } = await present(t);
  const seen = await through(page);
  const drawn = seen.filter(Boolean).map((marks) => marks.join("\n"));
  assert.equal(new Set(drawn).size, drawn.length, "each step looks different");

  for (let number = LAST - 1; number >= 0; number -= 1) {
    await page.keyboard.press("ArrowLeft");
    const now = await shown(page, PLACES[number]);
    if (now) assertSameDrawing(now, seen[number]);
  }

  // In the middle of the first diagram.
  for (let number = 1; number <= 3; number += 1) await page.keyboard.press("ArrowRight");
  assertSameDrawing(await shown(page, PLACES[3]), seen[3]);
  await shot("slides-reveal");
  await page.keyboard.press("End");
  await shown(page, PLACES[LAST]);
  await page.evaluate(() => Reveal.slide(1, 0, 1));
  assertSameDrawing(await shown(page, PLACES[3]), seen[3]);
  // The deck writes its address once a second.
  await page.waitForURL(/#\/1\/0\/1$/);
  await page.reload();
  await page.waitForFunction(() => window.Reveal?.isReady());
  assertSameDrawing(await shown(page, PLACES[3]), seen[3]);
});

test("the deck's keys work with the diagram focused, and loading takes no focus", async (t) => {
  const { page } = await present(t, "#/1");
  await shown(page, PLACES[1]);
  assert.equal(await page.evaluate(() => document.activeElement.tagName), "BODY");
  const frame = await live(page);
  await frame.evaluate(() => window.focus());
  await until(() => frame.evaluate(() => document.hasFocus()), "the focus");
  await page.keyboard.press("ArrowRight");
  await shown(page, PLACES[2]);
  await page.keyboard.press("Space");
  await shown(page, PLACES[3]);
  await page.keyboard.press("PageUp");
  await shown(page, PLACES[2]);
  await page.keyboard.press("o");
  await page.waitForFunction(() => Reveal.isOverview());
  await page.keyboard.press("Escape");
  await page.waitForFunction(() => !Reveal.isOverview());
  await page.keyboard.press("End");
  await shown(page, PLACES[LAST]);
});

test("the diagram's own buttons move the deck, and the deck's keys go on from there", async (t) => {
  const { page } = await present(t, "#/1");
  await shown(page, [1, -1, 1]);
  const press = async (name, which = 0) => {
    const button = (await live(page, which)).getByRole("button", { name });
    // A deck scales its slides, and Playwright cannot reach into a scaled frame of Firefox with the mouse.
    await (inFirefox ? button.dispatchEvent("click") : button.click());
  };
  await press("Forward");
  await press("Forward");
  await shown(page, [1, 1, 3]);
  await page.keyboard.press("ArrowRight");
  await shown(page, [1, 2, 4]);
  await press("Back");
  await shown(page, [1, 1, 3]);

  // Past the steps of the slide the deck goes back step by step.
  for (let step = 4; step <= 5; step += 1) await press("Forward");
  await shown(page, [1, 2, 5]);
  await page.keyboard.press("PageUp");
  await shown(page, [1, 2, 4]);
  await page.keyboard.press("PageUp");
  await shown(page, [1, 1, 3]);

  // It is the same on the way back from the next slide, and before the first step of a slide.
  await press("Forward");
  await press("Forward");
  await page.keyboard.press("PageDown");
  await shown(page, [2, -1]);
  await page.keyboard.press("PageUp");
  await shown(page, [1, 2, 5]);
  await page.evaluate(() => Reveal.slide(3));
  await shown(page, [3, -1, 2]);
  await press("Back", 1);
  await shown(page, [3, -1, 1]);
  await page.keyboard.press("PageDown");
  await shown(page, [3, -1, 2]);
  await page.keyboard.press("PageDown");
  await shown(page, [3, 0, 3]);

  // WebDriver's windows fill no screen.
  if (inFirefox) return;
  const fillsScreen = (wanted) => page.waitForFunction((wanted) => Boolean(document.fullscreenElement) === wanted, wanted);
  await press("Full screen", 1);
  await fillsScreen(true);
  await page.keyboard.press("v");
  await fillsScreen(false);
  await page.keyboard.press("v");
  await fillsScreen(true);
  assert.equal(await page.evaluate(() => Reveal.isPaused()), false);
  // Another slide ends full screen, and v is the deck's key again.
  await page.keyboard.press("End");
  await shown(page, PLACES[LAST]);
  await fillsScreen(false);
  await page.keyboard.press("v");
  await page.waitForFunction(() => Reveal.isPaused());
});

test("the speaker's view shows the step of the deck", async (t) => {
  const { page, context } = await present(t, "#/1");
  await shown(page, PLACES[1]);
  const [speaker] = await Promise.all([context.waitForEvent("page"), page.keyboard.press("s")]);
  const current = async () => (await speaker.locator("#current-slide iframe").elementHandle()).contentFrame();
  const step = async (place) => {
    const frame = await current();
    await frame.waitForFunction(() => window.Reveal?.isReady());
    return shown(frame, place);
  };
  assertSameDrawing(await step(PLACES[1]), await shown(page, PLACES[1]));
  for (const number of [2, 3, 4]) {
    await page.keyboard.press("ArrowRight");
    assertSameDrawing(await step(PLACES[number]), await shown(page, PLACES[number]));
  }
  await page.keyboard.press("ArrowLeft");
  assertSameDrawing(await step(PLACES[3]), await shown(page, PLACES[3]));
});

test("what is printed has a page for each step, with its figure", async (t) => {
  const { page, shot } = await present(t, "?print-pdf");
  const steps = [1, 2, 3, 4].map((step) => `raft/election/${step}.svg`);
  await until(async () => (await figures(page)).slice(0, 4).join() === steps.join(), "a page for each step");
  assert.equal((await figures(page)).length, 7);
  for (const step of [2, 3, 4]) await page.getByAltText(`A run, step ${step}`).waitFor();
  await until(async () => new Set((await figures(page)).filter(Boolean)).size === 7, "a figure of its own for each step");
  await shot("slides-paper");
});

test("a deck that names no plugin steps all the same, and its diagrams are as dark as it is", async (t) => {
  const { page } = await present(t, "", pasted);
  await page.keyboard.press("ArrowRight");
  await shown(page, [1, -1, 1]);
  await page.keyboard.press("ArrowRight");
  await shown(page, [1, 0, 2]);
  const frame = await live(page, 0);
  assert.match(frame.url(), /[?&]theme=dark[&#]/);
});

test("steps come in their turn among fragments, a dark slide has a dark diagram, and a click in the overview opens one", async (t) => {
  const slides = `
    <section><lightcone-diagram lab="raft/election" steps="1" step="0"></lightcone-diagram><p class="fragment">And then?</p></section>
    <section data-visibility="uncounted" data-background-color="#000"><lightcone-diagram lab="raft/election" steps="1"></lightcone-diagram></section>
    <section><lightcone-diagram lab="raft/election" still></lightcone-diagram></section>`;
  const own = (lightcone) => deck(lightcone).replace("RevealLightcone, ", "").replace(/<section>.*<\/section>/s, slides);
  const { page } = await present(t, "", own);
  const then = page.locator("p", { hasText: "And then?" });
  const isThere = () => then.evaluate((then) => then.classList.contains("visible"));
  await shown(page, [0, -1, 1], 0);
  await page.keyboard.press("ArrowRight");
  await shown(page, [0, 0, 2], 0);
  assert.equal(await isThere(), false);
  await page.keyboard.press("ArrowRight");
  await until(isThere, "the sentence after the diagram's steps");
  await page.keyboard.press("ArrowRight");
  await shown(page, [1, -1, 1], 1);
  assert.match((await live(page, 1)).url(), /[?&]theme=transparent-dark[&#]/);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await shown(page, [2, -1]);
  assert.deepEqual((await figures(page)).at(-1), "raft/election/1.svg", "what is to be a figure remains one");

  await page.keyboard.press("o");
  await page.waitForFunction(() => Reveal.isOverview());
  const box = await page.locator("lightcone-diagram").nth(1).boundingBox();
  await page.mouse.click(box.x + box.width / 2, box.y + box.height / 2);
  await page.waitForFunction(() => !Reveal.isOverview() && Reveal.getState().indexh === 1);
});
