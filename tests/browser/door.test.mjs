// The way in: the welcome, the site's bar and search, and the manual.

import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { firstScreen } from "./hands.mjs";
import { address, open } from "./harness.mjs";

const STILL = { reducedMotion: "reduce" };

test("the bare address welcomes with a run that takes faults and keys, until the tab has a run", async (t) => {
  const { page } = await open(t, { url: "", context: STILL });
  await page.getByText("the leader commits it").waitFor();
  await page.getByRole("button", { name: "Crash the leader" }).click();
  await page.getByText("wins an election").waitFor();
  await page.keyboard.press("ArrowRight");
  await page.locator(".demo-caption", { hasText: "heartbeat" }).waitFor();
  await page.getByRole("link", { name: "Open the sandbox" }).click();
  await firstScreen(page);
  await page.evaluate(() => history.back());
  await page.getByRole("link", { name: "Start the course" }).click();
  await page.waitForURL(/labs\/#course/);
  await page.goto(await address());
  await page.getByRole("combobox", { name: "Protocol" }).waitFor();
});

test("one search finds terms, labs, pages and lessons, in either spelling", async (t) => {
  const { page } = await open(t, { url: "labs/#manual" });
  const field = page.getByRole("searchbox", { name: "Find a topic" });
  /** @type {(name: string) => import("playwright-core").Locator} */
  const first = (name) => page.getByRole("region", { name }).locator("li > *").first();
  await field.fill("linearisability");
  for (const group of ["Terms", "Labs", "Protocols", "Manual"]) await first(group).waitFor();
  await field.fill("RPC");
  await first("Terms").getByText("remote procedure call").waitFor();
  await field.press("Enter");
  await page.locator(".glossary .sought", { hasText: "RPC" }).waitFor();
  await field.fill("split vote");
  await first("Lessons").click();
  await page.locator(".lesson-notes").getByText("Who wins?").waitFor();
});

test("the manual lists every page, and each of its links leads to a section", async (t) => {
  const { page, context } = await open(t, { url: "labs/#manual", routed: true });
  await context.route(/\?embed/, (route) => route.fulfill({ contentType: "text/html", body: "" }));
  const files = readdirSync(join(root, "docs")).filter((name) => name.endsWith(".md") && name !== "README.md");
  const places = new Set(["#manual/readme"]);
  const links = [];
  for (const name of [...files.map((file) => file.slice(0, -3)), "contributing", "glossary"]) {
    const place = `#manual/${name}`;
    await page.evaluate((place) => (location.hash = place), place);
    await page.locator(`.manual-contents [aria-current][href="${place}"]`).waitFor();
    const ids = await page.locator("main [id]").evaluateAll((all) => all.map(({ id }) => id.replace("manual-", "/")));
    for (const id of ["", ...ids]) places.add(place + id);
    links.push(...(await page.locator('main a[href^="#manual"]').evaluateAll((all) => all.map((link) => link.getAttribute("href") ?? ""))));
  }
  assert.deepEqual(links.filter((link) => !places.has(link)), []);
});

test("the address of a section that has moved opens it where it is", async (t) => {
  const { page, context } = await open(t, { url: "labs/#manual/protocols/a-protocol-of-your-own", routed: true });
  await context.route(/\?embed/, (route) => route.fulfill({ contentType: "text/html", body: "" }));
  await page.getByRole("heading", { name: "Writing a protocol in Rust" }).waitFor();

  for (const [route, selector] of [
    ["protocols/pseudocode", "h2#manual-pseudocode"],
    ["labs/predicates", "h2#manual-predicates"],
    ["labs/subjects", "h2#manual-subjects"],
    ["performance/checkers", "td #manual-checkers"],
  ]) {
    await page.evaluate((route) => (location.hash = `#manual/${route}`), route);
    await page.waitForFunction((selector) => {
      const top = document.querySelector(selector ?? "")?.getBoundingClientRect().top ?? -1;
      return top >= 0 && top < innerHeight;
    }, selector);
  }
});

test("a table of the manual keeps the lines of a cell apart", async (t) => {
  const { page } = await open(t, { url: "labs/#manual/protocols/promises" });
  assert.match(await page.locator("td", { hasText: "still decidable: not promised" }).innerText(), /faults\nstill/);
});

test("a picture of the manual is a live run", async (t) => {
  const { page } = await open(t, { url: "labs/#manual/first-lecture/1-open-a-lesson" });
  await page.frameLocator("main iframe").locator("svg.body [data-target]").first().waitFor({ state: "attached" });
});

test("a phone's first screen has the welcome's caption and faults", async (t) => {
  const { page } = await open(t, { url: "", viewport: { width: 390, height: 844 }, context: STILL });
  await page.getByText("the leader commits it").waitFor();
  for (const part of await page.locator(".demo-caption, .demo-buttons > button").all()) {
    assert.ok(await part.evaluate((it) => it.getBoundingClientRect().bottom <= innerHeight));
  }
});
