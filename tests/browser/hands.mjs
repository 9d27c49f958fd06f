// What a person does with the page and sees of it: keys, clicks, and what stands on the screen. Nothing here waits for
// a time; it waits for what the page then shows.

import assert from "node:assert/strict";

import { inFirefox } from "./browser.mjs";
import { open } from "./harness.mjs";

/** The longest wait in ms. It is generous, since the machine may be compiling meanwhile. */
const PATIENCE = 120_000;

/** The page has started, shows a diagram, and no longer says that anything is on its way. */
export async function firstScreen(page) {
  await page.waitForFunction(() => {
    const isDrawn = !document.getElementById("starting") && document.querySelector("svg.body [data-target], .illustration-picture") !== null;
    return isDrawn && !document.querySelector(".place")?.textContent.includes("computing");
  });
  await idle(page);
}

/**
 * The same, with all panels and the diagram's toolbar opened, because most stories read or use them. The sandbox of a lab
 * or a frame stays as the page around it wants it.
 */
export async function ready(page) {
  await firstScreen(page);
  await showTools(page);
}

/**
 * Opens the toolbar and the panels of a page that is not in a lab or a frame, unless they are open.
 * @param {import("playwright-core").Page | import("playwright-core").Frame} page
 */
export async function showTools(page) {
  await switchOn(page, ".page.no-tools:not(.framed, .presenting, .puzzled) > .bar", "H");
  await switchOn(page, ".page:is(.no-side, .few-panels):not(.framed, .presenting) > .bar", "h");
}

/**
 * Opens the panels unless they are open, also in a lab. Its toolbar comes with them.
 * @param {import("playwright-core").Page | import("playwright-core").Frame} page
 */
export async function showPanels(page) {
  await page.evaluate(() => [...document.querySelectorAll('.panels-key[aria-pressed="false"]')].find((it) => it.checkVisibility())?.click());
  await switchOn(page, ".page:is(.no-side, .few-panels):not(.presenting) > .bar", "h");
}

/** Sends a shortcut if the selector finds something. The pointer and the focus stay where the story has them. */
async function switchOn(page, selector, key) {
  await page.evaluate(([selector, key]) => {
    if (document.querySelector(selector)) document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
  }, [selector, key]);
  await idle(page);
}

/** Presses a button of a menu, and closes the menu if it is still open. */
async function fromMenu(page, menu, name) {
  const opener = page.getByRole("button", { name: menu, exact: true });
  const sheet = page.locator(`[data-sheet="${menu.toLowerCase()}"]`);
  await opener.click();
  await sheet.getByRole("button", { name }).click();
  await idle(page);
  if ((await sheet.count()) > 0) await sheet.getByRole("button", { name: "Close", exact: true }).click();
}

export const fromMore = (page, name) => fromMenu(page, "More", name);
export const fromView = (page, name) => fromMenu(page, "View", name);
export const fromExplain = (page, name) => fromMenu(page, "Explain", name);

/** The button that names the protocol. Its value is the protocol's name in links. */
export const protocolButton = (page) => page.locator("button[name=protocol]");

/** Opens the menu of protocols, and types into its search. Returns the menu. */
export async function searchFor(page, words) {
  await protocolButton(page).click();
  const sheet = page.locator('[data-sheet="topics"]');
  await sheet.getByRole("textbox", { name: "Topic" }).fill(words);
  return sheet;
}

/** Chooses a protocol by its name or title, and does not wait for it. */
export async function chooseProtocol(page, words) {
  const sheet = await searchFor(page, words);
  await sheet.locator('[aria-label="Protocols"] li > button').first().click();
}

/**
 * Opens a demo of the protocol at hand from the menu.
 * @param {import("playwright-core").Page} page
 * @param {string} title
 */
export async function openDemo(page, title) {
  const isPresented = (await page.locator(".presenting").count()) > 0;
  await (isPresented ? page.getByRole("button", { name: "Demos", exact: true }) : protocolButton(page)).click();
  await page.locator(".sheet .demos").getByText(title, { exact: true }).click();
  await page.locator(".narrated .bar-gap", { hasText: title }).waitFor({ state: "attached" });
  await idle(page);
}

