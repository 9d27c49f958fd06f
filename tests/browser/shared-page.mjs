// Hands a browser tab from one test of a file to the next. Lightcone starts there in half the time, because the tab's process and
// caches are warm. Each test still loads Lightcone afresh, with empty storage and history.

/** @typedef {import("playwright-core").Page} Page */

/** Tabs that wait for a test, by their profile's options. @type {Map<string, Page>} */
const idle = new Map();
/** Tabs that no test has changed for good. @type {WeakSet<Page>} */
const reusable = new WeakSet();

/** Methods of a tab or profile whose effect outlasts a reload. */
const LASTING = [
  "addInitScript", "emulateMedia", "exposeBinding", "exposeFunction", "grantPermissions", "newCDPSession", "route", "setDefaultTimeout",
  "setOffline",
];
/** A file of the site that runs nothing. From there, storage can be cleared after Lightcone's last write. */
const INERT = "embed/reveal.js";

/** @type {WeakMap<Page, import("playwright-core").CDPSession>} */
const sessions = new WeakMap();

/**
 * Returns the idle tab with these options, or else the one that `create` makes.
 * @param {string} options
 * @param {() => Promise<Page>} create
 */
export async function borrow(options, create) {
  const waiting = idle.get(options);
  idle.delete(options);
  if (waiting) return waiting;

  const page = await create();
  sessions.set(page, await page.context().newCDPSession(page));
  reusable.add(page);
  for (const [owner, methods] of [[page, LASTING], [page.context(), LASTING], [page.keyboard, ["down"]]]) {
    for (const name of methods.filter((name) => name in owner)) {
      const method = owner[name].bind(owner);
      owner[name] = (...values) => {
        reusable.delete(page);
        return method(...values);
      };
    }
  }
  return page;
}

/**
 * Clears a tab for the next test, or closes its profile if a test has left more in it than can be cleared.
 * @param {string} options
 * @param {Page} page
 * @param {string} home the site's address
 */
export async function giveBack(options, page, home) {
  const context = page.context();
  const isAlone = !page.isClosed() && context.pages().length === 1;
  const hasListeners = [page, context].some((owner) => ["dialog", "request"].some((event) => owner.listenerCount(event) > 0));
  if (!reusable.has(page) || !isAlone || hasListeners || idle.has(options)) return context.close();

  await page.goto(home + INERT);
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  await page.goto("about:blank");
  await page.mouse.up();
  await page.mouse.move(0, 0);
  await sessions.get(page).send("Page.resetNavigationHistory");
  idle.set(options, page);
}
