// What the first view does without comes in chunks of its own: when it is wanted, not before; and where one cannot be
// had, the page says so, loses nothing, and fetches it when it is asked again.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { inFirefox, root } from "./browser.mjs";
import { chooseProtocol, drop, firstScreen, openProtocol, playhead, press, protocolButton, ready, setGoing, trouble, until } from "./hands.mjs";
import { address, open, sweep } from "./harness.mjs";

/** A page that notes which chunks it asks for, and that can be kept from getting one. */
async function watched(t, expect = []) {
  const { page, context, shot } = await open(t, { url: "about:blank", expect, routed: true });
  const asked = [];
  context.on("request", (request) => asked.push(...(request.url().match(/(?<=lightcone-web-[\da-f]+[-_])[\w-]+(?=\.wasm$)/) ?? [])));
  const lost = new Set();
  const lose = (name) => {
    lost.add(name);
    return context.route(`**/*-${name}.wasm`, (route) => (lost.has(name) ? route.abort() : route.continue()));
  };
  const find = (name) => lost.delete(name);
  const go = async (url) => page.goto(new URL(url, await address()).href);
  return { page, shot, asked, lose, find, go };
}

// Firefox writes no more of what was lost than that it is an error of the page's script.
const LOST = [/-(run_paxos|help)\.wasm/, /Failed to fetch/, /ERR_FAILED/, ...(inFirefox ? [/^console: Error \(\S+\.js\)$/] : [])];

