// A lecturer's own exercise, from its folder to the table of points.

import assert from "node:assert/strict";
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";

import { drop } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { DESK } from "./in-labs.mjs";
import { setProgram } from "./program-hands.mjs";
import { sideways, violations } from "./sight.mjs";

turnStoryOff();

const WEEK = "assignment 2\ntitle Week 6\nexercise cut points 1.5\nprogram tickets points 20\n";
const TEMPLATE = new URL("../../crates/course/exercises/programs/template/", import.meta.url);
const SOLUTION = readFileSync(new URL("solution.js", TEMPLATE), "utf8");
/** Passes only the first part. */
const FORGETFUL = SOLUTION.replace("durable", "");
/** Words of the hidden case, the mistake and the solution. */
const SECRETS = ["recover", "not on disk", "indexOf(me)"];

/**
 * Makes a folder with the exercise `tickets` in it.
 * @param {import("node:test").TestContext} t
 */
function courseFolder(t) {
  const folder = mkdtempSync(join(tmpdir(), "lightcone-"));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(TEMPLATE, join(folder, "tickets"), { recursive: true });
  return folder;
}

/**
 * The name and the text of the file that a button saves.
 * @param {import("playwright-core").Page} page
 * @param {string} name
 */
async function saved(page, name) {
  const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name }).click()]);
  return { name: file.suggestedFilename(), text: readFileSync(await file.path(), "utf8") };
}

/** @param {string} text */
const secretsIn = (text) => SECRETS.filter((secret) => text.includes(secret));

test("a student gets an own exercise without its secrets, and earns the points of a part", async (t) => {
  const lecturer = await open(t, { url: "labs/#homework", viewport: DESK });
  await lecturer.page.getByRole("textbox", { name: "Text of the homework" }).fill(WEEK);
  await lecturer.page.getByLabel("Add an exercise's folder…").setInputFiles(join(courseFolder(t), "tickets"));
  const link = await lecturer.page.getByLabel("Link for students").inputValue();
  const own = await saved(lecturer.page, "Save your own copy");
  assert.equal(own.name, "assignment.lecturer-only.txt");
  assert.deepEqual(secretsIn(own.text), SECRETS);
  assert.deepEqual(await violations(lecturer.page), []);
  await lecturer.shot("assignment-own");

  const copy = await saved(lecturer.page, "Save the file for students");
  const opening = lecturer.page.getByRole("link", { name: "Open this homework" });
  const href = await opening.getAttribute("href");
  await opening.click();
  await lecturer.page.getByText("You have opened the lecturer's own copy").waitFor();
  assert.deepEqual(secretsIn(copy.text + decodeURIComponent(link + href + lecturer.page.url())), []);

  const { page, context, shot } = await open(t, { url: `labs/${new URL(link).hash}`, viewport: DESK });
  await page.getByLabel("Your name").fill("Ada");
  await page.getByText("This homework is worth 21.5 points.").waitFor();
  await page.getByText("Restarts: 6 points, with 1 hidden scenario").waitFor();
  assert.equal(await page.getByText("own copy").count(), 0);
  await shot("assignment-student");
  const editor = await context.newPage();
  await editor.goto(await page.getByRole("link", { name: /^Program:/ }).evaluate((link) => link.href));
  await editor.getByText("Three servers give out tickets.").waitFor();
  await setProgram(editor, FORGETFUL);
  await page.getByText("goes into the hand-in").waitFor();
  await editor.getByRole("link", { name: "Hand in…" }).click();
  await editor.getByText("goes into the hand-in").waitFor();
  await editor.close();
  const ada = await saved(page, "Hand in");

  await drop(page, ada.name, ada.text);
  await page.getByText(/students' copy.*Grade with your own file/).waitFor();
  await drop(page, own.name, own.text);
  await page.getByRole("button", { name: /^Ada, program tickets: 8 of 20/ }).waitFor();
  await drop(lecturer.page, ada.name, ada.text);
  assert.match((await saved(lecturer.page, "Export CSV")).text, /"Ada",".*",8,,8\r\n/);
});

test("a folder of plain programs is graded in parts, and a long check leaves the page usable", async (t) => {
  const folder = courseFolder(t);
  writeFileSync(join(folder, "week.txt"), WEEK);
  writeFileSync(join(folder, "Bob.js"), `\ufeff${FORGETFUL}`, "utf16le");
  writeFileSync(join(folder, "Cy.js"), "while (true) {}");
  const { page, shot } = await open(t, { url: "labs/#homework", viewport: DESK });
  await page.getByLabel("Open a folder…").setInputFiles(folder);

  await page.getByRole("button", { name: /^Bob, program tickets: 8 of 20/ }).click();
  await page.getByText("A restart between two tickets (hidden): failed.", { exact: true }).waitFor();
  assert.deepEqual(await page.getByRole("rowheader").allTextContents(), ["Bob", "Cy"]);
  assert.deepEqual(await violations(page), []);
  assert.deepEqual(await sideways(page), []);
  await shot("assignment-graded");

  await drop(page, "Dee.js", SOLUTION);
  await page.getByText(/^Dee: Tried [1-9]\d* runs/).waitFor();
  await page.getByRole("button", { name: "Close the hand-ins" }).click();
  await page.getByText("The text above is your own copy").waitFor();
});
