// The head of a page in one classic script, which `cargo xtask build` puts together (one.rs). Before this come the program's
// files as PACKED, its style sheet as SHEET and the labs as LABS; after it the program, and web/start.js.

/* global LABS, PACKED, SHEET */

/** @param {string} text Base64 of gzip. */
function unpacked(text) {
  const packed = Uint8Array.from(atob(text), (sign) => sign.charCodeAt(0));
  return new Response(new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip")));
}

/** A file of the program. */
async function bytes(name) {
  return unpacked(PACKED[name]).arrayBuffer();
}

/**
 * Waits until this script has ended. The program asks where the script that it runs in came from, and fails if that has no
 * address: in a frame made of text, and in a file that was opened from memory.
 */
function ended() {
  return new Promise((done) => setTimeout(done));
}

/** Starts the page. A saved file (crates/formats/src/page.rs) has its run with it, and no style sheet beside it. */
async function begin(init) {
  const { run } = document.documentElement.dataset;
  if (run !== undefined) {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(SHEET);
    document.adoptedStyleSheets.push(sheet);
    if (location.hash.length < 2) location.replace(`#${run}`);
  }
  if (document.readyState === "loading") {
    await new Promise((done) => document.addEventListener("DOMContentLoaded", done));
  }
  globalThis.LIGHTCONE_LABS = await unpacked(LABS).json();
  return init({ module_or_path: bytes("main") });
}
