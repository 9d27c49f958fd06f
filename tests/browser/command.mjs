// Runs the command line, to compare the page with it. The native tests and the page's build both leave it in `target/debug`.

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";

import { built } from "./browser.mjs";

const program = join(built, "debug", process.platform === "win32" ? "lightcone.exe" : "lightcone");

export const skip = !existsSync(program) && "there is no command line to compare with: `cargo xtask build` makes it";

/**
 * Returns the command's output. Exit code 1 is no error: it reports a violation.
 * @param {string[]} words
 * @returns {string}
 */
export function printed(...words) {
  const { stdout, stderr, status } = spawnSync(program, words, { encoding: "utf8", maxBuffer: 1 << 28 });
  assert.ok(status === 0 || status === 1, stderr);
  return stdout;
}
