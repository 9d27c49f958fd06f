// A lab's scene leaves out idle clients, and none of its texts is covered or faded.

import assert from "node:assert/strict";
import test from "node:test";

import { until } from "./hands.mjs";
import { lab, LAPTOP } from "./in-labs.mjs";
import { measured } from "./measured.mjs";

test("an idle client is named in the corner, and Show all brings its lane back", async (t) => {
  const { page } = await lab(t, "dynamo/quorum/5", { viewport: LAPTOP });
  const name = page.locator('svg.heads text.head-name[data-target="lane c2"]');
  await page.locator("text.hidden-lanes").waitFor();
  assert.equal(await name.count(), 0);
  await page.getByRole("button", { name: "Show all" }).click();
  await name.waitFor();
});

test("Show all stands above the first of twenty lanes", async (t) => {
  const { page } = await lab(t, "gossip/swim/5", { viewport: LAPTOP });
  const button = await page.getByRole("button", { name: "Show all" }).boundingBox();
  const first = await page.locator("svg.heads text.head-name").first().boundingBox();
  assert.ok(button.y + button.height <= first.y);
});

test("pointing at a phrase fades no label", async (t) => {
  const { page } = await lab(t, "txn/2pc/1", { viewport: LAPTOP });
  await page.getByRole("button", { name: "Show the whole step" }).click();
  await page.locator("svg.body text.label", { hasText: "yes" }).first().waitFor();
  await page.getByRole("button", { name: "votes yes", exact: true }).hover();
  await page.locator(".scroll[data-pointed]").waitFor();
  const opacities = (await measured(page, "svg.body text.label")).map((label) => label.opacity);
  assert.deepEqual([...new Set(opacities)], ["1"]);
});

test("the hint about an answer's form scrolls into sight", async (t) => {
  const { page } = await lab(t, "raft/election/4", { viewport: LAPTOP });
  await page.getByRole("button", { name: "Show the whole step" }).click();
  for (const answer of ["3", "several"]) {
    await page.getByLabel("Your answer").fill(answer);
    await page.keyboard.press("Enter");
  }
  const hint = page.locator(".open-answer .control-refusal:not(:empty)");
  const isInSight = (own) => own.getBoundingClientRect().bottom <= own.closest(".text-scroll").getBoundingClientRect().bottom + 1;
  await until(() => hint.evaluate(isInSight), "the hint");
});
