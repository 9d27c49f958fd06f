// Once visited, the page needs no network; and a new build comes as a whole or not at all.

import assert from "node:assert/strict";
import test from "node:test";

import { pause, playing, ready, stepUntil, until } from "./hands.mjs";
import { open, sweep } from "./harness.mjs";
import { host, SECOND } from "./host.mjs";
import { names, sandboxOf } from "./in-labs.mjs";
import { typeWithHelp } from "./program-hands.mjs";

/** Here service workers are at work. */
const WORKERS = { serviceWorkers: "allow" };
/** The browser says this of what it cannot fetch; that the page does without is what is tested. */
const OFFLINE = [/ERR_INTERNET_DISCONNECTED|ERR_CONNECTION|NS_ERROR|sw\.js/];

/** The page with this address is kept, and the worker serves its visitors. */
async function kept(page, url) {
  const is = () => page.evaluate(async (url) => Boolean(navigator.serviceWorker.controller && (await caches.match(url))), url);
  await until(is, `${url} being kept`);
}

/** No network, neither by the browser's word nor in truth. */
async function cut(context, site) {
  await context.setOffline(true);
  await site.stop();
  await assert.rejects(fetch(site.url));
}

const build = (page) => page.evaluate(() => document.documentElement.dataset.build);
const title = (page) => page.locator(".card h3");

/** The labs' first lab opens, with a run in its sandbox. */
async function labOpens(page) {
  await page.getByRole("heading", { level: 2, name: names("raft/election").headings[0] }).waitFor();
  await sandboxOf(page);
}

test("after one visit the page opens without a network, and a leader is elected", async (t) => {
  const site = await host(t);
  const { page, context, shot } = await open(t, { url: `${site.url}#raft`, expect: OFFLINE, context: WORKERS });
  await ready(page);
  await kept(page, site.url);
  const paths = site.asked.map(({ path }) => path);
  assert.deepEqual(paths.filter((path, place) => paths.indexOf(path) !== place), [], "nothing crosses the network twice");
  assert.deepEqual(paths.filter((path) => path.startsWith("labs")), [], "the labs wait until they are wanted");
  assert.ok(site.asked.every(({ status }) => status === 200), JSON.stringify(site.asked));

  await cut(context, site);
  await page.reload();
  await ready(page);
  for (const place of ["?from=mail#raft?seed=7", "index.html#raft"]) {
    await page.goto("about:blank");
    await page.goto(new URL(place, site.url).href);
    await ready(page);
  }
  await pause(page);
  await stepUntil(page, async () => (await playing(page, "leader")).length === 1, "a leader");
  await page.locator('[data-panel="hunt"] .fold').press("Enter");
  await page.getByRole("button", { name: "Try hostile runs" }).waitFor();
  await shot("offline");
});

test("a page that is never idle is kept all the same", async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: "about:blank", expect: OFFLINE, context: WORKERS });
  // Nothing is left of idle times but their limits, and those come soon.
  await context.addInitScript(() => {
    window.requestIdleCallback = (act, { timeout } = {}) => timeout && setTimeout(act, 100);
  });
  await page.goto(`${site.url}#raft?t=1s`);
  await ready(page);
  await kept(page, site.url);
});

sweep("after one visit of the labs' home every lab opens without a network", async (t) => {
  const site = await host(t);
  const { page, context, shot } = await open(t, { url: `${site.url}labs/`, expect: OFFLINE, context: WORKERS });
  await title(page).first().waitFor();
  await kept(page, `${site.url}labs/`);
  await kept(page, site.url);
  await cut(context, site);
  await page.goto("about:blank");
  await page.goto(`${site.url}labs/#raft/election`);
  await labOpens(page);
  await page.reload();
  await labOpens(page);
  await shot("offline-lab");
  // One whose text and whose protocol nobody has asked for yet.
  await page.goto("about:blank");
  await page.goto(`${site.url}labs/#txn/2pc`);
  await page.getByRole("heading", { level: 2, name: names("txn/2pc").headings[0] }).waitFor();
  await sandboxOf(page);
  await page.goto(`${site.url}labs/#manual/limits`);
  await page.getByRole("heading", { level: 1, name: "Limits" }).waitFor();
  await page.getByRole("searchbox", { name: "Find a topic" }).fill("only two of the five disks hold the entry");
  await page.getByRole("region", { name: "Labs" }).getByText("Only two of the five disks").waitFor();
});

