// The files that the Share dialog exports.

import { readFileSync, writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect, type FrameLocator, type Page, test } from "@playwright/test";
import { openHost, openShare, serveFolder } from "../host";
import { DIST } from "../release";
import { axeViolations, collectErrors, open } from "../simulator";

const PAYLOAD = `"></title></noscript><script>top.hacked = 1</script><!--diagram-->`;

/** Clicks a button and returns the file URL of the resulting download. */
async function save(page: Page, name: string): Promise<string> {
  const [download] = await Promise.all([
    page.waitForEvent("download", { timeout: 0 }),
    page.getByRole("button", { name }).click(),
  ]);
  const path = test.info().outputPath(download.suggestedFilename());
  await download.saveAs(path);
  return pathToFileURL(path).href;
}

test("a standalone figure supports quizzes, playback and editing from disk without network requests", async ({
  page,
  context,
}) => {
  await openShare(
    page,
    "service=redis&pause=9",
    { "Quiz question": "what will be stored", "Readers can change": "everything" },
    PAYLOAD,
  );
  const file = await save(page, "Standalone figure");
  const saved = await context.newPage();
  const errors = collectErrors(saved);
  const requests: string[] = [];
  // The worker script is embedded in the file and loaded from a `blob:` URL.
  saved.on("request", (it) => it.url().startsWith("blob:") || requests.push(it.url()));
  await saved.goto(file);
  await expect(saved).toHaveTitle(PAYLOAD);
  await saved.getByRole("button", { name: "A’s data", exact: true }).click();
  await expect(saved.locator("[data-playback=in-progress]")).toBeVisible();
  await saved.getByRole("textbox", { name: "Fault duration" }).fill("3");
  await saved.keyboard.press("Enter");
  await expect(saved.locator(".cap")).toHaveText("Nothing is lost.");
  await saved.getByRole("button", { name: "Faults", exact: true }).click();
  await expect(saved.locator(".faults")).toBeVisible();
  expect({ errors, requests }).toEqual({ errors: [], requests: [file] });
  expect(await axeViolations(saved)).toEqual([]);
});

test("a standalone figure plays in a sandbox, accepts no code from the host page, and shows its run without scripts", async ({
  page,
}, testInfo) => {
  await openShare(page, "storage=fencing&pause=9");
  const name = (await save(page, "Standalone figure")).split("/").at(-1);
  const frame = (sandbox: string) => `<iframe src="${name}" sandbox="${sandbox}" width="600" height="500"></iframe>`;
  const forge = `setInterval(() => frames[0].postMessage({ type: "lock-simulator:pack", name: "core", pack: {} }, "*"))`;
  writeFileSync(testInfo.outputPath("index.html"), `${frame("allow-scripts")}${frame("")}<script>${forge}</script>`);
  await page.goto(await serveFolder(page, testInfo.outputDir));
  const [live, noScript] = [0, 1].map((index) => page.locator("iframe").nth(index).contentFrame());
  await expect(live.locator(".cap")).toHaveText("B’s write is safe.");
  await live.getByRole("button", { name: "Play", exact: true }).click();
  await expect(live.locator(".cap")).toContainText("Client A acquires the lock");
  await expect(noScript.locator("noscript svg")).toContainText("9 s");
});

test("the standalone exercises work from disk and in a sandbox", async ({ page, baseURL }) => {
  const errors = collectErrors(page);
  const requests: string[] = [];
  page.on("request", (it) => requests.push(it.url()));
  const solve = async (course: Page | FrameLocator) => {
    const duration = course.getByRole("textbox", { name: "Duration in seconds", exact: true });
    await duration.fill("8");
    await duration.press("Enter");
    await course.getByRole("button", { name: "Next exercise" }).click();
    await expect(course.locator("#title")).toHaveText("Beat the check");
  };
  await page.goto(pathToFileURL(`${DIST}lock-exercises.html`).href);
  await solve(page);
  await expect(page.locator(".submission textarea")).toHaveValue(/^exercises\.html\?/);
  expect(requests).toHaveLength(1);
  await page.reload();
  await expect(page.locator(".submission summary")).toHaveText("Submit: 1 of 13 solved");
  await openHost(
    page,
    baseURL!,
    `<iframe src="${baseURL}lock-exercises.html" sandbox="allow-scripts" width="900" height="700"></iframe>`,
  );
  const frame = page.frameLocator("iframe");
  await solve(frame);
  await expect(frame.locator(".notice.saving")).toContainText("does not let this page save");
  await expect(frame.locator(".submission summary")).toHaveText("Submit: 1 of 13 solved");
  expect(errors).toEqual([]);
});

test("the site and the files that work without it have the third-party notices", () => {
  const notices = readFileSync(`${DIST}third-party-notices.txt`, "utf8");
  for (const name of ["v1/single.html", "lock-exercises.html"])
    expect(readFileSync(DIST + name, "utf8").includes(`<!--\n${notices}-->`), name).toBe(true);
  expect(notices).not.toContain("-->");
});

test("the animation is exported as a GIF, and the encoder loads only with the Share dialog", async ({ page }) => {
  test.slow();
  const loaded = () =>
    page.evaluate(() => performance.getEntriesByType("resource").some(({ name }) => name.includes("split_share")));
  await open(page, "pause=9");
  expect(await loaded()).toBe(false);
  await openShare(page, "pause=9");
  const file = await save(page, "Animation (GIF)");
  expect(await loaded()).toBe(true);
  await page.goto(file);
  await expect(page.locator("img")).toHaveJSProperty("naturalWidth", 840);
});
