// Every server calls itself the leader, and keeps its own values.
const disk = durable({ term: 0, log: [] });
let state = "follower";
let applied = 0; // the number of log entries that this server has executed
const values = {};

setTimer("election", 250, 500);
onTimer("election", () => {
  disk.term += 1;
  state = "leader"; // Ask the peers for their votes first.
});

// Once the election works, put these calls into a replicated log.
onCall("put", (call, key, value) => {
  values[key] = value;
  reply(call);
});
onCall("get", (call, key) => reply(call, values[key] ?? null));
onCall("cas", (call, key, expected, value) => {
  if (values[key] !== expected) return reply(call, "failed");
  values[key] = value;
  reply(call);
});

role(() => ({ name: state, epoch: disk.term }));
// A run fails as soon as an applied entry is lost, or differs between servers.
reportApplied(() => disk.log.slice(0, applied));
