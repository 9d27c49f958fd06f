// Starts the page: loads the app's script and its WebAssembly, whose addresses the build wrote into the page's head.
// Mounting the app replaces what index.html shows meanwhile; if that fails, the reader is told what happened.
//
// The page in one script (crates/tools/xtask/src/one.rs) ends with a copy of this script.
(async () => {
  if (globalThis.LIGHTCONE_FAILED) return;

  // A lab inside another page is shown by the sandbox.
  const embedded = /[?&]embed/.test(location.search);
  const { keeper } = document.documentElement.dataset;
  if (embedded && keeper?.startsWith("../")) {
    location.replace(`../${location.search}#lab/${location.hash.slice(1)}`);
    return;
  }

  // The element around a frame (web/embed/lightcone.js) hears at once that the page is there.
  if (embedded && parent !== self) parent.postMessage({ lightcone: 1, type: "starting" }, "*");

  // web/early.js has requested the page in one script, whose copy of this script is not deferred.
  if (self.origin === "null" && document.currentScript.defer) return;

  const one = globalThis.LIGHTCONE_PAGE;
  const script = document.getElementById("page-script");

  // The app may have stopped by the time its reader wants this, so it cannot be left to the app.
  document.addEventListener("click", ({ target }) => {
    if (target.id === "reload") location.reload();
  });

  // The labs show their text first (web/labs/first.js).
  await globalThis.LIGHTCONE_TEXT;

  // Asked for before the chunks, which cannot start without it.
  const program = one || Promise.all([import(script.href), fetch(document.getElementById("page-wasm").href)]);

  // Each route but the welcome, and each protocol but the first, is a chunk. Those that the address needs are fetched along
  // with the rest.
  const isLabs = "labs" in document.documentElement.dataset;
  const run = [...(embedded ? ["embed", "time_axis"] : ["sandbox"]), `run_${location.hash.slice(1).split("?")[0]}`];
  const { lab, protocol } = document.getElementById("starting")?.dataset ?? {};
  const asked = isLabs ? ["labs", "time_axis", `run_${protocol}`] : location.hash || parent !== self ? run : [];
  const chunks = one ? [] : script.dataset.chunks?.split(" ").map((names) => names.split("+"));
  const parts = new Set(chunks?.filter(([name]) => asked.includes(name)).flat());
  const files = [...parts].map((name) => script.href.replace(/\.js$/, `-${name}.wasm`));
  if (lab) files.unshift(`${document.documentElement.dataset.course}/${lab}.txt`);
  for (const href of files) {
    document.head.append(Object.assign(document.createElement("link"), { rel: "preload", as: "fetch", crossOrigin: "", href }));
  }

  try {
    if (one) return await one();
    const [{ default: init }, wasm] = await program;
    await init({ module_or_path: wasm });
    dispatchEvent(new Event("lightconestarted"));
  } catch (problem) {
    globalThis.LIGHTCONE_APOLOGISE(problem);
    // A cache may hold a bad copy of the program. Replace it, so that a reload can succeed.
    if (!one) await fetch(document.getElementById("page-wasm").href, { cache: "reload" }).then((file) => file.blob()).catch(() => {});
  }
})();
