// Empty folders, and the packages that are installed in them.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const packages = process.env.LIGHTCONE_PACKAGES;

/** A folder that is empty, and gone after the test. */
export function empty(t) {
  const folder = mkdtempSync(join(tmpdir(), "lightcone-installed-"));
  t.after(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The path of the one package whose name matches. */
export function packed(pattern) {
  const names = readdirSync(packages).filter((name) => pattern.test(name));
  assert.equal(names.length, 1, `${pattern} is one of ${readdirSync(packages)}`);
  return join(packages, names[0]);
}

export const PROGRAM = /^lightcone-[\d.]+-.*\.tar\.gz$/;

/** Unpacks the package whose name matches, without its outer folder. */
export function unpack(pattern, folder) {
  execFileSync("tar", ["-xzf", packed(pattern), "--strip-components=1"], { cwd: folder });
}

/** Unpacks a release's program, and returns its path. */
export function program(folder) {
  unpack(PROGRAM, folder);
  return join(folder, "lightcone");
}
