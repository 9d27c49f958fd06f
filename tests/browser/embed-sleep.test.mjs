// Embedded diagrams without a frame of their own: distant ones, and those of a printed deck.

/* global Reveal */

import assert from "node:assert/strict";
import test from "node:test";

import { elsewhere, embedding, figures, installed, live } from "./elsewhere.mjs";
import { assertSameDrawing, drawing, laneMenu, until } from "./hands.mjs";
import { open } from "./harness.mjs";

/** Waits until just the diagrams at these places have frames. */
const haveFrames = (page, places) =>
  page.waitForFunction((places) => {
    const diagrams = [...document.querySelectorAll("lightcone-diagram")];
    return diagrams.every((diagram, place) => Boolean(diagram.shadowRoot.querySelector("iframe")) === places.includes(place));
  }, places);

async function article(t, attributes) {
  const body = `<lightcone-diagram id="diagram" ${attributes}></lightcone-diagram><p style="height: 5000px"></p><button>The end</button>`;
  const site = await elsewhere(t, { "page.html": embedding(body) });
  const { page } = await open(t, { url: `${site}page.html` });
  const frame = await live(page);
  const leave = async () => {
    await page.getByRole("button", { name: "The end" }).click();
    await haveFrames(page, []);
    await page.evaluate(() => {
      window.events = [];
      for (const type of ["ready", "stepchanged", "error"]) {
        window.diagram.addEventListener(type, ({ detail }) => window.events.push(`${type} ${detail.step}`));
      }
    });
  };
  const comeBack = () => page.evaluate(() => scrollTo(0, 0)).then(() => live(page));
  return { page, frame, leave, comeBack, events: () => page.evaluate(() => window.events.join()) };
}

async function deck(t, slides, query = "") {
  const html = (lightcone) => `<!DOCTYPE html><link rel="stylesheet" href="reveal/reveal.css">
    <div class="reveal"><div class="slides">${slides.map((slide) => `<section>${slide}</section>`).join("")}</div></div>
    <script>window.starts = 0; addEventListener("message", ({ data }) => (starts += data.type === "starting"));</script>
    <script src="reveal/reveal.js"></script><script src="${lightcone}embed/reveal.js"></script><script>Reveal.initialize();</script>`;
  const site = await elsewhere(t, { "deck.html": html }, { reveal: installed("reveal.js/dist") });
  return (await open(t, { url: `${site}deck.html${query}` })).page;
}

for (const attributes of ['src="raft?until=2s&t=200ms"', 'story src="raft?until=2s"', 'lab="raft/election"']) {
  test(`a distant diagram keeps its step and its edits: ${attributes}`, async (t) => {
    const { page, frame, leave, comeBack, events } = await article(t, `${attributes} step="3"`);
    await frame.locator('[data-step="3"]').waitFor();
    const unedited = await drawing(frame);
    await (await laneMenu(frame, "B")).getByRole("button", { name: "Crash", exact: true }).click();
    await frame.getByRole("button", { name: "Undo" }).waitFor();
    const place = await frame.locator(".embed-place").textContent();
    const words = await frame.locator(".embed-words").textContent();

    await leave();
    await until(async () => (await figures(page))[0], "the figure");
    await page.evaluate(() => window.diagram.setAttribute("keys", "none"));
    const woken = await comeBack();
    assert.equal(await woken.locator(".embed-place").textContent(), place);
    assert.equal(await woken.locator(".embed-words").textContent(), words);
    assert.equal(await events(), "");

    await woken.getByRole("button", { name: "Undo" }).click();
    assertSameDrawing(await drawing(woken), unedited);
  });
}

test("a sleeping diagram steps, stops at its last step, and has a figure of it", async (t) => {
  const { page, frame, leave, comeBack, events } = await article(t, 'story src="raft?until=2s"');
  const last = (await frame.locator(".embed-place").textContent()).split(" of ")[1];
  await leave();

  await page.evaluate(() => window.diagram.next());
  await until(async () => (await events()) === "stepchanged 2", "an event");
  await page.evaluate(() => window.diagram.goto(999));
  await page.getByRole("img", { name: `A run, step ${last}` }).waitFor();

  await (await comeBack()).locator(`[data-step="${last}"]`).waitFor();
  assert.equal(await events(), `stepchanged 2,stepchanged ${last}`);
});

test("a deck keeps only the current slide and its neighbours live", async (t) => {
  const page = await deck(t, Array(4).fill('<lightcone-diagram lab="raft/election" steps="1"></lightcone-diagram>'));
  await live(page, 1);
  await page.evaluate(() => Reveal.slide(3));
  await haveFrames(page, [2, 3]);
  await page.evaluate(() => Reveal.slide(0, 0, -1));
  await (await live(page, 0)).locator('[data-step="1"]').waitFor();
  await haveFrames(page, [0, 1]);
});

test("one frame draws all steps of a printed deck, and no page shows an address", async (t) => {
  const page = await deck(t, ['<lightcone-diagram story src="raft?until=2s" steps="4"></lightcone-diagram>'], "?print-pdf");
  for (const step of [1, 2, 3, 4, 5]) await page.getByRole("img", { name: `A run, step ${step}` }).waitFor();
  await haveFrames(page, []);

  await until(async () => new Set((await figures(page)).filter(Boolean)).size === 5, "a figure of its own for each step");
  assert.equal(await page.evaluate(() => window.starts), 1);
  assert.equal(await page.locator("lightcone-diagram a", { hasText: "http" }).count(), 0);
});
