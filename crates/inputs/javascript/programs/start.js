// Every server runs this program. Its top-level variables are that server's memory.
protocol({ title: "Tell everybody", calls: ["put x {c}00{n}", "get x"], promises: "linearizable", faults: ["delays", "loss"] });
const values = {};

onCall("put", (call, key, value) => {
  values[key] = value;
  send(peers, "Copy", { key, value });
  reply(call); // Too early? "Try to break it" finds out.
});
onCall("get", (call, key) => reply(call, values[key] ?? null));
on("Copy", ({ key, value }) => { values[key] = value; });
picture("values", () => values);
