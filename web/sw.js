// Keeps the files that a reader has used, or on request all, so that they open without a network. The build writes above
// this (crates/tools/xtask/src/offline.rs) its VERSION and its FILES: the folder of each page, the root first, with its parts.
// BYTES is the size of all of them.
//
// Two builds are never mixed. The path of a part changes with its content, so a page finds its own parts or none, in any
// of the site's caches. The page itself is asked of the network first. Each build has a cache of its own. A later build
// takes over once it has its version of all that was kept, and older caches last until no page uses them.
//
// A host may answer any address with a sign-in or its front page, and any cache may hold such an answer. So each copy of a part
// is checked before it is kept or served. The page requests a part that still fails with `cache: "reload"`, which replaces the copy.

/* global VERSION, FILES, BYTES */

const ROOT = registration.scope;
/** Caches are shared by all that a host serves: ours are those that begin so. */
const OURS = `lightcone ${ROOT} `;
/** Caches without this start are from releases that kept every part, used or not. */
const OF_USED = `${OURS}used `;
const NAME = OF_USED + VERSION;
/** How long a network may be silent before the reader gets the page that is kept, in ms. */
const PATIENCE = 4000;
/** With these statuses, a host turns the reader away on purpose. Any other error may pass, as during a deployment. */
const REFUSALS = [401, 403, 410, 451];
/** The status of a site that was taken down for good. */
const GONE = 410;
/** The status of a site that was removed or renamed, but also of one that is being deployed. */
const NOT_FOUND = 404;
/** How many parts download at once. With few, most of the work survives if the browser ends this worker. */
const MAX_DOWNLOADS = 6;
/** How long a request to keep everything waits before it gets the progress so far, in ms. */
const PROGRESS_INTERVAL = 500;
/** A cache has an entry at this address if the reader wants everything. */
const WANTS_ALL = `${ROOT}wants-all`;
/** The files of the chunks that are kept even if unused, because the page is of little use without them. */
const ESSENTIAL = /-(sandbox|time_axis)(-[\w-]+)?\.wasm$/;
const HASH = /-[\da-f]{16}/;

const PAGES = Object.keys(FILES).map((folder) => ROOT + folder);
const PARTS = Object.entries(FILES).flatMap(([folder, parts]) => parts.map((part) => ROOT + folder + part));

