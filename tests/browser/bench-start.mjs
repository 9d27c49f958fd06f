// The time to the first picture, with an empty cache at 9 Mbit/s: `node tests/browser/bench-start.mjs BASELINE PAGE…`.
// The arguments are addresses of served builds. They take turns, so that the machine's load affects all alike.

import { browser, stop } from "./browser.mjs";

const REPEATS = 5;
const NETWORK = { offline: false, latency: 40, downloadThroughput: 9e6 / 8, uploadThroughput: 9e6 / 8 };
const VIEWS = { welcome: "", sandbox: "#raft", paxos: "#paxos", lab: "labs/#raft/election/2", "Paxos lab": "labs/#paxos/single" };

/** @type {(url: string) => Promise<number>} */
async function firstPicture(url) {
  const context = await (await browser()).newContext({ serviceWorkers: "block" });
  const page = await context.newPage();
  const cdp = await context.newCDPSession(page);
  await cdp.send("Network.enable");
  await cdp.send("Network.emulateNetworkConditions", NETWORK);

  await page.goto(url, { waitUntil: "commit" });
  const drawn = await page.waitForFunction(() => !document.getElementById("starting") && document.querySelector("svg.body *") && performance.now());
  const time = await drawn.jsonValue();
  await context.close();
  return Number(time);
}

try {
  const bases = process.argv.slice(2);
  for (const [view, path] of Object.entries(VIEWS)) {
    /** @type {number[][]} */
    const samples = bases.map(() => []);
    for (let count = 0; count < REPEATS; count += 1) {
      for (const [side, base] of bases.entries()) samples[side].push(await firstPicture(base + path));
    }

    const medians = samples.map((times) => times.sort((a, b) => a - b)[REPEATS >> 1]);
    console.log(view.padEnd(10) + medians.map((time) => `${time.toFixed(0)} ms (${(time / medians[0]).toFixed(2)})`).join("   "));
  }
} finally {
  await stop();
}
