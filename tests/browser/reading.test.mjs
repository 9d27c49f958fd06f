// A long text of moves or a long history is read in slices: the page shows how far it has come, and the reader can cancel.

import assert from "node:assert/strict";
import test from "node:test";

import { history, moves } from "./bench-growth-inputs.mjs";
import { drop, fromMore, idle, protocolButton, ready, trouble } from "./hands.mjs";
import { open } from "./harness.mjs";

const MOVES = moves(40);

/**
 * A page on which reading stands still at its third pause, until `hurry` is called. Its clock races, so that each step
 * of reading ends a slice. It passes for hidden, so that it pauses by sending a message, which can be held back.
 */
async function slowPage(t, url = "#ping?t=0s") {
  const { page, shot } = await open(t, { url, story: true });
  await ready(page);
  await page.evaluate(() => {
    const { now } = Date;
    const { postMessage } = MessagePort.prototype;
    let ahead = 0;
    let pauses = 0;
    let held;
    Object.defineProperty(document, "hidden", { value: true, configurable: true });
    Date.now = () => now() + (ahead += 1_000);
    MessagePort.prototype.postMessage = function (message) {
      if (++pauses === 3) held = this;
      else postMessage.call(this, message);
    };
    window.isHeld = () => held !== undefined;
    window.hurry = () => {
      Date.now = () => now() + ahead;
      delete document.hidden;
      postMessage.call(held, 0);
    };
  });
  const hurry = async () => {
    await page.evaluate(() => window.hurry());
    await idle(page);
  };
  return { page, shot, hurry };
}

const protocol = (page) => protocolButton(page).getAttribute("value");

/** Waits for a bar that is neither empty nor full. */
async function underWay(page, name) {
  const bar = page.getByRole("progressbar", { name, exact: true }).and(page.locator(':not([value="0"])'));
  assert.ok((await bar.evaluate((it) => it.value)) < 100);
  return bar;
}

for (const [way, begin] of [
  ["a file", (page) => drop(page, "long.moves", MOVES)],
  ["a link", (page) => page.evaluate((text) => void (location.hash = `moves?text=${encodeURIComponent(text)}`), MOVES)],
]) {
  test(`the moves of ${way} show their progress, and then open`, async (t) => {
    const { page, shot, hurry } = await slowPage(t);
    await begin(page);
    const bar = await underWay(page, "Playing the moves");
    assert.equal(await protocol(page), "ping");
    await shot("playing-moves");

    await hurry();
    assert.equal(await protocol(page), "raft");
    assert.equal(await bar.count(), 0);
  });
}

for (const [way, cancel] of [
  ["Cancel", (page) => page.getByRole("button", { name: "Cancel", exact: true }).click()],
  ["Escape", (page) => page.keyboard.press("Escape")],
]) {
  test(`${way} stops the reading of moves, and the open run stays`, async (t) => {
    const { page, hurry } = await slowPage(t);
    await drop(page, "long.moves", MOVES);
    const bar = await underWay(page, "Playing the moves");
    await cancel(page);
    await bar.waitFor({ state: "detached" });

    await hurry();
    assert.equal(await protocol(page), "ping");
  });
}

test("a document that is opened meanwhile is not replaced by the moves", async (t) => {
  const { page, hurry } = await slowPage(t);
  await drop(page, "long.moves", MOVES);
  const bar = await underWay(page, "Playing the moves");
  await page.evaluate(() => void (location.hash = "ping?seed=9&t=0s"));
  await bar.waitFor({ state: "detached" });

  await hurry();
  assert.equal(await protocol(page), "ping");
});

test("a bad line after a pause is reported, and not the file's further blocks", async (t) => {
  const { page, hurry } = await slowPage(t);
  const block = (text) => `\`\`\`lightcone\n${text}\`\`\`\n`;
  await drop(page, "notes.md", block(`${MOVES}Z crashes\n`) + block("paxos\n"));
  await underWay(page, "Playing the moves");

  await hurry();
  assert.match(await trouble(page), /^These moves could not be opened: line \d+: there is no node Z/);
});

test("typing cancels the editor's check of the earlier text", async (t) => {
  const { page, hurry } = await slowPage(t, "#moves?text=ping");
  await fromMore(page, "As text");
  const text = page.getByLabel("Text of the moves");
  await text.fill(MOVES);
  await text.blur();
  await page.waitForFunction(() => window.isHeld());
  assert.equal(await protocol(page), "ping");

  await text.fill("paxos\npropose tea at A\n");
  await page.locator("button[name=protocol][value=paxos]").waitFor();
  await hurry();
  assert.equal(await protocol(page), "paxos");
  assert.equal(await text.inputValue(), "paxos\npropose tea at A\n");
});

test("a long history shows its progress, and says nothing more once it is cancelled", async (t) => {
  const { page, shot, hurry } = await slowPage(t);
  await drop(page, "long.jsonl", `${history(5_000)}no event\n`);
  await underWay(page, "Reading");
  await shot("reading-history");
  await page.getByRole("button", { name: "Cancel", exact: true }).click();

  await hurry();
  assert.equal(await page.locator(".banner.trouble, .file-view, .reading").filter({ visible: true }).count(), 0);
});
