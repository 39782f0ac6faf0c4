// Loads and starts the app.
import { showFailure, showPreview, showWaiting, start } from "./replay.js";

const { script, wasm } = /** @type {HTMLElement} */ (document.querySelector("script[data-script]")).dataset;
const resolveUrl = (file) => new URL(file, document.baseURI).href;

const query = new URLSearchParams(location.search);
const theme = query.get("theme");
if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
// Redirect legacy embed URLs to the figure page.
if (["on", "1", "true"].includes(query.get("embed"))) location.replace(`v1/${location.search}`);

async function load() {
  const [app, code] = await Promise.all([import(resolveUrl(script)), fetch(resolveUrl(wasm))]);
  await app.default({ module_or_path: code });
  const components = app.load_components();
  // Yield so that the components are already downloading while the preview is drawn.
  await null;
  showPreview(app.preview);
  const loaded = await components;
  await start(() => loaded.mount(() => new Worker(new URL("worker.js", resolveUrl(script)), { type: "module" })));
}

const staticHtml = document.getElementById("simulator").innerHTML;
if (location.search.length > 1 && document.querySelector("#simulator .lk")) showWaiting(query);
load().catch((error) => showFailure(error, staticHtml));
