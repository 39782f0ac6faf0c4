// The failure map: its toggles, its strips, and the places to which it travels.

import { readFile } from "node:fs/promises";
import { expect, type Page, test } from "@playwright/test";
import { axeViolations, caption, collectErrors, diagram, open, scrollsHorizontally, toolsButton } from "../simulator";

const strip = (page: Page, name: string) => page.getByRole("slider", { name });

const headline = (page: Page) => page.locator(".map-headline");

const toggle = (page: Page, name: string) =>
  page.getByRole("group", { name: "Defenses" }).getByRole("button", { name });

/** Opens a run with its map, and waits until the map is computed. */
async function openMap(page: Page, query: string) {
  await open(page, `${query}&map=on`);
  await expect(page.locator(".map-strip i").first()).toBeVisible();
}

test("the map is in the Tools menu, and jobs and leaders have none", async ({ page }) => {
  const [button, map] = [
    page.getByRole("button", { name: "Failure map" }),
    page.getByRole("region", { name: "Failure map" }),
  ];
  await open(page);
  await expect(map).toBeHidden();
  await toolsButton(page).click();
  await button.click();
  await expect(page).toHaveURL(/\?map=on$/);
  await expect(headline(page)).toHaveText("A pause of 4.9 s or more can lose data.");
  for (const workload of ["cron", "leader"]) {
    await open(page, `workload=${workload}&map=on`);
    await toolsButton(page).click();
    for (const part of [button, map]) await expect(part).toBeHidden();
  }
});

test("each defense edits the code, and the red recedes", async ({ page }) => {
  const errors = collectErrors(page);
  await openMap(page, "renew=off&work=2&pause=9");
  for (const [name, code, summary] of [
    ["Longer lease", "ttl=10", "A pause of 8.4 s or more can lose data, and so can a delay that long."],
    ["Renewal", "lock.keep_alive()", "A pause of 8.4 s or more can lose data."],
    ["Check before writing", "if lock.expired(): abort()", "A pause of 8.4 s or more after the check can lose data."],
    ["Token on writes", "if token < highest: reject()", "A pause of 8.4 s to 10.6 s after the check can lose data."],
    ["Token on reads", "storage.read(lock.token)", "No single pause or delayed write loses data."],
    ["Compare-and-set", "if version != current: reject()", "No single pause or delayed write loses data."],
  ]) {
    await toggle(page, name).click();
    await expect(toggle(page, name)).toHaveAttribute("aria-pressed", "true");
    await expect(page.locator(".map")).toContainText(code);
    await expect(headline(page)).toHaveText(summary);
  }
  expect(errors).toEqual([]);
});

test("an unavailable defense says why, and the map says that it ignores other faults", async ({ page }) => {
  await openMap(page, "service=redlock&scenario=clock-jump");
  await expect(toggle(page, "Token on writes")).toBeDisabled();
  await expect(toggle(page, "Token on writes")).toHaveAccessibleDescription(/Redlock has no fencing token/);
  await expect(page.locator(".map")).toContainText("The map ignores this run’s faults.");
});

test("a click plays the run of that point, with a cursor for each client and the state of storage", async ({
  page,
}) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await openMap(page, "storage=fencing&work=2");
  await strip(page, "Pause after the read").locator("i.band-rejected").click({ force: true });
  await expect(page).toHaveURL(/pause=10.25&pause-at=work&/);
  await expect(page.locator(".code-line:has(.cursor)")).toHaveText([/acquire\(ttl=5\)\s*B/, /storage.read\(\)\s*A/]);
  await expect(page.locator(".storage-code")).toContainText("stored: empty, highest: none");
  await page.getByRole("button", { name: "Skip to the end" }).click();
  await expect(caption(page)).toHaveText("B’s write is safe.");
  await expect(page.locator(".storage-code")).toContainText("stored: B’s line, highest: 34");
});

test("a drag shows each run, and is undone in one step", async ({ page }) => {
  await openMap(page, "work=2");
  const { x, y, width } = (await strip(page, "Pause during or after the work").boundingBox())!;
  await page.mouse.move(x + width * 0.9, y + 10);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.6, y + 10, { steps: 3 });
  await expect(caption(page)).toHaveText("B’s write is lost.");
  await page.mouse.move(x + width * 0.1, y + 60, { steps: 3 });
  await page.mouse.up();
  await expect(caption(page)).toHaveText("Nothing is lost.");
  await page.goBack();
  await expect(page).toHaveURL(/\?work=2&map=on$/);
});

