// The way in: the welcome, the site's bar and search, and the manual.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { firstScreen, goBack, protocolButton } from "./hands.mjs";
import { address, open, sweep } from "./harness.mjs";

const STILL = { reducedMotion: "reduce" };

/** @type {(folder: string) => string[]} */
const pagesIn = (folder) => readdirSync(join(root, "docs", folder)).map((file) => file.replace(/\.md$/, ""));

test("the bare address welcomes with a run that takes faults and keys, until the tab has a run", async (t) => {
  const { page } = await open(t, { url: "", context: STILL });
  await page.getByText("two servers think that they lead").waitFor();
  await page.getByRole("button", { name: "Crash the leader" }).click();
  await page.getByText("wins an election").waitFor();
  await page.keyboard.press("ArrowRight");
  await page.locator(".demo-caption", { hasText: "heartbeat" }).waitFor();
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await firstScreen(page);
  await goBack(page);
  await page.getByRole("link", { name: "Start the course" }).click();
  await page.waitForURL(/labs\/#course/);
  await page.goto(await address());
  await protocolButton(page).waitFor();
});

test("a node's name on the welcome opens its menu", async (t) => {
  const { page } = await open(t, { url: "", context: STILL });
  await page.getByText("two servers think that they lead").waitFor();
  await page.locator('.head-name[data-target="lane A"]').first().click();
  await page.getByRole("button", { name: "Crash", exact: true }).click();
  await page.locator(".demo-caption", { hasText: /A crash/ }).waitFor();
});

for (const [place, url] of [["welcome", ""], ["manual", "labs/#manual"]]) {
  test(`the search of the ${place} leads to a sketch with logical clocks`, async (t) => {
    const { page } = await open(t, { url, context: STILL });
    await page.getByRole("searchbox", { name: "Find a topic" }).fill("logical clocks");
    await page.getByRole("search").getByText("Logical clocks: Lamport, vector").click();
    assert.match(await page.getByLabel("Text of the sketch").inputValue(), /^clocks lamport$/m);
  });
}

test("the first screen plays a failure by itself, and has at most 14 links and buttons", async (t) => {
  const { page } = await open(t, { url: "", viewport: { width: 1280, height: 720 }, context: { reducedMotion: "no-preference" } });
  await page.getByText("is cut off from the other two servers").waitFor();
  await page.getByText("two servers think that they lead").waitFor();
  const names = await page.locator("a[href], button").filter({ visible: true }).allInnerTexts();
  assert.ok(names.length <= 14, names.join());
});

test("one search finds terms, labs, pages and demos, in either spelling", async (t) => {
  const { page } = await open(t, { url: "labs/#manual" });
  const field = page.getByRole("searchbox", { name: "Find a topic" });
  /** @type {(name: string) => import("playwright-core").Locator} */
  const first = (name) => page.getByRole("region", { name }).locator("li > *").first();
  await field.fill("linearisability");
  for (const group of ["Terms", "Labs", "Related protocols", "Manual"]) await first(group).waitFor();
  await field.fill("RPC");
  await first("Terms").getByText("remote procedure call").waitFor();
  await field.press("Enter");
  await page.locator(".glossary .sought", { hasText: "RPC" }).waitFor();
  await field.fill("split vote");
  await page.getByRole("region", { name: "Demos", exact: true }).getByRole("link", { name: /^A split vote(?! chooses)/ }).click();
  await page.getByText("Must one of them win?").first().waitFor();
});

test("the manual lists the guide and then the reference, and its links and pictures work", async (t) => {
  const { page, context } = await open(t, { url: "labs/#manual", routed: true });
  await context.route(/\?embed/, (route) => route.fulfill({ contentType: "text/html", body: "" }));
  const guide = pagesIn("guide");
  const names = [...guide, ...pagesIn("reference"), "glossary"];
  await page.locator(".manual-contents nav").waitFor();
  const listed = await page.locator(".manual-contents a").evaluateAll((all) => all.map((link) => link.hash.replace("#manual/", "")));
  assert.deepEqual(listed.slice(0, guide.length).sort(), guide.sort());
  assert.deepEqual(listed.sort(), names.sort());

  const places = new Set();
  const links = [];
  for (const name of ["readme", ...names]) {
    const place = `#manual/${name}`;
    await page.evaluate((place) => (location.hash = place), place);
    if (name !== "readme") await page.locator(`.manual-contents [aria-current][href="${place}"]`).waitFor();
    await page.locator("main img").evaluateAll((all) => Promise.all(all.map((picture) => picture.decode())));
    const ids = await page.locator("main [id]").evaluateAll((all) => all.map(({ id }) => id.replace("manual-", "/")));
    for (const id of ["", ...ids]) places.add(place + id);
    links.push(...(await page.locator('main a[href^="#manual"]').evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""))));
  }
  assert.deepEqual(links.filter((link) => !places.has(link)), []);
});

