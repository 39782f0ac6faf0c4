// Replaces `fetch` in the worker of a packed page. `program.js` serves the files from the packs.
export async function fetch(url) {
  const { port1, port2 } = new MessageChannel();
  postMessage(`${url}`, { transfer: [port2] });
  const { data } = await new Promise((resolve) => (port1.onmessage = resolve));
  if (!data) throw new Error(`${url} could not be loaded.`);
  return new Response(data, { headers: { "Content-Type": "application/wasm" } });
}
