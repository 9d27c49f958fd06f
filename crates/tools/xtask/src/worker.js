// Both ends of a web worker that runs this script again. web/src/base/workers.rs says what they exchange.

/* global wasm_bindgen */

/** @typedef {{ module: WebAssembly.Module, request: string }} Question */

/** Starts a worker. Its caller asks one question at a time. */
function startWorker() {
  const worker = new Worker(import.meta.url, { type: "module" });
  // A panic is an uncaught error in the worker. The page then gives its piece to another.
  const failure = new Promise((resolve) => {
    worker.onerror = (event) => {
      event.preventDefault();
      resolve(null);
    };
  });
  return {
    /**
     * @param {WebAssembly.Module} module
     * @param {string} request
     */
    ask(module, request) {
      worker.postMessage({ module, request });
      return Promise.race([new Promise((resolve) => (worker.onmessage = ({ data }) => resolve(data))), failure]);
    },
    terminate: () => worker.terminate(),
  };
}

/** @param {MessageEvent<Question>} event */
async function answerPage({ data: { module, request } }) {
  // @ts-expect-error -- The program's script follows this one.
  const program = wasm_bindgen;
  try {
    await program({ module_or_path: module });
    postMessage(await program.answer_page(request));
  } catch (problem) {
    console.error(problem);
    postMessage(null);
  }
}

if ("WorkerGlobalScope" in globalThis) {
  addEventListener("message", answerPage);
  addEventListener("messageerror", () => postMessage(null));
} else {
  Object.assign(globalThis, { LIGHTCONE_WORKER: startWorker });
}

