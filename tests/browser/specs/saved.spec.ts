// The files that Share saves for other places.

import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { expect, test, type FrameLocator, type Page } from "@playwright/test";
import { openHost, openShare, serveFolder } from "../host";
import { DIST } from "../release";
import { axe, complaints, open } from "../simulator";

const TRAP = `"></title></noscript><script>top.hacked = 1</script><!--picture-->`;

/** Presses a button, and returns the address of the file that it saves. */
async function save(page: Page, name: string): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent("download", { timeout: 0 }), page.getByRole("button", { name }).click()]);
  const path = test.info().outputPath(download.suggestedFilename());
  await download.saveAs(path);
  return pathToFileURL(path).href;
}

test("one file asks, plays and can be changed from a disk, without any request", async ({ page, context }) => {
  await openShare(page, "service=redis&pause=9", { "It asks readers": "what will be stored", "Readers can change": "everything" }, TRAP);
  const file = await save(page, "Figure as one file");
  const saved = await context.newPage();
  const heard = complaints(saved);
  const requests: string[] = [];
  // The script of its worker is in the file.
  saved.on("request", (it) => it.url().startsWith("blob:") || requests.push(it.url()));
  await saved.goto(file);
  await expect(saved).toHaveTitle(TRAP);
  await saved.getByRole("button", { name: "A’s data", exact: true }).click();
  await expect(saved.locator(".playing")).toBeVisible();
  await saved.getByRole("textbox", { name: "For how long" }).fill("3");
  await saved.keyboard.press("Enter");
  await expect(saved.locator(".cap")).toHaveText("Nothing is lost.");
  await saved.getByRole("button", { name: "Faults" }).click();
  await expect(saved.locator(".faults")).toBeVisible();
  expect({ heard, requests }).toEqual({ heard: [], requests: [file] });
  expect(await axe(saved)).toEqual([]);
});

test("one file plays in a sandbox, takes no code from the page, and shows its own run without scripts", async ({ page }, testInfo) => {
  await openShare(page, "storage=fencing&pause=9");
  const name = (await save(page, "Figure as one file")).split("/").at(-1);
  const frame = (sandbox: string) => `<iframe src="${name}" sandbox="${sandbox}" width="600" height="500"></iframe>`;
  const forge = `setInterval(() => frames[0].postMessage({ type: "lock-simulator:pack", name: "program", pack: {} }, "*"))`;
  writeFileSync(testInfo.outputPath("index.html"), `${frame("allow-scripts")}${frame("")}<script>${forge}</script>`);
  await page.goto(await serveFolder(page, testInfo.outputDir));
  const [live, still] = [0, 1].map((at) => page.locator("iframe").nth(at).contentFrame());
  await expect(live.locator(".cap")).toHaveText("B’s data is safe.");
  await live.getByRole("button", { name: "Play the story" }).click();
  await expect(live.locator(".cap")).toContainText("A gets the lock");
  await expect(still.locator("noscript svg")).toContainText("9 s");
});

test("the exercises are one file, for a disk and for a sandbox", async ({ page, baseURL }) => {
  const heard = complaints(page);
  const requests: string[] = [];
  page.on("request", (it) => requests.push(it.url()));
  const solve = async (course: Page | FrameLocator) => {
    const length = course.getByRole("textbox", { name: "How long, in seconds" });
    await length.fill("8");
    await length.press("Enter");
    await course.getByRole("button", { name: "Next exercise" }).click();
    await expect(course.locator("#task")).toContainText("2.");
  };
  await page.goto(pathToFileURL(`${DIST}lock-exercises.html`).href);
  await solve(page);
  await expect(page.locator(".hand-in textarea")).toHaveValue(/^exercises\.html\?/);
  expect(requests).toHaveLength(1);
  await openHost(page, baseURL!, `<iframe src="${baseURL}lock-exercises.html" sandbox="allow-scripts" width="900" height="700"></iframe>`);
  await solve(page.frameLocator("iframe"));
  expect(heard).toEqual([]);
});

test("the story is saved as a GIF, whose encoder loads only with Share", async ({ page }) => {
  test.slow();
  const loaded = () => page.evaluate(() => performance.getEntriesByType("resource").some(({ name }) => name.includes("split_share")));
  await open(page, "pause=9");
  expect(await loaded()).toBe(false);
  await openShare(page, "pause=9");
  const file = await save(page, "Story (GIF)");
  expect(await loaded()).toBe(true);
  await page.goto(file);
  await expect(page.locator("img")).toHaveJSProperty("naturalWidth", 840);
});
