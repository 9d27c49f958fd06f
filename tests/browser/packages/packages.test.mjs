// What people install, as they install it: in an empty folder, and without the checkout. `cargo xtask test packages` makes the
// packages and runs this.

import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import test from "node:test";
import { pathToFileURL } from "node:url";

import { installed, live } from "../elsewhere.mjs";
import { firstScreen, ready } from "../hands.mjs";
import { open, turnStoryOff } from "../harness.mjs";
import { empty, packed, program } from "./installing.mjs";
import { testServer } from "./servers.mjs";

turnStoryOff();

const repository = process.env.LIGHTCONE_REPOSITORY;
const dist = join(installed("."), "../../../dist");

/** The labs' figures, texts and cards in the folder of a page. */
const assets = (page) =>
  readdirSync(page, { recursive: true })
    .map((path) => path.replaceAll("\\", "/"))
    .filter((path) => /^(figures|labs\/text|lab)\/.*\.(svg|html)$/.test(path))
    .sort();

/** Starts a server that prints its address, until the test ends. */
async function served(t, folder, command, ...words) {
  const server = spawn(command, [...words, "--no-open", "--port", "0"], { cwd: folder, stdio: ["ignore", "pipe", "inherit"] });
  t.after(() => server.kill());
  const [address] = await new Promise((resolve, reject) => {
    server.once("error", reject).once("exit", (code) => reject(new Error(`${command} ended with ${code}`)));
    createInterface(server.stdout).once("line", (line) => resolve([line]));
  });
  return address;
}

/** Tests the server, and sees a run and a lab. */
async function use(t, address) {
  await testServer(t, address);
  const { page } = await open(t, { url: `${address}#raft` });
  await ready(page);
  await page.goto(`${address}labs/#raft/election`);
  await page.getByRole("heading", { level: 1 }).first().waitFor();
  await ready(page);

  // The labs and the sandbox's page share the program, so the browser must be allowed to keep it.
  const files = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
  const caching = async (url) => (await fetch(url, { method: "HEAD" })).headers.get("Cache-Control");
  assert.match(await caching(files.find((url) => url.endsWith("_bg.wasm"))), /immutable/);
  assert.equal(await caching(address), "no-cache");
}

// Without a prefix, npm installs into any folder above that has a package.json or node_modules.
const npm = (folder, ...words) =>
  execFileSync("npm", [...words, "--prefix", folder, "--no-audit", "--no-fund", "--offline"], {
    cwd: folder,
    stdio: ["ignore", "ignore", "inherit"],
    env: { ...process.env, LIGHTCONE_DIST: dist },
  });

test("the program of a release shows a run and a lab, and saves a run", async (t) => {
  const folder = empty(t);
  const lightcone = program(folder);
  await use(t, await served(t, folder, lightcone, "serve"));

  execFileSync(lightcone, ["save", "raft", "--until", "1s", "-o", "run.html"], { cwd: folder });
  const { page } = await open(t, { url: pathToFileURL(join(folder, "run.html")).href });
  await ready(page);
});

test("the program serves the labs' figures, texts and cards as the built page has them", async (t) => {
  const folder = empty(t);
  const address = await served(t, folder, program(folder), "serve");
  const charted = assets(dist).find((path) => path.includes("-chart-"));
  const lab = ["figures/raft/election/cover.svg", "figures/raft/election/2.svg", "labs/text/raft/election.html", "lab/raft/election/"];
  for (const path of [...lab, charted, "figures/vr/1.svg", "labs/text/course.html"]) {
    const built = readFileSync(join(dist, path.replace(/\/$/, "/index.html")), "utf8");
    assert.ok((await (await fetch(address + path)).text()) === built, path);
  }
  for (const path of ["figures/raft/election/99.svg", "figures/none/1.svg", "labs/text/none.html", "lab/none/"]) {
    assert.equal((await fetch(address + path)).status, 404, path);
  }
});

