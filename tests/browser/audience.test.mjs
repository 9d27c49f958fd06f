// Remarks for the author stand in the sandbox, and not before an audience.

import test from "node:test";

import { ready } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

test("Present hides the note on state that has no room", async (t) => {
  const { page } = await open(t, { url: "#raft?t=700ms&nodes=12&view.story=true" });
  await ready(page);
  const note = page.locator("text.state-folded");
  await note.waitFor();
  await page.getByRole("button", { name: "Present" }).click();
  await page.locator(".presenting text.state-folded").waitFor({ state: "attached" });
  await note.waitFor({ state: "hidden" });
});
