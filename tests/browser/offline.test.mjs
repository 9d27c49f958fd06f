// What a reader has used or asked to keep needs no network; and a new build comes as a whole or not at all.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { root, undrivable } from "./browser.mjs";
import { elsewhere, live } from "./elsewhere.mjs";
import { chooseProtocol, pause, playing, ready, stepUntil, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { host, HTML, SECOND } from "./host.mjs";
import { names, sandboxOf } from "./in-labs.mjs";
import { typeWithHelp } from "./program-hands.mjs";

turnStoryOff();

/** Here service workers are at work. */
const WORKERS = { serviceWorkers: "allow" };
/** The browser says this of what it cannot fetch; that the page does without is what is tested. */
const OFFLINE = [/ERR_INTERNET_DISCONNECTED|ERR_CONNECTION|ERR_FAILED|Failed to fetch|NS_ERROR|sw\.js/];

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

/** The page has stopped fetching, and it is kept with all that it has fetched. */
async function keptAsUsed(page, site) {
  await kept(page, site.url);
  await page.waitForLoadState("networkidle");
  for (const { path } of site.asked.filter(({ path }) => /\.(wasm|txt)$/.test(path))) await kept(page, site.url + path);
}

/** The page has asked for the chunk of each protocol with demos. The gallery pauses between two, so a quiet network is no sign of that. */
async function protocolsFetched(site) {
  const endings = readdirSync(join(root, "web/demos")).map((protocol) => `-run_${protocol}.wasm`);
  const chunks = readdirSync(join(root, "dist")).filter((name) => endings.some((ending) => name.endsWith(ending)));
  assert.ok(chunks.length > 0);
  const missing = () => chunks.filter((name) => !site.asked.some(({ path }) => path === name));
  for (let left = missing(); left.length > 0; left = missing()) {
    await until(() => missing().length < left.length, `a request for one of ${left}`);
  }
}

/** The worker of the second build serves this page, and has deleted the first. */
const hasOnlySecond = (page) => until(async () => (await page.evaluate(() => caches.keys())).every((name) => name.endsWith(SECOND)), "the end of the first build");

const build = (page) => page.evaluate(() => document.documentElement.dataset.build);
const title = (page) => page.locator(".card h3");

/** The labs' first lab opens, with a run in its sandbox. */
async function labOpens(page) {
  await page.getByRole("heading", { level: 2, name: names("raft/election").headings[0] }).waitFor();
  await sandboxOf(page);
}

test("a gallery that was opened once draws and plays its demos without a network", async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: `${site.url}labs/#demos`, expect: OFFLINE, context: WORKERS });
  await page.locator(".demo-card svg").first().waitFor();
  await protocolsFetched(site);
  await keptAsUsed(page, site);
  await cut(context, site);

  // The chapter on nodes begins with a sketch.
  for (const chapter of ["Patterns", "Nodes, networks, time"]) {
    await page.goto("about:blank");
    await page.goto(`${site.url}labs/#demos`);
    await page.getByRole("link", { name: chapter, exact: true }).click();
    const card = page.locator("section .demo-card").first();
    await card.locator("svg").waitFor();
    const title = await card.getByRole("heading").innerText();
    await card.getByRole("link", { name: /^Play/ }).click();
    await page.locator(".last-event", { hasText: title }).waitFor();
  }
});

test("after one visit the page opens without a network, and a leader is elected", async (t) => {
  const site = await host(t);
  const { page, context, shot } = await open(t, { url: `${site.url}#raft`, expect: OFFLINE, context: WORKERS });
  await ready(page);
  await keptAsUsed(page, site);
  const paths = site.asked.map(({ path }) => path);
  assert.deepEqual(paths.filter((path, place) => paths.indexOf(path) !== place), [], "nothing crosses the network twice");
  assert.deepEqual(paths.filter((path) => /^labs|run_paxos|explore|editor/.test(path)), [], "other parts wait until they are wanted");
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
  await chooseProtocol(page, "Paxos");
  await page.getByText("Paxos could not be loaded").waitFor();
  await shot("offline");
});

