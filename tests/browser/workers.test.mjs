// Check and hunts run in web workers. Their result is the command's, however many workers there are.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { inFirefox, root } from "./browser.mjs";
import { printed, skip } from "./command.mjs";
import { ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { setProgram } from "./program-hands.mjs";

turnStoryOff();

const DESK = { viewport: { width: 1280, height: 720 }, story: true };
const CHECKED = { timeout: 180_000 };
const IN_CHROMIUM = { skip: inFirefox && "only Chromium's driver lists a page's workers" };

const read = (path) => readFileSync(join(root, "crates/course/exercises/programs", path), "utf8");
const button = (page, name) => page.getByRole("button", { name, exact: true });
const report = (page, hasText) => page.locator(".program-report", { hasText });
const hasWorkers = (page, count) => until(() => page.workers().length === count, `${count} workers`);

/** Answers before it writes. Only random runs find that. */
const HASTY = read("counter/solution.js").replace("  reply(call);\n", "").replace("(call, amount) => {", "$&\n  reply(call);");

/** Gives the page so many cores, and counts the workers that it starts. With none, it cannot start one. */
function setCores(page, cores) {
  return page.evaluate((cores) => {
    Object.defineProperty(navigator, "hardwareConcurrency", { value: Math.max(cores, 1), configurable: true });
    globalThis.PlainWorker ??= Worker;
    globalThis.started = 0;
    globalThis.Worker = class extends globalThis.PlainWorker {
      constructor(...given) {
        if (cores === 0) throw new DOMException("no workers here", "SecurityError");
        super(...given);
        globalThis.started += 1;
      }
    };
  }, cores);
}

/** Starts to check the right Raft, which takes many seconds, in two workers. */
async function checkingRaft(t, options = {}) {
  const { page } = await open(t, { url: "labs/#program/raft", ...DESK, ...options });
  await setProgram(page, read("raft/solution.js"));
  await setCores(page, 2);
  await button(page, "Check").click();
  await page.locator('.check-row[data-result="passed"]').first().waitFor({ state: "attached", ...CHECKED });
  await hasWorkers(page, 2);
  return page;
}

test("Check finds the same failure with three workers, with one and with none", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  const sentences = [];
  for (const cores of [3, 1, 0]) {
    await setProgram(page, `${HASTY}// ${cores}`);
    await setCores(page, cores);
    await button(page, "Check").click();
    await report(page, "Before your last change").waitFor({ state: "detached" });
    await page.locator('.check-list > li:last-child .check-row[data-result="failed"]').first().waitFor({ state: "attached", ...CHECKED });

    sentences.push(await page.locator(".program-report .wrong").textContent(CHECKED));
    assert.equal(await page.evaluate(() => globalThis.started), cores);
  }
  assert.match(sentences[0], /^In a random run/);
  assert.equal(new Set(sentences).size, 1, sentences.join("\n"));
});

test("a hunt finds the command's failure with three workers and with none", { skip }, async (t) => {
  const { runs, found } = JSON.parse(printed("hunt", "raft", "--set", "variant=vote-without-log-check", "--json"));
  for (const cores of [3, 0]) {
    const { page } = await open(t, { url: "#raft?p.variant=vote-without-log-check&t=300ms", viewport: DESK.viewport });
    await ready(page);
    await page.locator('[data-panel="hunt"] .fold').press("Enter");
    await setCores(page, cores);
    await button(page, "Try hostile runs").click();

    const answer = await page.locator('[data-hunt="broken"]').innerText(CHECKED);
    assert.ok(answer.includes(found.text), `${answer}\nlacks, after ${runs} runs: ${found.text}`);
    assert.equal(await page.evaluate(() => globalThis.started), cores);
  }
});

test("an edit or Cancel ends a Check's workers, and the next Check judges the edited program", IN_CHROMIUM, async (t) => {
  const page = await checkingRaft(t);
  await setProgram(page, `${read("raft/solution.js")}// edited`);
  await hasWorkers(page, 0);

  await button(page, "Check").click();
  await hasWorkers(page, 2);
  await button(page, "Cancel").click();
  await report(page, "stopped before its end").waitFor();
  await setProgram(page, read("raft/start.js"));
  await hasWorkers(page, 0);

  await button(page, "Check").click();
  await page.locator(".program-report .wrong", { hasText: "Three servers elect a leader" }).waitFor(CHECKED);
});

