// A duel of two proposers, every message delivered by hand. web/state/tests/all/by_hand.rs plays it to its end.

import assert from "node:assert/strict";
import test from "node:test";

import { card, deliver, fire, openExample, pause, playhead, ready, telling } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

test("the list of what may happen next delivers a message and fires a timer", async (t) => {
  const { page, shot } = await open(t, { url: "#paxos", viewport: { width: 1440, height: 900 } });
  await ready(page);
  await openExample(page, "A duel by hand: every message waits for you");
  await pause(page);
  await page.getByRole("switch", { name: "Choose the next message", checked: true }).waitFor();
  assert.equal((await playhead(page)).clock, "0.000 s", "nothing has played: everything waits");

  await deliver(page, "c1 → A", "propose tea");
  await fire(page, "A", "retry");
  await deliver(page, "A → B", "prepare 2.A");
  await deliver(page, "B → A", "promise 2.A");
  assert.equal((await card(page, "A")).role, "proposing");
  await shot("paxos-duel");
});

test("a duel at the lanes takes one click a message, and a cross loses one", async (t) => {
  const { page, shot } = await open(t, { url: "#paxos", viewport: { width: 1280, height: 720 } });
  await ready(page);
  await openExample(page, "A duel by hand: every message waits for you");
  const button = (name) => page.locator(".inboxes, .sheet").getByRole("button", { name: new RegExp(name) });
  const click = (name) => telling(page, () => button(name).click());
  for (const message of ["propose tea", "propose coffee", "prepare 1.A .* to B", "promise 1.A", "prepare 1.C .* to B", "accept 1.A .* to B", "nack"]) {
    await click(`Deliver ${message}`);
  }
  assert.equal((await card(page, "A")).role, "backing off");
  await button("Deliver promise 1.C").hover();
  await page.locator(".inbox-way path").waitFor();
  await shot("paxos-lanes");
  await click("Lose promise 1.C");
  assert.equal(await button("promise 1.C").count(), 0);
  await button("Time out").click();
  await click("Fire retry at A");
  await button("Deliver prepare 2.A from A to B").waitFor();
});
