// Protocols written in the page, and programming exercises.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { copyLink, drop, firstScreen, playhead, until } from "./hands.mjs";
import { open, screenshot, turnStoryOff } from "./harness.mjs";
import { DESK, PHONE } from "./in-labs.mjs";
import { field, hasProgram, program, setProgram } from "./program-hands.mjs";
import { sideways, violations } from "./sight.mjs";

turnStoryOff();

const read = (path) => readFileSync(join(root, "crates", path), "utf8");
const ABD = read("inputs/javascript/programs/abd.js");
const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };

const tab = (page, name) => page.getByRole("tab", { name, exact: true });
const drawn = (page, text) => page.locator("svg.body", { hasText: text }).waitFor();

test("ABD is typed, broken, hunted, and shared as a link", async (t) => {
  const { page, context, shot } = await open(t, { url: "#own", viewport: DESK, context: CLIPBOARD });
  await setProgram(page, ABD);
  await drawn(page, "Query");
  assert.deepEqual(await violations(page), []);
  await shot("program-abd");
  const broken = ABD.replace('if (phase === "Store") {', 'if (phase === "Store" || job.value === undefined) {');
  await setProgram(page, broken);
  await page.getByRole("button", { name: "Try to break it" }).click();
  await page.locator(".program-report .wrong", { hasText: "linearizable" }).waitFor({ timeout: 180_000 });
  await page.locator(".code-lit", { hasText: "return reply(job.call" }).waitFor();
  await shot("program-broken");
  const other = await context.newPage();
  await other.goto(await copyLink(page));
  await hasProgram(other, broken);
  assert.deepEqual(await playhead(other), await playhead(page));
});

test("a wrong text keeps the last run, names its line, and survives a reload", async (t) => {
  const { page } = await open(t, { url: "#own", viewport: DESK });
  await drawn(page, "Copy");
  const start = await program(page);
  await field(page).press("ControlOrMeta+End");
  // The editor closes the brace.
  await page.keyboard.type("if (true) {\nnote(new Date());");
  const typed = `${start}if (true) {\n  note(new Date());\n}`;
  await page.getByText(/Not run: line 14: `new Date` is not supported/).waitFor();
  assert.match(await page.locator(".code-wrong").innerText(), /new Date/);
  await drawn(page, "Copy");
  await page.reload();
  await hasProgram(page, typed);
});

test("a stranger's program is stopped, and its words stay text", async (t) => {
  const { page } = await open(t, { url: "#own", viewport: PHONE });
  await firstScreen(page);
  await drop(page, "odd.js", 'send(peers, "<img src=x>", {});\non("<img src=x>", function f() { f(); });');
  await page.locator(".program-status", { hasText: /fails in line 2: .*nested too deeply/ }).waitFor();
  assert.equal(await page.locator('img[src="x"]').count(), 0);
  assert.deepEqual(await sideways(page), []);
  await setProgram(page, "while (true) {}");
  await page.getByText(/Not run: line 1: this step needs more than/).waitFor();
});

test("a student fails an exercise, solves it, and is graded", async (t) => {
  const week = "assignment 1\ntitle Week 5\nprogram counter\n";
  const { page, context, shot } = await open(t, { url: `labs/#homework?${encodeURIComponent(week)}`, viewport: DESK });
  await page.getByLabel("Your name").fill("Ada");
  const editor = await context.newPage();
  await editor.goto(await page.getByRole("link", { name: /^Program:/ }).evaluate((link) => link.href));
  await editor.getByRole("button", { name: "Check", exact: true }).click();
  await editor.locator(".program-report .wrong", { hasText: "In the scenario" }).waitFor();
  await screenshot(editor, "program-exercise");
  await setProgram(editor, read("course/exercises/programs/counter/solution.js"));
  await editor.getByText("Before your last change").waitFor();
  await editor.getByRole("button", { name: "Check", exact: true }).click();
  await editor.getByText(/^Passed\. .* no proof/).waitFor({ timeout: 180_000 });
  await editor.getByRole("button", { name: "Try harder" }).click();
  await editor.getByRole("button", { name: "Cancel" }).click();

  await page.bringToFront();
  await page.getByText("goes into the hand-in. The last Check passed.").waitFor();
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Hand in" }).click()]);
  const ada = JSON.parse(readFileSync(await file.path(), "utf8"));
  assert.deepEqual(ada.answers["program counter"], [read("course/exercises/programs/counter/solution.js")]);
  const bob = { ...ada, name: "Bob", answers: { "program counter": [`// Bob\n${read("course/exercises/programs/counter/start.js")}`] } };
  await drop(page, [["bob.json", JSON.stringify(bob)]]);
  const cell = page.getByRole("link", { name: /Bob.*In the scenario/ });
  await cell.waitFor();
  await shot("program-graded");
  await editor.goto(await cell.evaluate((link) => link.href));
  await editor.bringToFront();
  await editor.getByText("This browser keeps another text for this exercise").waitFor();
  await hasProgram(editor, bob.answers["program counter"][0]);
});

const button = (page, name) => page.getByRole("button", { name, exact: true });
const rows = (page) => page.locator(".kept-open");
/** A program whose run shows `word`. */
const saying = (word) => `// ${word}\nsend(servers, "${word}", {});\non("${word}", () => {});\n`;
const stored = (page, name) => page.evaluate((key) => localStorage.getItem(key), `/some/where/lightcone.program.${name}`);

