// A lab's charts: they follow its sliders, wait for its answer, and lead from a point to its request.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root } from "./browser.mjs";
import { until } from "./hands.mjs";
import { address, open } from "./harness.mjs";
import { LAPTOP, next, sandboxOf } from "./in-labs.mjs";

const LAB = readFileSync(join(root, "crates", "course", "labs", "tests", "all", "load.md"), "utf8");

test("a chart follows the slider, opens a point's request, waits for the answer and is presented", async (t) => {
  const { page, context, shot } = await open(t, { url: "about:blank", viewport: LAPTOP, routed: true });
  await context.route("**/raft/election.txt", (route) => route.fulfill({ contentType: "text/plain", body: LAB }));
  await page.goto(new URL("labs/#raft/election/1", await address()).href);
  const sandbox = await sandboxOf(page);
  const done = page.locator('.lab-chart .live-chart[aria-busy="false"]');
  /** The mean of the chart's column "load", as a screen reader finds it. */
  const load = async () => {
    const cells = await done.locator("tbody tr td:nth-child(4)").allTextContents();
    return cells.reduce((sum, cell) => sum + Number(cell), 0) / cells.length;
  };
  await until(async () => Math.abs((await load()) - 6) < 1.5, "the chart at five calls a second");
  await page.getByRole("slider", { name: "Load" }).fill("1");
  await until(async () => Math.abs((await load()) - 2.4) < 1, "the chart at two calls a second");
  await page.locator(".stage-charts").getByText("before the change").first().waitFor();

  const plot = page.getByRole("application", { name: "A crash stalls calls" });
  assert.match(await plot.locator("path[stroke]").last().evaluate((line) => getComputedStyle(line).stroke), /^rgb/);
  await plot.press("End");
  const words = await page.locator(".plot-words").textContent();
  const [, ms, from] = /^median: ([\d.]+) ms at time (\d+) to/.exec(words);
  await plot.press("Enter");
  const now = () => sandbox.evaluate(() => Number.parseInt(document.querySelector("[data-now]")?.dataset.now) / 1e6);
  await until(async () => (await now()) >= Number(from) * 1000 + Number(ms), "the end of that request, far beyond the step's own run");
  await sandbox.getByText(/^[\d.]+ s: .*c\d got /).first().waitFor();
  await sandbox.getByRole("button", { name: "Show all" }).waitFor();
  assert.equal(await page.getByRole("slider", { name: "Load" }).inputValue(), "1");
  await shot("lab-chart-cause");
  await page.locator(".chart-note").getByRole("button", { name: "Back" }).click();
  await until(async () => (await now()) <= 4000, "the step's own run");

  await next(page);
  await page.getByRole("button", { name: "About 300" }).waitFor();
  assert.equal(await page.locator(".lab-charts").count(), 0);
  await page.getByRole("button", { name: "About 300" }).click();
  await until(async () => (await done.count()) === 2, "both charts");

  await page.getByRole("button", { name: "Present" }).click();
  await page.locator('[data-beat="tell"]').waitFor();
  for (const beat of ["ask", "answer", "table"]) {
    assert.equal(await page.locator(".lecture-charts .lab-chart").count(), 0);
    await page.keyboard.press("PageDown");
    await page.locator(`[data-beat="${beat}"]`).waitFor();
  }
  await page.locator(".lecture-charts").getByRole("application", { name: "Throughput follows the load" }).waitFor();
  await until(async () => (await done.count()) === 2, "both charts before the audience");
  await shot("lab-chart-presented");
});

test("a point far into a long run opens the stretch around its request", async (t) => {
  const head = ["format = 1", 'title = "A long run"', 'chapter = "Production"', 'claim = "Requests wait."', "[scenario]", 'protocol = "services"'];
  const run = ['until = "100ms"', "workload = { mode = { poisson = 800 } }", "params.clients = {}", 'params.tiers = [{ name = "db", work = "1ms" }]'];
  const chart = ["```chart", 'plot = ["max"]', 'scenario = { until = "80s" }', "```"];
  const body = ["+++", ...head, ...run, "+++", "## The slowest", "Press a point.", "", ...chart].join("\n");
  const { page, context, shot } = await open(t, { url: "about:blank", viewport: LAPTOP, routed: true });
  await context.route("**/raft/election.txt", (route) => route.fulfill({ contentType: "text/plain", body }));
  await page.goto(new URL("labs/#raft/election/1", await address()).href);
  const sandbox = await sandboxOf(page);
  const plot = page.locator('.live-chart[aria-busy="false"] .plot');
  await plot.press("End");
  await plot.press("Enter");
  const call = sandbox.locator("svg.body title", { hasText: /^call c1\/w6\d{4}: [\d.]+ ms/ }).first();
  await call.waitFor({ state: "attached" });
  await shot("lab-chart-stretch");
  await page.locator(".chart-note").getByRole("button", { name: "Back" }).click();
  await call.waitFor({ state: "detached" });
});
