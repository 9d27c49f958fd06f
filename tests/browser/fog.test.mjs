// A run as one node sees it.

import assert from "node:assert/strict";
import test from "node:test";
import { deflateRawSync } from "node:zlib";

import { firstScreen, until } from "./hands.mjs";
import { open } from "./harness.mjs";

/** Raft's leader C is cut off with E and gets a write. The others elect a leader. */
const scenario = {
  version: 1,
  protocol: "raft",
  nodes: 5,
  seed: 1,
  until: "1600ms",
  network: { latency: { uniform: { min: 10_000_000, max: 30_000_000 } }, cut_rule: "in-flight" },
  workload: { clients: 1, count: 0, every: "400ms", ops: [{ op: "get x", weight: 1 }] },
  script: [
    { id: 1, at: "518ms", do: "partition", groups: [["C", "E", "c1"], ["A", "B", "D"]], until: "1400ms" },
    { id: 2, at: "530ms", do: "op", client: "c1", op: "put x 1", node: "C" },
  ],
};
const saved = { version: 1, scenario, playhead: "1100000000", view: { story: true } };
const url = `#1~${deflateRawSync(JSON.stringify(saved)).toString("base64url")}`;

test("a stale leader sees neither the partition nor its successor, until news comes", async (t) => {
  const { page } = await open(t, { url, viewport: { width: 1280, height: 720 } });
  await firstScreen(page);
  const stage = page.locator(".pane .stage");
  const hidden = /partition|stale|leader 2|cut off/i;
  assert.match((await stage.textContent()) ?? "", hidden);

  await page.locator(".head-name", { hasText: /^C/ }).click({ force: true });
  await page.getByRole("button", { name: "As C sees it" }).click();
  await page.locator(".unknown-fate").first().waitFor();
  assert.equal(await page.locator(".fog").count(), 5);
  assert.doesNotMatch((await stage.textContent()) ?? "", hidden);
  assert.match(await page.locator(".answer-line").innerText(), /all that C can know.*look the same/);

  await page.locator(".scrubber").fill("1600");
  await stage.filter({ hasText: "C steps down" }).waitFor();
  assert.equal(await page.locator(".fog").count(), 5);

  await page.getByRole("button", { name: "Show everything" }).click();
  await stage.filter({ hasText: /partition/i }).waitFor();
  assert.equal(await page.locator(".fog").count(), 0);
});

test("the keyboard brings the fog, and Escape lifts it", async (t) => {
  const { page } = await open(t, { url, viewport: { width: 1280, height: 720 } });
  await firstScreen(page);
  const sees = page.getByRole("button", { name: /^As \w+ sees it/ });
  await until(async () => {
    if (await page.locator(".sheet-body").count()) return true;
    await page.getByRole("application").press("Enter");
    return false;
  }, "the node's menu");

  await sees.press("Enter");
  await page.locator(".fog").first().waitFor();
  await page.keyboard.press("Escape");
  await page.locator(".fog").first().waitFor({ state: "detached" });
});

test("an embedded run's caption tells no event that the fog hides", async (t) => {
  const { page } = await open(t, { url: '?embed#raft?t=1s&view.story=true&view.ask="as%20A"' });
  await page.locator(".fog").first().waitFor();
  assert.equal(await page.locator(".embed-words").innerText(), "");

  await page.getByRole("button", { name: "Show everything" }).click();
  await page.locator(".embed-words", { hasText: /\d m?s: / }).waitFor();
});
