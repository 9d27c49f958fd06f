// The editor of programs, with real key presses. The harness fails a test in which the security policy blocks anything.

import assert from "node:assert/strict";
import test from "node:test";

import { elsewhere } from "./elsewhere.mjs";
import { drop, until } from "./hands.mjs";
import { open, screenshot, turnStoryOff } from "./harness.mjs";
import { field, hasProgram, litLine, program, setProgram, typeWithHelp, wrongLine } from "./program-hands.mjs";
import { violations } from "./sight.mjs";

turnStoryOff();

const SCRIPT = "**/*-editor.js";
const SLIPS = 'send(peers, "Append", { prevTerm: 1 });\non("Append", (m) => note(m.prevterm));\nconst later = () => send(peers, "Vote");';

/** Opens the editor with a text, and the caret at its end. */
async function editing(t, text, options = {}) {
  const opened = await open(t, { url: "#own", ...options });
  await opened.page.locator(".cm-editor").waitFor();
  await setProgram(opened.page, text);
  return { ...opened, keyboard: opened.page.keyboard };
}

/** Opens a program in a page whose request for the editor goes to `answer`. */
async function withScript(t, answer, expect = []) {
  const { page } = await open(t, { routed: true, expect });
  await page.route(SCRIPT, answer);
  await page.evaluate(() => (location.hash = "own"));
  return page;
}

/** Waits until the editor's edges cut nothing off an element. */
async function inSight(page, locator) {
  const edges = (element) => element.getBoundingClientRect().toJSON();
  await until(async () => {
    const box = await locator.evaluate(edges);
    const sight = await page.locator(".code").evaluate(edges);
    return Math.min(box.left - sight.left, box.top - sight.top, sight.right - box.right, sight.bottom - box.bottom) > -1;
  }, `all of ${locator}`);
}

const hasFocus = (page) => field(page).evaluate((field) => field.matches(":focus"));

test("brackets close, lines indent, comments toggle, and undo takes it back", async (t) => {
  const { page, keyboard } = await editing(t, "// old");
  await keyboard.press("ControlOrMeta+a");
  await keyboard.type('if (true) {\nnote("a");');
  const typed = 'if (true) {\n  note("a");\n}';
  await hasProgram(page, typed);

  for (const [key, text] of [
    ["ControlOrMeta+/", typed.replace("note", "// note")],
    ["Tab", typed.replace("note", "  // note")],
    ["ControlOrMeta+z", typed.replace("note", "// note")],
    ["ControlOrMeta+/", typed],
    ["Shift+Tab", typed.replace("  note", "note")],
  ]) {
    await keyboard.press(key);
    await hasProgram(page, text);
  }
});

test("Escape and Tab lead out of the editor, in both directions", async (t) => {
  const { page, keyboard } = await editing(t, "  // stays");
  for (const key of ["Tab", "Shift+Tab"]) {
    await field(page).press("Escape");
    await keyboard.press(key);
    assert.equal(await page.locator(".code:focus-within").count(), 0, key);
  }
  assert.equal(await program(page), "  // stays");
});

for (const colorScheme of ["light", "dark"]) {
  test(`the API completes with its help, and text is found and replaced (${colorScheme})`, async (t) => {
    const { page, keyboard, shot } = await editing(t, "let term = 0;\nterm++;\n", { colorScheme });
    await keyboard.type("const disk = dura");
    await inSight(page, page.locator(".code-help", { hasText: "Changes are written before the next send" }));
    await shot(`editor-completion-${colorScheme}`);
    assert.deepEqual(await violations(page), []);
    await keyboard.press("Tab");
    await keyboard.type("({ term });");

    await keyboard.press("ControlOrMeta+f");
    await keyboard.type("term");
    await page.getByRole("textbox", { name: "Replace" }).pressSequentially("epoch");
    await shot(`editor-search-${colorScheme}`);
    assert.deepEqual(await violations(page), []);
    await page.getByRole("button", { name: "replace all" }).press("Enter");
    await hasProgram(page, "let epoch = 0;\nepoch++;\nconst disk = durable({ epoch });");
    await keyboard.press("Escape");
    assert.ok(await hasFocus(page));
  });
}

test("the help of a completion stays in sight at the editor's lower right corner", async (t) => {
  const { page, keyboard } = await editing(t, "\n".repeat(80) + " ".repeat(55));
  await keyboard.type("se");
  await page.getByText(/Not run: line 81/).waitFor();
  await inSight(page, page.locator(".code-help", { hasText: "Sends a copy" }));
});

