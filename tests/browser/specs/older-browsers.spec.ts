// What a release must do without, for the browsers in `xtask/oldest-browsers.txt`.

import { expect, type Page, test } from "@playwright/test";
import { diagram, open, toolsButton } from "../simulator";

/** Returns the rules of a page that are nested in another, or that use `light-dark()`. */
const modernRules = (page: Page) =>
  page.evaluate(() => {
    const styleRules = (rules: CSSRuleList): CSSStyleRule[] =>
      [...rules].flatMap((rule) => {
        if (rule instanceof CSSStyleRule) return [rule];
        return rule instanceof CSSGroupingRule ? styleRules(rule.cssRules) : [];
      });
    return [...document.styleSheets]
      .flatMap((sheet) => styleRules(sheet.cssRules))
      .filter((rule) => rule.cssRules.length > 0 || rule.cssText.includes("light-dark("))
      .map((rule) => rule.selectorText);
  });

for (const [url, lastPart] of [
  ["./", ".state-view style"],
  ["learn.html", "canvas"],
  ["check.html", "#paste"],
  ["incidents.html", "h1"],
  ["v1/?state=on", ".state-view style"],
  ["lock-exercises.html", "canvas"],
])
  test(`the styles of ${url} need neither nesting nor light-dark()`, async ({ page }) => {
    await page.goto(url);
    await expect(page.locator(lastPart).first()).toBeAttached();
    expect(await modernRules(page)).toEqual([]);
  });

test("a browser without popovers shows neither the menus nor their buttons", async ({ page }) => {
  await page.route("**/site.css", async (route) => {
    const styles = await (await route.fetch()).text();
    // Only the style sheet of a browser that has popovers hides a closed one.
    const body = `:where([popover]) { display: block } ${styles.replaceAll(":popover-open", ":unknown")}`;
    await route.fulfill({ body, contentType: "text/css" });
  });
  await open(page);
  await expect(toolsButton(page)).toBeHidden();
  await expect(page.locator("#tools-menu")).toBeHidden();
  await expect(page.getByRole("button", { name: "Share" })).toBeVisible();

  await page.goto("learn.html");
  await expect(diagram(page)).toBeVisible();
  await expect(page.locator("[data-id=contents]")).toBeHidden();
  await expect(page.locator("#contents")).toBeHidden();
});
