// No promise of "service": with it, the hunt's clients never stop calling, and
// convergence is never due. `converges` and the cases demand the answers.
protocol({
  title: "Causal delivery",
  servers: 4,
  clients: 4,
  calls: ["post {c}00{n}", "read"],
  faults: ["duplicates", "delays", "pauses"],
  converges: "read",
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

// Finds a post that a read shows without one of its causes, or before it. The
// known causes are the values that the post's server had acknowledged or shown.
// `place` maps each value of the read to its position.
function earlyPost(place, calls) {
  const rank = (value) => place.get(value) ?? Infinity;
  // For each server: its cause that stands last in the read, and the length of
  // its longest read. Later reads begin with the same values, so skip those.
  const last = {}, length = {};
  let running = [];
  for (const call of calls) {
    for (const { verb, words, value, server, ended } of running) {
      if (ended > call.began) continue;
      const known = length[server] ?? 0;
      const causes = verb === "post" ? words : [...value].slice(known);
      if (verb === "read") length[server] = known + causes.length;
      for (const cause of causes) {
        if (rank(cause) >= rank(last[server] ?? cause)) last[server] = cause;
      }
    }
    running = running.filter((other) => other.ended > call.began);
    if (call.outcome === "ok") running.push(call);
    const value = call.words[0], cause = last[call.server];
    if (call.verb !== "post" || cause === undefined) continue;
    if (rank(cause) > rank(value)) return { value, cause, at: call.server };
  }
}

judge("causes are read first", (call, calls) => {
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
  const posts = calls.filter((other) => other.verb === "post");
  const posted = new Set(posts.map((post) => post.words[0]));
  // Two posts of one value cannot be told apart.
  if (posted.size < posts.length) return;
  const place = new Map();
  for (const value of list) {
    if (!posted.has(value)) {
      return `${shows}, but no client has posted ${JSON.stringify(value)}.`;
    }
    if (place.has(value)) return `${shows}, with ${value} twice.`;
    place.set(value, place.size);
  }

  const earlier = calls.filter((other) => other.server === server &&
    other.outcome === "ok" && other.ended <= call.began);
  const lost = earlier.find((other) =>
    other.verb === "post" && !place.has(other.words[0]));
  if (lost) {
    return `${shows}, without ${lost.words[0]}, which it has acknowledged.`;
  }
  const before = earlier.findLast((other) => other.verb === "read");
  const gone = items(before?.value)?.find((value) => !place.has(value));
  if (gone !== undefined) {
    return `${shows}, without ${gone}, which it has shown before.`;
  }

  const early = earlyPost(place, calls);
  if (!early) return;
  const { value, cause, at } = early;
  return `${shows}, with ${value} ${place.has(cause) ? "before" : "but not"} ` +
    `its cause ${cause}. ${at} had delivered ${cause} when it got ` +
    `“post ${value}”.`;
});
