// Replaces `fetch` in the splitter's loader. Each file is a concatenation of several modules, and
// the URL fragment selects the byte range of one module.
import { cached } from "./cached.js";

const bytesAt = cached(async (url) => {
  const response = await fetch(url);
  if (!response.ok) throw new Error(`${url} could not be loaded: ${response.status}`);
  return response.arrayBuffer();
});

export async function fetchPart(url) {
  const [file, range] = `${url}`.split("#");
  return new Uint8Array(await bytesAt(file)).subarray(...range.split("-").map(Number));
}

/** Replaces `instantiateStreaming`, which costs more than compiling one of the many small modules does. */
export const instantiatePart = async (bytes, imports) => WebAssembly.instantiate(await bytes, imports);

/** Starts to download files. If that fails, the loader tries again and reports the error. */
export function prefetchFiles(files) {
  for (const file of files) bytesAt(new URL(file, import.meta.url).href).catch(() => {});
}
