// <lock-simulator>. It writes the figure's page into a frame, because a CDN may not serve HTML. It
// also loads the packs for all frames, so each is downloaded once.
import { FIGURE } from "build:figure";
import SWITCHES from "../generated/switches.json";
import STYLE from "./element.css";
import { isDark, watchTheme } from "./theme.js";

// Each attribute is a key of the link, but for those that any element may have and our own.
const isKey = (name) =>
  /^(?!data-|aria-|ng-|[vx]-)[a-z-]+$/.test(name) &&
  !/^(on(?!ce$)|item|auto(?!play)|access|content|enter|export|input|spell|writing|(align|class|dir|draggable|hidden|id|inert|is|lang|loading|name|nonce|part|popover|role|slot|style|tabindex|title|translate|query|width|height)$)/.test(name);

// A switch attribute without a value means "on".
const read = (name, value) => value || (SWITCHES.includes(name) ? "on" : "");

const make = (name, properties, ...children) => {
  const element = Object.assign(document.createElement(name), properties);
  element.append(...children);
  return element;
};

/** Defines the element. `load` resolves to a pack by its name. `site` is the simulator's address, if known. */
export function define(load, site) {
  // A server has no elements, and a page may have this script more than once.
  if (!globalThis.customElements || customElements.get("lock-simulator")) return;
  customElements.define("lock-simulator", class extends LockSimulator {
    constructor() {
      super(load, site);
    }
  });
}

class LockSimulator extends (globalThis.HTMLElement ?? Object) {
  #load;
  #site;
  #notice = make("p", { role: "alert" });
  #caption = make("figcaption");
  #says = make("span", { role: "status" });
  #link = make("a", { textContent: "Open this run in the full simulator" });
  #place = make("div");
  #frame;
  #query;
  #connection;
  #hasGreeted = false;
  /** The commands that came before the frame listened. */
  #pending = [];
  /** The program is not loaded until somebody needs this figure. */
  #need;
  #needed = new Promise((resolve) => (this.#need = resolve));

  // React and Vue set a property where an element has one. So the methods are not the element's own:
  // `pause` is a key too.
  player = Object.freeze({
    play: () => this.#steer("play"),
    pause: () => this.#steer("pause"),
    step: () => this.#steer("step"),
    reset: () => this.#steer("reset"),
    seek: (seconds) => {
      if (!(seconds >= 0)) throw new RangeError(`seek(${seconds}): seconds can be 0 or more.`);
      this.#steer("seek", Math.min(Math.round(seconds * 1e6), Number.MAX_SAFE_INTEGER));
    },
  });