test("a worker that runs away leaves the page free, and Cancel ends it", IN_CHROMIUM, async (t) => {
  const page = await checkingRaft(t);
  const runsAway = page.waitForEvent("console", (message) => message.text() === "running away");
  await page.workers()[0].evaluate(() => {
    setTimeout(() => {
      console.log("running away");
      for (;;);
    });
  });
  await runsAway;

  await button(page, "Cancel").click();
  await report(page, "stopped before its end").waitFor();
  await hasWorkers(page, 0);
});

for (const [device, limit, context] of [["a computer", 8, {}], ["a phone", 3, { hasTouch: true, isMobile: true }]]) {
  test(`${device} with 32 cores starts ${limit} workers`, IN_CHROMIUM, async (t) => {
    const { page } = await open(t, { url: "labs/#program/counter", ...DESK, context });
    await setProgram(page, HASTY);
    await setCores(page, 32);
    await button(page, "Check").click();
    await page.locator(".program-report .wrong").waitFor(CHECKED);
    assert.equal(await page.evaluate(() => globalThis.started), limit);
  });
}

test("Check goes on without workers in a hidden tab, where timers hardly fire", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  await setProgram(page, HASTY);
  await page.evaluate(() => {
    // The tab is hidden at the moment when Check finds that it cannot start a worker.
    globalThis.Worker = function () {
      const plain = setTimeout;
      Object.defineProperty(document, "hidden", { value: true, configurable: true });
      globalThis.setTimeout = (act) => plain(act, 600_000);
      throw new DOMException("no workers here", "SecurityError");
    };
  });
  await button(page, "Check").click();
  await page.locator(".program-report .wrong", { hasText: "In a random run" }).waitFor();
});

test("Check does not wait for a worker that never starts", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter", ...DESK });
  await page.evaluate(() => {
    globalThis.Worker = class {
      postMessage() {}
      terminate() {}
    };
  });
  await button(page, "Check").click();
  await page.locator(".program-report .wrong", { hasText: "In the scenario" }).waitFor(CHECKED);
});

test("a worker that is too slow to start ends alone, and another takes its piece", async (t) => {
  const { page } = await open(t, { url: "labs/#program/raft", ...DESK });
  await setProgram(page, read("raft/solution.js"));
  await setCores(page, 2);
  await page.evaluate(() => {
    const plain = setTimeout;
    let slow;
    let expire;
    globalThis.ended = 0;
    globalThis.Worker = class extends Worker {
      constructor(...given) {
        super(...given);
        if (slow) return;

        // The page's next timer is this worker's time limit. It expires once the other worker is at work.
        slow = this;
        globalThis.setTimeout = (act) => {
          globalThis.setTimeout = plain;
          expire = act;
        };
      }

      postMessage(message) {
        if (this === slow) return;
        if (expire && !JSON.parse(message.request).begins) {
          plain(expire);
          expire = undefined;
        }
        super.postMessage(message);
      }

      terminate() {
        globalThis.ended += 1;
        super.terminate();
      }
    };
  });
  await button(page, "Check").click();

  // The slow worker had the first scenario, and results appear in order.
  await page.locator('.check-row[data-result="passed"]').first().waitFor({ state: "attached", ...CHECKED });
  assert.equal(await page.evaluate(() => globalThis.ended), 1);
  await button(page, "Cancel").click();
});

test("if a worker fails, the other goes on, and after the last one the page does", IN_CHROMIUM, async (t) => {
  const page = await checkingRaft(t, { expect: [/planted/] });
  const tried = async () => Number(/Tried (\d+) runs/.exec(await page.locator('progress[aria-label="Progress"] + span').textContent())?.[1] ?? 0);

  for (const left of [1, 0]) {
    await page.workers()[0].evaluate(() => {
      setTimeout(() => {
        throw new Error("planted");
      });
    });
    await until(() => page.workers().length <= left, "the worker's end");
    const before = await tried();
    await until(async () => (await tried()) > before, "more runs");
    assert.equal(page.workers().length, left);
  }
  await button(page, "Cancel").click();
});
