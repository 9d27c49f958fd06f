// How the JavaScript of this project is checked: by ESLint's recommended rules. `cargo xtask test eslint` runs it.

import js from "@eslint/js";
import globals from "globals";

import oldestBrowsers from "./eslint.browsers.mjs";

const STORAGES = ["localStorage", "sessionStorage", "indexedDB"];

export default [
  { ignores: ["target/", "dist/", "tests/inputs/"] },
  { files: ["**/*.{js,mjs,cjs}"], ...js.configs.recommended },
  { linterOptions: { reportUnusedDisableDirectives: "error" } },
  // What is taken out of an object may be meant to be missing from the rest.
  { files: ["**/*.{js,mjs,cjs}"], rules: { "no-unused-vars": ["error", { ignoreRestSiblings: true }] } },
  // The page's own scripts.
  { files: ["web/**"], languageOptions: { sourceType: "script", globals: globals.browser } },
  // web/src/state/storage owns the browser's storage.
  {
    files: ["web/**/*.{js,mjs}"],
    rules: {
      "no-restricted-globals": ["error", ...STORAGES],
      "no-restricted-properties": ["error", ...STORAGES.map((property) => ({ property })), { object: "document", property: "cookie" }],
    },
  },
  { files: ["web/sw.js"], languageOptions: { globals: globals.serviceworker } },
  { files: ["web/editor/**"], languageOptions: { sourceType: "module" } },
  // Parts of scripts: what one defines, another uses.
  { files: ["crates/tools/xtask/**"], languageOptions: { globals: globals.browser }, rules: { "no-unused-vars": "off" } },
  // Protocols in JavaScript. The type checker knows their API, and an exercise's start names what its solution will use.
  { files: ["crates/*/*/programs/**"], rules: { "no-undef": "off", "no-unused-vars": "off" } },
  // The command of the npm package.
  { files: ["packages/**"], languageOptions: { globals: globals.node } },
  // Tests run in node, and hand functions to the page.
  { files: ["tests/**"], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
  ...oldestBrowsers,
];
