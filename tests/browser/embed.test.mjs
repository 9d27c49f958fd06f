// The page inside others: frames on a page of another origin, and what they say to each other.

import assert from "node:assert/strict";
import { createServer } from "node:http";
import test from "node:test";

import { address } from "./browser.mjs";
import { cleanUp } from "./clean-up.mjs";
import { idle, ready, script, until } from "./hands.mjs";
import { open, sweep, turnStoryOff } from "./harness.mjs";
import { COURSE } from "./in-labs.mjs";

turnStoryOff();

const LAB = "lab/raft/election";

/** A page around frames, which keeps what each of them says. */
const AROUND = `<!DOCTYPE html><html><head><title>Around</title><style>
  body { margin: 0; background: #fdf6e3; } iframe { border: 0; display: block; }
</style></head><body><input id="mine"></body></html>`;

/**
 * Opens an empty page of another origin, puts frames into it, and gives the ways to speak with them.
 *
 * @param options.host its host: frames on pages of another one than their own may be denied what the browser keeps
 */
async function around(t, frames, { host = "localhost", ...options } = {}) {
  const server = createServer((_, response) => response.writeHead(200, { "Content-Type": "text/html" }).end(AROUND));
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  cleanUp(t, () => server.close());
  const url = `http://${host}:${server.address().port}/`;
  const opened = await open(t, { url, ...options });
  const { page } = opened;
  const base = await address();
  await page.evaluate(
    ([base, frames]) => {
      window.heard = frames.map(() => []);
      addEventListener("message", ({ source, data }) => {
        const place = [...document.querySelectorAll("iframe")].findIndex((frame) => frame.contentWindow === source);
        if (data?.lightcone === 1) window.heard[place]?.push(data);
      });
      window.ask = (place, message) =>
        document.querySelectorAll("iframe")[place].contentWindow.postMessage({ lightcone: 1, ...message }, "*");
      for (const { src, width = 960, height = 540, ...more } of frames) {
        document.body.append(Object.assign(document.createElement("iframe"), { src: base + src, width, height, ...more }));
      }
    },
    [base, frames],
  );
  const heard = (place, type) => page.evaluate(([place, type]) => window.heard[place].filter((said) => said.type === type), [place, type]);
  const told = async (place, type, least = 1) => {
    await until(async () => (await heard(place, type)).length >= least, `${type} of frame ${place}`);
    return (await heard(place, type)).at(-1);
  };
  /** Asks for something and gives the answer. */
  let last = 0;
  const ask = async (place, message) => {
    const id = `question ${(last += 1)}`;
    await page.evaluate(([place, message]) => window.ask(place, message), [place, { id, ...message }]);
    const answer = () => page.evaluate(([place, id]) => window.heard[place].find((said) => said.id === id), [place, id]);
    await until(answer, `an answer to ${JSON.stringify(message)}`);
    return answer();
  };
  const inside = async (place) => (await page.locator("iframe").nth(place).elementHandle()).contentFrame();
  return { ...opened, heard, told, ask, inside };
}

/** What is in sight of a frame's diagram, once it has come to rest. */
async function picture(frame) {
  await frame.locator("[data-travelling]").waitFor({ state: "detached" });
  await idle(frame);
  return frame.evaluate(() => {
    const scroll = document.querySelector(".scroll");
    return JSON.stringify([scroll.scrollLeft, scroll.scrollTop, document.querySelector(".stage").innerHTML, document.querySelector("footer").textContent]);
  });
}

test("frames show a lab and a run, and a step looks the same however one comes to it", async (t) => {
  const frames = [{ src: `?embed&theme=light#${LAB}` }, { src: "?embed&theme=dark#raft?nodes=3" }];
  const { page, told, ask, inside, shot } = await around(t, frames, { viewport: { width: 1000, height: 1120 } });
  const [lab, run] = [await told(0, "ready"), await told(1, "ready")];
  assert.equal(lab.step, 1);
  assert.ok(lab.steps > 3 && run.steps > 50, `${lab.steps} and ${run.steps} steps`);
  assert.ok(lab.title && run.title.includes("Raft"));
  await shot("embed-two-frames");
  for (const [place, to, last] of [[0, 3, lab.steps], [1, 40, run.steps]]) {
    const frame = await inside(place);
    assert.deepEqual(await ask(place, { type: "goto", step: to }).then(({ type, step }) => [type, step]), ["stepchanged", to]);
    const seen = await picture(frame);
    assert.equal((await ask(place, { type: "goto", step: 1e6 })).step, last, "beyond the end is the end");
    assert.notEqual(await picture(frame), seen);
    assert.equal((await ask(place, { type: "goto", step: to })).step, to);
    assert.equal(await picture(frame), seen, "back from the last step");
    await ask(place, { type: "goto", step: 1 });
    for (let step = 2; step <= to; step += 1) assert.equal((await ask(place, { type: "next" })).step, step);
    assert.equal(await picture(frame), seen, "step by step");
    await ask(place, { type: "next" });
    assert.equal((await ask(place, { type: "previous" })).step, to);
    assert.equal(await picture(frame), seen, "from the step after it");
  }
  assert.ok(page.url().startsWith("http://localhost"));
});

