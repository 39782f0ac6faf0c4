// What a screen reader is told.

import { expect, type Page, test } from "@playwright/test";
import { axeViolations, caption, diagram, open, openWithClock, playUntil } from "../simulator";

const LOST = "B’s write is lost.";

/** Records what is added to live regions. The result returns the new texts, once no more are due. */
async function listen(page: Page) {
  await page.evaluate(() => {
    const heard: string[] = [];
    Object.assign(window, { heard });
    new MutationObserver((records) => {
      for (const { type, target, addedNodes } of records)
        for (const node of type === "characterData" ? [target] : addedNodes) {
          const element = node instanceof Element ? node : node.parentElement;
          const text = node.nodeType === Node.COMMENT_NODE ? "" : node.textContent!.trim();
          if (text && element?.closest("[aria-live], [role=status], [role=alert]")) heard.push(text);
        }
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  return async () => {
    await page.waitForTimeout(1_500);
    return page.evaluate<string[]>("heard.splice(0)");
  };
}

test("each change of the run is announced once, even if the headline stays", async ({ page }) => {
  await open(page);
  const heard = await listen(page);
  expect(await heard()).toEqual([]);
  await page.getByRole("switch").click();
  expect(await heard()).toEqual(["B’s write is safe."]);
  await page.goBack();
  expect(await heard()).toEqual([LOST]);
  await page.getByRole("slider", { name: "Duration of the fault" }).press("ArrowRight");
  expect(await heard()).toEqual([LOST]);
  await page.getByLabel("Theme").selectOption("dark");
  expect(await heard()).toEqual([]);
});

for (const [query, label] of [
  ["", "Fault duration in seconds"],
  ["map=on", "Lease duration in seconds"],
  ["library=client-go", "Lease duration in seconds"],
])
  test(`typing 12 into ?${query} announces nothing for the 1`, async ({ page }) => {
    await open(page, query);
    await page.waitForLoadState("networkidle");
    const heard = await listen(page);
    await page.getByLabel(label).click();
    await heard();
    await page.keyboard.type("1");
    await expect(page).toHaveURL(/=1(&|$)/);
    expect(await heard()).toEqual([]);
    await page.keyboard.type("2\n");
    const headlines = page.locator(".cap, .map-headline");
    expect((await heard()).sort()).toEqual((await headlines.allTextContents()).sort());
  });

test("playback announces each caption, and then the headline with the main button, but no step", async ({ page }) => {
  await open(page);
  const heard = await listen(page);
  // A field that ends with the text that it began with must not keep the page silent.
  await page.getByLabel("Fault duration in seconds").click();
  await page.keyboard.type("81");
  await page.keyboard.press("Backspace");
  await page.locator("[data-id=play]").press("ArrowLeft");
  expect(await heard()).toEqual([await caption(page).textContent()]);
  await page.keyboard.press("ArrowLeft");
  expect(await heard()).toEqual([await caption(page).textContent()]);
  await page.getByRole("button", { name: "Skip to the end" }).click();
  expect(await heard()).toEqual([expect.stringMatching(/^B’s write is lost\. Main button: Pause A yourself/)]);
});

test("a live pause hides its counter until its last caption, which names the main button", async ({ page }) => {
  await openWithClock(page);
  await page.locator("[data-id=next]").click();
  await expect(page.locator(".next-btn.primary")).toBeHidden();
  const counter = page.locator(".sentence input[aria-hidden=true]");
  await playUntil(page, () => counter.isVisible());
  await playUntil(page, () => page.locator(".next-btn.primary").isVisible());
  await expect(counter).toHaveCount(0);
  await page.clock.runFor(600);
  await expect(page.locator(".strip > [aria-live]")).toHaveText(
    /^Client B has written its line\. Now resume A\. Main button: Resume A/,
  );
});

test("playback hides its running counters from a screen reader, except for a focused one", async ({ page }) => {
  await openWithClock(page, "./?service=redlock&scenario=clock-jump");
  const play = page.locator("[data-id=play]");
  const hidden = page.locator(":is(.card-contents, .scrubber, .current-state)[aria-hidden=true]");
  await play.click();
  await page.clock.runFor(4_000);
  await expect(hidden).toHaveCount(3);
  await expect(page.locator(".log [aria-current]")).toHaveCount(0);
  await page.locator(".scrubber").focus();
  await expect(page.getByRole("slider", { name: "Playback position" })).toBeFocused();

  await play.click();
  await expect(hidden).toHaveCount(0);
  await expect(page.locator(".log [aria-current]").first()).toBeAttached();
});

test("axe finds nothing while the playhead moves", async ({ page }) => {
  await open(page);
  await page.locator("[data-id=play]").click();
  await expect(page.locator(".card-contents[aria-hidden=true] .lock-card")).toBeVisible();
  expect(await axeViolations(page, ".views")).toEqual([]);
});

test("the lesson announces a step with its premise, and a result before its takeaway", async ({ page }) => {
  await page.goto("learn.html?step=lock");
  await expect(diagram(page)).toBeVisible();
  const heard = await listen(page);
  const forward = page.locator("[data-id=forward]");
  const text = async (selector: string) => (await page.locator(selector).first().textContent())!;

  await forward.press("Enter");
  const [step, ...others] = await heard();
  expect(others).toEqual([]);
  expect(step).toMatch(/^2 of 22: .* Enter: Show me$/);
  expect(step).toContain(`${await text("#title")}. ${await text(".premise")}`);

  await forward.press("Enter");
  await expect(forward).toHaveText("Next");
  expect(await heard()).toEqual([`${await text(".cap")} ${await text(".explanation")} Enter: Next`]);
});

test("the lesson does not repeat its takeaway for each value of a slider", async ({ page }) => {
  await page.goto("learn.html?step=missed-renewal");
  await expect(diagram(page)).toBeVisible();
  const heard = await listen(page);
  await page.locator("#pause-slider").press("ArrowLeft");
  await heard();
  await page.keyboard.press("ArrowLeft");
  expect(await heard()).toEqual([await caption(page).textContent()]);
});

test("a step's number is not glued to its text", async ({ page }) => {
  await open(page);
  const devtools = await page.context().newCDPSession(page);
  const { nodes } = await devtools.send("Accessibility.getFullAXTree");
  const names = nodes.filter((node) => !node.ignored).map((node) => String(node.name?.value ?? ""));
  expect(names.filter((name) => /^\dClient/.test(name))).toEqual([]);
  // The verdict and the log each have the step.
  expect(names).toContainEqual(expect.stringMatching(/^Step 1: Client A reads/));
  expect(names).toContainEqual(expect.stringMatching(/. Step 1: Client A/));
});

test("the feedback on an answer and the grade of an exercise are announced", async ({ page }) => {
  await open(page, "quiz=stored");
  let heard = await listen(page);
  await page.locator(".answers button").first().click();
  expect(await heard()).toContain(await page.locator(".explanation").textContent());
  await page.goto("exercises.html");
  await expect(diagram(page)).toBeVisible();
  heard = await listen(page);
  // A click selects the number, as in the simulator.
  await page.getByRole("textbox", { name: "Duration in seconds" }).click();
  await page.keyboard.type("8\n");
  await expect(page.getByRole("textbox", { name: "Duration in seconds" })).toHaveValue("8");
  expect(await heard()).toEqual([expect.stringMatching(/^Solved\./)]);
});
