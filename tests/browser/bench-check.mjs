// The time that a student waits for Check of the right Raft. `node tests/browser/bench-check.mjs ADDRESS…` measures each
// built page in turn, and prints its ratio to the first. It also prints the peak memory of the page's process, on Linux.
// With `--cores N` the browser reports so many cores, and with `--phone` it is a phone's.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";

import { fresh } from "./bench-inputs.mjs";
import { browser, root, stop } from "./browser.mjs";
import { setProgram } from "./program-hands.mjs";

const SOLUTION = readFileSync(join(root, "crates/course/exercises/programs/raft/solution.js"), "utf8");

const { values: device, positionals: addresses } = parseArgs({
  options: { cores: { type: "string" }, phone: { type: "boolean" } },
  allowPositionals: true,
});

/** The largest resident size that a renderer has had, in MB. Workers are threads of their page's renderer. */
async function peakMemory() {
  if (process.platform !== "linux") return NaN;

  const devtools = await (await browser()).newBrowserCDPSession();
  const { processInfo } = await devtools.send("SystemInfo.getProcessInfo");
  const renderers = processInfo.filter(({ type }) => type === "renderer");
  const sizes = renderers.map(({ id }) => Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${id}/status`, "utf8"))[1]));
  return Math.round((Math.max(...sizes) * 1024) / 1e6);
}

/** @param {string} address */
async function check(address) {
  const { page, context, cdp } = await fresh();
  let workers = 0;
  page.on("worker", () => (workers += 1));
  try {
    if (device.cores) await cdp.send("Emulation.setHardwareConcurrencyOverride", { hardwareConcurrency: Number(device.cores) });
    if (device.phone) await cdp.send("Emulation.setTouchEmulationEnabled", { enabled: true });
    await page.goto(`${address}labs/#program/raft`);
    await setProgram(page, SOLUTION);
    const idle = await peakMemory();

    const began = performance.now();
    await page.getByRole("button", { name: "Check", exact: true }).click();
    const verdict = await page.getByText(/^Passed\. /).textContent({ timeout: 600_000 });
    const seconds = (performance.now() - began) / 1000;
    return { seconds, runs: /\d+ runs/.exec(verdict)[0], workers, idle, peak: await peakMemory() };
  } finally {
    await context.close();
  }
}

try {
  let first;
  for (const address of addresses) {
    const { seconds, runs, workers, idle, peak } = await check(address);
    first ??= seconds;
    console.log(`${address}: ${runs} in ${seconds.toFixed(1)} s, ${(seconds / first).toFixed(2)} of the first`);
    console.log(`  ${workers} workers, ${peak} MB at the peak, ${idle} MB before Check`);
  }
} finally {
  await stop();
}
