// An observed-remove set. `added` maps the tag of each add to its item, and
// `removed` holds the tags of the adds that are undone. Both only grow.
const disk = durable({ count: 0, added: new Map(), removed: new Set() });

function items() {
  const present = new Set();
  for (const [tag, item] of disk.added) {
    if (!disk.removed.has(tag)) present.add(item);
  }
  return present;
}

// Every add gets a new tag, even if the item is present. The count is on disk,
// so that a restart repeats no tag.
onCall("add", (call, item) => {
  disk.count += 1;
  disk.added.set(`${me}${disk.count}`, item);
  reply(call);
});
// A remove undoes only the adds that this server knows of.
onCall("remove", (call, item) => {
  for (const [tag, added] of disk.added) {
    if (added === item) disk.removed.add(tag);
  }
  reply(call);
});
onCall("read", (call) => reply(call, [...items()]));

// A union ignores order and copies, and the next round makes up for a loss.
every("gossip", 200, () => {
  send(peers, "State", { added: disk.added, removed: disk.removed });
});
on("State", ({ added, removed }) => {
  for (const [tag, item] of added) disk.added.set(tag, item);
  for (const tag of removed) disk.removed.add(tag);
});

picture("items", items);
picture("removed", () => disk.removed);
