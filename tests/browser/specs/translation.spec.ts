// Pages that the browser translates. ACTIONS sets the length of each random session.

import { expect, type Page, test } from "@playwright/test";
import { Figure, openHost, SCRIPT } from "../host";
import { seededRandom } from "../seeded-random";
import { caption, collectErrors, diagram, open, openWithClock, playUntil, useTool } from "../simulator";
import { installTranslator, startTranslator, TRANSLATORS, unmarkedText } from "../translator";

const ACTIONS = Number(process.env.ACTIONS ?? 25);

/** Counts the requests to servers and workers that have no reply yet. It runs in the page. */
function countPendingRequests() {
  const pending = new Set<object>();
  Object.assign(window, { pending });
  const { postMessage, terminate } = Worker.prototype;
  Worker.prototype.postMessage = function (message: unknown) {
    pending.add(this);
    // A packed worker also sends a message for each file that it needs.
    this.addEventListener("message", ({ ports }) => ports.length === 0 && pending.delete(this));
    postMessage.call(this, message);
  };
  Worker.prototype.terminate = function () {
    pending.delete(this);
    terminate.call(this);
  };
}

/** Lets the same time pass after each action, and lets none pass while a chunk or a reply is on its way. */
async function settle(page: Page) {
  const isBusy = () =>
    page.evaluate(
      () => (window as any).pending.size > 0 || Boolean(document.querySelector(":is(.lazy, #table)[aria-busy]")),
    );
  for (let round = 0; round < 3; round++) {
    await page.clock.fastForward(400);
    await expect.poll(isBusy, { intervals: [10], timeout: 30_000 }).toBe(false);
  }
}

/**
 * Uses the control that `dice` selects, and describes what it did. It runs in the page, and uses no
 * coordinates, because the marks move the controls.
 */
function useControl([first, second]: number[]) {
  const values = ["0", "1", "3", "7.25", "20", "600", "x", ""];
  const texts = ['@SchedulerLock(name = "a", lockAtMostFor = "30s")', 'r.lock("k", timeout=10)', "crash:A:2", ""];
  const scope = document.querySelector("dialog[open], :popover-open") ?? document.querySelector("main, #simulator")!;
  const selector = "button, summary, select, textarea, input:not([type=file]), a[href^='?'], a[data-run]";
  const controls = [...scope.querySelectorAll<HTMLInputElement>(selector)].filter(
    (control) =>
      control.checkVisibility({ visibilityProperty: true }) &&
      !control.matches(":disabled, [readonly], [inert] *, .downloads *, .copy, .log li + li *, td + td *"),
  );
  const control = controls[first % controls.length];
  if (!control.matches("select, textarea, [type=text], [type=range]")) {
    control.click();
    return `press ${control.dataset.id ?? control.textContent!.slice(0, 30)}`;
  }
  if (control instanceof HTMLSelectElement) {
    const options = [...control.options].filter((option) => !option.disabled);
    options[second % options.length].selected = true;
  } else {
    const choices = control.matches("textarea") ? texts : values;
    control.value = choices[second % choices.length];
  }
  const description = `set ${control.ariaLabel ?? control.id} to ${control.value}`;
  for (const type of ["input", "change"]) control.dispatchEvent(new Event(type, { bubbles: true }));
  return description;
}

/** Performs a seeded session, and yields each action with the text that the page then has. */
async function* session(page: Page, url: string, onStarted = async () => {}) {
  const random = seededRandom(1);
  await page.addInitScript(countPendingRequests);
  await page.clock.install({ time: 0 });
  await page.goto(url);
  await expect(page.locator("#simulator:not(.waiting) :is(canvas, textarea)").first()).toBeVisible();
  // Whether a new control in a skipped section counts as visible would depend on the timing of layout.
  await page.addStyleTag({ content: "* { content-visibility: visible !important }" });
  await page.clock.pauseAt(600_000);
  await onStarted();
  let action = "open the page";
  for (let index = 0; index <= ACTIONS; index++) {
    await settle(page);
    yield { action, text: await unmarkedText(page) };
    action = await page.evaluate(useControl, [random(10_000), random(10_000)]);
  }
}

