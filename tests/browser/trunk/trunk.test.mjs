// Trunk's own commands give the whole product. Both write to folders of their own, so that dist/ stays as it is.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { join } from "node:path";
import { createInterface } from "node:readline";
import test from "node:test";

import { built, root } from "../browser.mjs";
import { cleanUp } from "../clean-up.mjs";
import { firstScreen, playhead, press } from "../hands.mjs";
import { open, turnStoryOff } from "../harness.mjs";
import { host } from "../host.mjs";
import { sandboxOf } from "../in-labs.mjs";

turnStoryOff();

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  await once(server.close(), "close");
  return port;
}

async function tour(t, home) {
  const { page } = await open(t, { url: `${home}#paxos?t=0s` });
  await firstScreen(page);
  const before = await playhead(page);
  await press(page, "ArrowRight");
  assert.ok((await playhead(page)).event > before.event);

  await page.goto(`${home}labs/#raft/election`);
  await sandboxOf(page);
  await page.goto(`${home}labs/#lecture/course-15/3.3`);
  await page.locator('main[data-spot="3.3"]').waitFor();
  await page.goto(`${home}labs/#manual`);
  await page.locator(".manual-contents nav").waitFor();

  const text = async (file) => (await fetch(home + file)).text();
  assert.match(await text("figures/raft/election/cover.svg"), /class="[^"]*lightcone/);
  assert.match(await text("embed/lightcone.js"), /lightcone-diagram/);
}

test("trunk serve serves the sandbox, labs, lectures, manual and figures", async (t) => {
  const port = await freePort();
  const words = ["serve", "--port", String(port), "--dist", join(built, "trunk-serve")];
  const trunk = spawn("trunk", words, { cwd: root, stdio: ["ignore", "pipe", "inherit"] });
  cleanUp(t, () => trunk.kill());

  const home = `http://127.0.0.1:${port}/`;
  await new Promise((resolve, reject) => {
    trunk.once("error", reject).once("exit", (code) => reject(new Error(`trunk ended with ${code}`)));
    createInterface({ input: trunk.stdout }).on("line", (line) => (line.includes(home) ? resolve() : console.error(line)));
  });
  await tour(t, home);
});

test("trunk build --release writes the same for a folder of a static host", async (t) => {
  const dist = join(built, "trunk-release");
  const [code] = await once(spawn("trunk", ["build", "--release", "--dist", dist], { cwd: root, stdio: ["ignore", 2, 2] }), "exit");
  assert.equal(code, 0);
  await tour(t, (await host(t, {}, dist)).url);
});
