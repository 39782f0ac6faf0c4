// The <lock-simulator> element, embedded in pages on other sites.

import { readFile, writeFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { expect, test } from "@playwright/test";
import { APP_PACK, eventNames, Figure, openHost, PACK, receivedEvents, SCRIPT } from "../host";
import { axeViolations, blockRequests, collectErrors } from "../simulator";

const RUN = 'service="redlock" scenario="clock-jump"';

test("the element renders a titled frame that fits its content", async ({ page, baseURL }) => {
  const errors = collectErrors(page);
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator ${RUN}></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.caption).toHaveText("A’s write is lost.");
  await expect(figure.frame).toHaveAttribute("title", "Distributed lock simulator: redlock, clock-jump");
  await expect(figure.link).toBeHidden();
  expect(errors).toEqual([]);
});

for (const { method, before = "", after = "" } of [
  { method: "before the element", before: SCRIPT },
  { method: "synchronously", before: SCRIPT.replace(" async", "") },
  { method: "after the element", after: SCRIPT },
  { method: "as a module", before: SCRIPT.replace("async", 'type="module"') },
  {
    method: "by another module",
    before: '<script type="module">import "https://your.host/locks/v1/embed.js";</script>',
  },
  { method: "twice, from two releases", before: SCRIPT, after: SCRIPT.replace("embed.js", "embed.js?another") },
]) {
  test(`the script works when loaded ${method}`, async ({ page, baseURL }) => {
    const errors = collectErrors(page);
    await openHost(page, baseURL!, `${before}<lock-simulator storage="fencing"></lock-simulator>${after}`);
    const figure = new Figure(page);
    await figure.waitUntilReady();
    await expect(figure.caption).toHaveText("B’s write is safe.");
    expect(errors).toEqual([]);
  });
}

test("the script works when added after page load, as in single-page apps", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, "<main></main>");
  await page.evaluate((url) => {
    const [script, element] = [document.createElement("script"), document.createElement("lock-simulator")];
    Object.assign(script, { src: url, async: true });
    document.querySelector("main")!.append(script, element);
  }, `${baseURL}v1/embed.js`);
  await new Figure(page).waitUntilReady();
});

test("every URL key works as an attribute, and global HTML attributes are ignored", async ({ page, baseURL }) => {
  const reference = await readFile(new URL("../../../docs/links.md", import.meta.url), "utf8");
  const table = reference.slice(reference.indexOf("<!-- keys -->"), reference.indexOf("<!-- end of keys -->"));
  const keys = [...table.matchAll(/^\| `([\w-]+)`/gm)].map((match) => match[1]);
  expect(keys).toContain("service");
  await openHost(page, baseURL!, SCRIPT);
  // The values need not be valid, because the test only inspects the generated link.
  const source = await page.evaluate(async (keys) => {
    await customElements.whenDefined("lock-simulator");
    const element = document.createElement("lock-simulator");
    // React and Vue would set a property with the same name instead of the attribute.
    if (keys.some((key) => key in element)) throw new Error("A URL key collides with a property of the element.");
    for (const key of keys) element.setAttribute(key, `some ${key}`);
    for (const name of ["id", "class", "style", "title", "lang", "dir", "slot", "part", "role", "tabindex"])
      element.setAttribute(name, "other");
    for (const name of ["data-x", "aria-label", "onclick", "itemprop", "width", "height", "x-on:click", "hidden"])
      element.setAttribute(name, "other");
    document.body.append(element);
    return element.shadowRoot!.querySelector("a")!.search;
  }, keys);
  const query = Object.fromEntries(new URLSearchParams(source));
  expect(query).toEqual(Object.fromEntries(keys.map((key) => [key, `some ${key}`])));
});

test("an attribute overrides the same key in the query attribute, and a boolean attribute needs no value", async ({
  page,
  baseURL,
}) => {
  await openHost(
    page,
    baseURL!,
    `${SCRIPT}<lock-simulator query="?service=redis&amp;pause=3" service="zookeeper" fence-reads></lock-simulator>`,
  );
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.content.locator("[data-shown]")).toHaveAttribute(
    "data-shown",
    "service=zookeeper&fence-reads=on&pause=3",
  );
});