for (const url of [
  "./",
  "learn.html?step=renewal",
  "exercises.html",
  "check.html?library=shedlock&lease=30&every=60&work=90",
  "v1/?state=on&controls=service,scenario,storage,lease,pause,next,steps,tools",
  "v1/single.html",
])
  test(`after each random action, a translated ${url} has the text of a clean one`, async ({ browser, page }) => {
    test.setTimeout(60_000 + ACTIONS * 10_000);
    const clean = [];
    for await (const step of session(page, url)) clean.push(step);
    expect(new Set(clean.map((step) => step.text)).size, "different texts").toBeGreaterThan(ACTIONS / 5);

    for (const translator of TRANSLATORS)
      for (const isDeferred of [false, true]) {
        const translated = await browser.newPage();
        const errors = collectErrors(translated);
        await installTranslator(translated, translator, { isDeferred });
        const history = [`${translator}, started ${isDeferred ? "after" : "before"} the app`];
        for await (const { text } of session(translated, url, async () => void (await startTranslator(translated)))) {
          const expected = clean[history.length - 1];
          history.push(expected.action);
          expect(text, history.join("\n")).toBe(expected.text);
        }
        await expect(translated.locator("#simulator")).toContainText("⟦");
        expect(errors).toEqual([]);
        await translated.close();
      }
  });

