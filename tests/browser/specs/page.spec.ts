// The simulator page: its sentence, diagram, verdict, steps and tools.

import { readFile } from "node:fs/promises";
import { expect, type Page, test } from "@playwright/test";
import {
  axeViolations,
  blockRequests,
  COMMON_WINDOWS,
  caption,
  collectErrors,
  diagram,
  open,
  pixels,
  scrollsHorizontally,
  stepLog,
  toolsButton,
  useTool,
} from "../simulator";

const play = (page: Page) => page.locator("#simulator").getByRole("button", { name: "Play", exact: true });
const howLong = (page: Page) => page.getByRole("button", { name: "How long can A pause?" });

/** Four pages, four experiments, the lesson, five settings, the state, two handles, Play, the pause, the next step, Tools and Share. A step and its marker are not counted. A wide screen has a fifth tab. */
const maxControls = (width: number) => (width < 1_000 ? 22 : 23);

for (const { width, height } of COMMON_WINDOWS) {
  test(`the first screen has at most ${maxControls(width)} controls at ${width} x ${height}`, async ({ page }) => {
    const errors = collectErrors(page);
    await page.setViewportSize({ width, height });
    await open(page);
    await expect(caption(page)).toHaveText("B’s write is lost.");
    expect(await page.locator("#simulator .sentence :is(select, input)").count()).toBeLessThanOrEqual(6);
    const isOnScreen = (it: Element) =>
      it.checkVisibility({ visibilityProperty: true }) && it.getBoundingClientRect().top < innerHeight;
    const controls = await Promise.all(
      (
        await page
          .locator(".top a[href], #simulator :is(a, button, select, input, summary):not(.reason *, .marker-button)")
          .all()
      ).map((it) => it.evaluate(isOnScreen)),
    );
    expect(controls.filter(Boolean).length).toBeLessThanOrEqual(maxControls(width));
    expect(errors).toEqual([]);
  });
}

test("the page shows the default run and fetches the app immediately", async ({ page }) => {
  const unblock = await blockRequests(page, "**/*_bg.wasm");
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(new URL(request.url()).pathname.split("/").at(-1)!));
  await page.goto("./", { waitUntil: "domcontentloaded" });
  await expect(page.locator("#simulator .prerendered:visible svg")).toBeVisible();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  unblock();
  await expect(diagram(page)).toBeVisible();
  // The app reuses the preloaded files instead of fetching them again.
  expect(fetched.filter((name) => name.startsWith("lock-simulator")).sort()).toEqual([
    "lock-simulator.js",
    "lock-simulator_bg.wasm",
  ]);
  expect(fetched).not.toContain("split_run.wasm");
});

/** Opens the page with the app blocked. The returned function lets the app load. */
async function openBeforeApp(page: Page, query = "") {
  const unblock = await blockRequests(page, "**/*_bg.wasm");
  await page.goto(`./${query}`, { waitUntil: "domcontentloaded" });
  return async () => {
    const loaded = page.waitForEvent("requestfinished", (request) => request.url().endsWith("_bg.wasm"));
    unblock();
    await loaded;
  };
}

test("clicks and selections made before the app loads are replayed", async ({ page }) => {
  let load = await openBeforeApp(page);
  await useTool(page, "Options");
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await page.locator("#theme").selectOption("dark");
  await expect(caption(page)).toHaveText("Loading your run …");
  await load();
  await expect(page).toHaveURL(/\?service=redis&theme=dark$/);
  await expect(page.getByRole("combobox", { name: "Storage check", exact: true })).toBeVisible();
  load = await openBeforeApp(page, "?service=redlock&scenario=clock-jump");
  await page.getByRole("button", { name: "Share" }).click();
  await load();
  await expect(page.getByRole("textbox", { name: "Link to this run" })).toBeVisible();
  load = await openBeforeApp(page);
  await play(page).click();
  await expect(play(page)).toHaveAttribute("aria-busy", "true");
  await load();
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeFocused();
});

