// Random actions on the page, in random order. SESSIONS and ACTIONS say how many. A session with
// the same number does the same again, so a failure can be repeated.

import { expect, test, type Page } from "@playwright/test";
import { chance } from "../chance";
import { open } from "../simulator";
import { longestTask } from "../tasks";

const SESSIONS = Number(process.env.SESSIONS ?? 2);
const ACTIONS = Number(process.env.ACTIONS ?? 200);
/** How many actions are traced at once. Longer traces would be too large. */
const AT_ONCE = 100;

const TYPED = ["0", "1", "2,5", "7.25", "900", "-1", "x", "", "1e9", "pause:A:1:3,crash:B:2", "{}", "💥"];
const KEYS = ["Space", "ArrowLeft", "ArrowRight", "ArrowUp", "Home", "End", "PageUp", "Tab", "Enter", "Escape"];
const UNDO = ["Control+z", "Control+z", "Control+Shift+z"];
const WIDTHS = [320, 390, 768, 1280, 1920];

/** Does one random action, and returns a description of it. */
async function act(page: Page, any: (below: number) => number): Promise<string> {
  const one = <T>(list: T[]) => list[any(list.length)];
  const pick = async (selector: string) => {
    const all = await page.locator(selector).all();
    return all.length > 0 ? one(all) : undefined;
  };
  switch (any(12)) {
    case 0: {
      const key = one(UNDO);
      await page.keyboard.press(key);
      return key;
    }
    case 1: {
      const width = one(WIDTHS);
      await page.setViewportSize({ width, height: 500 + any(500) });
      return `${width} px`;
    }
    case 2:
    case 3: {
      const key = one(KEYS);
      await page.keyboard.press(key);
      return key;
    }
    case 4:
    case 5: {
      const list = await pick("select:visible:enabled");
      if (!list) return "no list";
      const words = await list.locator("option:not([disabled])").allTextContents();
      const word = one(words);
      await list.selectOption({ label: word });
      return `choose ${word}`;
    }
    case 6: {
      const field = await pick("input[type=text]:visible:enabled:not([readonly]), textarea:visible");
      if (!field) return "no field";
      const text = one(TYPED);
      await field.fill(text);
      await page.keyboard.press("Tab");
      return `type ${text}`;
    }
    case 7:
    case 8: {
      const stage = await page.locator("#simulator .stage").boundingBox();
      if (!stage) return "no picture";
      const at = () => [stage.x + any(stage.width), Math.max(stage.y + any(stage.height), 1)] as const;
      const handle = await (await pick(".grip:visible, .pull:visible"))?.boundingBox();
      const from = handle && any(3) > 0 ? ([handle.x + 14, handle.y + 9] as const) : at();
      await page.mouse.move(...from);
      await page.mouse.down();
      await page.mouse.move(...at(), { steps: 4 });
      await page.mouse.up();
      return `pull from ${from}`;
    }
    case 9: {
      const by = one([-1, -1, 1]);
      await page.evaluate((by) => {
        // Only the entries of this page: before them is an empty one.
        const { navigation } = window as unknown as { navigation: { canGoBack: boolean; canGoForward: boolean } };
        if (by < 0 ? navigation.canGoBack : navigation.canGoForward) history.go(by);
      }, by);
      return by < 0 ? "back" : "forward";
    }
    default: {
      const button = await pick("button:visible:enabled, summary:visible, input[type=checkbox]:visible, input[type=radio]:visible:enabled");
      const name = await button?.evaluate((it) => it.ariaLabel ?? it.textContent);
      await button?.click({ force: true, timeout: 2_000 });
      return `press ${name}`;
    }
  }
}

for (let session = 0; session < SESSIONS; session += 1) {
  test(`whatever is done, the page works, and its address restores the run: session ${session}`, async ({ page }) => {
    test.setTimeout(60_000 + ACTIONS * 1_000);
    const any = chance(session + 1);
    const done: string[] = [];
    const wrong: string[] = [];
    page.on("pageerror", (error) => wrong.push(error.message));
    page.on("console", (message) => message.type() === "error" && wrong.push(`${message.text()} ${message.location().url}`));
    await open(page);
    // Links to other pages lead nowhere, since the session is about this one.
    const site = new URL("./", page.url()).href;
    const isElsewhere = (url: URL) => !url.href.startsWith(site) || url.pathname.endsWith(".html");
    await page.route(isElsewhere, (route) => route.abort("aborted"));

    const devtools = await page.context().newCDPSession(page);
    const memory = async () => {
      await devtools.send("HeapProfiler.collectGarbage");
      const { metrics } = await devtools.send("Performance.getMetrics");
      return Object.fromEntries(metrics.map(({ name, value }) => [name, value]));
    };
    await devtools.send("Performance.enable");
    let half: Record<string, number> = {};
    let longest = 0;
    while (done.length < ACTIONS) {
      if (done.length >= ACTIONS / 2 && !half.JSHeapUsedSize) half = await memory();
      const task = await longestTask(page, async () => {
        for (let action = 0; action < AT_ONCE && done.length < ACTIONS; action += 1) {
          // A control may disappear just when it is pressed. That is no mistake of the page.
          done.push(await act(page, any).catch((error: Error) => error.message.split("\n")[0]));
          expect(wrong, done.slice(-8).join("\n")).toEqual([]);
        }
      });
      longest = Math.max(longest, task ?? 0);
    }
    const end = await memory();
    expect(end.JSHeapUsedSize - half.JSHeapUsedSize, "memory").toBeLessThan(8_000_000);
    expect(longest, "milliseconds of the longest task").toBeGreaterThan(0);
    expect(longest, "milliseconds of the longest task").toBeLessThan(1_000);

    const shown = async () => ({
      run: await page.locator("#simulator:not(.waiting) .stage canvas").getAttribute("aria-label"),
      sentence: await page.locator("#simulator .lk > .tale :is(select, input)").evaluateAll((all) => all.map((it) => (it as HTMLInputElement).value)),
    });
    const before = await shown();
    await page.goto(page.url().includes("?") ? page.url() : "./?lease=5");
    await expect(page.locator("#simulator:not(.waiting) .stage canvas")).toBeVisible();
    expect(await shown(), page.url()).toEqual(before);
  });
}
