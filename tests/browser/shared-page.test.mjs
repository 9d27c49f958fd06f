// A test sees nothing of the one that had its tab before.

import assert from "node:assert/strict";
import test from "node:test";

import { undrivable } from "./browser.mjs";
import { firstScreen, openProtocol, ready, toNode } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

const url = "#raft?t=900ms";

async function firstSight(page) {
  await firstScreen(page);
  const canUndo = await page.getByRole("button", { name: "Undo" }).isEnabled();
  return { canUndo, ...(await page.evaluate(() => ({ stored: { ...localStorage }, left: sessionStorage.left, entries: history.length, innerWidth }))) };
}

test("a tab is cleared for the next test, and is not handed on with a route", undrivable("only Chromium shares tabs"), async (t) => {
  let tab;
  let fresh;
  await t.test("one test edits, resizes and navigates", async (t) => {
    tab = (await open(t, { url })).page;
    fresh = await firstSight(tab);
    await ready(tab);
    await toNode(tab, "B", "Crash");
    await openProtocol(tab, "paxos");
    await tab.evaluate(() => (sessionStorage.left = "behind"));
    await tab.setViewportSize({ width: 500, height: 500 });
  });

  await t.test("the next gets the same tab, and adds a route", async (t) => {
    const { page, context } = await open(t, { url });
    assert.ok(page === tab);
    assert.deepEqual(await firstSight(page), fresh);
    await context.route("**/no-such-file", (route) => route.abort());
  });
  assert.ok(tab.isClosed());
});
