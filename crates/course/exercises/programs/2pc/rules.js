protocol({
  title: "Two-phase commit",
  clients: 3,
  calls: [
    "commit t{c}.{n} none",
    "commit t{c}.{n} none",
    "commit t{c}.{n} C",
    "status t1.{uniform:3}",
    "status t2.{uniform:3}",
    "status t{c}.{uniform:6}",
  ],
  count: 4,
  promises: "service",
  moreCalls: ["commit t{c}.{n} A", "commit t{c}.{n} B"],
  reads: "status {key}",
  deadline: 2000,
  interim: "prepared",
});

const OUTCOMES = ["committed", "aborted"];
const STATES = ["unknown", "prepared", "committed", "aborted"];
const text = (call) => `“${call.verb} ${call.words.join(" ")}”`;
const says = (call) => `${call.server} answers ${text(call)} with`;

judge("one outcome", (call, calls) => {
  if (call.outcome !== "ok") return;
  const id = call.words[0], value = call.value;
  const allowed = call.verb === "commit" ? OUTCOMES : STATES;
  if (!allowed.includes(value)) {
    return `${says(call)} ${JSON.stringify(value ?? null)}, but the answer ` +
      `must be one of these: ${allowed.join(", ")}.`;
  }
  const related = calls.filter((other) => other.words[0] === id);
  if (value === "committed") {
    const requests = related.filter((other) =>
      other.verb === "commit" && other.outcome !== "refused");
    if (requests.length === 0) {
      return `${says(call)} “committed”, but no server has accepted a call ` +
        `to commit ${id}.`;
    }
    if (requests.every((request) => request.words[1] !== "none")) {
      return `${says(call)} “committed”, but ${requests[0].words[1]} must ` +
        `vote no on ${id}. A single no aborts a transaction.`;
    }
  }
  for (const other of related) {
    if (!OUTCOMES.includes(other.value) || other.value === value) continue;
    if (OUTCOMES.includes(value)) {
      return `${id} has two outcomes: ${says(other)} “${other.value}”, and ` +
        `${says(call)} “${value}”.`;
    }
    const isLater = other.ended < call.began;
    if (value === "unknown" && other.value === "committed" && isLater) {
      return `${says(other)} “committed”, and later ${says(call)} ` +
        `“unknown”. So ${call.server} never voted, or has forgotten its yes.`;
    }
  }
});
