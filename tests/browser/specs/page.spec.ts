// The simulator: its sentence, picture, verdict, steps and tools.

import { readFile } from "node:fs/promises";
import { expect, test, type Page } from "@playwright/test";
import { allSteps, axe, complaints, holdBack, open, picture, says, scrollsSideways } from "../simulator";

const play = (page: Page) => page.locator("#simulator").getByRole("button", { name: "Play the story" });
const next = (page: Page) => page.locator("#simulator .act:visible");

for (const { width, height, most } of [
  { width: 390, height: 844, most: 19 },
  { width: 1280, height: 720, most: 23 },
]) {
  test(`sentence, picture, verdict and next button are on the first screen at ${width} x ${height}`, { tag: "@layout" }, async ({ page }) => {
    const heard = complaints(page);
    await page.setViewportSize({ width, height });
    await open(page);
    await expect(says(page)).toHaveText("B’s data is lost.");
    for (const part of [".tale", ".stage", ".cap", ".act"]) {
      const box = await page.locator(part).first().boundingBox();
      expect(box!.y, part).toBeGreaterThanOrEqual(0);
      expect(box!.y + box!.height, part).toBeLessThanOrEqual(height);
    }
    expect(await page.locator("#simulator .tale :is(select, input)").count()).toBeLessThanOrEqual(6);
    const isOnScreen = (it: Element) => it.checkVisibility({ visibilityProperty: true }) && it.getBoundingClientRect().top < innerHeight;
    const controls = await Promise.all((await page.locator(".top a[href], #simulator :is(a, button, select, input, summary)").all()).map((it) => it.evaluate(isOnScreen)));
    expect(controls.filter(Boolean).length).toBeLessThanOrEqual(most);
    expect(heard).toEqual([]);
  });
}

test("the page shows the usual run, and fetches its program at once", { tag: "@smoke" }, async ({ page }) => {
  const letGo = await holdBack(page, "**/*_bg.wasm");
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(new URL(request.url()).pathname.split("/").at(-1)!));
  await page.goto("./", { waitUntil: "domcontentloaded" });
  await expect(page.locator("#simulator .still:visible svg")).toBeVisible();
  await expect(says(page)).toHaveText("B’s data is lost.");
  letGo();
  await expect(picture(page)).toBeVisible();
  // The program uses what was preloaded.
  expect(fetched.filter((name) => name.startsWith("lock-simulator")).sort()).toEqual(["lock-simulator.js", "lock-simulator_bg.wasm"]);
  expect(fetched).not.toContain("split_run.wasm");
});

/** Opens the page without its program. The returned function lets the program come. */
async function openEarly(page: Page, query = "") {
  const letGo = await holdBack(page, "**/*_bg.wasm");
  await page.goto(`./${query}`, { waitUntil: "domcontentloaded" });
  return async () => {
    const loaded = page.waitForEvent("requestfinished", (request) => request.url().endsWith("_bg.wasm"));
    letGo();
    await loaded;
  };
}

test("clicks and choices from before the program has loaded are not lost", async ({ page }) => {
  let load = await openEarly(page);
  await allSteps(page);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await page.locator("#theme").selectOption("dark");
  await expect(says(page)).toHaveText("Loading your run …");
  await load();
  await expect(page).toHaveURL(/\?service=redis&theme=dark$/);
  await expect(page.getByRole("checkbox", { name: "Repeat" })).toBeVisible();
  load = await openEarly(page, "?service=redlock&scenario=clock-jump");
  await page.getByRole("button", { name: "Share" }).click();
  await load();
  await expect(page.getByRole("textbox", { name: "Link to this run" })).toBeVisible();
  load = await openEarly(page);
  await play(page).click();
  await expect(play(page)).toHaveAttribute("aria-busy", "true");
  await load();
  await expect(page.getByRole("button", { name: "Pause" })).toBeFocused();
});

test("every control of the static page has an id of its own", async ({ page }) => {
  await openEarly(page);
  const controls = page.locator("#simulator :is(button, select, input):visible");
  const ids = await controls.evaluateAll((all) => all.map((control) => control.dataset.id));
  expect(ids).not.toContain(undefined);
  expect(new Set(ids).size).toBe(ids.length);
});

