// Nodes with one mistake each: `wrong.mjs MISTAKE`.

import { spawn } from "node:child_process";
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { call, self, send, serve } from "./node.mjs";

/** @type {(text: string) => void} */
const print = (text) => void process.stdout.write(text);

/** @type {() => Promise<void>} */
const never = () => new Promise(() => {});

/**
 * An echo node that does something else first.
 * @type {(first: import("./node.mjs").Handler) => Record<string, import("./node.mjs").Handler>}
 */
const echoAfter = (first) => ({ echo: async (body, src) => ({ echo: body.echo, ...(await first(body, src)) }) });

/** @type {(stream: NodeJS.WriteStream, text: string) => void} */
const flood = (stream, text) => void stream.write(text, () => process.nextTick(flood, stream, text));

/** @type {Set<number>} */
const messages = new Set();
/** @type {Record<string, any>} */
const local = {};
let count = 0;

/** @type {Record<string, Record<string, import("./node.mjs").Handler>>} */
const mistakes = {
  "log-line": echoAfter(() => print("got a request\n")),
  "pretty-json": echoAfter(() => print("{\n")),
  "extra-key": echoAfter(() => print(`{"src":"n0","dest":"n0","type":"ping"}\n`)),
  "unknown-destination": echoAfter(() => send("n9", { type: "ping" })),
  "unknown-source": echoAfter(() => print(`{"src":"","dest":"n0","body":{}}\n`)),
  "not-swapped": echoAfter((_, src) => print(`{"src":"${src}","dest":"n0","body":{"type":"echo_ok","in_reply_to":1}}\n`)),
  "no-in-reply-to": echoAfter((_, src) => send(src, { type: "echo_ok" })),
  "wrong-in-reply-to": echoAfter((_, src) => send(src, { type: "echo_ok", in_reply_to: "1" })),
  "unknown-request": echoAfter(() => send("lin-kv", { type: "get" })),
  "endless-line": echoAfter(() => print(`${"x".repeat(20 << 20)}\n`)),
  "extra-field": echoAfter(() => ({ comment: "hello" })),
  "wrong-type": echoAfter(() => ({ type: "echo" })),
  "wrong-echo": echoAfter(() => ({ echo: "hello" })),
  "no-reply": { echo: never },
  crash: echoAfter(() => {
    throw new Error("the handler is broken");
  }),
  // n0 floods n1, which stops reading.
  flood: echoAfter(() => {
    if (self.id === "n1") process.kill(process.pid, "SIGSTOP");
    flood(process.stdout, `${JSON.stringify({ src: "n0", dest: "n1", body: { type: "x".repeat(10_000) } })}\n`);
  }),
  // One child stays in the node's process group, and one leaves it.
  children: echoAfter(() => {
    const children = [false, true].map((detached) => spawn("sleep", ["600"], { detached, stdio: "inherit" }));
    return { echo: [process.pid, ...children.map((child) => child.pid)] };
  }),
  // Answers every request with the error whose code is the next argument.
  error: Object.fromEntries(
    ["read", "write", "cas", "add", "broadcast"].map((type) => [type, () => ({ type: "error", code: +process.argv[3] })]),
  ),
  // Reports each request on standard error.
  tell: { add: () => void process.stderr.write("got a request\n"), read: () => void process.stderr.write("got a request\n") },
  // n1 takes its time over `init`, and would handle the greeting of n0 meanwhile.
  "slow-init": {
    async init({ node_id }) {
      if (node_id === "n1") await setTimeout(300);
      self.id = node_id;
      if (node_id === "n0") await call("n1", { type: "greet" });
    },
    greet() {},
    ...echoAfter(() => {}),
  },
  "same-ids": { generate: () => ({ id: ++count }) },
  "no-retry": {
    broadcast({ message }) {
      if (messages.has(message)) return;
      messages.add(message);
      for (const peer of self.peers) send(peer, { type: "broadcast", message });
    },
    // Like a program in Go, it has null for an empty list.
    read: () => ({ messages: messages.size ? [...messages] : null }),
  },
  "local-counter": { add: ({ delta }) => void (count += delta), read: () => ({ value: count }) },
  "lww-kv": Object.fromEntries(["read", "write", "cas"].map((type) => [type, (body) => call("lww-kv", body)])),
  "local-lists": {
    txn: ({ txn }) => ({
      txn: txn.map(([f, key, value]) => (f === "r" ? [f, key, [...(local[key] ?? [])]] : ((local[key] ??= []).push(value), [f, key, value]))),
    }),
  },
  "one-offset": {
    send: () => ({ offset: 0 }),
    poll: ({ offsets }) => ({ msgs: Object.fromEntries(Object.keys(offsets).map((key) => [key, offsets[key] ? [] : [[0, 1]]])) }),
    commit_offsets() {},
    list_committed_offsets: () => ({ offsets: {} }),
  },
};

serve(mistakes[process.argv[2]]);
