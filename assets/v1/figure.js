// Shows a usual run as a picture until somebody touches it, and tells the page around the figure how
// high it is and what happens in it.
const root = document.documentElement;
const place = document.getElementById("simulator");

const tell = (word, detail) => {
  if (parent !== window) parent.postMessage({ type: `lock-simulator:${word}`, ...detail }, "*");
};

// An element puts the run into the fragment: so all its figures are one page, which is downloaded once.
// The program looks for the run in the query, where a sandbox may not let it be put.
const [mark, asked] = location.hash.split("?");
let isLeaving = false;
try {
  if (mark) history.replaceState(null, "", asked ? `?${asked}` : location.search || "./");
} catch {
  isLeaving = asked !== undefined;
  if (isLeaving) location.replace(`?${asked}${mark}`);
}
// A page that gives the figure its height leaves it nothing to scroll.
root.toggleAttribute("data-fit", mark === "#fit" && parent !== window);

const query = new URLSearchParams(location.search);
query.delete("embed");
const theme = query.get("theme") ?? "auto";

function paint(theme) {
  if (theme === "light" || theme === "dark") root.dataset.theme = theme;
  dispatchEvent(new Event("lock-simulator:theme"));
}
paint(theme);
// The page around the figure knows whether it is dark, which a frame cannot see.
addEventListener("message", ({ source, data }) => {
  if (source === parent && data?.type === "lock-simulator:theme" && theme === "auto") paint(data.theme);
});

let height;
function measure() {
  const now = Math.ceil(root.getBoundingClientRect().height);
  if (now !== height) tell("height", { height: (height = now) });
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

// There are pictures of the usual runs, in which nothing else is given.
const DRAWN = ["service", "scenario", "storage", "quiz", "theme"];
const WITHOUT_TOKENS = ["redis", "redlock"];

async function still() {
  const { service = "etcd", scenario = "pause", storage = "any", quiz } = Object.fromEntries(query);
  const name = [service, scenario, storage, quiz].filter((part) => part && part !== "any").join("-");
  const isUsual = scenario !== "custom" && (storage === "any" || (storage === "fencing" && !WITHOUT_TOKENS.includes(service)));
  if (!isUsual || ![...query.keys()].every((key) => DRAWN.includes(key)) || !/^[a-z-]+$/.test(name)) return "";
  const response = await fetch(`stills/${name}.html`);
  return response.ok ? response.text() : "";
}

if (!isLeaving) {
  // What can be opened below a figure has styles of its own.
  if (query.has("controls") || query.has("exercise"))
    document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "../page.css" }));
  place.innerHTML = (await still().catch(() => "")) || place.innerHTML;
  const attributeFilter = ["data-shown", "data-headline", "data-answer", "data-exercise"];
  new MutationObserver(look).observe(place, { childList: true, subtree: true, attributeFilter });
  new MutationObserver(look).observe(root, { attributeFilter: ["data-failed"] });
  new ResizeObserver(measure).observe(root);
  look();
  await import("../start.js");
}