test("a press during which the program arrives is still a click", async ({ page }) => {
  const load = await openEarly(page);
  await play(page).hover();
  await page.mouse.down();
  await load();
  await page.waitForTimeout(300);
  await page.mouse.up();
  await expect(page.getByRole("button", { name: "Pause" })).toBeVisible();
});

test("a click on a number selects it, so that typing replaces it, also while the program arrives", async ({ page }) => {
  const load = await openEarly(page);
  const length = page.getByRole("textbox", { name: "For how long, in seconds" });
  await length.click();
  await page.keyboard.type("3");
  await load();
  await page.keyboard.type(".5\n", { delay: 150 });
  await expect(page).toHaveURL(/pause=3\.5$/);
  await length.click();
  await page.keyboard.type("7\n");
  await expect(page).toHaveURL(/pause=7$/);
});

test("while the run of a link is loaded, the page says so", async ({ page }) => {
  const load = await openEarly(page, "?pause=3");
  await expect(says(page)).toHaveText("Loading your run …");
  await load();
  await expect(says(page)).toHaveText("Nothing is lost.");
});

test("a program that cannot be fetched leaves the first run as a picture, and can be tried again", async ({ page }) => {
  await page.route("**/*.wasm", (route) => route.abort());
  await page.goto("./");
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await expect(page.locator("#simulator .still:visible svg")).toBeVisible();
  await page.unroute("**/*.wasm");
  await page.getByRole("link", { name: "Try again" }).click();
  await expect(page.getByText("The simulator did not start.")).toBeHidden();
  await expect(picture(page)).toBeVisible();
});

test("the part for the steps is fetched once, and tried again if that fails", { tag: "@smoke" }, async ({ page }) => {
  let tries = 0;
  await page.route("**/split_run.wasm", (route) => (++tries === 1 ? route.abort() : route.continue()));
  await open(page, "pause=3");
  const steps = await allSteps(page);
  await page.getByText("This could not be loaded.").click();
  await expect(steps.locator("li")).toHaveCount(21);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(steps).toContainText("A asks Redis for the lock.");
  expect(tries).toBe(2);
});

test("space plays, and arrows go from moment to moment", async ({ page }) => {
  await open(page);
  await page.keyboard.press("ArrowLeft");
  await expect(says(page)).toHaveText("A saves its old copy. B’s line is not in it.");
  await page.keyboard.press("ArrowLeft");
  await expect(says(page)).toHaveText("A wakes up, and thinks the lock is still its own.");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await expect(says(page)).toHaveText("B’s data is lost.");
  await page.keyboard.press("Space");
  await expect(page.getByRole("button", { name: "Pause" })).toBeVisible();
  await page.keyboard.press("Space");
  await expect(play(page)).toBeVisible();
});

test("a printed page has the whole run and its link, and nothing to press", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await open(page, "pause=3");
  await play(page).click();
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
  await expect(page.getByText(/^This run: http.*\?pause=3$/)).toBeVisible();
  await expect(page.getByRole("button", { name: /play|skip|pause/i })).toHaveCount(0);
  const corner = await picture(page).evaluate((canvas: HTMLCanvasElement) => {
    const middle = canvas.getContext("2d")!.getImageData(canvas.width * 0.3, canvas.height * 0.04, 1, 1).data;
    return [...middle];
  });
  expect(corner, "A’s bar, as it is in light colours").toEqual([20, 96, 184, 255]);
});

test("the story is told from the beginning, can be paused, and comes to rest", async ({ page }) => {
  await open(page);
  await play(page).click();
  await expect(says(page)).toHaveText("A gets the lock. Its lease lasts 5 s.");
  await page.getByRole("button", { name: "Pause" }).click();
  await expect(play(page)).toBeVisible();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(says(page)).toHaveText("B’s data is lost.");
});

