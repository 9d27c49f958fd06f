// The functions of `Promise` that are made of `then`. They queue their jobs in the order of ECMA-262, section 27.2.

// Calls `watch(promise, keep)` for each item, and `finish` with the kept results once all are there.
function gather(items, watch, finish) {
  const results = [];
  let missing = 0;
  for (const item of items) {
    const place = missing++;
    results.push(undefined);
    watch(Promise.resolve(item), (result) => {
      results[place] = result;
      if (--missing === 0) finish(results);
    });
  }
  if (missing === 0) finish(results);
}

function all(items) {
  return new Promise((resolve, reject) => gather(items, (promise, keep) => promise.then(keep, reject), resolve));
}

function allSettled(items) {
  const watch = (promise, keep) =>
    promise.then(
      (value) => keep({ status: "fulfilled", value }),
      (reason) => keep({ status: "rejected", reason }),
    );
  return new Promise((resolve) => gather(items, watch, resolve));
}

function any(items) {
  return new Promise((resolve, reject) => {
    gather(items, (promise, keep) => promise.then(resolve, keep), (errors) => {
      const error = new Error("All promises were rejected");
      error.name = "AggregateError";
      error.errors = errors;
      reject(error);
    });
  });
}

function race(items) {
  return new Promise((resolve, reject) => {
    for (const item of items) Promise.resolve(item).then(resolve, reject);
  });
}

function thenFinally(promise, handler) {
  if (typeof handler !== "function") return promise.then();
  return promise.then(
    (value) => Promise.resolve(handler()).then(() => value),
    (reason) => Promise.resolve(handler()).then(() => { throw reason; }),
  );
}
