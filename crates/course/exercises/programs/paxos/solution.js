// Single-decree Paxos, after Lamport, "Paxos Made Simple" (2001). Every server
// is a proposer and an acceptor. It learns the value by a ballot of its own.
const disk = durable({ round: 0, promised: 0, accepted: null });

// The proposer
let phase = "idle", ballot = 0, best = null, votes = new Set(), chosen = null;
const waiting = []; // the calls that have no answer yet

function prepare() {
  // No two servers share a ballot, and a restart repeats none.
  disk.round += 1;
  ballot = disk.round * servers.length + servers.indexOf(me);
  phase = "preparing";
  votes = new Set();
  best = { ballot: 0, value: waiting[0].value };
  send(servers, "Prepare", { ballot });
  setTimer("retry", 300, 700); // random, so that rivals take turns
}
onTimer("retry", prepare);
onCall("propose", (call, value) => {
  if (phase === "decided") return reply(call, chosen);
  waiting.push({ call, value });
  if (phase === "idle") prepare();
});
on("Promise", (m, from) => {
  if (phase !== "preparing" || m.ballot !== ballot) return;
  // An accepted value may already be chosen, so the latest one replaces ours.
  if (m.accepted && m.accepted.ballot > best.ballot) best = m.accepted;
  if (votes.add(from).size < majority) return;
  phase = "proposing";
  votes = new Set();
  send(servers, "Accept", { ballot, value: best.value });
});
on("Accepted", (m, from) => {
  if (phase !== "proposing" || m.ballot !== ballot) return;
  if (votes.add(from).size < majority) return;
  phase = "decided";
  chosen = best.value;
  cancelTimer("retry");
  for (const { call } of waiting.splice(0)) reply(call, chosen);
});
on("Reject", (m) => {
  disk.round = Math.max(disk.round, Math.floor(m.ballot / servers.length));
});

// The acceptor
function promise(m, from) {
  if (m.ballot < disk.promised) {
    send(from, "Reject", { ballot: disk.promised });
    return false;
  }
  disk.promised = m.ballot;
  return true;
}
on("Prepare", (m, from) => {
  if (!promise(m, from)) return;
  send(from, "Promise", { ballot: m.ballot, accepted: disk.accepted });
});
on("Accept", (m, from) => {
  if (!promise(m, from)) return;
  disk.accepted = m;
  send(from, "Accepted", { ballot: m.ballot });
});

role(() => ({ name: phase, epoch: ballot }));
picture("accepted", () => ({
  value: disk.accepted?.value ?? null, version: disk.accepted?.ballot,
}));
