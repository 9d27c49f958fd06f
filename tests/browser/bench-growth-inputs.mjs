// Makes the inputs of `bench-growth.mjs` at any size. Each is drawn from a seed, so that code cannot be tuned to one file.

import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";

import { root } from "./browser.mjs";

export const SEED = Number(process.env.BENCH_SEED ?? 1 + Math.floor(Math.random() * 9_999));

/** Returns a function that draws a whole number below its argument (Park and Miller's generator). */
function dice() {
  let state = SEED;
  return (/** @type {number} */ below) => (state = (state * 48_271) % 2_147_483_647) % below;
}

/** @type {(count: number, line: (index: number) => string) => string} */
const lines = (count, line) => Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");

/** Writes and reads in Raft, while followers crash and recover. @param {number} count */
export function moves(count) {
  const roll = dice();
  const call = () => (roll(3) === 0 ? `get ${"xyz"[roll(3)]} at A` : `put ${"xyz"[roll(3)]} ${roll(100)} at A`);
  return `raft\nA times out\n${lines(count - 1, (index) => ({ 4: "C crashes", 7: "C recovers" })[index % 10] ?? call())}`;
}

/** @param {number} count */
export const waits = (count) => `raft\n${lines(count, () => "time passes")}`;

/** @param {number} count */
export const servers = (count) => `raft with ${count} servers\nA times out\nput x 1 at A\nput y 2 at A\n`;

/** A scenario of Raft with three clients, lost messages, and a crash of each server every 8 s. @param {number} seconds */
export const crashes = (seconds) =>
  JSON.stringify({
    version: 1,
    protocol: "raft",
    nodes: 5,
    seed: SEED,
    until: `${seconds}s`,
    // Without snapshots each restart applies the whole log, so the protocol's own work would grow with the square of the length.
    params: { snapshot_after: 100 },
    network: { loss_ppm: 20_000 },
    workload: { clients: 3, every: "300ms", ops: [{ op: "put x {c}0{n}" }, { op: "get x" }] },
    faults: [{ what: "crash", every: "8s", min: "200ms", max: "1s" }],
  });

/** @param {number} count the number of messages */
export function sketch(count) {
  const roll = dice();
  return lines(count, (index) => {
    const from = roll(5);
    return `${"PQRST"[from]} -> ${"PQRST"[(from + 1 + roll(4)) % 5]}: message ${index}`;
  });
}

/** A ShiViz log of eight hosts. @param {number} count the number of events */
export function log(count) {
  const roll = dice();
  const clocks = Array.from({ length: 8 }, () => new Uint32Array(8));
  return lines(count, (index) => {
    const host = roll(8);
    const clock = clocks[host];
    if (roll(3) === 0) clocks[roll(8)].forEach((heard, other) => (clock[other] = Math.max(clock[other], heard)));
    clock[host] += 1;
    const entries = [...clock].flatMap((heard, other) => (heard > 0 ? [`"host${other}":${heard}`] : []));
    return `host${host} {${entries.join(",")}}\nhandles request ${index}`;
  });
}

/** A linearizable history of one register, in which five clients overlap. @param {number} count the number of operations */
export function history(count) {
  const roll = dice();
  const open = new Map();
  let value = 0;
  return lines(2 * count, (index) => {
    const process = index === 0 ? 0 : roll(5);
    const call = open.get(process);
    if (open.delete(process)) return JSON.stringify({ process, type: "ok", ...call });

    const f = index === 0 || roll(2) === 0 ? "write" : "read";
    if (f === "write") value += 1;
    open.set(process, { f, value });
    return JSON.stringify({ process, type: "invoke", f, value: f === "write" ? value : null });
  });
}

/** A lecture that goes round ten of the built-in demos. @param {number} count */
export function lecture(count) {
  const roll = dice();
  const folder = join(root, "web/demos");
  const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".moves")).sort();
  const demos = Array.from({ length: 10 }, () => readFileSync(join(folder, files[roll(files.length)]), "utf8"));
  return `lecture 2\ntitle Demos\n${lines(count, (index) => `demo\n${demos[index % 10].trim().replace(/^/gm, "  ")}`)}`;
}

const LABS = ["clocks/vector", "raft/election", "txn/2pc", "crdt/sets", "paxos/single"];
export const HOMEWORK = `assignment 2\ntitle The course\n${LABS.map((id) => `lab ${id}\n`).join("")}`;

/** Hand-ins for `HOMEWORK`, each of which lacks some answers. @param {number} count @returns {[string, string][]} */
export function handIns(count) {
  const roll = dice();
  const all = JSON.parse(readFileSync(join(root, "crates/course/exercises/tests/all/released/course.hand-in.json"), "utf8"));
  const some = (/** @type {object} */ work) =>
    Object.fromEntries(Object.entries(work).filter(([item]) => LABS.some((id) => item.startsWith(`${id}/`)) && roll(5) > 0));
  return Array.from({ length: count }, (_, index) => [
    `student-${index}.json`,
    JSON.stringify({ ...all, name: `Student ${index}`, answers: some(all.answers), edits: some(all.edits) }),
  ]);
}
