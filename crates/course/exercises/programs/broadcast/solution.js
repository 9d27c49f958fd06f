const disk = durable({ values: new Set() });
// The values that each peer has not acknowledged. A restart loses the
// acknowledgements, so the server then offers every value again.
const owed = new Map(peers.map((peer) => [peer, new Set(disk.values)]));

// Every server relays a new value, because its first server may die.
function learn(value) {
  if (disk.values.has(value)) return;
  disk.values.add(value);
  for (const values of owed.values()) values.add(value);
}

onCall("broadcast", (call, value) => {
  learn(value);
  reply(call);
});
onCall("read", (call) => reply(call, [...disk.values]));

every("send", 200, () => {
  for (const [peer, values] of owed) {
    for (const value of values) send(peer, "Value", { value });
  }
});
// Acknowledge a copy too: the first acknowledgement may be lost.
on("Value", ({ value }, from) => {
  learn(value);
  send(from, "Ack", { value });
});
on("Ack", ({ value }, from) => owed.get(from).delete(value));

picture("values", () => disk.values);
