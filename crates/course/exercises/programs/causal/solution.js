const log = [];
// The number of each server's posts in the log: a vector clock.
const delivered = Object.fromEntries(servers.map((server) => [server, 0]));
// Posts that wait for a cause. A post's `past` is its sender's vector clock.
let buffer = [];

const isCopy = ({ sender, past }) => past[sender] < delivered[sender];
const isReady = ({ sender, past }) =>
  past[sender] === delivered[sender] &&
  servers.every((server) => past[server] <= delivered[server]);

function deliver({ sender, value }) {
  log.push(value);
  delivered[sender] += 1;
}

onCall("post", (call, value) => {
  const post = { value, sender: me, past: { ...delivered } };
  deliver(post);
  send(peers, "Post", post);
  reply(call);
});
onCall("read", (call) => reply(call, log));

on("Post", (post) => {
  if (isCopy(post)) return note("This post is a copy.");
  buffer.push(post);
  // Each delivery may free a post anywhere in the buffer.
  while (buffer.some(isReady)) deliver(buffer.find(isReady));
  buffer = buffer.filter((waiting) => !isCopy(waiting));
});

picture("log", () => log);
picture("waiting", () => new Set(buffer.map((post) => post.value)));