test("the answer to how long A may freeze can be interrupted", async ({ page }) => {
  await open(page, "pause=3");
  await next(page).click();
  await expect(says(page)).toHaveText("Less than 5 s.");
  await open(page, "pause=3");
  await next(page).click();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await page.waitForTimeout(2_500);
  await expect(says(page)).not.toContainText("Less than");
});

test("a reader who wants no motion gets a series of still pictures", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page);
  await play(page).click();
  await expect(says(page)).toHaveText(/^Each client reads the file/);
  await expect(says(page)).toHaveText("A gets the lock. Its lease lasts 5 s.");
});

test("words of the sentence are controls, and the address follows", { tag: "@smoke" }, async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(page).toHaveURL(/\?service=redis$/);
  await page.getByRole("textbox", { name: "For how long, in seconds" }).fill("2,5");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\?service=redis&pause=2\.5$/);
  await expect(says(page)).toHaveText("Nothing is lost.");
  await page.goBack();
  await expect(page).toHaveURL(/\?service=redis$/);
  await expect(says(page)).toHaveText("B’s data is lost.");
});

test("a length that is not possible is explained, and the run stays", async ({ page }) => {
  await open(page);
  const lease = page.getByRole("textbox", { name: "How long the lease lasts, in seconds" });
  await lease.fill("49h");
  await lease.press("Enter");
  await expect(page.locator("#simulator .tale").getByRole("alert")).toContainText("lease: “49h” is not possible. It can be 0.5 to 48h");
  await expect(lease).toHaveValue("5");
  await open(page, "lease=49h");
  await page.getByRole("button", { name: "Close this notice" }).click();
  await expect(page.locator(".notice:visible")).toHaveCount(0);
});

test("the ends in the picture are sliders for keys and for the pointer", async ({ page }) => {
  await open(page);
  const end = page.getByRole("slider", { name: "How long A is away" });
  await end.focus();
  await page.keyboard.press("ArrowLeft");
  await expect(end).toHaveAttribute("aria-valuetext", "7.75 seconds");
  await expect(page).toHaveURL(/\?pause=7\.75$/);
  const box = (await end.boundingBox())!;
  await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  await page.mouse.down();
  await page.mouse.move(box.x - 480, box.y + box.height / 2, { steps: 8 });
  await expect(says(page)).toHaveText("Nothing is lost.");
  await page.mouse.up();
  await expect(says(page)).toHaveText("Nothing is lost.");
});

test("the steps are the story's moments, all others are one press away, and each leads to its moment", async ({ page }) => {
  await open(page);
  await expect(page.locator(".log li:visible")).toHaveCount(8);
  await page.locator(".log").getByRole("button", { name: /So B gets the lock/ }).click();
  await expect(says(page)).toHaveText("So B gets the lock.");
  await expect(page.locator(".log [aria-current=step]")).toContainText("So B gets the lock.");
  const steps = await allSteps(page);
  await steps.getByRole("button", { name: /A freezes for 8 s/ }).click();
  await expect(steps.locator("[aria-current=step]")).toContainText("A freezes for 8 s");
  await expect(page.locator(".now")).toContainText("A has the lock.");
  await expect(page.locator(".facts")).toContainText("Waited for the lock");
});

test("a shorter freeze looks shorter", async ({ page }) => {
  await open(page);
  const end = page.getByRole("slider", { name: "How long A is away" });
  const lease = (await page.getByRole("slider", { name: "How long the lease lasts" }).boundingBox())!.x;
  const long = (await end.boundingBox())!.x;
  await page.getByRole("textbox", { name: "For how long, in seconds" }).fill("4");
  await page.keyboard.press("Enter");
  // The freeze begins at 0.33 s, and the lease ends at 5 s.
  await expect.poll(async () => (lease - (await end.boundingBox())!.x) / (long - lease)).toBeCloseTo(0.67 / 3.33, 1);
});

