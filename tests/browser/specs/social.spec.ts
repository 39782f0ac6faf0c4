import { existsSync, readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "@playwright/test";

const file = (name: string) => fileURLToPath(new URL(`../../../dist/${name}`, import.meta.url));

// The URL that the site was built for, if any. A workflow passes a missing value as an empty one.
const SITE_URL = (process.env.SITE_ADDRESS || undefined)?.replace(/\/*$/, "/");

test("each page has link preview tags, which include its address only if the site's is known", async ({ page }) => {
  const pages = readdirSync(file("")).filter((name) => /^(?!404|lock-exercises).*\.html$/.test(name));
  expect(pages).toContain("learn.html");
  const descriptions = new Set();
  for (const name of [...pages, "v1/index.html"]) {
    const address = name.replace("index.html", "");
    await page.goto(`./${address}`);
    const meta = (property: string) => page.locator(`head meta[property="${property}"]`);
    await expect(meta("og:title")).toHaveAttribute("content", await page.title());
    await expect(meta("og:type")).toHaveAttribute("content", "website");
    const description = await page.locator("head meta[name=description]").getAttribute("content");
    await expect(meta("og:description")).toHaveAttribute("content", description!);
    descriptions.add(description);

    if (SITE_URL) {
      await expect(page.locator("head [rel=canonical]")).toHaveAttribute("href", SITE_URL + address);
      await expect(meta("og:url")).toHaveAttribute("content", SITE_URL + address);
      await expect(meta("og:image")).toHaveAttribute("content", `${SITE_URL}social.png`);
    } else {
      await expect(
        page.locator("head :is([rel=canonical], [rel=alternate], [property='og:url'], [property^='og:image'])"),
      ).toHaveCount(0);
    }
  }
  expect(descriptions.size).toBe(pages.length + 1);
});

test("oEmbed and the 404 page have the site's URL only if it is known", () => {
  if (SITE_URL) {
    expect(JSON.parse(readFileSync(file("oembed.json"), "utf8")).html).toContain(`src="${SITE_URL}v1/"`);
    expect(readFileSync(file("404.html"), "utf8")).toContain(`<a href="${SITE_URL}">`);
  } else {
    expect(existsSync(file("oembed.json"))).toBe(false);
    expect(readFileSync(file("404.html"), "utf8")).toContain('<a href="./">');
    const head = readFileSync(file("index.html"), "utf8").split("<body")[0];
    expect(head).not.toMatch(/https?:\/\//);
  }
});

test("the link preview image is 1200 x 630 pixels", async ({ page }) => {
  await page.goto("social.png");
  const size = await page
    .locator("img")
    .evaluate((image: HTMLImageElement) => [image.naturalWidth, image.naturalHeight]);
  expect(size).toEqual([1200, 630]);
});

for (const colorScheme of ["light", "dark"] as const) {
  test(`the 404 page loads no other files and links to the site, ${colorScheme} theme`, async ({ page, baseURL }) => {
    const requested: string[] = [];
    page.on("request", (request) => requested.push(request.url()));
    await page.emulateMedia({ colorScheme });
    await page.setViewportSize({ width: 320, height: 600 });
    await page.goto("404.html", { waitUntil: "networkidle" });
    expect(requested.filter((url) => !url.startsWith("data:"))).toEqual([`${baseURL}404.html`]);
    const background = await page.evaluate(() => getComputedStyle(document.body).backgroundColor);
    expect(background).toBe(colorScheme === "dark" ? "rgb(20, 22, 26)" : "rgb(255, 255, 255)");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(320);
    const link = page.getByRole("link", { name: "Lock simulator", exact: true });
    expect(await link.evaluate((link: HTMLAnchorElement) => link.href)).toBe(SITE_URL ?? baseURL);
    const targets = await page.evaluate(() => [...document.links].map((link) => link.href));
    expect(targets.filter((url) => !existsSync(file(url.replace(SITE_URL ?? baseURL!, ""))))).toEqual([]);
  });
}
