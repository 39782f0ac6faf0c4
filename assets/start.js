// Loads and starts the program of a page.
import { showFailure, showWaiting, start } from "./replay.js";

const { script, wasm } = document.querySelector("script[data-script]").dataset;
const at = (file) => new URL(file, document.baseURI);

const query = new URLSearchParams(location.search);
const theme = query.get("theme");
if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
// Older links show a figure alone, which has a page of its own now.
if (["on", "1", "true"].includes(query.get("embed"))) location.replace(`v1/${location.search}`);

async function load() {
  const [program, code] = await Promise.all([import(at(script)), fetch(at(wasm))]);
  await program.default({ module_or_path: code });
  await start(program.mount);
}

// Copies what the reader has loaded, for visits without a network. Only a release has such a copy:
// its files are in a folder that is named by their hash.
async function keepOffline() {
  const release = new URL(".", at(script)).href;
  if (self !== top || !/\/app-[0-9a-f]+\/$/.test(release) || navigator.connection?.saveData) return;
  await new Promise((resolve) => (self.requestIdleCallback ?? setTimeout)(resolve));
  await navigator.serviceWorker.register("sw.js");
  // Without an active worker, nothing would ever read the copy.
  await navigator.serviceWorker.ready;
  const cache = await caches.open(`lock-simulator ${new URL("./", location.href)}`);
  for (const { url } of await cache.keys()) if (/\/app-/.test(url) && !url.startsWith(release)) await cache.delete(url);
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  const always = ["./", document.querySelector("link[rel=icon]").href, script, wasm].map((file) => at(file).href);
  // The article's pictures load when a reader comes near, and by then the network may be gone.
  const pictures = [...document.images].map(({ src }) => src);
  await cache.addAll([...new Set([...always, ...pictures, ...loaded.filter((name) => name.startsWith(release))])]);
}

const first = document.getElementById("simulator").innerHTML;
if (location.search.length > 1) showWaiting(query);
load().then(() => keepOffline().catch(() => {}), (error) => showFailure(error, first));
