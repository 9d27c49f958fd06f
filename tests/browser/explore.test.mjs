// "Can this ever happen?", asked in the page.

import assert from "node:assert/strict";
import test from "node:test";

import { cards, playhead, ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { schemes, sideways, smallTargets, violations } from "./sight.mjs";

turnStoryOff();

/** A page with the panel open. */
async function asking(t, url, options = {}) {
  const opened = await open(t, { url, viewport: { width: 1440, height: 900 }, ...options });
  const { page } = opened;
  await ready(page);
  const panel = page.locator('[data-panel="explore"]');
  const tab = page.getByRole("tab", { name: "Explore" });
  if (await tab.isVisible()) await tab.click();
  // What is above it may grow while it is pressed.
  else await panel.locator(".fold").press("Enter");
  await page.locator(".explore").waitFor();
  return { ...opened, panel };
}

const go = (page) => page.getByRole("button", { name: "Search every schedule" }).click();
const field = (page, name) => page.locator(`[name="explore ${name}"]`);

/** The answer of this sort, which has come into sight: what it says first, and what is to be done about it. */
async function answer(page, sort) {
  const told = page.locator(`[data-answer="${sort}"]`);
  await told.waitFor();
  const head = told.locator(".explore-head").first();
  const inSight = () =>
    head.evaluate((head) => {
      const { left, top, bottom } = head.getBoundingClientRect();
      const there = [top + 2, bottom - 2].map((y) => document.elementFromPoint(left + 2, y));
      return there.every((element) => head.contains(element));
    });
  await until(inSight, "what the answer says first is in sight");
  return told.innerText();
}

test("two leaders at once are found from the playhead on, shown as an edit of the run, and undone", async (t) => {
  const { page, shot } = await asking(t, "#raft?t=300ms");
  const leaders = async () => (await cards(page)).filter((card) => card.role === "leader").length;
  assert.equal(await leaders(), 1);
  await field(page, "from").selectOption("here");
  await field(page, "what").selectOption("shown");
  await field(page, "value").fill("leader");
  await go(page);
  const told = await answer(page, "yes");
  assert.match(told, /show role leader at once/);
  assert.match(told, /election timeout/);
  await shot("explore-yes");
  await page.getByRole("button", { name: "Show this run" }).click();
  // It goes on from the moment that was asked about, and everything waits for the reader.
  assert.equal((await playhead(page)).now, "300000000");
  await page.keyboard.press("End");
  await until(async () => (await leaders()) === 2, "two leaders");
  await page.keyboard.press("u");
  await page.keyboard.press("End");
  await until(async () => (await leaders()) === 1, "the run as it was");
});

test("never is said with the number of states, what was assumed, and the bound on a mistake", async (t) => {
  const { page } = await asking(t, "#2pc");
  await field(page, "from").selectOption("start");
  await go(page);
  const told = await answer(page, "never");
  assert.match(told, /any of the [\d\u202f]+ states/);
  assert.match(told, /64-bit fingerprints/);
  assert.match(told, /Sometimes a transaction commits, a transaction aborts\./);
  await page.getByText("What was assumed").click();
  await page.getByText(/the network is a multiset/).waitFor();
});

test("where nothing happens the answer is not never, and one press asks about something that does", async (t) => {
  const { page, panel } = await asking(t, "#2pc");
  await field(page, "from").selectOption("start");
  await panel.locator(".explore details > summary").first().click();
  await field(page, "calls of each client").fill("0");
  await go(page);
  assert.match(await answer(page, "open"), /Nothing happens here, so nothing can break/);
  await page.getByRole("button", { name: "Let each client call once" }).click();
  assert.match(await answer(page, "never"), /Sometimes a transaction commits/);
  assert.equal(await field(page, "calls of each client").inputValue(), "1");
});

test("the first question comes to an answer, and one that does not leads to one that does", async (t) => {
  const { page, panel } = await asking(t, "#raft?t=300ms");
  await go(page);
  assert.match(await answer(page, "never"), /Sometimes a leader is elected/);
  await panel.locator(".explore details > summary").first().click();
  await field(page, "from").selectOption("here");
  await field(page, "memory, MB").fill("3");
  await go(page);
  assert.match(await answer(page, "open"), /within \d+ steps/);
  await page.getByRole("button", { name: "Search again with 1 time-out in all" }).click();
  assert.equal(await field(page, "time-outs").inputValue(), "1");
});

test("a long search says how far it is, the page answers meanwhile, and it can be stopped", async (t) => {
  const { page } = await asking(t, "#raft");
  await field(page, "time-outs").fill("");
  await go(page);
  const stop = page.getByRole("button", { name: "Stop" });
  await stop.waitFor();
  await until(async () => /states\s+\d[\d\u202f]{4}/.test(await page.locator(".explore-told").innerText()), "ten thousand states");
  // The rest of the page is as quick as ever.
  await page.locator('[data-panel="checks"] .fold').click();
  await page.locator('[data-panel="checks"] .fold[aria-expanded="false"]').waitFor();
  await stop.click();
  assert.match(await answer(page, "open"), /you stopped it/);
});

test("what cannot be asked is said in its place", async (t) => {
  const { page } = await asking(t, "#raft");
  await field(page, "time-outs").fill("many");
  await page.getByText("“many” is not a number from 0 to 15, for time-outs", { exact: true }).waitFor();
  await go(page);
  await page.getByText(/Cannot run this search: “many”/).waitFor();
});

test("a system that is too large starts small, and its refusal offers the small one", async (t) => {
  const { page } = await asking(t, "#epidemic?t=0s", { viewport: { width: 1280, height: 720 } });
  assert.equal(await field(page, "from").inputValue(), "few");
  await field(page, "from").selectOption("here");
  await go(page);
  assert.match(await answer(page, "refused"), /at most 16 servers/);
  await page.getByRole("button", { name: "Search a smaller system" }).click();
  // Nobody deletes anything here, so the search proves little.
  assert.match(await answer(page, "open"), /may be too small[^]*a site hears of a deletion/);
  assert.equal(await field(page, "from").inputValue(), "few");
});

test("a protocol that cannot be gone through says so", async (t) => {
  const { page } = await asking(t, "#gossip");
  await page.getByText(/This protocol has no model to search/).waitFor();
});

test("each checkbox reaches the search, which refuses what cannot be had in a sentence", async (t) => {
  const { page } = await asking(t, "#paxos");
  await field(page, "from").selectOption("start");
  await page.getByText("What may go wrong, and limits").click();
  await field(page, "symmetry").check();
  await go(page);
  await page.getByText(/Cannot run this search: no symmetry: /).waitFor();
  await field(page, "symmetry").uncheck();
  await field(page, "por").check();
  await field(page, "what").selectOption("shown");
  await field(page, "value").fill("leader");
  await go(page);
  await page.getByText(/Cannot run this search: no partial-order reduction: /).waitFor();
  await field(page, "por").uncheck();
  await field(page, "synchronous").check();
  await field(page, "from").selectOption("here");
  await go(page);
  await page.getByText(/Cannot run this search: .*only from the start/).waitFor();
});

for (const [place, viewport] of [["desk", { width: 1440, height: 900 }], ["phone", { width: 390, height: 844 }]]) {
  test(`${place}: a node's menu and the list of places lead to the panel, from the playhead on`, async (t) => {
    const { page } = await open(t, { url: "#raft?t=300ms", viewport });
    await ready(page);
    const here = page.getByRole("button", { name: "Explore from here" });
    await page.locator("article[data-node] .card-name").first().click();
    await page.locator(".menu-rest > summary").click();
    await here.click();
    await page.locator(".explore").waitFor();
    await page.locator('[data-sheet="lane"]').waitFor({ state: "detached" });
    await until(async () => (await field(page, "from").inputValue()) === "here", "the playhead as the beginning");
    assert.match(await field(page, "from").locator("option:checked").innerText(), /the playhead, 0\.3/);
    // Another beginning that was chosen gives way.
    await field(page, "from").selectOption("start");
    if (place === "phone") return;
    await page.keyboard.press("h");
    await page.locator(".no-side").waitFor();
    await page.keyboard.press("J");
    await here.click();
    await until(async () => (await field(page, "from").inputValue()) === "here", "the playhead again");
    assert.ok(await field(page, "from").isVisible());
  });
}

for (const [name, viewport] of [["desk", { width: 1440, height: 900 }], ["phone", { width: 390, height: 844 }]]) {
  for (const colorScheme of schemes(name)) {
    test(`explore, ${name}, ${colorScheme}: nothing sticks out, every target can be hit, axe finds nothing`, async (t) => {
      const { page, shot } = await asking(t, "#raft?t=300ms", { viewport, colorScheme });
      await page.getByText("What may go wrong, and limits").click();
      await field(page, "what").selectOption("shown");
      await field(page, "value").fill("leader");
      await go(page);
      await answer(page, "yes");
      await page.getByText("What was assumed").click();
      await page.locator(".explore-answer").scrollIntoViewIfNeeded();
      await shot(`explore-${name}-${colorScheme}`);
      assert.deepEqual(await sideways(page), []);
      assert.deepEqual(await smallTargets(page), []);
      assert.deepEqual(await violations(page), []);
    });
  }
}