test("a strip is a slider whose ranges a screen reader can read", async ({ page }) => {
  await openMap(page, "storage=fencing");
  const slider = strip(page, "Pause after the read");
  await expect(slider).toHaveAccessibleDescription(
    /From 0.s: nothing lost. From 4.9.s: lost update. From 5.6.s: write rejected./,
  );
  for (const [key, value, verdict] of [
    ["Home", /^0.s: nothing lost$/, "Nothing is lost."],
    ["PageUp", /^5.s: lost update$/, "A’s write is lost."],
    ["ArrowRight", /^5.25.s: lost update$/, "A’s write is lost."],
    ["End", /^15.s: write rejected$/, "B’s write is safe."],
  ] as const) {
    await slider.press(key);
    await expect(slider).toHaveAttribute("aria-valuetext", value);
    await expect(caption(page)).toHaveText(verdict);
  }
  await slider.press("Enter");
  await expect(page.getByRole("button", { name: "Pause", exact: true })).toBeVisible();
  await expect(slider).toBeFocused();
});

test.describe("on a 320 px touch screen", () => {
  test.use({ viewport: { width: 320, height: 640 }, hasTouch: true });

  test("a band of milliseconds is visible and can be tapped", { tag: "@layout" }, async ({ page }) => {
    await openMap(page, "service=zookeeper&lease=40&work=0.001&latency=1&storage=fencing&check=on&retry-work=on");
    const band = strip(page, "Pause after the check").locator("i.band-lost");
    await band.scrollIntoViewIfNeeded();
    const { x, y, width } = (await band.boundingBox())!;
    expect(width).toBeGreaterThanOrEqual(3);
    await page.touchscreen.tap(x + width / 2, y + 10);
    await expect(diagram(page)).toBeInViewport({ ratio: 0.9 });
    await page.getByRole("button", { name: "Skip to the end" }).click();
    await expect(caption(page)).toHaveText("A’s write is lost.");
    expect(await scrollsHorizontally(page)).toBe(false);
  });

  test("a tap scrolls only after its click, which would otherwise press another control", async ({ page }) => {
    await openMap(page, "work=2");
    const slider = strip(page, "Pause after the read");
    await slider.scrollIntoViewIfNeeded();
    const before = await page.evaluate(() => {
      // Holds the click back, as a slow phone does.
      addEventListener("click", (event) => event.stopPropagation(), { capture: true, once: true });
      return scrollY;
    });
    await slider.tap();
    await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
    expect(await page.evaluate(() => scrollY)).toBe(before);
    await slider.dispatchEvent("click");
    await expect(diagram(page)).toBeInViewport({ ratio: 0.9 });
    expect(await page.evaluate(() => scrollY)).toBeLessThan(before);
  });
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`axe finds nothing in the ${colorScheme} theme, and the timeline is beside the map`, { tag: "@layout" }, async ({
    page,
  }) => {
    await page.emulateMedia({ colorScheme });
    await openMap(page, "storage=fencing&check=on&renew=off&work=2&t=6");
    for (const part of [diagram(page), strip(page, "Delay of the write")])
      await expect(part).toBeInViewport({ ratio: 1 });
    expect(await axeViolations(page)).toEqual([]);
  });
}

test("a question hides the strips until it is answered", async ({ page }) => {
  await open(page, "work=1&map=on&quiz=stored");
  await expect(headline(page)).toContainText("when you have answered");
  await expect(page.locator(".map-strip i")).toHaveCount(0);
  expect(await axeViolations(page)).toEqual([]);
  await page.getByRole("button", { name: "Both" }).click();
  await expect(page.locator(".map-strip i").first()).toBeVisible();
});

test("an embedded figure has the map, and its author can lock it", async ({ page }) => {
  await page.goto("./v1/?map=on&controls=storage:locked,pause");
  await toggle(page, "Check before writing").click();
  await expect(headline(page)).toContainText("after the check");
  for (const name of ["Token on writes", "Token on reads", "Compare-and-set"])
    await expect(toggle(page, name)).toBeDisabled();
  await page.goto("./v1/?map=on&scenario=crash&controls=scenario:locked");
  await expect(headline(page)).toContainText("can lose data");
  await expect(page.locator(".map").getByRole("slider", { disabled: false })).toHaveCount(0);
  await page.goto("./v1/?map=on&controls=none");
  await expect(headline(page)).toContainText("can lose data");
  await expect(page.locator(".map").getByRole("slider", { disabled: false })).toHaveCount(0);
});

test("the shared link and the exported image contain the map", async ({ page }) => {
  await openMap(page, "check=on");
  await page.getByRole("button", { name: "Share" }).click();
  await expect(page.getByRole("textbox", { name: "Link to this run" })).toHaveValue(/map=on/);
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Diagram (SVG)" }).click();
  expect(await readFile(await (await download).path(), "utf8")).toContain("if lock.expired(): abort()");
});