test("every control in the prerendered page has a unique data-id", async ({ page }) => {
  await openBeforeApp(page);
  const controls = page.locator("#simulator :is(button, select, input):visible");
  const ids = await controls.evaluateAll((all) => all.map((control) => control.dataset.id));
  expect(ids).not.toContain(undefined);
  expect(new Set(ids).size).toBe(ids.length);
});

test("a click still registers if the app loads between mouse down and mouse up", async ({ page }) => {
  const load = await openBeforeApp(page);
  await play(page).hover();
  await page.mouse.down();
  await load();
  await page.waitForTimeout(300);
  await page.mouse.up();
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
});

test("clicking a number selects it so that typing replaces it, even while the app loads", async ({ page }) => {
  const load = await openBeforeApp(page);
  const duration = page.getByRole("textbox", { name: "Fault duration in seconds" });
  await duration.click();
  await page.keyboard.type("3");
  await load();
  await page.keyboard.type(".5\n", { delay: 150 });
  await expect(page).toHaveURL(/pause=3\.5$/);
  await duration.click();
  await page.keyboard.type("7\n");
  await expect(page).toHaveURL(/pause=7$/);
});

test("the page shows a loading message while a linked run loads", async ({ page }) => {
  const load = await openBeforeApp(page, "?pause=3");
  await expect(caption(page)).toHaveText("Loading your run …");
  await load();
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

test("if the app fails to load, the prerendered diagram remains and a link retries", async ({ page }) => {
  await page.route("**/*.wasm", (route) => route.abort());
  await page.goto("./");
  await expect(page.getByText("The simulator did not start.")).toBeVisible();
  await expect(page.locator("#simulator .prerendered:visible svg")).toBeVisible();
  await page.unroute("**/*.wasm");
  await page.getByRole("link", { name: "Try again" }).click();
  await expect(page.getByText("The simulator did not start.")).toBeHidden();
  await expect(diagram(page)).toBeVisible();
});

test("a panel's chunk is fetched once, and retried on failure", async ({ page }) => {
  let attempts = 0;
  await page.route("**/split_run.wasm", (route) => (++attempts === 1 ? route.abort() : route.continue()));
  await open(page, "pause=3");
  await useTool(page, "Options");
  await page.getByText("This section failed to load.").click();
  const panel = page.getByRole("region", { name: "Options" });
  await expect(panel.getByRole("heading", { name: "Network" })).toBeVisible();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(panel.getByRole("heading", { name: "Redis" })).toBeVisible();
  expect(attempts).toBe(2);
});

test("Space toggles playback, and the arrow keys step between keyframes", async ({ page }) => {
  await open(page);
  await page.keyboard.press("ArrowLeft");
  await expect(caption(page)).toHaveText("Client A writes back its stale copy, without B’s line.");
  await page.keyboard.press("ArrowLeft");
  await expect(caption(page)).toHaveText("Client A resumes, believing it still holds the lock.");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await page.keyboard.press("Space");
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  await page.keyboard.press("Space");
  await expect(play(page)).toBeVisible();
});

test("a printed page shows the whole run and its URL, without playback buttons", async ({ page }) => {
  await page.emulateMedia({ colorScheme: "dark" });
  await open(page, "pause=3");
  await play(page).click();
  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
  await expect(page.getByText(/^This run: http.*\?pause=3$/)).toBeVisible();
  await expect(page.getByRole("button", { name: /^(play|replay|pause)$|^skip/i })).toHaveCount(0);
  const color = await diagram(page).evaluate((canvas: HTMLCanvasElement) => {
    const pixel = canvas.getContext("2d")!.getImageData(canvas.width * 0.3, canvas.height * 0.04, 1, 1).data;
    return [...pixel];
  });
  expect(color, "A’s bar in the light theme").toEqual([20, 96, 184, 255]);
});

test("playback starts from the beginning, can be paused, and ends on the verdict", async ({ page }) => {
  await open(page);
  await play(page).click();
  await expect(caption(page)).toHaveText("Client A acquires the lock with a lease of 5 s.");
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await expect(play(page)).toBeVisible();
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(caption(page)).toHaveText("B’s write is lost.");
});

test("the “How long can A pause?” animation can be interrupted", async ({ page }) => {
  await page.clock.install();
  await open(page, "pause=3");
  await howLong(page).click();
  await expect(caption(page)).toHaveText("Less than 4.9 s.");
  await open(page, "pause=3");
  await howLong(page).click();
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await page.clock.runFor(2_500);
  await expect(caption(page)).not.toContainText("Less than");
});

test("with reduced motion, playback shows a series of static frames", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page);
  await play(page).click();
  await expect(caption(page)).toHaveText(/^Each client reads the file/);
  await expect(caption(page)).toHaveText("Client A acquires the lock with a lease of 5 s.");
});

