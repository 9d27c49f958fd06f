// What the nodes of the tests share: reading, sending, and calls to other nodes and to services.

import process from "node:process";
import { createInterface } from "node:readline";

/** @typedef {Record<string, any>} Body */
/** @typedef {(body: Body, src: string) => Body | void | Promise<Body | void>} Handler */

/** @type {{id: string, peers: string[], neighbours: string[]}} */
export const self = { id: "", peers: [], neighbours: [] };

/** @type {Map<number, (body: Body) => void>} */
const calls = new Map();
let lastId = 0;

/** @type {(dest: string, body: Body) => void} */
export function send(dest, body) {
  process.stdout.write(`${JSON.stringify({ src: self.id, dest, body })}\n`);
}

/** @type {(dest: string, body: Body) => Promise<Body>} */
export function call(dest, body) {
  const msg_id = ++lastId;
  send(dest, { ...body, msg_id });
  return new Promise((resolve) => calls.set(msg_id, resolve));
}

/**
 * Handles messages. A handler returns the fields of the reply.
 * @param {Record<string, Handler>} own The handlers, by the type of the request.
 */
export function serve(own) {
  /** @type {Record<string, Handler>} */
  const handlers = {
    init({ node_id, node_ids }) {
      self.id = node_id;
      self.peers = node_ids.filter((/** @type {string} */ id) => id !== node_id);
      process.stderr.write(`${node_id} is up\n`);
    },
    topology({ topology }) {
      self.neighbours = topology[self.id];
    },
    ...own,
  };
  createInterface({ input: process.stdin }).on("line", async (line) => {
    const { src, body } = JSON.parse(line);
    if (body.in_reply_to) return calls.get(body.in_reply_to)?.(body);
    const fields = await handlers[body.type](body, src);
    if (body.msg_id) send(src, { type: `${body.type}_ok`, ...fields, in_reply_to: body.msg_id });
  });
}
