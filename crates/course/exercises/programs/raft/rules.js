protocol({
  title: "Raft",
  clients: 3,
  calls: ["put x {c}00{n}", "get x", "cas x {c}001 {c}50{n}"],
  retries: true,
  promises: ["one leader a term", "linearizable", "service"],
  moreCalls: [
    "put y {c}00{n}",
    "put x {uniform:2}",
    "cas x {uniform:2} {uniform:2}",
    "cas x 0 {c}50{n}",
  ],
  reads: "get {key}",
  survivors: true,
});
