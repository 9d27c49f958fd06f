// Questions with a picture or a typed answer. crates/course/exercises/tests/all/questions checks their keys.

import assert from "node:assert/strict";
import test from "node:test";

import { open } from "./harness.mjs";
import { LAPTOP, PHONE } from "./in-labs.mjs";
import { sideways, violations } from "./sight.mjs";

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();

/** Waits until the question's picture has an element of this class. */
function drawn(page, name) {
  const has = (name) => decodeURIComponent(document.querySelector(".asked-figure img")?.src ?? "").includes(`class="${name}"`);
  return page.waitForFunction(has, name);
}

test("a student who misses a write skew sees its cycle beside the verdict", async (t) => {
  const { page } = await open(t, { url: "labs/#question/schedule-snapshot/1", viewport: LAPTOP });
  await press(page.getByRole("group", { name: "Does snapshot isolation allow it?" }), "yes");
  await press(page.getByRole("group", { name: /serial order/ }), "yes");
  await press(page, "Check");

  await page.getByText(/1 of 2 parts right/).waitFor();
  await drawn(page, "witness-edge");
  for (const part of [".asked-figure", ".asked-verdict"]) {
    const { y, height } = await page.locator(part).boundingBox();
    assert.ok(y > -1 && y + height < LAPTOP.height + 1, `${part} is in view`);
  }
  assert.deepEqual(await violations(page), []);
});

test("a typed answer on a phone is marked, and outlasts a reload", async (t) => {
  const { page } = await open(t, { url: "labs/#practice/clock-cristian", viewport: PHONE });
  const [reading, trip] = (await page.locator(".asked-words").innerText()).match(/\d+/g).map(Number);
  await page.getByLabel("B sets its clock to").fill(`${reading + trip / 2} ms`);
  await page.getByLabel("Its error is at most").fill(String(trip));
  await press(page, "Check");

  await page.reload();
  await page.getByText(`1 of 2 parts right. Here is the rest. Its error is at most: ${trip / 2}.`).waitFor();
  await page.locator(".asked-figure img").waitFor();
  assert.equal(await page.getByLabel("Its error is at most").inputValue(), String(trip));
  assert.deepEqual(await sideways(page), []);
});

test("the lab on Chord ends with a question that its own program marks", async (t) => {
  const { page } = await open(t, { url: "labs/#dht/chord/8", viewport: LAPTOP });
  const ids = [...(await page.locator(".asked-words").innerText()).matchAll(/([A-F]) = (\d+)/g)];
  const key = Number((await page.locator(".asked-part > b").innerText()).match(/\d+/)[0]);
  await press(page.locator(".asked-part"), ids.find(([, , id]) => id >= key)[1]);
  await press(page, "Check");
  await page.getByText("Right.", { exact: true }).waitFor();
});
