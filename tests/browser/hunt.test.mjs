// "Try to break it": the promises of a protocol, and a hunt for a run that breaks one. Which run a hunt finds is left open.

import assert from "node:assert/strict";
import test from "node:test";

import { invariants, openExample, playhead, press, ready, script, toNode, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { schemes, sideways, smallTargets, violations } from "./sight.mjs";

turnStoryOff();

const DESK = { width: 1280, height: 720 };
const PHONE = { width: 390, height: 844 };
const BROKEN = "#paxos?p.variant=ignore-accepted&t=300ms";

/** @typedef {import("playwright-core").Page} Page */

/**
 * A page with the panel open.
 * @param {import("node:test").TestContext} t
 * @param {string} url
 * @param {object} [options] those of `open`
 */
async function hunting(t, url, options = {}) {
  const opened = await open(t, { url, viewport: DESK, ...options });
  const { page } = opened;
  await ready(page);
  const tab = page.getByRole("tab", { name: "Break it" });
  if (await tab.isVisible()) await tab.click();
  else await page.locator('[data-panel="hunt"] .fold').press("Enter");
  await page.locator(".hunt").waitFor();
  return opened;
}

/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const button = (page, name) => page.locator(".hunt").getByRole("button", { name });

/**
 * The text of the answer of this sort, once its heading is in sight.
 * @param {Page} page
 * @param {string} sort
 */
async function answer(page, sort) {
  const whole = page.locator(`[data-hunt="${sort}"]`);
  const inSight = () =>
    whole.locator(".explore-head").evaluate((head) => {
      const { left, top, bottom } = head.getBoundingClientRect();
      return [top + 2, bottom - 2].every((y) => head.contains(document.elementFromPoint(left + 2, y)));
    });
  await until(inSight, "the answer's heading is in sight");
  return whole.innerText();
}

/** @param {string} text an answer that found nothing */
const runs = (text) => Number(text.match(/Nothing found in ([\d\u202f]+) run/)[1].replace(/\D/g, ""));

test("a failure opens as a story that ends at its violation", async (t) => {
  const { page } = await hunting(t, BROKEN, { story: true });
  await button(page, "Try hostile runs").click();
  await answer(page, "broken");
  await button(page, "Show the failure").click();
  await page.locator(".pane.story .episode-title.broken").first().waitFor();
});

test("a variant's failure opens at its violation, can be edited, and the reader's run comes back", async (t) => {
  const { page } = await hunting(t, BROKEN);
  assert.match(await page.locator(".hunt").innerText(), /the protocol promises:[^]*under all benign faults[^]*Benign faults are/);
  const [own, ownScript] = [await playhead(page), await script(page)];
  await button(page, "Try hostile runs").click();
  const text = await answer(page, "broken");
  assert.match(text, /^A run violates “[^]*\d+ servers? and \d+ clients?, with .*variant=ignore-accepted/);
  assert.doesNotMatch(text, /does not promise|cancelled/);
  const [, broken] = text.match(/^A run violates “(.*?)”\./);
  await until(async () => (await invariants(page)).violated.includes(broken), "the violation at the playhead");
  const found = await script(page);

  await toNode(page, "A", "Crash and lose disk");
  assert.equal((await script(page)).length, found.length + 1);
  await button(page, "Back to your run").click();
  await until(async () => String(await script(page)) === String(ownScript), "the reader's script");
  assert.deepEqual(await playhead(page), own);
  await button(page, "Show the failure").click();
  await until(async () => (await invariants(page)).violated.includes(broken), "the violation again");
  await press(page, "u");
  assert.deepEqual(await playhead(page), own);
});

test("Escape and Cancel stop a hunt, which goes on where it stopped until the run changes", async (t) => {
  const { page } = await hunting(t, "#raft?t=300ms");
  const counted = () => page.locator(".hunt .fact dd").first().innerText().then((text) => Number(text.replace(/\D/g, "")));
  await button(page, "Try hostile runs").press("Enter");
  await until(async () => (await counted()) > 0, "some runs");
  await page.keyboard.press("Escape");
  const first = await answer(page, "nothing");
  assert.match(first, /^Cancelled\.[^]*no proof[^]*A variant leaves out one rule/);
  // The button has kept the focus.
  await page.keyboard.press("Enter");
  await page.locator('[data-hunt="searching"]').waitFor();
  assert.ok((await counted()) >= runs(first));
  await until(async () => (await counted()) > runs(first), "more runs");
  await button(page, "Cancel").click();
  assert.ok(runs(await answer(page, "nothing")) > runs(first));

  await button(page, "Choose a variant").click();
  await page.getByRole("combobox", { name: "variant" }).selectOption("vote-without-log-check");
  await button(page, "Try hostile runs").waitFor();
  assert.doesNotMatch(await page.locator(".hunt").innerText(), /Nothing found/);
});

test("Cancel during shrinking opens the smallest failing run so far", async (t) => {
  // This failure takes seconds to shrink. A worker would shrink most others before the page has shown that it does.
  const { page } = await hunting(t, "#cockroach?p.variant=no-refresh&t=300ms");
  await page.locator(".hunt").evaluate((panel) => {
    const cancel = () => panel.querySelector('[data-hunt="shrinking"]') && panel.querySelector(".hunt-cancel").click();
    new MutationObserver(cancel).observe(panel, { subtree: true, attributeFilter: ["data-hunt"] });
  });
  await button(page, "Try hostile runs").click();
  assert.match(await answer(page, "broken"), /You cancelled the shrinking/);
  await page.locator(".health.violated").waitFor();
});

test("a run with a lost disk has left the promises, and only a hunt beyond them keeps that fault", async (t) => {
  const { page, shot } = await hunting(t, "#paxos?t=0s");
  assert.equal(await page.locator(".hunt-voided").isVisible(), false);
  await openExample(page, "An acceptor with amnesia");
  await press(page, "End");
  const excuse = page.locator('[data-monitor="agreement"]').getByText("The faults of this run include lost disks. The protocol does not promise this then.");
  await excuse.scrollIntoViewIfNeeded();
  await shot("hunt-excuse");
  assert.match(await page.locator(".hunt-voided").innerText(), /^The faults of this run include lost disks\. The protocol does not promise .*“service after healing”/);
  assert.match(await page.locator(".hunt-left-out").innerText(), /leave out this run's lost disks/);
  await page.getByRole("checkbox", { name: "go beyond the promises" }).check();
  await page.locator(".hunt-left-out").waitFor({ state: "hidden" });
  await button(page, "Try hostile runs").click();
  assert.match(await answer(page, "broken"), /The faults of this run include lost disks\. The protocol does not promise “.+” then\./);
  await shot("hunt-beyond");
});

test("the panel begins folded for a reader whose stored preferences do not name it", async (t) => {
  const { page, context } = await open(t, { url: "#raft?t=0s" });
  await context.addInitScript(() => localStorage.setItem("lightcone.habits", JSON.stringify({ folded: ["nodes"], aside: false })));
  await page.reload();
  await page.locator('[data-panel="nodes"] .fold[aria-expanded="false"]').waitFor();
  assert.equal(await page.locator('[data-panel="hunt"] .fold').getAttribute("aria-expanded"), "false");
});

for (const [name, viewport] of [["desk", DESK], ["phone", PHONE]]) {
  for (const colorScheme of schemes(name)) {
    test(`${name}, ${colorScheme}: a model's failure is legible, and leads to what clients saw`, async (t) => {
      const { page, shot } = await hunting(t, "#multi_paxos?p.variant=read-at-once&t=0s", { viewport, colorScheme });
      await shot(`hunt-${name}-${colorScheme}-idle`);
      await button(page, "Try hostile runs").click();
      const text = await answer(page, "broken");
      assert.match(text, /^A run violates “linearizable/);
      await shot(`hunt-${name}-${colorScheme}`);
      assert.deepEqual(await sideways(page), []);
      assert.deepEqual(await smallTargets(page), []);
      assert.deepEqual(await violations(page), []);
      await button(page, "See what clients saw").click();
      await page.locator(".saw").waitFor();
      await shot(`hunt-${name}-${colorScheme}-saw`);
      if (name === "phone") await page.getByRole("tab", { name: "Break it" }).click();
      assert.equal(await page.locator("[data-hunt]").innerText(), text);
    });
  }
}
