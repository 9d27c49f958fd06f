// Bundles the editor into one classic script. `cargo xtask build` runs this, in this folder:
//
//     node build.mjs SCRIPT LICENCES

import { readFileSync, writeFileSync } from "node:fs";
import { argv } from "node:process";

import { build } from "esbuild";

const [scriptPath, licencesPath] = argv.slice(2);

const api = readFileSync("../../crates/inputs/javascript/programs/api.d.ts", "utf8");
const declarations = [...api.matchAll(/^declare (?:const|function) ((\w+).*?);?$/gm)];

const { outputFiles, metafile } = await build({
  // A saved page holds this script, too. With `require`, CodeMirror is evaluated only when a program is opened.
  stdin: { contents: 'globalThis.LIGHTCONE_EDITOR = (host, help) => require("./editor.mjs").mount(host, help);', resolveDir: "." },
  define: { DECLARATIONS: JSON.stringify(declarations.map(([, signature, name]) => ({ name, signature }))) },
  bundle: true,
  minify: true,
  target: "es2022",
  metafile: true,
  write: false,
});

/** @type {Map<string, Set<string>>} The bundled packages, by the text of their licence. */
const licences = new Map();
for (const path of Object.keys(metafile.inputs).sort()) {
  const found = path.match(/^.*node_modules\/((?:@[^/]+\/)?[^/]+)/);
  if (!found) continue;

  const [folder, name] = found;
  const text = readFileSync(`${folder}/LICENSE`, "utf8").trim();
  licences.set(text, (licences.get(text) ?? new Set()).add(name));
}
const sections = [...licences].map(([text, names]) => `== ${[...names].join(", ")} ==\n\n${text}\n`);
const credits = ["Lightcone's editor of programs contains these libraries.\n", ...sections].join("\n");

writeFileSync(licencesPath, credits);
writeFileSync(scriptPath, `/*! ${credits}*/\n${outputFiles[0].text}`);
