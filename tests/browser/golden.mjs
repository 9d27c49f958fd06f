// Compares the page's runs with tests/determinism/golden.txt. A native test in that package writes their scenarios.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { built, root } from "./browser.mjs";

/** Runs per call into the page. A call costs more than most runs. */
const BATCH = 20;

/** A sample has one run in this many. Each protocol has at least 16 runs in a row, so a sample misses no protocol. */
const STEP = 11;

/**
 * Runs in the page.
 * @param {string[][]} runs the name and the scenario of each run
 * @returns {Promise<string[][]>} the name and the hash of each run
 */
async function hashes(runs) {
  const { default: program } = await import(document.getElementById("page-script").href);
  const results = [];
  for (const [name, scenario] of runs) {
    const hash = await program.run_hash(scenario);
    results.push([name, hash ? Array.from(hash, (byte) => byte.toString(16).padStart(2, "0")).join("") : "cannot start"]);
  }
  return results;
}

/**
 * @param {(script: typeof hashes, runs: string[][]) => Promise<string[][]>} evaluate runs a function in a page that has started
 * @param {boolean} isSample
 */
export async function assertGoldenRuns(evaluate, isSample = false) {
  const lines = readFileSync(join(root, "tests/determinism/golden.txt"), "utf8").matchAll(/^(.*): scenario .*, run (\w+)$/gm);
  const golden = Array.from(lines, ([, name, hash]) => [name, hash]);
  assert.ok(golden.length > 1_000, `only ${golden.length} golden runs`);
  const scenarios = new Map(JSON.parse(readFileSync(join(built, "tmp/golden-scenarios.json"), "utf8")));
  assert.deepEqual(golden.filter(([name]) => !scenarios.has(name)), [], "golden runs without a scenario");

  const runs = golden.filter((_, place) => !isSample || place % STEP === 0);
  for (let first = 0; first < runs.length; first += BATCH) {
    const batch = runs.slice(first, first + BATCH);
    assert.deepEqual(await evaluate(hashes, batch.map(([name]) => [name, scenarios.get(name)])), batch);
  }
}
