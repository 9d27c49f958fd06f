// A correct node for each workload: `right.mjs WORKLOAD`. None has a timer, so none depends on the machine's speed.

import process from "node:process";
import { call, self, send, serve } from "./node.mjs";

/**
 * Changes the one value that all nodes share in lin-kv.
 * @template State, Result
 * @param {State} initial The value before the first change.
 * @param {(state: State) => Result} change Changes the value in place.
 * @returns {Promise<Result>}
 */
async function transact(initial, change) {
  for (;;) {
    const { value: from = JSON.stringify(initial) } = await call("lin-kv", { type: "read", key: "state" });
    const state = JSON.parse(from);
    const result = change(state);
    const cas = { type: "cas", key: "state", from, to: JSON.stringify(state), create_if_not_exists: true };
    if ((await call("lin-kv", cas)).type === "cas_ok") return result;
  }
}

/** @type {import("./node.mjs").Handler} */
const forward = (body) => call("lin-kv", body);

/** @type {number[]} */
const messages = [];
let generated = 0;

/** @type {Record<string, import("./node.mjs").Handler>} */
const counter = {
  add: ({ delta }) => transact({ value: 0 }, (state) => void (state.value += delta)),
  read: () => transact({ value: 0 }, (state) => state),
};

/** @type {Record<string, import("./node.mjs").Handler>} */
const transactions = {
  txn: ({ txn }) =>
    transact({}, (state) => ({
      txn: txn.map(([f, key, value]) => {
        if (f === "r") return [f, key, state[key] ?? null];
        state[key] = f === "w" ? value : [...(state[key] ?? []), value];
        return [f, key, value];
      }),
    })),
};

/** @type {Record<string, Record<string, import("./node.mjs").Handler>>} */
const workloads = {
  echo: { echo: ({ echo }) => ({ echo }) },
  "unique-ids": { generate: () => ({ id: [self.id, ++generated] }) },
  // For topologies without cycles. It replies once the message has reached every node.
  broadcast: {
    async broadcast({ message }, src) {
      messages.push(message);
      const others = self.neighbours.filter((neighbour) => neighbour !== src);
      await Promise.all(others.map((neighbour) => call(neighbour, { type: "broadcast", message })));
    },
    read: () => ({ messages }),
  },
  // The notices to its peers have no purpose but to give the nemesis messages to work on.
  "g-set": {
    add({ element }) {
      for (const peer of self.peers) send(peer, { type: "notice" });
      return transact([], (elements) => void elements.push(element));
    },
    notice() {},
    read: () => transact([], (value) => ({ value })),
  },
  "g-counter": counter,
  "pn-counter": counter,
  "lin-kv": { read: forward, write: forward, cas: forward },
  "txn-list-append": transactions,
  "txn-rw-register": transactions,
  // Offsets go in steps of 10, and a poll returns 8 messages a key at most.
  kafka: {
    send: ({ key, msg }) => transact({}, (logs) => ({ offset: 10 * (logs[key] ??= []).push(msg) })),
    poll: ({ offsets }) =>
      transact({}, (logs) => {
        const pairs = (key) => (logs[key] ?? []).map((msg, index) => [10 * (index + 1), msg]);
        const next = ([key, from]) => [key, pairs(key).filter(([offset]) => offset >= from).slice(0, 8)];
        return { msgs: Object.fromEntries(Object.entries(offsets).map(next)) };
      }),
    commit_offsets() {},
    list_committed_offsets: () => ({ offsets: {} }),
  },
};

serve(workloads[process.argv[2]]);
