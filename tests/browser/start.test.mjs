// "Start from…": a given state, typed in the page.

import assert from "node:assert/strict";
import test from "node:test";

import { choose, ready } from "./hands.mjs";
import { open } from "./harness.mjs";

test("in Figure 8, entry 2 must not count as committed, because E can still be elected", async (t) => {
  const { page } = await open(t, { url: "#raft", viewport: { width: 1440, height: 900 } });
  await ready(page);
  await choose(page, "Scenarios", "Start from…");
  const sheet = page.getByRole("dialog", { name: "Start from a given state" });
  await sheet.getByRole("button", { name: "Figure 8 (c)" }).click();
  const commit = sheet.getByLabel("A: commit index");
  await commit.fill("9");
  await sheet.getByText("from 0 to 3").waitFor();
  assert.ok(await sheet.getByRole("button", { name: "Start here" }).isDisabled());
  await commit.fill("2");
  await sheet.getByText("committed entries survive").waitFor();
  await commit.fill("1");
  await sheet.getByRole("button", { name: "Who can be elected?" }).click();
  await page.locator(".elected-row").nth(3).getByText(/No,.* A, B, C and E refuse/).waitFor();
  await page.getByRole("button", { name: "Show how E wins" }).waitFor();
});