test("the sentence's inline controls change the run and update the URL", async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  await expect(page).toHaveURL(/\?service=redis$/);
  await page.getByRole("textbox", { name: "Fault duration in seconds" }).fill("2,5");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\?service=redis&pause=2\.5$/);
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await page.goBack();
  await expect(page).toHaveURL(/\?service=redis$/);
  await expect(caption(page)).toHaveText("B’s write is lost.");
});

test("an invalid duration shows an error and leaves the run unchanged", async ({ page }) => {
  await open(page);
  const lease = page.getByRole("textbox", { name: "Lease duration in seconds" });
  await lease.fill("49h");
  await lease.press("Enter");
  await expect(page.locator("#simulator .sentence").getByRole("alert")).toContainText(
    "lease: “49h” is not valid. Expected 0.5 s to 48 h",
  );
  await expect(lease).toHaveValue("5");
  await open(page, "lease=49h");
  await page.getByRole("button", { name: "Dismiss this notice" }).click();
  await expect(page.locator(".notice:visible")).toHaveCount(0);
});

test("the diagram's handles are sliders that work by keyboard and by pointer", async ({ page }) => {
  await open(page);
  const handle = page.getByRole("slider", { name: "Duration of the fault" });
  await handle.focus();
  await page.keyboard.press("ArrowLeft");
  await expect(handle).toHaveAttribute("aria-valuetext", "7.75 seconds");
  await expect(page).toHaveURL(/\?pause=7\.75$/);
  const box = (await handle.boundingBox())!;
  await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2);
  await page.mouse.down();
  await page.mouse.move(box.x - 480, box.y + box.height / 2, { steps: 8 });
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await page.mouse.up();
  await expect(caption(page)).toHaveText("Nothing is lost.");
});

test("the log lists every step, marks those of the explanation, and seeks to a clicked step", async ({ page }) => {
  await open(page);
  const steps = stepLog(page);
  await expect(steps.locator("li")).toHaveCount(24);
  await expect(steps.locator("li:has(.marker)")).toContainText([/A pauses/, /A’s lease/, /accepts B’s/, /accepts A’s/]);
  await steps.getByRole("button", { name: /Client B acquires the lock/ }).click();
  await expect(caption(page)).toHaveText("Client B now acquires the lock.");
  await steps.getByRole("button", { name: /A pauses for 8 s/ }).click();
  await expect(steps.locator("[aria-current=step]")).toContainText("A pauses for 8 s");
  await expect(page.locator(".current-state")).toContainText("Client A holds the lock.");
});

