// Runs a figure in an iframe, in the custom element's frame, or as a standalone file. It accepts
// commands from the host page and reports its height and events back.
import { downloadApp } from "../package/fetch.js";
import { load as loadApp } from "../package/program.js";
import { defaultTitle } from "../package/title.js";
import { firstInteraction, showFailure, showPreview, showWaiting, start } from "../replay.js";
import { HAS_WEBASSEMBLY } from "../webassembly.js";
import { loadPrerendered } from "./prerendered.js";

/** How long a prerendered figure is in view before the app loads, so that scrolling past it loads nothing. */
const DWELL_MS = 300;

const root = document.documentElement;
const container = document.getElementById("simulator");
const savedRun = document.querySelector("meta[name=run]");
const isInElement = "element" in root.dataset || location.hash === "#element";

// In a frame, the host page provides the heading and the main landmark.
if (parent !== window) {
  document.querySelector("h1").remove();
  container.parentElement.removeAttribute("role");
}

const notify = (name, detail) => {
  if (parent !== window) parent.postMessage({ type: `lock-simulator:${name}`, ...detail }, "*");
};

// A frame cannot detect the host page's theme, so the custom element sends it.
let host = {};
function applyTheme() {
  const themes = [new URLSearchParams(container.dataset.figure).get("theme"), host.theme];
  const theme = themes.find((name) => name === "light" || name === "dark");
  if (theme) root.dataset.theme = theme;
  // Labels hide the lines behind them with the background color, so transparency would not do.
  if (theme === host.theme && Number.isInteger(host.background)) {
    root.dataset.background = host.background;
    root.style.setProperty("--host", `#${host.background.toString(16).padStart(6, "0")}`);
  } else delete root.dataset.background;
  dispatchEvent(new Event("lock-simulator:theme"));
}

let height;
let isDragging = false;
function reportHeight() {
  const now = Math.ceil(root.getBoundingClientRect().height);
  // The host page moves only for the result of a reader's action, not for the states on the way.
  const isInterim =
    isDragging || (container.matches(":empty, .waiting:not(.previewed)") && !("failed" in root.dataset));
  // A hidden slide has no size, and in print the figure scales to fit its frame.
  if (innerWidth && now !== height && !isInterim && !matchMedia("print").matches) {
    height = now;
    notify("height", { height });
  }
}
for (const type of ["pointerdown", "pointerup", "pointercancel"])
  addEventListener(
    type,
    ({ target }) => {
      isDragging = type === "pointerdown" && /** @type {Element} */ (target).matches("[data-handle]");
      setTimeout(reportHeight);
    },
    true,
  );

/** Returns what the app or a prerendered figure publishes about itself. */
const appState = () => /** @type {HTMLElement} */ (container.querySelector("[data-shown]"))?.dataset ?? {};

let isReady = false;
let reported = {};
function reportChanges() {
  const { shown, headline = null, answer, exercise } = appState();
  const before = reported;
  reported = { shown, headline, answer, exercise, hasFailed: "failed" in root.dataset };
  reportHeight();
  if (reported.hasFailed && !before.hasFailed) notify("failure");
  if (shown === undefined) return;
  if (!isReady) notify("ready");
  isReady = true;
  if (answer && answer !== before.answer) notify("answer", JSON.parse(answer));
  if (exercise && exercise !== before.exercise) notify("exercise", JSON.parse(exercise));
  if (shown !== before.shown || headline !== before.headline) notify("change", { query: shown, headline });
}

let loading;
let isRunning = false;

/** The core's function that paints the run, once it has loaded. */
let preview;
function updatePreview() {
  if (preview) showPreview(preview);
  if (!container.matches(".previewed")) return;
  reportHeight();
  if (isInElement) notify("preview");
}

async function load() {
  try {
    if (!HAS_WEBASSEMBLY) throw new Error("WebAssembly is not available.");
    const mount = await loadApp((paint) => {
      preview = paint;
      updatePreview();
    });
    // A prerendered figure has no panels, so their styles come with the app.
    const styles = await fetch("../figure-tools.css");
    document.head.append(Object.assign(document.createElement("style"), { textContent: await styles.text() }));
    await start(mount);
    isRunning = true;
  } catch (error) {
    // In the waiting state, the diagram belongs to a different run, so discard it.
    showFailure(error, container.matches(".waiting") ? "" : container.innerHTML);
  }
}
const ensureLoaded = () => (loading ??= load());

// The app loads once the figure has been in view, so that it responds to the first tap. The reader has
// not asked for that, so a failed download stays silent.
let dwellTimer;
const inViewLoader = new IntersectionObserver((entries) => {
  clearTimeout(dwellTimer);
  if (entries.at(-1).isIntersecting)
    dwellTimer = setTimeout(() => downloadApp().then(ensureLoaded, () => {}), DWELL_MS);
});

