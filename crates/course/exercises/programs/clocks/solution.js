// The clocks are on disk, so that a restart repeats no stamp.
const disk = durable({ lamport: 0, vector: { A: 0, B: 0, C: 0 } });

// Counts an event of this server, and returns its stamp.
function stamp() {
  disk.lamport += 1;
  disk.vector[me] += 1;
  return { server: me, lamport: disk.lamport, vector: disk.vector };
}

onCall("tick", (call) => reply(call, stamp()));
onCall("pass", (call, to) => send(to, "Pass", { call, sent: stamp() }));

// A receipt follows both the send and this server's earlier events. So take
// the maximum of the two clocks, and then count the receipt itself.
on("Pass", ({ call, sent }) => {
  disk.lamport = Math.max(disk.lamport, sent.lamport);
  for (const server of servers) {
    disk.vector[server] = Math.max(disk.vector[server], sent.vector[server]);
  }
  reply(call, { sent, received: stamp() });
});

picture("lamport", () => disk.lamport);
picture("vector", () => disk.vector);
