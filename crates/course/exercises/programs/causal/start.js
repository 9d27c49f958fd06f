// Each server delivers a post as soon as it arrives, which may be too soon.
const log = [];

onCall("post", (call, value) => {
  log.push(value);
  send(peers, "Post", { value });
  reply(call);
});
onCall("read", (call) => reply(call, log));
on("Post", ({ value }) => { log.push(value); });

picture("log", () => log);
