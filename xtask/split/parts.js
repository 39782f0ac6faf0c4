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
  const bytes = (await bytesAt(file)).slice(...range.split("-"));
  return new Response(bytes, { headers: { "Content-Type": "application/wasm" } });
}
