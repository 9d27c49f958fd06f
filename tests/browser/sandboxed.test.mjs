// In a frame with `sandbox="allow-scripts"` alone a page has an origin of its own: modules, fetches, workers, storage and the
// document around it are refused. The page starts there all the same, from one classic script.

import assert from "node:assert/strict";
import test from "node:test";

import { playhead, ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { host } from "./host.mjs";
import { lose, sandboxOf, verdict } from "./in-labs.mjs";

turnStoryOff();

/** What the browser says of what it refuses, such as the preloads of the parts that are fetched elsewhere. */
const REFUSED = [/CORS|ERR_FAILED|origin 'null'|NS_ERROR|Cross-Origin/i];

/** A page with a frame that is sandboxed, and the document in it. */
async function framed(t, site, address) {
  const { page, shot } = await open(t, { url: `${site.url}host.html`, expect: REFUSED, viewport: { width: 1440, height: 900 } });
  await page.evaluate((address) => {
    const frame = document.createElement("iframe");
    frame.setAttribute("sandbox", "allow-scripts");
    frame.style = "position: fixed; inset: 0; width: 100%; height: 100%; border: 0";
    frame.src = address;
    document.body.append(frame);
  }, address);
  const frame = await (await page.locator("iframe").elementHandle()).contentFrame();
  await frame.waitForFunction(() => self.origin === "null");
  return { page, frame, shot };
}

/** A host with a page for frames. */
async function site(t) {
  const served = await host(t);
  served.put("host.html", "<!DOCTYPE html><title>Slides</title><link rel=\"icon\" href=\"data:,\"><body></body>");
  return served;
}

test("the page works in a sandboxed frame: it steps, is edited, and other protocols open", async (t) => {
  const served = await site(t);
  const { frame, shot } = await framed(t, served, `${served.url}#raft?t=900ms`);
  await ready(frame);
  const before = await playhead(frame);
  assert.equal(before.clock, "0.900 s");
  await frame.getByRole("button", { name: "One message", exact: true }).click();
  await until(async () => (await playhead(frame)).event === before.event + 1, "a step");
  await frame.evaluate(() => (location.hash = "paxos?t=1s"));
  await until(async () => (await playhead(frame)).clock === "1.000 s", "Paxos");
  await ready(frame);
  await shot("sandboxed");
});

test("a lab is shown before an audience in a sandboxed frame, with its runs", async (t) => {
  const served = await site(t);
  const { page, frame, shot } = await framed(t, served, `${served.url}labs/#raft/election/2`);
  await sandboxOf(frame);
  const before = (await playhead(frame)).now;
  await page.mouse.click(300, 300);
  await page.keyboard.press("v");
  await frame.locator(".caption-step").waitFor();
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await until(async () => (await playhead(frame)).now !== before, "the next step's moment");
  await ready(frame);
  await shot("sandboxed-lab");
});

test("a lab in a sandboxed frame judges what its reader does", async (t) => {
  const served = await site(t);
  const { frame, shot } = await framed(t, served, `${served.url}labs/#raft/election/6`);
  await sandboxOf(frame);
  await verdict(frame, "not-yet");
  await lose(frame, "B → E", "vote");
  await verdict(frame, "done");
  await frame.getByRole("button", { name: "Start again" }).click();
  await verdict(frame, "not-yet");
  await shot("sandboxed-task");
});

test("the embed view works in a sandboxed frame: a run, and a step of a lab", async (t) => {
  const served = await site(t);
  for (const address of ["?embed#raft?t=900ms", "?embed#lab/raft/election/3", "labs/?embed#raft/election/3"]) {
    const { frame, shot } = await framed(t, served, `${served.url}${address}`);
    await frame.locator(".embed [data-step], .embed[data-step]").first().waitFor();
    await frame.waitForFunction(() => document.querySelectorAll("svg.body [data-target]").length > 0);
    await shot(`sandboxed-embed-${address.length}`);
  }
});
