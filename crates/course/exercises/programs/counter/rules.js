protocol({
  title: "A counter that counts once",
  servers: 1,
  calls: ["add 1", "read"],
  retries: true,
  promises: "service",
  moreCalls: ["add 5", "add 0"],
  reads: "read",
});

// A reply as text. JSON.stringify refuses a Set or a Map.
function show(value) {
  if (value instanceof Map) return "a Map";
  if (value instanceof Set) return "a Set";
  if (Array.isArray(value)) return `[${value.map(show).join(", ")}]`;
  if (typeof value !== "object" || value === null) {
    return JSON.stringify(value) ?? "no value";
  }
  const field = ([key, item]) => `${key}: ${show(item)}`;
  return `{ ${Object.entries(value).map(field).join(", ")} }`;
}

// An add without an answer may have counted or not, so a read has two bounds.
judge("each add counts once", (call, calls) => {
  if (call.verb !== "read" || call.outcome !== "ok") return;
  const { client, value } = call;
  if (typeof value !== "number") {
    return `A read must reply with a number, as in reply(call, 5), but ` +
      `${client} gets ${show(value)}.`;
  }
  let least = 0, most = 0;
  for (const { verb, words, ended } of calls) {
    if (verb !== "add") continue;
    const amount = words[0];
    if (typeof amount !== "number" || amount < 0) return;
    most += amount;
    if (ended <= call.began) least += amount;
  }
  if (value > most) {
    return `${client} reads ${value}, but all adds so far sum to only ` +
      `${most}. An add has counted more than once.`;
  }
  if (value < least) {
    return `${client} reads ${value}, but the adds that were acknowledged ` +
      `before this read sum to ${least}. An acknowledged add is lost.`;
  }
});
