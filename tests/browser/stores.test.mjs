// All that the browser keeps is on one list. Forgetting, export, undo, a second tab and a second site follow from it.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { download, root } from "./browser.mjs";
import { elsewhere } from "./elsewhere.mjs";
import { goBack, idle, ready, until } from "./hands.mjs";
import { address, open } from "./harness.mjs";
import { atStep, LAPTOP, next } from "./in-labs.mjs";
import { hasProgram, program, setProgram } from "./program-hands.mjs";

const OPTIONS = { viewport: LAPTOP, context: { reducedMotion: "reduce" } };

/** The path at which the tests serve the page. */
const SITE = "/some/where/";

const LIST = readFileSync(join(root, "web/src/state/storage/list.rs"), "utf8").split("\nstores! {")[1];
const STORES = Array.from(LIST.matchAll(/^ {4}\w+:\s*"([^"]+)",\s*(\w+),\s*(\w+),/gm), ([, pattern, area, owner]) => ({ pattern, area, owner }));

/** The only keys that may outlast forgetting. None of them holds anybody's work. */
const HARMLESS = [
  "lightcone.habits", "lightcone.split", "lightcone.seed",
  ...["copied", "generation", "count", "count.forgotten", "replaced", "persistence.asked", "lecture.notes", "labs.origin"].map((key) => `${SITE}lightcone.${key}`),
];

const template = (file) => readFileSync(join(root, "crates/course/exercises/programs/template", file), "utf8");
const block = (path, text) => `\nfile ${path}\n${text.trimEnd().replace(/^/gm, "| ")}\n`;

/** A homework with the lecturer's own exercise `tickets`, whose solution holds the word SECRET. */
function homework(title, exercise = "Tickets") {
  const files = {
    "task.toml": template("task.toml").replace(/^title = .*/m, `title = "${exercise}"`),
    "rules.js": template("rules.js"),
    "start.js": template("start.js"),
    "solution.js": `${template("solution.js")}// SECRET`,
  };
  const blocks = Object.entries(files).map(([name, text]) => block(`tickets/${name}`, text));
  return `assignment 2\ntitle ${title}\nlab raft/election\nexercise cut\npuzzle left-in-the-dark\nprogram tickets\n${blocks.join("")}`;
}

const linkTo = (text) => `labs/#homework?${encodeURIComponent(text)}`;
const button = (page, name) => page.getByRole("button", { name, exact: true });
const link = (page, name) => page.getByRole("link", { name, exact: true });
const heading = (page, name) => page.getByRole("heading", { level: 1, name }).waitFor();
const visit = async (page, url) => page.goto(new URL(url, await address()).href);
const save = (page, name) => download(page, () => page.getByRole("button", { name }).click());
const entries = (page) => page.evaluate(() => [...Object.entries(localStorage), ...Object.entries(sessionStorage)]);
const leftOver = async (page) => (await entries(page)).map(([key]) => key).filter((key) => !HARMLESS.includes(key));
const restore = (page, text) => page.locator(".import-progress input").setInputFiles({ name: "p.json", mimeType: "application/json", buffer: Buffer.from(text) });
const textField = (page) => page.getByLabel("Text of the homework", { exact: true });

async function another(page, url) {
  const tab = await page.context().newPage();
  await visit(tab, url);
  return tab;
}

/** Presses *Close, and forget*, and gives these answers to its questions. */
async function close(page, ...answers) {
  const answer = (dialog) => (answers.shift() ? dialog.accept() : dialog.dismiss());
  page.on("dialog", answer);
  await page.getByRole("button", { name: "Close, and forget" }).click();
  await textField(page).waitFor();
  page.off("dialog", answer);
  assert.deepEqual(answers, [], "each question was asked");
}

/** Writes a word into each store of work in these areas that is still empty, and under its key of earlier releases. */
function fill(page, areas) {
  const stores = STORES.filter(({ area, owner }) => areas.includes(area) && owner !== "Device");
  return page.evaluate(([stores, site]) => {
    for (const { pattern, area } of stores) {
      const storage = area === "Tab" ? sessionStorage : localStorage;
      const key = `lightcone.${pattern.replace("*", "planted")}`;
      storage[site + key] ??= "Ada";
      storage[key] = "Ada";
    }
  }, [stores, SITE]);
}

