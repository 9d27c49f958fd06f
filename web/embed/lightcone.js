// <lightcone-diagram>: a run of Lightcone on any page, as a figure at first and live once it is in sight. It is one classic
// script, which uses nothing and shares no global with the page around it. `docs/embedding.md` tells what can be written.
// The same text is a module as well (`lightcone.mjs`, written by crates/xtask/src/hosts.rs).
//
// What is live stands in a frame, which is asked for absolute steps (`docs/frames.md`, "Messages"): so it shows the same
// however one came there. Until it has drawn, and on paper always, a figure stands in its place. Labs have figures as files.
// The figure of a run comes from its frame, or from a temporary frame while the diagram is not live.

(() => {
  const NAME = "lightcone-diagram";
  // Where a page is drawn on a server there are no elements.
  if (!globalThis.customElements || customElements.get(NAME)) return;

  /** The version of the messages. */
  const VERSION = 1;
  /** Addresses that a page can have; `javascript:` is refused. */
  const PAGES = /^(https?|file):\/\//i;
  /** A run that was saved as HTML: its file, and perhaps another run that it is to open. */
  const FILE = /^[^?#]+\.html?(?=#|$)/i;
  /** The name of a diagram that has no `title`. */
  const UNTITLED = "Diagram of a distributed system";
  const SCRIPT = document.currentScript?.src;
  /** The folder of the page: the one around this script's. Text within a page, or in a `data:` address, has none. */
  let home = PAGES.test(SCRIPT ?? "") ? new URL("..", SCRIPT).href : undefined;
  /** How far below or above what is in sight a diagram begins to be fetched. */
  const AHEAD = "400px";
  /** How often one that is hidden looks whether it still is, in ms. */
  const OFTEN = 200;
  /** So long, in ms, after a frame has loaded, it may take to give a sign. */
  const PATIENCE = 8_000;
  /** The same for a file, which waits for no network. */
  const FILE_PATIENCE = 1_000;
  /** So long, in ms, a diagram stands still before its picture is taken. */
  const REST = 500;
  /** How long a run that is not live waits before it asks for a snapshot, in ms. */
  const SNAPSHOT_DELAY = 1_500;
  /** How long a temporary frame may take to send its picture, in ms. */
  const SNAPSHOT_TIMEOUT = 20_000;
  /** So long, in ms, a page takes at most to fade from light to dark. */
  const FADE = 600;
  // The same by the names of today and those of before 2024.
  const SEEN = { opacityProperty: true, visibilityProperty: true, checkOpacity: true, checkVisibilityCSS: true };

  // Sheets that a script makes are allowed where a page's policy forbids styles within it.
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`
    :host { display: block; position: relative; box-sizing: border-box; max-width: 100%; break-inside: avoid; }
    :host([hidden]) { display: none; }
    /* The end of this transition tells that the page's colours have changed. */
    .room { transition: color 1ms; }
    .room { position: relative; width: 100%; height: 100%; aspect-ratio: 16 / 9; overflow: hidden; }
    .figure, iframe { position: absolute; inset: 0; width: 100%; height: 100%; border: 0; }
    .figure { display: flex; align-items: center; justify-content: center; }
    .figure > img, ::slotted(img), ::slotted(svg), ::slotted(picture) {
      width: 100%; height: 100%; max-width: 100%; max-height: 100%; margin: 0; border: 0; object-fit: contain;
    }
    .figure > [hidden] { display: none; }
    .missing {
      position: absolute; inset: auto 0 0; margin: 0; padding: 0.4em 0.7em; overflow-wrap: anywhere;
      font: 16px/1.4 system-ui, sans-serif; background: #8f1d1d; color: #fff;
    }
    .missing:empty { display: none; }
    .room:not(.drawn, .live):has(> iframe + .missing:empty)::before {
      content: "Loading…"; position: absolute; inset: 0; display: grid; place-items: center; opacity: 0.6;
    }
    iframe { opacity: 0; pointer-events: none; }
    .live > iframe { opacity: 1; pointer-events: auto; }
    .live > .figure { visibility: hidden; }
    .link { display: none; position: absolute; inset: 0; padding: 1em; border: 1px solid; color: inherit; }
    .link { font: 16px/1.4 system-ui, sans-serif; white-space: pre-line; overflow-wrap: anywhere; text-decoration: none; }
    @media print {
      iframe, .room::before { display: none !important; }
      .drawn > .figure { visibility: visible; }
      .room:not(.drawn) > .figure { visibility: hidden; }
      .room:not(.drawn) > .link { display: block; }
    }
  `);

  /** What browsers still call keys by number, for pages that look at nothing else. */
  const NUMBERS = {
    Backspace: 8, Tab: 9, Enter: 13, Escape: 27, " ": 32, PageUp: 33, PageDown: 34, End: 35, Home: 36,
    ArrowLeft: 37, ArrowUp: 38, ArrowRight: 39, ArrowDown: 40, Delete: 46, ".": 190, "/": 191, "?": 191,
  };
  const numberOf = (key) => {
    const functionKey = /^F(\d\d?)$/.exec(key);
    if (functionKey) return 111 + Number(functionKey[1]);
    return NUMBERS[key] ?? (/^[a-z0-9]$/i.test(key) ? key.toUpperCase().charCodeAt(0) : 0);
  };

  /** A whole address that ends with a slash. */
  const folder = (address) => new URL(address.replace(/\/?$/, "/"), document.baseURI).href;

  /** How long the frame at an address may take to give a sign after it has loaded, in ms. */
  const patience = (address) => (address.startsWith("file:") ? FILE_PATIENCE : PATIENCE);

  const isCount = (number) => Number.isSafeInteger(number) && number > 0;
  /** A step as it is written in an attribute; what is none is the first. */
  const read = (text) => (isCount(Number(text)) ? Number(text) : 1);
  /** The step to which a link to a lab leads, if it names one: `…/labs/#raft/election/3`. */
  const stepOf = (src) => /(?:^|#)(?:lab\/)?[\w-]+\/[\w-]+\/(\d+)$/.exec(src ?? "")?.[1];

  /** How light a colour is, from 0 to 1, and how opaque, in the forms in which browsers tell what was computed. */
  function shade(colour) {
    const [, form, numbers] = /^([a-z]+)\((?:[a-z][\w-]* )?(.*)\)$/.exec(colour) ?? [];
    if (!form) return [0, 0];
    const [first, second, third, opacity = 1] = numbers.match(/[^\s,/]+/g).map((number) => Number.parseFloat(number) || 0);
    if (form.startsWith("ok")) return [first, opacity];
    if (form.startsWith("l")) return [first / 100, opacity];
    // Weights of ITU-R BT.601.
    const light = first * 0.299 + second * 0.587 + third * 0.114;
    return [form === "color" ? light : light / 255, opacity];
  }

  /** The colour between all those that a ground names by numbers. What is below them, from 0 to 255, shows through. */
  function between(ground, below) {
    const colours = (ground.match(/rgba?\([^)]*\)|#[\da-f]{3,6}\b/gi) ?? []).map((colour) => {
      const digits = colour.length > 4 ? /[\da-f]{2}/gi : /[\da-f]/gi;
      const [red, green, blue, opacity = 1] = colour.startsWith("#")
        ? colour.match(digits).map((digit) => Number.parseInt(digit.padStart(2, digit), 16))
        : colour.match(/[\d.]+/g).map(Number);
      return [red, green, blue].map((part) => part * opacity + below * (1 - opacity));
    });
    if (colours.length === 0) return undefined;
    const sums = colours.reduce((sum, colour) => sum.map((part, place) => part + colour[place]));
    return `rgb(${sums.map((sum) => Math.round(sum / colours.length)).join(", ")})`;
  }

  /** What reveal.js draws beside a slide, as the ground of it. */
  const SLIDE_GROUND = ["", "-color", "-gradient", "-image", "-video", "-iframe"].map((kind) => `data-background${kind}`);

  /** The end of the queue of snapshots. They take turns, so that a page has at most one temporary frame. */
  let snapshots = Promise.resolve();

  /** Loads an address in a temporary frame. Resolves to the SVG of a step, or to nothing if that fails or is aborted. */
  function snapshot(parent, address, step, signal) {
    const frame = Object.assign(document.createElement("iframe"), { src: address, inert: true });
    const listening = new AbortController();
    const ask = (message) => frame.contentWindow.postMessage({ lightcone: VERSION, id: 1, ...message }, "*");
    let timeout;
    let silence;
    let hasAnswered = false;
    return new Promise((resolve) => {
      const fail = () => resolve();
      const hear = ({ source, data }) => {
        if (source !== frame.contentWindow || data?.lightcone !== VERSION) return;
        hasAnswered = true;
        if (data.type === "ready") ask(data.step === step ? { type: "figure" } : { type: "goto", step });
        else if (data.type === "stepchanged" && data.id) ask({ type: "figure" });
        else if (data.type === "figure") resolve(data.svg);
        else if (data.type === "error") fail();
      };
      addEventListener("message", hear, { signal: listening.signal });
      signal.addEventListener("abort", fail);
      frame.addEventListener("load", () => (silence = setTimeout(() => hasAnswered || fail(), patience(address))));
      timeout = setTimeout(fail, SNAPSHOT_TIMEOUT);
      parent.append(frame);
    }).finally(() => {
      [timeout, silence].forEach(clearTimeout);
      listening.abort();
      frame.remove();
    });
  }

  class Diagram extends HTMLElement {
    static observedAttributes = ["lab", "src", "step", "view", "theme", "keys", "title", "base", "still"];

    #room = document.createElement("div");
    #own = document.createElement("slot");
    #figure = document.createElement("img");
    /** A picture of a run, and the step that it shows. Labs have figures of their own. */
    #picture;
    #picturing;
    /** The latest request for a snapshot: its step, and the controller that aborts it. */
    #snapshot;
    /** The title and the address, for paper, if there is no figure. */
    #link = document.createElement("a");
    /** The address of a figure that did not come. */
    #lost;
    /** What keeps it from being live, in a sentence. */
    #missing = document.createElement("p");
    #frame = null;
    /** Whether the frame has drawn its first picture. */
    #isLive = false;
    #step = 1;
    /** The step that the author's own figure shows: that at which the diagram stood when it came into the page. */
    #first;
    #steps;
    /** The number of the last request, and of the last for a step: what answers an earlier one of these is out of date. */
    #asked = 0;
    #wanted = 0;
    /** What was asked for before there was anybody to ask. */
    #waiting = [];
    #whenReady = [];
    #isNear = false;
    #later;
    #silence;
    /** Whether the frame has given a sign: the page is there, and may take long to start. */
    #hasAnswered = false;
    #sight = new IntersectionObserver((seen) => this.#near(seen.at(-1).isIntersecting), { rootMargin: AHEAD });
    #hear = (event) => this.#heard(event);
    #refused = ({ effectiveDirective, blockedURI }) => {
      const { origin } = new URL(this.#frame.src);
      if (effectiveDirective !== "frame-src" || !blockedURI.startsWith(origin)) return;
      this.#miss(`The security policy of this page forbids the diagram. Add to it: frame-src ${origin}`);
    };
    /** The ground that was told last, and what may change it: a page's reader often chooses between light and dark. */
    #shown;
    #fading;
    #system = matchMedia("(prefers-color-scheme: dark)");
    #turns = new MutationObserver(() => this.#turned());
    #turn = () => this.#turned();

    constructor() {
      super();
      const root = this.attachShadow({ mode: "open" });
      root.adoptedStyleSheets = [sheet];
      // There is no slot `fallback`: such content shows only until the element is defined.
      const figure = document.createElement("div");
      figure.className = "figure";
      figure.append(this.#own, this.#figure);
      this.#room.className = "room";
      this.#missing.className = "missing";
      this.#missing.setAttribute("role", "alert");
      this.#link.className = "link";
      this.#room.append(figure, this.#link, this.#missing);
      this.#own.addEventListener("slotchange", () => this.#draw());
      this.#figure.addEventListener("error", () => {
        this.#lost = this.#figure.getAttribute("src");
        this.#draw();
      });
      this.#room.addEventListener("transitionend", this.#turn);
      root.append(this.#room);
    }

    /** The address of the page for all diagrams that have no `base`. A bundled script cannot know it. */
    static get base() {
      return home;
    }

    static set base(address) {
      home = folder(address);
      for (const diagram of document.querySelectorAll(`${NAME}:not([base])`)) {
        diagram.#stop();
        diagram.#watch();
        diagram.#draw();
      }
    }

    /** The step that it shows, from 1. */
    get step() {
      return this.#step;
    }

    set step(step) {
      this.goto(step);
    }

    /** Goes to a step, from 1. */
    goto(step) {
      if (!isCount(Number(step))) throw new RangeError(`steps are counted from 1: ${step} is not a step`);
      this.#step = Number(step);
      this.#draw();
      if (this.#isLive) this.#ask({ type: "goto", step: this.#step });
    }

    next() {
      if (this.#isLive) this.#ask({ type: "next" });
      else this.goto(this.#step + 1);
    }

    previous() {
      if (this.#isLive) this.#ask({ type: "previous" });
      else this.goto(Math.max(1, this.#step - 1));
    }

    play() {
      this.start();
      this.#ask({ type: "play" });
    }

    pause() {
      this.#ask({ type: "pause" });
    }

    /** Shows another run or lab: a link to it, or what stands behind the link's `#`. */
    load(src) {
      for (const name of ["lab", "step"]) this.removeAttribute(name);
      this.#step = read(stepOf(src));
      this.setAttribute("src", src);
      this.#renew();
      this.#draw();
    }

    /** Makes it live now, rather than when it comes into sight; the promise is kept when it has drawn. */
    start() {
      const ready = new Promise((resolve) => (this.#isLive ? resolve() : this.#whenReady.push(resolve)));
      if (this.#frame || !this.isConnected || this.#isStill()) return ready;
      const { address, problem } = this.#source();
      if (problem) {
        this.#miss(problem);
        return ready;
      }
      this.#sight.disconnect();
      this.#cancelSnapshot();
      // A frame whose address changes would add to the history of the page around it, so that each address has its own.
      this.#frame = document.createElement("iframe");
      this.#frame.src = address;
      // A file has no origin that could be allowed by name.
      this.#frame.allow = `fullscreen${address.startsWith("file:") ? " *" : ""}; clipboard-write`;
      this.#frame.title = this.title || UNTITLED;
      this.#shown = JSON.stringify(this.#ground());
      this.#frame.style.colorScheme = this.#scheme(true);
      this.#frame.addEventListener("load", ({ target }) => {
        // A file or a server that is not there gives no error, but a page of the browser's.
        if (this.#hasAnswered || target !== this.#frame) return;
        clearTimeout(this.#silence);
        this.#silence = setTimeout(() => this.#miss(`Nothing answers at ${address.replace(/[?#].*$/s, "")}`), patience(address));
      });
      this.#missing.before(this.#frame);
      addEventListener("message", this.#hear);
      document.addEventListener("securitypolicyviolation", this.#refused);
      return ready;
    }

    /**
     * Makes it live when it is seen. Slides often lie over one another, and to an observer those that are not shown are as
     * near as the one that is.
     */
    #near(isNear) {
      clearTimeout(this.#later);
      this.#isNear = isNear;
      if (!isNear || this.#frame || this.#isStill()) return;
      if (this.checkVisibility?.(SEEN) ?? true) this.start();
      else this.#later = setTimeout(() => this.#near(this.#isNear), OFTEN);
    }

    /** Whether it is to remain a figure, and has one of its step. A picture of a run comes too late to count. */
    #isStill() {
      return this.hasAttribute("still") && this.#room.classList.contains("drawn") && !this.#figure.matches("[src^='data:']:not([hidden])");
    }

    connectedCallback() {
      this.#first ??= this.#step;
      this.#draw();
      this.#watch();
      for (let around = this.parentElement; around; around = around.parentElement) {
        this.#turns.observe(around, { attributes: true });
      }
      this.#system.addEventListener("change", this.#turn);
    }

    disconnectedCallback() {
      this.#turns.disconnect();
      this.#system.removeEventListener("change", this.#turn);
      clearTimeout(this.#fading);
      this.#stop();
      this.#near(false);
      this.#sight.disconnect();
    }

    attributeChangedCallback(name, before, now) {
      if (before === now) return;
      if (name === "step") {
        if (read(now) !== this.#step) this.goto(read(now));
      } else if (name === "src" && !this.hasAttribute("step") && stepOf(now)) {
        this.#step = read(stepOf(now));
        if (this.#first !== undefined) this.#renew();
      } else if (name === "theme") {
        this.#shade();
      } else if (name === "keys" && this.#frame) {
        this.#ask({ type: "keys", use: now ?? "usual" });
      } else if (name === "title") {
        if (this.#frame && now) this.#frame.title = now;
      } else if (name === "still") {
        if (this.#isStill()) this.#stop();
        this.#watch();
      } else if (this.#first !== undefined) {
        this.#renew();
      }
      this.#draw();
    }

    /** Another run, or another look at it: it begins anew. */
    #renew() {
      // The author's figure is of another one.
      this.#first = 0;
      this.#stop();
      this.#watch();
    }

    /** Waits until it is seen. That is told later, when other attributes may have changed as well. */
    #watch() {
      this.#isNear = false;
      this.#sight.unobserve(this);
      this.#sight.observe(this);
    }

    /** Takes the frame away: the figure is there again. */
    #stop() {
      removeEventListener("message", this.#hear);
      document.removeEventListener("securitypolicyviolation", this.#refused);
      this.#miss("");
      this.#hasAnswered = false;
      this.#frame?.remove();
      this.#frame = null;
      this.#isLive = false;
      this.#steps = undefined;
      this.#picture = undefined;
      this.#cancelSnapshot();
      this.#room.classList.remove("live");
    }

    /** Says what is missing, in its place. The figure stays. */
    #miss(text) {
      clearTimeout(this.#silence);
      if (text === this.#missing.textContent) return;
      this.#missing.textContent = text;
      if (text) console.error(`${NAME}: ${text}`);
    }

    /** The folder of the page. */
    #home() {
      const base = this.getAttribute("base");
      return base ? folder(base) : home;
    }

    /** The `address` for a frame and the `link` to the whole page, or the `problem` with the attributes. */
    #source() {
      const lab = this.getAttribute("lab");
      const written = this.getAttribute("src") ?? "";
      const [file] = FILE.exec(written) ?? [];
      // A saved file lies beside this page, or where its path leads from here.
      const src = file ? new URL(file, document.baseURI).href + written.slice(file.length) : written;
      // A whole address says where its page is; anything else stands behind a `#`, and may have one itself.
      const page = PAGES.test(src) ? src.replace(/#.*$/s, "") : "";
      const home = page && !lab ? page.replace(/[?].*$/s, "") : this.#home();
      const shown = lab ? `lab/${lab}/${this.#step}` : src.slice(page.length).replace(/^#/, "");
      if (!shown && !file) return { problem: "This diagram needs a `lab` or a `src`." };
      if (/^data:/i.test(written)) {
        return { problem: "The file of this run has become part of the page. Add `data-external=\"1\"` so that Pandoc does not embed it." };
      }
      if (!PAGES.test(home ?? "")) return { problem: "This diagram needs a `base`: the address or folder of Lightcone's page." };
      const asked = { view: this.getAttribute("view"), ...this.#ground(), keys: this.getAttribute("keys") };
      const query = Object.entries(asked).filter(([, value]) => value);
      const words = query.map(([name, value]) => `&${name}=${encodeURIComponent(value)}`);
      // At the address of a folder there may be a list of its files, or a page of the server's own.
      const index = home.endsWith("/") ? "index.html" : "";
      const link = shown.startsWith("lab/") ? `${home}${index}?embed#${shown}` : `${home}${index}${shown && "#"}${shown}`;
      return { address: `${home}${index}?embed${words.join("")}#${shown}`, link };
    }

    /**
     * The theme: as it is written, else that of the ground on which this stands. A ground of one colour is taken over, and
     * any other one shows through.
     */
    #ground() {
      const written = this.getAttribute("theme");
      if (written) return { theme: written };
      for (let around = this; around; around = around.parentElement ?? around.getRootNode().host) {
        const { backgroundColor, backgroundImage } = getComputedStyle(around);
        if (backgroundImage !== "none") return this.#clear(backgroundImage);
        const [light, opacity] = shade(backgroundColor);
        if (opacity === 1) return { theme: light < 0.5 ? "dark" : "light", ground: backgroundColor };
        const slide = around.matches("section") && SLIDE_GROUND.map((name) => around.getAttribute(name)).find(Boolean);
        if (slide) return this.#clear(slide);
        if (opacity > 0) return this.#clear(backgroundColor);
      }
      return this.#clear();
    }

    /** A ground that shows through. If its colours are not known, its text tells: that is light where the ground is dark. */
    #clear(written = "") {
      const isLight = shade(getComputedStyle(this).color)[0] > 0.5;
      const ground = between(written, isLight ? 0 : 255);
      const isDark = ground ? shade(ground)[0] < 0.5 : isLight;
      return { theme: isDark ? "transparent-dark" : "transparent", ground };
    }

    /** The colour scheme of the figure, or of the frame: that is see-through only where it has that of what is in it. */
    #scheme(isFrame) {
      const { theme } = this.#ground();
      if (theme.startsWith("transparent")) return !isFrame && theme.endsWith("dark") ? "dark" : "light";
      return theme === "auto" ? "light dark" : theme;
    }

    /** The page around it may have turned dark or light, at once or by and by. */
    #turned() {
      clearTimeout(this.#fading);
      this.#shade();
      this.#fading = setTimeout(() => this.#shade(), FADE);
    }

    /** Tells the frame of its ground, where that has changed. */
    #shade() {
      const ground = this.#ground();
      const shown = JSON.stringify(ground);
      this.#figure.style.colorScheme = this.#scheme();
      if (!this.#frame || shown === this.#shown) return;
      this.#shown = shown;
      this.#frame.style.colorScheme = this.#scheme(true);
      this.#ask({ type: "theme", ...ground });
    }

    /** Puts the figure of its step in place: the author's own, or that of the lab. */
    #draw() {
      const lab = this.getAttribute("lab");
      const home = this.#home();
      const isOwn = this.#own.assignedNodes().some((node) => node.nodeType === Node.ELEMENT_NODE || node.data.trim());
      const isFirst = this.#step === this.#first;
      // With this view of it come its words, and the page's ground.
      const ofRun = this.#picture?.step === this.#step ? this.#picture.src : undefined;
      const src = lab && home ? `${home}figures/${lab}/${this.#step}.svg#caption` : ofRun;
      const isOurs = Boolean(src && src !== this.#lost && !(isOwn && isFirst));
      this.#figure.hidden = !isOurs;
      this.#own.hidden = isOurs;
      this.#room.classList.toggle("drawn", isOurs || (isOwn && isFirst));
      this.#near(this.#isNear);
      if (!isOurs) {
        if (!(isOwn && isFirst)) this.#replaceFigure();
        return;
      }
      if (this.#figure.getAttribute("src") !== src) this.#figure.src = src;
      this.#figure.alt = this.title || `${lab ?? "A run"}, step ${this.#step}`;
      this.#figure.style.colorScheme = this.#scheme();
    }

    /** Without a figure, paper gets the title and the link. A run that is not live asks for a snapshot meanwhile. */
    #replaceFigure() {
      if (!this.isConnected) return;
      const { link = "" } = this.#source();
      this.#link.href = link;
      this.#link.textContent = `${this.title || UNTITLED}\n${link}`;
      if (!link || this.#frame || this.getAttribute("lab") || this.#snapshot?.step === this.#step) return;
      this.#cancelSnapshot();
      this.#snapshot = { step: this.#step, controller: new AbortController() };
      const { step, controller: { signal } } = this.#snapshot;
      const take = async () => {
        const address = !signal.aborted && this.#source().address;
        const svg = address && (await snapshot(this.shadowRoot, address, step, signal));
        if (svg && !signal.aborted) this.#take({ svg }, step);
      };
      // Diagrams in sight go live first, and need no snapshot.
      setTimeout(() => (snapshots = snapshots.then(take).catch(reportError)), SNAPSHOT_DELAY);
    }

    #cancelSnapshot() {
      this.#snapshot?.controller.abort();
      this.#snapshot = undefined;
    }

    #ask(message) {
      if (!this.#isLive) {
        this.#waiting.push(message);
        return;
      }
      this.#asked += 1;
      if (["goto", "next", "previous"].includes(message.type)) this.#wanted = this.#asked;
      // Nothing secret is said, and a frame in a sandbox or from a file has no origin to name.
      this.#frame.contentWindow.postMessage({ lightcone: VERSION, id: this.#asked, ...message }, "*");
    }

    #heard({ source, data }) {
      if (!this.#frame || source !== this.#frame.contentWindow || data?.lightcone !== VERSION) return;
      if (!this.#hasAnswered) this.#miss("");
      this.#hasAnswered = true;
      if (data.type === "ready") this.#ready(data);
      else if (data.type === "stepchanged") this.#moved(data);
      else if (data.type === "resize") this.#resize(data);
      else if (data.type === "figure") this.#take(data);
      else if (data.type === "key") this.#press(data);
      else if (data.type === "error") this.#failed(data);
    }

    #ready({ step, steps, title }) {
      this.#isLive = true;
      this.#steps = steps;
      this.#room.classList.add("live");
      if (!this.title && title) this.#frame.title = title;
      if (step !== this.#step) this.goto(this.#step);
      for (const message of this.#waiting.splice(0)) this.#ask(message);
      for (const resolve of this.#whenReady.splice(0)) resolve();
      this.#tell("ready", { step: this.#step, steps });
      this.#wantPicture();
    }

    /** On paper a frame would be cut off, or empty if it was out of sight: so a run has its picture taken. */
    #wantPicture() {
      clearTimeout(this.#picturing);
      if (!this.getAttribute("lab")) this.#picturing = setTimeout(() => this.#isLive && this.#ask({ type: "figure" }), REST);
    }

    #take({ svg }, step = this.#step) {
      this.#picture = { step, src: `data:image/svg+xml,${encodeURIComponent(svg)}#caption` };
      this.#draw();
    }

    #moved({ id, step, steps }) {
      if (!isCount(step) || (id !== undefined && id !== this.#wanted)) return;
      const isNew = step !== this.#step || steps !== this.#steps || id !== undefined;
      this.#step = step;
      this.#steps = steps;
      this.#draw();
      this.#wantPicture();
      if (isNew) this.#tell("stepchanged", { step, steps, asked: id !== undefined });
    }

    /** Without a height of its own it is as high as what it shows. */
    #resize({ width, height }) {
      if (width > 0 && height > 0) this.#room.style.aspectRatio = `${width} / ${height}`;
      // The picture has the shape of the frame.
      this.#wantPicture();
    }

    /** A key that the frame does not use is the page's, as if it had been pressed on this element. */
    #press({ key, code, shiftKey, ctrlKey, altKey, metaKey, repeat }) {
      if (typeof key !== "string") return;
      const number = numberOf(key);
      const told = { key, code, shiftKey, ctrlKey, altKey, metaKey, repeat, keyCode: number, which: number };
      for (const type of ["keydown", "keyup"]) {
        this.dispatchEvent(new KeyboardEvent(type, { ...told, bubbles: true, composed: true, cancelable: true }));
      }
    }

    #failed({ text, of }) {
      // Paper gets the title and the link instead.
      if (of === "figure") return;
      if (!this.#isLive) this.#miss(String(text));
      this.#tell("error", { text: String(text) });
    }

    /** These events stay here: others of the same names may be meant for what is around. */
    #tell(type, detail) {
      this.dispatchEvent(new CustomEvent(type, { detail }));
    }
  }

  customElements.define(NAME, Diagram);
})();