test("every change can be undone, and moving one slider several times is one change", async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  const end = page.getByRole("slider", { name: "How long A is away" });
  await end.focus();
  for (const key of ["ArrowLeft", "ArrowLeft", "ArrowLeft"]) await page.keyboard.press(key);
  await expect(page).toHaveURL(/\?service=redis&pause=7\.25$/);
  await page.keyboard.press("Control+z");
  await expect(page).toHaveURL(/\?service=redis$/);
  await page.keyboard.press("Control+z");
  await expect(page).toHaveURL(/\/locks\/$/);
  await page.keyboard.press("Control+z");
  await expect(page).toHaveURL(/\/locks\/$/);
  await page.keyboard.press("Control+Shift+z");
  await expect(page).toHaveURL(/\?service=redis$/);
});

test("options that are changed are named in the sentence, and can be undone together", async ({ page }) => {
  await open(page, "clients=3&latency=100");
  await expect(page.locator("#simulator .tale small")).toContainText("There are 3 clients. A message takes 100 ms.");
  await page.getByRole("button", { name: "Options" }).click();
  await page.getByRole("checkbox", { name: "Clients stop when they learn that their lease is over" }).check();
  await expect(page).toHaveURL(/\?abort=on&clients=3&latency=100$/);
  await page.getByRole("textbox", { name: "Work" }).fill("1,5");
  await page.keyboard.press("Enter");
  await expect(page.locator("#simulator .tale")).toContainText("The work takes 1.5 s.");
  await page.getByRole("button", { name: "Back to the usual settings" }).click();
  await expect(page).toHaveURL(/\/locks\/$/);
  await expect(page.locator("#simulator .tale small")).toBeHidden();
  expect(await axe(page)).toEqual([]);
});

test("a link leads to the run and to its moment, and pictures and data can be saved", async ({ page }) => {
  await open(page, "service=redis");
  await page.locator(".log").getByRole("button", { name: "A freezes for 8 s" }).click();
  await page.getByRole("button", { name: "Share" }).click();
  const link = await page.getByRole("textbox", { name: "Link to this run" }).inputValue();
  expect(link).toMatch(/\/locks\/\?service=redis&t=0\.\d+$/);
  for (const [name, file] of [
    ["Picture (PNG)", "lock-redis-pause.png"],
    ["Picture (SVG)", "lock-redis-pause.svg"],
    ["All events (JSON)", "lock-redis-pause.json"],
  ]) {
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name }).click();
    expect((await download).suggestedFilename()).toBe(file);
  }
  await page.goto(link);
  await expect(says(page)).toHaveText("Then A freezes for 8 s.");
});

test("a run can be compared with another check, and the page says when the two part", async ({ page }) => {
  await open(page);
  const { height } = (await picture(page).boundingBox())!;
  await page.getByRole("button", { name: "Compare", exact: true }).click();
  await expect(page.locator(".versus")).toHaveText(
    "Above: B’s data is lost. Below (with fencing tokens): B’s data is safe.",
  );
  await expect(page.getByText(/^They part at 8\.\d+.s\. Above: /)).toBeVisible();
  await expect(page).toHaveURL(/\?compare=storage:fencing$/);
  expect((await picture(page).boundingBox())!.height).toBeGreaterThan(height);
  expect(await axe(page)).toEqual([]);
  await page.getByRole("button", { name: "Swap the two" }).click();
  await expect(says(page)).toHaveText("B’s data is safe.");
  await page.getByRole("button", { name: "Stop comparing" }).click();
  await expect(page).toHaveURL(/\?storage=fencing$/);
});

test("a run can be compared with another service, and with the run before the last change", async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "What happens", exact: true }).selectOption({ label: "A crashes" });
  await page.getByRole("button", { name: "Compare", exact: true }).click();
  await page.getByRole("combobox", { name: "The other lock service" }).selectOption("redlock");
  await expect(page.locator(".versus")).toContainText("Below (with Redlock): ");
  await page.getByRole("radio", { name: "as it was before my last change" }).check();
  await expect(page.locator(".versus")).toContainText("Below (before your last change): B’s data is lost.");
  const link = page.url();
  await open(page, new URL(link).search.slice(1));
  await expect(page.locator(".versus")).toContainText("B’s data is lost.");
});

