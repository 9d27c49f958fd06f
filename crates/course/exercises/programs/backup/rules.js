protocol({
  title: "Primary and backup",
  servers: 2,
  clients: 3,
  calls: ["put x {c}00{n}", "get x"],
  promises: ["linearizable", "service"],
  faults: ["crashes"],
  faulty: 1,
  moreCalls: ["put y {c}00{n}", "get y"],
  reads: "get {key}",
  deadline: 2000,
  survivors: true,
});
