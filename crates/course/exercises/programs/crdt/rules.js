// No promise of "service": with it, the hunt's clients never stop calling, and
// convergence is never due. `converges` and the cases demand the answers.
protocol({
  title: "A set that survives partitions",
  clients: 3,
  calls: ["add x", "add y", "remove x", "remove y", "read"],
  converges: "read",
  moreCalls: ["add z{uniform:3}", "remove z{uniform:3}", "add v{c}.{n}"],
  deadline: 2000,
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

// Clients cannot see which adds a remove knew of. So this judge faults only
// reads that are wrong in either case. The exercise's cases test the rest.
judge("reads follow adds and removes", (call, calls) => {
  const { server, outcome } = call;
  if (outcome === "refused") {
    return `${server} refuses a call, but every server must answer by itself.`;
  }
  if (call.verb !== "read" || outcome !== "ok") return;
  const list = items(call.value);
  if (!list) {
    return `A read must reply with a list of the values themselves, as in ` +
      `reply(call, ["x", "y"]), but ${server} replies ` +
      `${show(call.value)}.`;
  }
  const shows = `${server} shows [${list.join(" ")}]`;

  // For each item and verb: the latest time at which such a call may have taken
  // effect, and the latest one that this server acknowledged before the read.
  const until = { add: new Map(), remove: new Map() };
  const own = { add: new Map(), remove: new Map() };
  const addedElsewhere = new Set();
  for (const other of calls) {
    const { verb, ended } = other, item = other.words[0];
    if (verb !== "add" && verb !== "remove") continue;
    until[verb].set(item, Math.max(until[verb].get(item) ?? 0, ended));
    if (other.server !== server) {
      if (verb === "add") addedElsewhere.add(item);
    } else if (ended <= call.began) own[verb].set(item, other);
  }

  const shown = new Set();
  for (const item of list) {
    if (!until.add.has(item)) {
      return `${shows}, but no client has added ${JSON.stringify(item)}.`;
    }
    if (shown.has(item)) return `${shows}, with ${item} twice.`;
    shown.add(item);
    const remove = own.remove.get(item);
    if (!remove || addedElsewhere.has(item)) continue;
    if (until.add.get(item) <= remove.began) {
      return `${shows}, although it has acknowledged “remove ${item}” ` +
        `(call ${remove.id}), and knew of every add of ${item} by then.`;
    }
  }
  for (const [item, add] of own.add) {
    if (!shown.has(item) && (until.remove.get(item) ?? 0) <= add.began) {
      return `${shows}, although it has acknowledged “add ${item}” ` +
        `(call ${add.id}), and no remove can have known of that add.`;
    }
  }
});
