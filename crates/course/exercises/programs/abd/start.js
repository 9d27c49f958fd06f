// A put tells the peers but does not wait for them. A get asks nobody.
const disk = durable({ values: {} });

onCall("put", (call, key, value) => {
  disk.values[key] = value;
  send(peers, "Store", { key, value });
  reply(call);
});
onCall("get", (call, key) => reply(call, disk.values[key] ?? null));
on("Store", ({ key, value }) => {
  disk.values[key] = value;
});

picture("x", () => disk.values.x ?? null);
