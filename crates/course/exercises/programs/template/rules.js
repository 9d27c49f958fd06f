// Students get this file, with its comments.
protocol({
  title: "Ticket numbers",
  servers: 3,
  calls: ["ticket"],
  promises: "service",
});

// A judge runs when a call ends. It returns a sentence if the call is wrong.
judge("no number is given twice", (call, calls) => {
  if (call.outcome !== "ok") return;
  if (typeof call.value !== "number") {
    return "A ticket must be a number, as in reply(call, 5).";
  }

  const twin = calls.find((it) => it.id !== call.id && it.value === call.value);
  if (twin) {
    return `${call.client} gets ${call.value}, which ${twin.client} already has.`;
  }
});
