// Every package credits the fonts and libraries in Lightcone.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { empty, PROGRAM, unpack } from "./installing.mjs";

/** Each package, and its folder with the licences. */
const PACKAGES = [
  ["the program's archive", PROGRAM, "."],
  ["the page's archive", /^lightcone-page-/, "."],
  ["the npm package", /\.tgz$/, "dist"],
  ["the extension of Quarto", /^lightcone-quarto-/, "_extensions/lightcone"],
];

/** Words in a section's title, and words in its text. */
const CREDITS = [
  ["Lightcone: MIT", "Permission is hereby granted"],
  ["Lightcone Sans", "The Inter Project Authors"],
  ["DejaVu Sans", "Bitstream, Inc."],
  ["DejaVu Sans", "Tavmjong Bah"],
  ["tiny-skia v", "Google Inc."], // an indirect dependency
  ["wasm-bindgen v", "Alex Crichton"], // only in the page
  ["windows-sys v", "Microsoft Corporation"], // only on Windows
  ["regex-syntax v", "UNICODE, INC."], // a licence below src
  ["yew v", "MIT licence"], // no licence file
];

for (const [name, pattern, inner] of PACKAGES) {
  test(`${name} has the licences of the fonts, the crates and the editor`, (t) => {
    const folder = empty(t);
    unpack(pattern, folder);
    const read = (file) => readFileSync(join(folder, inner, file), "utf8");

    const sections = read("licences.txt").split("\n== ").map((section) => section.split(" ==\n"));
    for (const [owner, words] of CREDITS) {
      assert.ok(sections.some(([title, text]) => title.includes(owner) && text.includes(words)), owner);
    }
    assert.ok(!sections.some(([title]) => title.includes("jsonschema")), "only tests use this crate");

    assert.match(read("editor-licences.txt"), /@codemirror\/view/);
    if (pattern === PROGRAM && process.platform === "linux") assert.match(read("LICENSE-GLIBC"), /LESSER GENERAL PUBLIC/);
  });
}