test("the page's keys rest while one types, but it hears Ctrl+Enter and Ctrl+S", async (t) => {
  const { page, keyboard } = await editing(t, "// ");
  await keyboard.type("k l v ? s / 2 u c");
  await page.evaluate(() => {
    globalThis.heard = [];
    document.querySelector(".code").addEventListener("keydown", (event) => globalThis.heard.push(event.key));
  });
  await keyboard.press("ControlOrMeta+s");
  await keyboard.press("ControlOrMeta+Enter");
  const modifier = process.platform === "darwin" ? "Meta" : "Control";
  assert.deepEqual(await page.evaluate(() => globalThis.heard), [modifier, "s", modifier, "Enter"]);
  assert.equal(await program(page), "// k l v ? s / 2 u c");
});

test("errors and warnings stand at their place, and go when they are mended", async (t) => {
  const { page, keyboard, shot } = await editing(t, SLIPS);
  await page.getByRole("status", { name: "Warnings" }).getByText(/line 2: .*did you mean prevTerm/).waitFor();
  assert.deepEqual(await page.locator(".cm-lintRange-warning").allInnerTexts(), ["prevterm", '"Vote"']);
  await keyboard.press("F8");
  await page.locator(".cm-tooltip-lint", { hasText: "never written" }).waitFor();
  await shot("editor-warnings");
  await keyboard.type("prevTerm");
  await page.locator(".code-warnings", { hasText: /^Warning, line 3: "Vote" is sent/ }).waitFor();

  await keyboard.press("ControlOrMeta+End");
  await keyboard.type("\nsned();");
  await wrongLine(page, "sned").waitFor();
  await page.locator(".cm-lintRange-error", { hasText: "sned();" }).hover();
  await page.locator(".cm-tooltip-lint", { hasText: "did you mean send" }).waitFor();
  await keyboard.press("ControlOrMeta+/");
  await page.locator(".cm-lintRange-error").waitFor({ state: "detached" });
});

test("a lit line far down scrolls into sight, and 28 lines fit in 560 px", async (t) => {
  const far = `${"\n".repeat(400)}every("tick", 100, () => note("far"));${"\n".repeat(400)}`;
  const { page, keyboard } = await editing(t, far);
  await keyboard.press("Escape");
  const line = litLine(page, "far");
  await until(async () => {
    await keyboard.press("l");
    return line.isVisible();
  }, "a lit line");

  await inSight(page, line);
  assert.ok((await line.boundingBox()).height * 28 <= 560);
});

test("the page has the editor in a frame, also if that is sandboxed", async (t) => {
  const around = (attribute) => (lightcone) =>
    `<!DOCTYPE html><iframe ${attribute} width="1200" height="600" src="${lightcone}#own?view.rule=true"></iframe>`;
  const pages = { "usual.html": around(""), "sandboxed.html": around('sandbox="allow-scripts"') };
  const site = await elsewhere(t, pages);

  // A sandboxed frame may not preload the page's program.
  const { page } = await open(t, { url: "about:blank", expect: [/CORS|ERR_FAILED|origin 'null'|NS_ERROR|Cross-Origin/i], context: { serviceWorkers: "allow" } });
  for (const name of Object.keys(pages)) {
    await page.goto(site + name);
    await typeWithHelp(page.frameLocator("iframe"));
  }
});

test("undo does not lead back into another program", async (t) => {
  const { page } = await editing(t, "// mine");
  await drop(page, "other.js", "// other\r\nlet a;\r\n");
  await hasProgram(page, "// other\nlet a;\n");
  await field(page).press("ControlOrMeta+z");
  assert.equal(await program(page), "// other\nlet a;\n");
});

test("an editor that comes late takes over the text, the caret and the focus", async (t) => {
  let request;
  const page = await withScript(t, (route) => (request = route));
  await page.locator(".code textarea").press("ControlOrMeta+a");
  await page.keyboard.type("// early!");
  await page.keyboard.press("ArrowLeft");

  await until(() => Boolean(request), "the request for the editor");
  await request.continue();
  await page.locator(".cm-editor").waitFor();
  await page.keyboard.type(" and late");
  await hasProgram(page, "// early and late!");
});

for (const [reason, answer] of [
  ["the editor could not be loaded", (route) => route.abort()],
  ["the page was built without npm", (route) => route.fulfill({ contentType: "text/javascript", body: "globalThis.LIGHTCONE_EDITOR = null;" })],
]) {
  test(`the plain field indents, warns and keeps the text if ${reason}`, async (t) => {
    const page = await withScript(t, answer, [/-editor\.js/]);
    await page.getByText(`This is a plain field: ${reason}`).waitFor();
    await setProgram(page, SLIPS);
    await page.keyboard.type("\nif (true) {\nnote(1);\n}");
    await page.locator(".code-warned", { hasText: "m.prevterm" }).waitFor();
    await page.getByText(/line 2: .*did you mean prevTerm/).waitFor();
    await screenshot(page, "editor-plain");

    await page.unroute(SCRIPT);
    await page.reload();
    await hasProgram(page, `${SLIPS}\nif (true) {\n  note(1);\n}`);
  });
}