for (const isInMainWorld of [false, true])
  test.describe(`with Chrome's translator in ${isInMainWorld ? "the page's" : "its own"} world`, () => {
    test.beforeEach(({ page }) => installTranslator(page, "fonts", { isInMainWorld }));

    for (const url of ["./", "v1/?controls=storage"])
      test(`the verdict of ${url} follows the Fencing switch @smoke`, async ({ page }) => {
        await page.goto(url);
        await expect(diagram(page)).toBeVisible();
        await expect(caption(page)).toHaveText("⟦B’s write is lost.⟧");
        await page.getByRole("switch").click();
        await expect(caption(page)).toHaveText("⟦B’s write is safe.⟧");
        await expect(page.locator(".fencing")).not.toContainText("Off");
      });

    test("a live pause has its captions, and offers to resume A", async ({ page }) => {
      await openWithClock(page);
      await page.getByRole("button", { name: "Pause A yourself" }).click();
      await playUntil(page, () => page.getByRole("button", { name: /resume A/i }).isVisible());
      await expect(caption(page)).toHaveText(/^⟦[^⟦]*Client A[^⟦]*⟧$/);
    });

    test("Next leads to the second step of the lesson", async ({ page }) => {
      await page.goto("learn.html");
      await expect(diagram(page)).toBeVisible();
      await page.locator("button.forward").click();
      await expect(page.locator(".page-title button")).toHaveText("⟦2 of 22⟧");
    });

    test("the checker shows a new error, and leaves the code of its fix as it is", async ({ page }) => {
      await page.goto("check.html?library=shedlock&lease=140&every=60&work=90");
      await expect(page.locator("#answer h2")).toContainText("⟦");
      await page.locator("#field-work").fill("600");
      await expect(page.locator("#answer h2")).toHaveText(/^⟦Your lock expires .* before your work is done/);
      await expect(page.locator(".fix pre")).toHaveText(/^[^⟦]*lockAtMostFor = "PT[^⟦]*$/);
    });
  });

for (const translator of TRANSLATORS)
  test(`a field keeps its focus and its draft while the text around it changes: ${translator}`, async ({ page }) => {
    await installTranslator(page, translator);
    await open(page);
    const field = page.getByRole("textbox", { name: "Fault duration" });
    await field.click();
    // The unit beside the field disappears at the "m".
    await page.keyboard.type("3.0m");
    await expect(page).toHaveURL(/pause=(180|3m)/);
    await expect(field).toBeFocused();
    await expect(field).toHaveValue("3.0m");
  });

test("a field keeps its focus if the translator has changed the order of its sentence", async ({ page }) => {
  await open(page);
  const field = page.getByRole("textbox", { name: "Fault duration" });
  await field.click();
  await field.evaluate((input) => input.parentElement!.prepend(input.nextSibling!));
  await page.keyboard.type("3.0m");
  await expect(field).toBeFocused();
  await expect(field).toHaveValue("3.0m");
});

test("a text keeps its bilingual translation when its neighbor changes", async ({ page }) => {
  await installTranslator(page, "bilingual");
  await open(page);
  await page.getByRole("switch").click();
  await expect(page.locator(".printed")).toHaveText(/^This run: ⟦This run: ⟧.*storage=fencing⟧$/);
});

test("a press counts although the button's text changes while the button is held", async ({ page }) => {
  await installTranslator(page, "fonts");
  await open(page);
  await page.locator(".dock .play span").hover();
  await page.mouse.down();
  await page.evaluate(() => document.querySelector<HTMLElement>(".dock .play")!.click());
  await expect(page.locator(".dock .play")).toHaveText("⟦Pause⟧");
  await page.mouse.up();
  await expect(page.locator(".dock .play")).toHaveText("⟦Play⟧");
});

test("an element that an extension has added stays, unless it has text", async ({ page }) => {
  await open(page);
  await caption(page).evaluate((text) => text.append(document.createElement("style")));
  await page.getByRole("switch").click();
  await expect(caption(page)).toHaveText("B’s write is safe.");
  await expect(caption(page).locator("style")).toBeAttached();
});

test("the element's figure follows its run, and the host's prototypes stay native", async ({ page, baseURL }) => {
  await installTranslator(page, "fonts");
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator controls="storage"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.activate();
  await figure.content.getByRole("switch").click();
  await expect(figure.caption).toHaveText(/^⟦?B’s write is safe\.⟧?$/);
  const replacedMembers = () =>
    [EventTarget, Node, CharacterData, Text, Element, HTMLElement, Document].flatMap(({ prototype }) =>
      Object.entries(Object.getOwnPropertyDescriptors(prototype))
        .filter(([, { value, get, set }]) =>
          [value, get, set].some((part) => typeof part === "function" && !`${part}`.includes("[native code]")),
        )
        .map(([name]) => name),
    );
  expect(await page.evaluate(replacedMembers)).toEqual([]);
  expect(await figure.caption.evaluate(replacedMembers)).toContain("insertBefore");
});

/** Returns the code that a translator would change, and the prose that it would skip. */
const misjudgedTexts = (page: Page) =>
  page.evaluate(() => {
    const code = "code, pre, samp, .prerendered";
    const translatedCode = [...document.querySelectorAll<HTMLElement>(code)].filter(
      (part) => part.translate && !part.matches("pre:has(> :is(code, samp))"),
    );
    const skippedProse = document.querySelectorAll(`[translate=no]:not(${code}, textarea)`);
    return [...translatedCode, ...skippedProse].map((part) => part.outerHTML.slice(0, 80));
  });

test("prose is translatable and code is not, on every page", async ({ page }) => {
  for (const url of ["learn.html", "embedding.html", "incidents.html", "conformance.html"]) {
    await page.goto(url);
    expect(await misjudgedTexts(page), url).toEqual([]);
  }

  await page.goto("check.html?work=90");
  await page.locator("#paste").fill('@SchedulerLock(name = "a", lockAtMostFor = "30s")');
  await expect(page.locator(".excerpt code").first()).toBeVisible();
  await expect(page.locator("#answer pre").first()).toBeAttached();
  expect(await misjudgedTexts(page)).toEqual([]);

  await open(page, "map=on");
  await expect(page.locator(".code-line").first()).toBeVisible();
  expect(await misjudgedTexts(page)).toEqual([]);
  await useTool(page, "Faults");
  await expect(page.locator(".faults")).toBeVisible();
  expect(await misjudgedTexts(page)).toEqual([]);
});
