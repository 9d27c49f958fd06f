// How much the first view of the page transfers, with every file compressed by brotli as a static host would.
// `cargo xtask size` prints it; size.test.mjs holds it below the limit.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { brotliCompressSync, constants, gzipSync } from "node:zlib";

import { address, newContext, root, stop } from "./browser.mjs";
import { idle } from "./hands.mjs";

/** The first views, each with the bytes that it may transfer. A limit guards against accidents, and is no goal. */
export const VIEWS = [
  { name: "welcome", fragment: "", limit: 1_110_000 },
  { name: "sandbox", fragment: "#raft?quiet", limit: 1_300_000 },
];

/** The files that the page fetches until it has nothing more to ask for, and its service worker: [{ name, plain, gzip, compressed }], largest first. */
export async function firstView(fragment = "") {
  const base = await address();
  const context = await newContext();
  try {
    const fetched = new Set();
    const page = await context.newPage();
    page.on("request", (request) => fetched.add(request.url().split(/[?#]/)[0]));
    await page.goto(base + fragment, { waitUntil: "networkidle" });
    await page.locator(".sandbox svg.body").first().waitFor();
    // On a busy machine, the network is idle before the page has asked for the chunks that it shows.
    await idle(page);
    const first = [...fetched];
    const worker = await page.evaluate(async () => (await navigator.serviceWorker.ready).active.scriptURL);
    const own = [...new Set([...first, worker])].filter((url) => url.startsWith(base));
    return { files: own.map((url) => measured(url.slice(base.length))).sort((a, b) => b.compressed - a.compressed) };
  } finally {
    await context.close();
  }
}

/** The bytes of all these files together, compressed. */
export function total(files) {
  return files.reduce((sum, file) => sum + file.compressed, 0);
}

/** @type {Map<string, number>} Brotli takes half a minute for the program, which all views share. */
const compressedSizes = new Map();

function measured(path) {
  const name = path === "" || path.endsWith("/") ? `${path}index.html` : decodeURIComponent(path);
  const bytes = readFileSync(join(root, "dist", name));
  const params = { [constants.BROTLI_PARAM_QUALITY]: 11, [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length };
  const compressed = compressedSizes.get(name) ?? brotliCompressSync(bytes, { params }).length;
  compressedSizes.set(name, compressed);
  return { name, plain: bytes.length, gzip: gzipSync(bytes).length, compressed };
}

async function main() {
  for (const { name, fragment, limit } of VIEWS) {
    console.log(`The first view of the ${name}`);
    print((await firstView(fragment)).files, limit);
  }
}

/** @param {{ name: string, plain: number, gzip: number, compressed: number }[]} files @param {number} limit */
function print(files, limit) {
  const sum = total(files);
  const columns = ["compressed", "gzip", "plain"];
  const row = (bytes, name) => console.log([...columns.map((column) => kilobytes(bytes(column))), name].join("  "));
  console.log("    brotli        gzip       plain");
  for (const file of files) row((column) => file[column], file.name);
  row((column) => files.reduce((all, file) => all + file[column], 0), `in all, of ${limit / 1000} kB allowed with brotli`);
  if (sum > limit) {
    console.log(`The first view is ${kilobytes(sum - limit).trim()} over its limit.`);
    process.exitCode = 1;
  }
}

function kilobytes(bytes) {
  return `${(bytes / 1000).toFixed(1)} kB`.padStart(10);
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  try {
    await main();
  } finally {
    await stop();
  }
}
