// Raft, after figure 2 of Ongaro and Ousterhout (2014). A position in the log
// is a number of entries, so the first entry has the index 1.
const BATCH = 50; // the most entries that one step sends or applies
const disk = durable({ term: 0, votedFor: null, log: [] });
let state = "follower", leader = null, votes = new Set();
let next = {}, match = {}; // for each peer: where to go on, and what it has
let committed = 0;
const values = {}, latest = {}; // the store, and each client's latest call

const termAt = (index) => (index === 0 ? 0 : disk.log[index - 1].term);
const waitForLeader = () => setTimer("election", 250, 500);

// Follows a newer term. Returns false for a message of an older term.
function isCurrent(m) {
  if (m.term > disk.term) {
    if (state === "leader") waitForLeader();
    cancelTimer("heartbeat");
    disk.term = m.term;
    disk.votedFor = null;
    state = "follower";
    leader = null;
  }
  return m.term === disk.term;
}

// The election
waitForLeader();
onTimer("election", () => {
  disk.term += 1;
  disk.votedFor = me;
  state = "candidate";
  leader = null;
  votes = new Set([me]);
  const last = disk.log.length;
  send(peers, "RequestVote", { term: disk.term, last, lastTerm: termAt(last) });
  waitForLeader();
});
on("RequestVote", (m, from) => {
  if (!isCurrent(m) || (disk.votedFor ?? from) !== from) return;
  const last = disk.log.length, lastTerm = termAt(last);
  const isBehind =
    m.lastTerm < lastTerm || (m.lastTerm === lastTerm && m.last < last);
  if (isBehind) return note(`${from}'s log is behind mine.`);
  disk.votedFor = from;
  send(from, "Vote", { term: disk.term });
  waitForLeader();
});
on("Vote", (m, from) => {
  if (!isCurrent(m) || state !== "candidate") return;
  if (votes.add(from).size < majority) return;
  state = "leader";
  cancelTimer("election");
  for (const peer of peers) {
    next[peer] = disk.log.length;
    match[peer] = 0;
  }
  heartbeat();
});

// The log
function replicate(peer) {
  const prev = next[peer], entries = disk.log.slice(prev, prev + BATCH);
  send(peer, "Append", {
    term: disk.term, prev, prevTerm: termAt(prev), entries, committed,
  });
}
function heartbeat() {
  for (const peer of peers) replicate(peer);
  setTimer("heartbeat", 100);
}
onTimer("heartbeat", heartbeat);

on("Append", (m, from) => {
  if (!isCurrent(m)) return;
  state = "follower";
  leader = from;
  waitForLeader();
  if (m.prev > disk.log.length || termAt(m.prev) !== m.prevTerm) {
    const prev = Math.min(m.prev - 1, disk.log.length);
    return send(from, "Mismatch", { term: disk.term, prev });
  }
  // Remove only entries that conflict: this message may be an old one.
  let index = m.prev;
  for (const entry of m.entries) {
    if (disk.log[index]?.term !== entry.term) {
      disk.log.splice(index);
      disk.log.push(entry);
    }
    index += 1;
  }
  commit(Math.min(m.committed, index));
  send(from, "Appended", { term: disk.term, index });
});
on("Mismatch", (m, from) => {
  if (!isCurrent(m) || state !== "leader" || m.prev >= next[from]) return;
  next[from] = m.prev;
  replicate(from);
});
on("Appended", (m, from) => {
  if (!isCurrent(m) || state !== "leader") return;
  match[from] = Math.max(match[from], m.index);
  next[from] = match[from];
  const lengths = [disk.log.length, ...Object.values(match)];
  const index = lengths.sort((a, b) => b - a)[majority - 1];
  // An entry of an older term can be lost even from a majority (figure 8).
  if (termAt(index) === disk.term) commit(index);
});

// The store
function execute({ verb, key, words }) {
  const value = values[key] ?? null;
  if (verb === "get") return value;
  if (verb === "cas" && value !== words[0]) return "failed";
  values[key] = words[words.length - 1];
  return "ok";
}
function commit(index) {
  const end = Math.min(index, committed + BATCH);
  while (committed < end) {
    const entry = disk.log[committed], { client, number } = entry.call;
    committed += 1;
    // A repeated call is in the log twice, but takes effect once.
    if (number > (latest[client]?.number ?? 0)) {
      latest[client] = { number, answer: execute(entry) };
    }
    if (state === "leader" && number === latest[client].number) {
      reply(entry.call, latest[client].answer);
    }
  }
}
// Reads go through the log too: a leader may be deposed without knowing it.
for (const verb of ["put", "get", "cas"]) {
  onCall(verb, (call, key, ...words) => {
    if (state !== "leader") return leader ? refuse(call, leader) : refuse(call);
    disk.log.push({ term: disk.term, verb, key, words, call });
    heartbeat();
  });
}

role(() => ({ name: state, epoch: disk.term }));
reportApplied(() => ({ log: disk.log, committed }));
picture("log", () => ({ log: disk.log, committed }));
