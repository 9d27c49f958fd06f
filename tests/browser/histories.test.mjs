// What clients saw, held to consistency models: in the run on the page, and in files from elsewhere.

import assert from "node:assert/strict";
import test from "node:test";

import { history } from "./bench-growth-inputs.mjs";
import { drop, openExample, pause, playhead, press, ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { schemes, sideways, smallTargets, violations } from "./sight.mjs";

turnStoryOff();

const DESK = { width: 1440, height: 900 };
const PHONE = { width: 390, height: 844 };

/** A page on which the panel is open, at the end of Raft's usual run. */
async function judging(t, options = {}) {
  const opened = await open(t, { url: "#raft", viewport: DESK, ...options });
  const { page } = opened;
  await ready(page);
  await pause(page);
  await press(page, "End");
  const tab = page.getByRole("tab", { name: "Clients" });
  if (await tab.isVisible()) await tab.click();
  else await page.locator('[data-panel="saw"] .fold').click();
  await page.locator(".saw-model").first().waitFor();
  return opened;
}

/** Lines of a history from `client f key value → answer`; each begins and ends on its own unless told otherwise. */
const event = (process, type, f, key, value = null) => JSON.stringify({ process, type, f, key, value });

/** One client writes 1; later another reads what was there before, though the first had long been answered. */
const STALE = [
  event(0, "invoke", "write", "x", 1),
  event(0, "ok", "write", "x", 1),
  event(1, "invoke", "read", "x"),
  event(1, "ok", "read", "x", null),
  event(1, "invoke", "read", "x"),
  event(1, "ok", "read", "x", 1),
].join("\n");

/** Both read what the other is about to overwrite: write skew. */
const SKEW = [
  event(0, "invoke", "txn", undefined, [["r", "x", null], ["w", "y", 1]]),
  event(1, "invoke", "txn", undefined, [["r", "y", null], ["w", "x", 1]]),
  event(0, "ok", "txn", undefined, [["r", "x", null], ["w", "y", 1]]),
  event(1, "ok", "txn", undefined, [["r", "y", null], ["w", "x", 1]]),
].join("\n");

const model = (page, name) => page.locator(`[data-model="${name}"]`);
const verdict = (page, name) => model(page, name).getAttribute("data-verdict");

test("what Raft told its clients is linearizable, and each operation takes effect within its bar", async (t) => {
  const { page, shot } = await judging(t);
  await until(async () => (await verdict(page, "linearizable")) === "holds", "the verdict");
  await model(page, "linearizable").click();
  await page.locator(".layer-witness .witness-point").first().waitFor();
  const bars = await page.locator(".layer-ops rect.op").count();
  assert.ok((await page.locator(".layer-witness .witness-point").count()) > 0 && bars > 0);
  await page.getByText("Each operation could have taken effect at its diamond").waitFor();
  await shot("histories-holds");
  // Nobody had asked for anything at the beginning, and what was chosen is gone with it.
  await press(page, "Home");
  await page.getByText("No client has asked for anything before the playhead.").waitFor();
  await page.locator(".layer-witness").waitFor({ state: "detached" });
});

test("a stale read in the run is ringed on its own diagram, and comes into sight", async (t) => {
  const { page, shot } = await open(t, { url: "#backup", viewport: DESK });
  await ready(page);
  await openExample(page, "Backups that lag behind answer reads");
  await pause(page);
  await press(page, "End");
  await page.locator('[data-panel="saw"] .fold').click();
  await until(async () => (await model(page, "linearizable").count()) && (await verdict(page, "linearizable")) === "violated", "the verdict");
  await model(page, "read-your-writes").click();
  const ring = page.locator(".layer-witness .witness-ring").first();
  await ring.waitFor();
  const inSight = async () => {
    const [ringed, diagram] = await Promise.all([ring.boundingBox(), page.locator(".pane > .scroll").boundingBox()]);
    return ringed.x > diagram.x + 60 && ringed.x < diagram.x + diagram.width;
  };
  await until(inSight, "the ring in sight");
  await shot("histories-run");
  // What is not defined for registers is on the map by what follows for it.
  await page.locator('[data-place="strict-serializable"]').hover();
  await page.getByText(/That follows from linearizable/).waitFor();
  // A second press lets go.
  await model(page, "read-your-writes").click();
  await ring.waitFor({ state: "detached" });
});

test("the map says what a model forbids, and whether it can be had during a partition", async (t) => {
  const { page } = await judging(t);
  const sequential = page.locator('[data-place="sequential"]');
  await until(async () => (await sequential.getAttribute("data-standing")) === "holds", "the verdict");
  await sequential.focus();
  await page.getByText(/Clients may not disagree about the order in which things happened/).waitFor();
  await page.getByText("Not achievable during a partition.").waitFor();
  await page.locator('[data-place="monotonic-reads"]').hover();
  await page.getByText("Achievable during a partition.", { exact: true }).waitFor();
});

test("a dropped history opens as bars, a stale read is ringed, and the run is as it was when that is closed", async (t) => {
  const { page, shot } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  await pause(page);
  const before = await playhead(page);
  await drop(page, "stale.jsonl", STALE);
  const view = page.getByRole("dialog", { name: "History stale.jsonl" });
  await view.getByText("3 operations of 2 clients").waitFor();
  assert.equal(await view.locator("rect.call").count(), 3);
  assert.equal(await view.getByRole("combobox", { name: "data" }).inputValue(), "register-map");
  await until(async () => (await verdict(page, "linearizable")) === "violated", "the verdict");
  await until(async () => (await verdict(page, "sequential")) === "holds", "the verdict");
  // The violated model is selected without a click.
  await view.locator(".witness-ring").first().waitFor();
  assert.equal(await model(page, "linearizable").getAttribute("aria-pressed"), "true");
  assert.ok((await view.locator(".witness-ring").count()) >= 2);
  await view.locator('[data-told="violated"]').waitFor();
  await shot("histories-stale");
  // The keys of the run are not heard here, but Escape is.
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Escape");
  await view.waitFor({ state: "detached" });
  assert.deepEqual(await playhead(page), before);
});

test("a phantom leaves repeatable read alone, and a verdict names the initial value that it assumes", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  const query = (found) => ["r", "t3", found, "t*"];
  const phantom = [
    event(0, "invoke", "txn", undefined, [query(null), query(null)]),
    event(1, "invoke", "txn", undefined, [["w", "t3", 1]]),
    event(1, "ok", "txn", undefined, [["w", "t3", 1]]),
    event(0, "ok", "txn", undefined, [query(null), query(1)]),
  ];
  await drop(page, "phantom.jsonl", phantom.join("\n"));
  await until(async () => (await verdict(page, "serializable")) === "violated", "the verdict");
  assert.equal(await verdict(page, "repeatable-read"), "holds");
  assert.equal(await page.locator("[data-assumption]").count(), 0);
  await page.keyboard.press("Escape");
  await page.getByRole("dialog", { name: "History phantom.jsonl" }).waitFor({ state: "detached" });

  const zero = [event(0, "invoke", "read", "x"), event(0, "ok", "read", "x", 0), event(0, "invoke", "write", "x", 4)];
  await drop(page, "zero.jsonl", zero.join("\n"));
  await page.locator('[data-assumption="initial-value"]', { hasText: "--initial 0" }).waitFor();
});

