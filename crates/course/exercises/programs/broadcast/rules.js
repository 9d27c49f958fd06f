// No promise of "service": with it, the hunt's clients never stop calling, and
// convergence is never due. `converges` and the cases demand the answers.
protocol({
  title: "Reliable broadcast",
  clients: 3,
  calls: ["broadcast {c}00{n}", "read"],
  converges: "read",
  deadline: 2000,
  survivors: true,
  quiet: true,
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

// The items of a reply, or null if it is not a list of numbers and words.
function items(value) {
  if (!Array.isArray(value) && !(value instanceof Set)) return null;
  const list = [...value];
  const isPlain = (item) => ["number", "string"].includes(typeof item);
  return list.every(isPlain) ? list : null;
}

judge("reads show what was broadcast", (call, calls) => {
  const { server, outcome } = call;
  if (outcome === "refused") {
    return `${server} refuses a call, but every server must answer by itself.`;
  }
  if (call.verb !== "read" || outcome !== "ok") return;
  const list = items(call.value);
  if (!list) {
    return `A read must reply with a list of the values themselves, as in ` +
      `reply(call, [7, 3]), but ${server} replies ` +
      `${show(call.value)}.`;
  }
  const shows = `${server} shows [${list.join(" ")}]`;
  const sent = new Set(calls.filter((other) => other.verb === "broadcast")
    .map((other) => other.words[0]));
  const shown = new Set();
  for (const value of list) {
    if (!sent.has(value) && [...sent].some((one) => `${one}` === value)) {
      return `${server} shows the string "${value}", not the number ` +
        `${value}. The keys of an object are strings; a Set keeps numbers.`;
    }
    if (!sent.has(value)) {
      return `${shows}, but no client has broadcast ${JSON.stringify(value)}.`;
    }
    if (shown.has(value)) return `${shows}, with ${value} twice.`;
    shown.add(value);
  }

  const earlier = calls.filter((other) => other.server === server &&
    other.outcome === "ok" && other.ended <= call.began);
  const lost = earlier.find((other) =>
    other.verb === "broadcast" && !shown.has(other.words[0]));
  if (lost) {
    return `${shows}, without ${lost.words[0]}, which it has acknowledged.`;
  }
  const before = earlier.findLast((other) => other.verb === "read");
  const gone = items(before?.value)?.find((value) => !shown.has(value));
  if (gone !== undefined) {
    return `${shows}, without ${gone}, which it has shown before.`;
  }
});
