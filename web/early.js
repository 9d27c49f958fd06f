// Runs before the page's other scripts, and before its security policy. Tells the reader why the page cannot start, and
// requests the program where the policy would forbid that. This is ES5, so that old browsers can parse it.
(function () {
  // A test compares these versions with .browserslistrc.
  var BROWSERS = "Chrome 120, Edge 120, Firefox 125, Safari 17.2 or newer";

  /** @type {Window & { LIGHTCONE_PAGE?: unknown, LIGHTCONE_FAILED?: boolean, LIGHTCONE_APOLOGISE?: typeof apologise }} */
  var shared = window;
  shared.LIGHTCONE_APOLOGISE = apologise;

  // Some hosts redirect, and drop the query. The element (web/embed/lightcone.js) repeats it in the frame's name.
  if (parent !== self && !location.search && self.name.indexOf("?embed") === 0) {
    history.replaceState(null, "", self.name + location.hash);
  }

  /**
   * @param {string} text Replaces the line that says "Loading…".
   * @returns {void}
   */
  function fail(text) {
    shared.LIGHTCONE_FAILED = true;
    if (document.readyState === "loading") return document.addEventListener("DOMContentLoaded", fail.bind(null, text));

    var line = document.getElementById("starting-line");
    if (!line) return;
    line.textContent = text;

    // The element around a frame (web/embed/lightcone.js) hides the frame until it has drawn.
    if (/[?&]embed/.test(location.search)) parent.postMessage({ lightcone: 1, type: "error", text: text }, "*");
  }

  /** @param {unknown} problem */
  function apologise(problem) {
    console.error(problem);
    fail("Lightcone could not start. Please reload the page. It needs " + BROWSERS + ".");
  }

  // The screen would stay empty without these two. A browser that lacks only later features may still start.
  if (!("adoptedStyleSheets" in document && CSS.supports("width", "1cqw"))) {
    return fail("This browser is too old for Lightcone, which needs " + BROWSERS + ".");
  }
  if (typeof WebAssembly === "undefined") {
    return fail("Lightcone needs WebAssembly, which this browser lacks or has switched off.");
  }

  // A script that the browser cannot parse cannot report that itself.
  addEventListener("error", function (event) {
    if (event.error instanceof SyntaxError && event.filename.indexOf(location.origin) === 0) apologise(event.error);
  });

  // A page on a disk or in a sandboxed frame may fetch neither modules nor WebAssembly. It gets both from one classic script
  // (crates/tools/xtask/src/one.rs). That request cannot wait for the policy: in such a frame, WebKit's 'self' matches no host.
  if (self.origin === "null" && !shared.LIGHTCONE_PAGE) {
    var program = /** @type {HTMLLinkElement} */ (document.getElementById("page-script"));
    var one = document.createElement("script");
    one.src = program.href.replace(/\.js$/, "-one.js?" + document.documentElement.dataset.build);
    one.onerror = apologise;
    document.head.appendChild(one);
  }
})();
