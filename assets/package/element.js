// The <lock-simulator> element. It writes the figure page into an iframe, because a CDN may not serve
// HTML. It also loads packs on behalf of all frames, so that each pack is downloaded only once.
import { FIGURE } from "build:figure";
import SWITCHES from "../generated/switches.json";
import { HAS_WEBASSEMBLY, NO_WEBASSEMBLY_TEXT } from "../webassembly.js";
import STYLE from "./element.css";
import { APP_PACKS } from "./pack-name.mjs";
import { detectTheme, watchTheme } from "./theme.js";
import { defaultTitle } from "./title.js";

// Every attribute is a query key, except global HTML attributes, framework attributes and our own.
const isKey = (name) =>
  /^(?!data-|aria-|ng-|[vx]-)[a-z-]+$/.test(name) &&
  !/^(on(?!ce$)|item|auto(?!play)|access|content|enter|export|input|spell|writing|(align|class|dir|draggable|hidden|id|inert|is|lang|loading|name|nonce|part|popover|role|slot|style|tabindex|title|translate|query|width|height)$)/.test(
    name,
  );

// A switch attribute without a value means "on".
const attributeValue = (name, value) => value || (SWITCHES.includes(name) ? "on" : "");

const createElement = (name, properties, ...children) => {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
};

// Firefox has the property `role` only from version 119 on.
const createWithRole = (name, role) => {
  const element = document.createElement(name);
  element.setAttribute("role", role);
  return element;
};

/** Defines the element. `load` fetches a pack by name. `site` is the simulator's URL, if known. */
export function define(load, site) {
  // Custom elements do not exist on a server, and a page may include this script more than once.
  if (!globalThis.customElements || customElements.get("lock-simulator")) return;
  customElements.define(
    "lock-simulator",
    class extends LockSimulator {
      constructor() {
        super(load, site);
      }
    },
  );
}

const Base = /** @type {typeof HTMLElement} */ (globalThis.HTMLElement ?? Object);

class LockSimulator extends Base {
  #load;
  #site;
  #notice = createWithRole("p", "alert");
  #caption = createElement("figcaption");
  #status = createWithRole("span", "status");
  #link = createElement("a", { textContent: "Open this run in the full simulator" });
  #container = createElement("div");
  #frame;
  #query;
  #connection;
  #isFrameReady = false;
  /** The commands issued before the frame was ready to receive them. */
  #pending = [];
  /** Allows the app to load. Loading is deferred until the figure is needed. */
  #requestLoad;
  #loadRequested = new Promise((resolve) => (this.#requestLoad = resolve));

  // React and Vue set a property instead of an attribute if the element has one by that name. `pause`
  // is also a query key, so the methods live on a separate object.
  player = Object.freeze({
    play: () => this.#sendCommand("play"),
    pause: () => this.#sendCommand("pause"),
    step: () => this.#sendCommand("step"),
    reset: () => this.#sendCommand("reset"),
    seek: (seconds) => {
      if (!(seconds >= 0)) throw new RangeError(`Invalid value for seek(): ${seconds}. Expected 0 or more seconds.`);
      this.#sendCommand("seek", Math.min(Math.round(seconds * 1e6), Number.MAX_SAFE_INTEGER));
    },
  });

  constructor(load, site) {
    super();
    this.#load = load;
    this.#site = site;
    const root = this.attachShadow({ mode: "open" });
    // Constructed style sheets work even if the host page's CSP blocks inline styles.
    root.adoptedStyleSheets = [new CSSStyleSheet()];
    root.adoptedStyleSheets[0].replaceSync(STYLE);
    this.#container.append(
      createElement(
        "figure",
        {},
        this.#caption,
        createElement("p", {}, this.#status, " ", site ? this.#link : createElement("slot")),
      ),
    );
    root.append(this.#notice, this.#container);
    new MutationObserver(() => this.isConnected && this.#syncAttributes()).observe(this, {
      attributes: true,
      childList: true,
      subtree: true,
    });
  }

