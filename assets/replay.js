// Starts the program, and replays what the reader did to the static HTML while it loaded.
const place = document.getElementById("simulator");

// The program replaces the simulator's controls. Each has the same `data-id` before and after.
const successor = (control) => (control.isConnected ? control : document.querySelector(`[data-id="${control.dataset.id}"]`));
const queue = [];
const recording = new AbortController();
let isTyping = false;

export function showWaiting(query) {
  place.classList.add("waiting");
  // The static run could give away the answer to a question, or what the client view hides (`veil` is its alias).
  if (["quiz", "client-view", "veil"].some((key) => new URLSearchParams(query).has(key))) place.querySelector(".lk").dataset.asking = "";
  place.querySelector(".cap").textContent = "Loading your run …";
  place.querySelector(".why").textContent = "";
}

/** Lets `preview` draw the run that the page waits for, unless the reader has begun to change it. */
export function showPreview(preview) {
  const isUntouched = !queue.length && !place.contains(document.activeElement);
  if (place.matches(".waiting") && isUntouched && preview()) place.classList.add("previewed");
}

/** Says that the program did not start, above some static HTML. */
export function showFailure(error, html) {
  console.error(error);
  recording.abort();
  place.classList.remove("waiting", "previewed");
  place.innerHTML = html;
  place.querySelector(".lk")?.toggleAttribute("inert", true);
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
    if (target.closest("#simulator :is(.tale, .intro)")) showWaiting();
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

/** Replaces the static HTML. `mount` puts the components in its place. */
export async function start(mount) {
  // A control that is replaced now would lose half a number, a click or its open list.
  while (isTyping || document.querySelector(":is(button:active, input:active, a:active, select:open)"))
    await new Promise((resolve) => setTimeout(resolve, 20));
  recording.abort();
  const focused = document.activeElement;
  mount();
  // The program's effects add its listeners in a microtask.
  await null;
  place.classList.remove("waiting", "previewed");
  if (!focused.isConnected) {
    successor(focused)?.focus({ preventScroll: true });
    successor(focused)?.select?.();
  }
  for (const replay of queue) replay();
}

/** Resolves when a reader touches the page, or comes to it by keyboard. */
export const touched = () =>
  new Promise((resolve) => {
    for (const type of ["pointerdown", "touchstart", "keydown", "focusin", "click", "change"])
      addEventListener(type, resolve, { passive: true, signal: recording.signal });
  });