async function typeProgram(page, words) {
  await page.getByRole("link", { name: /^Program:/ }).click();
  const typed = `${await program(page)}// ${words}`;
  await setProgram(page, typed);
  await page.getByText("Saved in this browser").waitFor();
  return typed;
}

async function solvePuzzle(page) {
  await page.locator("section", { hasText: "Puzzles" }).getByRole("link").click();
  await button(page, "Add…").click();
  await page.locator(".aim-nodes").getByRole("button", { name: /^A/ }).click();
  await idle(page);
  await page.locator("svg.body [data-target='message A#1']").first().dispatchEvent("click");
  await button(page, "Lost").click();
  await until(async () => {
    if (await page.locator(".puzzle-strip", { hasText: "Solved in" }).count()) return true;
    await page.getByRole("button", { name: /^Next( beat)?$/ }).click();
    await idle(page);
  }, "the solution");
}

async function answerInRound(page, number) {
  await heading(page, `Question ${number} of 10`);
  await button(page, "yes").click();
  await button(page, "Check").click();
  await button(page, "Next question").click();
  await heading(page, `Question ${number + 1} of 10`);
}

async function startRound(page) {
  await visit(page, "labs/#practice");
  await page.getByRole("checkbox", { name: "All topics" }).check();
  await page.getByRole("checkbox", { name: "All topics" }).uncheck();
  await page.getByRole("checkbox", { name: "Consistent cuts" }).check();
  await link(page, "Ten questions").click();
}

test("a student fills every store and forgets, and nothing is left in any tab", async (t) => {
  const { page } = await open(t, { url: "labs/#homework", ...OPTIONS });
  const week = homework("Week 5");
  await textField(page).fill(week);
  await link(page, "Open this homework").click();
  await page.getByLabel("Your name").fill("Ada");
  await button(page, "yes").click();
  await page.locator('a[href="#raft/election"]').first().click();
  await page.getByLabel("Your answer").selectOption("A");
  await button(page, "Check").click();
  await startRound(page);
  await answerInRound(page, 1);

  const editor = await another(page, "labs/#homework");
  await typeProgram(editor, "Ada");
  await visit(page, "labs/#homework");
  await solvePuzzle(page);
  await visit(page, "labs/#homework");
  await page.getByText("solved", { exact: true }).waitFor();

  const isListed = (key) => STORES.some(({ pattern, area }) => {
    const stem = `${area === "Host" ? "" : SITE}lightcone.${pattern.replace("*", "")}`;
    return pattern.endsWith("*") ? key.startsWith(stem) : key === stem;
  });
  for (const tab of [page, editor]) assert.deepEqual((await entries(tab)).filter(([key]) => !isListed(key)), [], "all keys are on the list");
  assert.equal(STORES.length, LIST.match(/;$/gm).length, "this test has read every row");
  assert.deepEqual(STORES.filter(({ pattern, area, owner }) => owner === "Device" && !HARMLESS.includes(`${area === "Host" ? "" : SITE}lightcone.${pattern}`)), []);

  await fill(page, ["Site", "Tab"]);
  await fill(editor, ["Tab"]);
  await close(page, true, true);
  assert.deepEqual(await leftOver(page), []);
  assert.doesNotMatch(await textField(page).inputValue(), /SECRET/);
  await button(editor, "Forget everything in labs").waitFor();
  assert.deepEqual(await leftOver(editor), []);

  // The address of the puzzle holds its solution.
  await goBack(page);
  await button(page, "Forget everything in labs").waitFor();

  await visit(page, linkTo(week));
  await page.getByLabel("Your name").fill("Bob");
  const handIn = JSON.parse((await save(page, "Hand in")).text);
  assert.deepEqual({ ...handIn.answers, ...handIn.edits }, {});
  assert.deepEqual((await entries(page)).filter(([, text]) => text.includes("Ada")), []);
});

test("a lecturer's solutions stay out of an export, and are deleted only after a second yes", async (t) => {
  const { page } = await open(t, { url: "labs/#homework", ...OPTIONS });
  await textField(page).fill(homework("Week 5"));
  await link(page, "Open this homework").click();
  await page.getByLabel("Your name").fill("Dr. Who");
  const progress = await save(page, "Export progress");
  assert.match(progress.text, /Week 5/);
  assert.doesNotMatch(progress.text, /SECRET/);

  await close(page, true, false);
  assert.doesNotMatch(await textField(page).inputValue(), /SECRET/);
  await visit(page, "labs/");
  const teaching = await save(page, "Export your teaching");

  const { page: home } = await open(t, { url: "labs/", ...OPTIONS });
  await restore(home, teaching.text);
  await home.getByText("Added 1 assignment.").waitFor();
  await visit(home, "labs/#homework");
  assert.equal(await textField(home).inputValue(), homework("Week 5"));
});

