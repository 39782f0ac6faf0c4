// Opens the page without a network, from what start.js and this have kept of the last visit. Pages come
// from the network if there is one. The files of a release never change, so they come from the copy.
const KEPT = `lock-simulator ${registration.scope}`;
const OFFLINE = `<!doctype html><html lang="en"><title>Offline</title>
<meta name="viewport" content="width=device-width"><meta name="color-scheme" content="light dark">
<body style="font: 18px/1.5 system-ui; margin: 2em"><h1>You are offline</h1>
<p>This page needs a network on its first visit. <a href="${registration.scope}">Open the simulator</a></p>`;

async function answer(request) {
  const cache = await caches.open(KEPT);
  // A query is for the program.
  const kept = await cache.match(request, { ignoreSearch: true, ignoreVary: true });
  const isOfRelease = /\/app-[0-9a-f]+\//.test(request.url);
  if (kept && isOfRelease) return kept;
  try {
    const response = await fetch(request);
    if (response.ok && (isOfRelease || /\.html($|\?)/.test(request.url))) await cache.put(request.url.split("?")[0], response.clone());
    return response;
  } catch (error) {
    if (kept) return kept;
    if (request.mode !== "navigate") throw error;
    return new Response(OFFLINE, { status: 503, headers: { "Content-Type": "text/html; charset=utf-8" } });
  }
}

addEventListener("activate", (event) => event.waitUntil(clients.claim()));
addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  if (method === "GET" && url.startsWith(registration.scope)) event.respondWith(answer(event.request));
});
