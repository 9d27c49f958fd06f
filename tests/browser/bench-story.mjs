// The main thread's cost of a step in a story, as a ratio to a static copy of the same page that adds an arrow and changes a
// text. `node tests/browser/bench-web.mjs story` prints it alone.

import { setTimeout } from "node:timers/promises";

import { fresh, key } from "./bench-inputs.mjs";
import { at, once } from "./frames.mjs";
import { firstScreen, idle } from "./hands.mjs";
import { longRun } from "./long-run.mjs";

const RUNS = {
  "Raft at 1 s": "#raft?t=1s&view.story=true",
  "10,000 events": longRun(10_000, 0.5, { story: true }),
};
const MOST_RATIO = 2.5;
/** The browser compiles a function at its first call, so the first steps do not count. */
const WARM_UP = 3;
/** The page writes its address 250 ms after a step, and does nothing later. */
const IDLE_AFTER_MS = 500;

/** The page's elements and styles, without its scripts. */
function snapshot() {
  const copy = document.documentElement.cloneNode(true);
  for (const part of copy.querySelectorAll("script, link, style, meta[http-equiv]")) part.remove();

  const rules = [...document.styleSheets, ...document.adoptedStyleSheets].flatMap((sheet) => [...sheet.cssRules]);
  const style = `<style>${rules.map((rule) => rule.cssText).join("\n")}</style>`;
  return `<!doctype html>${copy.outerHTML.replace("</head>", () => `${style}</head>`)}`;
}

/** Makes each key add an arrow to the copy and change its caption. */
function drawOnKeys(scrolled) {
  document.querySelector(".scroll").scrollTop = scrolled;
  const body = document.querySelector("svg.body");
  const caption = document.querySelector(".last-event");
  caption.id = "changed";

  let count = 0;
  window.addEventListener("keydown", (event) => {
    event.preventDefault();
    count += 1;
    const arrow = document.createElementNS(body.namespaceURI, "path");
    arrow.setAttribute("d", `M500 ${scrolled + 60 + count * 6}l120 30l-9 -6l-2 9l11 -3`);
    arrow.setAttribute("stroke", "black");
    body.append(arrow);
    caption.textContent = `B receives message ${count} from A.`;
  });
}

async function openCopy({ page }, original) {
  const url = new URL("copy", original.url()).href;
  const body = await original.evaluate(snapshot);
  await page.route(url, (route) => route.fulfill({ contentType: "text/html", body }));
  await page.goto(url);
  await page.evaluate(drawOnKeys, await original.locator(".scroll").evaluate((scroll) => scroll.scrollTop));
}

/** Milliseconds of the main thread for one step, with all that follows until the page is idle. */
async function step(target, sign) {
  const after = () => setTimeout(IDLE_AFTER_MS);
  return (await once(target, { ...key(target.page), sign, after })).thread;
}

/** Steps the page and its copy by turns, so that the machine's load slows both alike. */
async function compare(url, repeats) {
  const live = await fresh();
  const copy = await fresh();
  try {
    for (const { page } of [live, copy]) await page.emulateMedia({ reducedMotion: "reduce" });
    await live.page.goto(url);
    await firstScreen(live.page);
    await live.page.locator(".pane.story").waitFor();
    await idle(live.page);
    await openCopy(copy, live.page);

    const times = [];
    for (let count = 0; count < WARM_UP + repeats; count += 1) {
      times.push({ live: await step(live, "now"), copy: await step(copy, "floor") });
    }
    return times.slice(WARM_UP);
  } finally {
    await live.context.close();
    await copy.context.close();
  }
}

export async function story(base, repeats) {
  const row = (name, ...cells) => console.log([name.padEnd(25), ...cells.map((cell) => cell.padStart(9))].join(" "));
  console.log("\nms of the main thread for a step in a story; copy: a static copy adds an arrow and changes a text\n");
  row("", "copy", "median", "95 %", "ratio", "limit");

  for (const [name, link] of Object.entries(RUNS)) {
    const times = await compare(base + link, repeats);
    const quantile = (side, share) => at(times.map((time) => time[side]).sort((one, other) => one - other), share);
    const ratio = quantile("live", 0.5) / quantile("copy", 0.5);
    const figures = [quantile("copy", 0.5), quantile("live", 0.5), quantile("live", 0.95), ratio];
    row(name, ...figures.map((figure) => figure.toFixed(1)), `≤ ${MOST_RATIO} ${ratio <= MOST_RATIO ? "✓" : "✗"}`);
  }
}