test("pointing at a step highlights its marker, and pressing it moves the playhead there", async ({ page }) => {
  await open(page);
  const [steps, plain] = [page.locator(".reason").getByRole("button"), await pixels(page)];
  await steps.nth(1).hover();
  await expect.poll(async () => (await pixels(page)) === plain).toBe(false);
  await caption(page).hover();
  await expect.poll(async () => (await pixels(page)) === plain).toBe(true);
  await steps.first().focus();
  await expect.poll(async () => (await pixels(page)) === plain).toBe(false);
  await page.keyboard.press("Enter");
  await expect(caption(page)).toHaveText("Client A pauses for 8 s.");
  for (const key of ["Tab", "Tab", "Tab", "Enter"]) await page.keyboard.press(key);
  await expect(stepLog(page).locator("[aria-current=step]").first()).toContainText("Storage accepts A’s write");
  expect(await axeViolations(page)).toEqual([]);
});

test("during playback, the time axis moves the playhead, and the arrow keys still step", async ({ page }) => {
  await open(page, "t=1");
  const axis = page.getByRole("slider", { name: "Playback position" });
  await axis.click({ position: { x: (await axis.boundingBox())!.width * 0.6, y: 12 } });
  await expect(page.locator(".current-state")).toContainText(/^5\.\d+.s: /);
  await expect(caption(page)).toHaveText("Client B now acquires the lock.");
  const position = Number(await axis.inputValue());
  await page.keyboard.press("ArrowLeft");
  expect(Number(await axis.inputValue())).toBeLessThan(position - 10);
});

test("the components download beside the core, unless a link's preview is waiting for the core", async ({ page }) => {
  const chunks: string[] = [];
  page.on("request", (request) => request.url().includes("split_") && chunks.push(request.url()));
  await openBeforeApp(page, "?pause=3");
  await expect(caption(page)).toHaveText("Loading your run …");
  expect(chunks).toEqual([]);
  await page.goto("./", { waitUntil: "domcontentloaded" });
  await expect.poll(() => chunks.length).toBe(2);
});

test("a field keeps the focus when typing in it stops playback", async ({ page }) => {
  await open(page, "workload=cron&t=1");
  await page.getByRole("textbox", { name: "Job interval" }).click();
  await page.keyboard.type("150", { delay: 50 });
  await expect(page).toHaveURL(/every=(150|2\.5m)/);
});

test("playback shows no step before its event", async ({ page }) => {
  await open(page, "t=1");
  await expect(page.locator(".reason li:visible")).toHaveText([/then pauses for 8/]);
});

test("a hint says that the pause can be dragged, until it has been", async ({ page }) => {
  const load = await openBeforeApp(page);
  await expect(page.locator(".prerendered:visible").getByText("drag to change the pause")).toBeVisible();
  await load();
  const withHint = await pixels(page);
  await page.getByRole("slider", { name: "Duration of the fault" }).click();
  await expect(page).toHaveURL(/\/locks\/$/);
  await expect.poll(async () => (await pixels(page)) === withHint).toBe(false);
});

for (const size of COMMON_WINDOWS) {
  test(`the diagram stays in place while a handle is dragged at ${size.width} px`, { tag: "@layout" }, async ({
    page,
  }) => {
    await page.setViewportSize(size);
    // A short lease adds a notice above the diagram, or a remark to the sentence.
    for (const query of ["", "service=consul&lease=15&pause=40", "library=client-go&scenario=pause&pause=30"]) {
      await open(page, query);
      for (const name of ["Duration of the fault", "Lease duration"]) {
        await page.getByRole("slider", { name }).hover();
        const [before, handle] = await Promise.all(
          [diagram(page), page.getByRole("slider", { name })].map(async (it) => (await it.boundingBox())!),
        );
        await page.mouse.down();
        for (const share of name === "Lease duration" ? [0.8, 0.6, 0.4, 0] : [0.97, 1]) {
          await page.mouse.move(before.x + (handle.x + 14 - before.x) * share, handle.y + 9);
          expect(await diagram(page).boundingBox(), `${query}: ${name}`).toEqual(before);
        }
        await page.mouse.up();
      }
    }
  });
}