test("a reader who has seen only the welcome opens the sandbox and its time axis without a network", async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: site.url, expect: OFFLINE, context: WORKERS });
  await page.locator(".demo svg.body").waitFor();
  await keptAsUsed(page, site);

  await cut(context, site);
  await page.evaluate(() => void (location.hash = "raft?view.story=false"));
  await page.locator("main .pane:not(.rows) svg.body").waitFor();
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

test("a reader asks to keep everything, and after a deployment labs, manual and editor open without a network", async (t) => {
  const site = await host(t);
  const { page, context, shot } = await open(t, { url: `${site.url}labs/`, expect: OFFLINE, context: WORKERS });
  await title(page).first().waitFor();
  await page.getByText("Only what you have opened works offline").waitFor();
  const keep = page.getByRole("button", { name: "Keep everything" });
  await site.stop();
  await keep.click();
  await page.getByText("files could be kept").waitFor();
  await site.start();
  await keep.click();
  await page.getByText("all labs and the manual work offline").waitFor({ timeout: 60_000 });

  site.deploy();
  site.asked.length = 0;
  await page.reload();
  await hasOnlySecond(page);
  assert.deepEqual(site.asked.filter(({ path }) => path.endsWith(".wasm")), [], "unchanged parts are not fetched again");

  await cut(context, site);
  await page.goto(`${site.url}#own`);
  await typeWithHelp(page);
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
  for (const status of [404, 429, 500, 503]) {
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

test("a reader of a missing site is told so, and keeps the copy and the work", async (t) => {
  const { site, page, context, shot } = await visited(t);
  const notice = page.getByRole("alert").filter({ hasText: "This site was not found" });
  await page.evaluate(() => localStorage.setItem("work", "mine"));
  async function reload() {
    await page.reload();
    await ready(page);
  }

  site.fail(404);
  await reload();
  await notice.waitFor();
  await shot("offline-missing");
  await notice.getByRole("button", { name: "Close" }).click();
  await notice.waitFor({ state: "detached" });

  for (const change of [() => site.fail(503), () => site.intercept(), () => cut(context, site)]) {
    await change();
    await reload();
    assert.equal(await notice.count(), 0, String(change));
  }
  assert.equal(await page.evaluate(() => localStorage.getItem("work")), "mine");
});

test("Keep everything states the size that it then takes", async (t) => {
  const site = await host(t);
  const { page } = await open(t, { url: `${site.url}labs/`, expect: OFFLINE, context: WORKERS });
  const stated = Number.parseInt(/\d+\sMB/.exec(await page.getByText("Only what you have opened").textContent()));
  await page.getByRole("button", { name: "Keep everything" }).click();
  await page.getByText("all labs and the manual work offline").waitFor({ timeout: 60_000 });

  const bytes = await page.evaluate(async () => {
    const copies = await (await caches.open((await caches.keys())[0])).matchAll();
    return new Blob(await Promise.all(copies.map((copy) => copy.blob()))).size;
  });
  assert.equal(stated, Math.ceil(bytes / 1e6));
});

test("Keep everything finishes although the browser ends the worker", undrivable("only Chromium ends a worker on request"), async (t) => {
  const site = await host(t);
  const { page, context } = await open(t, { url: `${site.url}labs/`, expect: OFFLINE, context: WORKERS });
  await page.getByText("Only what you have opened").waitFor();
  site.intercept((path) => PAXOS.test(path));
  await page.getByRole("button", { name: "Keep everything" }).click();
  await until(() => site.asked.some(({ path }) => PAXOS.test(path)), "the download that hangs");

  site.intercept();
  const devtools = await context.newCDPSession(page);
  await devtools.send("ServiceWorker.enable");
  await devtools.send("ServiceWorker.stopAllWorkers");
  await page.getByText("all labs and the manual work offline").waitFor({ timeout: 60_000 });
});

/** A host's rule for files with a hash also covers its wrong answers. */
const FOR_LONG = { "Cache-Control": "max-age=3600" };
const FRONT_PAGE = "<!DOCTYPE html><title>Welcome</title>";

/** Wrong answers to a request for a file. */
const WRONG = {
  "redirects to a sign-in": (path, response) =>
    path === "login" ? response.writeHead(200, HTML).end("<h1>Sign in</h1>") : response.writeHead(302, { Location: "/deep/down/login" }).end(),
  "answers with its front page": (_, response) => response.writeHead(200, { ...HTML, ...FOR_LONG }).end(FRONT_PAGE),
  "answers with a 404 that may be cached": (_, response) => response.writeHead(404, FOR_LONG).end(),
};
const BAD_FILES = [...OFFLINE, /404|CompileError|^console: Error \(/];
const PAXOS = /-run_paxos\.wasm$/;

/** Opens Raft, and waits until it is kept. */
async function visited(t, expect = BAD_FILES) {
  const site = await host(t);
  const opened = await open(t, { url: `${site.url}#raft?t=1s`, expect, context: WORKERS });
  await ready(opened.page);
  await keptAsUsed(opened.page, site);
  return { site, ...opened };
}

async function paxosOpens(page) {
  await chooseProtocol(page, "Paxos");
  await page.waitForURL(/#paxos/);
  await ready(page);
}

/** The address of a part of the host's build. */
async function partOf(site, pattern) {
  const files = JSON.parse(/FILES = (.*);/.exec(await (await fetch(`${site.url}sw.js`)).text())[1]);
  return site.url + files[""].find((part) => pattern.test(part));
}

/** Puts a wrong file into the service worker's cache. */
function plant(page, url, body, headers) {
  const put = async ([url, body, headers]) => (await caches.open((await caches.keys())[0])).put(url, new Response(body, { headers }));
  return page.evaluate(put, [url, body, headers]);
}

/** Waits until the program's file at `url` is kept, in the first cache that has it. */
function keptAsProgram(page, url) {
  const isValid = async (url) => WebAssembly.validate((await (await caches.match(url))?.arrayBuffer()) ?? new ArrayBuffer());
  return until(() => page.evaluate(isValid, url), `a right copy of ${url}`);
}

for (const [fault, answer] of Object.entries(WRONG)) {
  test(`after a host ${fault}, Keep everything fails, and then keeps the right files`, async (t) => {
    const site = await host(t);
    const { page, context } = await open(t, { url: `${site.url}labs/`, expect: BAD_FILES, context: WORKERS });
    await page.getByText("Only what you have opened works offline").waitFor();
    const keep = page.getByRole("button", { name: "Keep everything" });
    site.intercept((path, response) => /run_paxos|2pc\.txt|login/.test(path) && answer(path, response));
    await keep.click();
    await page.getByText("files could be kept").waitFor();

    site.intercept();
    await keep.click();
    await page.getByText("all labs and the manual work offline").waitFor();

    await cut(context, site);
    await page.goto(`${site.url}labs/#txn/2pc`);
    await page.getByRole("heading", { level: 2, name: names("txn/2pc").headings[0] }).waitFor();
    await page.goto(`${site.url}#raft?t=1s`);
    await paxosOpens(page);
  });

  for (const serviceWorkers of ["allow", "block"]) {
    test(`after a host ${fault}, Try again loads a protocol and a lab (service workers: ${serviceWorkers})`, async (t) => {
      const site = await host(t);
      const { page } = await open(t, { url: `${site.url}#raft?t=1s`, expect: BAD_FILES, context: { serviceWorkers } });
      await ready(page);
      if (serviceWorkers === "allow") await kept(page, site.url);

      async function failsOnce(file, act, message) {
        site.intercept((path, response) => (file.test(path) || path === "login") && answer(path, response));
        await act();
        const alert = page.getByRole("alert").filter({ hasText: message });
        await alert.waitFor();
        site.intercept();
        await alert.getByRole("button", { name: "Try again" }).click();
      }

      await failsOnce(PAXOS, () => chooseProtocol(page, "Paxos"), "Paxos could not be loaded");
      await page.waitForURL(/#paxos/);
      await failsOnce(/2pc\.txt/, () => page.goto(`${site.url}labs/#txn/2pc`), /web page in its place|no such file/);
      await sandboxOf(page);
    });
  }
}

test("a browser that holds a sign-in page as a part recovers by itself", async (t) => {
  const { site, page, context } = await visited(t);
  const parts = [await partOf(site, PAXOS), await partOf(site, /_bg\.wasm$/)];
  for (const url of [...parts, await partOf(site, /^early-/)]) await plant(page, url, FRONT_PAGE, HTML);

  site.deploy();
  await page.reload();
  await ready(page);
  await hasOnlySecond(page);
  for (const url of parts) await keptAsProgram(page, url);

  await cut(context, site);
  await page.reload();
  await paxosOpens(page);
});

test("a kept part that does not compile is replaced", async (t) => {
  const { site, page } = await visited(t);
  const truncate = (url) => plant(page, url, "\0asm", { "Content-Type": "application/wasm" });

  const paxos = await partOf(site, PAXOS);
  await truncate(paxos);
  await paxosOpens(page);
  await keptAsProgram(page, paxos);

  const main = await partOf(site, /_bg\.wasm$/);
  await truncate(main);
  await page.reload();
  await page.getByText("Please reload the page").waitFor();
  await keptAsProgram(page, main);
  await page.reload();
  await ready(page);
});

test("a site that refuses the reader is not hidden behind the kept page", async (t) => {
  const { site, page } = await visited(t, [/status of 4\d\d/]);
  for (const status of [401, 403, 451]) {
    site.fail(status);
    await page.reload();
    assert.equal(await page.title(), "Error", `${status}`);
  }

  // Stands for a reader who takes longer to type a password than the service worker waits for a silent host.
  site.intercept((_, response, { method }) => setTimeout(() => response.writeHead(401, HTML).end("<title>Password</title>"), method === "GET" ? 6_000 : 0));
  await page.reload();
  assert.equal(await page.title(), "Password");
});

test("a site that was taken down does not come back when its host is switched off", async (t) => {
  const { site, page } = await visited(t, [/status of 4\d\d/, ...OFFLINE]);
  site.fail(410);
  await page.reload();
  assert.equal(await page.title(), "Error");

  await site.stop();
  await assert.rejects(page.reload());
});

test("after a deployment, what was used works offline in the new build and in a tab of the old one", async (t) => {
  const site = await host(t);
  const { page: old, context } = await open(t, { url: `${site.url}#paxos?t=1s`, expect: [...OFFLINE, /404/, /^console: Error \(/], context: WORKERS });
  await ready(old);
  await keptAsUsed(old, site);
  await old.goto("about:blank");
  await old.goto(`${site.url}#raft?t=1s`);
  await ready(old);

  site.replace();
  const page = await context.newPage();
  await old.evaluate(() => navigator.serviceWorker.addEventListener("controllerchange", () => (window.isTakenOver = true)));
  await page.goto(`${site.url}#raft?t=1s`);
  await ready(page);
  await until(() => old.evaluate(() => window.isTakenOver), "the second build's worker");

  await cut(context, site);
  assert.deepEqual([(await build(old)) === SECOND, await build(page)], [false, SECOND]);
  for (const tab of [page, old]) {
    await chooseProtocol(tab, "Paxos");
    await tab.waitForURL(/#paxos/);
  }

  await old.close();
  await page.reload();
  await ready(page);
  assert.equal(await build(page), SECOND);
  await hasOnlySecond(page);
});

test("a rehearsed deck with its own copy of the script outlives our host", async (t) => {
  const site = await host(t);
  const talk = await elsewhere(t, {
    "deck.html": () => `<!DOCTYPE html><script src="lightcone.js"></script><lightcone-diagram deck lab="net/two-generals" base="${site.url}"></lightcone-diagram>`,
    "lightcone.js": () => readFileSync(new URL("../../web/embed/lightcone.js", import.meta.url)),
  });
  const { page } = await open(t, { url: `${talk}deck.html`, expect: OFFLINE, context: WORKERS });
  const frame = await live(page);
  await keptAsUsed(frame, site);

  await site.stop();
  await page.reload();
  await (await live(page)).locator(".deck-slide h1").waitFor();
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
