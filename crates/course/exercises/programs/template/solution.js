const disk = durable({ count: 0 });

// Of three servers, A gives 3, 6, 9 and B gives 4, 7, 10.
onCall("ticket", (call) => {
  disk.count += 1;
  reply(call, disk.count * servers.length + servers.indexOf(me));
});

picture("count", () => disk.count);