test("changing attributes updates the run without adding history entries", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator scenario="normal"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.caption).toHaveText("Nothing is lost.");
  const before = await page.evaluate(() => history.length);
  await figure.element.evaluate((element) => {
    element.removeAttribute("scenario");
    element.setAttribute("service", "redis");
    element.setAttribute("service", "zookeeper");
    element.setAttribute("storage", "fencing");
    element.setAttribute("class", "wide");
  });
  await expect(figure.caption).toHaveText("B’s write is safe.");
  await figure.waitUntilSized();
  await expect(figure.frame).toHaveAttribute("title", "Distributed lock simulator: zookeeper, pause, storage fencing");
  await figure.element.evaluate((element) => element.setAttribute("title", "Another name"));
  await expect(figure.frame).toHaveAttribute("title", "Another name");
  await figure.activate();
  await figure.content.getByRole("textbox", { name: "Fault duration in seconds" }).fill("3");
  await figure.content.getByRole("textbox", { name: "Fault duration in seconds" }).press("Enter");
  await expect(figure.caption).toHaveText("Nothing is lost.");
  expect(await page.evaluate(() => history.length)).toBe(before);
});

test("the element can be removed and reinserted", async ({ page, baseURL }) => {
  const errors = collectErrors(page);
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one"></lock-simulator><main></main>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  const element = await figure.element.elementHandle();
  await element!.evaluate((element) => {
    element.remove();
    element.setAttribute("storage", "fencing");
  });
  await expect(figure.element).toHaveCount(0);
  await element!.evaluate((element) => document.querySelector("main")!.append(element));
  await figure.waitUntilReady();
  await expect(figure.caption).toHaveText("B’s write is safe.");
  await expect(figure.frame).toHaveCount(1);
  expect(await eventNames(page, "one")).toEqual(["ready", "change", "ready", "change"]);
  expect(errors).toEqual([]);
});

test("the prerendered figure and the app dispatch the same events", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" storage="fencing"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  const first = [
    ["one", "ready", {}],
    ["one", "change", { query: "storage=fencing", headline: "protected" }],
  ];
  expect(await receivedEvents(page)).toEqual(first);
  await figure.activate();
  expect(await receivedEvents(page)).toEqual(first);
  await figure.content.getByRole("textbox", { name: "Fault duration in seconds" }).fill("3");
  await figure.content.getByRole("textbox", { name: "Fault duration in seconds" }).press("Enter");
  const last = ["one", "change", { query: "storage=fencing&pause=3", headline: "safe" }];
  await expect.poll(async () => (await receivedEvents(page)).at(-1)).toEqual(last);
});

test("a quiz reports the answer before it reveals the outcome", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" quiz="stored"></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await figure.content.getByRole("button", { name: "B’s data" }).click();
  await expect(figure.caption).toHaveText("B’s write is lost.", { timeout: 20_000 });
  await figure.waitUntilSized();
  expect(await receivedEvents(page)).toEqual([
    ["one", "ready", {}],
    ["one", "change", { query: "quiz=stored", headline: null }],
    ["one", "answer", { query: "", question: "stored", answer: "B", right: "A", correct: false }],
    ["one", "change", { query: "", headline: "corrupted" }],
  ]);
});

test("an embedded exercise reports each result", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator id="one" exercise="1"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.caption).toContainText("Not yet.");
  await figure.content.getByRole("textbox", { name: "Duration in seconds", exact: true }).fill("8");
  await page.keyboard.press("Enter");
  const query = "exercise=1&scenario=custom&faults=pause:A:work~0.25:8";
  await expect
    .poll(() => receivedEvents(page))
    .toContainEqual(["one", "exercise", { exercise: 1, solved: true, query }]);
  await figure.waitUntilSized();
});

test("an image that clobbers document.currentScript cannot change where scripts load from", async ({
  page,
  baseURL,
}) => {
  await openHost(
    page,
    baseURL!,
    `<img name="currentScript" src="data:,"> ${SCRIPT}<lock-simulator pause="2"></lock-simulator>`,
  );
  await expect(new Figure(page).caption).toHaveText("Nothing is lost.");
});

