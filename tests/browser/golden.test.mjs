// The page computes the runs of tests/determinism/golden.txt.

import test from "node:test";

import { assertGoldenRuns } from "./golden.mjs";
import { firstScreen } from "./hands.mjs";
import { isSample, open } from "./harness.mjs";

test("golden runs have their hashes in the page", async (t) => {
  const { page } = await open(t, { url: "#raft?t=0s" });
  await firstScreen(page);
  await assertGoldenRuns((script, runs) => page.evaluate(script, runs), isSample);
});
