// Makes every picture in docs/pictures from the built page: `cargo xtask screenshots`. The pictures follow the guide's steps and
// use its examples. Each is a test, so that the harness reports errors in the page, and `--test-name-pattern` can choose one.

import assert from "node:assert/strict";
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import sharp from "sharp";

import { root } from "./browser.mjs";
import { drop, firstScreen, idle, openDemo, press, sharing } from "./hands.mjs";
import { open } from "./harness.mjs";
import { setProgram } from "./program-hands.mjs";

/**
 * @typedef {(page: import("playwright-core").Page) => Promise<unknown>} Step
 * @typedef {{ url: string, steps: Step[], viewport?: { width: number, height: number } }} Picture
 */

const FOLDER = join(root, "docs", "pictures");
const VIEWPORT = { width: 1280, height: 720 };

const LIVE_RUN = /<!-- live: (\S+)/;
const FIRST_EXAMPLE = /```\w+\r?\n(.*?)```/s;
const README_MOVES = readFileSync(join(root, "README.md"), "utf8").match(FIRST_EXAMPLE)?.[1] ?? "";

/** @type {Record<string, Picture>} */
const PICTURES = {
  "gallery.png": {
    url: "#raft?tidy",
    steps: [
      firstScreen,
      (page) => page.getByRole("link", { name: "Demos", exact: true }).click(),
      (page) => page.locator(".demo-card").nth(5).locator("svg .arrow").first().waitFor({ state: "attached" }),
    ],
  },
  "story.png": {
    url: `#${fromGuide("read-a-run", LIVE_RUN)}`,
    viewport: { width: 1280, height: 1240 },
    steps: [firstScreen, see("ok for c2")],
  },
  "lab.png": { url: "labs/#raft/election/3", steps: [firstScreen, see("A majority answers")] },
  "endings.png": {
    url: "#2pc?tidy&p.phases=true",
    steps: [
      firstScreen,
      ...["Transact…", "A coordinator", "Next step"].map(click),
      (page) => page.locator('svg.body .arrow[data-target="message C#1"]').click({ force: true }),
      ...["Lost", "Next step", "Next step", "Next step", "Next step", "Explain", "Both endings"].map(click),
      see("A aborts t1"),
    ],
  },
  "present.png": {
    url: "#raft?tidy",
    steps: [firstScreen, (page) => openDemo(page, "A leader in the minority"), click("Present"), nextUntil("Which entry survives?")],
  },
  "slides.png": {
    url: "#raft?quiet",
    steps: [
      firstScreen,
      (page) => openDemo(page, "The leader crashes"),
      (page) => press(page, "End"),
      (page) => sharing(page, "Slides"),
      see("Save PowerPoint"),
    ],
  },
  "workbench.png": {
    url: "#own",
    steps: [(page) => setProgram(page, fromGuide("write-a-protocol", FIRST_EXAMPLE)), click("Try to break it"), see("The lit lines ran at “C got")],
  },
  "homework.png": {
    url: `labs/#homework?${encodeURIComponent(fromGuide("set-homework", FIRST_EXAMPLE))}`,
    viewport: { width: 1000, height: 910 },
    steps: [(page) => page.getByLabel("Your name").fill("Student 1"), see("Give each event its Lamport clock")],
  },
  "log.png": {
    url: "#raft?quiet",
    viewport: { width: 1000, height: 560 },
    steps: [firstScreen, (page) => drop(page, "shop.log", fromGuide("your-files", FIRST_EXAMPLE)), click("Open as a run"), see("Heard from web")],
  },
};

/**
 * The first group of a pattern in a page of the guide.
 * @param {string} name
 * @param {RegExp} pattern
 */
function fromGuide(name, pattern) {
  const match = readFileSync(join(root, "docs", "guide", `${name}.md`), "utf8").match(pattern);
  assert.ok(match, `${name}.md has no ${pattern}`);
  return match[1];
}

/** @type {(name: string) => Step} */
function click(name) {
  return (page) => page.getByRole("button", { name, exact: true }).click();
}

/** @type {(text: string) => Step} */
function nextUntil(text) {
  return async (page) => {
    while (!(await page.locator(".caption").innerText()).includes(text)) await press(page, "PageDown");
  };
}

/** @type {(text: string) => Step} */
function see(text) {
  return (page) => page.getByText(text).filter({ visible: true }).first().waitFor();
}

for (const [name, { url, steps, viewport = VIEWPORT }] of Object.entries(PICTURES)) {
  test(name, async (t) => {
    const { page } = await open(t, { url, viewport, context: { reducedMotion: "reduce" } });
    for (const step of steps) {
      await step(page);
      await idle(page);
    }

    // Keep hover effects out of the picture.
    await page.mouse.move(0, 0);
    await page.screenshot({ path: join(FOLDER, name), animations: "disabled" });
  });
}

const FILM = "moves.gif";
/** How long a frame stays, in ms: after a few letters, after a move, and at the end. */
const DELAYS = { typing: 110, move: 1_300, end: 5_000 };
const SUGGESTIONS_MS = 600;

test(FILM, async (t) => {
  const [head, ...moves] = README_MOVES.trim().split("\n");
  const url = `#moves?text=${encodeURIComponent(head)}`;
  const { page } = await open(t, { url, viewport: { width: 1180, height: 760 }, context: { reducedMotion: "reduce" } });
  await firstScreen(page);
  await click("Type the next move…")(page);
  await page.locator("textarea:focus").waitFor();
  await page.mouse.move(0, 0);

  /** @type {Buffer[]} */
  const frames = [];
  /** @type {number[]} */
  const delay = [];
  const film = async (/** @type {number} */ ms) => {
    // The page counts as idle while it waits for more letters before it renews its suggestions.
    await page.waitForTimeout(SUGGESTIONS_MS);
    await idle(page);
    frames.push(await page.screenshot({ animations: "disabled" }));
    delay.push(ms);
  };
  for (const move of moves) {
    for (const letters of move.match(/.{1,3}/g) ?? []) {
      await page.keyboard.type(letters);
      await film(DELAYS.typing);
    }
    await page.keyboard.press("Enter");
    await film(DELAYS.move);
  }
  await page.keyboard.press("Escape");
  await see("is broken")(page);
  await film(DELAYS.end);
  await sharp(frames, { join: { animated: true } }).gif({ delay, dither: 0, interFrameMaxError: 1 }).toFile(join(FOLDER, FILM));
});

test("docs/pictures has no other picture, and none over 600 kB", () => {
  const pictures = readdirSync(FOLDER).filter((name) => !name.startsWith("."));
  assert.deepEqual(pictures.sort(), [FILM, ...Object.keys(PICTURES)].sort());
  assert.deepEqual(pictures.filter((name) => statSync(join(FOLDER, name)).size > 600_000), []);
});