async function append(page, text) {
  await field(page).press("ControlOrMeta+End");
  await page.keyboard.insertText(text);
}

async function openKept(page, title, place = 0) {
  await tab(page, "Your programs").click();
  await rows(page).filter({ hasText: title }).nth(place).click();
}

test("a fresh protocol leaves the kept programs alone, and even a wrong one opens again", async (t) => {
  const { page, context } = await open(t, { url: "#own", viewport: DESK });
  await page.evaluate((text) => localStorage.setItem("/some/where/lightcone.program.", text), saying("Monday"));
  const start = await program(page);
  await append(page, "note(");

  const later = await context.newPage();
  await later.goto(new URL("#own", page.url()).href);
  await page.close();
  await openKept(later, "Monday");
  await hasProgram(later, saying("Monday"));
  await openKept(later, "");
  await hasProgram(later, `${start}note(`);
  await later.getByText(/^Not run/).waitFor();

  await append(later, "1);");
  await tab(later, "Your programs").click();
  await rows(later).nth(1).waitFor();
  assert.equal(await rows(later).count(), 2);
  assert.deepEqual(await violations(later), []);
  await screenshot(later, "program-list");
  later.once("dialog", (dialog) => dialog.accept());
  await button(later, "Remove Monday").click();
  await until(async () => (await rows(later).count()) === 1, "one program");
});

test("two tabs and a paste over everything lose no program", async (t) => {
  const { page, context } = await open(t, { url: "#own", viewport: DESK });
  await setProgram(page, saying("Shared"));
  const other = await context.newPage();
  await other.goto(new URL("#own", page.url()).href);
  await openKept(other, "Shared");
  await hasProgram(other, saying("Shared"));
  await append(other, "// there");

  await page.bringToFront();
  await until(async () => (await stored(page, "")).endsWith("there"), "the other tab's change");
  await append(page, "// here");
  await setProgram(page, saying("Pasted"));
  for (const [place, text] of [saying("Pasted"), `${saying("Shared")}// here`, `${saying("Shared")}// there`].entries()) {
    await openKept(page, "", place);
    await hasProgram(page, text);
  }
});

test("an exercise is still saved after Undo, and a full storage is named", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", viewport: DESK });
  const start = await program(page);
  await tab(page, "Run").click();
  for (const word of ["First", "Second"]) {
    await append(page, saying(word));
    // Once the text has become the run's program, it is one step to undo.
    await drawn(page, word);
  }
  await button(page, "Undo").click();
  await hasProgram(page, start + saying("First"));
  await append(page, "// more");
  const typed = `${start}${saying("First")}// more`;
  assert.equal(await stored(page, "counter"), typed);

  await page.evaluate(() => {
    for (let size = 1 << 24; size > 0; size >>= 1) {
      try {
        localStorage.setItem("filler", (localStorage.getItem("filler") ?? "") + "x".repeat(size));
      } catch {
        // A smaller piece may still fit.
      }
    }
  });
  await append(page, " and more");
  await page.getByText("its storage is full").waitFor();
  await page.evaluate(() => localStorage.removeItem("filler"));
  await append(page, "!");
  assert.equal(await stored(page, "counter"), `${typed} and more!`);
  await openKept(page, "Other attempt");
  await hasProgram(page, start + saying("First") + saying("Second"));
});

test("a saved exercise opens as that exercise, beside the kept attempt", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", viewport: DESK });
  const start = await program(page);
  await append(page, "// saved");
  const [file] = await Promise.all([page.waitForEvent("download"), button(page, "Save the program").click()]);
  await append(page, ", and changed");

  await drop(page, "renamed.js", readFileSync(await file.path(), "utf8"));
  await hasProgram(page, `${start}// saved`);
  await button(page, "Check").click();
  await page.locator(".program-report .wrong", { hasText: "In the scenario" }).waitFor();
  await button(page, "Keep this text instead").click();
  assert.equal(await stored(page, "counter"), `${start}// saved`);
  await openKept(page, "Other attempt");
  await hasProgram(page, `${start}// saved, and changed`);
  await button(page, "Open the kept text").click();
  await hasProgram(page, `${start}// saved`);

  await drop(page, "abd (1).js", read("course/exercises/programs/abd/start.js"));
  await page.locator(".program-task h2", { hasText: /ABD|register/ }).waitFor();
});

test("an endless run stops with its cause, and the mended program runs", async (t) => {
  const { page, shot } = await open(t, { url: "#own", viewport: DESK });
  await setProgram(page, 'setTimer("poll", 0);\nonTimer("poll", () => setTimer("poll", 0));');
  await page.locator(".program-status", { hasText: "time does not advance" }).waitFor();
  await setProgram(page, 'protocol({ servers: 9 });\nsend(peers, "Tell", {});\non("Tell", () => send(peers, "Tell", {}));');
  await page.locator(".computing", { hasText: "Messages multiply" }).waitFor();
  await button(page, "Try to break it").click();
  await page.locator(".program-report .wrong", { hasText: "No verdict" }).waitFor();
  await shot("program-endless");
  await setProgram(page, saying("Mended"));
  await tab(page, "Run").click();
  await drawn(page, "Mended");
});