  constructor(load, site) {
    super();
    this.#load = load;
    this.#site = site;
    const root = this.attachShadow({ mode: "open" });
    // Where a page allows no styles of others, it still allows these.
    root.adoptedStyleSheets = [new CSSStyleSheet()];
    root.adoptedStyleSheets[0].replaceSync(STYLE);
    this.#place.append(make("figure", {}, this.#caption, make("p", {}, this.#says, " ", site ? this.#link : make("slot"))));
    root.append(this.#notice, this.#place);
    new MutationObserver(() => this.isConnected && this.#follow()).observe(this, { attributes: true });
  }

  connectedCallback() {
    this.#connection = new AbortController();
    const { signal } = this.#connection;
    addEventListener("message", this.#hear, { signal });
    watchTheme(() => this.#paint(), signal);
    const sight = new IntersectionObserver((all) => all.some((it) => it.isIntersecting) && this.#need(), { rootMargin: "100%" });
    sight.observe(this);
    signal.addEventListener("abort", () => sight.disconnect());
    const base = make("base", { href: this.#site ? `${this.#site}v1/` : "about:blank" }).outerHTML;
    const srcdoc = FIGURE.replace("<html", "<html data-element").replace("<title>", (title) => base + title);
    try {
      this.#open({ srcdoc }, () => this.#openSite());
    } catch {
      // The page requires trusted types.
      this.#openSite();
    }
  }

  disconnectedCallback() {
    this.#connection.abort();
    this.#frame?.remove();
    this.#hasGreeted = false;
  }

  #open(source, onSilence) {
    this.#frame?.remove();
    const onload = () => setTimeout(() => frame.isConnected && !this.#hasGreeted && onSilence(), 1000);
    const frame = make("iframe", { allow: "clipboard-write", referrerPolicy: "no-referrer", onload, ...source });
    this.#frame = frame;
    this.#place.dataset.state = "loading";
    this.#says.textContent = "Loading the simulator …";
    this.#follow();
    this.#place.append(frame);
  }

  // A page of the site is not bound by the content security policy of this one.
  #openSite() {
    if (this.#site) this.#open({ src: `${this.#site}v1/#element` }, () => this.#fail());
    else this.#fail();
  }

  #fail() {
    // A figure that is shown says so itself.
    this.#says.textContent = "The simulator could not be loaded here.";
    this.#tell("lock-simulator:failure", {});
  }

  #paint() {
    this.#post("theme", { theme: isDark(this) ? "dark" : "light" });
  }

  // Does what the attributes say now.
  #follow() {
    const query = new URLSearchParams(this.getAttribute("query") ?? "");
    for (const { name, value } of this.attributes) if (isKey(name)) query.set(name, read(name, value));
    // This has led here, and would lead back here from the full page.
    query.delete("embed");
    const { service = "etcd", scenario = "pause" } = Object.fromEntries(query);
    this.#caption.textContent = this.title || `Distributed lock simulator: ${service}, ${scenario}`;
    this.#frame?.setAttribute("title", this.#caption.textContent);
    this.#link.href = `${this.#site}?${query}`;

    const [height, loading] = [this.getAttribute("height") ?? "0", this.getAttribute("loading") ?? "lazy"];
    const isHeight = /^\d{1,4}(px)?$/.test(height);
    this.#place.style.minHeight = isHeight ? `${parseInt(height)}px` : "";
    if (loading === "eager") this.#need();
    this.#notice.textContent =
      (isHeight ? "" : `height=${height}: height can be 0 to 9999 pixels. It is left out. `) +
      (["lazy", "eager"].includes(loading) ? "" : `loading=${loading}: loading can be lazy or eager. Now it is lazy.`);

    if (this.#query !== `${query}`) this.#post("command", { name: "show", argument: (this.#query = `${query}`) });
  }

  #steer(name, argument) {
    // The observer has not yet seen an attribute that was set just before this call.
    this.#follow();
    this.#need();
    if (this.#hasGreeted) this.#post("command", { name, argument });
    else this.#pending.push({ name, argument });
  }

  #hear = ({ source, origin, data }) => {
    const origins = [self.origin, location.origin, this.#site && new URL(this.#site).origin];
    if (source !== this.#frame?.contentWindow || !origins.includes(origin)) return;
    const { type, ...detail } = Object(data);
    if (type === "lock-simulator:hello") this.#greet();
    if (type === "lock-simulator:pack") this.#deliver(detail.name);
    if (type === "lock-simulator:key") this.#press(detail);
    const [, word] = /^lock-simulator:(height|ready|change|answer|exercise|failure)$/.exec(type) ?? [];
    if (word === "ready") {
      this.#place.dataset.state = "shown";
      this.#need();
    }
    if (word === "height") this.#resize(detail.height);
    else if (word === "failure") this.#fail();
    else if (word) this.#tell(type, detail);
  };

  #greet() {
    this.#hasGreeted = true;
    this.#paint();
    for (const command of [{ name: "show", argument: this.#query }, ...this.#pending.splice(0)]) this.#post("command", command);
  }

  async #deliver(name) {
    if (name === "program") await this.#needed;
    this.#post("pack", { name, pack: await this.#load(name).catch(() => {}) });
  }

  #press(key) {
    const isUnused = this.dispatchEvent(new KeyboardEvent("keydown", { ...key, bubbles: true, composed: true, cancelable: true }));
    // A deck has turned its slide. The next keys must not go to a figure that is out of sight.
    if (!isUnused) this.#frame.blur();
  }

  #resize(height) {
    if (Number.isFinite(height)) this.#frame.style.height = `${Math.min(Math.max(height, 100), 20_000)}px`;
  }

  #post(word, data) {
    if (this.#hasGreeted) this.#frame.contentWindow?.postMessage({ type: `lock-simulator:${word}`, ...data }, "*");
  }

  #tell(type, detail) {
    this.dispatchEvent(new CustomEvent(type, { detail, bubbles: true, composed: true }));
  }
}
