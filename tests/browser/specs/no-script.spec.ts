import { expect, test } from "@playwright/test";
import { hostUrl, SCRIPT } from "../host";

// Disable scripts for the whole browser. Playwright's `javaScriptEnabled` sometimes takes effect
// too late for a cross-site frame, which runs in its own process.
test.use({
  launchOptions: async ({ launchOptions }, use) => {
    await use({ ...launchOptions, args: [...(launchOptions.args ?? []), "--blink-settings=scriptEnabled=false"] });
  },
});

test("without JavaScript, the element shows its fallback link, and an iframe shows a notice instead of the wrong run", async ({
  page,
  baseURL,
}) => {
  const html = `${SCRIPT}<lock-simulator><a href="#run">A link to the run</a></lock-simulator>
    <iframe src="https://your.host/locks/v1/?service=redlock" width="700" height="420"></iframe>`;
  await page.goto(hostUrl(baseURL!, `/page?${new URLSearchParams({ html })}`));
  await expect(page.getByRole("link", { name: "A link to the run" })).toBeVisible();
  const fallback = page.frameLocator("iframe").locator("noscript");
  await expect(fallback.locator("p")).toContainText("needs JavaScript");
  await expect(page.frameLocator("iframe").locator("img, svg")).toHaveCount(0);
});

test("without JavaScript, the diagram, steps, table and article are shown, and inactive controls are hidden", async ({
  page,
}) => {
  await page.goto("./");
  await expect(page.locator("noscript p")).toBeVisible();
  await expect(page.locator("#simulator .prerendered:visible svg")).toBeVisible();
  for (const part of [".log li", "#services table"]) await expect(page.locator(part).first()).toBeVisible();
  for (const control of ["Tools", "Repeat", "No check"])
    await expect(page.getByText(control, { exact: true })).toBeHidden();
  await page.getByRole("link", { name: "Start the lesson" }).click();
  await expect(page.locator("#why h3").first()).toBeVisible();
  await page.getByRole("banner").getByRole("link", { name: "Check my lock" }).click();
  await expect(page.locator("noscript p")).toContainText("The checker needs JavaScript.");
});
