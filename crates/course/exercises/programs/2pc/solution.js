// Two-phase commit with presumed abort. A coordinates, and every server votes.

// The coordinator
const log = durable({ decisions: {} });
const polls = new Map(); // the transactions that wait for votes

function decide(id, outcome) {
  log.decisions[id] = outcome;
  send(servers, "Decision", { id, outcome });
  reply(polls.get(id).call, outcome);
  polls.delete(id);
  cancelTimer(`deadline ${id}`);
}
onCall("commit", (call, id, veto) => send("A", "Begin", { id, veto, call }));
on("Begin", ({ id, veto, call }) => {
  if (log.decisions[id]) return reply(call, log.decisions[id]);
  if (polls.has(id)) return;
  polls.set(id, { call, yes: new Set() });
  send(servers, "Prepare", { id, veto });
  setTimer(`deadline ${id}`, 500);
});
on("Vote", ({ id, isYes }, from) => {
  if (!polls.has(id)) return;
  if (!isYes) return decide(id, "aborted");
  const { yes } = polls.get(id);
  if (yes.add(from).size === servers.length) decide(id, "committed");
});
onTimer("deadline", (id) => decide(id, "aborted"));
on("Ask", ({ id }, from) => {
  if (polls.has(id)) return;
  // Without a decision on disk, no server can have committed.
  log.decisions[id] = log.decisions[id] ?? "aborted";
  send(from, "Decision", { id, outcome: log.decisions[id] });
});

// A participant
const disk = durable({ states: {} });
const status = (id) => disk.states[id] ?? "unknown";

// After a yes, a participant may not decide alone. It asks until it knows.
function awaitDecision(id) {
  if (status(id) === "prepared") setTimer(`ask ${id}`, 300);
}
for (const id of Object.keys(disk.states)) awaitDecision(id);
onTimer("ask", (id) => {
  send("A", "Ask", { id });
  awaitDecision(id);
});
on("Prepare", ({ id, veto }) => {
  if (status(id) === "unknown") {
    disk.states[id] = veto === me ? "aborted" : "prepared";
  }
  send("A", "Vote", { id, isYes: status(id) !== "aborted" });
  awaitDecision(id);
});
on("Decision", ({ id, outcome }) => {
  disk.states[id] = outcome;
  cancelTimer(`ask ${id}`);
});
onCall("status", (call, id) => reply(call, status(id)));

role(() => ({ name: me === "A" ? "coordinator" : "participant" }));
picture("transactions", () => disk.states);
