// Compares the page with another build, whose address is the argument: `cargo xtask bench-web --against FOLDER`. The two
// take turns at every repeat, so that the machine's load affects both alike. A missed goal is marked and fails nothing.

import { execFileSync } from "node:child_process";
import { loadavg } from "node:os";

import { drags, edit, fresh, key, playhead, wheel } from "./bench-inputs.mjs";
import { address, browser, stop } from "./browser.mjs";
import { at, memory, once, threadTime } from "./frames.mjs";
import { ready } from "./hands.mjs";
import { longRun } from "./long-run.mjs";

/** @typedef {import("playwright-core").Page} Page */
/** @typedef {{ page: Page, cdp: import("playwright-core").CDPSession, context: import("playwright-core").BrowserContext }} Target */
/** @typedef {Record<string, number>} Sample */

/** Upper limits, which the test of this benchmark sets. */
const MOST_REPEATS = Number(process.env.BENCH_REPEATS ?? Infinity);
const MOST_EVENTS = Number(process.env.BENCH_EVENTS ?? Infinity);
const FRAME = { most: 16.7 };
const LAB = "labs/#raft/election/2";

/**
 * Samples the pages in turn, after one round that warms up.
 * @type {(repeats: number, samplers: ((count: number) => Promise<Sample>)[]) => Promise<Sample[][]>}
 */
async function inTurn(repeats, samplers) {
  const samples = samplers.map(() => []);
  for (let count = 0; count <= Math.min(repeats, MOST_REPEATS); count += 1) {
    for (const [side, sample] of samplers.entries()) samples[side].push(await sample(count));
  }
  return samples.map((all) => all.slice(1));
}

/** @type {(name: string, cells: string[], goal: string) => void} */
const row = (name, cells, goal) => console.log(`${name.padEnd(58)}${cells.map((cell) => cell.padStart(9)).join("")}  ${goal}`);

/**
 * Prints one field's median, or another quantile, for both pages.
 * @type {(name: string, samples: Sample[][], field: string, goal?: { ratio?: number, most?: number }, share?: number) => void}
 */
function print(name, samples, field, { ratio, most } = {}, share = 0.5) {
  const [own, other] = samples.map((all) => at(all.map((sample) => sample[field]).sort((a, b) => a - b), share));
  const mark = own <= (most ?? other * ratio) ? "✓" : "✗";
  const goal = ratio ? `ratio ≤ ${ratio.toFixed(2)} ${mark}` : most && `≤ ${most} ${mark}`;
  row(name, [own.toFixed(1), other.toFixed(1), (own / other).toFixed(2)], goal ?? "");
}

/** A step, until the address has followed it. @param {Page} page */
function step(page) {
  let written;
  const before = () => {
    const url = page.url();
    written = page.waitForEvent("framenavigated", () => page.url() !== url);
  };
  return { ...key(page), before, after: () => written };
}

/** The main thread's time for one frame of playing. @param {Target} target */
async function play({ page, cdp }) {
  const frames = 20;
  await page.keyboard.press("Space");
  const start = await threadTime(cdp);
  await page.evaluate(async (frames) => {
    for (let frame = 0; frame < frames; frame += 1) await new Promise(requestAnimationFrame);
  }, frames);
  const thread = ((await threadTime(cdp)) - start) / frames;
  await page.keyboard.press("Space");
  return { thread };
}

/** @type {(targets: Target[], repeats: number, input: (page: Page) => object) => Promise<Sample[][]>} */
async function repeat(targets, repeats, input) {
  const inputs = await Promise.all(targets.map(({ page }) => input(page)));
  return inTurn(repeats, targets.map((target, side) => (count) => once(target, inputs[side], count)));
}

/** Opens a long run in each page, for the time of `use`. @type {(bases: string[], events: number, use: (targets: Target[]) => Promise<void>, view?: object) => Promise<void>} */
async function withRun(bases, events, use, view) {
  const targets = await Promise.all(
    bases.map(async (base) => {
      const target = await fresh();
      target.context.setDefaultTimeout(180_000);
      // A page of an earlier release does not say when it is idle. Other pages replace this function.
      await target.page.addInitScript(() => (globalThis.LIGHTCONE_IDLE = () => new Promise((resolve) => setTimeout(resolve, 1_000))));
      await target.page.goto(base + longRun(Math.min(events, MOST_EVENTS), 0.5, view));
      await ready(target.page);
      return target;
    }),
  );
  await use(targets);
  for (const { context } of targets) await context.close();
}

