// A browser that is too old gets a sentence, and the lints refuse what the oldest supported browsers lack.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";

import { ESLint } from "eslint";

import { root } from "./browser.mjs";
import { elsewhere, embedding } from "./elsewhere.mjs";
import { address, open, turnStoryOff } from "./harness.mjs";

turnStoryOff();

const read = (path) => readFileSync(join(root, path), "utf8");
const OLDEST = read(".browserslistrc").match(/^(?!#|iOS).+/gm).join(", ").replaceAll(">= ", "");

/** Ways to make today's browser fail as an old one does. */
const OLD = {
  "lacks adopted style sheets": (context) => context.addInitScript(() => delete Document.prototype.adoptedStyleSheets),
  "cannot parse a script": (context) => context.route("**/start-*.js", (route) => route.fulfill({ contentType: "text/javascript", body: "a |> b" })),
  "cannot compile the program": (context) => context.route("**/*.wasm", (route) => route.fulfill({ contentType: "application/wasm", body: "\0asm\x09\0\0\0" })),
};

for (const [fault, makeOld] of Object.entries(OLD)) {
  test(`a browser that ${fault} is told which browsers work`, async (t) => {
    const site = await elsewhere(t, { "post.html": embedding('<lightcone-diagram lab="raft/election"></lightcone-diagram>') });
    const { page, context, shot } = await open(t, { url: "about:blank", routed: true, expect: [/^exception: $|SyntaxError|CompileError|could not start/] });
    await makeOld(context);

    const places = { sandbox: "#raft?t=1s", lab: "labs/#raft/election/2", frame: "?embed#raft", element: `${site}post.html` };
    for (const [name, url] of Object.entries(places)) {
      await page.goto(new URL(url, await address()).href);
      await page.evaluate(() => globalThis.LIGHTCONE_TEXT);
      await page.getByText(`needs ${OLDEST} or newer`).waitFor();
      await shot(`old-${name}`);
    }
  });
}

test("the manual names the same browsers", () => {
  assert.ok(read("docs/reference/installing.md").includes(`${OLDEST} or newer`));
});

test("the lints find features that those browsers lack", async () => {
  const eslint = new ESLint({ cwd: root, overrideConfigFile: join(import.meta.dirname, "eslint.config.mjs") });
  const planted = [
    ["web/a.css", "a { user-select: none; }", /-webkit-user-select/],
    ["web/a.css", "a { & b { text-decoration: underline dotted; } }", /longhands/],
    ["web/a.css", "a { backdrop-filter: blur(2px); }", /backdrop-filter/],
    ["web/a.css", "a { color: light-dark(red, blue); }", /light-dark/],
    ["web/a.css", "@starting-style { a { opacity: 0; } }", /starting-style/],
    ["web/embed/a.js", "new CSSStyleSheet().replaceSync(`a { user-select: none; }`);", /-webkit-user-select/],
    ["crates/course/lectures/src/a.rs", "<style>\na {{ text-decoration: underline 2px; }}\n</style>", /longhands/],
    ["web/editor/a.mjs", 'export default { textDecoration: "underline wavy" };', /longhands/],
    ["web/embed/a.js", "requestIdleCallback(close);", /Baseline/],
    ["web/a.js", "Promise.withResolvers();", /Baseline/],
    ["web/early.js", "(() => {})();", /Parsing error/],
  ];
  for (const [filePath, text, expected] of planted) {
    const [{ messages }] = await eslint.lintText(text, { filePath });
    assert.match(messages.map(({ message }) => message).join(), expected, text);
  }
});