test("a shorter pause is drawn shorter", async ({ page }) => {
  await open(page);
  const handle = page.getByRole("slider", { name: "Duration of the fault" });
  const lease = (await page.getByRole("slider", { name: "Lease duration" }).boundingBox())!.x;
  const long = (await handle.boundingBox())!.x;
  await page.getByRole("textbox", { name: "Fault duration in seconds" }).fill("4");
  await page.keyboard.press("Enter");
  // The pause starts at 0.33 s, and the lease expires at 5 s.
  await expect.poll(async () => (lease - (await handle.boundingBox())!.x) / (long - lease)).toBeCloseTo(0.67 / 3.33, 1);
});

test("every change can be undone, and consecutive moves of one slider count as one change", async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "Lock service" }).selectOption({ label: "Redis" });
  const handle = page.getByRole("slider", { name: "Duration of the fault" });
  await handle.focus();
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

test("changed options appear in the sentence and can be reset together", async ({ page }) => {
  await open(page, "clients=3&latency=100");
  await expect(page.locator("#simulator .sentence small")).toContainText(
    "There are 3 clients. Network latency is 100 ms.",
  );
  await useTool(page, "Options");
  await page.getByRole("checkbox", { name: "Clients abort when they learn their lease has expired" }).check();
  await expect(page).toHaveURL(/\?abort=on&clients=3&latency=100$/);
  await page.getByRole("textbox", { name: "Work" }).fill("1,5");
  await page.keyboard.press("Enter");
  await expect(page.locator("#simulator .sentence")).toContainText("The work takes 1.5 s.");
  await page.getByRole("button", { name: "Reset to defaults" }).click();
  await expect(page).toHaveURL(/\/locks\/$/);
  await expect(page.locator("#simulator .sentence small")).toBeHidden();
  expect(await axeViolations(page)).toEqual([]);
});

test("a shared link restores the run and playback position, and diagrams and events can be downloaded", async ({
  page,
}) => {
  await open(page, "service=redis");
  await page.locator(".log").getByRole("button", { name: "A pauses for 8 s" }).click();
  await page.getByRole("button", { name: "Share" }).click();
  const link = await page.getByRole("textbox", { name: "Link to this run" }).inputValue();
  expect(link).toMatch(/\/locks\/\?service=redis&t=0\.\d+$/);
  for (const [name, file] of [
    ["Diagram (PNG)", "lock-redis-pause.png"],
    ["Diagram (SVG)", "lock-redis-pause.svg"],
    ["All events (JSON)", "lock-redis-pause.json"],
  ]) {
    const download = page.waitForEvent("download");
    await page.getByRole("button", { name }).click();
    expect((await download).suggestedFilename()).toBe(file);
  }
  await page.goto(link);
  await expect(caption(page)).toHaveText("Client A pauses for 8 s.");
});

test("a run can be compared with another storage check, showing where the runs diverge", async ({ page }) => {
  await open(page);
  const { height } = (await diagram(page).boundingBox())!;
  await useTool(page, "Compare");
  await expect(diagram(page)).toHaveAccessibleName(/Above: B’s write is lost. Below: B’s write is safe.$/);
  await expect(caption(page)).toHaveText("The runs end differently.");
  await expect(page.locator(".comparison")).toHaveText("Below: the run with fencing tokens.");
  await expect(page.getByText(/^The runs diverge at 8\.\d+.s\. Above: /)).toBeVisible();
  await expect(page).toHaveURL(/\?compare=storage:fencing$/);
  expect((await diagram(page).boundingBox())!.height).toBeGreaterThan(height);
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Swap runs" }).click();
  await expect(diagram(page)).toHaveAccessibleName(/Above: B’s write is safe. Below: B’s write is lost.$/);
  await page.getByRole("button", { name: "Close" }).click();
  await expect(page).toHaveURL(/\?storage=fencing$/);
});