/** @param {Target[]} targets */
async function gestures(targets) {
  const dragged = await repeat(targets, 30, async (page) => {
    const place = await playhead(page);
    await page.mouse.move(...place);
    await page.mouse.down();
    return drags(page, ...place);
  });
  for (const { page } of targets) await page.mouse.up();
  print("drag of the playhead, 10^5: main thread, ms", dragged, "thread", FRAME);
  print("  90th percentile", dragged, "thread", FRAME, 0.9);
  print("playing, 10^5: main thread for a frame, ms", await inTurn(5, targets.map((target) => () => play(target))), "thread", FRAME);
  const panned = await repeat(targets, 30, wheel);
  print("pan, 10^5: main thread, ms", panned, "thread", FRAME);
  print("  90th percentile", panned, "thread", FRAME, 0.9);
  const edited = await repeat(targets, 7, (page) => {
    const input = edit(page);
    // The address of the undone edit is written first: that work is no part of this edit.
    return { ...input, before: (count) => input.before(count).then(() => page.waitForTimeout(800)) };
  });
  print("edit to its picture, 10^5: ms", edited, "time", { most: 250 });
  print("  main thread", edited, "thread");
}

/** Runs in a lab's page: focuses the run once it is drawn, whether it is in a frame or not. */
function focusRun() {
  const documents = [document, document.querySelector("iframe")?.contentDocument];
  const sandbox = documents.map((one) => one?.querySelector(".page svg.body [data-target]")?.closest(".page")).find(Boolean);
  const clock = sandbox?.querySelector("[data-now]");
  if (!clock) return false;
  sandbox.querySelector(".main-key").focus();
  new MutationObserver(() => (window.bench.answered ??= performance.now())).observe(clock, { attributeFilter: ["data-now"] });
  return true;
}

/** Megabytes resident in the largest renderer process. */
async function resident() {
  const session = await (await browser()).newBrowserCDPSession();
  const { processInfo } = await session.send("SystemInfo.getProcessInfo");
  const ids = processInfo.filter(({ type }) => type === "renderer").map(({ id }) => id);
  const sizes = execFileSync("ps", ["-o", "rss=", "-p", ids.join()], { encoding: "utf8" });
  return (Math.max(...sizes.split("\n").map(Number)) * 1_024) / 1e6;
}

/** Opens the lab in another tab of a profile. @type {(target: Target, base: string, count: number) => Promise<Sample>} */
async function lab({ context }, base, count) {
  const page = await context.newPage();
  const cdp = await context.newCDPSession(page);
  await cdp.send("Performance.enable");
  await page.goto(base + LAB, { waitUntil: "commit" });
  await page.waitForFunction(focusRun);
  let time;
  for (let presses = 0; !time; presses += 1) {
    if (presses === 1_000) throw new Error(`${base + LAB} answers no key`);
    await page.keyboard.press("ArrowRight");
    time = await page.evaluate(() => window.bench.answered);
  }
  // Late chunks arrive. At the first visit, the service worker fills the cache.
  await page.waitForTimeout(count === 0 && MOST_REPEATS > 1 ? 8_000 : 1_000);
  const { heap, wasm } = await memory({ page, cdp });
  const sample = { time, heaps: heap + wasm, resident: await resident() };
  await page.close();
  return sample;
}

try {
  const bases = [await address(), process.argv[2]];
  if (!(await fetch(bases[1])).ok) throw new Error("The folder after --against holds no built page.");
  console.log(`Chromium ${(await browser()).version()}; load of the machine ${loadavg()[0].toFixed(1)}\n`);
  row("medians", ["this", "other", "ratio"], "goal");
  for (const [power, repeats] of [[4, 25], [6, 5]]) {
    await withRun(bases, 10 ** power, async (targets) => {
      const steps = await repeat(targets, repeats, step);
      print(`step with what follows it, 10^${power}: main thread, ms`, steps, "thread", { ratio: 1 / 3 });
      print("  without what follows", await repeat(targets, 20, key), "thread");
    });
  }
  // A page without the story ignores the option, and draws all messages.
  const inStory = async (targets) => print("step in the story, 10^4: main thread, ms", await repeat(targets, 25, step), "thread", { ratio: 0.6 });
  await withRun(bases, 1e4, inStory, { story: true });
  await withRun(bases, 1e5, gestures);
  const profiles = await Promise.all(bases.map(fresh));
  const opened = await inTurn(7, bases.map((base, side) => (count) => lab(profiles[side], base, count)));
  print("lab answers a key, from a warm cache: ms", opened, "time", { ratio: 1 / 2 });
  print("lab's memory, WebAssembly and scripts: MB", opened, "heaps", { ratio: 2 / 3 });
  print("  the whole process", opened, "resident");
} finally {
  await stop();
}
