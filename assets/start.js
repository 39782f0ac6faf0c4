// Loads and starts the program of a page.
import { showFailure, showPreview, showWaiting, start } from "./replay.js";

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
  const components = program.load_components();
  // The request for them leaves in a microtask, and is under way while the run is drawn.
  await null;
  showPreview(program.preview);
  const loaded = await components;
  await start(() => loaded.mount(() => new Worker(new URL("worker.js", at(script)), { type: "module" })));
}

const first = document.getElementById("simulator").innerHTML;
if (location.search.length > 1 && !document.querySelector(".check")) showWaiting(query);
load().catch((error) => showFailure(error, first));