test("faults are shown as sentences, whose words are controls", { tag: "@smoke" }, async ({ page }) => {
  await open(page);
  await page.getByRole("button", { name: "Faults", exact: true }).click();
  const panel = page.getByRole("region", { name: "Faults" });
  await expect(panel.getByRole("listitem").first()).toContainText("freezes");
  await panel.getByRole("textbox", { name: "How long, in seconds" }).fill("3");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\?scenario=custom&faults=pause:A:work~0\.25:3$/);
  await panel.getByRole("button", { name: "Add a fault" }).click();
  await panel.getByRole("combobox", { name: "What happens" }).last().selectOption({ label: "crashes" });
  await expect(page).toHaveURL(/faults=pause:A:work~0\.25:3,crash:B:6$/);
  await panel.getByRole("button", { name: "Remove this fault" }).last().click();
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(panel.getByRole("button", { name: "Remove this fault" })).toHaveCount(2);
  await page.getByRole("button", { name: "Redo" }).click();
  await expect(panel.getByRole("button", { name: "Remove this fault" })).toHaveCount(1);
  await expect(page.getByRole("button", { name: "Redo" })).toBeDisabled();
  expect(await axe(page)).toEqual([]);
});

test("faults can be typed, and each entry that is not possible is named", async ({ page }) => {
  await open(page, "scenario=normal");
  await page.getByRole("button", { name: "Faults", exact: true }).click();
  await page.getByText("As text").click();
  const text = page.getByRole("textbox", { name: "All faults, with commas between" });
  await text.fill("pause:A:0.3:8, crash:Z:1, sleep:B:2");
  await text.blur();
  await expect(page.locator(".complaints")).toHaveText(
    "Entry 2, crash:Z:1, is not possible.Entry 3, sleep:B:2, is not possible.",
  );
  await expect(text).toHaveValue("pause:A:0.3:8, crash:Z:1, sleep:B:2");
  await text.fill("pause:A:0.3:8");
  await text.blur();
  await expect(says(page)).toHaveText("B’s data is lost.");
  await expect(page.locator(".complaints")).toBeHidden();
});

test("a fault begins where a lane is pressed, and its ends can be pulled", async ({ page }) => {
  await open(page, "scenario=normal");
  await page.getByRole("button", { name: "Faults", exact: true }).click();
  const lane = page.locator(".spot").first();
  await lane.hover({ position: { x: 60, y: 10 } });
  await expect(page.locator(".ghost")).toHaveText(/^A freezes at 0\.\d+.s$/);
  await lane.click({ position: { x: 60, y: 10 } });
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:4$/);
  const end = page.getByRole("slider", { name: "How long: A freezes" });
  await end.focus();
  await page.keyboard.press("ArrowRight");
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:4\.1$/);
  const { x, y, width, height } = (await end.boundingBox())!;
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x - 150, y, { steps: 5 });
  await page.mouse.up();
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:[123]/);
  await page.goBack();
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:4\.1$/);
});

test("the axis grows while the end of a fault is held at its edge", async ({ page }) => {
  await page.goto("exercises.html?exercise=1");
  const end = page.getByRole("slider", { name: "How long: A freezes" });
  await end.hover();
  await page.mouse.down();
  const { x, y, width } = (await picture(page).boundingBox())!;
  await page.mouse.move(x + width + 40, y + 90, { steps: 5 });
  await expect.poll(async () => Number(await end.getAttribute("aria-valuenow")), { timeout: 30_000 }).toBeGreaterThan(8);
  await page.mouse.up();
  await expect(says(page)).toContainText("Solved.");
});

test("a saved run can be opened again", async ({ page }) => {
  await open(page, "service=redis&pause=3");
  await page.getByRole("button", { name: "Share" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "All events (JSON)" }).click();
  const file = await (await download).path();
  await open(page);
  await page.getByRole("button", { name: "Share" }).click();
  const choose = page.getByLabel("Open a saved run");
  await choose.setInputFiles({ name: "x.json", mimeType: "application/json", buffer: Buffer.from("{}") });
  await expect(page.getByText("This is JSON, but no run.")).toBeVisible();
  await choose.setInputFiles(file);
  await expect(page).toHaveURL(/\?service=redis&pause=3$/);
  await expect(page.getByText("The saved run is shown.")).toBeVisible();
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`axe finds nothing on the page in ${colorScheme} colours`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await open(page);
    expect(await axe(page)).toEqual([]);
  });
}

