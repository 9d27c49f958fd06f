// Diagrams outside reveal.js: a plain page, Marp slides, and link previews of labs.

import assert from "node:assert/strict";
import test from "node:test";

import { Marp } from "@marp-team/marp-core";

import { elsewhere, embedding, live } from "./elsewhere.mjs";
import { assertSameDrawing, drawing, until } from "./hands.mjs";
import { address, open, turnStoryOff } from "./harness.mjs";
import { names } from "./in-labs.mjs";

turnStoryOff();

/** What a diagram shows at a step. */
async function shown(page, which, step) {
  const frame = await live(page, which);
  await frame.waitForFunction((step) => document.querySelector("[data-step]")?.dataset.step === String(step), step);
  return drawing(frame);
}

test("a plain page with buttons of its own: forward, back, to the last and back, and a reload", async (t) => {
  const site = await elsewhere(t, {
    "page.html": embedding(`
      <lightcone-diagram id="diagram" lab="raft/election" keys="none"></lightcone-diagram>
      <p><button>1</button> <button>2</button> <button>3</button> <button>4</button> <button>5</button></p>
      <script>
        const diagram = document.getElementById("diagram");
        diagram.setAttribute("step", location.hash.slice(1) || 1);
        addEventListener("click", ({ target }) => target.tagName === "BUTTON" && (location.hash = target.textContent));
        addEventListener("keydown", ({ key }) => key === "ArrowRight" && (location.hash = diagram.step + 1));
        addEventListener("hashchange", () => diagram.setAttribute("step", location.hash.slice(1)));
      </script>`),
  });
  const { page } = await open(t, { url: `${site}page.html` });
  const to = async (step) => {
    await page.getByRole("button", { name: String(step), exact: true }).click();
    return shown(page, 0, step);
  };
  const seen = [null, await shown(page, 0, 1)];
  for (const step of [2, 3, 4, 5]) seen.push(await to(step));
  for (const step of [4, 3, 2, 1, 5, 2]) assertSameDrawing(await to(step), seen[step]);
  await page.reload();
  assertSameDrawing(await shown(page, 0, 2), seen[2]);
  const frame = await live(page);
  await frame.evaluate(() => window.focus());
  await until(() => frame.evaluate(() => document.hasFocus()), "the focus");
  await page.keyboard.press("ArrowRight");
  assertSameDrawing(await shown(page, 0, 3), seen[3]);
});

test("Marp: a slide for each step, forward, back, to the last and back, and a reload", async (t) => {
  const steps = [1, 2, 3, 4, 5];
  const slides = steps.map((step) => `<lightcone-diagram lab="raft/election" step="${step}"></lightcone-diagram>`);
  const marp = new Marp({ html: { "lightcone-diagram": ["lab", "step"] }, script: false });
  const { html, css } = marp.render(slides.join("\n\n---\n\n"));
  // Marp makes the slides; which one is seen is its player's business, which is here one line.
  const style = `<style>${css} svg[data-marpit-svg] { display: none } svg:target, body:not(:has(svg:target)) svg:first-of-type { display: block }</style>`;
  let number = 0;
  const named = html.replace(/<svg data-marpit-svg/g, () => `<svg id="s${(number += 1)}" data-marpit-svg`);
  assert.equal(number, steps.length);
  const site = await elsewhere(t, { "slides.html": embedding(style + named) });
  const { page, shot } = await open(t, { url: `${site}slides.html` });
  const to = async (step) => {
    await page.evaluate((step) => (location.hash = `s${step}`), step);
    return shown(page, step - 1, step);
  };
  const seen = [null];
  for (const step of steps) seen.push(await to(step));
  for (const step of [4, 3, 2, 1, 5, 3]) assertSameDrawing(await to(step), seen[step]);
  await page.reload();
  assertSameDrawing(await shown(page, 2, 3), seen[3]);
  await shot("hosts-marp");
});

test("a link to a lab tells what it leads to, and what to embed", async (t) => {
  const { page } = await open(t, { url: "lab/raft/election/" });
  await page.getByRole("heading", { level: 1, name: names("raft/election").title }).waitFor();
  await live(page);
  await page.getByRole("link", { name: "Open the lab" }).click();
  await page.getByRole("heading", { level: 2, name: names("raft/election").headings[0] }).waitFor();
  assert.equal(page.url(), new URL("labs/#raft/election", await address()).href);
});
