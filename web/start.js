// Starts the page: loads the app's script and its WebAssembly, whose addresses the build wrote into the page's head.
// Mounting the app replaces what index.html shows meanwhile; if that fails, the reader is told what happened. Once there
// is nothing more to do, the page is kept for times without a network.
//
// A page on a disk, or in a frame that is sandboxed, has an origin of its own and may fetch neither modules nor WebAssembly.
// It is given both by one classic script (crates/xtask/src/one.rs), which ends with this one.
(async () => {
  // A lab inside another page is shown by the sandbox.
  const embedded = /[?&]embed/.test(location.search);
  const { keeper } = document.documentElement.dataset;
  if (embedded && keeper?.startsWith("../")) {
    location.replace(`../${location.search}#lab/${location.hash.slice(1)}`);
    return;
  }

  // The element around a frame (web/embed/lightcone.js) hears at once that the page is there.
  if (embedded && parent !== self) parent.postMessage({ lightcone: 1, type: "starting" }, "*");

  const one = globalThis.LIGHTCONE_PAGE;
  const script = document.getElementById("page-script");
  if (!one && self.origin === "null") {
    const src = script.href.replace(/\.js$/, `-one.js?${document.documentElement.dataset.build}`);
    document.head.append(Object.assign(document.createElement("script"), { src, onerror: apologise }));
    return;
  }

  // The app may have stopped by the time its reader wants this, so it cannot be left to the app.
  document.addEventListener("click", ({ target }) => {
    if (target.id === "reload") location.reload();
  });

  // The labs show their text first (web/labs/first.js).
  await globalThis.LIGHTCONE_TEXT;

  // Asked for before the chunks, which cannot start without it.
  const program = one || Promise.all([import(script.href), fetch(document.getElementById("page-wasm").href)]);

  // The labs, the welcome and each protocol but the first are chunks. The one that the address needs is fetched along with
  // the rest.
  const isLabs = "labs" in document.documentElement.dataset;
  const run = location.hash || parent !== self ? `run_${location.hash.slice(1).split("?")[0]}` : "welcome";
  const asked = isLabs ? "labs" : run;
  const chunks = one ? [] : script.dataset.chunks?.split(" ").map((names) => names.split("+"));
  for (const name of chunks?.find(([name]) => name === asked) ?? []) {
    const href = script.href.replace(/\.js$/, `-${name}.wasm`);
    document.head.append(Object.assign(document.createElement("link"), { rel: "preload", as: "fetch", crossOrigin: "", href }));
  }

  try {
    if (one) return await one();
    const [{ default: init }, wasm] = await program;
    await init({ module_or_path: wasm });
    // A run that plays may leave a slow machine no moment without work.
    if (!embedded) (globalThis.requestIdleCallback ?? setTimeout)(keep, { timeout: 5_000 });
  } catch (problem) {
    apologise(problem);
  }

  function apologise(problem) {
    console.error(problem);
    const line = document.getElementById("starting-line");
    if (line) {
      line.classList.add("sorry");
      line.textContent =
        typeof WebAssembly === "undefined"
          ? "Lightcone needs WebAssembly, which this browser lacks or has switched off."
          : "Lightcone could not start. Please reload the page; if that does not help, a newer browser may.";
    }
  }

  // Has web/sw.js keep the page. Not every browser and host allows it, and nothing else depends on it.
  async function keep() {
    try {
      const { serviceWorker } = navigator;
      const workers = await serviceWorker.register(keeper);
      await serviceWorker.ready;
      for (const worker of [workers.active, workers.waiting, workers.installing]) worker?.postMessage("started");
    } catch {
      // The page works without it.
    }
  }
})();