test("the page does not scroll sideways", { tag: "@layout" }, async ({ page }) => {
  for (const width of [320, 360, 768, 1280, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await open(page, "service=redlock&scenario=clock-jump&clients=5");
    expect(await scrollsSideways(page), `${width} px`).toBe(false);
  }
});

test("the run can be put into another page, and looks there as in the preview", { tag: "@smoke" }, async ({ page, baseURL }) => {
  await open(page, "service=redis");
  await page.getByRole("button", { name: "Share" }).click();
  const snippet = page.getByRole("textbox", { name: "Snippet" });
  await page.getByText("Put it into your own page").click();
  await expect(snippet).toHaveValue(/<lock-simulator /);
  await expect(page.getByRole("combobox", { name: "Script from" })).toHaveCount(process.env.NPM_PACKAGE ? 1 : 0);
  await page.getByRole("combobox", { name: "For", exact: true }).selectOption("an iframe");
  await expect(snippet).toHaveValue(new RegExp(`^<iframe src="${baseURL}v1/\\?service=redis" title="Redis: A freezes"`));
  const preview = page.frameLocator(".preview iframe");
  await expect(preview.locator(".cap")).toHaveText("B’s data is lost.");
  const before = await page.evaluate(() => history.length);
  await page.getByRole("combobox", { name: "It asks readers" }).selectOption("what will be stored");
  await page.getByRole("combobox", { name: "Readers can change" }).selectOption("nothing");
  await page.getByRole("textbox", { name: "Title" }).fill("Guess!");
  await expect(snippet).toHaveValue(/\?service=redis&amp;controls=none&amp;quiz=stored" title="Guess!"/);
  await expect(preview.locator(".cap")).toHaveText("What will be stored?");
  expect(await page.evaluate(() => history.length)).toBe(before);
  await page.getByRole("combobox", { name: "For", exact: true }).selectOption("plain HTML");
  await expect(snippet).toHaveValue(/^<div>\n<script src="[^"]+\/v1\/embed\.js" async><\/script>\n<lock-simulator service="redis"/);
  await page.getByRole("combobox", { name: "For", exact: true }).selectOption("Hugo");
  await expect(page.getByRole("textbox", { name: "layouts/shortcodes/lock-simulator.html" })).toBeVisible();
});

const VERSIONS = await readFile(new URL("../../../crates/params/tests/it/versions.rs", import.meta.url), "utf8");
const PUBLISHED = [...VERSIONS.slice(0, VERSIONS.indexOf("];")).matchAll(/^ {4}"(.*)",$/gm)].map(([, link]) => link);

// In parts, so that none comes near its time limit on a busy machine.
const PARTS = 4;
for (let part = 0; part < PARTS; part++) {
  test(`published links work without complaints, with their comparison and their moment: part ${part + 1}`, async ({ page }) => {
    test.slow();
    expect(PUBLISHED.length).toBeGreaterThan(20);
    for (const link of PUBLISHED.filter((_, at) => at % PARTS === part)) {
      if (link.includes("ask=lease")) {
        await page.goto(`./?${link}`);
        await expect(page.locator("#answer h2"), link).toBeVisible();
        await expect(page.locator(".notice:not(.failure)"), link).toHaveCount(0);
        continue;
      }
      await open(page, link);
      await expect(says(page), link).not.toBeEmpty();
      await expect(page.locator(".notice:not(.failure)"), link).toHaveCount(0);
      const { compare, t, quiz } = Object.fromEntries(new URLSearchParams(link));
      if (compare) await expect(page.getByRole("button", { name: "Compare" }), link).toHaveAttribute("aria-expanded", "true");
      if (t && !quiz) await expect(page.getByRole("button", { name: "Skip to the end" }), link).toBeVisible();
    }
  });
}
