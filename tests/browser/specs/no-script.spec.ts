import { expect, test } from "@playwright/test";
import { hostAddress, SCRIPT } from "../host";

// Scripts are off for the whole browser. Playwright's `javaScriptEnabled` comes too late, now and
// then, for a frame of another site, which is a process of its own.
test.use({
  launchOptions: async ({ launchOptions }, use) => {
    await use({ ...launchOptions, args: [...(launchOptions.args ?? []), "--blink-settings=scriptEnabled=false"] });
  },
});

test("without JavaScript, an element shows the link in it, and a plain frame shows a sentence and no other run", async ({ page, baseURL }) => {
  const html = `${SCRIPT}<lock-simulator><a href="#run">A link to the run</a></lock-simulator>
    <iframe src="https://your.host/locks/v1/?service=redlock" width="700" height="420"></iframe>`;
  await page.goto(hostAddress(baseURL!, `/page?${new URLSearchParams({ html })}`));
  await expect(page.getByRole("link", { name: "A link to the run" })).toBeVisible();
  const instead = page.frameLocator("iframe").locator("noscript");
  await expect(instead.locator("p")).toContainText("needs JavaScript");
  await expect(page.frameLocator("iframe").locator("img, svg")).toHaveCount(0);
});

test("without JavaScript there are the picture, the steps, the table and the article, and no dead controls", async ({ page }) => {
  await page.goto("./");
  await expect(page.locator("noscript p")).toBeVisible();
  await expect(page.locator("#simulator .still:visible svg")).toBeVisible();
  for (const part of [".log li", "#services table", "#why h3"]) await expect(page.locator(part).first()).toBeVisible();
  await expect(page.getByText("Show all steps")).toBeHidden();
  await page.getByRole("banner").getByRole("link", { name: "Check my lock" }).click();
  await expect(page.locator("noscript p")).toContainText("The check needs JavaScript.");
});