  connectedCallback() {
    this.#connection = new AbortController();
    const { signal } = this.#connection;
    addEventListener("message", this.#onMessage, { signal });
    watchTheme(() => this.#sendTheme(), signal);
    const observer = new IntersectionObserver(
      (entries) => entries.some((it) => it.isIntersecting) && this.#requestLoad(),
      { rootMargin: "100%" },
    );
    observer.observe(this);
    signal.addEventListener("abort", () => observer.disconnect());
    const base = createElement("base", { href: this.#site ? `${this.#site}v1/` : "about:blank" }).outerHTML;
    const srcdoc = FIGURE.replace("<html", "<html data-element").replace("<title>", (title) => base + title);
    try {
      this.#open({ srcdoc }, () => this.#openSite());
    } catch {
      // The host page enforces Trusted Types.
      this.#openSite();
    }
  }

  disconnectedCallback() {
    this.#connection.abort();
    this.#frame?.remove();
    this.#isFrameReady = false;
  }

  #open(source, onTimeout) {
    this.#frame?.remove();
    const onload = () => setTimeout(() => frame.isConnected && !this.#isFrameReady && onTimeout(), 1000);
    const frame = createElement("iframe", {
      allow: "clipboard-write",
      referrerPolicy: "no-referrer",
      onload,
      ...source,
    });
    this.#frame = frame;
    this.#container.dataset.state = "loading";
    this.#status.textContent = "Loading the simulator …";
    this.#syncAttributes();
    this.#container.append(frame);
  }

  // A frame loaded from the site is not bound by the host page's content security policy.
  #openSite() {
    if (this.#site) this.#open({ src: `${this.#site}v1/#element` }, () => this.#fail());
    else this.#fail();
  }

  #fail() {
    // This text is hidden once the figure is visible, because the figure then shows its own error.
    this.#status.textContent = "The simulator could not be loaded here.";
    if (!HAS_WEBASSEMBLY) this.#status.append(` ${NO_WEBASSEMBLY_TEXT}`);
    this.#emit("lock-simulator:failure", {});
  }

  #sendTheme() {
    this.#post("theme", detectTheme(this));
  }

  // Applies the current attribute values.
  #syncAttributes() {
    const query = new URLSearchParams(this.getAttribute("query") ?? "");
    for (const { name, value } of this.attributes) if (isKey(name)) query.set(name, attributeValue(name, value));
    // Hugo's shortcode gives every untitled figure the same link, which says less than the default.
    const [linkText, fallback] = [this.querySelector("a")?.textContent ?? "", defaultTitle(query)];
    this.#caption.textContent =
      this.title || query.get("heading") || (fallback.startsWith(linkText) ? fallback : linkText);
    this.#frame?.setAttribute("title", this.#caption.textContent);
    this.#link.href = `${this.#site}?${query}`;

    const [height, loading] = [this.getAttribute("height") ?? "0", this.getAttribute("loading") ?? "lazy"];
    const isHeight = /^\d{1,4}(px)?$/.test(height);
    this.#container.style.minHeight = isHeight ? `${parseInt(height, 10)}px` : "";
    if (loading === "eager") this.#requestLoad();
    this.#notice.textContent =
      (isHeight ? "" : `Invalid value for height: ${height}. Expected 0 to 9999 pixels. Ignoring it. `) +
      (["lazy", "eager"].includes(loading)
        ? ""
        : `Invalid value for loading: ${loading}. Expected lazy or eager. Using lazy.`);

    if (this.#query !== `${query}`) {
      this.#query = `${query}`;
      this.#post("command", { name: "show", argument: this.#query });
    }
  }

  #sendCommand(name, argument) {
    // The observer has not yet seen an attribute that was set just before this call.
    this.#syncAttributes();
    this.#requestLoad();
    if (this.#isFrameReady) this.#post("command", { name, argument });
    else this.#pending.push({ name, argument });
  }

  #onMessage = ({ source, origin, data }) => {
    const origins = [self.origin, location.origin, this.#site && new URL(this.#site).origin];
    if (source !== this.#frame?.contentWindow || !origins.includes(origin)) return;
    const { type, ...detail } = Object(data);
    if (type === "lock-simulator:hello") this.#onHello();
    if (type === "lock-simulator:pack") this.#sendPack(detail.name);
    if (type === "lock-simulator:key") this.#forwardKey(detail);
    const [, kind] = /^lock-simulator:(height|ready|change|answer|exercise|failure)$/.exec(type) ?? [];
    if (kind === "ready" || type === "lock-simulator:preview") {
      this.#container.dataset.state = "shown";
      this.#requestLoad();
    }
    if (kind === "height") this.#resize(detail.height);
    else if (kind === "failure") this.#fail();
    else if (kind) this.#emit(type, detail);
  };

  #onHello() {
    this.#isFrameReady = true;
    this.#sendTheme();
    for (const command of [{ name: "show", argument: this.#query }, ...this.#pending.splice(0)])
      this.#post("command", command);
  }

  async #sendPack(name) {
    if (APP_PACKS.includes(name)) await this.#loadRequested;
    this.#post("pack", { name, pack: await this.#load(name).catch(() => {}) });
  }

  #forwardKey(key) {
    const isUnhandled = this.dispatchEvent(
      new KeyboardEvent("keydown", { ...key, bubbles: true, composed: true, cancelable: true }),
    );
    // A slide deck handled the key, so release the focus in case the figure is now off screen.
    if (!isUnhandled) this.#frame.blur();
  }

  #resize(height) {
    if (Number.isFinite(height)) this.#frame.style.height = `${Math.min(Math.max(height, 100), 20_000)}px`;
  }

  #post(kind, data) {
    if (this.#isFrameReady) this.#frame.contentWindow?.postMessage({ type: `lock-simulator:${kind}`, ...data }, "*");
  }

  #emit(type, detail) {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }
}
