// A server chooses the first value that it hears of, and tells its peers.
const disk = durable({ chosen: null });

onCall("propose", (call, value) => {
  disk.chosen = disk.chosen ?? value;
  send(peers, "Chosen", { value: disk.chosen });
  reply(call, disk.chosen);
});
on("Chosen", ({ value }) => {
  disk.chosen = disk.chosen ?? value;
});

picture("chosen", () => disk.chosen);
