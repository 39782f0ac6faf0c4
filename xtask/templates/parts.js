// Replaces `fetch` in the splitter's loader. A file has several modules, one after the other, and
// the fragment of an address says which bytes are meant.
const files = new Map();

async function bytesAt(address) {
  const response = await fetch(address);
  if (!response.ok) throw new Error(`${address} could not be loaded: ${response.status}`);
  return response.arrayBuffer();
}

export async function fetchPart(address) {
  const [file, range] = `${address}`.split("#");
  if (!files.has(file)) files.set(file, bytesAt(file));
  // After a failure, the next call tries again.
  files.get(file).catch(() => files.delete(file));
  const bytes = (await files.get(file)).slice(...range.split("-"));
  return new Response(bytes, { headers: { "Content-Type": "application/wasm" } });
}