/** Forwards a command to `src/app/figure/commands.rs`. */
async function command(name, argument = "") {
  await ensureLoaded();
  dispatchEvent(new CustomEvent("lock-simulator:command", { detail: `${name} ${argument}` }));
}

const isExercise = (query) => Number(new URLSearchParams(query).get("exercise")) > 0;

async function show(query) {
  // Exercises and runs share no components, so switching between them requires a reload.
  const isOtherKind = isRunning && isExercise(query) !== isExercise(appState().shown);
  if (isOtherKind || "failed" in root.dataset) return location.reload();
  container.dataset.figure = query;
  applyTheme();
  if (isRunning) return command("show", query);
  const figure = await loadPrerendered(query).catch(() => {});
  if (isRunning || query !== container.dataset.figure) return;
  delete root.dataset.disclosure;
  if (figure) {
    container.replaceChildren(figure);
    if (figure.dataset.rootDisclosure) root.dataset.disclosure = figure.dataset.rootDisclosure;
    container.classList.remove("waiting", "previewed");
    // Without WebAssembly, loading fails before any download, and says why the controls do nothing.
    if (!HAS_WEBASSEMBLY) ensureLoaded();
    else if (!(/** @type {any} */ (navigator).connection?.saveData)) inViewLoader.observe(container);
  } else {
    container.replaceChildren(document.querySelector("template").content.cloneNode(true));
    showWaiting();
    // An iframe cannot read its own title, so its snippet repeats that as the name.
    container.querySelector(".cap").textContent = savedRun ? document.title : window.name || defaultTitle(query);
    updatePreview();
    ensureLoaded();
  }
}

addEventListener("message", ({ source, data }) => {
  if (source !== parent) return;
  if (data?.type === "lock-simulator:theme") {
    host = data;
    applyTheme();
    updatePreview();
  }
  if (data?.type !== "lock-simulator:command" || !isInElement) return;
  if (data.name === "show") show(String(data.argument));
  // A prerendered figure is already paused and unmodified, so these commands need not load the app.
  else if (loading || !["pause", "reset"].includes(data.name)) command(data.name, data.argument);
});

// Forward unhandled keys, so that a slide deck stays navigable while the figure has the focus.
addEventListener("keydown", (event) => {
  const target = /** @type {HTMLInputElement} */ (event.target);
  const { key, code, keyCode, altKey, ctrlKey, metaKey, shiftKey } = event;
  const isTyping =
    target.closest("input:not([type=checkbox]), select, textarea") &&
    !(target.type === "text" && /^(Page|Escape)/.test(key));
  const activatesControl = target.closest("button, a, summary, input") && [" ", "Enter"].includes(key);
  if (!isInElement || isTyping || activatesControl || key === "Tab") return;
  // Defer the check, because the app's listener runs after this one.
  setTimeout(() => event.defaultPrevented || notify("key", { key, code, keyCode, altKey, ctrlKey, metaKey, shiftKey }));
});

// If the host page sizes the frame to fit, the figure never needs to scroll.
root.toggleAttribute("data-fit", parent !== window && (isInElement || location.hash === "#fit"));
container.toggleAttribute("data-in-element", isInElement);
root.toggleAttribute("data-no-site", !/^http.*\/v1\/[^/]*$/.test(document.baseURI.split(/[?#]/)[0]));
document.querySelector(".failure button").addEventListener("click", () => location.reload());

const attributeFilter = ["data-shown", "data-headline", "data-answer", "data-exercise"];
// A new canvas has the wrong height until the app's effects have painted it.
new MutationObserver(() => setTimeout(reportChanges)).observe(container, {
  childList: true,
  subtree: true,
  attributeFilter,
});
new MutationObserver(reportChanges).observe(root, { attributeFilter: ["data-failed"] });
new ResizeObserver(reportHeight).observe(root);
firstInteraction().then(ensureLoaded);
// The numbers of a preview are not fields yet, so a tap on one says why nothing happens.
container.addEventListener("click", () => container.matches(".previewed") && root.toggleAttribute("data-queued", true));

if (isInElement) {
  // The element's frame inherits the host page's content security policy. If the policy blocks
  // WebAssembly, the next line throws; if it blocks inline styles, there are no style sheets. In both
  // cases no "hello" is sent, and the element falls back to loading the figure from the site.
  if (HAS_WEBASSEMBLY) new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
  if (document.styleSheets.length) notify("hello");
} else {
  show(`${new URLSearchParams(savedRun?.getAttribute("content") ?? location.search)}`);
}
