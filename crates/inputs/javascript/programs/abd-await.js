// ABD, after Attiya, Bar-Noy and Dolev (1995), with several writers.
protocol({ calls: ["put x {c}00{n}", "get x"], promises: "linearizable" });
const disk = durable({ registers: {} });

const stored = (key) => disk.registers[key] ?? { count: 0, writer: "", value: null };
const newer = (a, b) => (a.count > b.count || (a.count === b.count && a.writer > b.writer) ? a : b);

onRequest("Query", ({ key }) => stored(key));
onRequest("Store", ({ key, ...version }) => {
  disk.registers[key] = newer(version, stored(key));
});

async function latest(key) {
  const versions = await quorum(servers, "Query", { key });
  return versions.reduce(newer);
}

onCall("put", async (call, key, value) => {
  const { count } = await latest(key);
  await quorum(servers, "Store", { key, count: count + 1, writer: call.id, value });
  reply(call);
});

onCall("get", async (call, key) => {
  const version = await latest(key);
  await quorum(servers, "Store", { key, ...version }); // so that no later read finds an older one
  reply(call, version.value);
});

label("QueryReply", ({ count, value }) => `${value ?? "nil"}, version ${count}`);
label("Store", ({ count, value }) => `Store ${value ?? "nil"}, version ${count}`);
picture("x", () => ({ value: stored("x").value, version: stored("x").count }));
