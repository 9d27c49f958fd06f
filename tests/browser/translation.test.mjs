// Readers of other languages: a browser's translation, and texts that run from the right.

import assert from "node:assert/strict";
import test from "node:test";

import { drop, idle, press, ready, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { own, verdict } from "./in-labs.mjs";
import { field } from "./program-hands.mjs";

turnStoryOff();

/**
 * Translates the page into capitals. Merges neighbouring texts, replaces them, and moves them behind their inline elements.
 * @param {import("playwright-core").Page} page
 * @param {string[]} wrappers the elements around each translated text. The default is Chrome's
 */
function translate(page, wrappers = ["font", "font"]) {
  return page.evaluate((wrappers) => {
    const wrap = (content, tag) => {
      const wrapper = document.createElement(tag);
      wrapper.append(content);
      return wrapper;
    };
    const englishTexts = (element) => [...element.childNodes].filter((node) => node instanceof Text && /[a-z]/.test(node.data));

    for (const element of document.body.querySelectorAll(":not(textarea)")) {
      if (!element.translate || englishTexts(element).length === 0) continue;
      element.normalize();
      for (const text of englishTexts(element)) {
        text.remove();
        element.append(wrappers.reduce(wrap, text.data.toUpperCase()));
      }
    }
  }, wrappers);
}

/** The page's letters, sorted. `translate` keeps them, but a frozen or doubled text does not. */
const letters = (page) => page.evaluate(() => [...document.body.textContent.toUpperCase()].sort().join(""));

/** Whether the selector finds something, and a translator must leave all of it alone. */
const isUntranslated = (page, selector) => page.locator(selector).evaluateAll((all) => all.length > 0 && all.every((it) => it.closest('[translate="no"]')));

test("a translated sandbox says the same as an untranslated one, step by step", async (t) => {
  // Capitals must not wrap the row of buttons, or else the diagram has room for other labels.
  const viewport = { width: 1800, height: 900 };
  const { page } = await open(t, { url: "#paxos?t=5ms", viewport });
  const { page: english } = await open(t, { url: "#paxos?t=5ms", viewport });
  await ready(page);
  await ready(english);

  for (const key of ["l", "d", "End", "Home"]) {
    await translate(page);
    await press(page, key);
    await press(english, key);
    await until(async () => (await letters(page)) === (await letters(english)), `the same texts after ${key}`);
  }
  for (const name of [".head-name", ".card-name"]) assert.ok(await isUntranslated(page, name), name);
});

test("a translated challenge says that it is solved", async (t) => {
  const { page } = await own(t, 6);
  await verdict(page, "not-yet");
  await translate(page);
  await page.locator("font font", { hasText: "NOT YET" }).waitFor();

  await page.getByRole("button", { name: "Show a solution" }).click();
  await page.getByText("Done, with the solution shown.").waitFor();
  assert.doesNotMatch(await page.locator(".text").innerText(), /not yet/i);

  await page.keyboard.press("?");
  await page.locator(".key-row").first().waitFor();
  assert.ok(await isUntranslated(page, "kbd"));
});

test("a translated sentence is whole again after a change, an insertion or a removal", async (t) => {
  const { page } = await open(t, { url: "labs/#program/counter" });
  await field(page).waitFor();
  assert.ok(await isUntranslated(page, "code, .code-editor"));

  // The calls that Yew makes.
  const edits = {
    "one 2 three four": ({ two }) => (two.nodeValue = "2 "),
    "one two 3 four": ({ three }) => (three.nodeValue = "3"),
    "one and two three four": ({ sentence, two }) => sentence.insertBefore(document.createTextNode("and "), two),
    "one three four": ({ sentence, two }) => sentence.removeChild(two),
  };
  for (const wrappers of [[], ["font", "font"]]) {
    for (const [expected, edit] of Object.entries(edits)) {
      const nodes = await page.evaluateHandle(() => {
        const [one, two, three, four] = ["one ", "two ", "three", " four"].map((text) => document.createTextNode(text));
        const [sentence, bold] = ["p", "b"].map((tag) => document.createElement(tag));
        bold.append(three);
        sentence.append(one, two, bold, four);
        document.body.append(sentence);
        return { sentence, two, three };
      });
      await translate(page, wrappers);
      await nodes.evaluate(edit);
      assert.equal(await nodes.evaluate(({ sentence }) => sentence.textContent), expected);
    }
  }
});

/** Runs in the page: whether an element's first letter stands to the right of its exclamation mark. */
function runsFromTheRight(element) {
  const text = document.createTreeWalker(element, NodeFilter.SHOW_TEXT).nextNode();
  const left = (pattern) => {
    const range = new Range();
    range.setStart(text, text.data.search(pattern));
    range.setEnd(text, range.startOffset + 1);
    return range.getBoundingClientRect().left;
  };
  return left(/\p{L}/u) > left(/!/);
}

test("a label or a title that begins in Arabic or Hebrew runs from the right", async (t) => {
  const { page } = await open(t);
  await ready(page);
  await drop(page, "a.sketch", "sketch 1\nnodes A, B\nA -> B: أرسل الرسالة الأولى PREPARE إلى الجميع!\nB -> A: שלח GO!\nA -> B: OK موافق!\n");
  // The first label wraps, and its last line begins with the Latin word.
  const lastLine = (hasText) => page.locator("svg.body text.label", { hasText }).last();
  // The editor is a chunk. Its arrival narrows the diagram, which replaces the labels.
  await page.locator(".sketch-text textarea").waitFor();
  await ready(page);
  await lastLine("OK").waitFor();
  await idle(page);
  for (const word of ["PREPARE", "GO", "OK"]) assert.equal(await lastLine(word).evaluate(runsFromTheRight), word !== "OK", word);

  const assignment = "assignment 1\ntitle واجب Raft!\nexercise cut";
  await page.goto(new URL(`labs/#homework?${encodeURIComponent(assignment)}`, page.url()).href);
  assert.ok(await page.getByRole("heading", { name: "Raft!" }).evaluate(runsFromTheRight));
});
