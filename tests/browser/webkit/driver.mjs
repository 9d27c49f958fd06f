// WebKitGTK on a display without a screen, driven by Selenium. The tests of a file share one browser.

import { spawn } from "node:child_process";
import { after, before } from "node:test";

import { until, WebDriver } from "selenium-webdriver";
import { Executor, HttpClient } from "selenium-webdriver/http/index.js";
import { waitForServer } from "selenium-webdriver/http/util.js";
import { findFreePort } from "selenium-webdriver/net/portprober.js";

import { address, stop } from "../browser.mjs";

/** The longest wait, in ms: generous, since the machine may be compiling meanwhile. */
const PATIENCE = 120_000;
const HOST = "127.0.0.1";

/** @type {WebDriver} */
export let driver;
/** @type {import("node:child_process").ChildProcess} */
let server;

before(async () => {
  const port = await findFreePort(HOST);
  const env = { ...process.env, GDK_BACKEND: "x11", WEBKIT_DISABLE_COMPOSITING_MODE: "1", NO_AT_BRIDGE: "1" };
  const display = ["--auto-servernum", "--server-args=-screen 0 1440x1000x24"];
  // xvfb-run passes no signal on, so it gets a process group that can be ended as a whole.
  server = spawn("xvfb-run", [...display, "WebKitWebDriver", `--host=${HOST}`, `--port=${port}`], { env, stdio: "ignore", detached: true });
  server.unref();
  process.once("exit", () => server.exitCode === null && process.kill(-server.pid));
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => process.exit(1));

  const url = `http://${HOST}:${port}`;
  await waitForServer(url, PATIENCE);
  driver = WebDriver.createSession(new Executor(new HttpClient(url)), { timeouts: { script: PATIENCE } });
  await driver.manage().window().setRect({ width: 1440, height: 1000 });
});

after(() => Promise.all([driver?.quit(), stop()]));

/** Loads an address afresh. @param {string} url relative to the page */
export async function open(url) {
  await driver.get("about:blank");
  await driver.get(new URL(url, await address()).href);
}

/** Waits for an element. @param {string} css */
export const find = (css) => driver.wait(until.elementLocated({ css }), PATIENCE);

/**
 * Waits until a function that runs in the page returns something, and returns that.
 * @param {Function} script
 * @param {unknown[]} values its arguments
 */
export const waitFor = (script, ...values) => driver.wait(() => driver.executeScript(script, ...values), PATIENCE, `${script} ${values}`);

/**
 * Waits for a visible element whose text or label begins with these words.
 * @param {string} css
 * @param {string} words
 */
export function findText(css, words) {
  return waitFor((css, words) => {
    const isNamed = (element) => [element.textContent, element.ariaLabel].some((name) => name?.trim().startsWith(words));
    return [...document.querySelectorAll(css)].find((element) => isNamed(element) && element.checkVisibility());
  }, css, words);
}

/** @param {string} name */
export const click = async (name) => (await findText("button", name)).click();

/** @param {string} keys */
export const press = (keys) => driver.actions().sendKeys(keys).perform();

/** Waits until the run is computed and drawn. */
export function drawn() {
  return waitFor(() => document.querySelector("svg.body [data-target]") && !document.querySelector(".place")?.textContent.includes("computing"));
}
