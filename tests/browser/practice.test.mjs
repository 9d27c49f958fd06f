// Questions on protocols, for a student and for a class. crates/course/exercises/tests/all/questions checks their answers.

import assert from "node:assert/strict";
import test from "node:test";

import { download } from "./browser.mjs";
import { drop, fromMore, idle, ready } from "./hands.mjs";
import { open } from "./harness.mjs";
import { LAPTOP, PHONE } from "./in-labs.mjs";
import { sideways, smallTargets, violations } from "./sight.mjs";

const go = (page, place) => page.evaluate((place) => void (location.hash = place), place);
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const pick = (page, part, choice) => press(page.getByRole("group", { name: part }), choice);

/** Answers the first case of `raft-vote`, a longer log with an older term. */
async function vote(page, reply) {
  await pick(page, "You reply", reply);
  await pick(page, "currentTerm", await page.locator(".asked-row").last().locator("dd").first().textContent());
  await pick(page, "votedFor", "none");
  await page.getByRole("button", { name: "Check" }).press("Enter");
  await page.locator(".asked-verdict:focus").waitFor();
}

test("a wrong vote leads to its damage, and its case returns until it is right twice", async (t) => {
  const { page, context } = await open(t, { url: "labs/#practice", viewport: LAPTOP });
  await page.getByRole("link", { name: "Raft: voting" }).click();
  await press(page, "Check");
  await page.getByText("“You reply” has no answer yet.").waitFor();

  await vote(page, "grant");
  await page.reload();
  await page.getByText(/2 of 3 parts right.*You reply: refuse/).waitFor();
  await page.getByText(/its log lacks entry .*, committed in/).waitFor();
  await page.locator(".rule-lit", { hasText: "if its last (term, index) < mine" }).waitFor();
  assert.match(decodeURIComponent(await page.locator(".asked-damage img").getAttribute("src")), /deletes/);
  const [run] = await Promise.all([context.waitForEvent("page"), page.getByRole("link", { name: "Open this run" }).click()]);
  await run.getByText("refuse a candidate whose log is behind").first().waitFor();
  await run.close();

  await press(page, "Another like it");
  await vote(page, "refuse");
  await page.getByText("0 of 8 mastered, 1 to repeat").waitFor();
  await go(page, "");
  const file = await download(page, () => press(page, "Export progress"));

  const { page: other } = await open(t, { url: "labs/", viewport: LAPTOP });
  await other.getByLabel("Import progress").setInputFiles({ name: file.name, mimeType: "application/json", buffer: Buffer.from(file.text) });
  await other.getByRole("link", { name: "Repeat my miss" }).waitFor();
  await go(other, "review/raft-vote");
  await vote(other, "refuse");
  await other.getByText("1 of 8 mastered", { exact: true }).waitFor();
});

test("a question opens the run that led to it, before its step", async (t) => {
  const { page } = await open(t, { url: "labs/#question/2pc-timeout/1", viewport: LAPTOP });
  await page.goto(await page.getByRole("link", { name: "How did it come" }).getAttribute("href"));
  await page.locator("svg.body", { hasText: "crash" }).waitFor();
  assert.doesNotMatch(await page.locator("svg.body").textContent(), /decided\?/);
});

test("a clicker shows a question's answer and then the next one, and nothing is stored", async (t) => {
  const { page } = await open(t, { url: "labs/#question/paxos-chosen/1", viewport: LAPTOP });
  await page.getByText("Here are all 3 servers").waitFor();
  await idle(page);
  await page.keyboard.press("PageDown");
  await page.getByText("Solution. Is a value chosen? no.").waitFor();
  await idle(page);
  await page.keyboard.press("PageDown");
  await page.getByText("Here are all 5 servers").waitFor();
  assert.equal(await page.locator(".asked-verdict").count(), 0);
  assert.match(await page.locator(".single-question code").textContent(), /<iframe src=".*labs\/#question\/paxos-chosen\/2"/);
  assert.equal(await page.evaluate(() => localStorage.getItem("/some/where/lightcone.labs")), null);
});

test("the lab on 2PC ends with a no vote, and stays finished for a reader of its earlier steps", async (t) => {
  const { page } = await open(t, { url: "labs/#txn/2pc/8", viewport: LAPTOP });
  await pick(page, "You write", "abort");
  await pick(page, "You send", "a no vote");
  await press(page, "Check");
  await page.getByText("1 of 7 mastered").waitFor();

  await page.evaluate(() => localStorage.setItem("/some/where/lightcone.labs", '{"labs":{"txn/2pc":{"seen":[0,1,2,3,4,5,6]}}}'));
  await go(page, "txn/2pc/11");
  await page.locator(".lab-result").waitFor();
});

test("homework asks a question without its verdict, and the lecturer sees the mistake", async (t) => {
  const week = "assignment 1\ntitle Week 7\nexercise raft-elect\n";
  const { page } = await open(t, { url: `labs/#homework?${encodeURIComponent(week)}`, viewport: LAPTOP });
  await page.getByLabel("Your name").fill("Ada");
  for (const server of ["D", "A", "B", "A"]) await pick(page, "Who can", server);
  assert.equal(await page.locator(".asked :is(a, .right, .asked-verdict)").count(), 0);
  const file = await download(page, () => press(page, "Hand in"));
  assert.deepEqual(JSON.parse(file.text).answers, { "exercise raft-elect 1": ["B; D"] });

  const { page: desk } = await open(t, { url: "labs/", viewport: LAPTOP });
  await desk.getByRole("banner").getByRole("link", { name: "Homework" }).waitFor();
  await drop(desk, [[file.name, file.text], ["week.txt", week]]);
  await press(desk, /^Ada, exercise raft-elect 1: wrong/);
  await desk.getByText("Wrong. Here is the solution.").waitFor();
});

test("a typed state gets the same judgements", async (t) => {
  const { page } = await open(t, { url: "#paxos?quiet&nodes=3&t=0s" });
  await ready(page);
  await fromMore(page, "Start from…");
  await page.getByLabel("A: accepted").fill("1.A foo");
  await page.getByText("Is a value chosen?").click();
  await page.getByText("no. No ballot is accepted by 2").waitFor();
  await page.getByLabel("C: accepted").fill("1.A foo");
  await page.getByText("yes. A majority (A, C) has accepted foo in 1.A.").waitFor();
});

test("on a phone, nothing sticks out, every target can be hit, and axe finds nothing", async (t) => {
  const { page } = await open(t, { url: "labs/#practice/raft-vote", viewport: PHONE, colorScheme: "dark" });
  await vote(page, "grant");
  for (const [place, sign] of [["practice/raft-vote", ".asked-damage img"], ["practice/raft-safe", ".asked-servers"], ["question/2pc-may/1", ".asked-hidden"], ["practice/nothing", ".strange p"]]) {
    await go(page, place);
    await page.locator(sign).first().waitFor();
    assert.deepEqual([await sideways(page), await smallTargets(page), await violations(page)].flat(), [], place);
  }
});
