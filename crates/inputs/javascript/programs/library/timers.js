// JavaScript's timers, on the named timers of a server.

const running = new Map(); // by name

function setTimeout(handler, ms, ...values) {
  return startTimer("timeout", handler, ms, false, values);
}

function setInterval(handler, ms, ...values) {
  return startTimer("interval", handler, ms, true, values);
}

function sleep(ms) {
  return new Promise((resolve) => startTimer("sleep", resolve, ms, false));
}

function clearTimeout(timer) {
  if (typeof timer !== "object" || running.get(timer?.name)?.timer !== timer) return;
  running.delete(timer.name);
  cancelTimer(timer.name);
}

function clearInterval(timer) {
  clearTimeout(timer);
}

function startTimer(title, handler, ms, repeats, values = []) {
  if (typeof handler !== "function") mistake("a timer needs a function first. Leave out the `()` after its name");

  // Names are used again, so that the explorer meets equal states. A timer is therefore known by its object.
  let number = running.size + 1;
  while (running.has(`${title} #${number}`)) number++;
  const timer = { name: `${title} #${number}` };

  const delay = Math.max(1, Math.trunc(ms ?? 0));
  running.set(timer.name, { timer, handler, values, period: repeats ? delay : null });
  setTimer(timer.name, delay);
  return timer;
}

// The server offers each timer here first. Returns whether it is one of these.
function takeTimer(name) {
  const entry = running.get(name);
  if (!entry) return false;

  const { handler, values, period } = entry;
  if (period === null) running.delete(name);
  handler(...values);
  if (running.get(name) === entry) setTimer(name, period);
  return true;
}
