// A is the primary, and B its backup. The survivor of a crash serves alone.
const other = peers[0];
const values = {};
const updates = new Map(); // the puts that are not applied yet, by number
let numbered = 0, applied = 0, isAlone = false;
const isPrimary = () => me === "A" || isAlone;

function applyNext() {
  applied += 1;
  const { call, key, value } = updates.get(applied);
  updates.delete(applied);
  values[key] = value;
  if (me === "A") reply(call);
}

onCall("put", (call, key, value) => {
  if (!isPrimary()) return refuse(call, "A");
  if (isAlone) {
    values[key] = value;
    return reply(call);
  }
  // The put stays invisible until the backup has it.
  numbered += 1;
  updates.set(numbered, { call, key, value });
  send(other, "Update", { number: numbered, key, value });
});
onCall("get", (call, key) => {
  if (isPrimary()) reply(call, values[key] ?? null);
  else refuse(call, "A");
});

// Updates can overtake each other, so the backup waits at a gap.
on("Update", (update) => {
  updates.set(update.number, update);
  while (updates.has(applied + 1)) applyNext();
  send(other, "Ack", { number: applied });
});
on("Ack", ({ number }) => {
  while (applied < number) applyNext();
});

// Heartbeats arrive at most 100 + 40 ms apart, so a longer silence is a crash.
every("heartbeat", 100, () => {
  if (!isAlone) send(other, "Alive", {});
});
setTimer("silence", 200);
on("Alive", () => setTimer("silence", 200));
onTimer("silence", () => {
  isAlone = true;
  while (applied < numbered) applyNext();
});

role(() => ({ name: isPrimary() ? "primary" : "backup" }));
picture("values", () => values);
