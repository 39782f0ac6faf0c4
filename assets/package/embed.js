// The entry point for a script tag. It also works as a module, and before or after the elements.
import { SITE_URL } from "build:figure";
import { cached } from "./cached.js";
import { define } from "./element.js";
import { loadScript } from "./packs.js";

// A module has no `currentScript`, and a classic script cannot contain `import.meta`. A stack trace
// contains the script's URL in both cases. The `instanceof` check guards against DOM clobbering by an
// image named "currentScript".
const script = document.currentScript;
const scriptUrl =
  script instanceof HTMLScriptElement ? script.src : /https?:\S+?(?=:\d+:\d+\)?$)/m.exec(new Error().stack)?.[0];
if (!scriptUrl) throw new Error("<lock-simulator>: embed.js must be loaded by URL, with <script src>.");

const isOnSite = new URL(scriptUrl).pathname.endsWith("/v1/embed.js");
define(
  cached((name) => loadScript(name, scriptUrl)),
  isOnSite ? new URL("..", scriptUrl).href : SITE_URL,
);
