// Builds the page for the npm package. npm runs this when it packs the repository, or installs it from a git URL.

import { spawnSync } from "node:child_process";
import { cpSync, existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../..", import.meta.url));
const dist = join(root, "dist");
/** A page that was built before, to copy instead of building one. */
const built = process.env.LIGHTCONE_DIST;

if (built) {
  cpSync(built, dist, { recursive: true });
} else if (!existsSync(join(dist, "index.html"))) {
  const { error, status } = spawnSync("cargo", ["xtask", "build"], { cwd: root, stdio: "inherit" });
  if (error) {
    console.error("Lightcone is built with Rust, and cargo was not found. Install it from https://rustup.rs, then run this again.");
  }
  process.exitCode = error ? 1 : status;
}

// Only a page with the editor has this file (crates/tools/xtask/src/editor.rs).
if (!process.exitCode && !existsSync(join(dist, "editor-licences.txt"))) {
  console.error("The page was built without its editor of programs. Run `cargo xtask build`, then run this again.");
  process.exitCode = 1;
}
