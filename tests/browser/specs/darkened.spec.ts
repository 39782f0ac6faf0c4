// Pages that the browser darkens without telling them.

import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { expect, type Frame, type Locator, type Page, test } from "@playwright/test";
import { Figure, openHost, SCRIPT, saveData } from "../host";
import { open } from "../simulator";

const DARK_READER = readFileSync(createRequire(import.meta.url).resolve("darkreader"), "utf8");

/** Thin strokes reach their full color only on a dense screen. */
const SCALE = 3;

// An extension is not bound by the page's content security policy.
test.use({ colorScheme: "light", deviceScaleFactor: SCALE, bypassCSP: true });

async function enableDarkReader(frame: Frame) {
  await frame.evaluate(`${DARK_READER}; DarkReader.setFetchMethod(fetch); DarkReader.enable({})`);
  await expect(frame.locator(".darkreader--sync").first()).toBeAttached();
  await expect(frame.locator(".darkreader--fallback")).toBeEmpty();
}

const DARKENERS: Record<string, (page: Page) => Promise<unknown>> = {
  "Dark Reader": (page) => Promise.all(page.frames().map(enableDarkReader)),
  "auto dark mode": async (page) => {
    const devtools = await page.context().newCDPSession(page);
    await devtools.send("Emulation.setAutoDarkModeOverride", { enabled: true });
  },
};

/** A text of a diagram, with its bounds as fractions of the diagram's. */
interface Label {
  text: string;
  left: number;
  top: number;
  width: number;
  height: number;
}

/** Makes each canvas list the texts of its latest frame in `labels`. It runs in the page. */
function recordLabels() {
  const { fillText } = CanvasRenderingContext2D.prototype;
  CanvasRenderingContext2D.prototype.fillText = function (text, x, y) {
    const { canvas } = this;
    const ink = this.measureText(text);
    const transform = this.getTransform();
    const from = transform.transformPoint({ x: x - ink.actualBoundingBoxLeft, y: y - ink.actualBoundingBoxAscent });
    const to = transform.transformPoint({ x: x + ink.actualBoundingBoxRight, y: y + ink.actualBoundingBoxDescent });
    (canvas as any).labels.push({
      text,
      left: from.x / canvas.width,
      top: from.y / canvas.height,
      width: (to.x - from.x) / canvas.width,
      height: (to.y - from.y) / canvas.height,
    });
    fillText.call(this, text, x, y);
  };
  // Setting the width clears a canvas.
  const width = Object.getOwnPropertyDescriptor(HTMLCanvasElement.prototype, "width")!;
  Object.defineProperty(HTMLCanvasElement.prototype, "width", {
    ...width,
    set(pixels) {
      this.labels = [];
      width.set!.call(this, pixels);
    },
  });
}

/** Returns the texts of a canvas, or of a picture that consists of elements. */
const labelsOf = (picture: Locator): Promise<Label[]> =>
  picture.evaluate((element) => {
    if (element instanceof HTMLCanvasElement) return (element as any).labels;
    const frame = element.getBoundingClientRect();
    const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    const labels = [];
    while (walker.nextNode()) {
      const text = walker.currentNode.nodeValue!.trim();
      const range = document.createRange();
      range.selectNodeContents(walker.currentNode);
      const box = range.getBoundingClientRect();
      if (!text || box.width === 0) continue;
      // The middle of a line has the most ink.
      labels.push({
        text,
        left: (box.left - frame.left) / frame.width,
        top: (box.top + box.height / 5 - frame.top) / frame.height,
        width: box.width / frame.width,
        height: (box.height * 3) / 5 / frame.height,
      });
    }
    return labels;
  });

/**
 * Returns the lowest and the highest luminance within each label of a screenshot, which are those of its
 * text and of what is behind it. It runs in a page.
 */
async function luminanceRanges({ png, labels }: { png: string; labels: Label[] }) {
  const image = await createImageBitmap(await (await fetch(`data:image/png;base64,${png}`)).blob());
  const context = new OffscreenCanvas(image.width, image.height).getContext("2d")!;
  context.drawImage(image, 0, 0);
  const linear = (byte: number) => (byte <= 10 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4);
  return labels.map(({ left, top, width, height }) => {
    const { data } = context.getImageData(
      left * image.width,
      top * image.height,
      Math.max(width * image.width, 1),
      Math.max(height * image.height, 1),
    );
    const values = [];
    for (let at = 0; at < data.length; at += 4)
      values.push(0.2126 * linear(data[at]) + 0.7152 * linear(data[at + 1]) + 0.0722 * linear(data[at + 2]));
    values.sort((one, other) => one - other);
    // A few pixels of a neighboring shape must not count.
    const outliers = Math.floor(values.length / 20);
    return { low: values[outliers], high: values[values.length - 1 - outliers] };
  });
}