test("a run can be compared with another service and with the previous run", async ({ page }) => {
  await open(page);
  await page.getByRole("combobox", { name: "Scenario", exact: true }).selectOption({ label: "A crashes" });
  await useTool(page, "Compare");
  await page.getByRole("combobox", { name: "Lock service to compare with" }).selectOption("redlock");
  await expect(page.locator(".comparison")).toHaveText("Below: the run with Redlock.");
  await page.getByRole("radio", { name: "before my last change" }).check();
  await expect(page.locator(".comparison")).toHaveText("Below: the run before your last change.");
  await expect(diagram(page)).toHaveAccessibleName(/Below: B’s write is lost.$/);
  const link = page.url();
  await open(page, new URL(link).search.slice(1));
  await expect(diagram(page)).toHaveAccessibleName(/Below: B’s write is lost.$/);
});

test("a crashed client comes back as a new process, whose downtime can be edited", async ({ page }) => {
  await open(page, "scenario=crash");
  await page.getByRole("button", { name: /What if A comes back\?/ }).click();
  await expect(page).toHaveURL(/\?scenario=custom&faults=crash:A:work~0\.25:2$/);
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await useTool(page, "Faults");
  const panel = page.getByRole("region", { name: "Faults" });
  await expect(panel.getByRole("listitem").first()).toContainText("and restarts after");
  await panel.getByRole("textbox", { name: "Duration in seconds", exact: true }).fill("4");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/faults=crash:A:work~0\.25:4$/);
});

test("a new fault starts at the playhead", async ({ page }) => {
  await open(page, "t=2.34");
  await useTool(page, "Faults");
  await page.getByRole("button", { name: "Add a fault" }).click();
  await expect(page).toHaveURL(/faults=pause:A:work~0\.25:8,pause:B:2\.4:4$/);
});

test("faults stay with another service, and a notice names the one that cannot", async ({ page }) => {
  await open(page, "service=redlock&scenario=custom&faults=crash:B:6,jump:redis3:1:9");
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("etcd");
  await expect(page).toHaveURL(/faults=crash:B:6$/);
  await expect(
    page.getByText(/^One fault is not possible with these settings, and is removed: .*redis.3/),
  ).toBeVisible();
});

test("faults are shown as sentences with inline controls", async ({ page }) => {
  await open(page);
  await useTool(page, "Faults");
  const panel = page.getByRole("region", { name: "Faults" });
  await expect(panel.getByRole("listitem").first()).toContainText("pauses");
  await panel.getByRole("textbox", { name: "Duration in seconds", exact: true }).fill("3");
  await page.keyboard.press("Enter");
  await expect(page).toHaveURL(/\?scenario=custom&faults=pause:A:work~0\.25:3$/);
  await panel.getByRole("button", { name: "Add a fault" }).click();
  await panel.getByRole("combobox", { name: "Fault type" }).last().selectOption({ label: "crashes" });
  await expect(page).toHaveURL(/faults=pause:A:work~0\.25:3,crash:B:6$/);
  await panel.getByRole("button", { name: "Remove this fault" }).last().click();
  await expect(panel.getByRole("button", { name: "Add a fault" })).toBeFocused();
  await useTool(page, "Undo");
  await expect(panel.getByRole("button", { name: "Remove this fault" })).toHaveCount(2);
  await page.getByRole("button", { name: "Redo" }).click();
  await expect(panel.getByRole("button", { name: "Remove this fault" })).toHaveCount(1);
  await expect(page.getByRole("button", { name: "Redo" })).toBeDisabled();
  await toolsButton(page).click();
  expect(await axeViolations(page)).toEqual([]);
});

test("faults can be entered as text, and each invalid entry is reported", async ({ page }) => {
  await open(page, "scenario=normal");
  await useTool(page, "Faults");
  await page.getByText("Edit as text").click();
  const text = page.getByRole("textbox", { name: "Comma-separated list of faults" });
  await text.fill("pause:A:0.3:8, crash:Z:1, sleep:B:2");
  await text.blur();
  await expect(page.locator(".errors")).toHaveText("Invalid entry 2: crash:Z:1.Invalid entry 3: sleep:B:2.");
  await expect(text).toHaveValue("pause:A:0.3:8, crash:Z:1, sleep:B:2");
  await text.fill("pause:A:0.3:8");
  await text.blur();
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await expect(page.locator(".errors")).toBeHidden();
});

