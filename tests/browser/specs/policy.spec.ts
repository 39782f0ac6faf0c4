// The content security policy of the pages. A script in a link must stay text.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { expect, test, type Page, type Request } from "@playwright/test";
import { serveFolder } from "../host";
import { DIST } from "../release";
import { complaints, open, says } from "../simulator";

const PAGES = readdirSync(DIST)
  .filter((name) => name.endsWith(".html"))
  .concat("v1/index.html", "v1/single.html");

for (const name of PAGES) {
  test(`${name} begins with its policy, has no scripts inside but the one that it names, and loads nothing from elsewhere`, async ({ page }) => {
    const { policy, scripts, foreign } = await page.evaluate((html) => {
      const document = new DOMParser().parseFromString(html, "text/html");
      const loaded = [...document.querySelectorAll("[src], link:not([rel=canonical], [rel=alternate])")];
      const addresses = loaded.map((element) => element.getAttribute("src") ?? element.getAttribute("href") ?? "");
      return {
        policy: document.head.firstElementChild!.getAttribute("content"),
        scripts: [...document.scripts].filter((it) => it.text && it.type !== "application/json").map((it) => it.text),
        foreign: addresses.filter((address) => /^(?!data:)([a-z]+:|\/)/i.test(address)),
      };
    }, readFileSync(DIST + name, "utf8"));
    expect(policy).toMatch(/^default-src 'none'; script-src ('self' )?'wasm-unsafe-eval'( 'sha256-\S+')?; /);
    for (const script of scripts) expect(policy).toContain(createHash("sha256").update(script).digest("base64"));
    expect(foreign).toEqual([]);
  });
}

/** Collects the errors of a page, and everything that its policy blocks. */
async function watch(page: Page): Promise<string[]> {
  const heard = complaints(page);
  await page.addInitScript(() => {
    addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI, sourceFile, lineNumber }) => {
      console.error(`forbidden: ${violatedDirective} ${blockedURI} in ${sourceFile}:${lineNumber}`);
    });
  });
  return heard;
}

/**
 * Opens a page, and waits until nothing has been fetched for half a second. Playwright's own wait can
 * take for ever, since it sometimes misses the end of a worker's script from a `blob:`.
 */
async function visit(page: Page, address: string) {
  const pending = new Set<Request>();
  let last = Date.now();
  const begin = (request: Request) => request.url().startsWith("blob:") || pending.add(request);
  const end = (request: Request) => pending.delete(request) && (last = Date.now());
  page.on("request", begin).on("requestfinished", end).on("requestfailed", end);
  await page.goto(address);
  await expect.poll(() => pending.size === 0 && Date.now() - last > 500, { timeout: 30_000 }).toBe(true);
  page.off("request", begin).off("requestfinished", end).off("requestfailed", end);
}

test("nothing that a reader does is against the policy, and no request leaves the site or fails", async ({ page, context, baseURL }) => {
  test.slow();
  const heard = await watch(page);
  const astray: string[] = [];
  context.on("request", (request) => !/^(data|blob):/.test(request.url()) && !request.url().startsWith(baseURL!) && astray.push(request.url()));
  context.on("response", (response) => response.status() >= 400 && astray.push(`${response.status()} ${response.url()}`));
  await open(page, "service=redlock&scenario=clock-jump");
  for (const name of ["Compare", "Faults", "Share"]) await page.getByRole("button", { name, exact: true }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Picture (PNG)" }).click();
  await (await download).path();
  for (const summary of await page.locator("summary.ask, .ask > summary").all()) await summary.click();
  await page.getByRole("button", { name: "Play the story" }).first().click();
  for (const name of ["incidents.html", "embedding.html", "conformance.html", "404.html", "index.html"]) {
    await visit(page, name);
    await expect(page.getByRole("heading").first()).toBeVisible();
  }
  expect(heard).toEqual([]);
  expect(astray).toEqual([]);
});

test("a script that somebody injects does not run", async ({ page }) => {
  await open(page);
  await page.evaluate(() => {
    const script = document.createElement("script");
    script.textContent = "window.hacked = 'a script'";
    document.head.append(script);
    document.body.insertAdjacentHTML("beforeend", "<img src=x onerror=\"window.hacked = 'a handler'\">");
    document.body.insertAdjacentHTML("beforeend", "<a id=trap href=\"javascript:window.hacked='a link'\">x</a>");
    document.getElementById("trap")!.click();
    setTimeout("window.hacked = 'a timer'");
  });
  await page.waitForTimeout(300);
  expect(await page.evaluate(() => (window as { hacked?: string }).hacked)).toBeUndefined();
});

const REFERENCE = readFileSync(new URL("../../../docs/links.md", import.meta.url), "utf8");
const KEYS = [...REFERENCE.matchAll(/^\| `([a-z]+)` \|/gm)].map(([, key]) => key);
const TRAP = `javascript:hacked=1//"'><script>hacked=1</script><img src=x onerror=hacked=1><svg onload=hacked=1>`;

for (const place of ["./", "v1/"]) {
  test(`a script in any key of a link to ${place} does nothing`, async ({ page }) => {
    test.slow();
    const trap = encodeURIComponent(TRAP);
    const links = [...KEYS, "fencing", trap].map((key) => `${key}=${trap}`);
    expect(links.length).toBeGreaterThan(30);
    for (const link of [`compare=service:${trap}`, `scenario=custom&faults=pause:${trap}`, `ask=search:${trap}`, links.join("&")]) {
      await page.goto(`${place}?${link}`);
      await expect(page.locator("#simulator:not(.waiting) canvas").first()).toBeVisible();
      const traps = await page.locator("img[src=x], svg[onload], [href^='javascript:'], [onerror]").count();
      expect(traps, link).toBe(0);
      expect(await page.evaluate(() => (window as { hacked?: number }).hacked), link).toBeUndefined();
    }
    await expect(says(page)).not.toBeEmpty();
  });
}

test("a figure runs in a sandbox without an origin, from a server without CORS", async ({ page, baseURL }) => {
  const heard = await watch(page);
  const origin = new URL(baseURL!).origin.replace("127.0.0.1", "localhost");
  const frame = `<iframe title="Redlock" width="640" height="900" sandbox="allow-scripts" src="${await serveFolder(page, DIST)}v1/?service=redlock"></iframe>`;
  await page.goto(`${origin}/page?${new URLSearchParams({ html: `<!doctype html><title>A post</title><link rel="icon" href="data:,">${frame}` })}`);
  const inside = page.frameLocator("iframe");
  await inside.locator(".cap").click();
  await expect(inside.locator("canvas")).toBeVisible();
  expect(heard).toEqual([]);
});
