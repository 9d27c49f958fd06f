protocol({
  title: "Single-decree Paxos",
  clients: 3,
  calls: ["propose {c}00{n}"],
  count: 1,
  timeout: 3000,
  promises: "service",
  survivors: true,
});

const shown = (value) => JSON.stringify(value ?? null);

judge("one value, which was proposed", (call, calls) => {
  if (call.outcome !== "ok") return;
  const says = `${call.server} answers ${call.client}'s ` +
    `“propose ${call.words[0]}” with ${shown(call.value)}`;
  // A call without an answer may still take effect. A refused call may not.
  const isProposed = calls.some((other) =>
    other.outcome !== "refused" && other.words[0] === call.value);
  if (!isProposed) {
    return `${says}, but no client has proposed that value, or its call was ` +
      "refused. The answer must be the chosen value.";
  }
  const rival = calls.find((other) =>
    other.outcome === "ok" && other.value !== call.value);
  if (rival) {
    return `Two values are chosen: ${rival.server} has told ${rival.client} ` +
      `that the value is ${shown(rival.value)}, but ${says}.`;
  }
});
