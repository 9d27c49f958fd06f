/**
 * A file of the program. It lies beside this script.
 * @param {string} name
 * @param {RequestCache} cache
 */
async function bytes(name, cache) {
  const response = await fetch(import.meta.url.replace(/\.js$/, `-${name}.wasm`), { cache });
  if (!response.ok) throw new Error(`${response.url}: ${response.status} ${response.statusText}`);
  return response.arrayBuffer();
}
