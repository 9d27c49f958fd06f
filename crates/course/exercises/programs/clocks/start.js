// The messages and replies are complete, but the clocks stand still.
let lamport = 0;
const vector = { A: 0, B: 0, C: 0 };

function stamp() {
  return { server: me, lamport, vector };
}

onCall("tick", (call) => reply(call, stamp()));
onCall("pass", (call, to) => send(to, "Pass", { call, sent: stamp() }));
on("Pass", ({ call, sent }) => reply(call, { sent, received: stamp() }));

picture("lamport", () => lamport);
picture("vector", () => vector);
