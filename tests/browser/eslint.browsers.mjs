// ESLint's checks of styles and scripts against the browsers in .browserslistrc.

import css from "@eslint/css";
import browserslist from "browserslist";
import baseline from "eslint-plugin-baseline-js";

const browsers = browserslist(undefined, { path: import.meta.dirname });

/** The latest year whose features all our browsers have. The rules take such a Baseline year instead of versions. */
function baselineYear() {
  for (let year = 2020; ; year += 1) {
    const able = browserslist(`baseline ${year + 1}`);
    if (browsers.some((browser) => !able.includes(browser))) return year;
  }
}

/** Features that some of our browsers lack, wholly or in part. The page works without them. */
const OPTIONAL = {
  allowAtRules: ["page"],
  allowSelectors: ["fullscreen", "marker", "selection"],
  allowPropertyValues: { "font-family": ["ui-monospace"] },
  // All our browsers have this one in grids.
  allowFunctions: ["fit-content"],
  allowProperties: [
    "accent-color", "box-decoration-break", "position-try-fallbacks", "resize",
    "overflow-anchor", "overscroll-behavior", "overscroll-behavior-y", "scrollbar-color", "scrollbar-width",
    // All our browsers have this one in SVG.
    "paint-order",
    // SAFARI demands its prefix.
    "user-select",
  ],
};

/** Faults in Safari that Baseline does not cover. */
const SAFARI = [
  {
    selector: 'Declaration[property="user-select"]:not(Declaration[property="-webkit-user-select"] + Declaration)',
    message: "Safari needs -webkit-user-select before this.",
  },
  {
    selector: 'Declaration[property="text-decoration"][value.children.length>1], Property[key.name="textDecoration"][value.value=/ /]',
    message: "Safari ignores a text-decoration with several values. Use the longhands for style, colour and thickness.",
  },
];

/** The text of a `<style>` element that begins a line, or of a constructed style sheet. */
const EMBEDDED = /(?<=^ *<style>|\\n<style>|replaceSync\(`)[^]*?(?=<\/style>|`\))/gm;

/** @type {import("eslint").Linter.Processor} Lints the style sheets inside a file, at their own line numbers. */
const embeddedStyles = {
  preprocess(source, path) {
    const sheets = Array.from(source.matchAll(EMBEDDED), ({ 0: sheet, index }) => {
      const unescaped = path.endsWith(".rs") ? sheet.replace(/([{}])\1|\\$/gm, "$1") : sheet;
      return { filename: "sheet.css", text: source.slice(0, index).replace(/./g, "") + unescaped };
    });
    return path.endsWith(".js") ? [source, ...sheets] : sheets;
  },
  postprocess: (messages) => messages.flat(),
};

export default [
  {
    files: ["**/*.css"],
    language: "css/css",
    plugins: { css },
    rules: {
      "css/use-baseline": ["error", { available: baselineYear(), ...OPTIONAL }],
      "no-restricted-syntax": ["error", ...SAFARI],
    },
  },
  {
    files: ["web/**/*.{js,mjs}", "crates/tools/xtask/**/*.js"],
    ignores: ["web/editor/build.mjs"],
    languageOptions: { ecmaVersion: baselineYear() },
    plugins: { baseline },
    rules: {
      "baseline/use-baseline": ["error", { available: baselineYear(), includeWebApis: { preset: "auto" }, includeJsBuiltins: { preset: "auto" } }],
      "no-restricted-syntax": ["error", ...SAFARI],
    },
  },
  { files: ["web/early.js"], languageOptions: { ecmaVersion: 5 } },
  { files: ["web/embed/*.{js,html}", "crates/{cli,course/exercises,course/lectures}/src/**/*.rs"], processor: embeddedStyles },
];
