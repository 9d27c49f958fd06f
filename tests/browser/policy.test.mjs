// The page on a host with a strict content security policy: no inline script, no inline style, nothing from elsewhere. What
// the browser refuses it says in the console, and that fails a test.

import assert from "node:assert/strict";
import test from "node:test";

import { inFirefox } from "./browser.mjs";
import { elsewhere, figures, live } from "./elsewhere.mjs";
import { loosened } from "./firefox.mjs";
import { laneMenu, openExample, pause, press, ready, toNode, until } from "./hands.mjs";
import { open, turnStoryOff } from "./harness.mjs";
import { host } from "./host.mjs";
import { names, sandboxOf } from "./in-labs.mjs";

turnStoryOff();

const STRICT = [
  "default-src 'none'",
  "script-src 'self' 'wasm-unsafe-eval'",
  "style-src 'self'",
  "img-src 'self' data: blob:",
  "connect-src 'self'",
  "worker-src 'self'",
  "frame-src 'self'",
  "frame-ancestors 'self'",
  "base-uri 'none'",
  "form-action 'none'",
].join("; ");

const SIZE = { width: 1440, height: 900 };

/** A host that sends the policy. */
const strict = (t) => host(t, { "Content-Security-Policy": inFirefox ? loosened(STRICT) : STRICT });

test("under a strict policy the page works, in every part and view", async (t) => {
  const site = await strict(t);
  const { page, shot } = await open(t, { url: `${site.url}#raft?t=1s`, viewport: SIZE });
  await ready(page);
  await pause(page);
  await press(page, "ArrowRight", "ArrowLeft");
  // Sheets stand where they were opened, by a style of their own.
  const menu = await laneMenu(page, "B");
  assert.ok((await menu.boundingBox()).x > 0);
  await page.keyboard.press("Escape");
  await toNode(page, "B", "Crash");
  for (const [key, view] of [["2", "cluster"], ["3", "logs"], ["4", "table"]]) {
    await page.keyboard.press(key);
    await page.locator(`[data-view="${view}"]`).waitFor();
    await shot(`policy-${view}`);
  }
  await page.keyboard.press("1");
  await ready(page);
  for (const name of ["Share", "Partition…", "Diagram options"]) {
    await page.getByRole("button", { name }).click();
    await page.locator("[data-sheet]").waitFor();
    await page.keyboard.press("Escape");
    await page.locator("[data-sheet]").waitFor({ state: "detached" });
  }
  for (const panel of ["setup", "explore", "saw", "hunt"]) {
    await page.locator(`[data-panel="${panel}"] button`).first().click();
    await page.locator(`[data-panel="${panel}"] .panel-body`).waitFor();
  }
  await openExample(page, "A leader cut off");
  await page.keyboard.press("v");
  await page.locator(".presenting").waitFor();
  await shot("policy");
});

test("under a strict policy the labs work", async (t) => {
  const site = await strict(t);
  const { page, shot } = await open(t, { url: `${site.url}labs/#raft/election`, viewport: SIZE });
  await page.getByRole("heading", { level: 2, name: names("raft/election").headings[0] }).waitFor();
  await sandboxOf(page);
  await shot("policy-lab");
});

test("a page with a strict policy of its own shows diagrams, or says what its policy lacks", async (t) => {
  const around = (policy) => (lightcone) => {
    const { origin } = new URL(lightcone);
    return `<!DOCTYPE html><html lang="en"><head><meta charset="utf-8"><title>Strict</title>
      <meta http-equiv="Content-Security-Policy" content="default-src 'none'; ${policy.replaceAll("LIGHTCONE", origin)}">
      <script src="${lightcone}embed/lightcone.js" defer></script></head>
      <body><lightcone-diagram lab="raft/election"></lightcone-diagram><lightcone-diagram src="#2pc"></lightcone-diagram></body></html>`;
  };
  const site = await elsewhere(t, {
    "enough.html": around("script-src LIGHTCONE; img-src LIGHTCONE data:; frame-src LIGHTCONE"),
    "no-frames.html": around("script-src LIGHTCONE; img-src LIGHTCONE"),
  });
  const { page } = await open(t, { url: `${site}enough.html`, expect: [/[Cc]ontent.[Ss]ecurity.[Pp]olicy/, /forbids the diagram/, /BLOCKED_BY_CSP/] });
  await live(page);
  await page.waitForFunction(() => document.querySelector("[src='#2pc']").shadowRoot.querySelector("img").naturalWidth > 0);
  await page.goto(`${site}no-frames.html`);
  await page.getByRole("alert").getByText("frame-src").first().waitFor();
  await until(async () => (await figures(page))[0] === "raft/election/1.svg", "the figure");
});