async function measure(page: Page, screenshot: Buffer, labels: Label[]) {
  return page.evaluate(luminanceRanges, { png: screenshot.toString("base64"), labels });
}

/** Expects a dark page, on which each text of `picture` has a contrast of 4.5 to 1. */
async function expectLegible(page: Page, picture: Locator) {
  await expect(async () => {
    const corner = await page.screenshot({ clip: { x: 0, y: 0, width: 2, height: 2 } });
    const [background] = await measure(page, corner, [{ text: "", left: 0, top: 0, width: 1, height: 1 }]);
    expect(background.high, "the page's luminance").toBeLessThan(0.05);

    // The dock would cover a diagram in a low window.
    await picture.evaluate((element) => element.scrollIntoView({ block: "start" }));
    const screenshot = await picture.screenshot();
    const labels = await labelsOf(picture);
    expect(labels.length, "labels").toBeGreaterThan(2);
    const ranges = await measure(page, screenshot, labels);
    const contrasts = ranges.map(({ low, high }, index) => [labels[index].text, (high + 0.05) / (low + 0.05)] as const);
    expect(contrasts.filter(([, contrast]) => contrast < 4.5)).toEqual([]);
  }).toPass({ timeout: 15_000 });
}

test.beforeEach(({ page }) => page.addInitScript(recordLabels));

for (const [name, darken] of Object.entries(DARKENERS)) {
  for (const url of [
    "./",
    "./?service=redlock&scenario=clock-jump",
    "learn.html?step=fencing",
    "check.html?library=shedlock&lease=30&every=60&work=90",
    "v1/",
  ])
    test(`with ${name}, the diagram of ${url} is legible`, async ({ page }) => {
      await page.goto(url);
      const canvas = page.locator("#simulator:not(.waiting) canvas").first();
      await expect(canvas).toBeVisible();
      await darken(page);
      await expectLegible(page, canvas);
    });

  test(`with ${name}, a strip of the failure map is legible`, async ({ page }) => {
    await page.goto("learn.html?step=strip");
    await expect(page.locator(".map-strip span").first()).toBeVisible();
    await darken(page);
    await expectLegible(page, page.locator(".map-strip"));
  });

  test(`with ${name}, the element's diagram is legible before and after its app starts`, async ({ page, baseURL }) => {
    await saveData(page);
    await openHost(
      page,
      baseURL!,
      `<style>body { background: #fff }</style>${SCRIPT}<lock-simulator></lock-simulator>`,
    );
    const figure = new Figure(page);
    await figure.waitUntilReady();
    await darken(page);
    await expectLegible(page, figure.content.locator(".prerendered:visible svg"));
    await figure.activate();
    await expectLegible(page, figure.content.locator("canvas"));
  });
}

for (const colorScheme of ["light", "dark"] as const)
  test(`with auto dark mode on a ${colorScheme} system, the cards of a light page are legible`, async ({ page }) => {
    await page.emulateMedia({ colorScheme });
    await open(page, "theme=light");
    await DARKENERS["auto dark mode"](page);
    await page.getByRole("button", { name: "Show the state" }).click();
    await expectLegible(page, page.locator(".cards"));
  });

test("with auto dark mode, the knob of a switch has a contrast of 3 to 1, on and off", async ({ page }) => {
  for (const query of ["", "storage=fencing"]) {
    await open(page, query);
    await DARKENERS["auto dark mode"](page);
    // This part of the track has one half of the knob in either position.
    const track = { text: "", left: 0.25, top: 0.35, width: 0.5, height: 0.3 };
    await expect(async () => {
      const [{ low, high }] = await measure(page, await page.getByRole("switch").screenshot(), [track]);
      expect((high + 0.05) / (low + 0.05), query).toBeGreaterThanOrEqual(3);
    }).toPass({ timeout: 10_000 });
  }
});