/** An address without what only the page itself reads. */
const plain = (url) => url.replace(/(index\.html)?([?#].*)?$/s, "");
const kept = (url, cacheName = NAME) => caches.match(url, { cacheName, ignoreVary: true });
const fileName = (/** @type {string} */ url) => plain(url).split("/").at(-1);
/** The name that a file has in every build. */
const unhashed = (/** @type {string} */ url) => url.slice(ROOT.length).replace(HASH, "");
/** The addresses of the scripts and styles that a page names. */
const linkedIn = (/** @type {string} */ html, /** @type {string} */ page) =>
  [...html.matchAll(/(?:src|href)="(\.[^"]+)"/g)].map(([, path]) => new URL(path, page).href);
const olderCaches = async () => (await caches.keys()).filter((name) => name.startsWith(OURS) && name !== NAME);
const urlsIn = async (/** @type {string} */ name) => (await (await caches.open(name)).keys()).map(({ url }) => url);

/**
 * Whether a response can be the part at `url`. No part is HTML.
 * @param {Response | undefined} response
 * @param {string} url
 */
function isPart(response, url) {
  if (!response?.ok || response.headers.get("Content-Type")?.includes("html")) return false;
  return !response.redirected || fileName(response.url) === fileName(url);
}

/** @param {string} url */
async function keptByAnyBuild(url) {
  for (const name of [NAME, ...(await olderCaches()).reverse()]) {
    const copy = await kept(url, name);
    if (isPart(copy, url)) return copy;
  }
}

/**
 * Gets a file from the browser's own cache, which most likely has it, or else from the host.
 * @param {string} url
 * @param {(response: Response, url: string) => boolean | Promise<boolean>} isRight
 */
async function download(url, isRight) {
  for (const cache of ["force-cache", "reload"]) {
    const response = await fetch(url, { cache }).catch(() => Response.error());
    if (await isRight(response, url)) return response;
  }
  throw new Error(url);
}

/** @param {string} url */
async function keepPart(url) {
  if (isPart(await kept(url), url)) return;
  await (await caches.open(NAME)).put(url, (await keptByAnyBuild(url)) ?? (await download(url, isPart)));
}

/** @param {string} page */
async function fetchPage(page) {
  const response = await download(page, async (response) => response.ok && (await response.clone().text()).includes(VERSION));
  // A browser refuses to show a response that came through a redirect.
  return new Response(await response.text(), { headers: response.headers });
}

/**
 * Keeps parts first and pages last, so that a page is never there without its parts.
 * @param {(url: string) => boolean} isWanted
 */
async function keep(isWanted) {
  const queue = PARTS.filter((url) => isWanted(url) || ESSENTIAL.test(url)).values();
  let hasFailed = false;
  const keepNext = async () => {
    for (const url of queue) await keepPart(url).catch(() => (hasFailed = true));
  };
  await Promise.all(Array.from({ length: MAX_DOWNLOADS }, keepNext));
  if (hasFailed) throw new Error("a part is missing");

  for (const page of PAGES.filter(isWanted)) {
    if (!(await kept(page))) await (await caches.open(NAME)).put(page, await fetchPage(page));
  }
}

async function keepAll() {
  await keep(() => true);
  await (await caches.open(NAME)).put(WANTS_ALL, new Response());
}

/** Keeps this build's version of all that earlier builds have kept. */
async function inherit() {
  const usedIn = async (/** @type {string} */ name) => (await urlsIn(name)).filter((url) => name.startsWith(OF_USED) || PAGES.includes(url));
  const before = (await Promise.all((await olderCaches()).map(usedIn))).flat();
  if (before.includes(WANTS_ALL)) return keepAll();

  const names = new Set(before.map(unhashed));
  for (const page of PAGES.filter((page) => before.includes(page))) {
    const html = await (await fetchPage(page)).text();
    for (const url of linkedIn(html, page)) names.add(unhashed(url));

    // Each build divides the code that its chunks share into other files.
    for (const chunk of /data-chunks="([^"]*)"/.exec(html)?.[1].split(" ") ?? []) {
      const files = chunk.split("+").map((name) => `lightcone-web-${name}.wasm`);
      if (names.has(files[0])) files.forEach((file) => names.add(file));
    }
  }
  await keep((url) => names.has(unhashed(url)));
}

/** @param {string[]} urls A page of this build, and its files. Another page among them is kept with the files that it names. */
async function keepUsed(urls) {
  for (const page of PAGES.filter((page) => page !== urls[0] && urls.includes(page))) {
    if (!(await kept(page))) urls.push(...linkedIn(await (await fetchPage(page)).text(), page));
  }
  await keep((url) => urls.includes(url));
  // With no other page open, nobody needs an older build. A worker that is installing has a later one.
  const isAlone = (await clients.matchAll()).length === 1 && !registration.installing && !registration.waiting;
  if (isAlone) await Promise.all((await olderCaches()).map((name) => caches.delete(name)));
}

/** @type {Promise<"idle" | "failed"> | undefined} The download of everything, while it runs. */
let keeping;

/**
 * Starts or joins the download of everything, and gives its state after a moment. Browsers end a worker that gets no events
 * (Firefox after a minute), so the page repeats its request. That also resumes the download in a new worker.
 * @param {ExtendableMessageEvent} event
 * @returns {Promise<"idle" | "failed" | "keeping">}
 */
function keepAllForAMoment(event) {
  keeping ??= keepAll().then(() => "idle", () => "failed").finally(() => (keeping = undefined));
  event.waitUntil(keeping);
  return Promise.race([keeping, new Promise((resolve) => setTimeout(resolve, PROGRESS_INTERVAL, "keeping"))]);
}

/** @param {ExtendableMessageEvent} event A message of web/offline.js. */
async function obey(event) {
  const { data, source, ports: [port] } = event;
  if (data.build !== VERSION) return;
  if (data.type === "used") return keepUsed([source.url, ...data.urls].map(plain));

  const state = data.type === "keep all" || keeping ? await keepAllForAMoment(event) : "idle";
  const count = (await urlsIn(NAME)).filter((url) => url !== WANTS_ALL).length;
  port.postMessage({ state, kept: count, all: PARTS.length + PAGES.length, bytes: BYTES });
}

/**
 * Asks the host for a page. Fails if the host is silent for too long.
 * @param {Request} request
 * @returns {Promise<Response>}
 */
function fetchInTime(request) {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(reject, PATIENCE);
    // A request also waits while the browser asks for a password. One without credentials gets its 401 at once.
    const waitForPassword = async () => {
      const { status } = await fetch(request.url, { method: "HEAD", credentials: "omit", cache: "no-store" });
      if (status === 401) clearTimeout(deadline);
    };
    const probe = setTimeout(() => waitForPassword().catch(() => {}), PATIENCE / 2);
    fetch(request, { cache: "no-cache" }).then(resolve, reject).finally(() => clearTimeout(probe));
  });
}

/**
 * A kept page with the mark that makes web/offline.js tell the reader that the site is missing.
 * @param {Response} copy
 */
const markedMissing = async (copy) => new Response((await copy.text()).replace("<html ", "<html data-missing "), { headers: copy.headers });

/** A page: the newest where there is a network. But a page of ours says of which build the pages in its frames must be. */
async function openPage(request, page) {
  const copy = await kept(page);
  const build = new URL(request.url).searchParams.get("build");
  if (!copy || (build && build !== VERSION)) return fetch(request);
  if (build) return copy;
  try {
    const response = await fetchInTime(request);
    // `cargo xtask serve` is building another version, and shows its progress.
    if (response.headers.has("Lightcone-Waiting")) return response;
    if (response.status === GONE) await Promise.all([NAME, ...(await olderCaches())].map((name) => caches.delete(name)));
    if (response.status === NOT_FOUND) return markedMissing(copy);
    // A site that has moved redirects, and so does one with a sign-in.
    return response.ok || response.type === "opaqueredirect" || REFUSALS.includes(response.status) ? response : copy;
  } catch {
    return copy;
  }
}

/**
 * A part: the kept copy, unless the page says that it failed.
 * @param {Request} request
 * @param {string} url
 */
async function openPart(request, url) {
  const copy = await keptByAnyBuild(url);
  if (request.cache !== "reload") {
    const response = copy ?? (await fetch(request));
    if (isPart(response, url)) return response;
  }

  const response = await fetch(request, { cache: "reload" }).catch(() => Response.error());
  if (!isPart(response, url)) return copy ?? response;
  if (copy && PARTS.includes(url)) await caches.open(NAME).then((cache) => cache.put(url, response.clone())).catch(() => {});
  return response;
}

addEventListener("install", (event) => event.waitUntil(inherit().then(() => skipWaiting())));
addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("message", (event) => event.waitUntil(obey(event).catch(() => {})));
addEventListener("fetch", (event) => {
  const { request } = event;
  const url = plain(request.url);
  if (request.method !== "GET" || !url.startsWith(ROOT)) return;
  if (PAGES.includes(url)) event.respondWith(openPage(request, url));
  else if (HASH.test(url.slice(ROOT.length))) event.respondWith(openPart(request, url));
});
