// Loads and starts the app.
import { showFailure, showPreview, showWaiting, start } from "./replay.js";

const { script, wasm, chunk } = /** @type {HTMLElement} */ (document.querySelector("script[data-script]")).dataset;
const resolveUrl = (file) => new URL(file, document.baseURI).href;

const query = new URLSearchParams(location.search);
// `first-paint.js` sets this on the pages whose static HTML shows a run.
const isLinked = "linked" in document.documentElement.dataset;
const isRunPage = chunk === "page";
const theme = query.get("theme");
if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;

// Paper cannot be unfolded. A section that computes its content on demand would not be ready in time.
addEventListener("beforeprint", () => {
  const folded = [...document.querySelectorAll("details:not([open], .on-demand)")];
  const setOpen = (isOpen) => {
    for (const section of folded) section.toggleAttribute("open", isOpen);
  };
  setOpen(true);
  addEventListener("afterprint", () => setOpen(false), { once: true });
});

async function load() {
  const code = fetch(resolveUrl(wasm));
  const app = await import(resolveUrl(script));
  // The preview of a link needs only the core, which therefore gets all the bandwidth first. Only a
  // release has chunks.
  const prefetch = () => app.prefetch?.(chunk);
  if (isLinked) (await code).clone().arrayBuffer().then(prefetch, prefetch);
  else prefetch();
  await app.default({ module_or_path: code });
  const components = app.load_components();
  // Yield so that the components are already downloading while the preview is drawn.
  await null;
  if (isRunPage) showPreview(app.preview);
  const loaded = await components;
  await start(() => loaded.mount(() => new Worker(new URL("worker.js", resolveUrl(script)), { type: "module" })));
}

const staticHtml = document.getElementById("simulator").innerHTML;
if (isLinked) showWaiting();
load().catch((error) => {
  for (const name of ["disclosure", "panel", "map"]) delete document.documentElement.dataset[name];
  showFailure(error, staticHtml);
});