/**
 * Waits until the page says that it is idle: see web/src/base/idle.rs.
 * @param {import("playwright-core").Page | import("playwright-core").Frame} page
 */
export function idle(page) {
  return page.evaluate(async (patience) => {
    let timer;
    const late = new Promise((_, reject) => (timer = setTimeout(reject, patience, new Error("the page did not become idle"))));
    // The program may not have started yet.
    while (!globalThis.LIGHTCONE_IDLE) await Promise.race([new Promise(requestAnimationFrame), late]);
    await Promise.race([globalThis.LIGHTCONE_IDLE(), late]);
    clearTimeout(timer);
  }, PATIENCE);
}

/** Makes Yew take every render for a slow one, as on a busy machine: it reads the clock before and after. */
export function renderSlowly(page) {
  return page.evaluate(() => {
    let now = Date.now();
    Date.now = () => (now += 17);
  });
}

/**
 * The caption, once a step's message has arrived.
 * @param {import("playwright-core").Page} page
 * @param {string} [selector]
 */
export async function captionOf(page, selector = ".last-event") {
  await page.locator("[data-travelling]").waitFor({ state: "detached" });
  await idle(page);
  return (await page.locator(selector).textContent()) ?? "";
}

/** Stops what plays by itself when a document opens. */
export async function pause(page) {
  const pausing = page.getByRole("button", { name: "Pause", exact: true });
  if ((await pausing.count()) > 0) await page.keyboard.press("Space");
  await page.getByRole("button", { name: "Play", exact: true }).waitFor();
}

/** How many sentences the page has said to those who listen: each step and each edit says one. */
function said(page) {
  return page.locator("[data-said]").getAttribute("data-said");
}

/** Does something, and waits until the page has said what came of it. */
export async function telling(page, doing) {
  const before = await said(page);
  await doing();
  await page.waitForFunction((before) => document.querySelector("[data-said]").dataset.said !== before, before);
  await idle(page);
}