test("messages from other windows are ignored", async ({ page, baseURL }) => {
  await openHost(
    page,
    baseURL!,
    `${SCRIPT}<lock-simulator id="one"></lock-simulator><iframe id="other" src="https://your.host/locks/v1/?pause=9"></iframe>`,
  );
  const figure = new Figure(page, "#one");
  await figure.waitUntilReady();
  const height = await figure.frame.evaluate((frame) => frame.clientHeight);
  const before = await receivedEvents(page);
  const post = () => {
    for (const target of [window, parent]) {
      target.postMessage({ type: "lock-simulator:height", height: 1234 }, "*");
      target.postMessage({ type: "lock-simulator:change", query: "forged", headline: "safe" }, "*");
    }
  };
  await page.evaluate(post);
  await page.frameLocator("#other").locator("html").evaluate(post);
  // Messages are delivered in order, so this one arrives after the forged ones.
  await page.evaluate(
    () =>
      new Promise((resolve) => {
        addEventListener("message", resolve, { once: true });
        postMessage("", "*");
      }),
  );
  expect(await figure.frame.evaluate((frame) => frame.clientHeight)).toBe(height);
  expect(await receivedEvents(page)).toEqual(before);
});

test("a non-numeric height is ignored, and others are clamped to between 100 and 20,000 px", async ({
  page,
  baseURL,
}) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  const height = () => figure.frame.evaluate((frame) => frame.clientHeight);
  const initialHeight = await height();
  const post = (height: unknown) =>
    figure.content
      .locator("html")
      .evaluate((_, height) => parent.postMessage({ type: "lock-simulator:height", height }, "*"), height);
  for (const invalid of [Number.NaN, Infinity, "500", null, { valueOf: 3 }]) await post(invalid);
  expect(await height()).toBe(initialHeight);
  await post(1e9);
  await expect.poll(height).toBe(20_000);
  await post(-5);
  await expect.poll(height).toBe(100);
});

