// The pages' content security policy (CSP), and script injection through URLs.

import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { expect, type Page, type Request, test } from "@playwright/test";
import { Figure, openHost, SCRIPT, serveFolder } from "../host";
import { DIST } from "../release";
import { caption, collectErrors, open, useTool } from "../simulator";

const PAGES = readdirSync(DIST)
  .filter((name) => name.endsWith(".html"))
  .concat("v1/index.html", "v1/single.html");

for (const name of PAGES) {
  test(`${name} starts with its CSP, has only allowlisted inline scripts, and loads nothing from other origins`, async ({
    page,
  }) => {
    const { policy, scripts, external } = await page.evaluate(
      (html) => {
        const document = new DOMParser().parseFromString(html, "text/html");
        const loaded = [...document.querySelectorAll("[src], link:not([rel=canonical], [rel=alternate])")];
        const urls = loaded.map((element) => element.getAttribute("src") ?? element.getAttribute("href") ?? "");
        return {
          policy: document.head.firstElementChild!.getAttribute("content"),
          scripts: [...document.scripts].filter((it) => it.text && it.type !== "application/json").map((it) => it.text),
          external: urls.filter((url) => /^(?!data:)([a-z]+:|\/)/i.test(url)),
        };
      },
      readFileSync(DIST + name, "utf8"),
    );
    expect(policy).toMatch(/^default-src 'none'; script-src ('self' )?'wasm-unsafe-eval'( 'sha256-\S+')?; /);
    for (const script of scripts) expect(policy).toContain(createHash("sha256").update(script).digest("base64"));
    expect(external).toEqual([]);
  });
}

/** Collects a page's errors and CSP violations. */
async function collectViolations(page: Page): Promise<string[]> {
  const errors = collectErrors(page);
  await page.addInitScript(() => {
    addEventListener("securitypolicyviolation", ({ violatedDirective, blockedURI, sourceFile, lineNumber }) => {
      console.error(`forbidden: ${violatedDirective} ${blockedURI} in ${sourceFile}:${lineNumber}`);
    });
  });
  return errors;
}

/**
 * Opens a page and waits until the network has been idle for half a second. Playwright's own
 * `networkidle` can hang, because it sometimes misses the end of a `blob:` worker script request.
 */
async function visit(page: Page, url: string) {
  const pending = new Set<Request>();
  let last = Date.now();
  const onStart = (request: Request) => request.url().startsWith("blob:") || pending.add(request);
  const onEnd = (request: Request) => {
    if (pending.delete(request)) last = Date.now();
  };
  page.on("request", onStart).on("requestfinished", onEnd).on("requestfailed", onEnd);
  await page.goto(url);
  await expect.poll(() => pending.size === 0 && Date.now() - last > 500, { timeout: 30_000 }).toBe(true);
  page.off("request", onStart).off("requestfinished", onEnd).off("requestfailed", onEnd);
}

test("normal use causes no CSP violations, external requests or failed requests", async ({
  page,
  context,
  baseURL,
}) => {
  test.slow();
  const errors = await collectViolations(page);
  const badRequests: string[] = [];
  context.on(
    "request",
    (request) =>
      !/^(data|blob):/.test(request.url()) && !request.url().startsWith(baseURL!) && badRequests.push(request.url()),
  );
  context.on(
    "response",
    (response) => response.status() >= 400 && badRequests.push(`${response.status()} ${response.url()}`),
  );
  await open(page, "service=redlock&scenario=clock-jump");
  for (const name of ["Compare", "Faults"]) await useTool(page, name);
  await page.getByRole("button", { name: "Share" }).click();
  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Diagram (PNG)" }).click();
  await (await download).path();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Play", exact: true }).first().click();
  for (const name of ["learn.html", "incidents.html", "embedding.html", "conformance.html", "404.html", "index.html"]) {
    await visit(page, name);
    await expect(page.getByRole("heading").first()).toBeVisible();
  }
  expect(errors).toEqual([]);
  expect(badRequests).toEqual([]);
});

test("an injected script does not run", async ({ page }) => {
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
const KEYS = [...REFERENCE.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, key]) => key);
const PAYLOAD = `javascript:hacked=1//"'><script>hacked=1</script><img src=x onerror=hacked=1><svg onload=hacked=1>`;

for (const path of ["./", "v1/"]) {
  test(`a script in any URL key of ${path} does not run`, async ({ page }) => {
    test.slow();
    const payload = encodeURIComponent(PAYLOAD);
    const queries = [...KEYS, "fencing", payload].map((key) => `${key}=${payload}`);
    expect(queries.length).toBeGreaterThan(30);
    for (const query of [
      `compare=service:${payload}`,
      `scenario=custom&faults=pause:${payload}`,
      `ask=search:${payload}`,
      queries.join("&"),
    ]) {
      await page.goto(`${path}?${query}`);
      await expect(page.locator("#simulator:not(.waiting) canvas").first()).toBeVisible();
      const injected = await page.locator("img[src=x], svg[onload], [href^='javascript:'], [onerror]").count();
      expect(injected, query).toBe(0);
      expect(await page.evaluate(() => (window as { hacked?: number }).hacked), query).toBeUndefined();
    }
    await expect(caption(page)).not.toBeEmpty();
  });
}

test("a figure runs in a sandbox with an opaque origin, from a server without CORS", async ({ page, baseURL }) => {
  const errors = await collectViolations(page);
  const origin = new URL(baseURL!).origin.replace("127.0.0.1", "localhost");
  const frame = `<iframe title="Redlock" width="640" height="900" sandbox="allow-scripts" src="${await serveFolder(page, DIST)}v1/?service=redlock"></iframe>`;
  await page.goto(
    `${origin}/page?${new URLSearchParams({ html: `<!doctype html><title>A post</title><link rel="icon" href="data:,">${frame}` })}`,
  );
  const content = page.frameLocator("iframe");
  await content.locator(".cap").click();
  await expect(content.locator("canvas")).toBeVisible();
  expect(errors).toEqual([]);
});

test("a figure causes no violation under the header that the embedding guide offers", async ({ page, baseURL }) => {
  const guide = readFileSync(new URL("../../../docs/embedding.md", import.meta.url), "utf8");
  const [, policy] = /^Content-Security-Policy: (.+)$/m.exec(guide)!;
  const errors = await collectViolations(page);
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator state="on" controls="next"></lock-simulator>`, policy);
  const { content } = new Figure(page);
  await content.getByRole("button", { name: "Protect B’s write" }).click({ timeout: 20_000 });
  await expect(content.locator(".cards")).toBeVisible();
  expect(errors).toEqual([]);
});