test("a host that answers with an error page, or not at all, does not keep anybody from the page", async (t) => {
  const site = await host(t);
  // A page that stands still is idle, and so it is kept at once.
  const { page } = await open(t, { url: `${site.url}#raft?t=1s`, expect: OFFLINE, context: WORKERS });
  await ready(page);
  await kept(page, site.url);
  for (const status of [404, 429]) {
    site.fail(status);
    await page.reload();
    assert.notEqual(await page.title(), "Error", `${status}`);
    await ready(page);
  }
  site.hush();
  await page.goto("about:blank");
  await page.goto(`${site.url}#raft`, { timeout: 15_000 });
  await ready(page);
});

test("the next visit gets a new build as a whole, and a page of the old one stays at work", async (t) => {
  const site = await host(t);
  const { page: old, context } = await open(t, { url: `${site.url}labs/`, expect: OFFLINE, context: WORKERS });
  await title(old).first().waitFor();
  await kept(old, `${site.url}labs/`);
  await kept(old, site.url);
  const parts = await old.evaluate(async () => (await (await caches.open((await caches.keys())[0])).keys()).map(({ url }) => url));
  assert.ok(parts.length >= 8, `${parts}`);

  site.deploy();
  site.asked.length = 0;
  const page = await context.newPage();
  await page.goto(`${site.url}labs/#raft/election`);
  await labOpens(page);
  assert.equal(await build(page), SECOND);
  // The new build is there as a whole, and waits until nobody uses the old one.
  const builds = () => old.evaluate(async () => (await caches.keys()).length);
  await until(async () => (await builds()) === 2, "the new build");
  const newest = (registration) => registration.waiting?.state === "installed";
  await until(() => page.evaluate(`navigator.serviceWorker.ready.then(${newest})`), "a worker that waits");

  assert.notEqual(await build(old), SECOND);
  const gone = await old.evaluate(async (parts) => {
    const failed = async (url) => !(await fetch(url)).ok;
    const results = await Promise.all(parts.map(failed));
    return parts.filter((_, place) => results[place]);
  }, parts);
  assert.deepEqual(gone, [], "all parts of the old page are still to be had");
  await old.evaluate(() => (location.hash = "raft/election"));
  await labOpens(old);
  assert.notEqual(await build(old), SECOND, "the old page opens a lab without a reload");
  assert.deepEqual(site.asked.filter(({ status }) => status !== 200), [], "nobody asked the host for what it has no more");

  // With no page left the old build goes; and the new one needs no network either.
  await old.close();
  // A page in the worker's folder would keep the old build alive. One outside it sees the same caches.
  const outside = new URL("/outside", site.url).href;
  await page.route(outside, (route) => route.fulfill({ contentType: "text/html", body: '<link rel="icon" href="data:,"><title>Outside</title>' }));
  await page.goto(outside);
  await page.unroute(outside);
  await until(() => page.evaluate(async () => (await caches.keys()).length === 1), "the end of the old build");
  await page.goto(`${site.url}#raft`);
  await ready(page);
  await kept(page, `${site.url}labs/`);
  await cut(context, site);
  for (const [place, opens] of [["#raft", ready], ["labs/#raft/election", labOpens]]) {
    await page.goto("about:blank");
    await page.goto(new URL(place, site.url).href);
    await opens(page);
    assert.equal(await build(page), SECOND);
  }
});

test("where nothing can be kept, the page is at work all the same", async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: "about:blank", context: WORKERS });
  await context.addInitScript(() => Object.defineProperty(Navigator.prototype, "serviceWorker", { get: () => undefined }));
  await page.goto(`${site.url}#raft`);
  await ready(page);
  await page.waitForLoadState("networkidle");
  assert.ok(!site.asked.some(({ path }) => path === "sw.js"));
});

test("the editor of programs opens for the first time without a network", async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: `${site.url}#raft`, expect: OFFLINE, context: WORKERS });
  await kept(page, site.url);
  await cut(context, site);
  await page.goto("about:blank");
  await page.goto(`${site.url}#own`);
  await typeWithHelp(page);
});
