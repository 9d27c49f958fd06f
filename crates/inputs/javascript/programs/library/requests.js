// Requests and their replies. A request travels as { $request: id, m }, and its reply as { $reply: id, m }.

const responders = new Map(); // by kind
const openRequests = new Map(); // by id

// An id begins with the number of the server's start, so that a reply from before a restart never matches.
const starts = durable({ count: firstStartNumber() });
const startNumber = ++starts.count;
let requestCount = 0;

function onRequest(kind, handler) {
  if (typeof kind !== "string" || typeof handler !== "function") mistake("`onRequest` needs a kind in quotes, and a function");
  if (responders.has(kind)) mistake(`\`onRequest\` was already called for "${kind}"`);
  responders.set(kind, handler);
}

function rpc(to, kind, m = {}, ms = 1000) {
  if (typeof to !== "string") mistake("`rpc` needs the name of one server. For a list, use `quorum`");
  return request({ silent: new Set([to]), kind, m, need: 1 }, ms, false).then((answers) => answers[0]);
}

function quorum(list, kind, m = {}, n) {
  if (typeof list !== "object") mistake("`quorum` needs a list of servers. For one server, use `rpc`");
  const silent = new Set(list);
  return request({ silent, kind, m, need: n ?? Math.floor(silent.size / 2) + 1 }, 1000, true);
}

function request({ silent, kind, m, need }, ms, retries) {
  const id = `${startNumber}.${++requestCount}`;
  send(silent, kind, { $request: id, m });
  if (need <= 0) return Promise.resolve([]);

  return new Promise((resolve) => {
    const timers = [startTimer(`${kind} timeout`, giveUp, ms, false, [id])];
    if (retries) timers.push(startTimer(`${kind} retry`, askAgain, 200, true, [id]));
    openRequests.set(id, { silent, kind, m: structuredClone(m), need, answers: [], timers, resolve });
  });
}

function askAgain(id) {
  const { silent, kind, m } = openRequests.get(id);
  send(silent, kind, { $request: id, m });
}

function giveUp(id) {
  const { silent, kind } = openRequests.get(id);
  const error = new Error(silent.size > 0 ? `no answer to ${kind} from ${[...silent].join(", ")}` : `too few answers to ${kind}`);
  error.name = "TimeoutError";
  closeRequest(id, Promise.reject(error));
}

function closeRequest(id, result) {
  const { timers, resolve } = openRequests.get(id);
  openRequests.delete(id);
  for (const timer of timers) clearTimeout(timer);
  resolve(result);
}

// The server hands each request to this function, and each reply to the next.
function takeRequest({ $request: id, m }, from, kind) {
  const handler = responders.get(kind);
  if (!handler) mistake(`${from} requests "${kind}", but the program has no \`onRequest("${kind}", …)\``);

  const respond = (value) => send(from, `${kind}Reply`, { $reply: id, m: value });
  const result = handler(m, from);
  if (result instanceof Promise) result.then(respond);
  else respond(result);
}

function takeReply({ $reply: id, m }, from) {
  const open = openRequests.get(id);
  if (!open?.silent.delete(from)) return note("This reply is late, or a copy. Nothing waits for it.");

  open.answers.push(m);
  note(`${open.kind} has ${open.answers.length} of ${open.need} answers.`);
  if (open.answers.length >= open.need) closeRequest(id, open.answers);
}