test("a frame plays, pauses, and loads something else", async (t) => {
  // A lab that there is not.
  const { ask, told, inside } = await around(t, [{ src: "?embed#raft" }], { expect: [/404.*\/no\/such\.txt/] });
  const { step } = await told(0, "ready");
  assert.equal((await ask(0, { type: "state" })).playing, false, "it stands still at first");
  assert.equal((await ask(0, { type: "play" })).playing, true);
  await until(async () => (await ask(0, { type: "state" })).step > step + 3, "some steps");
  const paused = await ask(0, { type: "pause" });
  assert.equal(paused.playing, false);
  assert.equal((await ask(0, { type: "state" })).at, paused.at);
  const loaded = await ask(0, { type: "load", src: `${LAB}/2` });
  assert.deepEqual([loaded.type, loaded.step], ["ready", 2]);
  const bad = await ask(0, { type: "load", src: "lab/no/such" });
  assert.equal(bad.type, "error");
  assert.match(bad.text, /no\/such/);
  assert.equal((await ask(0, { type: "state" })).title, loaded.title, "what was there stays");
  const base = await address();
  const whole = await ask(0, { type: "load", src: `${base}labs/#raft/election/3` });
  assert.deepEqual([whole.type, whole.step], ["ready", 3]);
  assert.equal((await ask(0, { type: "load", src: "2pc" })).type, "ready", "a protocol that lies in a chunk");
  const frame = await inside(0);
  assert.equal(await frame.evaluate(() => location.hash), "#raft", "its address is not written");
});

sweep("every lab of the course opens in a frame, from its first step to its last", async (t) => {
  const { ask, told, inside } = await around(t, [{ src: "?embed#raft" }]);
  await told(0, "ready");
  const frame = await inside(0);
  for (const id of COURSE) {
    const { type, text, steps } = await ask(0, { type: "load", src: `lab/${id}/1` });
    assert.equal(type, "ready", `${id}: ${text}`);
    assert.equal((await ask(0, { type: "goto", step: steps })).step, steps, id);
    // An illustration is drawn once its box has been measured.
    const marks = frame.locator("svg [data-target], .log-table [data-log], .illustration-picture text");
    await until(async () => (await marks.count()) > 0, `${id} shows a run`);
  }
});

test("keys that a frame does not use are handed on, and it takes no focus by itself", async (t) => {
  const { page, ask, heard, told, inside } = await around(t, [{ src: `?embed#${LAB}` }]);
  await page.locator("#mine").focus();
  await told(0, "ready");
  await ask(0, { type: "goto", step: 2 });
  assert.equal(await page.evaluate(() => document.activeElement.id), "mine");
  const frame = await inside(0);
  await frame.locator(".embed-words").click();
  await page.keyboard.press("ArrowRight");
  await until(async () => (await ask(0, { type: "state" })).step === 3, "the next step");
  assert.deepEqual(await heard(0, "key"), []);
  await page.keyboard.press("Shift+F");
  const key = await until(async () => (await heard(0, "key")).some(({ key }) => key === "F"), "the key").then(() => heard(0, "key"));
  assert.deepEqual(key.at(-1), { ...key.at(-1), lightcone: 1, key: "F", code: "KeyF", shiftKey: true, ctrlKey: false });
  await ask(0, { type: "keys", use: "none" });
  await frame.locator(".scroll").click({ position: { x: 600, y: 8 } });
  await page.keyboard.press("ArrowRight");
  await until(async () => (await heard(0, "key")).some(({ key }) => key === "ArrowRight"), "the arrow");
  assert.equal((await ask(0, { type: "state" })).step, 3, "the arrow was the page's around it");
});

test("an edit is made in the frame as in the page, and leaves no trace in the browser", async (t) => {
  const { ask, told, inside, context, page } = await around(t, [{ src: `?embed#${LAB}/2` }], { host: "127.0.0.1" });
  await told(0, "ready");
  const frame = await inside(0);
  await frame.locator("svg.heads [data-target]").first().click();
  await frame.getByRole("dialog").getByRole("button", { name: /^Crash/ }).first().click();
  await frame.getByRole("button", { name: "Undo" }).waitFor();
  await page.keyboard.press("Escape");
  const kept = await frame.evaluate(() => [localStorage.length, sessionStorage.length, history.state, location.hash]);
  assert.deepEqual(kept, [0, 0, null, `#${LAB}/2`]);
  const [whole] = await Promise.all([context.waitForEvent("page"), frame.getByRole("link", { name: "whole page" }).click()]);
  await ready(whole);
  assert.ok((await script(whole)).includes("A crashes"), "the whole page opens the run as it stands");
  await ask(0, { type: "goto", step: 2 });
  assert.equal(await frame.getByRole("button", { name: "Undo" }).count(), 0, "a step is the lab's own");
});

const SIZES = [
  [400, 300],
  [300, 200],
  [390, 700],
  [1280, 720],
  [3840, 2160],
];

