// Fetches the chunks of the page's program when they are first needed. `cargo xtask build` puts this into the program's script,
// after CHUNKS, which lists the files of each chunk, and `bytes`, which gets a file.

/* global CHUNKS, bytes, wasm_bindgen */

/** @type {Map<string, Promise<unknown>>} */
const started = new Map();

/**
 * Compiles a file. A copy that fails may come from a cache, so the second attempt asks the host, and replaces that copy.
 * @param {string} name
 */
function compile(name) {
  const attempt = async (/** @type {RequestCache} */ cache) => WebAssembly.compile(await bytes(name, cache));
  return attempt("default").catch(() => attempt("reload"));
}

/**
 * Starts a file's module once. It uses the memory and the table of the main module. After a failure, the next call tries again.
 * @param {string} name
 */
function start(name) {
  if (!started.has(name)) {
    const instance = compile(name).then((module) => WebAssembly.instantiate(module, { __wasm_split: wasm_bindgen.initSync() }));
    started.set(name, instance);
    instance.catch(() => started.delete(name));
  }
  return started.get(name);
}

/** What the main module imports: a function for each chunk, which loads it and then calls back. */
const loaders = Object.fromEntries(
  Object.entries(CHUNKS).map(([name, files]) => [
    `__wasm_split_load_${name}`,
    async (callback, data) => {
      let isLoaded = true;
      try {
        await Promise.all(files.map(start));
      } catch (problem) {
        console.error(problem);
        isLoaded = false;
      }
      wasm_bindgen.initSync().__indirect_function_table.get(callback)(data, isLoaded);
    },
  ]),
);

/** How the script after this one gets them. */
const require = () => loaders;
