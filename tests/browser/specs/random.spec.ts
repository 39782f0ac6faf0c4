// Performs random actions on the page. SESSIONS and ACTIONS set the number of sessions and of
// actions per session. Each session is seeded with its number, so failures are reproducible.

import { expect, type Page, errors as playwrightErrors, test } from "@playwright/test";
import { seededRandom } from "../seeded-random";
import { open } from "../simulator";

const SESSIONS = Number(process.env.SESSIONS ?? 2);
const ACTIONS = Number(process.env.ACTIONS ?? 200);

const INPUTS = ["0", "1", "2,5", "7.25", "900", "-1", "x", "", "1e9", "pause:A:1:3,crash:B:2", "{}", "💥"];
const KEYS = ["Space", "ArrowLeft", "ArrowRight", "ArrowUp", "Home", "End", "PageUp", "Tab", "Enter", "Escape"];
const UNDO = ["Control+z", "Control+z", "Control+Shift+z"];
const WIDTHS = [320, 390, 768, 1366, 1920];

type Random = (bound: number) => number;

/** Performs an action and describes it. Returns nothing if the page has no control for it. */
type Action = (page: Page, random: Random) => Promise<string | undefined>;

const choose = <T>(list: T[], random: Random) => list[random(list.length)];

async function pick(page: Page, selector: string, random: Random) {
  const all = await page.locator(selector).all();
  return all.length > 0 ? choose(all, random) : undefined;
}

const pressOneOf =
  (keys: string[]): Action =>
  async (page, random) => {
    const key = choose(keys, random);
    await page.keyboard.press(key);
    return key;
  };

const resize: Action = async (page, random) => {
  const width = choose(WIDTHS, random);
  await page.setViewportSize({ width, height: 500 + random(500) });
  return `${width} px`;
};

const select: Action = async (page, random) => {
  const menu = await pick(page, "select:visible:enabled", random);
  if (!menu) return;
  const label = choose(await menu.locator("option:not([disabled])").allTextContents(), random);
  await menu.selectOption({ label });
  return `choose ${label}`;
};

const type: Action = async (page, random) => {
  const field = await pick(
    page,
    "input[type=text]:visible:enabled:not([readonly]), textarea:visible:not([readonly])",
    random,
  );
  if (!field) return;
  const text = choose(INPUTS, random);
  await field.fill(text);
  await page.keyboard.press("Tab");
  return `type ${text}`;
};

const drag: Action = async (page, random) => {
  const stage = await (await pick(page, "#simulator .diagram:visible", random))?.boundingBox();
  if (!stage) return;
  const randomPoint = () => [stage.x + random(stage.width), Math.max(stage.y + random(stage.height), 1)] as const;
  const handle = await (await pick(page, ".drag-handle:visible, .resize-handle:visible", random))?.boundingBox();
  const from = handle && random(3) > 0 ? ([handle.x + 14, handle.y + 9] as const) : randomPoint();
  await page.mouse.move(...from);
  await page.mouse.down();
  await page.mouse.move(...randomPoint(), { steps: 4 });
  await page.mouse.up();
  return `drag from ${from}`;
};

const navigate: Action = async (page, random) => {
  const delta = choose([-1, -1, 1], random);
  const hasMoved = await page.evaluate((delta) => {
    // Stay within this page's history entries, because the entry before them is about:blank.
    const { navigation } = window as unknown as { navigation: { canGoBack: boolean; canGoForward: boolean } };
    const canGo = delta < 0 ? navigation.canGoBack : navigation.canGoForward;
    if (canGo) history.go(delta);
    return canGo;
  }, delta);
  if (hasMoved) return delta < 0 ? "back" : "forward";
};

const click: Action = async (page, random) => {
  const controls =
    "button:visible:enabled, summary:visible, input[type=checkbox]:visible, input[type=radio]:visible:enabled";
  const button = await pick(page, controls, random);
  if (!button) return;
  const name = await button.evaluate((element) => element.ariaLabel ?? element.textContent);
  await button.click({ force: true, timeout: 2_000 });
  return `press ${name}`;
};

const KINDS = { undo: pressOneOf(UNDO), resize, key: pressOneOf(KEYS), select, type, drag, navigate, click };
type Kind = keyof typeof KINDS;

/** The kinds of action to draw from. The more important ones are listed twice. */
const DRAWS: Kind[] = [
  "undo",
  "resize",
  "key",
  "key",
  "select",
  "select",
  "type",
  "drag",
  "drag",
  "navigate",
  "click",
  "click",
];

/** Returns whether an action failed because its control disappeared or moved after it was picked, which is not a bug. */
const hasLostControl = (error: Error) =>
  error instanceof playwrightErrors.TimeoutError ||
  /not visible|not attached|outside of the viewport/.test(error.message);

for (let session = 0; session < SESSIONS; session += 1) {
  test(`random actions cause no errors, and the URL restores the run: session ${session}`, async ({ page }) => {
    test.setTimeout(60_000 + ACTIONS * 1_000);
    const random = seededRandom(session + 1);
    const performed: { kind: Kind; description: string }[] = [];
    const failures: string[] = [];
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
    for (let index = 0; index < ACTIONS; index += 1) {
      if (index >= ACTIONS / 2 && !midway.JSHeapUsedSize) midway = await memory();
      const kind = choose(DRAWS, random);
      const description = await KINDS[kind](page, random).catch((error: Error) => {
        if (!hasLostControl(error)) throw error;
        failures.push(error.message);
      });
      if (description) performed.push({ kind, description });
      const recent = performed.slice(-8).map((action) => action.description);
      expect(errors, [...recent, page.url()].join("\n")).toEqual([]);
    }
    console.log(`${performed.length} of ${ACTIONS} actions were performed, and ${failures.length} lost their control`);
    expect(failures.length, failures.join("\n")).toBeLessThanOrEqual(ACTIONS / 20);
    expect(performed.length, "performed actions").toBeGreaterThanOrEqual(ACTIONS * 0.75);
    // A short session may lack a kind of action by chance.
    if (ACTIONS >= 200) expect(new Set(performed.map((action) => action.kind))).toEqual(new Set(DRAWS));
    const end = await memory();
    expect(end.JSHeapUsedSize - midway.JSHeapUsedSize, "heap growth in bytes").toBeLessThan(8_000_000);

    // The URL has neither a live pause nor the playhead of a played run, so the session leaves both.
    const exits = "[data-live=paused] #simulator .play, [data-id=skip]";
    await page.evaluate((exits) => document.querySelector<HTMLElement>(exits)?.click(), exits);
    // The description of the diagram follows its first frame, and the simulation of a long run.
    const described = page.locator("#simulator:not(.waiting) .diagram").getByLabel(/^Timeline[.,] /);
    const snapshot = async () => ({
      run: await described.getAttribute("aria-label", { timeout: 30_000 }),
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
