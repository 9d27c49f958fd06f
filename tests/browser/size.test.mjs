// The first view stays small enough for a lecture hall's wireless network.

import assert from "node:assert/strict";
import test, { after } from "node:test";

import { address, stop } from "./browser.mjs";
import { firstView, total, VIEWS } from "./size.mjs";

after(stop);

for (const { name: view, fragment, limit } of VIEWS) {
  test(`the first view of the ${view} transfers at most ${limit / 1000} kB`, async () => {
    const { files } = await firstView(fragment);
    const list = files.map(({ name, compressed }) => `${name}: ${compressed}`).join(", ");
    assert.ok(files.some(({ name }) => name.endsWith(".wasm")), `no WebAssembly among ${list}`);
    assert.ok(files.some(({ name }) => name === "sw.js"), `no service worker among ${list}`);
    assert.ok(total(files) <= limit, `${total(files)} bytes: ${list}`);
  });
}

test("the scripts in the download of Embed take at most 15 MB, even unpacked", async () => {
  const home = await address();
  const [program] = (await (await fetch(home)).text()).match(/lightcone-web-[\da-f]+(?=\.js)/);

  let bytes = 0;
  for (const name of [`${program}-one.js`, "embed/lightcone.js", "embed/reveal.js"]) {
    const response = await fetch(home + name);
    assert.ok(response.ok, name);
    bytes += (await response.arrayBuffer()).byteLength;
  }
  assert.ok(bytes <= 15e6, `${bytes} bytes`);
});
