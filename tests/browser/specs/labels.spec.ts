// An author's heading and names, and the menu of libraries.

import { expect, type Page, test } from "@playwright/test";
import { Figure, openHost } from "../host";
import { axeViolations, collectErrors, diagram, open, scrollsHorizontally, useTool } from "../simulator";

const MARKUP = `<b x="'>&amp; #1`;

async function openFields(page: Page) {
  await page.getByRole("button", { name: "Share" }).click();
  await page.getByText("Heading and names").click();
  return (name: string) => page.locator(".labels").getByRole("textbox", { name });
}

test("what is typed in Share reaches the page, the link, a download and the figure as text", async ({
  page,
  baseURL,
}) => {
  const errors = collectErrors(page);
  await open(page);
  const ownTitle = await page.title();
  const field = await openFields(page);
  await field("Heading").fill(`Billed twice ${MARKUP}`);
  await field("Client A").pressSequentially(MARKUP);
  await field("Storage").fill("invoices");
  await expect(page).toHaveTitle(`Billed twice ${MARKUP}`);
  await expect(diagram(page)).toHaveAttribute("aria-label", /Client A: <b x=.* Storage: invoices\./);
  expect(await axeViolations(page, "dialog")).toEqual([]);

  const download = page.waitForEvent("download");
  await page.getByRole("button", { name: "Diagram (SVG)" }).click();
  expect((await download).suggestedFilename()).toBe("billed-twice-b-x-amp-1-etcd-pause.svg");
  const link = await page.getByLabel("Link to this run").inputValue();
  const snippet = await page.getByLabel("Embed code").inputValue();
  await field("Heading").fill("");
  await expect(page).toHaveTitle(ownTitle);

  await page.goto(link);
  await expect(diagram(page)).toBeVisible();
  await expect(page.locator(".run-heading")).toHaveText(`Billed twice ${MARKUP}`);
  await page.getByRole("button", { name: "Show the state" }).click();
  await expect(page.locator(".cards h2")).toHaveText(["Lock service", `A: ${MARKUP}`, "Client B", "invoices"]);

  await openHost(page, baseURL!, snippet.replaceAll(baseURL!, "https://your.host/locks/"));
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.content.locator(".run-heading")).toHaveText(`Billed twice ${MARKUP}`);
  await expect(figure.frame).toHaveAttribute("title", `Billed twice ${MARKUP}`);
  expect(errors).toEqual([]);
});

test("a name with a comma or too many characters says why it is not used", async ({ page }) => {
  await open(page, "names=A:web");
  const field = await openFields(page);
  for (const name of ["web,1", "w".repeat(25)]) {
    await field("Client A").fill(name);
    await expect(page.locator(".labels").getByRole("alert")).toContainText("24 characters, and no comma");
    await expect(page).toHaveURL(/names=A:web$/);
  }
});

test("the longest texts fit the page and the cards at 320 px @layout", async ({ page }) => {
  await page.setViewportSize({ width: 320, height: 640 });
  for (const letter of ["W", "锁", "س"]) {
    const names = ["A", "B", "C", "service", "storage"].map((key) => `${key}:${letter.repeat(24)}`).join();
    await open(page, `${new URLSearchParams({ clients: "3", names, heading: letter.repeat(80) })}`);
    await page.getByRole("button", { name: "State", exact: true }).click();
    await expect(page.locator(".cards .named")).toHaveCount(5);
    const isWithinCard = (title: Element) => {
      const [own, card] = [title, title.closest(".card")!].map((part) => part.getBoundingClientRect());
      return own.width > 12 && own.left >= card.left && own.right <= card.right;
    };
    for (const title of await page.locator(".cards .named").all())
      expect(await title.evaluate(isWithinCard)).toBe(true);
    expect(await scrollsHorizontally(page)).toBe(false);
  }
});

test("a library from the menu stays until the service rules it out, and a notice says so", async ({ page }) => {
  await open(page);
  await useTool(page, "Options");
  const library = page.getByRole("combobox", { name: "Client library" });
  await library.selectOption("Redisson");
  await expect(page).toHaveURL(/\?library=redisson$/);
  await page.getByRole("combobox", { name: "Scenario" }).selectOption("crash");
  await expect(library).toHaveValue("redisson");
  await page.getByRole("combobox", { name: "Lock service" }).selectOption("etcd");
  await expect(library).toHaveValue("");
  await expect(page.locator("#simulator .notice")).toContainText("Redisson is not for etcd");
});

test("on a slide, a long heading leaves room for the buttons", { tag: "@layout" }, async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page, `present=on&heading=${"Lost+invoice+".repeat(6)}`);
  const [heading, buttons] = await Promise.all([".run-heading", ".slides"].map((it) => page.locator(it).boundingBox()));
  expect(heading!.x + heading!.width).toBeLessThanOrEqual(buttons!.x);
});