test("a history opens as an array over many lines too, as an editor on Windows writes it", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  const laid = JSON.stringify(STALE.split("\n").map((line) => JSON.parse(line)), null, 2);
  await drop(page, "stale.json", `\ufeff${laid.replaceAll("\n", "\r\n")}`);
  await page.getByRole("dialog", { name: "History stale.json" }).getByText("3 operations of 2 clients").waitFor();
});

test("transactions that contradict each other in a cycle show each step of it", async (t) => {
  const { page, shot } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  await drop(page, "skew.jsonl", SKEW);
  await until(async () => (await model(page, "serializable").count()) && (await verdict(page, "serializable")) === "violated", "the verdict");
  assert.equal(await verdict(page, "snapshot-isolation"), "holds");
  await page.locator('.saw-model[aria-pressed="true"]').waitFor();
  if ((await model(page, "serializable").getAttribute("aria-pressed")) === "false") await model(page, "serializable").click();
  await page.locator(".witness-edge").first().waitFor();
  assert.equal(await page.locator(".witness-edge").count(), 2);
  assert.deepEqual(await page.locator(".saw-edge").allTextContents().then((all) => all.sort()), ["rw x", "rw y"]);
  await shot("histories-skew");
});

test("a file that is no history is refused with its line and why, and nothing is lost", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  await pause(page);
  const before = await playhead(page);
  await drop(page, "broken.jsonl", `${STALE.split("\n")[0]}\n{"process":0,"type":"perhaps"}`);
  await page.getByText(/broken\.jsonl could not be opened as a history: line 2: .+ Nothing else has changed\./).waitFor();
  assert.deepEqual(await playhead(page), before);
});

