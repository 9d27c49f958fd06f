// "Start from…": a given state, typed in the page.

import assert from "node:assert/strict";
import test from "node:test";

import { fromMore, ready } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

async function openSheet(page) {
  await ready(page);
  await fromMore(page, "Start from…");
}

test("in Figure 8, entry 2 must not count as committed, because E can still be elected", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: { width: 1440, height: 900 } });
  await openSheet(page);
  const sheet = page.getByRole("dialog", { name: "Start from a given state" });
  await sheet.getByRole("button", { name: "Figure 8 (c)" }).click();
  const commit = sheet.getByLabel("A: commit index");
  await commit.fill("9");
  await sheet.getByText("from 0 to 3").waitFor();
  assert.ok(await sheet.getByRole("button", { name: "Start here" }).isDisabled());

  // Even a draft with an error outlasts the sheet and the page.
  await page.keyboard.press("Escape");
  await page.reload();
  await openSheet(page);
  assert.equal(await commit.inputValue(), "9");

  await commit.fill("2");
  await sheet.getByText("committed entries survive").waitFor();
  await commit.fill("1");
  await sheet.getByRole("button", { name: "Who can be elected?" }).click();
  await page.locator(".elected-row").nth(3).getByText(/No,.* A, B, C and E refuse/).waitFor();
  await page.getByRole("button", { name: "Show how E wins" }).waitFor();
});

test("an unreachable state gets no approval, and no draft hides the state of a link", async (t) => {
  const start = { A: { accepted: "x 1" }, B: { accepted: "y 2" }, C: { accepted: "z 3" } };
  const url = `#paxos?quiet&p.start=${encodeURIComponent(JSON.stringify(start))}&t=0s`;
  const { page } = await open(t, { url });
  await page.evaluate(() => sessionStorage.setItem("/some/where/lightcone.start.paxos", '{"edited":'));
  await openSheet(page);
  await page.getByText("Not checked: whether any run can reach this state.").waitFor();

  const accepted = page.getByLabel("A: accepted");
  await accepted.fill("tea 1");
  await page.reload();
  await openSheet(page);
  assert.equal(await accepted.inputValue(), "tea 1");
  await page.getByText("This is your earlier draft").waitFor();
  await page.getByRole("button", { name: "Discard changes" }).click();
  await page.getByRole("button", { name: "Discard changes", disabled: true }).waitFor();
  assert.equal(await accepted.inputValue(), "x 1");

  await accepted.fill("tea 1");
  for (const value of ["milk", "x"]) {
    await page.keyboard.press("Escape");
    await page.goto(new URL(url.replace("x%201", `${value}%201`), page.url()).href);
    await openSheet(page);
    assert.equal(await accepted.inputValue(), `${value} 1`);
  }
});
