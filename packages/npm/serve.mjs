#!/usr/bin/env node
// `npx lightcone`: opens the page of this package in the browser. Only this machine can reach it.

import { spawn } from "node:child_process";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

const HELP = `Usage: lightcone [--port N] [--no-open]

Opens Lightcone in the browser. It needs no network, and only this machine can reach it.

  --port N    the port (default: 8080, or a free one if that is taken)
  --no-open   print the address, and do not open the browser`;

const USUAL_PORT = 8080;
const DIST = fileURLToPath(new URL("../../dist", import.meta.url));
/** The hash of a file's content, as the build writes it into the file's path. Such a file never changes. */
const HASH = /-[0-9a-f]{16}(?![0-9a-z])/;
const TYPES = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".mjs": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".md": "text/plain; charset=utf-8",
  ".svg": "image/svg+xml",
  ".wasm": "application/wasm",
};

/** The file of the package that a request names, or nothing if its path leads elsewhere. */
function fileOf(url) {
  try {
    const path = decodeURIComponent(url.replace(/[?#].*$/s, ""));
    const words = path.split("/").filter(Boolean);
    if (!path.startsWith("/") || words.some((word) => word.startsWith(".") || /[\\:\0]/.test(word))) return undefined;
    return join(DIST, ...words, path.endsWith("/") ? "index.html" : "");
  } catch {
    return undefined;
  }
}

async function answer({ method, url }, response) {
  const file = fileOf(url);
  const isRead = method === "GET" || method === "HEAD";
  const bytes = isRead && file && (await readFile(file).catch(() => undefined));
  const type = (bytes && TYPES[extname(file)]) || "text/plain; charset=utf-8";
  const caching = bytes && HASH.test(relative(DIST, file)) ? "max-age=31536000, immutable" : "no-cache";
  response.writeHead(bytes ? 200 : 404, { "Content-Type": type, "Cache-Control": caching });
  response.end(method === "HEAD" ? undefined : bytes || "There is no such file.\n");
}

function listen(port) {
  return new Promise((resolve, reject) => {
    const server = createServer(answer);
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
