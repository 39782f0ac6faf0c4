// Few pages say whether they are dark, so this looks at the colours behind an element.

const DARK = "(prefers-color-scheme: dark)";
let pen;

export function isDark(element) {
  pen ??= document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  for (let behind = element; behind; behind = behind.parentElement ?? behind.getRootNode().host) {
    pen.clearRect(0, 0, 1, 1);
    pen.fillStyle = getComputedStyle(behind).backgroundColor;
    pen.fillRect(0, 0, 1, 1);
    const [red, green, blue, cover] = pen.getImageData(0, 0, 1, 1).data;
    if (cover > 127) return red * 0.3 + green * 0.6 + blue * 0.1 < 128;
  }
  const { colorScheme } = getComputedStyle(document.documentElement);
  return colorScheme.includes("dark") && (matchMedia(DARK).matches || !colorScheme.includes("light"));
}

/** Calls back whenever the colours may have changed, until the signal aborts. */
export function watchTheme(callback, signal) {
  // A switch changes an attribute at the top of the page, and its transition may take a while.
  const look = () => [0, 400, 1200].forEach((delay) => setTimeout(callback, delay));
  const switches = new MutationObserver(look);
  for (const place of [document.documentElement, document.body]) switches.observe(place, { attributes: true });
  matchMedia(DARK).addEventListener("change", look, { signal });
  signal.addEventListener("abort", () => switches.disconnect());
}