test("a deck on a stick has live diagrams without a network: a lab, a run, and a saved file", async (t) => {
  const folder = empty(t);
  const lightcone = program(folder);
  const deck = join(folder, "deck with space");
  mkdirSync(deck);
  execFileSync(lightcone, ["page", "lightcone"], { cwd: deck });
  assert.deepEqual(assets(join(deck, "lightcone")), assets(dist));
  execFileSync(lightcone, ["save", "2pc", "-o", "commit.html"], { cwd: deck });
  cpSync(installed("reveal.js/dist"), join(deck, "reveal"), { recursive: true });
  const slides = ['lab="raft/election" steps="2"', 'src="#raft?t=160ms"', 'src="commit.html"', 'src="lost.html"'];
  writeFileSync(
    join(deck, "index.html"),
    `<!DOCTYPE html><html lang="en"><meta charset="utf-8"><title>Deck</title><link rel="stylesheet" href="reveal/reveal.css">
    <div class="reveal"><div class="slides">${slides.map((slide) => `<section><lightcone-diagram ${slide}></lightcone-diagram></section>`).join("")}</div></div>
    <script src="reveal/reveal.js"></script><script src="lightcone/embed/reveal.js"></script>
    <script>Reveal.initialize({ transition: "none" });</script>`,
  );

  // A page on a disk may not fetch its parts ahead, and does without.
  const expect = [/lost\.html/, /lightcone-web-\w+\.(js|wasm)/];
  const { page, context } = await open(t, { url: "about:blank", expect });
  await context.setOffline(true);
  await page.goto(pathToFileURL(join(deck, "index.html")).href);
  await ready(await live(page, 0));
  for (const key of ["ArrowRight", "ArrowRight", "ArrowRight"]) await page.keyboard.press(key);
  await ready(await live(page, 1));
  await page.keyboard.press("ArrowRight");
  const saved = await live(page, 2);
  await ready(saved);
  assert.ok(await saved.evaluate(() => document.fullscreenEnabled), "a file may fill the screen");
  await page.keyboard.press("ArrowRight");
  // An empty slide would leave its reader to guess.
  await page.locator("lightcone-diagram").nth(3).getByRole("alert").filter({ hasText: "lost.html" }).waitFor({ timeout: 6_000 });

  // Pandoc's `--embed-resources` makes the plugin part of the deck, where it cannot find the element's script.
  const plugin = readFileSync(join(deck, "lightcone/embed/reveal.js"), "utf8");
  writeFileSync(join(deck, "inlined.html"), `<lightcone-diagram lab="raft/election"></lightcone-diagram><script>${plugin}</script>`);
  await page.goto(pathToFileURL(join(deck, "inlined.html")).href);
  await page.getByText('data-external="1"').waitFor();
});

test("the npm package serves the page, and has the element and the plugin as modules", async (t) => {
  const folder = empty(t);
  npm(folder, "install", packed(/\.tgz$/));
  const address = await served(t, folder, process.execPath, "node_modules/.bin/lightcone");
  await use(t, address);

  const { page } = await open(t, { url: address });
  // The welcome replaces the body when it starts.
  await firstScreen(page);
  const modules = await page.evaluate(async () => {
    const element = (await import("./embed/lightcone.mjs")).default;
    const plugin = (await import("./embed/reveal.mjs")).default;
    const diagram = Object.assign(document.createElement("lightcone-diagram"), { id: "diagram" });
    diagram.setAttribute("lab", "raft/election");
    document.body.prepend(diagram);
    await diagram.start();
    return [element.base, diagram instanceof element, plugin.id];
  });
  assert.deepEqual(modules, [address, true, "lightcone"]);
  // Where a page is drawn on a server there are no elements, and the import does no harm.
  for (const name of ["lightcone", "lightcone/reveal"]) {
    const onServer = `import("${name}").then((module) => console.log(typeof module.default))`;
    assert.equal(execFileSync(process.execPath, ["-e", onServer], { cwd: folder, encoding: "utf8" }), "undefined\n", name);
  }

  await t.test("a TypeScript program that uses it passes --strict", () => {
    cpSync(new URL("program.mts", import.meta.url), join(folder, "program.mts"));
    symlinkSync(installed("reveal.js"), join(folder, "node_modules/reveal.js"), "junction");
    const options = "--strict --noEmit --target es2022 --module esnext --moduleResolution bundler --skipDefaultLibCheck".split(" ");
    const { status, stdout } = spawnSync(process.execPath, [installed("typescript/bin/tsc"), ...options, "program.mts"], { cwd: folder, encoding: "utf8" });
    assert.equal(status, 0, stdout);
  });
});

test("npm makes the same package from the repository's URL", (t) => {
  const [fromFile, fromGit] = [empty(t), empty(t)];
  npm(fromFile, "install", packed(/\.tgz$/));
  npm(fromGit, "install", `git+${repository}`);
  const files = (folder) => readdirSync(join(folder, "node_modules/lightcone"), { recursive: true }).sort();
  assert.deepEqual(files(fromGit), files(fromFile));
});
