// One list of tests for both servers: `lightcone serve`, and `npx lightcone` of the npm package.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:net";

/**
 * Sends a request, and reads until the server closes the connection.
 * @param {number} port
 * @param {string[]} lines the request's head
 * @returns {Promise<{ status: number, headers: Record<string, string>, body: string }>}
 */
async function ask(port, lines) {
  const socket = connect(port, "127.0.0.1");
  socket.setTimeout(20_000, () => socket.destroy(new Error(`the connection stays open after ${lines[0]}`)));
  socket.write([...lines, "Connection: close", "", ""].join("\r\n"));
  const text = Buffer.concat(await socket.toArray()).toString("latin1");
  const end = text.indexOf("\r\n\r\n");
  const [first, ...rest] = text.slice(0, end).split("\r\n");
  const headers = rest.map((line) => line.match(/^([^:]+): (.*)$/)).map(([, name, value]) => [name.toLowerCase(), value]);
  return { status: Number(first.split(" ")[1]), headers: Object.fromEntries(headers), body: text.slice(end + 4) };
}

/**
 * Runs the list on a server of the page.
 * @param {import("node:test").TestContext} t
 * @param {string} address
 */
export async function testServer(t, address) {
  const { host, port: digits } = new URL(address);
  const port = Number(digits);
  const request = (method, target, ...more) => ask(port, [`${method} ${target} HTTP/1.1`, `Host: ${host}`, ...more]);
  const get = (target, ...more) => request("GET", target, ...more);
  const page = await get("/");
  const [wasm] = page.body.match(/lightcone-web-\w+_bg\.wasm/);

  await t.test("a file has its type, its length and the date", async () => {
    assert.equal(Number(page.headers["content-length"]), page.body.length);
    assert.match(page.headers.date, /^\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT$/);
    for (const [target, type] of [
      ["/labs/?lab=mine.md", "text/html; charset=utf-8"],
      ["/embed/lightcone.mjs", "text/javascript; charset=utf-8"],
      ["/figures/raft/election/1.svg", "image/svg+xml"],
      [`/${wasm}`, "application/wasm"],
    ]) {
      const { status, headers, body } = await request("HEAD", target);
      assert.deepEqual([status, headers["content-type"], headers["x-content-type-options"], body], [200, type, "nosniff", ""], target);
    }
  });

  await t.test("only a file with a hash in its name is immutable", async () => {
    assert.match((await request("HEAD", `/${wasm}`)).headers["cache-control"], /immutable/);
    for (const target of ["/", "/sw.js", "/?build=0123456789abcdef", "/gone-0123456789abcdef.wasm"]) {
      assert.equal((await get(target)).headers["cache-control"], "no-cache", target);
    }
  });

  await t.test("a folder without its slash redirects on this host, with its query", async () => {
    for (const [target, location] of [["/labs", "/labs/"], ["/labs?lab=mine.md", "/labs/?lab=mine.md"], ["//labs", "/labs/"], ["///labs?a=/b", "/labs/?a=/b"]]) {
      const { status, headers } = await get(target);
      assert.deepEqual([status, headers.location], [308, location], target);
    }
  });

  await t.test("a client that refuses gzip gets plain bytes", async () => {
    const [script] = page.body.match(/lightcone-web-\w+\.js/);
    const plain = await get(`/${script}`);
    assert.match(plain.body, /wasm_bindgen/);
    for (const codings of ["gzip;q=0", "gzip;q=0.00", "*, gzip; Q=0.000", "identity"]) {
      const { headers, body } = await get(`/${script}`, `Accept-Encoding: ${codings}`);
      assert.ok(!headers["content-encoding"] && body === plain.body, codings);
    }
  });

  await t.test("only names of this machine are served", async () => {
    for (const [status, ...hosts] of [
      [200, "localhost"], [200, "LOCALHOST:9000"], [200, "course.localhost"], [200, "[::1]:9000"],
      [403, `example.org:${port}`], [403, "localhost.example.org"], [403, "127.0.0.1.example.org"], [403, "notlocalhost"],
      [400], [400, "localhost", "example.org"],
    ]) {
      assert.equal((await ask(port, ["GET / HTTP/1.1", ...hosts.map((name) => `Host: ${name}`)])).status, status, `${hosts}`);
    }
    assert.equal((await ask(port, ["GET / HTTP/1.0"])).status, 200);
  });

  await t.test("a bad request is refused with its status", async () => {
    for (const [status, ...targets] of [[404, "/nothing", "/index.html/", "/embed/", "/%zz"], [400, "/../package.json", "/%2e%2e/package.json", "/%00", "/%5clabs"]]) {
      for (const target of targets) assert.equal((await get(target)).status, status, target);
    }
    const { status, headers } = await request("POST", "/", "Content-Length: 0");
    assert.deepEqual([status, headers.allow], [405, "GET, HEAD"]);
    assert.equal((await ask(port, ["no request"])).status, 400);
    assert.equal((await get("/", `Cookie: ${"a".repeat(30_000)}`)).status, 200);
    assert.equal((await get("/", `Cookie: ${"a".repeat(66_000)}`)).status, 431);
  });

  await t.test("clients that stop reading or writing hold up nobody else", async (t) => {
    const whole = `GET /${wasm.replace("_bg.wasm", "-one.js")} HTTP/1.1\r\nHost: ${host}\r\n\r\n`;
    for (let count = 0; count < 12; count += 1) {
      const socket = connect(port, "127.0.0.1").on("error", () => {});
      t.after(() => socket.destroy());
      await once(socket, "connect");
      socket.write(count % 2 === 0 ? whole : "GET / HT");
    }
    assert.equal((await get("/")).status, 200);
  });
}
