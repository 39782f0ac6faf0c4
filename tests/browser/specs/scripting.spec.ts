// Controlling <lock-simulator> from the host page, and the element's download size.

import { gzipSync } from "node:zlib";
import { expect, type Page, type Response, test } from "@playwright/test";
import { eventNames, Figure, openHost, SCRIPT, saveData, serveFolder } from "../host";
import { DIST } from "../release";
import { collectErrors } from "../simulator";

async function show(page: Page, site: string, attributes = "") {
  await openHost(page, site, `${SCRIPT}<lock-simulator ${attributes}></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  return figure;
}
const set = (figure: Figure, name: string, value: string) =>
  figure.element.evaluate((it, [name, value]) => it.setAttribute(name, value), [name, value]);
const call = (figure: Figure, name: string, argument?: number) =>
  figure.element.evaluate((it: any, [name, argument]) => it.player[name!](argument), [name, argument]);

test("changing an attribute keeps the user's edits, and reset discards them", async ({ page, baseURL }) => {
  const errors = collectErrors(page);
  const figure = await show(page, baseURL!);
  const [duration, embed] = [
    figure.content.getByRole("textbox", { name: "Fault duration" }),
    figure.content.locator("[data-shown]"),
  ];
  await figure.activate();
  await duration.fill("9");
  await duration.press("Enter");
  await set(figure, "storage", "fencing");
  await expect(embed).toHaveAttribute("data-shown", "storage=fencing&pause=9");
  await call(figure, "reset");
  await expect(embed).toHaveAttribute("data-shown", "storage=fencing");
  await set(figure, "controls", "steps,tools");
  for (const name of ["Step log", "Faults", "Share"])
    await figure.content.getByRole("button", { name, exact: true }).click();
  await expect(figure.content.locator(".faults")).toBeVisible();
  await set(figure, "controls", "none");
  await set(figure, "pause", "3");
  await expect(figure.caption).toHaveText("Nothing is lost.");
  await expect(figure.content.locator(".toolbar, input, .move-handle")).toHaveCount(0);
  expect((await eventNames(page)).filter((name) => name === "ready")).toHaveLength(1);
  expect(errors).toEqual([]);
});

test("a figure switches from a run to an exercise, to another exercise, and back", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!);
  await figure.activate();
  for (const number of ["1", "5"]) {
    await set(figure, "exercise", number);
    await expect(figure.content.locator("#title")).toContainText(`${number}.`);
  }
  await expect(figure.caption).toHaveText("Not yet. B’s write is safe.");
  await figure.element.evaluate((it) => it.removeAttribute("exercise"));
  await expect(figure.caption).toHaveText("B’s write is lost.");
});

test("the player plays, pauses, steps and seeks, even right after an attribute change", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!);
  await figure.element.evaluate((it: any) => {
    it.setAttribute("pause", "9");
    it.player.seek(1);
  });
  await expect(figure.caption).toHaveText("Client A pauses for 9 s.");
  await call(figure, "reset");
  await call(figure, "step");
  await call(figure, "step");
  await expect(figure.caption).toContainText("Client A acquires the lock");
  await call(figure, "play");
  await call(figure, "play");
  await set(figure, "theme", "dark");
  await expect(figure.content.locator("[data-shown*=dark] .play")).toHaveAccessibleName("Pause");
  await call(figure, "pause");
  await expect(figure.content.locator("[data-playback=in-progress] .play")).toHaveAccessibleName("Play");
  await expect(call(figure, "seek", -1)).rejects.toThrow("Invalid value for seek(): -1. Expected 0 or more seconds.");
});

for (const run of ["", 'storage="fencing" clients="3"']) {
  test(`controls=none hides all editing controls in <lock-simulator ${run}>`, async ({ page, baseURL }) => {
    const figure = await show(page, baseURL!, `controls="none" ${run}`);
    const controls = figure.content.locator(":is(input, select, button:not(.play, .reason *, .marker-button)):visible");
    await expect(controls).toHaveCount(0);
    await figure.activate();
    await page.waitForLoadState("networkidle");
    await expect(controls).toHaveCount(0);
    expect(await eventNames(page)).toEqual(["ready", "change"]);
  });
}

test("unhandled keys are forwarded to the host page, except from text fields", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!, 'pause="9"');
  await page.evaluate(() => addEventListener("keydown", ({ key }) => (document.title += ` ${key}`)));
  await figure.content.getByRole("textbox").first().press("ArrowLeft");
  for (const key of ["ArrowRight", "Space", "ArrowRight", "ArrowLeft", "PageDown", "n"])
    await figure.content.locator(".play").press(key);
  await expect(page).toHaveTitle("A post about locks ArrowRight PageDown n");
  // Once the host page handles a key, it regains the focus.
  await page.evaluate(() => addEventListener("keydown", (event) => event.preventDefault()));
  await page.keyboard.press("PageDown");
  await expect(page).toHaveTitle(/n PageDown$/);
  await page.keyboard.press("ArrowLeft");
  await expect(page).toHaveTitle(/PageDown ArrowLeft$/);
});

test("the Fencing switch keeps Space, and forwards the keys that change slides", async ({ page, baseURL }) => {
  const figure = await show(page, baseURL!, 'pause="9" controls="storage"');
  await page.evaluate(() => addEventListener("keydown", ({ code }) => (document.title += ` ${code}`)));
  for (const key of ["Space", "ArrowRight", "ArrowLeft", "PageDown"])
    await figure.content.locator(".fencing input").press(key);
  await expect(page).toHaveTitle("A post about locks ArrowRight ArrowLeft PageDown");
});

test("an invalid attribute shows a notice and cannot inject a script", async ({ page, baseURL }) => {
  const payload = `"'></script><img src=x onerror=top.hacked=1>`;
  const figure = await show(page, baseURL!, 'theme="blue"');
  const notices = figure.content.locator("#simulator .notice");
  await expect(notices).toContainText("Invalid value for theme: blue.");
  for (const name of ["service", "query", "title", "height", "loading"]) await set(figure, name, payload);
  await expect(notices).toHaveCount(3);
  await expect(figure.element.getByRole("alert")).toHaveText(
    /Invalid value for height: .* Invalid value for loading: /,
  );
  for (const frame of page.frames()) await expect(frame.locator("img")).toHaveCount(0);
});

