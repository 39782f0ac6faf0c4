import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, type FrameLocator, type Locator, type Page } from "@playwright/test";
import sirv from "sirv";
import { DIST } from "./release";
import { open } from "./simulator";

/** The script tag for pages with figures. The test server puts in the address of the site. */
export const SCRIPT = '<script src="https://your.host/locks/v1/embed.js" async></script>';

/** Matches the address of any pack, and that of the program's. */
export const PACK = /\/packs-\w+\//;
export const PROGRAM = /\/packs-\w+\/program\.js/;

/** An event of a figure: the element's id, the end of the event's name, and its detail. */
type Told = [id: string, word: string, detail: Record<string, unknown>];

/** An address on `localhost`. Browsers treat that as another site than 127.0.0.1. */
export function hostAddress(site: string, path: string): string {
  return new URL(site).origin.replace("127.0.0.1", "localhost") + path;
}

/** Opens a page on another origin, with a content security policy if `policy` is given. */
export async function openHost(page: Page, site: string, body: string, policy = ""): Promise<void> {
  const html = `<!doctype html><html lang="en"><meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>A post about locks</title><link rel="icon" href="data:,"><body>${body}</body></html>`;
  // Events are recorded from the start, because the first ones may come before the test looks.
  await page.addInitScript(() => {
    const told: unknown[] = [];
    Object.assign(window, { told });
    for (const word of ["ready", "change", "answer", "exercise", "failure"])
      document.addEventListener(`lock-simulator:${word}`, (event) =>
        told.push([(event.target as Element).id, word, (event as CustomEvent).detail]),
      );
  });
  await page.goto(hostAddress(site, `/page?${new URLSearchParams({ html, policy })}`), { waitUntil: "commit" });
}

/** The events that the page has received from its figures. */
export function told(page: Page): Promise<Told[]> {
  return page.evaluate(() => (window as unknown as { told: Told[] }).told);
}

/** The names of the events that one element has sent, such as `ready`. */
export async function words(page: Page, id = ""): Promise<string[]> {
  return (await told(page)).filter((it) => it[0] === id).map((it) => it[1]);
}

/** A `<lock-simulator>` in a page, with the parts that a reader sees. */
export class Figure {
  readonly element: Locator;
  readonly frame: Locator;
  readonly status: Locator;
  readonly link: Locator;
  readonly inside: FrameLocator;
  /** The caption of the figure. */
  readonly says: Locator;

  constructor(page: Page, selector = "lock-simulator") {
    this.element = page.locator(selector);
    this.frame = this.element.locator("iframe");
    this.status = this.element.getByRole("status");
    this.link = this.element.locator("figure a");
    this.inside = this.element.frameLocator("iframe");
    this.says = this.inside.locator(".cap");
  }

  /** Waits until the figure shows its run, and its frame is as high as its content. */
  async started() {
    await expect(this.frame).toBeVisible();
    await expect(this.inside.locator("[data-shown]")).toBeVisible();
    await this.fits();
  }

  /** Starts the program with a click on the figure. */
  async touch() {
    await this.says.click();
    await expect(this.inside.locator("canvas")).toBeVisible();
  }

  /** Waits until the frame is as high as what is in it. */
  async fits() {
    const lacking = async () => {
      const content = await this.inside.locator("html").evaluate((root) => root.getBoundingClientRect().height);
      return Math.ceil(content) - (await this.frame.evaluate((frame) => frame.clientHeight));
    };
    await expect.poll(lacking, "the frame is as high as its content").toBe(0);
  }
}

/** Opens Share for a run, and makes choices by their labels. Returns the snippet. */
export async function openShare(page: Page, run: string, choices: Record<string, string> = {}, title = ""): Promise<string> {
  await open(page, run);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Put it into your own page").click();
  for (const [name, choice] of Object.entries(choices)) await page.getByRole("combobox", { name, exact: true }).selectOption(choice);
  await page.getByRole("textbox", { name: "Title" }).fill(title);
  return page.getByRole("textbox", { name: "Snippet" }).inputValue();
}

/** Serves a folder on another origin, without caching or CORS, until the page closes. Returns its address. */
export async function serveFolder(page: Page, folder: string): Promise<string> {
  const server = createServer(sirv(folder, { dev: true })).listen(0, "127.0.0.1");
  page.on("close", () => server.close());
  await once(server, "listening");
  return `http://localhost:${(server.address() as AddressInfo).port}/`;
}

/** Unpacks the npm archive into a project's `node_modules`. Returns the package's folder. */
export function unpackPackage(project: string): string {
  const folder = join(project, "node_modules/lock-simulator");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  execFileSync("tar", ["-xzf", join(DIST, "lock-simulator.tgz"), "--strip-components=1", "-C", folder]);
  return folder;
}
