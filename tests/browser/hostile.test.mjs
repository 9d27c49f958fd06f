// Two hundred links, files and labs that are damaged at random, or have HTML and scripts wherever a word may stand: no
// script runs, no exception escapes, and what cannot be opened leaves the run alone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { deflateRawSync } from "node:zlib";

import { download, root } from "./browser.mjs";
import { pause, press, ready, sharing, toNode } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

const SIZE = { width: 1440, height: 900 };
/** How many of each kind. */
const MANY = 40;

const HOSTILE = [
  "<img src=x onerror=window.hit=1>",
  "</text></svg><script>window.hit=2</script>",
  "\"><svg/onload=window.hit=3>",
  "javascript:window.hit=4",
  "<iframe srcdoc='<script>parent.hit=5</script>'></iframe>",
  "{{constructor.constructor('window.hit=6')()}}",
  "__proto__",
  "\u202e\u0000\ud800 \u{1f4a3}".repeat(40),
];
const OTHER = [null, true, -1, 1e300, 0.5, "", [], {}, [[[[]]]], 2 ** 53, "9".repeat(400)];

/** Numbers below n that are the same in every run. */
function chances(seed) {
  let state = seed;
  return (n) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
}

/** Every place in a value: [holder, key]. */
function places(value) {
  if (typeof value !== "object" || value === null) return [];
  return Object.keys(value).flatMap((key) => [[value, key], ...places(value[key])]);
}

/** A saved file with one to three of its values, or names, changed to what nobody would write. */
function altered(file, chance) {
  const copy = structuredClone(file);
  for (let times = chance(3); times >= 0; times -= 1) {
    const all = places(copy);
    const [holder, key] = all[chance(all.length)];
    const pick = (list) => list[chance(list.length)];
    if (typeof holder[key] === "string" && chance(4) > 0) holder[key] = pick(HOSTILE);
    else if (chance(4) === 0 && !Array.isArray(holder)) holder[pick(HOSTILE)] = holder[key];
    else holder[key] = pick(chance(2) ? HOSTILE : OTHER);
  }
  return copy;
}

/** A text with a few signs taken out, doubled or exchanged. */
function damaged(text, chance) {
  let out = text;
  for (let times = chance(4); times >= 0; times -= 1) {
    const [from, length] = [chance(out.length), chance(12)];
    const between = ["", out.slice(from, from + 2 * length), HOSTILE[chance(HOSTILE.length)], "\0"][chance(4)];
    out = out.slice(0, from) + between + out.slice(from + length);
  }
  return out;
}

const link = (file) => `1~${deflateRawSync(JSON.stringify(file)).toString("base64url")}`;

/**
 * Gives the page one input after another, as a link or as a file that is dropped, and looks after each whether it still stands
 * and whether anything of the input came to life. Tells how many were refused.
 */
function feed(page, inputs, { name }) {
  return page.evaluate(async ([inputs, name]) => {
    const frame = () => new Promise((resolve) => requestAnimationFrame(resolve));
    const target = document.querySelector(".page, .labs");
    let refused = 0;
    for (const input of inputs) {
      if (name) {
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([input], name));
        target.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
        // A file is read in its own time.
        await new Promise((resolve) => setTimeout(resolve, 20));
      } else {
        location.hash = input;
      }
      for (let frames = 0; frames < 3; frames += 1) await frame();
      const alive = document.querySelector("script:not([src]), iframe[srcdoc], [onerror], [onload], img[src=x], a[href^='javascript:']");
      if (window.hit !== undefined || alive) throw new Error(`came to life (${window.hit}, ${alive?.outerHTML}): ${input}`);
      if (document.getElementById("failure")) throw new Error(`the page has stopped: ${input}`);
      if (document.querySelector(".banner.trouble")) refused += 1;
    }
    return refused;
  }, [inputs, name]);
}

/** The page on Raft with an edit of each kind that has words in it, and its saved file. */
async function edited(t) {
  const { page } = await open(t, { url: "#raft?until=1500ms&t=900ms", viewport: SIZE });
  await ready(page);
  await pause(page);
  await toNode(page, "B", "Crash");
  await sharing(page, "File");
  const { text } = await download(page, () => page.getByRole("button", { name: "Save file" }).click());
  await page.keyboard.press("Escape");
  const file = JSON.parse(text);
  file.scenario.names = { A: "Anna" };
  file.scenario.script.push(
    { id: 11, at: 30_000_000, do: "note", event: "A:1", text: "a note" },
    { id: 12, at: 100_000_000, do: "op", op: "put x 1", client: "c1" },
  );
  return { page, file };
}

/** The page can be used as before. */
async function works(page) {
  await page.evaluate(() => (location.hash = "raft?t=1s"));
  await page.waitForFunction(() => document.querySelector("[data-now]")?.textContent === "1.000 s");
  await ready(page);
  await press(page, "ArrowRight", "ArrowLeft");
}

test("hostile and damaged links", async (t) => {
  const { page, file } = await edited(t);
  const chance = chances(7);
  const links = Array.from({ length: MANY }, () => link(altered(file, chance)));
  const readable = "raft?nodes=5&seed=3&p.election_timeout_min=150ms&t=1s&view.scale=warped&view.order=%5B%22A%22%5D";
  links.push(...Array.from({ length: MANY }, () => damaged(chance(2) ? readable : link(file), chance)));
  const refused = await feed(page, links, {});
  assert.ok(refused > MANY / 2, `only ${refused} of ${links.length} were refused`);
  await works(page);
});

test("hostile and damaged files", async (t) => {
  const { page, file } = await edited(t);
  const chance = chances(11);
  const files = Array.from({ length: MANY }, () => JSON.stringify(altered(file, chance)));
  files.push(...Array.from({ length: MANY }, () => damaged(JSON.stringify(file), chance)));
  const refused = await feed(page, files, { name: "run.json" });
  assert.ok(refused > MANY / 2, `only ${refused} of ${files.length} were refused`);
  await works(page);
});

test("hostile and damaged labs", async (t) => {
  const { page } = await open(t, { url: "labs/", viewport: SIZE });
  await page.locator(".home-tools").waitFor();
  const lab = readFileSync(join(root, "crates", "course", "labs", "labs", "raft", "election.md"), "utf8");
  const chance = chances(13);
  const lines = lab.split("\n");
  const words = () => {
    const place = chance(lines.length);
    const line = `${lines[place].slice(0, chance(lines[place].length + 1))}${HOSTILE[chance(HOSTILE.length)]}`;
    return lines.with(place, line).join("\n");
  };
  const labs = Array.from({ length: MANY }, (_, number) => (number % 2 ? words() : damaged(lab, chance)));
  await feed(page, labs, { name: "lab.md" });
  await page.goto("about:blank");
});
