// Labs of the course, as a reader goes through them who tries all answers and has every solution shown. That each claim, answer and
// solution of every lab is right is tested natively (`crates/course/labs`), and embed.test.mjs opens them all: here is one of each kind.

import assert from "node:assert/strict";
import test from "node:test";

import { continueUntil, KINDS, lab, verdict, wholeStep } from "./in-labs.mjs";

for (const [id, what] of Object.entries(KINDS)) {
  test(`${id}, ${what}, from start to end: one choice of each question is right, and each task can be done`, async (t) => {
    const { page, sandbox } = await lab(t, id);
    const steps = await page.locator(".dot").count();
    for (let step = 1; step <= steps; step += 1) {
      await page.getByText(`Step ${step} of ${steps}`).waitFor();
      // The visit is recorded once all parts of the step are rendered.
      await page.waitForFunction(([id, step]) => JSON.parse(localStorage["/some/where/lightcone.labs"] ?? "{}").labs?.[id]?.seen.includes(step - 1), [id, step]);
      await wholeStep(page);
      const isOpen = (await page.locator(".open-answer").count()) > 0;
      if (isOpen) {
        await page.getByRole("button", { name: "I don't know" }).click();
        await page.locator(".choices .right").waitFor();
      }
      const choices = page.locator("button.choice");
      const all = await choices.count();
      for (let place = 0; place < all; place += 1) {
        await choices.nth(place).click();
        await page.locator(".because p").nth(place).waitFor();
      }
      const words = await page.locator(".because strong").allTextContents();
      assert.equal(words.filter((word) => word === (isOpen ? "This is the answer. " : "Right. ")).length, all > 0 || isOpen ? 1 : 0, `step ${step}`);
      if ((await page.locator(".task").count()) > 0) {
        await verdict(page, "not-yet");
        await page.getByRole("button", { name: "Show a solution" }).click();
        await verdict(page, "done");
      }
      assert.equal(await sandbox.locator(".banner.trouble").isVisible(), false, `step ${step}`);
      if (step < steps) await continueUntil(page, page.getByText(`Step ${step + 1} of ${steps}`), "n");
    }
    await page.getByText("You have finished this lab.").waitFor();
  });
}
