// Earlier releases served an offline cache from a service worker at this URL. Browsers that still
// have it receive this script as an update, which deletes the cache and unregisters itself.
addEventListener("install", () => skipWaiting());
addEventListener("activate", (event) =>
  event.waitUntil(caches.delete(`lock-simulator ${registration.scope}`).then(() => registration.unregister())),
);
