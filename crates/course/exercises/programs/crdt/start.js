// Each server tells the others of its changes. That works until messages are
// lost or cross each other.
const items = new Set();

onCall("add", (call, item) => {
  items.add(item);
  send(peers, "Add", { item });
  reply(call);
});
onCall("remove", (call, item) => {
  items.delete(item);
  send(peers, "Remove", { item });
  reply(call);
});
onCall("read", (call) => reply(call, [...items]));
on("Add", ({ item }) => items.add(item));
on("Remove", ({ item }) => items.delete(item));

picture("items", () => items);
