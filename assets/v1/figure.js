// A figure: in an iframe, in an element's frame, or as a saved file. It takes commands from the page
// around it, and tells that page how high it is and what happens in it.
import { load as loadProgram } from "../package/program.js";
import { showFailure, showWaiting, start, touched } from "../replay.js";
import { still } from "./still.js";

const root = document.documentElement;
const place = document.getElementById("simulator");
const isInElement = "element" in root.dataset || location.hash === "#element";

// In a frame, the page around it has the heading and the landmark.
if (parent !== window) {
  document.querySelector("h1").remove();
  place.parentElement.removeAttribute("role");
}

const tell = (word, detail) => {
  if (parent !== window) parent.postMessage({ type: `lock-simulator:${word}`, ...detail }, "*");
};

// A frame cannot see whether the page around it is dark, so an element tells it.
let hostTheme;
function paint() {
  const themes = [new URLSearchParams(place.dataset.figure).get("theme"), hostTheme];
  const theme = themes.find((it) => it === "light" || it === "dark");
  if (theme) root.dataset.theme = theme;
  dispatchEvent(new Event("lock-simulator:theme"));
}

let height;
function measure() {
  const now = Math.ceil(root.getBoundingClientRect().height);
  // A hidden slide has no size, and on paper the figure fits itself into its frame.
  if (innerWidth && now !== height && !matchMedia("print").matches) tell("height", { height: (height = now) });
}

let told = {};
function look() {
  const { shown, headline = null, answer, exercise } = place.querySelector("[data-shown]")?.dataset ?? {};
  const before = told;
  told = { shown, headline, answer, exercise, hasFailed: "failed" in root.dataset };
  measure();
  if (told.hasFailed && !before.hasFailed) tell("failure");
  if (shown === undefined) return;
  if (before.shown === undefined) tell("ready");
  if (answer && answer !== before.answer) tell("answer", JSON.parse(answer));
  if (exercise && exercise !== before.exercise) tell("exercise", JSON.parse(exercise));
  if (shown !== before.shown || headline !== before.headline) tell("change", { query: shown, headline });
}

let loading;
let isRunning = false;

async function load() {
  try {
    // The panels below a figure have the styles of the page.
    const [styles, mount] = await Promise.all([fetch("../page.css"), loadProgram()]);
    document.head.append(Object.assign(document.createElement("style"), { textContent: await styles.text() }));
    await start(mount);
    isRunning = true;
  } catch (error) {
    // While it waits, the picture is that of another run.
    showFailure(error, place.matches(".waiting") ? "" : place.innerHTML);
  }
}
const run = () => (loading ??= load());

/** Passes a command to `src/app/figure/commands.rs`. */
async function command(name, argument = "") {
  await run();
  dispatchEvent(new CustomEvent("lock-simulator:command", { detail: `${name} ${argument}` }));
}

async function show(query) {
  // An exercise and a run have no part of the page in common.
  const isOtherKind = isRunning && new URLSearchParams(query).get("exercise") > 0 !== Boolean(place.querySelector(".course"));
  if (isOtherKind || "failed" in root.dataset) return location.reload();
  place.dataset.figure = query;
  paint();
  if (isRunning) return command("show", query);
  const figure = await still(query).catch(() => {});
  if (isRunning || query !== place.dataset.figure) return;
  if (figure) {
    place.replaceChildren(figure);
    place.classList.remove("waiting");
  } else {
    showWaiting(query);
    run();
  }
}

addEventListener("message", ({ source, data }) => {
  if (source !== parent) return;
  if (data?.type === "lock-simulator:theme") {
    hostTheme = data.theme;
    paint();
  }
  if (data?.type !== "lock-simulator:command" || !isInElement) return;
  if (data.name === "show") show(String(data.argument));
  // A static figure is paused and unchanged already.
  else if (loading || !["pause", "reset"].includes(data.name)) command(data.name, data.argument);
});

// A deck has to get its keys also while the focus is in a figure.
addEventListener("keydown", (event) => {
  const { target, key, code, keyCode, altKey, ctrlKey, metaKey, shiftKey } = event;
  const isTyped = target.closest("input, select, textarea") && !(target.type === "text" && /^(Page|Escape)/.test(key));
  const presses = target.closest("button, a, summary") && [" ", "Enter"].includes(key);
  if (!isInElement || isTyped || presses || key === "Tab") return;
  // The program's listener comes after this one.
  setTimeout(() => event.defaultPrevented || tell("key", { key, code, keyCode, altKey, ctrlKey, metaKey, shiftKey }));
});

// A page that gives the figure its height leaves it nothing to scroll.
root.toggleAttribute("data-fit", parent !== window && (isInElement || location.hash === "#fit"));
root.toggleAttribute("data-no-site", !/^http.*\/v1\/[^/]*$/.test(document.baseURI.split(/[?#]/)[0]));
document.querySelector(".failure button").onclick = () => location.reload();

const attributeFilter = ["data-shown", "data-headline", "data-answer", "data-exercise"];
// A new canvas has a wrong height until the program's effects have painted it.
new MutationObserver(() => setTimeout(look)).observe(place, { childList: true, subtree: true, attributeFilter });
new MutationObserver(look).observe(root, { attributeFilter: ["data-failed"] });
new ResizeObserver(measure).observe(root);
touched().then(run);

if (isInElement) {
  // An element's frame inherits the policy of its page. If that forbids WebAssembly, this throws; if
  // it forbids our styles, there are none. Without a greeting, the element opens the site instead.
  new WebAssembly.Module(Uint8Array.of(0, 97, 115, 109, 1, 0, 0, 0));
  if (document.styleSheets.length) tell("hello");
} else {
  const query = new URLSearchParams(document.querySelector("meta[name=run]")?.content ?? location.search);
  query.delete("embed");
  show(`${query}`);
}
