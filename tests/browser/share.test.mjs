// What leaves the page: pictures and texts for other tools. They are the same bytes as from the command line.

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { inflateRawSync } from "node:zlib";

import { download, undrivable } from "./browser.mjs";
import { printed, skip } from "./command.mjs";
import { choose, copyLink, pause, press, ready, sharing, toNode, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

const TOOLS = ["mermaid", "plantuml", "tikz", "shiviz", "otlp", "chrome", "jsonl", "rust-test"];

/** @param {string[]} words */
function drawnAsTikz(...words) {
  const folder = mkdtempSync(join(tmpdir(), "tikz-"));
  try {
    printed("draw", ...words, "-o", join(folder, "run.tex"));
    return readFileSync(join(folder, "run.tex"), "utf8");
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function assertSame(page, line, what) {
  const place = [...page].findIndex((sign, place) => sign !== line[place]);
  assert.ok(page === line, `${what} differs at ${place}: ${page.slice(place - 40, place + 80)} | ${line.slice(place - 40, place + 80)}`);
}

async function started(t, url) {
  const permissions = ["clipboard-read", "clipboard-write"];
  const opened = await open(t, { url, viewport: { width: 1440, height: 900 }, context: { permissions } });
  await ready(opened.page);
  await pause(opened.page);
  return opened;
}

for (const url of ["#raft?until=1s&t=700ms", "#2pc?seed=4&view.scale=logical&view.labels=kinds", "#paxos?nodes=5&until=800ms"]) {
  test(`${url} leaves the page as it leaves the command line`, { skip }, async (t) => {
    const { page } = await started(t, url);
    await press(page, "ArrowRight", "ArrowLeft");
    if (url.startsWith("#raft")) await toNode(page, "B", "Crash");
    const link = await copyLink(page);

    const picture = await sharing(page, "Picture");
    // Of a longer run it is what was in sight.
    const time = (name) => picture.getByRole("textbox", { name }).inputValue();
    assert.ok((await time("From")) || !url.startsWith("#raft"), "all of a long run");
    // A link leaves out what the page shows by default.
    const scene = ["--state", "auto", ...((await page.locator(".rule-place, .rule-strip").count()) ? ["--rule"] : [])];
    for (const [size, name] of [["Natural size"], ["A slide (16:9)", "slide"], ["A column of a paper", "column"]]) {
      await choose(page, "For", size);
      const [from, to] = [await time("From"), await time("To")];
      const part = [...scene, ...(from ? ["--from", from, "--to", to] : [])];
      // A slide of a run that is over, or that has not begun, shows the whole run.
      if ((await picture.getByRole("combobox", { name: "Show" }).inputValue()) === "end") {
        part.push("--at", String(JSON.parse(printed("scenario", link)).until));
      }
      const { text } = await download(page, () => picture.getByRole("button", { name: "Save SVG" }).click());
      assertSame(text, printed("draw", link, "-o", "-", ...part, ...(name ? ["--size", name] : [])), `the picture, ${size}`);
    }
    await page.keyboard.press("Escape");

    const tools = await sharing(page, "Other tools");
    for (const format of TOOLS) {
      await tools.locator("select[name=format]").selectOption(format);
      const { text } = await download(page, () => tools.getByRole("button", { name: "Save" }).click());
      assertSame(text, format === "tikz" ? drawnAsTikz(link, ...scene) : printed("export", link, "--format", format), format);
    }
  });
}

test("a run is saved as pixels, as an archive of its steps, and as a film", async (t) => {
  const { page, shot } = await started(t, "#2pc?until=130ms");
  const picture = await sharing(page, "Picture");
  await choose(page, "For", "A slide (16:9)");
  const png = await download(page, () => picture.getByRole("button", { name: "Save PNG" }).click());
  assert.deepEqual([png.name, png.bytes.readUInt32BE(16), png.bytes.readUInt32BE(20)], ["2pc.png", 2560, 1440]);
  await shot("share-picture");

  await choose(page, "Show", "A picture for each step");
  const { bytes: zip } = await download(page, () => picture.getByRole("button", { name: "Save all" }).click());
  assert.equal(zip.readUInt32LE(0), 0x04034b50, "it is no archive");
  const [name, extra] = [zip.readUInt16LE(26), zip.readUInt16LE(28)];
  assert.equal(zip.subarray(30, 30 + name).toString(), "2pc-0001.svg");
  assert.match(inflateRawSync(zip.subarray(30 + name + extra)).toString(), /^<svg [^]*<\/svg>\n$/);

  await choose(page, "Show", "A film of the run (GIF)");
  const film = await download(page, () => picture.getByRole("button", { name: "Save GIF" }).click());
  assert.deepEqual([film.bytes.subarray(0, 6).toString(), film.bytes.readUInt16LE(6)], ["GIF89a", 1280]);
});

test("the print dialogue gets the picture alone", undrivable("its harness has no print"), async (t) => {
  const { page } = await started(t, "#2pc?until=130ms");
  await page.evaluate(() => (window.print = () => (window.asked = true)));
  const picture = await sharing(page, "Picture");
  await picture.getByRole("button", { name: "Print or PDF" }).click();
  await until(() => page.evaluate(() => window.asked), "the print dialogue");
  await page.emulateMedia({ media: "print" });
  const shown = await page.evaluate(() => [...document.body.children].filter((child) => child.checkVisibility()).map((child) => child.className));
  assert.deepEqual(shown, ["printed"]);
  await page.evaluate(() => window.dispatchEvent(new Event("afterprint")));
  await page.emulateMedia({ media: "screen" });
  assert.equal(await page.locator(".printed").count(), 0);
});