test("the edges of a fault can be dragged", async ({ page }) => {
  await open(page, "scenario=custom&faults=pause:A:0.1:4");
  await useTool(page, "Faults");
  const handle = page.getByRole("slider", { name: "Duration: Client A pauses" });
  await handle.focus();
  await page.keyboard.press("ArrowRight");
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:4\.1$/);
  const { x, y, width, height } = (await handle.boundingBox())!;
  await page.mouse.move(x + width / 2, y + height / 2);
  await page.mouse.down();
  await page.mouse.move(x - 150, y, { steps: 5 });
  await page.mouse.up();
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:[123]/);
  await page.goBack();
  await expect(page).toHaveURL(/faults=pause:A:0\.\d+:4\.1$/);
});

test("the axis grows while a fault's end is dragged past the edge", async ({ page }) => {
  await page.goto("exercises.html?exercise=1");
  const handle = page.getByRole("slider", { name: "Duration: Client A pauses" });
  await handle.hover();
  await page.mouse.down();
  const { x, y, width } = (await diagram(page).boundingBox())!;
  await page.mouse.move(x + width + 40, y + 90, { steps: 5 });
  await expect
    .poll(async () => Number(await handle.getAttribute("aria-valuenow")), { timeout: 30_000 })
    .toBeGreaterThan(8);
  await page.mouse.up();
  await expect(caption(page)).toContainText("Solved.");
});

test("an exported run can be imported", async ({ page }) => {
  await open(page, "service=redis&pause=3");
  await page.getByRole("button", { name: "Share" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "All events (JSON)" }).click();
  const file = await (await download).path();
  await open(page);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Open a saved run", { exact: true }).click();
  const fileInput = page.getByLabel("To open a saved run");
  await fileInput.setInputFiles({ name: "x.json", mimeType: "application/json", buffer: Buffer.from("{}") });
  await expect(page.getByText("The JSON does not contain a run.")).toBeVisible();
  await fileInput.setInputFiles(file);
  await expect(page).toHaveURL(/\?service=redis&pause=3$/);
  await expect(page.getByText("Loaded the saved run.")).toBeVisible();
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`no axe violations on the page, ${colorScheme} theme`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await open(page);
    expect(await axeViolations(page)).toEqual([]);
  });
}

test("the page does not scroll horizontally", { tag: "@layout" }, async ({ page }) => {
  for (const width of [320, 360, 768, 1366, 1920]) {
    await page.setViewportSize({ width, height: 800 });
    await open(page, "service=redlock&scenario=clock-jump&clients=5");
    expect(await scrollsHorizontally(page), `${width} px`).toBe(false);
  }
});

