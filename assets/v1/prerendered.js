// Preset runs are prerendered, so a host page loads no WebAssembly until the user interacts with a figure.

// The keys of a preset with their defaults, in the order in which the app serializes them.
const DEFAULTS = {
  service: "etcd",
  scenario: "pause",
  storage: "any",
  theme: "auto",
  controls: undefined,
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
  const { service, scenario, storage, theme, controls, quiz } = run;
  // Only the app can report an invalid query.
  if (!given.every(([key, value]) => Object.hasOwn(DEFAULTS, key) && /^[a-z-]+$/.test(value))) return;
  if (!["auto", "light", "dark"].includes(theme) || ![undefined, "none"].includes(controls)) return;
  const variant = `${quiz}.${controls ? "readonly" : "editable"}`;
  const response = await fetch(`${service}-${scenario}-${storage}.${variant}.html`);
  if (!response.ok) return;
  const wrapper = Object.assign(document.createElement("div"), { innerHTML: await response.text() });
  const figure = /** @type {HTMLElement} */ (wrapper.firstElementChild);
  if (innerWidth > MAX_COLUMN_WIDTH)
    await useSlideDiagram(figure, `${service}-${scenario}-${storage}-slide.${variant}.html`);
  figure.dataset.shown = new URLSearchParams(
    Object.entries(run).filter(([key, value]) => value !== DEFAULTS[key]),
  ).toString();
  return figure;
}
