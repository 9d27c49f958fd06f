protocol({
  title: "Lamport and vector clocks",
  clients: 3,
  calls: ["tick", "pass A", "pass B", "pass C"],
  promises: "service",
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

// A call is compared with this many of the latest calls, to bound the work.
const RECENT = 12;

const isObject = (value) => typeof value === "object" && value !== null &&
  !Array.isArray(value) && !(value instanceof Set) && !(value instanceof Map);
const isStamp = (stamp) => isObject(stamp) && servers.includes(stamp.server) &&
  typeof stamp.lamport === "number" && isObject(stamp.vector) &&
  Object.entries(stamp.vector).every(([server, count]) =>
    servers.includes(server) && typeof count === "number");

// The events of an answered call. A missing entry of a vector counts as 0.
function events(call) {
  const event = (kind, { server, lamport, vector: { A = 0, B = 0, C = 0 } }) =>
    ({ kind, call, server, lamport, A, B, C });
  return call.verb === "tick" ? [event("tick", call.value)] :
    [event("send", call.value.sent), event("receipt", call.value.received)];
}
const name = (e) => `the ${e.kind} at ${e.server} (call ${e.call.id})`;
const vector = (e) => `{ A: ${e.A}, B: ${e.B}, C: ${e.C} }`;
const atMost = (e, f) => e.A <= f.A && e.B <= f.B && e.C <= f.C;

function wrongShape({ verb, words, server, value }) {
  const isRight = verb === "tick" ? isStamp(value) :
    isObject(value) && isStamp(value.sent) && isStamp(value.received);
  if (!isRight) {
    return `A ${verb} must reply with ` +
      (verb === "tick" ? "a stamp" : "{ sent, received }, each a stamp") +
      ` such as { server: "A", lamport: 1, vector: { A: 1, B: 0, C: 0 } }, ` +
      `but ${server} replies ${show(value)}.`;
  }
  const named = verb === "tick" ? value.server : value.received.server;
  const wanted = verb === "tick" ? server : words[0];
  if (named !== wanted) {
    return `The ${verb === "tick" ? "tick" : "receipt"} happens at ` +
      `${wanted}, but its stamp names the server ${named}.`;
  }
}

// Judges two events of which e happened before f.
function wrongOrder(e, f) {
  if (e.lamport < f.lamport && atMost(e, f) && !atMost(f, e)) return;
  const fact = `T${name(e).slice(1)} happened before ${name(f)}, so its`;
  return e.lamport >= f.lamport ?
    `${fact} Lamport time must be lower. But the times are ` +
      `${e.lamport} and ${f.lamport}.` :
    `${fact} vector must be lower. But the vectors are ` +
      `${vector(e)} and ${vector(f)}.`;
}

// Whether messages may lead from e to f, on another server. `sends.AB` is the
// latest time at which A may have sent to B. A copy can arrive at any time.
function mayReach(e, f, sends) {
  const may = (from, to) => (sends[from + to] ?? -1) >= e.call.began;
  const via = servers.find((other) => other !== e.server && other !== f.server);
  return may(e.server, f.server) || (may(e.server, via) && may(via, f.server));
}

function wrongPair(e, f, sends) {
  if (e.server === f.server) {
    if (e.call.ended <= f.call.began) return wrongOrder(e, f);
    // The calls overlap, so either order is possible.
    if (!wrongOrder(e, f) || !wrongOrder(f, e)) return;
    return `One of ${name(e)} and ${name(f)} came first, but their stamps ` +
      `agree on no order: ${e.lamport} with ${vector(e)}, and ` +
      `${f.lamport} with ${vector(f)}.`;
  }
  if (atMost(f, e)) [e, f] = [f, e];
  else if (!atMost(e, f)) return;
  if (mayReach(e, f, sends)) return;
  return `No messages lead from ${name(e)} to ${name(f)}, so the first ` +
    `vector must have an entry above the second. But the vectors are ` +
    `${vector(e)} and ${vector(f)}.`;
}

judge("stamps agree with happened-before", (call, calls) => {
  if (call.outcome === "refused") return `${call.server} must not refuse.`;
  if (call.outcome !== "ok") return;
  const shape = wrongShape(call);
  if (shape) return shape;
  const own = events(call);
  const order = own.length === 2 && wrongOrder(own[0], own[1]);
  if (order) return order;

  const sends = {};
  for (const { verb, words, server, outcome, value, ended } of calls) {
    if (verb !== "pass") continue;
    // An answered call names the server that replied, which is the receiver.
    const link = (outcome === "ok" ? value.sent.server : server) + words[0];
    sends[link] = Math.max(sends[link] ?? 0, ended);
  }
  for (const other of calls.slice(-RECENT)) {
    if (other.outcome !== "ok" || other.id === call.id) continue;
    for (const e of events(other)) {
      for (const f of own) {
        const fault = wrongPair(e, f, sends);
        if (fault) return fault;
      }
    }
  }
});
