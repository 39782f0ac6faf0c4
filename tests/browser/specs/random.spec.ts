// Performs random actions on the page. SESSIONS and ACTIONS set the number of sessions and of
// actions per session. Each session is seeded with its number, so failures are reproducible.

import { expect, type Page, test } from "@playwright/test";
import { seededRandom } from "../seeded-random";
import { open } from "../simulator";

const SESSIONS = Number(process.env.SESSIONS ?? 2);
const ACTIONS = Number(process.env.ACTIONS ?? 200);

const INPUTS = ["0", "1", "2,5", "7.25", "900", "-1", "x", "", "1e9", "pause:A:1:3,crash:B:2", "{}", "💥"];
const KEYS = ["Space", "ArrowLeft", "ArrowRight", "ArrowUp", "Home", "End", "PageUp", "Tab", "Enter", "Escape"];
const UNDO = ["Control+z", "Control+z", "Control+Shift+z"];
const WIDTHS = [320, 390, 768, 1280, 1920];

/** Performs one random action and returns a description of it. */
async function act(page: Page, random: (bound: number) => number): Promise<string> {
  const choose = <T>(list: T[]) => list[random(list.length)];
  const pick = async (selector: string) => {
    const all = await page.locator(selector).all();
    return all.length > 0 ? choose(all) : undefined;
  };
  switch (random(12)) {
    case 0: {
      const key = choose(UNDO);
      await page.keyboard.press(key);
      return key;
    }
    case 1: {
      const width = choose(WIDTHS);
      await page.setViewportSize({ width, height: 500 + random(500) });
      return `${width} px`;
    }
    case 2:
    case 3: {
      const key = choose(KEYS);
      await page.keyboard.press(key);
      return key;
    }
    case 4:
    case 5: {
      const select = await pick("select:visible:enabled");
      if (!select) return "no select";
      const labels = await select.locator("option:not([disabled])").allTextContents();
      const label = choose(labels);
      await select.selectOption({ label: label });
      return `choose ${label}`;
    }
    case 6: {
      const field = await pick("input[type=text]:visible:enabled:not([readonly]), textarea:visible");
      if (!field) return "no field";
      const text = choose(INPUTS);
      await field.fill(text);
      await page.keyboard.press("Tab");
      return `type ${text}`;
    }
    case 7:
    case 8: {
      const stage = await page.locator("#simulator .diagram").boundingBox();
      if (!stage) return "no diagram";
      const randomPoint = () => [stage.x + random(stage.width), Math.max(stage.y + random(stage.height), 1)] as const;
      const handle = await (await pick(".drag-handle:visible, .resize-handle:visible"))?.boundingBox();
      const from = handle && random(3) > 0 ? ([handle.x + 14, handle.y + 9] as const) : randomPoint();
      await page.mouse.move(...from);
      await page.mouse.down();
      await page.mouse.move(...randomPoint(), { steps: 4 });
      await page.mouse.up();
      return `drag from ${from}`;
    }
    case 9: {
      const delta = choose([-1, -1, 1]);
      await page.evaluate((delta) => {
        // Stay within this page's history entries, because the entry before them is about:blank.
        const { navigation } = window as unknown as { navigation: { canGoBack: boolean; canGoForward: boolean } };
        if (delta < 0 ? navigation.canGoBack : navigation.canGoForward) history.go(delta);
      }, delta);
      return delta < 0 ? "back" : "forward";
    }
    default: {
      const button = await pick(
        "button:visible:enabled, summary:visible, input[type=checkbox]:visible, input[type=radio]:visible:enabled",
      );
      const name = await button?.evaluate((it) => it.ariaLabel ?? it.textContent);
      await button?.click({ force: true, timeout: 2_000 });
      return `press ${name}`;
    }
  }
}

for (let session = 0; session < SESSIONS; session += 1) {
  test(`random actions cause no errors, and the URL restores the run: session ${session}`, async ({ page }) => {
    test.setTimeout(60_000 + ACTIONS * 1_000);
    const random = seededRandom(session + 1);
    const performed: string[] = [];
    const errors: string[] = [];
    page.on("pageerror", (error) => errors.push(error.message));
    page.on(
      "console",
      (message) => message.type() === "error" && errors.push(`${message.text()} ${message.location().url}`),
    );
    await open(page);
    // Block navigation to other pages, because the session only tests this one.
    const site = new URL("./", page.url()).href;
    const isOtherPage = (url: URL) => !url.href.startsWith(site) || url.pathname.endsWith(".html");
    await page.route(isOtherPage, (route) => route.abort("aborted"));

    const devtools = await page.context().newCDPSession(page);
    const memory = async () => {
      await devtools.send("HeapProfiler.collectGarbage");
      const { metrics } = await devtools.send("Performance.getMetrics");
      return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
    };
    await devtools.send("Performance.enable");
    let midway: Record<string, number> = {};
    while (performed.length < ACTIONS) {
      if (performed.length >= ACTIONS / 2 && !midway.JSHeapUsedSize) midway = await memory();
      // A control may disappear just as it is clicked, which is not a bug.
      performed.push(await act(page, random).catch((error: Error) => error.message.split("\n")[0]));
      expect(errors, [...performed.slice(-8), page.url()].join("\n")).toEqual([]);
    }
    const end = await memory();
    expect(end.JSHeapUsedSize - midway.JSHeapUsedSize, "heap growth in bytes").toBeLessThan(8_000_000);

    const snapshot = async () => ({
      run: await page.locator("#simulator:not(.waiting) .diagram canvas").getAttribute("aria-label"),
      sentence: await page
        .locator("#simulator .run .sentence :is(select, input)")
        .evaluateAll((all) => all.map((it) => (it as HTMLInputElement).value)),
    });
    const before = await snapshot();
    await page.goto(page.url().includes("?") ? page.url() : "./?lease=5");
    await expect(page.locator("#simulator:not(.waiting) .diagram canvas")).toBeVisible();
    expect(await snapshot(), page.url()).toEqual(before);
  });
}
