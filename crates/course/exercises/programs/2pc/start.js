// A commits every transaction at once, and asks nobody for a vote.
const states = {};

onCall("commit", (call, id, veto) => send("A", "Begin", { id, veto, call }));
on("Begin", ({ id, veto, call }) => {
  send(servers, "Decision", { id, outcome: "committed" });
  reply(call, "committed");
});
on("Decision", ({ id, outcome }) => {
  states[id] = outcome;
});
onCall("status", (call, id) => reply(call, states[id] ?? "unknown"));

role(() => ({ name: me === "A" ? "coordinator" : "participant" }));
picture("transactions", () => states);
