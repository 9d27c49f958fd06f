// The workbench: its room, its keys, the list of checks, and a lecturer's own exercise.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { download, root } from "./browser.mjs";
import { drop, idle, playhead, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { field, hasProgram, litLine, program, setProgram } from "./program-hands.mjs";
import { sideways, violations } from "./sight.mjs";

turnStoryOff();

const DESK = { viewport: { width: 1280, height: 720 }, story: true };
const PHONE = { viewport: { width: 390, height: 844 }, story: true };
const CHECKED = { timeout: 180_000 };

const read = (path) => readFileSync(join(root, "crates/course/exercises/programs", path), "utf8");
const tab = (page, name) => page.getByRole("tab", { name, exact: true });
const button = (page, name) => page.getByRole("button", { name, exact: true });
const row = (page, result, hasText) => page.locator(`.check-row[data-result="${result}"]:visible`, { hasText });
const report = (page, hasText) => page.locator(".program-report", { hasText });
const box = (page, selector) => page.locator(selector).boundingBox();

test("an exercise opens at its task, at rest, and the splitter keeps its place", async (t) => {
  const { page } = await open(t, { url: "labs/#program/abd", ...DESK, context: { reducedMotion: "no-preference" } });
  await page.getByRole("heading", { name: /ABD/ }).waitFor();
  assert.deepEqual(await violations(page), []);
  const start = await playhead(page);

  const width = async () => (await box(page, ".program")).width;
  const splitter = page.getByRole("separator", { name: "Width of the editor" });
  await splitter.hover();
  await page.mouse.down();
  await page.mouse.move(768, 300, { steps: 3 });
  await page.mouse.up();
  await until(async () => Math.abs((await width()) - 756) < 2, "the dragged width");
  await splitter.press("ArrowLeft");
  await until(async () => (await width()) < 740, "a narrower program");

  await tab(page, "Task").press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await button(page, "Play").waitFor();
  assert.equal((await playhead(page)).now, start.now);

  const chosen = await width();
  await page.reload();
  await until(async () => (await width()) === chosen, "the kept width");
});

test("Check lists every scenario, and each failure opens beside 28 lines", async (t) => {
  const { page, shot } = await open(t, { url: "labs/#program/counter", ...DESK });
  await tab(page, "Checks").click();
  await row(page, "not tried", "An answer is lost").waitFor();

  await button(page, "Check").click();
  await row(page, "failed", "Random faults").waitFor(CHECKED);
  await row(page, "passed", /Adds and reads.*1 of 1/).waitFor();
  await report(page, "An answer is lost").waitFor();
  await row(page, "failed", "Restarts").click();
  await report(page, "A restart between two adds").waitFor();
  await page.locator("svg.body", { hasText: "crash" }).waitFor();

  const line = await litLine(page, 'onCall("read"').boundingBox();
  assert.ok((await box(page, ".code")).height >= 28 * line.height);
  assert.ok((await box(page, ".pane.story")).height >= 300);
  await shot("workbench");

  await button(page, "Scenarios of “Repeated calls”").click();
  await row(page, "failed", "Old copies").click();
  await report(page, "Old copies").waitFor();
  assert.deepEqual(await violations(page), []);
});

test("after Ctrl+Enter, a long program scrolls to the lines of the failure", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  await setProgram(page, read("counter/start.js") + "// more\n".repeat(200));
  await field(page).press("ControlOrMeta+End");
  await page.keyboard.press("ControlOrMeta+Enter");
  await report(page, "An answer is lost").waitFor();
  await until(async () => (await page.locator(".code-lit").last().boundingBox())?.y > 0, "the lit lines");

  // A change of the editor's size must not scroll back to the caret.
  await page.setViewportSize({ width: 1280, height: 700 });
  await idle(page);
  assert.ok((await page.locator(".code-lit").last().boundingBox()).y > 0);
});

test("the keys check and save the text as just typed, and Cancel keeps the results", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  await setProgram(page, `${read("counter/solution.js")}(`);
  await page.keyboard.press("ControlOrMeta+Enter");
  await page.getByText(/^Not run/).waitFor();
  assert.equal(await tab(page, "Task").getAttribute("aria-selected"), "true");

  await page.keyboard.press("Backspace");
  await page.keyboard.press("ControlOrMeta+Enter");
  await row(page, "passed", /Restarts.*2 of 2/).waitFor();
  await button(page, "Cancel").click();
  await report(page, "stopped before its end").waitFor();
  await row(page, "not tried", "Random faults").waitFor();

  await field(page).press("ControlOrMeta+End");
  await page.keyboard.type("// end");
  const file = await download(page, () => page.keyboard.press("Meta+s"));
  assert.equal(file.text, `${read("counter/solution.js")}// end\n// Lightcone exercise: counter\n`);
  await page.getByText("Saved in this browser").waitFor();
});

const TASK = `title = "A <b>till</b>"
task = ["Count the takings."]
part = [{ name = "Sums", points = 1 }, { name = "Random faults", points = 1 }]
withheld = ["Sums", "Sums"]

[[case]]
name = "An empty till"
part = "Sums"
scenario.script = [{ at = "10ms", do = "op", client = "c1", op = "read" }]
answers = ["100"]
why = "The till starts with 100."
`;

test("a lecturer's exercise comes back after a reload, from the list and from a file", async (t) => {
  const start = read("counter/start.js");
  const params = { source: start, rules: read("counter/rules.js"), exercise: { name: "till", task: TASK, start } };
  const query = Object.entries(params).map(([name, value]) => `p.${name}=${encodeURIComponent(JSON.stringify(value))}`);
  const { page, context } = await open(t, { url: `#own?${query.join("&")}`, ...DESK });
  const title = (page) => page.getByRole("heading", { name: "A <b>till</b>" });
  await tab(page, "Task").click();
  await title(page).waitFor();
  assert.equal(await page.locator(".program-task :is(a, button):visible").count(), 0, "no hint, solution or lab");

  const typed = `${start}// mine`;
  await setProgram(page, typed);
  const file = await download(page, () => page.keyboard.press("ControlOrMeta+s"));
  await page.reload();
  await hasProgram(page, typed);
  assert.equal(await page.evaluate(() => localStorage.getItem("/some/where/lightcone.program.till")), typed);

  const later = await context.newPage();
  await later.goto(new URL("#own", page.url()).href);
  await tab(later, "Your programs").click();
  await later.locator(".kept-open", { hasText: "Exercise: A <b>till</b>" }).click();
  await title(later).waitFor();
  await button(later, "Check").click();
  await report(later, "The till starts with 100").waitFor();
  await later.getByText("Grading adds 2 hidden cases").waitFor();

  await drop(later, "other.js", file.text.replace("exercise: till", "exercise: bank"));
  await later.getByText("belongs to the exercise “bank”").waitFor();
  await drop(later, "renamed.js", file.text);
  await title(later).waitFor();
  assert.equal(await program(later), typed);
});

test("on a phone the program is a tab, and Check is below every tab", async (t) => {
  const { page, shot } = await open(t, { url: "labs/#program/counter", ...PHONE });
  await button(page, "Check").click();
  await report(page, "An answer is lost").waitFor();
  assert.ok((await box(page, ".pane.story")).height >= 240);
  assert.deepEqual(await sideways(page), []);
  await shot("workbench-phone");

  await tab(page, "Program").click();
  await litLine(page, 'onCall("read"').waitFor();
  assert.ok((await box(page, ".code")).height >= 500);
  assert.deepEqual(await violations(page), []);
});
