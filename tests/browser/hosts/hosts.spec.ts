// Pastes the Share dialog's snippets into each site in tests/hosts, builds the site, and exercises
// its figures.

import { execSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, type Page, test } from "@playwright/test";
import { Figure, openShare, serveFolder, unpackPackage } from "../host";

const ROOT = fileURLToPath(new URL("../../hosts/", import.meta.url));

/** The command that runs Quarto, if `cargo xtask hosts` could install it. */
const QUARTO = process.env.LOCK_SIMULATOR_QUARTO;

type Host = {
  /** The platform's name in the Share dialog. */
  name: string;
  /** The file under `sites` that the snippets are pasted into. */
  post: string;
  build?: string;
  /** The build's output directory. */
  out?: string;
  /** The selectors to click, in order, to switch to the dark theme. */
  dark?: string[];
  hasRouter?: boolean;
  /** Whether the site has a `bundled` page that imports the npm package. */
  hasBundler?: boolean;
};

const HOSTS: Host[] = [
  { name: "plain HTML", post: "html/index.html" },
  {
    name: "Astro",
    post: "astro/src/pages/index.md",
    build: "npx astro build",
    out: "dist",
    hasRouter: true,
    hasBundler: true,
  },
  {
    name: "Docusaurus",
    post: "docusaurus/src/pages/index.md",
    build: "npx docusaurus build",
    out: "build",
    dark: ["[class*=colorModeToggle] button"],
    hasRouter: true,
    hasBundler: true,
  },
  { name: "Hugo", post: "hugo/content/_index.md", build: "hugo --config hugo.toml", out: "public" },
  { name: "Jekyll", post: "jekyll/index.md", build: "jekyll build", out: "_site" },
  { name: "Jupyter", post: "jupyter/index.ipynb", build: "python3 -m nbconvert --execute --to html index.ipynb" },
  {
    name: "mdBook",
    post: "mdbook/src/index.md",
    build: "mdbook build",
    out: "book",
    dark: ["#mdbook-theme-toggle", "#mdbook-theme-navy"],
  },
  {
    name: "MkDocs Material",
    post: "mkdocs/docs/index.md",
    build: "python3 -m mkdocs build",
    out: "site",
    dark: ["label[title=Dark]"],
    hasRouter: true,
  },
  { name: "Moodle", post: "moodle/page.html" },
  {
    name: "Next.js with TypeScript",
    post: "next/app/page.tsx",
    build: "npx next build",
    out: "out",
    hasRouter: true,
    hasBundler: true,
  },
  { name: "Quarto", post: "quarto/index.qmd", build: `${QUARTO} render index.qmd` },
  { name: "reveal.js", post: "reveal/index.html", build: "cp -r ../../node_modules/reveal.js/dist ." },
  {
    name: "VitePress",
    post: "vitepress/index.md",
    build: "npx vitepress build",
    out: ".vitepress/dist",
    dark: [".VPNavBarAppearance button"],
    hasRouter: true,
  },
];

const TITLE = 'A "late" <b>write</b> & *more* {{ x }} {% y %} $1 $2';
const FIGURES: { run: string; choices?: Record<string, string>; title?: string; caption: string | RegExp }[] = [
  {
    run: "scenario=custom&faults=pause:A:work~0.25:8,partition:B-service:work~0.5:1&clients=3",
    choices: { "Readers can change": "everything" },
    title: TITLE,
    caption: /writes? (is|are) lost/,
  },
  { run: "storage=fencing", caption: "B’s write is safe." },
  { run: "service=redis", choices: { "Quiz question": "what will be stored" }, caption: "What will be stored?" },
];

/** Copies a host's site, pastes the figures into it, and returns the copy's folder. */
async function paste(page: Page, { name, post }: Host): Promise<string> {
  const [id] = post.split("/");
  const folder = join(ROOT, "built", id);
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(ROOT, "sites", id), folder, { recursive: true });
  const snippets = [];
  for (const { run, choices, title } of FIGURES)
    snippets.push(await openShare(page, run, { "Embed in": name, ...choices }, title));
  for (const supportFile of await page.locator(".embedding label:has(textarea)").all()) {
    const file = join(folder, (await supportFile.textContent())!);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, await supportFile.getByRole("textbox").inputValue());
  }
  const cell = (source: string) => ({ cell_type: "code", source, metadata: {}, outputs: [], execution_count: null });
  const pasted = name === "Jupyter" ? JSON.stringify(snippets.map(cell)) : snippets.join("\n");
  const file = join(ROOT, "built", post);
  writeFileSync(
    file,
    readFileSync(file, "utf8").replace("FIGURES", () => pasted),
  );
  return folder;
}

