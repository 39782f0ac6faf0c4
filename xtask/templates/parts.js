// Replaces `fetch` in the splitter's loader. A file has several modules, one after the other, and
// the fragment of an address says which bytes are meant.
import { cached } from "./cached.js";

const bytesAt = cached(async (address) => {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} could not be loaded: ${response.status}`);
  return response.arrayBuffer();
});

export async function fetchPart(address) {
  const [file, range] = `${address}`.split("#");
  const bytes = (await bytesAt(file)).slice(...range.split("-"));
  return new Response(bytes, { headers: { "Content-Type": "application/wasm" } });
}