test("two sites of one host each copy the old keys once, and then stay apart", async (t) => {
  const dist = join(root, "dist");
  const host = await elsewhere(t, { "blank.html": () => "<!DOCTYPE html>" }, { a: dist, b: dist });
  const { page } = await open(t, { url: `${host}blank.html`, ...OPTIONS });
  const old = { "lightcone.homework.assignment": "assignment 1\ntitle Old\nexercise cut\n", "lightcone.homework.answers": '{"name":"Ada","answers":{}}' };
  const plant = () => page.evaluate((old) => void Object.assign(localStorage, old), old);
  const name = page.getByLabel("Your name");
  const enter = (site) => page.goto(`${host}${site}/labs/index.html#homework`);

  await plant();
  for (const site of ["a", "b"]) {
    await enter(site);
    assert.equal(await name.inputValue(), "Ada");
    await name.fill(`Ada in ${site}`);
  }
  await enter("a");
  assert.equal(await name.inputValue(), "Ada in a");

  await close(page, true);
  assert.deepEqual((await entries(page)).filter(([key]) => key in old), []);
  // An earlier release on the same host writes them again.
  await plant();
  await page.reload();
  await textField(page).waitFor();
  await enter("b");
  assert.equal(await name.inputValue(), "Ada in b");

  await page.goto(`${host}b/index.html#raft`);
  await ready(page);
  assert.deepEqual((await entries(page)).map(([key]) => key).filter((key) => key.endsWith(".copied")).sort(), ["/a/lightcone.copied", "/b/lightcone.copied"]);
});

test("two tabs share a round, and undo and an import bring it back", async (t) => {
  const { page } = await open(t, { url: "labs/", ...OPTIONS });
  await startRound(page);
  await answerInRound(page, 1);
  const second = await another(page, "labs/#practice/round");
  for (const number of [2, 3]) await answerInRound(second, number);
  await answerInRound(page, 4);
  await second.close();

  const isResumed = async () => {
    await visit(page, "labs/#practice");
    await link(page, "Continue at 5 of 10").waitFor();
    await page.getByText(/^1 of \d+ ticked$/).waitFor();
    await visit(page, "labs/#");
  };
  await isResumed();
  const file = await save(page, "Export progress");
  await button(page, "Forget everything in labs").click();
  await button(page, "Undo").click();
  await isResumed();
  await button(page, "Forget everything in labs").click();
  await restore(page, file.text);
  await page.getByText("your last round").waitFor();
  await isResumed();
});

test("an earlier release's file is imported whole, with the better record of a case", async (t) => {
  const { page } = await open(t, { url: "labs/", ...OPTIONS });
  const mastery = (changed_ms, owed) => ({ "cut A fresh diagram": { changed_ms, owed } });
  await restore(page, JSON.stringify({ version: 2, progress: { mastery: mastery(9, 2) } }));
  await link(page, "Repeat my miss").waitFor();

  const released = {
    version: 3,
    progress: { labs: { "clocks/truetime": { seen: [0, 1, 2, 3] } }, mastery: mastery(5, 0) },
    homework: { name: "Ada", answers: {} },
    assignment: "assignment 1\ntitle Open\nexercise cut\n",
    programs: { counter: ["let main;", "let other;"] },
    problems: {},
    written: ["assignment 1\ntitle Mine\n"],
    lecture: "lecture 1\ntitle Mine\nlab txn/2pc\n",
    puzzles: { "left-in-the-dark": { last: "add 1 at A", best: null } },
  };
  await restore(page, JSON.stringify(released));
  await page.getByText("The file differs in 1 case of practice. The better record counts.").waitFor();
  await link(page, "Repeat my miss").waitFor({ state: "detached" });

  const stored = Object.fromEntries(await entries(page));
  assert.deepEqual(JSON.parse(stored["/some/where/lightcone.labs"]).labs["clocks/truetime"].seen, [0, 1, 2, 3, 4], "a finished lab stays finished");
  assert.equal(stored["/some/where/lightcone.program.counter"], "let main;");
  const texts = [released.assignment, "let other;", ...released.written, released.lecture, JSON.stringify(released.homework), JSON.stringify(released.puzzles)];
  assert.deepEqual(texts.filter((text) => !Object.values(stored).includes(text)), []);
});

