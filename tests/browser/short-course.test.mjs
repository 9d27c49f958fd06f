// A newcomer takes the short course: steps build up, and answers are pointed at or typed.

import assert from "node:assert/strict";
import test from "node:test";

import { until } from "./hands.mjs";
import { open } from "./harness.mjs";
import { at, atStep, continueUntil, lab, LAPTOP, names, next, sandboxOf, verdict, wholeStep } from "./in-labs.mjs";

const OPTIONS = { viewport: LAPTOP, context: { reducedMotion: "reduce" } };

test("the short course builds a step up, and leads to its own next lab", async (t) => {
  const { page } = await open(t, { url: "labs/#course", ...OPTIONS });
  await page.getByRole("link", { name: "Start: " }).click();
  await at(await sandboxOf(page), 150);
  const later = page.getByText("something that happens at the node");
  assert.equal(await later.count(), 0);
  await continueUntil(page, later);
  await at(page, 350);
  await page.locator(".keys-line").waitFor();
  await page.evaluate(() => (location.hash = "#nodes/reading/8"));
  await atStep(page, 8);
  assert.equal(await page.locator(".keys-line").count(), 0);
  await continueUntil(page, page.getByRole("heading", { level: 1, name: names("nodes/crash-models").title }));
});

test("a click on a node answers a question, and opens no menu", async (t) => {
  const { page } = await lab(t, "raft/election", OPTIONS);
  await page.locator('.head-name[data-target="lane C"]').first().click();
  await page.waitForFunction(() => document.querySelector(".answer-row select").value === "C");
  assert.equal(await page.getByRole("button", { name: "Cut it off" }).count(), 0);
  await page.getByRole("button", { name: "Check" }).click();
  await page.locator(".choices .right", { hasText: "Server C" }).waitFor();
});

test("a typed slip is no answer, and the first real answer is the one that counts", async (t) => {
  const { page } = await lab(t, "clocks/wall", OPTIONS);
  await wholeStep(page);
  for (const [typed, said] of [["soon", "Type a number"], ["960", "Between A's two readings"], ["-960ms", "This happened at Cloudflare"]]) {
    await page.getByLabel("Your answer").fill(typed);
    await page.keyboard.press("Enter");
    await page.getByText(said).waitFor();
  }
  assert.deepEqual(await page.evaluate(() => JSON.parse(localStorage["/some/where/lightcone.labs"]).labs["clocks/wall"].answers[0]), ["960", "−960 ms"]);
});

const arrow = (page, id) => page.locator(`svg.body line.arrow[data-target="message ${id}"]`).first();

test("a task counts as the reader's own after an answer has shown its what-if run", async (t) => {
  const { page } = await lab(t, "net/two-generals", OPTIONS);
  await wholeStep(page);
  await page.locator(".answer-row select").selectOption("A#2");
  await page.getByRole("button", { name: "Check" }).click();
  await page.locator(".choices .right").waitFor();
  await next(page);
  await verdict(page, "not-yet");
  await page.locator('[data-pending="A#2"]').getByRole("button", { name: /^Los[te]/ }).click();
  await verdict(page, "done");
  assert.equal(await page.locator(".verdict").innerText(), "Done!");
});

test("the panel of a clicked arrow does not hide that arrow", async (t) => {
  const { page } = await lab(t, "net/two-generals/3", { ...OPTIONS, viewport: { width: 1280, height: 720 } });
  await arrow(page, "A#3").click({ force: true });
  await page.locator(".look-message").waitFor();
  await until(async () => {
    const [mark, tail] = await Promise.all([arrow(page, "A#3"), page.locator("svg.tail")].map((one) => one.boundingBox()));
    return mark.x + mark.width < tail.x;
  }, "the arrow in sight");
});

test("an edit removes the author's remarks, and a reload does not bring them back", async (t) => {
  const { page } = await lab(t, "nodes/reading/5", OPTIONS);
  const remark = page.locator("text.remark").first();
  await remark.waitFor();
  await arrow(page, "A#1").click({ force: true });
  await page.getByRole("button", { name: /^Los[te]/ }).first().click();
  await remark.waitFor({ state: "detached" });
  await page.reload();
  await sandboxOf(page);
  await page.locator("svg.body .cross").first().waitFor();
  assert.equal(await remark.count(), 0);
});

test("a heading in a lab's picture outlasts an edit that leaves its outcome alone", async (t) => {
  const { page } = await lab(t, "paxos/single/4", OPTIONS);
  const heading = page.locator("text.remark", { hasText: "rejects" }).first();
  await heading.waitFor();
  await arrow(page, "C#2").click({ force: true });
  await page.getByRole("button", { name: /^Los[te]/ }).first().click();
  await page.locator(".missing em", { hasText: "prepare" }).waitFor();
  await page.getByRole("button", { name: "Keep editing" }).click();
  await page.reload();
  await sandboxOf(page);
  await page.locator("svg.body .cross").first().waitFor();
  await heading.waitFor();
});

test("the parts of a step scroll its text, and never the whole page", async (t) => {
  const { page } = await lab(t, "txn/2pc", OPTIONS);
  await continueUntil(page, page.getByText("Your turn"));
  assert.equal((await page.locator(".text-top").boundingBox()).y, 0);
});

test("with reduced motion, a solved task shows its result at once", async (t) => {
  const { page } = await lab(t, "net/two-generals/2", OPTIONS);
  const now = async () => Number((await page.locator("[data-now]").getAttribute("data-now")).match(/\d+/)[0]);
  const before = await now();
  await page.locator('[data-pending="A#2"]').getByRole("button", { name: /^Los[te]/ }).click();
  await verdict(page, "done");
  await until(async () => (await now()) > before + 500e6, "the attack");
});

test("one drop in Choose the next message solves a task, and the run goes on", async (t) => {
  const { page, shot } = await lab(t, "net/two-generals/4", OPTIONS);
  await page.getByRole("button", { name: "Offer all tools" }).click();
  await page.getByRole("switch", { name: "Choose the next message" }).click();
  await page.getByText("Both still attack.").waitFor();
  await shot("choosing");
  await page.locator('[data-pending="B#1"]').getByRole("button", { name: /^Los[te]/ }).click();
  await verdict(page, "done");
  await page.getByRole("switch", { name: "Choose the next message", checked: false }).waitFor();
  await verdict(page, "done");
  await shot("chosen");
});
