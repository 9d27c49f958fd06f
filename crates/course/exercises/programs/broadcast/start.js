// Each server keeps its values to itself. Make them reach the others.
const values = new Set();

onCall("broadcast", (call, value) => {
  values.add(value);
  reply(call);
});
onCall("read", (call) => reply(call, [...values]));

picture("values", () => values);
