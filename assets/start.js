// Starts the program, and replays what the reader did to the static HTML while it loaded.
// A figure in another page starts only when a reader touches it, or comes to it by keyboard.
const { script, wasm } = document.querySelector("script[data-script]").dataset;
const at = (file) => new URL(file, document.baseURI);
const place = document.getElementById("simulator");
const isFigure = place.querySelector(".embed") !== null;

const query = new URLSearchParams(location.search);
if (!isFigure) {
  const theme = query.get("theme");
  if (theme === "light" || theme === "dark") document.documentElement.dataset.theme = theme;
  // Older links show a figure alone, which has a page of its own now.
  if (["on", "1", "true"].includes(query.get("embed"))) location.replace(`v1/${location.search}`);
}

// The program replaces the simulator's controls. Each has the same `data-id` before and after.
const successor = (control) => (control.isConnected ? control : document.querySelector(`[data-id="${control.dataset.id}"]`));
const queue = [];
const recording = new AbortController();
let isTyping = false;

const first = place.innerHTML;
function showWaiting() {
  place.classList.add("waiting");
  // The static run could give the answer to a question away.
  place.querySelector(".lk").toggleAttribute("data-asking", query.has("quiz"));
  place.querySelector(".cap").textContent = "Loading your run …";
  place.querySelector(".why").textContent = "";
}

function showFailure(error) {
  console.error(error);
  recording.abort();
  place.classList.remove("waiting");
  place.innerHTML = first;
  place.querySelector(".lk").inert = true;
  document.documentElement.dataset.failed = "";
}

const recorders = {
  click({ target }) {
    // A number is replaced by what is typed next, as in the program's own fields.
    if (target.type === "text" && target.selectionStart === target.selectionEnd) target.select();
    const button = target.closest("button");
    if (!button) return;
    button.setAttribute("aria-busy", "true");
    queue.push(() => {
      button.removeAttribute("aria-busy");
      successor(button)?.click();
    });
  },
  change({ target }) {
    isTyping = false;
    if (target.closest("#simulator .tale")) showWaiting();
    const { value, checked } = target;
    queue.push(() => {
      const control = successor(target);
      if (!control) return;
      Object.assign(control, { value, checked });
      for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
    });
  },
  input: ({ target }) => (isTyping = target.type === "text"),
  // Enter ends the typing also if the number is the same, when no change comes.
  keydown: ({ key }) => (isTyping &&= key !== "Enter"),
  focusout: () => (isTyping = false),
};
for (const [type, record] of Object.entries(recorders)) document.body.addEventListener(type, record, { signal: recording.signal });

async function start() {
  const [program, code] = await Promise.all([import(at(script)), fetch(at(wasm))]);
  await program.default({ module_or_path: code });
  // A control that is replaced now would lose half a number, a click or its open list.
  while (isTyping || document.querySelector(":is(button:active, input:active, a:active, select:open)"))
    await new Promise((resolve) => setTimeout(resolve, 20));
  recording.abort();
  const focused = document.activeElement;
  program.mount();
  // The program's effects add its listeners in a microtask.
  await null;
  place.classList.remove("waiting");
  if (!focused.isConnected) {
    successor(focused)?.focus({ preventScroll: true });
    successor(focused)?.select?.();
  }
  for (const replay of queue) replay();
}

// Copies what the reader has loaded, for visits without a network. Only a release has such a copy:
// its files are in a folder that is named by their hash.
async function keepOffline() {
  const release = new URL(".", at(script)).href;
  if (isFigure || self !== top || !/\/app-[0-9a-f]+\/$/.test(release) || navigator.connection?.saveData) return;
  await new Promise((resolve) => (self.requestIdleCallback ?? setTimeout)(resolve));
  await navigator.serviceWorker.register("sw.js");
  // Without an active worker, nothing would ever read the copy.
  await navigator.serviceWorker.ready;
  const cache = await caches.open(`lock-simulator ${new URL("./", location.href)}`);
  for (const { url } of await cache.keys()) if (/\/app-/.test(url) && !url.startsWith(release)) await cache.delete(url);
  const loaded = performance.getEntriesByType("resource").map(({ name }) => name);
  const always = ["./", document.querySelector("link[rel=icon]").href, script, wasm].map((file) => at(file).href);
  await cache.addAll([...new Set([...always, ...loaded.filter((name) => name.startsWith(release))])]);
}

const touched = () =>
  new Promise((resolve) => {
    for (const type of ["pointerdown", "touchstart", "keydown", "focusin", "click", "change"])
      addEventListener(type, resolve, { passive: true, signal: recording.signal });
  });

const isShown = isFigure ? place.querySelector("[data-shown]") !== null : location.search.length < 2;
if (!isShown) showWaiting();
(isFigure && isShown ? touched().then(start) : start()).then(() => keepOffline().catch(() => {}), showFailure);