test("a new student has not finished a lab before its last step", async (t) => {
  const { page } = await open(t, { url: "labs/#clocks/truetime", ...OPTIONS });
  await atStep(page, 1);
  for (const step of [2, 3, 4]) {
    await next(page);
    await atStep(page, step);
  }
  // Stands for the answers to the questions of these steps.
  await until(() => page.evaluate(() => JSON.parse(localStorage["/some/where/lightcone.labs"]).labs["clocks/truetime"].seen.length === 4), "four steps");
  await visit(page, "labs/#");
  await page.evaluate(() => {
    const progress = JSON.parse(localStorage["/some/where/lightcone.labs"]);
    delete progress.labs["clocks/truetime"].open;
    localStorage["/some/where/lightcone.labs"] = JSON.stringify(progress);
  });
  await page.reload();
  await page.getByRole("region", { name: "Where you were" }).getByText("Step 4 of 5").waitFor();
});

test("practice and the lists say when the storage is full, and the file has the work", async (t) => {
  const { page } = await open(t, { url: "labs/#practice", ...OPTIONS });
  await heading(page, "Practice");
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  const warning = page.getByText("does not save your answers");
  assert.equal(await warning.count(), 0);
  await startRound(page);
  await answerInRound(page, 1);
  for (const place of ["practice/round", "practice/clock-ntp", "practice", "puzzles", ""]) {
    await visit(page, `labs/#${place}`);
    await warning.waitFor();
  }
  const { progress } = JSON.parse((await save(page, "Save a copy")).text);
  assert.deepEqual(Object.keys(progress), ["labs", "practice.round", "practice.topics"]);
});

test("two exercises with one name each keep their program", async (t) => {
  const weeks = [homework("Week 5", "Tickets"), homework("Week 6", "Other tickets")];
  const { page } = await open(t, { url: "labs/", ...OPTIONS });
  const typed = [];
  for (const week of weeks) {
    await visit(page, linkTo(week));
    await page.getByText("To do. This browser keeps what you type there").waitFor();
    typed.push(await typeProgram(page, `number ${typed.length}`));
  }
  await visit(page, "labs/");
  const file = await save(page, "Export progress");

  // This browser meets the two exercises in the other order.
  const { page: other } = await open(t, { url: linkTo(weeks[1]), ...OPTIONS });
  await other.getByRole("link", { name: /^Program:/ }).click();
  await hasProgram(other, template("start.js"));
  await visit(other, "labs/");
  await restore(other, file.text);
  await other.getByText("2 programs").waitFor();

  for (const tab of [page, other]) {
    for (const [index, week] of weeks.entries()) {
      await visit(tab, linkTo(week));
      await heading(tab, `Week ${index + 5}`);
      await tab.getByLabel("Your name").fill("Ada");
      assert.deepEqual(JSON.parse((await save(tab, "Hand in")).text).answers["program tickets"], [typed[index]]);
    }
  }
});

test("the address of a question on a sketch keeps its seed", async (t) => {
  const { page } = await open(t, { url: "labs/", ...OPTIONS });
  const asked = async (place) => {
    await page.goto("about:blank");
    await visit(page, `labs/#question/${place}`);
    return page.locator(".single-question .exercise img").getAttribute("src");
  };
  for (const topic of ["lamport", "vector", "concurrent", "cut", "linearizable"]) {
    const [first, other, again] = [await asked(`${topic}/7`), await asked(`${topic}/8`), await asked(`${topic}/7`)];
    assert.ok(first === again && first !== other, topic);
  }

  await page.keyboard.press("PageDown");
  await button(page, "Next question").click();
  await page.waitForURL(/linearizable\/8$/);
  await button(page, "yes").click();
  await button(page, "Check").click();
  await page.getByText(/^Your answer is/).waitFor();
  assert.equal(await page.evaluate(() => localStorage.getItem("/some/where/lightcone.labs")), null);
});
