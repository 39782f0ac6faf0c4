// The entry for a script tag. It may be loaded as a module too, and before or after the elements.
import { ADDRESS } from "build:figure";
import { define } from "./element.js";
import { cached } from "./cached.js";
import { loadScript } from "./packs.js";

// A module has no `currentScript`, and a classic script cannot contain `import.meta`. A stack trace
// has the address in both.
// An image that is named "currentScript" would take the place of the real one.
const script = document.currentScript;
const own = script instanceof HTMLScriptElement ? script.src : /https?:\S+?(?=:\d+:\d+\)?$)/m.exec(new Error().stack)?.[0];
if (!own) throw new Error("<lock-simulator>: embed.js has to be loaded from its address, as <script src>.");

const isOnSite = new URL(own).pathname.endsWith("/v1/embed.js");
define(cached((name) => loadScript(name, own)), isOnSite ? new URL("..", own).href : ADDRESS);
