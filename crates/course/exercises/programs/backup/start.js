// A serves every call. B has no copy, and never takes over.
const values = {};

onCall("put", (call, key, value) => {
  if (me !== "A") return refuse(call, "A");
  values[key] = value;
  reply(call);
});
onCall("get", (call, key) => {
  if (me !== "A") return refuse(call, "A");
  reply(call, values[key] ?? null);
});

role(() => ({ name: me === "A" ? "primary" : "backup" }));
picture("values", () => values);
