// The usual runs are static HTML, so that a page with figures loads no program until one is touched.

// The keys of a usual run with their defaults, in the order in which the program prints them.
const USUAL = { service: "etcd", scenario: "pause", storage: "any", theme: "auto", controls: undefined, quiz: "none" };

/** The picture in a figure is made for a column of text up to this width, in pixels. */
const WIDEST_COLUMN = 1000;

/** Gives a figure the picture for a slide. Few need it, so it is a file of its own. */
async function widen(figure, file) {
  const [response, still] = [await fetch(file), figure.querySelector(".still.wide")];
  if (!response.ok) return;
  const label = still.firstElementChild.getAttribute("aria-label");
  still.innerHTML = await response.text();
  still.firstElementChild.setAttribute("aria-label", label);
}

/** The figure of a query as an element, or nothing if it needs the program. */
export async function still(query) {
  const given = [...new URLSearchParams(query)];
  const run = { ...USUAL, ...Object.fromEntries(given) };
  const { service, scenario, storage, theme, controls, quiz } = run;
  // Only the program can explain a mistake.
  if (!given.every(([key, value]) => Object.hasOwn(USUAL, key) && /^[a-z-]+$/.test(value))) return;
  if (!["auto", "light", "dark"].includes(theme) || ![undefined, "none"].includes(controls)) return;
  const response = await fetch(`${service}-${scenario}-${storage}.${quiz}.html`);
  if (!response.ok) return;
  const holder = Object.assign(document.createElement("div"), { innerHTML: await response.text() });
  const figure = holder.firstElementChild;
  if (innerWidth > WIDEST_COLUMN) await widen(figure, `${service}-${scenario}-${storage}-slide.${quiz}.html`);
  figure.dataset.shown = new URLSearchParams(Object.entries(run).filter(([key, value]) => value !== USUAL[key]));
  if (controls) {
    figure.querySelector(".act")?.remove();
    for (const field of figure.querySelectorAll(".tale input"))
      field.replaceWith(Object.assign(document.createElement("b"), { textContent: field.value }));
  }
  return figure;
}
