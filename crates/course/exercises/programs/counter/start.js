// This counter is right only as long as nothing fails.
let total = 0;

onCall("add", (call, amount) => {
  total += amount;
  reply(call);
});
onCall("read", (call) => reply(call, total));

picture("total", () => total);
