// Earlier releases kept an offline copy with a service worker at this address. A browser that still
// has that worker gets this one as its update, which deletes the copy and then itself.
addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) =>
  event.waitUntil(caches.delete(`lock-simulator ${registration.scope}`).then(() => registration.unregister())),
);
