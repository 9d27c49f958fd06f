// Reads and writes the program in the page's editor, or in the plain field. `page` may be a frame.

import { until } from "./hands.mjs";

/** The field that takes keys. CodeMirror draws only the lines near the view, so read its text with `program`. */
export const field = (page) => page.locator(".code:not([aria-busy])").getByRole("textbox", { name: "Program", exact: true });

export const program = (page) => field(page).evaluate((field) => (field.getRootNode().host ?? field).value);

export const hasProgram = (page, text) => until(async () => (await program(page)) === text, "the program's text");

/** Replaces the whole text at once, as pasting does. The field keeps the focus. */
export async function setProgram(page, text) {
  await field(page).press("ControlOrMeta+a");
  const { keyboard } = field(page).page();
  await (text ? keyboard.insertText(text) : keyboard.press("Delete"));
  await hasProgram(page, text);
}

/** Locators of lines, optionally with a text. */
export const litLine = (page, hasText) => page.locator(".code-lit", { hasText });
export const markedLine = (page, hasText) => page.locator(".code-marked", { hasText });
export const wrongLine = (page, hasText) => page.locator(".code-wrong", { hasText });

/** Types over the whole text, and waits for the help that only CodeMirror gives. */
export async function typeWithHelp(page) {
  await field(page).press("ControlOrMeta+a");
  await field(page).pressSequentially("quor");
  await page.locator(".code-help", { hasText: "a majority by default" }).waitFor();
  await hasProgram(page, "quor");
}
