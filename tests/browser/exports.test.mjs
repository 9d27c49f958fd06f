// Some of the random runs as they leave for other tools. The tests of `crates/formats` write hundreds of them; where those have
// not run, these say so and are skipped.

/* global mermaid */

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { built, root, undrivable } from "./browser.mjs";
import { open } from "./harness.mjs";

const folder = join(built, "tmp", "exports");
const written = existsSync(folder) ? readdirSync(folder).sort() : [];
/** Every fifth file of a kind. */
const sample = (ending) => {
  const some = written.filter((name) => name.endsWith(ending)).filter((_, place) => place % 5 === 0);
  return some.map((name) => ({ name, text: readFileSync(join(folder, name), "utf8") }));
};
const skip = written.length === 0 && "there are no exports: `cargo test --test formats` writes them";

test("Mermaid's own parser accepts the sequence diagrams", { skip: skip || undrivable("it is the same parser").skip }, async (t) => {
  const { page } = await open(t);
  // The page's own policy would not let it in.
  await page.goto("about:blank");
  await page.addScriptTag({ path: join(root, "tests/browser/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js") });
  const diagrams = sample(".mmd");
  const refused = await page.evaluate(async (diagrams) => {
    const refused = [];
    for (const { name, text } of diagrams) {
      try {
        const { diagramType } = await mermaid.parse(text);
        if (diagramType !== "sequence") refused.push(`${name} is taken for ${diagramType}`);
      } catch (error) {
        refused.push(`${name}: ${error.message}`);
      }
    }
    return refused;
  }, diagrams);
  assert.deepEqual(refused, []);
  assert.ok(diagrams.length >= 40);
  await assert.rejects(page.evaluate(() => mermaid.parse("sequenceDiagram\nA->>")), "it accepts anything");
});

test("pictures of random runs open in the browser", { skip }, async (t) => {
  const { page } = await open(t);
  const some = sample(".svg");
  for (const { name, text } of some) {
    const [width, height] = await page.evaluate(async (text) => {
      const image = new Image();
      image.src = `data:image/svg+xml,${encodeURIComponent(text)}`;
      await image.decode();
      return [image.naturalWidth, image.naturalHeight];
    }, text);
    assert.ok(width > 300 && height > 100, `${name}: ${width} × ${height}`);
  }
  assert.ok(some.length >= 40);
});

for (const [colorScheme, ground] of [["light", [0xfb, 0xfc, 0xfe]], ["dark", [0x10, 0x16, 0x1f]]]) {
  test(`a lab's figure is ${colorScheme} where the browser is`, async (t) => {
    const { page } = await open(t, { url: "figures/raft/election/2.svg", colorScheme, expect: [/favicon/] });
    const fill = (selector) => page.locator(selector).first().evaluate((shape) => getComputedStyle(shape).fill);
    assert.equal(await fill(".ground"), `rgb(${ground.join(", ")})`);
    assert.equal(await fill("text.head-name"), colorScheme === "dark" ? "rgb(232, 238, 245)" : "rgb(20, 32, 46)");
  });
}