test("the embed snippet and its preview follow the selected options", async ({ page, baseURL }) => {
  await open(page, "service=redis");
  await page.getByRole("button", { name: "Share" }).click();
  const snippet = page.getByRole("textbox", { name: "Embed code" });
  await page.getByText("Customize and preview").click();
  await expect(snippet).toHaveValue(/<lock-simulator /);
  await expect(page.getByRole("combobox", { name: "Script from" })).toHaveCount(process.env.NPM_PACKAGE ? 1 : 0);
  await page.getByRole("combobox", { name: "Embed in", exact: true }).selectOption("an iframe");
  await expect(snippet).toHaveValue(
    new RegExp(`^<iframe src="${baseURL}v1/\\?service=redis" title="Redis: A pauses for 8 s"`),
  );
  const preview = page.frameLocator(".preview iframe");
  await expect(preview.locator(".cap")).toHaveText("B’s write is lost.");
  const before = await page.evaluate(() => history.length);
  await page.getByRole("combobox", { name: "Quiz question" }).selectOption("what will be stored");
  await page.getByRole("combobox", { name: "Readers can change" }).selectOption("nothing");
  await page.getByRole("textbox", { name: "Title" }).fill("Guess!");
  await expect(snippet).toHaveValue(/\?service=redis&amp;controls=none&amp;quiz=stored" title="Guess!"/);
  await expect(preview.locator(".cap")).toHaveText("What will be stored?");
  expect(await page.evaluate(() => history.length)).toBe(before);
  await page.getByRole("combobox", { name: "Embed in", exact: true }).selectOption("plain HTML");
  await expect(snippet).toHaveValue(
    /^<div>\n<script src="[^"]+\/v1\/embed\.js" async><\/script>\n<lock-simulator service="redis"/,
  );
  await page.getByRole("combobox", { name: "Embed in", exact: true }).selectOption("Hugo");
  await expect(page.getByRole("textbox", { name: "layouts/shortcodes/lock-simulator.html" })).toBeVisible();
});

const VERSIONS = await readFile(new URL("../../../crates/params/tests/it/versions.rs", import.meta.url), "utf8");
const PUBLISHED = [...VERSIONS.slice(0, VERSIONS.indexOf("];")).matchAll(/^ {4}"(.*)",$/gm)].map(([, link]) => link);

// The native test shows what each link simulates, and that it has no notice.
test("published links with display options open, and restore their comparison and position", async ({ page }) => {
  test.slow();
  const links = PUBLISHED.filter((link) =>
    /\b(t|ask|compare|controls|exercise|map|present|state|client-view)=/.test(link),
  );
  expect(links.length).toBeGreaterThan(8);
  for (const link of links) {
    await open(page, link);
    await expect(caption(page), link).not.toBeEmpty();
    await expect(page.locator(".notice:not(.failure)"), link).toHaveCount(0);
    const { compare, t, quiz } = Object.fromEntries(new URLSearchParams(link));
    if (compare) await expect(page.getByRole("region", { name: "Compare" }), link).toBeVisible();
    if (t && !quiz) await expect(page.getByRole("button", { name: "Skip to the end" }), link).toBeVisible();
  }
});

test("both handles are there whenever nothing is playing", async ({ page }) => {
  await open(page);
  const handles = page.locator(".drag-handle:visible");
  await page.locator("[data-id=step-2]").click();
  await expect(handles).toHaveCount(2);
  await play(page).click();
  await expect(handles).toHaveCount(0);
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await handles.last().press("ArrowRight");
  await expect(page).toHaveURL(/pause=8\.25$/);
});

for (const scenario of ["pause", "check-pause", "partition", "outage", "delay", "overrun"])
  test(`in the scenario ${scenario}, a handle that is dragged to 0 stays, and keeps the focus`, async ({ page }) => {
    await open(page, `scenario=${scenario}`);
    const handle = page.getByRole("slider", { name: "Duration of the fault" });
    await handle.hover();
    await page.mouse.down();
    await page.mouse.move(0, 300);
    await page.mouse.up();
    await expect(page).toHaveURL(/pause=0$/);
    await expect(handle).toBeFocused();
    await page.keyboard.press("ArrowRight");
    await expect(page).toHaveURL(/pause=0\.25$/);
  });

test("on a laptop, the toolbar follows the tabs in the tab order", async ({ page }) => {
  await open(page);
  await page.locator(".experiments:visible a").last().press("Tab");
  await expect(page.getByRole("button", { name: "Show the state" })).toBeFocused();
});

for (const tool of ["Quiz", "Client view"])
  test(`Escape closes the tool ${tool}`, async ({ page }) => {
    await open(page);
    await useTool(page, tool);
    await expect(caption(page)).not.toHaveText("B’s write is lost.");
    await page.keyboard.press("Escape");
    await expect(caption(page)).toHaveText("B’s write is lost.");
  });
