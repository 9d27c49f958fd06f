// The jobs that `bench-growth.mjs` times: for each, its usual size, its input, and how the command and the page do it.

import { HOMEWORK, crashes, handIns, history, lecture, log, moves, servers, sketch, waits } from "./bench-growth-inputs.mjs";
import { download } from "./browser.mjs";
import { choose, drop, firstScreen, idle, sharing } from "./hands.mjs";

/**
 * @typedef {import("playwright-core").Page} Page
 * @typedef {[name: string, text: string][]} Files
 * @typedef {(page: Page, files: Files, size: number) => Promise<unknown>} Steps
 * @typedef {object} Job
 * @property {string} name
 * @property {number} usual the usual size. The job is also timed at ten times that
 * @property {(size: number) => Files} [files]
 * @property {(size: number) => string} [command] the arguments, in a folder that has the files
 * @property {number} [code] the command's exit code at the larger size, if it is not 0 or 1
 * @property {string} [address] where the page starts
 * @property {Steps} [prepare] what happens in the page before the clock starts
 * @property {Steps} [page]
 */

/** @type {(name: string, text: (size: number) => string) => (size: number) => Files} */
const file = (name, text) => (size) => [[name, text(size)]];
/** @type {(page: Page, name: string) => import("playwright-core").Locator} */
const button = (page, name) => page.getByRole("button", { name, exact: true });

/** Drops the files, and waits until the sandbox has their run or has refused them. @type {Steps} */
async function opens(page, files) {
  const before = await page.locator("[name=protocol]").getAttribute("value");
  await drop(page, files);
  await page.locator(`[name=protocol]:not([value="${before}"]), .banner.trouble, [role=alert]:not(:empty):visible`).first().waitFor();
  await idle(page);
}

/** @type {(tab: string, name: string) => Steps} */
const saves = (tab, name) => async (page) => {
  const sheet = await sharing(page, tab);
  if (name === "Save GIF") await choose(page, "Show", "A film of the run (GIF)");
  await download(page, () => button(sheet, name).click());
};

/** @type {(name: string) => Steps} */
const savesLecture = (name) => (page) => download(page, () => button(page, name).click());

/** @type {Steps} */
async function opensLecture(page, files) {
  await drop(page, files);
  await button(page, "Save PowerPoint").waitFor();
  await idle(page);
}

/** @type {Steps} */
async function opensLog(page, files) {
  await drop(page, files);
  await button(page, "Open as a run").click();
  await page.locator("[name=protocol][value=log]").waitFor();
  await firstScreen(page);
}

/** @type {Steps} */
async function checksHistory(page, files) {
  await drop(page, files);
  await page.locator('.file-view [data-model="linearizable"][data-verdict="holds"]').waitFor();
}

/** @type {Steps} */
async function grades(page, files, size) {
  await drop(page, files);
  await page.getByText(`Graded: ${size}.`).waitFor();
}

/** @type {Steps} */
async function runsRaft(page, _, seconds) {
  await page.evaluate((seconds) => (location.hash = `raft?nodes=5&until=${seconds}s`), seconds);
  await page.locator("[name=protocol][value=raft]").waitFor();
  await firstScreen(page);
}

const ofMoves = file("a.moves", moves);
const ofServers = file("a.moves", servers);
const ofLecture = file("a.lecture", lecture);
const inLabs = { address: "labs/#lectures", usual: 10, files: ofLecture };

/** @type {Job[]} */
export const JOBS = [
  { name: "timed run, seconds", usual: 30, command: (size) => `story raft --nodes 5 --until ${size}s`, page: runsRaft },
  { name: "crashes, Why?", usual: 30, files: file("a.json", crashes), command: () => "story a.json --why" },
  { name: "moves", usual: 25, files: ofMoves, command: () => "story a.moves", page: opens },
  { name: "moves, Why?", usual: 25, files: ofMoves, command: () => "story a.moves --why" },
  { name: "waits", usual: 10, files: file("a.moves", waits), command: () => "story a.moves", page: opens },
  { name: "waits, refused", usual: 25, files: file("a.moves", waits), command: () => "story a.moves", code: 2, page: opens },
  { name: "servers", usual: 30, files: ofServers, command: () => "draw a.moves -o a.svg", page: opens },
  { name: "servers, Why?", usual: 100, files: ofServers, command: () => "story a.moves --why" },
  { name: "servers, PowerPoint", usual: 10, files: ofServers, command: () => "draw a.moves -o a.pptx" },
  { name: "moves, PNG", usual: 10, files: ofMoves, command: () => "draw a.moves -o a.png", prepare: opens, page: saves("Picture", "Save PNG") },
  { name: "moves, GIF", usual: 3, files: ofMoves, command: () => "draw a.moves -o a.gif", prepare: opens, page: saves("Picture", "Save GIF") },
  { name: "moves, PowerPoint", usual: 10, files: ofMoves, command: () => "draw a.moves -o a.pptx", prepare: opens, page: saves("Slides", "Save PowerPoint") },
  { name: "moves, Beamer", usual: 10, files: ofMoves, command: () => "draw a.moves --pages -o a.pdf", prepare: opens, page: saves("Slides", "Save PDF for Beamer") },
  { name: "sketch, messages", usual: 30, files: file("a.sketch", sketch), command: () => "draw a.sketch -o a.svg", page: opens },
  { name: "lecture, demos", ...inLabs, command: () => "lecture check a.lecture", page: opensLecture },
  { name: "lecture, PowerPoint", ...inLabs, command: () => "lecture export a.lecture -o a.pptx", prepare: opensLecture, page: savesLecture("Save PowerPoint") },
  { name: "lecture, PDF", ...inLabs, command: () => "lecture export a.lecture -o a.pdf" },
  { name: "lecture, handout", ...inLabs, command: () => "lecture export a.lecture -o a.html" },
  {
    name: "grading, students",
    usual: 30,
    files: (size) => [...handIns(size), ["week.txt", HOMEWORK]],
    command: (size) => `lab grade week.txt ${handIns(size).map(([name]) => name).join(" ")} --feedback notes.zip`,
    address: "labs/#homework",
    page: grades,
  },
  { name: "practice sheets", usual: 10, command: (size) => `exercise raft-commit --versions ${size} -o quiz.html` },
  { name: "log, events", usual: 20_000, files: file("a.log", log), command: () => "draw a.log --overview -o a.svg", page: opensLog },
  { name: "history, operations", usual: 5_000, files: file("a.jsonl", history), command: () => "check a.jsonl", page: checksHistory },
  { name: "hunt, runs", usual: 100, command: (size) => `hunt paxos --runs ${size} --threads 1` },
  { name: "measuring, seconds", usual: 100, command: (size) => `measure services --until ${size}s` },
  { name: "export, seconds", usual: 30, command: (size) => `export raft --until ${size}s --format otlp -o a.json` },
];
