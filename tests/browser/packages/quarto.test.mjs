// The extension of Quarto, as an author of slides, of a website and of a handout uses it.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { pathToFileURL } from "node:url";

import { live } from "../elsewhere.mjs";
import { ready } from "../hands.mjs";
import { open } from "../harness.mjs";
import { empty, packed, program } from "./installing.mjs";

/** How Quarto is called: a program and its first words. */
const called = process.env.LIGHTCONE_QUARTO?.split("\n");
const skip = called ? false : "Quarto is not installed, and no micromamba that could install it";

function quarto(folder, ...words) {
  const [command, ...first] = called;
  // It says much, all of it on one channel.
  execFileSync(command, [...first, ...words], { cwd: folder, stdio: ["ignore", "ignore", "ignore"] });
}

/** A folder with the extension, and with the page beside the documents. */
function begun(t) {
  const folder = empty(t);
  quarto(folder, "add", "--no-prompt", packed(/^lightcone-quarto-.*\.tar\.gz$/));
  execFileSync(program(empty(t)), ["page", "lightcone"], { cwd: folder });
  return folder;
}

/** A page on a disk may not fetch its parts ahead, and does without. */
const PARTS = /lightcone-web-\w+\.(js|wasm)/;

const write = (folder, name, ...lines) => writeFileSync(join(folder, name), `${lines.join("\n")}\n`);

test("a deck has a live diagram, and a handout has its figure", { skip }, async (t) => {
  const folder = begun(t);
  write(folder, "deck.qmd", "---", "format: revealjs", "---", "", "## A leader", "", "{{< lightcone raft/election steps=2 >}}");
  write(folder, "handout.qmd", "---", "format: typst", "---", "", '{{< lightcone raft/election step=2 title="A <leader>" >}}');
  quarto(folder, "render", "deck.qmd");
  quarto(folder, "render", "handout.qmd");
  assert.match(readFileSync(join(folder, "deck.html"), "utf8"), /slot="fallback">\s*This diagram needs \S*lightcone\/embed\/reveal\.js/);
  assert.equal(readFileSync(join(folder, "handout.pdf")).subarray(0, 5).toString(), "%PDF-");

  // Quarto's decks fetch what draws formulas from its host.
  const { page } = await open(t, { url: "about:blank", expect: [PARTS, /mathjax/i, /ERR_NAME_NOT_RESOLVED|ERR_INTERNET/] });
  await page.goto(pathToFileURL(join(folder, "deck.html")).href);
  await ready(await live(page, 0));
});

test("a page in any folder of a website has a live diagram", { skip }, async (t) => {
  const folder = begun(t);
  mkdirSync(join(folder, "week2"));
  write(folder, "_quarto.yml", "project:", "  type: website", "  resources: lightcone");
  write(folder, "index.qmd", "# Home");
  write(folder, "week2/paxos.qmd", "# Paxos", "", "{{< lightcone paxos/single step=1 >}}");
  quarto(folder, "render");
  assert.ok(!existsSync(join(folder, "_site/lightcone/labs/raft")), "the labs are no pages of the site");

  // The modules that Quarto adds to a page want a server.
  const { page } = await open(t, { url: "about:blank", expect: [PARTS, /site_libs/] });
  await page.goto(pathToFileURL(join(folder, "_site/week2/paxos.html")).href);
  await ready(await live(page, 0));
});