const frames = (page: Page, { name }: Host) =>
  name === "Moodle" ? page.frameLocator("#course").locator("iframe") : page.locator("lock-simulator iframe");

async function playAll(page: Page, host: Host) {
  await expect(frames(page, host)).toHaveCount(3);
  for (const [index, { caption }] of FIGURES.entries()) {
    const frame = frames(page, host).nth(index);
    await frame.evaluate((it) => it.scrollIntoView({ block: "center" }));
    const content = frame.contentFrame();
    await expect(content.locator(".cap")).toHaveText(caption);
    await content.getByRole("button", { name: "Play", exact: true }).click();
    await expect(content.locator("[data-playback=in-progress] .cap")).toContainText("Client A acquires the lock");
    await content.getByRole("button", { name: "Pause", exact: true }).click();
    // The slide deck must still advance while the figure has focus.
    if (host.name === "reveal.js") await page.keyboard.press("PageDown");
  }
}

/**
 * Opens a post and returns its cumulative layout shift. The script is delayed until after the first
 * paint.
 */
async function layoutShift(page: Page, host: Host, url: string): Promise<number> {
  await page.route("**/embed.js", (route) => void setTimeout(() => route.continue().catch(() => {}), 500));
  await page.goto(url);
  await expect(frames(page, host).first().contentFrame().locator(".sentence small")).toBeVisible();
  // Wait for late layout shifts.
  await page.waitForTimeout(1000);
  return page.evaluate(() => {
    const observer = new PerformanceObserver(() => {});
    observer.observe({ type: "layout-shift", buffered: true });
    return observer.takeRecords().reduce((sum, shift: any) => sum + shift.value, 0);
  });
}

for (const host of HOSTS) {
  test(`figures work when pasted into ${host.name}`, async ({ page }, testInfo) => {
    if (host.name === "Quarto" && !QUARTO) {
      console.log("Quarto was skipped: it is not on the PATH, and could not be installed from conda-forge.");
      test.skip();
    }
    const cwd = await paste(page, host);
    const url = await serveFolder(page, join(cwd, host.out ?? ""));
    if (host.hasBundler) unpackPackage(join(ROOT, "built"));
    const JUPYTER_PATH = `${process.env.PYTHONPATH}/share/jupyter`;
    const env = {
      ...process.env,
      JUPYTER_PATH,
      HOST_ADDRESS: url,
      ASTRO_TELEMETRY_DISABLED: "1",
      NEXT_TELEMETRY_DISABLED: "1",
    };
    if (host.build) execSync(`${host.build} >&2`, { cwd, env, stdio: "pipe" });

    // Some hosts load fonts or MathJax from the internet.
    await page.route(/^https:/, (route) => route.abort());
    const errors: Error[] = [];
    page.on("pageerror", (error) => errors.push(error));
    for (const width of [390, 1366]) {
      await page.setViewportSize({ width, height: 1000 });
      const shift = await layoutShift(page, host, url);
      console.log(`${host.name} at ${width} px: layout shift ${shift.toFixed(4)}`);
      expect.soft(shift).toBeLessThan(0.02);
    }
    await expect(frames(page, host).first()).toHaveAttribute("title", TITLE);
    await playAll(page, host);

    if (host.hasRouter) {
      // The first navigation loads the script, and the second finds it already loaded.
      await page.goto(`${url}other${host.name === "MkDocs Material" ? "/" : ""}`, { waitUntil: "networkidle" });
      const loaded = await page.evaluate(() => performance.timeOrigin);
      for (const links of [["To the post"], ["Elsewhere", "To the post"]]) {
        for (const name of links) await page.getByRole("link", { name }).click();
        await playAll(page, host);
      }
      expect(await page.evaluate(() => performance.timeOrigin), "navigation is client-side").toBe(loaded);
    }

    if (host.dark) {
      const root = frames(page, host).first().contentFrame().locator("html");
      await expect(root).toHaveAttribute("data-theme", "light");
      await page.evaluate(() => scrollTo(0, 0));
      for (const control of host.dark) await page.locator(control).click();
      await expect(root).toHaveAttribute("data-theme", "dark");
    }
    await page.screenshot({ path: testInfo.outputPath("post.png") });

    if (host.name === "reveal.js") {
      await page.goto(`${url}?print-pdf`);
      for (const index of FIGURES.keys())
        await new Figure(page, `.pdf-page lock-simulator >> nth=${index}`).waitUntilReady();
      await page.pdf({ path: testInfo.outputPath("deck.pdf"), preferCSSPageSize: true, printBackground: true });
    }
    if (host.hasBundler) {
      await page.goto(`${url}bundled`);
      await expect(new Figure(page).caption).toHaveText("Nothing is lost.");
    }
    expect(errors).toEqual([]);
  });
}