test("ten thousand operations are scrolled through, and only what is in sight is there", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: DESK });
  await ready(page);
  const lines = [];
  for (let turn = 0; turn < 10_000; turn += 1) {
    const client = turn % 5;
    lines.push(event(client, "invoke", "write", `k${turn % 100}`, turn), event(client, "ok", "write", `k${turn % 100}`, turn));
  }
  await drop(page, "long.jsonl", lines.join("\n"));
  await page.getByText("10000 operations of 5 clients").waitFor();
  const bars = page.locator(".file-bars");
  const first = () => page.locator("rect.call").first().getAttribute("x");
  const begin = await first();
  await bars.evaluate((bars) => bars.scrollTo(400_000, 0));
  await until(async () => (await first()) !== begin, "other bars");
  assert.ok((await page.locator(".file-bars svg *").count()) < 1_000);
  await page.getByRole("button", { name: "Fit all" }).click();
  await page.getByText(/2\u202f000 operations; zoom in to see each/).first().waitFor({ state: "attached" });
});

test("a history that is too long for a search of causal orders takes no memory for that search", async (t) => {
  const { page } = await open(t, { url: "#ping?t=0s" });
  await ready(page);
  // The page's script asks for the buffer again whenever the memory has grown.
  await page.evaluate(() => {
    const { get } = Object.getOwnPropertyDescriptor(WebAssembly.Memory.prototype, "buffer");
    Object.defineProperty(WebAssembly.Memory.prototype, "buffer", {
      get() {
        return (window.latestBuffer = get.call(this));
      },
    });
  });
  await drop(page, "long.jsonl", history(50_000));
  await page.locator('.file-view [data-model="causal"][data-verdict="holds"]').first().waitFor();

  // The search would need 50,000 × 50,000 bits, or 312 MB.
  const bytes = await page.evaluate(() => window.latestBuffer.byteLength);
  assert.ok(bytes < 200e6, `${bytes} bytes`);
});

for (const [name, viewport] of [["desk", DESK], ["phone", PHONE]]) {
  for (const colorScheme of schemes(name)) {
    test(`what clients saw, ${name}, ${colorScheme}: nothing sticks out, every target can be hit, axe finds nothing`, async (t) => {
      const { page, shot } = await judging(t, { viewport, colorScheme });
      await until(async () => (await verdict(page, "linearizable")) === "holds", "the verdict");
      await model(page, "linearizable").click();
      await page.locator(".saw-told").waitFor();
      await page.locator(".saw-map").scrollIntoViewIfNeeded();
      await shot(`histories-panel-${name}-${colorScheme}`);
      assert.deepEqual(await sideways(page), []);
      assert.deepEqual(await smallTargets(page), []);
      assert.deepEqual(await violations(page), []);
      await drop(page, "stale.jsonl", STALE);
      await until(async () => (await page.locator('.file-view [data-model="linearizable"][data-verdict="violated"]').count()) > 0, "the verdict");
      await page.locator(".file-view .witness-ring").first().waitFor();
      await shot(`histories-file-${name}-${colorScheme}`);
      assert.deepEqual(await sideways(page), []);
      assert.deepEqual(await smallTargets(page), []);
      assert.deepEqual(await violations(page), []);
    });
  }
}
