// Starts the app and replays the input that the static HTML received during loading.
import "./translation.js";
import { HAS_WEBASSEMBLY, NO_WEBASSEMBLY_TEXT } from "./webassembly.js";

const root = document.documentElement;
const container = document.getElementById("simulator");

// The app replaces the simulator's controls, but each keeps its `data-id`.
const successor = (control) => (control.isConnected ? control : findControl(`[data-id="${control.dataset.id}"]`));
// A phone and a laptop have some controls in different places, and hide the other copy.
const findControl = (selector) =>
  [...document.querySelectorAll(selector)].find((copy) => copy.clientWidth) ?? document.querySelector(selector);
const queue = [];
const recording = new AbortController();
let isTyping = false;

/** Saves an input for the app, and lets the page show that it is waiting. */
function enqueue(replay) {
  queue.push(replay);
  root.dataset.queued = "";
}

export function showWaiting() {
  container.classList.add("waiting");
  container.classList.remove("previewed");
  container.querySelector(".strip").removeAttribute("data-tone");
  container.querySelector(".cap").textContent = "Loading your run …";
  for (const text of container.querySelectorAll(".explanation, .reason")) text.textContent = "";
}

/** Calls `preview` to draw the requested run, unless the user has started editing it. */
export function showPreview(preview) {
  const isUntouched = !queue.length && !container.contains(document.activeElement);
  if (container.matches(".waiting") && isUntouched && preview()) container.classList.add("previewed");
}

/** Shows the startup error above the given static HTML. */
export function showFailure(error, html) {
  console.error(error);
  recording.abort();
  container.classList.remove("waiting", "previewed");
  delete root.dataset.queued;
  container.innerHTML = html;
  container.querySelector(".run")?.toggleAttribute("inert", true);
  const notice = /** @type {HTMLElement} */ (document.querySelector(".failure"));
  if (!HAS_WEBASSEMBLY && notice.hidden) {
    notice.querySelector("b").after(` ${NO_WEBASSEMBLY_TEXT}`);
    notice.querySelector("a, button").remove();
  }
  notice.hidden = false;
  root.dataset.failed = "";
}

/** The key of the prerendered handle that is being dragged, if any. */
let draggedKey;

function recordDrag(event) {
  if (event.type === "pointerdown") draggedKey = event.target.dataset.handle;
  const key = draggedKey;
  if (key)
    enqueue(() =>
      container.querySelector(`.drag-handle[data-handle=${key}]`)?.dispatchEvent(new PointerEvent(event.type, event)),
    );
  if (!event.buttons) draggedKey = undefined;
}

/** @type {Record<string, (event: any) => unknown>} */
const recorders = {
  pointerdown: recordDrag,
  pointermove: recordDrag,
  pointerup: recordDrag,
  pointercancel: recordDrag,
  click({ target, detail }) {
    // Select the number so that typing replaces it, as the app's fields do.
    if (target.type === "text" && target.selectionStart === target.selectionEnd) target.select();
    const button = target.closest("#simulator button");
    // A double click, or a second tap on Play before it has responded, would undo the first.
    if (!button || detail > 1 || button.matches("[data-id=play][aria-busy]")) return;
    button.setAttribute("aria-busy", "true");
    enqueue(() => {
      button.removeAttribute("aria-busy");
      successor(button)?.click();
    });
  },
  change({ target }) {
    isTyping = false;
    if (target.closest("#simulator :is(.sentence, .fencing)")) showWaiting();
    const { value, checked } = target;
    enqueue(() => {
      const control = successor(target);
      if (!control) return;
      Object.assign(control, { value, checked });
      for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
    });
  },
  input: ({ target }) => (isTyping = target.type === "text"),
  // Enter ends typing even if the value is unchanged and no change event fires.
  keydown: ({ key }) => (isTyping &&= key !== "Enter"),
  focusout: () => (isTyping = false),
};
for (const [type, record] of Object.entries(recorders))
  document.body.addEventListener(type, record, { signal: recording.signal });

/** Calls `mount` to replace the static HTML, then replays the input. */
export async function start(mount) {
  // Replacing a control in use would drop partial input, a click or an open dropdown.
  while (isTyping || document.querySelector(":is(button:active, input:active, a:active, select:open)"))
    await new Promise((resolve) => setTimeout(resolve, 20));
  recording.abort();
  const focused = document.activeElement;
  mount();
  // The app's effects add their listeners in a microtask.
  await null;
  container.classList.remove("waiting", "previewed");
  delete root.dataset.queued;
  if (!focused.isConnected) {
    successor(focused)?.focus({ preventScroll: true });
    successor(focused)?.select?.();
  }
  for (const replay of queue) replay();
}

/** Resolves on the user's first pointer or keyboard interaction. */
export const firstInteraction = () =>
  new Promise((resolve) => {
    for (const type of ["pointerdown", "touchstart", "keydown", "focusin", "click", "change"])
      addEventListener(type, resolve, { passive: true, signal: recording.signal });
  });
