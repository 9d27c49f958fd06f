// Every server counts for itself, from 1.
let count = 0;

onCall("ticket", (call) => {
  count += 1;
  reply(call, count);
});

picture("count", () => count);
