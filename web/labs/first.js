// Shows what a lab says, and then a figure of its run, before the program has come. The build has made both from the labs
// (`lightcone lab texts` and `lightcone lab figures`). The program takes the place of all this once it runs.
(() => {
  // The keys that this script uses are rows of web/src/state/storage/list.rs, which all sites of a host share.
  /* eslint no-restricted-globals: "off" */

  /** Readers' seeds are below this. The texts have an order of the choices for each (`SEEDS` in texts.rs). */
  const SEEDS = 24;
  /** The text waits this long for its typeface, and then shows in a fallback. */
  const TYPEFACE_MS = 300;

  /** The seed of this reader's order of choices. Without storage it is 0, so that a reload keeps the order. */
  function readerSeed() {
    if (/[?&]embed/.test(location.search)) return 0;
    try {
      localStorage["lightcone.seed"] ??= Math.floor(Math.random() * SEEDS);
      return (localStorage["lightcone.seed"] >>> 0) % SEEDS;
    } catch {
      return 0;
    }
  }
  const seed = readerSeed();
  // The program reads it here.
  document.documentElement.dataset.seed = seed;

  const place = document.getElementById("starting");
  // The build names the labs here, so that nothing is asked for that is not there.
  const labs = document.documentElement.dataset.labs.split(" ");
  // A page on a disk fetches nothing, and a lab from elsewhere is read by the program.
  if (self.origin === "null" || labs.length < 2 || /[?&](embed|lab=)/.test(location.search)) return;

  const element = (tag, more, ...children) => {
    const made = Object.assign(document.createElement(tag), more);
    made.append(...children);
    return made;
  };

  /** The reader's choice in the sandbox, else that of their system. */
  function shade() {
    try {
      const { shade } = JSON.parse(localStorage.getItem("lightcone.habits")) ?? {};
      if (shade === "Light" || shade === "Dark") return shade.toLowerCase();
    } catch {
      // The browser keeps nothing.
    }
    return matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
  }

  async function read(path) {
    const response = await fetch(`text/${path}.html`);
    if (!response.ok) throw new Error(path);
    return new DOMParser().parseFromString(await response.text(), "text/html");
  }

  /** Installs the program's typeface ahead of the program, so that the lines keep their breaks when it takes over. */
  async function loadTypeface() {
    const response = await fetch("text/typeface.json");
    for (const { family, woff2, ...descriptors } of await response.json()) {
      document.fonts.add(new FontFace(family, new Uint8Array(woff2), descriptors));
    }
  }
  /** @type {Promise<void> | undefined} */
  let typeface;

  /** What says that the program is coming, or why it did not: early.js writes into it. */
  const line = () => document.getElementById("starting-line");

  function list(text) {
    const areas = { Lightcone: "../?welcome", Learn: "#", Teach: "#lectures", Sandbox: "../#raft", Manual: "#manual" };
    const links = Object.entries(areas).map(([textContent, href]) => element("a", { href, textContent }));
    links[0].className = "site-brand";
    const top = element("header", { className: "site-bar" }, element("nav", { className: "site-links", ariaLabel: "Site" }, ...links));
    const chapters = [...text.body.children];
    const buttons = chapters.map((chapter, place) => {
      const name = element("strong", { textContent: chapter.querySelector("h2").textContent });
      const size = element("span", { className: "small", textContent: `${chapter.querySelectorAll("li").length} labs` });
      return element("button", { type: "button", onclick: () => choose(place) }, name, size);
    });
    function choose(chosen) {
      chapters.forEach((chapter, place) => {
        chapter.hidden = place !== chosen;
        buttons[place].ariaCurrent = place === chosen ? "true" : null;
      });
    }
    choose(0);
    const entries = element("ol", {}, ...buttons.map((button) => element("li", {}, button)));
    const contents = element("nav", { className: "contents", ariaLabel: "Chapters" }, entries);
    const main = element("main", { className: "home-main" }, element("h1", { textContent: "Labs" }), line(), contents, ...chapters);
    return element("div", { className: "home" }, top, main);
  }

  /** @param {HTMLElement} list the choices of a question */
  function shuffle(list) {
    const order = list.dataset.orders.split(" ")[seed].split(",");
    list.replaceChildren(...order.map((place) => list.children[place]));
    list.querySelectorAll(".choice-number").forEach((number, place) => (number.textContent = place + 1));
  }

  function lab(text, id, step) {
    const steps = [...text.querySelectorAll("[data-step]")];
    const shown = steps[Math.min(Math.max(step, 1), steps.length) - 1];
    shown.querySelectorAll("[data-orders]").forEach(shuffle);
    const src = `../figures/${id}/${shown.dataset.step}.svg`;
    const figure = element("img", { className: "stage-figure", src, alt: "The run of this step, as a diagram" });
    return element("main", { className: "lab" }, shown, element("section", { className: "stage-frame" }, figure, line()));
  }

  async function show() {
    const asked = location.hash.replace(/^#\/?/, "");
    const [, id, step] = /^([a-z0-9-]+\/[a-z0-9-]+)(?:\/(\d+))?$/.exec(asked) ?? [];
    // The program explains addresses that name no lab.
    if (asked && !labs.includes(id)) return;
    typeface ??= loadTypeface().catch(() => {});
    const text = await read(id ?? "course");
    await Promise.race([typeface, new Promise((done) => setTimeout(done, TYPEFACE_MS))]);
    // The program may have come meanwhile, or the reader have gone on.
    if (!place.isConnected || location.hash.replace(/^#\/?/, "") !== asked) return;
    if (!globalThis.LIGHTCONE_FAILED) line().textContent = "The simulator is on its way…";
    // start.js fetches this lab's file and protocol along with the program.
    if (id) Object.assign(place.dataset, { lab: id, protocol: text.querySelector("[data-protocol]")?.dataset.protocol });
    const page = id ? lab(text, id, Number(step ?? 1)) : list(text);
    place.className = `labs ${shade()}`;
    place.replaceChildren(page);
  }

  addEventListener("hashchange", () => {
    if (place.isConnected) show().catch(() => {});
  });
  const shown = show().catch(() => {});
  // The program is large, and would slow the text down. Who has it already, or waits too long for the text, need not wait.
  const patience = new Promise((done) => setTimeout(done, 3_000));
  globalThis.LIGHTCONE_TEXT = navigator.serviceWorker?.controller ? undefined : Promise.race([shown, patience]);
})();
