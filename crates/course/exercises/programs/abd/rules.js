protocol({
  title: "ABD, a register on majorities",
  clients: 3,
  calls: ["put x {c}00{n}", "get x"],
  promises: ["linearizable", "service"],
  moreCalls: ["put y {c}00{n}", "get y"],
  reads: "get {key}",
  deadline: 10000,
  survivors: true,
});
