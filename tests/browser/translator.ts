// Imitations of page translators. Each puts ⟦marks⟧ around a text in place of a translation, and goes on
// translating whatever changes.

import type { Page } from "@playwright/test";

/**
 * What a translator does with a text node:
 * - `fonts` replaces it with two nested `<font>` elements, as Chrome does.
 * - `text` replaces it with a new text node, as Safari does.
 * - `bilingual` keeps it and appends an element, as some extensions do.
 * - `merging` joins it with its neighbors, drops the comments between them, and rewrites it in place.
 */
export const TRANSLATORS = ["fonts", "text", "bilingual", "merging"] as const;
export type Translator = (typeof TRANSLATORS)[number];

/** Runs in the page. It starts translating at the event `start`. */
function imitate(translator: Translator, start: string) {
  const font = (content: Node | string) => {
    const element = document.createElement("font");
    element.append(content);
    return element;
  };
  const marked = (text: Text) => `⟦${text.data}⟧`;
  // A bilingual translator returns to a node only after it has changed.
  const finished = new WeakSet<Node>();
  const translate: Record<Translator, (text: Text) => void> = {
    fonts(text) {
      const parent = text.parentNode!;
      parent.insertBefore(font(font(marked(text))), text);
      parent.removeChild(text);
    },
    text: (text) => text.replaceWith(marked(text)),
    bilingual(text) {
      if (!finished.has(text) && text.nextSibling?.nodeName !== "FONT") text.after(font(marked(text)));
      finished.add(text);
    },
    merging(text) {
      for (let next = text.nextSibling; next instanceof CharacterData; next = text.nextSibling) {
        if (next instanceof Text) text.data += next.data;
        next.replaceWith();
      }
      text.data = marked(text);
    },
  };
  const translatePage = (changes: MutationRecord[] = []) => {
    for (const { target } of changes) finished.delete(target);
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    const texts: Text[] = [];
    while (walker.nextNode()) texts.push(walker.currentNode as Text);
    for (const text of texts) {
      const isProse = text.parentElement?.closest("style, script, noscript, textarea, [translate=no]") === null;
      if (isProse && text.data.trim() && !text.data.includes("⟦")) translate[translator](text);
    }
  };
  document.addEventListener(start, () => {
    translatePage();
    new MutationObserver(translatePage).observe(document.body, { childList: true, characterData: true, subtree: true });
  });
}

const START_EVENT = "start-translator";

interface Options {
  /** Whether the translator waits for `startTranslator`. Otherwise it starts before the app does. */
  isDeferred?: boolean;
  /** Whether it shares the page's prototypes. A browser's own translator and an extension do not. */
  isInMainWorld?: boolean;
}

/** Adds a translator to the documents that the page opens from now on. */
export async function installTranslator(page: Page, translator: Translator, options: Options = {}) {
  const start = options.isDeferred ? START_EVENT : "DOMContentLoaded";
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Page.enable");
  await devtools.send("Page.addScriptToEvaluateOnNewDocument", {
    source: `(${imitate})("${translator}", "${start}")`,
    worldName: options.isInMainWorld ? undefined : "translator",
  });
}

/** Starts a deferred translator. */
export const startTranslator = (page: Page) =>
  page.evaluate((name) => document.dispatchEvent(new Event(name)), START_EVENT);

/** Returns the text of a page without a translator's marks, and without a bilingual copy that is up to date. */
export const unmarkedText = (page: Page) =>
  page.evaluate(() => {
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    let content = "";
    while (walker.nextNode()) {
      const text = walker.currentNode as Text;
      const parent = text.parentElement!;
      const original = parent.matches("font") ? parent.previousSibling?.nodeValue : undefined;
      if (!parent.matches("style, script, noscript") && text.data !== `⟦${original}⟧`) content += text.data;
    }
    return content.replace(/[⟦⟧]/g, "");
  });
