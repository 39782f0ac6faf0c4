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

/** The script tag for pages that embed figures. The test server substitutes the site's URL. */
export const SCRIPT = '<script src="https://your.host/locks/v1/embed.js" async></script>';

/** Matches the URL of any pack. */
export const PACK = /\/packs-\w+\//;
/** Matches the URLs of the two packs that contain the app. */
export const APP_PACK = /\/packs-\w+\/(core|components)\.js/;

/** Makes the browser ask sites to save data, so that a prerendered figure waits for a tap. */
export const saveData = (page: Page) =>
  page.addInitScript(() => Object.defineProperty(navigator, "connection", { value: { saveData: true } }));

/** An event from a figure: the element's id, the event name without its prefix, and the detail. */
type FigureEvent = [id: string, name: string, detail: Record<string, unknown>];

/** Returns a URL on `localhost`, which browsers treat as cross-site relative to 127.0.0.1. */
export function hostUrl(site: string, path: string): string {
  return new URL(site).origin.replace("127.0.0.1", "localhost") + path;
}

/** Opens a page on another origin, with a content security policy if `policy` is given. */
export async function openHost(page: Page, site: string, body: string, policy = ""): Promise<void> {
  const html = `<!doctype html><html lang="en"><meta charset="utf-8">
    <meta name="viewport" content="width=device-width, initial-scale=1">
    <title>A post about locks</title><link rel="icon" href="data:,"><body>${body}</body></html>`;
  // Record events from the start, because the first ones may fire before the test checks for them.
  await page.addInitScript(() => {
    const events: unknown[] = [];
    Object.assign(window, { events });
    for (const name of ["ready", "change", "answer", "exercise", "failure"])
      document.addEventListener(`lock-simulator:${name}`, (event) =>
        events.push([(event.target as Element).id, name, (event as CustomEvent).detail]),
      );
  });
  await page.goto(hostUrl(site, `/page?${new URLSearchParams({ html, policy })}`), { waitUntil: "commit" });
}

/** Returns the events that the page has received from its figures. */
export function receivedEvents(page: Page): Promise<FigureEvent[]> {
  return page.evaluate(() => (window as unknown as { events: FigureEvent[] }).events);
}

/** Returns the names of the events that one element has dispatched, such as `ready`. */
export async function eventNames(page: Page, id = ""): Promise<string[]> {
  return (await receivedEvents(page)).filter((it) => it[0] === id).map((it) => it[1]);
}

/** A page object for a `<lock-simulator>` element. */
export class Figure {
  readonly element: Locator;
  readonly frame: Locator;
  readonly status: Locator;
  readonly link: Locator;
  readonly content: FrameLocator;
  readonly caption: Locator;

  constructor(page: Page, selector = "lock-simulator") {
    this.element = page.locator(selector);
    this.frame = this.element.locator("iframe");
    this.status = this.element.getByRole("status");
    this.link = this.element.locator("figure a");
    this.content = this.element.frameLocator("iframe");
    this.caption = this.content.locator(".cap");
  }

  /** Waits until the figure shows its run and the frame fits its content. */
  async waitUntilReady() {
    await expect(this.frame).toBeVisible();
    await expect(this.content.locator("[data-shown]")).toBeVisible();
    await this.waitUntilSized();
  }

  /** Starts the app by clicking the figure. */
  async activate() {
    await this.caption.click();
    await expect(this.content.locator("[data-shown] canvas")).toBeVisible();
  }

  /** Waits until the frame's height matches its content. */
  async waitUntilSized() {
    const heightDifference = async () => {
      const contentHeight = await this.content.locator("html").evaluate((root) => root.getBoundingClientRect().height);
      return Math.ceil(contentHeight) - (await this.frame.evaluate((frame) => frame.clientHeight));
    };
    await expect.poll(heightDifference, "content height minus frame height").toBe(0);
  }
}

/** Opens the Share dialog for a run, selects the embed options by label, and returns the snippet. */
export async function openShare(
  page: Page,
  run: string,
  choices: Record<string, string> = {},
  title = "",
): Promise<string> {
  await open(page, run);
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Customize and preview").click();
  for (const [name, choice] of Object.entries(choices))
    await page.getByRole("combobox", { name, exact: true }).selectOption(choice);
  await page.getByRole("textbox", { name: "Title" }).fill(title);
  return page.getByRole("textbox", { name: "Embed code" }).inputValue();
}

/**
 * Serves a folder on another origin, without caching or CORS, until the page closes. Returns the
 * folder's URL.
 */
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