/** Waits until something is so that takes more than one look to see. */
export async function until(sight, what) {
  const end = Date.now() + PATIENCE;
  while (!(await sight())) {
    if (Date.now() > end) assert.fail(`waited in vain for ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/**
 * Presses the browser's Back button. The call is deferred, so that the script ends before its document may be unloaded.
 * @param {import("playwright-core").Page} page
 */
export const goBack = (page) => page.evaluate(() => void setTimeout(() => history.back()));

/** Presses keys that make the page say something, one after another. */
export async function press(page, ...keys) {
  for (const key of keys) await telling(page, () => page.keyboard.press(key));
}

/** Goes to the start and then so many steps on. The keys come all at once, so the page draws only the last step. */
export function stepFromStart(page, steps) {
  const keys = ["Home", ...Array(steps).fill("ArrowRight")];
  const send = (keys) => keys.forEach((key) => document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true })));
  return telling(page, () => page.evaluate(send, keys));
}

/** Presses Escape, and once more if what the selector finds is still there. */
export async function escapeFrom(page, selector) {
  await page.keyboard.press("Escape");
  await idle(page);
  if ((await page.locator(selector).count()) > 0) await page.keyboard.press("Escape");
}

/** Selects a message by keys: it goes from the last event back to the nearest message. */
export async function pickMessage(page) {
  await page.keyboard.press("e");
  await page.locator("[data-pick]").waitFor();
  for (let step = 0; step < 60; step += 1) {
    await idle(page);
    if ((await page.locator(".look-message").count()) > 0) return;
    await page.keyboard.press(step % 2 === 0 ? "<" : "Shift+ArrowLeft");
  }
  assert.fail("no message before the last event");
}

/** Steps with the right arrow until something is seen; fails after so many steps. */
export async function stepUntil(page, sight, what, limit = 400) {
  for (let steps = 0; steps < limit; steps += 1) {
    const seen = await sight();
    if (seen) return seen;
    await press(page, "ArrowRight");
  }
  assert.fail(`${limit} steps, and no sign of ${what}`);
}

/** What stands in the script, in words. */
export async function script(page) {
  await showPanels(page);
  const panel = page.locator('[data-panel="script"]');
  const lines = () => panel.getByRole("list", { name: "Script" }).locator(".script-words").allTextContents();
  // What shows them is fetched when there is something to show; the panel's head knows how much that is.
  const all = (await panel.count()) ? Number((await panel.locator(".panel-aside").textContent()).trim()) : 0;
  if (all > 0 && (await panel.locator(".panel-body").isVisible())) {
    await until(async () => (await lines()).length >= Math.min(all, 1), "the script's lines");
  }
  return lines();
}

/** Marks of the diagram by a selector: what each stands for, and where it is in the diagram. */
export function marks(page, selector) {
  return page.evaluate((selector) => {
    const number = (mark, ...names) => names.map((name) => mark.getAttribute(name)).find((value) => value !== null);
    const found = [...document.querySelectorAll(`svg.body ${selector}`)];
    return found.map((mark) => ({ target: mark.dataset.target, x: number(mark, "cx", "x"), y: number(mark, "cy", "y") }));
  }, selector);
}

/** Where the playhead is: `now` exactly, and the words beside the clock. */
export function playhead(page) {
  return page.evaluate(() => {
    const clock = document.querySelector("[data-now]");
    const place = document.querySelector("[data-place]");
    return { now: clock.dataset.now, clock: clock.textContent, event: Number(place.dataset.place), place: place.textContent };
  });
}

/** Every node's card: [{ node, role, epoch, condition, fields: { name: value }, log: [...] }]. */
export async function cards(page) {
  await showPanels(page);
  return page.evaluate(() => {
    const field = (row) => [row.dataset.field, row.querySelector(".value").textContent];
    const card = (element) => ({
      node: element.dataset.node,
      role: element.dataset.role,
      epoch: element.dataset.epoch === undefined ? undefined : Number(element.dataset.epoch),
      condition: element.dataset.condition,
      fields: Object.fromEntries([...element.querySelectorAll("[data-field]")].map(field)),
      log: [...element.querySelectorAll("[data-index]")].map((item) => item.textContent),
    });
    return [...document.querySelectorAll("article[data-node]")].map(card);
  });
}

/** The card of one node. */
export async function card(page, node) {
  return (await cards(page)).find((card) => card.node === node);
}

/** The nodes that play a role. */
export async function playing(page, role) {
  return (await cards(page)).filter((card) => card.role === role && card.condition === "up");
}

/** Opens the menu of a node by its name in the list of nodes, and unfolds *More*. */
export async function laneMenu(page, name) {
  const card = page.locator(`article[data-node="${name}"] .card-name`);
  // Where the panels are put away, there are no cards.
  const head = page.locator(`.head-name[data-target="lane ${name}"]`).first();
  await ((await card.isVisible()) ? card : head).click();
  const menu = page.locator('[data-sheet="lane"]');
  await menu.waitFor();
  await menu.evaluate((sheet) => sheet.querySelector(".menu-rest:not([open]) > summary")?.click());
  return menu;
}

/** Does what a node's menu offers by this name. */
export async function toNode(page, name, deed) {
  const menu = await laneMenu(page, name);
  await telling(page, () => menu.getByRole("button", { name: deed, exact: true }).click());
  await menu.waitFor({ state: "detached" });
}

/** Writes into a field, key by key, in place of what stands there. */
export async function typeInto(page, field, text) {
  await field.selectText();
  await page.keyboard.type(text);
}

/** Chooses from a list by its accessible name. */
export async function choose(page, list, words) {
  await page.getByRole("combobox", { name: list, exact: true }).selectOption({ label: words });
}

/** Chooses another protocol, and waits until its code is here and its run stands on the page. */
export async function openProtocol(page, name) {
  await chooseProtocol(page, name);
  // The address changes before the page does.
  const isOpen = (name) => location.hash.slice(1).split("?")[0] === name && document.querySelector("[name=protocol]").value === name;
  await page.waitForFunction(isOpen, name);
  await ready(page);
}

/** Opens an example of the protocol at hand. */
export async function openExample(page, title) {
  // Titles are not unique, so the row must also name the protocol.
  const protocol = await protocolButton(page).locator("b").innerText();
  const sheet = await searchFor(page, title);
  const rows = sheet.locator('[aria-label="Timed demos"] li > button', { has: page.getByText(title, { exact: true }), hasText: protocol });
  await rows.first().dispatchEvent("click");
  await sheet.waitFor({ state: "detached" });
  await idle(page);
  await ready(page);
}

/**
 * All that is drawn: each mark with its place, class and text. Only what is near the window is drawn, so the diagram is
 * scrolled to its beginning and to the playhead first.
 */
export async function drawing(page) {
  await page.locator("[data-travelling]").waitFor({ state: "detached" });
  // What an edit may have changed glows for a moment.
  await page.waitForFunction(() => !document.querySelector("svg.body .glow"));
  await idle(page);
  return page.evaluate(async () => {
    const stage = () => [...document.querySelectorAll("svg.heads, svg.body")];
    const told = (mark) => {
      const attributes = [...mark.attributes].map(({ name, value }) => `${name}=${value}`).sort();
      const text = [...mark.childNodes].map((node) => node.textContent).join(" | ");
      return [mark.tagName, ...attributes, text].join(" ");
    };
    const marks = () => stage().flatMap((svg) => [...svg.querySelectorAll("g > *:not(g)")].map(told));

    const scroll = document.querySelector(".scroll");
    const all = [];
    for (const share of [0, 1]) {
      const now = document.querySelector("svg.body .now-line")?.getBBox() ?? { x: 0, y: 0 };
      const to = (at) => share * Math.max(0, Math.round(at) - 300);
      scroll.scrollTo({ left: to(now.x), top: to(now.y) });
      await globalThis.LIGHTCONE_IDLE();
      all.push(...marks());
    }
    return all;
  });
}

/** Two drawings are the same, mark by mark. */
export function assertSameDrawing(actual, expected) {
  const [left, right] = [new Set(actual), new Set(expected)];
  const more = actual.filter((mark) => !right.has(mark)).map((mark) => `+ ${mark}`);
  const fewer = expected.filter((mark) => !left.has(mark)).map((mark) => `- ${mark}`);
  const differences = [...more, ...fewer];
  const shown = differences.slice(0, 12).map((mark) => mark.slice(0, 300));
  assert.equal(differences.length, 0, `${differences.length} marks differ:\n${shown.join("\n")}`);
  assert.deepEqual(actual, expected);
}

/** The link that the page hands out for sharing, as a quiz or not. */
export async function copyLink(page, { quiz = false } = {}) {
  await page.getByRole("button", { name: "Share" }).click();
  const share = page.locator('[data-sheet="share"]');
  if (quiz) await share.getByLabel("As a quiz").check();
  await share.getByRole("button", { name: "Copy link" }).click();
  await share.getByText("Copied.").waitFor();
  const link = await page.evaluate(() => navigator.clipboard.readText());
  assert.equal(link, await share.getByRole("textbox", { name: "Link" }).inputValue());
  await page.keyboard.press("Escape");
  await share.waitFor({ state: "detached" });
  return link;
}

/** Opens what the page has for a way to share: Link, Picture, File, …. */
export async function sharing(page, way) {
  await page.getByRole("button", { name: "Share" }).click();
  const share = page.locator('[data-sheet="share"]');
  await share.getByRole("button", { name: way, exact: true }).click();
  return share.locator(`[data-section="${way}"]`);
}

/** Opens a file with this content by the page's own button. */
export async function openFile(page, content) {
  await sharing(page, "File");
  const file = { name: "run.json", mimeType: "application/json", buffer: Buffer.from(content) };
  if (inFirefox) {
    // Firefox 140 does not tell that it asks for a file, so what the button opens is given its answer at once.
    await page.getByLabel("File to open").setInputFiles(file);
  } else {
    const [chooser] = await Promise.all([
      page.waitForEvent("filechooser"),
      page.getByRole("button", { name: "Open file" }).click(),
    ]);
    await chooser.setFiles(file);
  }
  // What looks into the file takes this sheet's place. Escape would call that off.
  await page.locator('[data-sheet="share"]').waitFor({ state: "detached" });
}

/** What the page says it could not do, or nothing. */
export async function trouble(page) {
  const banner = page.locator(".banner.trouble");
  await banner.waitFor();
  return banner.locator(".banner-text").innerText();
}

/** Drops files on the page, by name and text; a text that is repeated makes a large one: `drop(page, "a.log", text, 1000)`. */
export async function drop(page, name, text, times = 1) {
  const files = typeof name === "string" ? [[name, text, times]] : name;
  const data = await page.evaluateHandle((files) => {
    const data = new DataTransfer();
    for (const [name, text, times = 1] of files) data.items.add(new File(Array(times).fill(text), name));
    return data;
  }, files);
  await page.locator(".labs, .page").first().dispatchEvent("drop", { dataTransfer: data });
}

/** How many invariants hold, and which are violated. */
export async function invariants(page) {
  await showPanels(page);
  return page.evaluate(() => {
    const rows = [...document.querySelectorAll("[data-monitor]")];
    const violated = rows.filter((row) => row.dataset.violated === "true").map((row) => row.dataset.monitor);
    return { watched: rows.length, violated };
  });
}

/** A row of the list of what may happen next: a message by its way, or a timer by its node, and what it says. */
function pending(page, who, label) {
  const rows = page.getByRole("list", { name: "What may happen next" }).getByRole("listitem");
  const mine = rows.filter({ has: page.getByText(who, { exact: true }) });
  return mine.filter({ has: page.locator(".next-label", { hasText: label }) }).first();
}

/** Has a message arrive next that is on its way: `deliver(page, "A → B", "accept")`. */
export async function deliver(page, way, label) {
  await telling(page, () => pending(page, way, label).getByRole("button", { name: "Deliver next" }).click());
}

/** Has a timer fire next. */
export async function fire(page, node, label) {
  await telling(page, () => pending(page, node, label).getByRole("button", { name: "Fire now" }).click());
}

/** Raft at 0.9 s, and beside it a branch in which the leader has crashed. */
export async function twoBranches(t, options = {}) {
  const opened = await open(t, { url: "#raft?t=900ms", viewport: { width: 1440, height: 900 }, ...options });
  const { page } = opened;
  await ready(page);
  await pause(page);
  const [leader] = await playing(page, "leader");
  await press(page, "B");
  await toNode(page, leader.node, "Crash");
  const beside = page.locator(".beside");
  await beside.locator("svg.body [data-target]").first().waitFor({ state: "attached" });
  return { ...opened, leader: leader.node, beside };
}

/** Switches a quiet run's traffic on. A run of moves has none, so it gets the move that its row offers first. */
export async function setGoing(page) {
  if (await page.getByRole("switch", { name: "Traffic" }).count()) return;
  await page.getByRole("button", { name: "More", exact: true }).click();
  const traffic = page.locator('[data-sheet="more"]').getByRole("button", { name: "Traffic" });
  await page.locator('[data-sheet="more"]').waitFor();
  if (await traffic.count()) return traffic.click();
  await page.keyboard.press("Escape");

  const offer = page.locator("button.strong:visible", { hasText: /…$/ });
  if (await offer.count()) {
    await offer.first().click();
    await page.locator(".aim-nodes button").first().click();
  }
}

/**
 * The words on all controls that are shown, without the lanes' names, the margin's lines and an empty board's demos; a control with only an icon has none.
 * @param {import("playwright-core").Page} page
 */
export function controls(page) {
  const all = page.locator("button, select, input, textarea, summary, a[href]");
  return all.evaluateAll((all) => all.filter((one) => one.checkVisibility({ visibilityProperty: true }) && !one.closest(".demos-place, .episodes > button, .move-line, .later-move")).map((one) => one.innerText.trim()));
}