test("a chunk is fetched when it is first wanted, and once", async (t) => {
  const { page, asked, go } = await watched(t);
  await go("#raft");
  await firstScreen(page);
  assert.deepEqual(asked.filter((name) => /^(run_\w+|help|labs|explore)$/.test(name)), []);
  await chooseProtocol(page, "Two generals");
  await page.waitForURL(/#generals/);
  await ready(page);
  await chooseProtocol(page, "Raft");
  await page.waitForURL(/#raft/);
  await chooseProtocol(page, "Two generals");
  await page.waitForURL(/#generals/);
  assert.deepEqual(asked.filter((name) => name === "run_generals"), ["run_generals"]);
});

// Native tests run and draw every example: see tests/determinism and crates/pictures/diagram.
sweep("every protocol loads, draws and steps", async (t) => {
  // The first run stands still, so the others do not play either.
  const { page } = await open(t, { story: false, url: "#raft?t=0s" });
  await ready(page);
  for (const name of readdirSync(join(root, "web/demos")).filter((name) => name !== "sketch")) {
    await openProtocol(page, name);
    await page.locator(".last-event", { hasText: /\. Press / }).waitFor();
    await setGoing(page);
    await press(page, "End");
    const { event } = await playhead(page);
    await page.keyboard.press("ArrowLeft");
    await until(async () => (await playhead(page)).event < event, `a step back in ${name}`);
    assert.equal(await page.locator(".banner.trouble").isVisible(), false, name);
  }
});

test("a link to Paxos opens Paxos, and its chunk is fetched along with the page", async (t) => {
  const { page, asked, go } = await watched(t);
  let main;
  const held = new Promise((resolve) => (main = resolve));
  await page.route("**/*_bg.wasm", (route) => held.then(() => route.continue()));
  const chunk = page.waitForRequest(/-run_paxos\.wasm/);
  await go("#paxos?t=1s");
  await chunk;
  main();
  await ready(page);
  assert.equal(await protocolButton(page).getAttribute("value"), "paxos");
  assert.equal((await playhead(page)).clock, "1.000 s");
  assert.deepEqual(asked.filter((name, place) => asked.indexOf(name) !== place), [], `${asked}`);
});

test("a lab's file and protocol are fetched along with the page, and its run plays without the other parts", async (t) => {
  const { page, go } = await watched(t);
  let main;
  const held = new Promise((resolve) => (main = resolve));
  await page.route("**/*_bg.wasm", (route) => held.then(() => route.continue()));
  // These files never arrive: the checkers, the readers of files, Share, and the pieces of the sandbox's panels.
  await page.route(/-(lab_checkers|open_source|share_step|shared)\.wasm$/, () => {});
  const early = [/-run_paxos\.wasm/, /paxos\/single\.txt/].map((file) => page.waitForRequest(file));
  await go("labs/#paxos/single");
  await Promise.all(early);
  main();
  await page.locator(".sandbox svg.body *").first().waitFor({ state: "attached" });
});

test("a protocol that cannot be fetched is told of, the run stays, and a second attempt opens it", async (t) => {
  const { page, shot, lose, find, go } = await watched(t, LOST);
  await go("#raft?t=1s");
  await ready(page);
  const before = await playhead(page);
  await lose("run_paxos");
  await chooseProtocol(page, "Paxos");
  const alert = page.getByRole("alert").filter({ hasText: "Paxos could not be loaded" });
  await alert.waitFor();
  assert.equal(await protocolButton(page).getAttribute("value"), "raft");
  assert.deepEqual(await playhead(page), before);
  await shot("chunk-lost");

  const refused = page.waitForEvent("requestfailed", (request) => request.url().endsWith("-run_paxos.wasm"));
  await alert.getByRole("button", { name: "Try again" }).click();
  await refused;
  await alert.waitFor();
  find("run_paxos");
  await alert.getByRole("button", { name: "Try again" }).click();
  await page.waitForURL(/#paxos/);
  await ready(page);
  await alert.waitFor({ state: "hidden" });
  await page.goBack();
  await page.waitForURL(/#raft/);
  await ready(page);
});

test("a link whose protocol cannot be fetched keeps its run, and opens when it is tried again", async (t) => {
  const { page, shot, lose, find, go } = await watched(t, LOST);
  await lose("run_paxos");
  await go("#paxos?seed=7&t=1s");
  await page.getByRole("status").getByText("Paxos could not be loaded").waitFor();
  assert.match(page.url(), /#paxos\?seed=7&t=1s$/);
  await shot("chunk-lost-at-start");
  find("run_paxos");
  await page.getByRole("button", { name: "Try again" }).click();
  await ready(page);
  assert.equal(await protocolButton(page).getAttribute("value"), "paxos");
  assert.match(page.url(), /seed=7/);
});

test("a part of the page that cannot be fetched says so where it would stand, and a retry brings it", async (t) => {
  const { page, shot, lose, find, go } = await watched(t, LOST);
  await go("#raft");
  await ready(page);
  await lose("help");
  await page.keyboard.press("?");
  const sheet = page.getByRole("dialog", { name: "Help" });
  await sheet.getByRole("alert").getByText("could not be loaded").waitFor();
  await shot("part-lost");
  find("help");
  await sheet.getByRole("button", { name: "Try again" }).click();
  await sheet.getByRole("heading", { name: "Keys" }).waitFor();
  await page.keyboard.press("Escape");
  await sheet.waitFor({ state: "hidden" });
  await page.keyboard.press("?");
  await sheet.getByRole("heading", { name: "Keys" }).waitFor();
});

test("the usual Raft run counts as checked only once the checkers have judged it", async (t) => {
  const { page, go } = await watched(t);
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route("**/*-audit.wasm", (route) => held.then(() => route.continue()));
  const asked = page.waitForRequest(/-audit\.wasm/);
  await go("#raft?t=1s");
  await firstScreen(page);
  await asked;

  const checked = page.locator(".health.holds");
  assert.equal(await checked.count(), 0);
  release();
  await checked.waitFor();
});

test("the welcome plays without a chunk, and a link fetches the sandbox along with the page", async (t) => {
  const { page, asked, go } = await watched(t);
  await go("");
  await page.getByRole("button", { name: "Crash the leader" }).click();
  await page.getByText("wins an election").waitFor();
  assert.deepEqual(asked, ["bg"]);

  await go("about:blank");
  await page.route("**/*_bg.wasm", () => {});
  const chunk = page.waitForRequest(/-sandbox\.wasm/);
  await page.goto(new URL("#raft", await address()).href, { waitUntil: "commit" });
  await chunk;
});

test("the welcome stays if the sandbox cannot be fetched for a file, and a second drop opens the file", async (t) => {
  const { page, lose, find, go } = await watched(t, [...LOST, /-sandbox\.wasm/]);
  await lose("sandbox");
  await go("");
  await page.locator(".demo svg.body").waitFor();
  await drop(page, "a.moves", "paxos\npropose tea at A\n");
  assert.match(await trouble(page), /^The sandbox could not be loaded/);
  assert.equal(new URL(page.url()).hash, "");

  find("sandbox");
  await drop(page, "a.moves", "paxos\npropose tea at A\n");
  await page.locator("button[name=protocol][value=paxos]").waitFor();
});

test("a link from the welcome whose sandbox cannot be fetched opens when it is tried again", async (t) => {
  const { page, lose, find, go } = await watched(t, [...LOST, /-sandbox\.wasm/]);
  await lose("sandbox");
  await go("");
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await page.getByRole("status").getByText("The sandbox could not be loaded").waitFor();

  find("sandbox");
  await page.getByRole("button", { name: "Try again" }).click();
  await page.locator("button[name=protocol][value=raft]").waitFor();
});

test("a story needs no time axis, and all messages are drawn once its code can be fetched", async (t) => {
  const { page, shot, asked, lose, find, go } = await watched(t, [...LOST, /-time_axis\.wasm/]);
  await lose("time_axis");
  await go("#raft?t=1s&view.story=true");
  await page.locator(".pane.story svg.body").waitFor();
  assert.ok(!asked.includes("time_axis"), `${asked}`);

  await page.evaluate(() => void (location.hash = "raft?t=1s&view.story=false"));
  await page.locator(".pane").getByText("could not be loaded").waitFor();
  await shot("axis-lost");
  find("time_axis");
  await page.getByRole("button", { name: "Try again" }).click();
  await page.locator(".pane:not(.rows) svg.body").waitFor();
});