/** Shows one figure per run, served without caching, and returns the responses. */
async function showFigures(page: Page, site: string, runs: string[], policy = "", before = ""): Promise<Response[]> {
  const server = await serveFolder(page, DIST);
  const responses: Response[] = [];
  page.on("response", (it) => it.url().startsWith(server) && responses.push(it));
  await page.setViewportSize({ width: 700, height: 2600 });
  const figures = runs.map((run) => `<lock-simulator query="${run}"></lock-simulator>`).join("");
  await openHost(page, site, `<script src="${server}v1/embed.js"></script>${before}${figures}`, policy);
  for (const index of runs.keys()) await new Figure(page, `lock-simulator >> nth=${index}`).waitUntilReady();
  return responses;
}

for (const policy of ["", "sandbox allow-scripts"]) {
  test(`five figures that are not prerendered download the app once${policy && " in a sandbox"}`, async ({
    page,
    baseURL,
  }) => {
    const responses = await showFigures(
      page,
      baseURL!,
      [1, 2, 4, 5, 6].map((pause) => `pause=${pause}&controls=next`),
      policy,
    );
    const expected = [/embed\.js/, /core\.js/, /components\.js/, /split_advice\.js/].map((it) =>
      expect.stringMatching(it),
    );
    for (let nth = 0; nth < 5; nth++)
      await expect(new Figure(page, `lock-simulator >> nth=${nth}`).content.locator(".next-btn")).not.toContainText(
        "computing",
      );
    await expect.poll(() => responses.map((it) => it.url())).toEqual(expected);
  });
}

for (const reader of ["saves data", "has not scrolled to them"])
  test(`five prerendered figures download at most 60 kB if the reader ${reader}`, async ({ page, baseURL }) => {
    if (reader === "saves data") await saveData(page);
    const spacer = reader === "saves data" ? "" : '<div style="height: 2700px"></div>';
    const runs = [
      "controls=none",
      "storage=fencing&theme=dark",
      "service=redis&quiz=stored",
      "service=redlock",
      "service=redlock&scenario=clock-jump",
    ];
    const responses = await showFigures(page, baseURL!, runs, "", spacer);
    // A figure in view would start its download well within this time.
    await page.waitForTimeout(1000);
    const bodies = await Promise.all(responses.map((it) => it.body()));
    const size = bodies.reduce((sum, body) => sum + gzipSync(body).length, 0);
    console.log(`five prerendered figures: ${size} bytes`);
    expect(size).toBeLessThanOrEqual(60_000);
  });

test("the guide's examples are live and use the site's URL", async ({ page, baseURL }) => {
  await page.goto("embedding.html");
  await page.getByRole("heading", { name: "Control it from your page" }).click();
  await expect(page.locator("pre").first()).toContainText(`${baseURL}v1/embed.js`);
  await expect(page.locator("#result")).toHaveText("corrupted");
  await page.getByLabel("Fencing", { exact: true }).check();
  await expect(page.locator("#result")).toHaveText("protected");
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await expect(new Figure(page, "#scripted").content.locator("[data-playback=in-progress]")).toBeVisible();
});