test("the address of a page that has moved opens it where it is", async (t) => {
  const { page, context } = await open(t, { url: "labs/#manual/gradebooks", routed: true });
  await context.route(/\?embed/, (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await page.getByRole("heading", { name: "Marks for a gradebook" }).waitFor();

  for (const [route, selector] of [
    ["publishing/offline", "h3#manual-offline"],
    ["self-study", "h2#manual-work-through-a-lab"],
    ["self-study/continue", "span#manual-continue"],
  ]) {
    await page.evaluate((route) => (location.hash = `#manual/${route}`), route);
    await page.waitForFunction((selector) => {
      const top = document.querySelector(selector ?? "")?.getBoundingClientRect().top ?? -1;
      return top >= 0 && top < innerHeight;
    }, selector);
  }
});

test("the address of a page for contributors names its file, and the manual's search prefers the guide", async (t) => {
  const { page } = await open(t, { url: "labs/#manual/performance" });
  await page.getByRole("alert").getByText("docs/contributing/performance.md").waitFor();

  await page.getByRole("searchbox", { name: "Find a topic" }).fill("homework");
  await page.getByRole("region", { name: "Manual" }).getByRole("link").first().click();
  await page.getByRole("heading", { level: 1, name: "Set homework" }).waitFor();
});

test("a table of the manual keeps the lines of a cell apart", async (t) => {
  const { page } = await open(t, { url: "labs/#manual/protocols/promises" });
  assert.match(await page.locator("td", { hasText: "still decidable: not promised" }).innerText(), /faults\nstill/);
});

test("a picture of the manual is a live run", async (t) => {
  const { page } = await open(t, { url: "labs/#manual/read-a-run" });
  await page.frameLocator("main iframe").locator("svg.body [data-target]").first().waitFor({ state: "attached" });
});

sweep("each live run of the manual is drawn", async (t) => {
  const { page } = await open(t, { url: "labs/#manual" });
  for (const name of ["guide", "reference"].flatMap(pagesIn)) {
    await page.evaluate((name) => (location.hash = `#manual/${name}`), name);
    await page.locator(`.manual-contents [aria-current][href="#manual/${name}"]`).waitFor();
    for (const frame of await page.locator("main iframe").all()) {
      await frame.scrollIntoViewIfNeeded();
      await frame.contentFrame().locator("svg.body, svg [data-target], .chart svg").first().waitFor({ state: "attached" });
    }
  }
});

test("a phone's first screen has the welcome's caption and faults", async (t) => {
  const { page } = await open(t, { url: "", viewport: { width: 390, height: 844 }, context: STILL });
  await page.getByText("two servers think that they lead").waitFor();
  for (const part of await page.locator(".demo-caption, .demo-buttons > button").all()) {
    assert.ok(await part.evaluate((it) => it.getBoundingClientRect().bottom <= innerHeight));
  }
});
