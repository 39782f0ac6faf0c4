// Preset runs are prerendered, so they appear before any WebAssembly has loaded. `src/site/presets.rs` lists them.

// The keys of a preset with their defaults, in the order in which the app serializes them.
const DEFAULTS = {
  service: "etcd",
  scenario: "pause",
  storage: "any",
  pause: "8",
  theme: "auto",
  controls: "lease,pause",
  explanation: "on",
  quiz: "none",
};

/** The widest text column that a figure's default diagram is laid out for, in pixels. */
const MAX_COLUMN_WIDTH = 1000;

/** Swaps in the slide-sized diagram, which is a separate file because few figures need it. */
async function useSlideDiagram(figure, file) {
  const [response, diagram] = [await fetch(file), figure.querySelector(".prerendered.wide")];
  if (!response.ok) return;
  const label = diagram.firstElementChild.getAttribute("aria-label");
  diagram.innerHTML = await response.text();
  diagram.firstElementChild.setAttribute("aria-label", label);
}

/** Resolves to the prerendered figure for a query, or to `undefined` if the query needs the app. */
export async function loadPrerendered(query) {
  const given = [...new URLSearchParams(query)];
  const run = { ...DEFAULTS, ...Object.fromEntries(given) };
  const { service, scenario, storage, pause, theme, controls, explanation, quiz } = run;
  // Only the app can report an invalid query.
  if (
    !given.every(
      ([key, value]) => Object.hasOwn(DEFAULTS, key) && (key === "pause" ? /^\d+$/ : /^[a-z,-]+$/).test(value),
    )
  )
    return;
  if (!["auto", "light", "dark"].includes(theme) || !["on", "off"].includes(explanation) || storage.includes("-"))
    return;
  const name = [service, scenario, storage, pause !== DEFAULTS.pause && pause, explanation === "off" && explanation]
    .filter(Boolean)
    .join("-");
  const variant = `${quiz}.${controls}.html`;
  const response = await fetch(`${name}${quiz === "none" ? "" : "-quiz"}.${variant}`);
  if (!response.ok) return;
  const wrapper = Object.assign(document.createElement("div"), { innerHTML: await response.text() });
  const figure = /** @type {HTMLElement} */ (wrapper.firstElementChild);
  if (innerWidth > MAX_COLUMN_WIDTH) await useSlideDiagram(figure, `${name}-slide.${variant}`);
  figure.dataset.shown = new URLSearchParams(
    Object.entries(run).filter(([key, value]) => value !== DEFAULTS[key]),
  ).toString();
  return figure;
}
