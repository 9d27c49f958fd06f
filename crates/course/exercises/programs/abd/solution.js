// ABD, after Attiya, Bar-Noy and Dolev (1995), with many writers. Each call
// first queries a majority, and then stores a version at a majority.
const disk = durable({ versions: {} });
const jobs = new Map(); // the calls under way at this server, by id

const stored = (key) =>
  disk.versions[key] ?? { count: 0, writer: "", value: null };
const isNewer = (a, b) =>
  a.count > b.count || (a.count === b.count && a.writer > b.writer);

function begin(call, key, value) {
  jobs.set(call.id, {
    call, key, value, phase: "Query", best: stored(key), quorum: new Set(),
  });
  send(servers, "Query", { id: call.id, key });
}
onCall("put", begin);
onCall("get", begin);

on("Query", ({ id, key }, from) => {
  send(from, "Answer", { id, phase: "Query", version: stored(key) });
});
on("Store", ({ id, key, version }, from) => {
  if (isNewer(version, stored(key))) disk.versions[key] = version;
  send(from, "Answer", { id, phase: "Store" });
});
on("Answer", ({ id, phase, version }, from) => {
  const job = jobs.get(id);
  if (!job || job.phase !== phase) return note("This answer is late.");
  if (version && isNewer(version, job.best)) job.best = version;
  if (job.quorum.add(from).size < majority) return;
  const isGet = job.value === undefined;
  if (job.phase === "Store") {
    jobs.delete(id);
    return reply(job.call, isGet ? job.best.value : "ok");
  }
  // The call's id breaks ties, even between two puts at one server.
  if (!isGet) {
    job.best = { count: job.best.count + 1, writer: id, value: job.value };
  }
  // A get stores its value too, so that no later get finds an older one.
  job.phase = "Store";
  job.quorum.clear();
  send(servers, "Store", { id, key: job.key, version: job.best });
});

picture("x", () => ({ value: stored("x").value, version: stored("x").count }));
