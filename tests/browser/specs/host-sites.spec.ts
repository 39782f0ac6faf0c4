// A site with embedded figures, made with Hugo as the guide for embedding shows.

import { execFileSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test, type Page } from "@playwright/test";
import { Figure, hostAddress } from "../host";
import { complaints } from "../simulator";

// All tests run in one worker, so that the site is built only once.
test.describe.configure({ mode: "default" });

const folder = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** Checks the picture with a link, for pages that allow neither scripts nor frames. */
async function hasLinkedPicture(page: Page, site: string) {
  const link = page.getByRole("link", { name: "etcd: A freezes" });
  const picture = link.getByRole("img");
  await picture.scrollIntoViewIfNeeded();
  await expect.poll(() => picture.evaluate((image: HTMLImageElement) => image.naturalWidth)).toBeGreaterThan(300);
  await expect(link).toHaveAttribute("href", `${site}v1/?storage=fencing`);
}

test.describe("a site made with Hugo", { tag: "@hugo" }, () => {
  test.beforeAll(() => {
    const destination = folder("../../../target/sites/hugo");
    const options = ["--noBuildLock", "--cleanDestinationDir", "--destination", destination, "--source", folder("../sites/hugo")];
    execFileSync("hugo", options, { stdio: ["ignore", "ignore", "pipe"] });
  });

  test("shows figures with the shortcode from the guide", async ({ page, baseURL }) => {
    const heard = complaints(page);
    await page.goto(hostAddress(baseURL!, "/hugo/posts/figures/"));
    const preset = new Figure(page, "lock-simulator[service]");
    await preset.started();
    await expect(preset.says).toHaveText("A’s data is lost.");
    await expect(preset.frame).toHaveAttribute("title", "Distributed lock simulator: redlock, clock-jump");
    const custom = new Figure(page, "lock-simulator[faults]");
    await custom.element.scrollIntoViewIfNeeded();
    await custom.started();
    await expect(custom.frame).toHaveAttribute("title", "A “custom” run & more");
    await expect(custom.says).toHaveText("B’s data is lost.");
    await hasLinkedPicture(page, baseURL!);
    expect(heard).toEqual([]);
  });

  test.describe("without JavaScript", () => {
    test.use({ javaScriptEnabled: false });

    test("has links to its figures", async ({ page, baseURL }) => {
      await page.goto(hostAddress(baseURL!, "/hugo/posts/figures/"));
      const link = page.getByRole("link", { name: "A “custom” run & more" });
      const query = new URL((await link.getAttribute("href"))!).searchParams;
      expect(Object.fromEntries(query)).toEqual({ scenario: "custom", faults: "pause:A:work~0.25:8" });
    });
  });
});
