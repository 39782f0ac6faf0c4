// Detects the host page's theme from the background color behind an element, because few pages declare it.

const DARK = "(prefers-color-scheme: dark)";
let context;

/** Returns the `theme`, and the `background` as 0xRRGGBB if the theme's colors are legible on it. */
export function detectTheme(element) {
  context ??= document.createElement("canvas").getContext("2d", { willReadFrequently: true });
  for (let ancestor = element; ancestor; ancestor = ancestor.parentElement ?? ancestor.getRootNode().host) {
    context.clearRect(0, 0, 1, 1);
    context.fillStyle = getComputedStyle(ancestor).backgroundColor;
    context.fillRect(0, 0, 1, 1);
    const [red, green, blue, alpha] = context.getImageData(0, 0, 1, 1).data;
    if (alpha < 128) continue;
    const brightness = red * 0.3 + green * 0.6 + blue * 0.1;
    const isLegible = brightness <= 56 || brightness >= 230;
    return {
      theme: brightness < 128 ? "dark" : "light",
      background: isLegible ? (red << 16) | (green << 8) | blue : undefined,
    };
  }
  const { colorScheme } = getComputedStyle(document.documentElement);
  const isDark = colorScheme.includes("dark") && (matchMedia(DARK).matches || !colorScheme.includes("light"));
  return { theme: isDark ? "dark" : "light" };
}

/** Calls `callback` whenever the theme may have changed, until `signal` is aborted. */
export function watchTheme(callback, signal) {
  // Theme toggles change an attribute on <html> or <body>. Check repeatedly to allow for CSS transitions.
  const scheduleChecks = () => {
    for (const delay of [0, 400, 1200]) setTimeout(callback, delay);
  };
  const observer = new MutationObserver(scheduleChecks);
  for (const target of [document.documentElement, document.body]) observer.observe(target, { attributes: true });
  matchMedia(DARK).addEventListener("change", scheduleChecks, { signal });
  signal.addEventListener("abort", () => observer.disconnect());
}