for (const width of [700, 360]) {
  test(`no layout shift when a figure loads or starts in a ${width} px container`, { tag: "@layout" }, async ({
    page,
    baseURL,
  }) => {
    const unblock = await blockRequests(page, PACK);
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator style="width: ${width}px"></lock-simulator><p>After.</p>`);
    const figure = new Figure(page);
    const top = async () => (await page.getByText("After.").boundingBox())!.y;
    await expect(figure.status).toHaveText("Loading the simulator …");
    const before = await top();
    unblock();
    await figure.waitUntilReady();
    expect(await top()).toBe(before);
    await figure.activate();
    expect(await top()).toBe(before);
  });
}

test("a figure takes the host page's theme and background, including when they change", async ({ page, baseURL }) => {
  await page.emulateMedia({ colorScheme: "light" });
  const style = `<style>body { background: white; transition: background 0.2s } [data-theme=dark] body { background: #101418 }</style>`;
  await openHost(
    page,
    baseURL!,
    `${style}${SCRIPT}<lock-simulator id="one"></lock-simulator><lock-simulator id="two" theme="light"></lock-simulator>`,
  );
  const [one, two] = [new Figure(page, "#one"), new Figure(page, "#two")];
  await one.waitUntilReady();
  await two.waitUntilReady();
  const background = (figure: Figure) =>
    figure.content.locator("body").evaluate((body) => getComputedStyle(body).backgroundColor);
  const [light, dark] = ["rgb(255, 255, 255)", "rgb(16, 20, 24)"];
  expect(await background(one)).toBe(light);
  await one.activate();
  const pixels = () => one.content.locator("canvas").evaluate((canvas: HTMLCanvasElement) => canvas.toDataURL());
  const before = await pixels();
  await page.evaluate(() => (document.documentElement.dataset.theme = "dark"));
  await expect.poll(() => background(one)).toBe(dark);
  await expect.poll(pixels).not.toBe(before);
  const onBlack = await pixels();
  await page.evaluate(() => (document.body.style.background = "#333"));
  await expect.poll(() => background(one)).toBe("rgb(51, 51, 51)");
  await expect.poll(pixels).not.toBe(onBlack);
  // The figure's colors would be illegible on a medium gray.
  await page.evaluate(() => (document.body.style.background = "#666"));
  await expect.poll(() => background(one)).toBe("rgb(20, 22, 26)");
  expect(await background(two)).toBe(light);
});

for (const extra of [
  "",
  "; require-trusted-types-for 'script'",
  " 'unsafe-inline'",
  " 'unsafe-inline' 'wasm-unsafe-eval'",
]) {
  test(`figures work under a CSP that allows only this site's frames and script${extra}`, async ({ page, baseURL }) => {
    const policy = `default-src 'none'; frame-src https://your.host/locks/; script-src https://your.host/locks/v1/embed.js${extra}`;
    await openHost(page, baseURL!, `${SCRIPT}<lock-simulator service="zookeeper"></lock-simulator>`, policy);
    const figure = new Figure(page);
    await figure.waitUntilReady();
    await figure.element.evaluate((element) => element.setAttribute("pause", "2"));
    await expect(figure.caption).toHaveText("Nothing is lost.");
  });
}

test("figures start in a sandboxed page with an opaque origin", async ({ page, baseURL }) => {
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="2"></lock-simulator>`, "sandbox allow-scripts");
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await expect(figure.caption).toHaveText("Nothing is lost.");
  await figure.element.evaluate((element) => element.setAttribute("pause", "9"));
  await expect(figure.caption).toHaveText("B’s write is lost.");
});

test("figures work in a page opened from a file", async ({ page, baseURL }, testInfo) => {
  const file = testInfo.outputPath("post.html");
  await writeFile(
    file,
    `<!doctype html>${SCRIPT}<lock-simulator></lock-simulator>`.replace("https://your.host/locks/", baseURL!),
  );
  await page.goto(pathToFileURL(file).href);
  await new Figure(page).waitUntilReady();
});

test("an inlined embed.js reports that it must be loaded by URL", async ({ page, baseURL }) => {
  const script = await (await page.request.get("v1/embed.js")).text();
  await openHost(page, baseURL!, "");
  const pageError = page.waitForEvent("pageerror");
  await page.addScriptTag({ content: script });
  expect((await pageError).message).toContain("embed.js must be loaded by URL");
});

test("the element shows its fallback content if the script fails to load", async ({ page, baseURL }) => {
  await page.route("**/embed.js", (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator><a href="#run">A link to the run</a></lock-simulator>`);
  await expect(page.getByRole("link", { name: "A link to the run" })).toBeVisible();
});

test("a figure that fails to load shows its name and a link, and retries when an attribute changes", async ({
  page,
  baseURL,
}) => {
  await page.route(PACK, (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator storage="fencing"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.status).toHaveText("The simulator could not be loaded here.");
  await expect(figure.frame).toBeHidden();
  await expect(figure.link).toHaveAttribute("href", `${baseURL}?storage=fencing`);
  expect(await axeViolations(page, "lock-simulator")).toEqual([]);
  await page.unroute(PACK);
  await figure.element.evaluate((element) => element.setAttribute("pause", "2"));
  await figure.waitUntilReady();
  expect(await eventNames(page)).toEqual(["failure", "ready", "change"]);
});

test("a figure does not show a stale run if the app fails to load", async ({ page, baseURL }) => {
  await page.route(APP_PACK, (route) => route.abort());
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator></lock-simulator>`);
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await figure.element.evaluate((element) => element.setAttribute("pause", "2"));
  await expect(figure.content.getByText("The simulator did not start.")).toBeVisible();
  await expect(figure.content.locator(".diagram, .cap")).toHaveCount(0);
});

test("offscreen prerendered and eager figures are printable, and lazy figures load on scroll", async ({
  page,
  baseURL,
}) => {
  const figures = ['id="prerendered"', 'id="eager" pause="2" loading="eager"', 'id="lazy" pause="4"'].map(
    (it) => `<lock-simulator ${it}></lock-simulator>`,
  );
  await openHost(page, baseURL!, `${SCRIPT}<div style="height: 9000px"></div>${figures.join("")}`);
  const [prerendered, eager, lazy] = ["#prerendered", "#eager", "#lazy"].map((id) => new Figure(page, id));
  await prerendered.waitUntilReady();
  await eager.waitUntilReady();
  await page.emulateMedia({ media: "print" });
  for (const shown of [
    prerendered.content.locator(".prerendered:visible svg"),
    eager.content.locator("canvas"),
    lazy.link,
  ])
    await expect(shown).toBeVisible();
  await page.emulateMedia({ media: "screen" });
  await lazy.element.scrollIntoViewIfNeeded();
  await lazy.waitUntilReady();
});

test("an unloaded figure prints only as tall as its name and link", async ({ page, baseURL }) => {
  await page.route(PACK, () => {});
  await openHost(page, baseURL!, `${SCRIPT}<lock-simulator pause="2" height="900"></lock-simulator>`);
  const figure = new Figure(page);
  await expect(figure.status).toBeVisible();
  expect(await figure.element.evaluate((element) => element.clientHeight)).toBe(900);
  await page.emulateMedia({ media: "print" });
  await expect(figure.status).toBeHidden();
  await expect(figure.link).toBeVisible();
  expect(await figure.element.evaluate((element) => element.clientHeight)).toBeLessThan(120);
});
