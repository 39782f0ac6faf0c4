// Replaces `fetch` in the worker of a packed page. `program.js` answers from the packs.
export async function fetch(address) {
  const { port1, port2 } = new MessageChannel();
  postMessage(`${address}`, [port2]);
  const { data } = await new Promise((resolve) => (port1.onmessage = resolve));
  if (!data) throw new Error(`${address} could not be loaded.`);
  return new Response(data, { headers: { "Content-Type": "application/wasm" } });
}