for (const [width, height] of SIZES) {
  test(`it fits a frame of ${width} × ${height}`, async (t) => {
    const options = { viewport: { width, height: height + 30 } };
    const { told, inside, shot, ask } = await around(t, [{ src: `?embed#${LAB}/2`, width, height }], options);
    await told(0, "ready");
    const frame = await inside(0);
    for (const src of [`${LAB}/2`, "raft"]) {
      assert.equal((await ask(0, { type: "load", src })).type, "ready");
      await picture(frame);
      const seen = await frame.evaluate(() => {
        const root = document.documentElement;
        // Words for which there is no room are cut off.
        const boxes = [...document.querySelectorAll("footer, footer *:not(.icon *, .embed-words *), .main, .pane")].map((element) => [
          element.className?.toString(),
          element.getBoundingClientRect(),
        ]);
        const beyond = boxes.filter(([, box]) => box.width > 0 && (box.right > innerWidth + 1 || box.bottom > innerHeight + 1 || box.left < -1));
        const words = [...document.querySelectorAll("svg text, footer output")].filter((word) => word.getBoundingClientRect().width > 0);
        return {
          scrolls: root.scrollWidth > innerWidth || root.scrollHeight > innerHeight,
          beyond: beyond.map(([name]) => name),
          least: Math.min(...words.map((word) => parseFloat(getComputedStyle(word).fontSize))),
          share: document.querySelector(".pane").getBoundingClientRect().height / innerHeight,
        };
      });
      assert.deepEqual([seen.scrolls, seen.beyond], [false, []]);
      assert.ok(seen.least >= (width > 3000 ? 30 : 10), `text of ${seen.least} px`);
      assert.ok(seen.share > 0.6, `the diagram has ${seen.share} of the height`);
      await shot(`embed-${width}x${height}-${src.startsWith("lab") ? "lab" : "run"}`);
    }
  });
}

test("the page around shows through a transparent frame", async (t) => {
  const { page, told, inside, shot } = await around(t, [{ src: `?embed&theme=transparent#${LAB}/2` }], { colorScheme: "dark" });
  await told(0, "ready");
  await picture(await inside(0));
  await shot("embed-transparent");
  const around_ = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.equal(around_, "rgb(253, 246, 227)");
  const clear = await (await inside(0)).evaluate(() => getComputedStyle(document.querySelector(".page")).backgroundColor);
  assert.equal(clear, "rgba(0, 0, 0, 0)");
});

test("hostile messages do nothing", async (t) => {
  const frames = [{ src: `?embed#${LAB}` }, { src: `?embed&origins=https://friend.example#${LAB}` }];
  const { page, ask, told, heard, inside } = await around(t, frames, { expect: [/target origin/] });
  await told(0, "ready");
  const [frame, closed] = [await inside(0), await inside(1)];
  await picture(closed);
  const before = await picture(frame);

  // Another window than the one around: the second frame speaks to the first.
  await closed.evaluate(() => parent.frames[0].postMessage({ lightcone: 1, type: "goto", step: 3 }, "*"));
  // An origin that is not on the list.
  await page.evaluate(() => window.ask(1, { type: "goto", step: 3 }));
  await page.evaluate(() => {
    const circle = { lightcone: 1, type: "goto" };
    circle.step = circle;
    const shapes = [
      null, 7, "goto", "slide:start", [], [1, 2], { type: "goto", step: 3 }, circle, new Map([["lightcone", 1]]), new Date(), /x/,
      { lightcone: 1 }, { lightcone: 1, type: {} }, { lightcone: "1", type: "next" }, { lightcone: 2, type: "next" },
      { lightcone: 1, type: "goto", step: -1 }, { lightcone: 1, type: "goto", step: NaN }, { lightcone: 1, type: "goto", step: "3" },
      { lightcone: 1, type: "load", src: "x".repeat(3_000_000) }, { lightcone: 1, type: "load", src: "lab/../../secret" },
      { lightcone: 1, type: "load", src: "<img src=x onerror=parent.hit=1>" }, { lightcone: 1, type: "load", src: "javascript:parent.hit=1" },
      { lightcone: 1, type: "theme", theme: "<style>*{display:none}</style>" }, { lightcone: 1, type: "__proto__" }, new ArrayBuffer(9),
    ];
    for (const shape of shapes) document.querySelector("iframe").contentWindow.postMessage(shape, "*");
    for (let count = 0; count < 20_000; count += 1) {
      document.querySelector("iframe").contentWindow.postMessage({ lightcone: 1, type: "dance", count }, "*");
    }
  });
  assert.equal((await ask(0, { type: "state" })).step, 1);
  assert.equal(await picture(frame), before);
  const errors = await heard(0, "error");
  assert.ok(errors.length > 20_000, "what claims to be ours is told what is wrong with it");
  assert.ok(errors.every(({ text }) => text.length < 600));
  assert.equal(await page.evaluate(() => window.hit), undefined);
  assert.equal(await closed.evaluate(() => document.querySelector(".page").dataset.step), "1");
  assert.deepEqual(await heard(1, "ready"), [], "it speaks to those on its list alone");
});
