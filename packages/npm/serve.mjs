#!/usr/bin/env node
// `npx lightcone`: opens the page of this package in the browser. Only this machine can reach it.

import { spawn } from "node:child_process";
import { readFile, stat } from "node:fs/promises";
import { createServer } from "node:http";
import { isIPv4, isIPv6 } from "node:net";
import { extname, join, relative } from "node:path";
import { unescape } from "node:querystring";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const HELP = `Usage: lightcone [--port N] [--no-open]

Opens Lightcone in the browser. It needs no network, and only this machine can reach it.

  --port N    the port (default: 8080, or a free one if that is taken)
  --no-open   print the address, and do not open the browser`;

const USUAL_PORT = 8080;
/** The largest head of a request. Browsers send the cookies of all other programs on this host. */
const MAX_HEAD_BYTES = 64 * 1024;
const DIST = fileURLToPath(new URL("../../dist", import.meta.url));
/** The hash of a file's content, as the build writes it into the file's path. Such a file never changes. */
const HASH = /-[0-9a-f]{16}(?![0-9a-z])/;
const PLAIN = "text/plain; charset=utf-8";
const TYPES = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".mjs": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".json": "application/json",
  ".md": PLAIN,
  ".txt": PLAIN,
  ".png": "image/png",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
};

/** @typedef {{ status: number, body: string | Buffer, headers?: Record<string, string> }} Reply */

/**
 * The file or folder of the package that a path names, or nothing if the path leads elsewhere.
 * @param {string} path
 * @returns {string | undefined}
 */
function placeOf(path) {
  const words = unescape(path).split("/").filter(Boolean);
  if (!path.startsWith("/") || words.some((word) => word.startsWith(".") || /[\\:\p{Cc}]/u.test(word))) return undefined;
  return join(DIST, ...words);
}

/**
 * Whether a `Host` is `localhost` or an IP address, with any port: a tunnel may have another one. A foreign site can point any
 * other name at this machine, and then read the files (DNS rebinding).
 * @param {string} host
 * @returns {boolean}
 */
function isLocal(host) {
  const name = host.replace(/:\d*$/, "");
  return /(^|\.)localhost$/i.test(name) || isIPv4(name) || (/^\[.*\]$/.test(name) && isIPv6(name.slice(1, -1)));
}

/**
 * Answers as `lightcone serve` does: tests/browser/packages/servers.mjs tests both.
 * @param {import("node:http").IncomingMessage} request
 * @returns {Promise<Reply>}
 */
async function reply({ method, url, httpVersion, rawHeaders }) {
  const hosts = rawHeaders.filter((_, place) => place % 2 === 1 && rawHeaders[place - 1].toLowerCase() === "host");
  // HTTP/1.0 needs no host.
  if (hosts.length > 1 || (hosts.length === 0 && httpVersion !== "1.0")) return { status: 400, body: "This request cannot be read.\n" };
  if (!hosts.every(isLocal)) return { status: 403, body: "This server answers only to localhost and to IP addresses.\n" };
  if (method !== "GET" && method !== "HEAD") {
    return { status: 405, body: "This server only hands out files.\n", headers: { Allow: "GET, HEAD" } };
  }
  const [, path, query] = /^([^?#]*)([^#]*)/.exec(url);
  const place = placeOf(path);
  if (!place) return { status: 400, body: "This address cannot be read.\n" };
  if (!path.endsWith("/") && (await stat(place).catch(() => undefined))?.isDirectory()) {
    // An address that begins with two slashes would name another host.
    return { status: 308, body: "", headers: { Location: `${path.replace(/^\/+/, "/")}/${query}` } };
  }
  const file = path.endsWith("/") ? join(place, "index.html") : place;
  const body = await readFile(file).catch(() => undefined);
  if (!body) return { status: 404, body: "There is no such file.\n" };
  const caching = HASH.test(relative(DIST, file)) ? "max-age=31536000, immutable" : "no-cache";
  return { status: 200, body, headers: { "Content-Type": TYPES[extname(file)] ?? "application/octet-stream", "Cache-Control": caching } };
}

/** @type {import("node:http").RequestListener} */
async function answer(request, response) {
  const { status, body, headers } = await reply(request);
  const usual = { "Content-Type": PLAIN, "Cache-Control": "no-cache", "X-Content-Type-Options": "nosniff" };
  // Node leaves out the body of a response to HEAD.
  response.writeHead(status, { ...usual, "Content-Length": Buffer.byteLength(body), ...headers }).end(body);
}

function listen(port) {
  return new Promise((resolve, reject) => {
    const server = createServer({ maxHeaderSize: MAX_HEAD_BYTES }, answer);
    server.once("error", reject).listen(port, "127.0.0.1", () => resolve(server.address().port));
  });
}

function open(address) {
  const [program, ...words] = { darwin: ["open"], win32: ["cmd", "/c", "start", ""] }[process.platform] ?? ["xdg-open"];
  const browser = spawn(program, [...words, address], { stdio: "ignore", detached: true });
  browser.on("error", () => console.error("No browser could be started: open the address yourself."));
  browser.unref();
}

function options() {
  const { values } = parseArgs({
    options: { port: { type: "string" }, "no-open": { type: "boolean" }, help: { type: "boolean", short: "h" } },
  });
  const port = values.port === undefined ? undefined : Number(values.port);
  if (port !== undefined && !(values.port.trim() && Number.isInteger(port) && port >= 0 && port < 65536)) {
    throw new Error(`--port wants 0 to 65535, not \`${values.port}\``);
  }
  return { ...values, port };
}

async function main() {
  const { port, help, "no-open": isQuiet } = options();
  if (help) {
    console.log(HELP);
    return;
  }
  const free = (error) => (port === undefined && error.code === "EADDRINUSE" ? listen(0) : Promise.reject(error));
  const address = `http://127.0.0.1:${await listen(port ?? USUAL_PORT).catch(free)}/`;
  // The address alone, for scripts.
  console.log(address);
  console.error("Lightcone is at this address, for this machine only. Ctrl+C stops it.");
  if (!isQuiet) open(address);
}

main().catch((error) => {
  console.error(`lightcone: ${error.message}`);
  process.exitCode = 2;
});
