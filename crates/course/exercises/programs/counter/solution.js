// `latest` holds the number of each client's latest add. A client makes one
// call at a time, so a call with that number or a lower one is a copy.
const disk = durable({ total: 0, latest: {} });

onCall("add", (call, amount) => {
  if (call.number > (disk.latest[call.client] ?? 0)) {
    // No message lies between these changes, so they are written together.
    disk.total += amount;
    disk.latest[call.client] = call.number;
  } else note(`${call.id} is a copy.`);
  // Reply after the write. Reply to a copy too: the first answer may be lost.
  reply(call);
});
onCall("read", (call) => reply(call, disk.total));

picture("total", () => disk.total);
picture("latest", () => disk.latest);
