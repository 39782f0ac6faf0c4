// Smoke tests for each feature of the page in Firefox and WebKit, using WebDriver.
//
// Run `node --test engines.mjs` with geckodriver and WebKitWebDriver on the PATH. Set
// ENGINES=firefox to test only one engine. WebKit needs a display, which xvfb-run can provide.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { after, before, describe, test } from "node:test";
import { fileURLToPath } from "node:url";
import { Builder, By, Key, until } from "selenium-webdriver";
import { cardDefects } from "./cards.mjs";
import { serve } from "./server.mjs";

/** Returns the path of Debian's WebKit test browser, which depends on the CPU architecture. */
function miniBrowser() {
  const paths = readdirSync("/usr/lib").map((folder) => `/usr/lib/${folder}/webkit2gtk-4.1/MiniBrowser`);
  return paths.find(existsSync);
}

/** Both browsers use the bundled wide font instead of system fonts. */
const FONTCONFIG_FILE = fileURLToPath(new URL("fonts/wide.conf", import.meta.url));

/** Firefox's sandbox must be told about that font's folder, or every character is drawn as a box. */
const FONT_FOLDER = fileURLToPath(new URL("node_modules/dejavu-fonts-ttf/", import.meta.url));

const engines = {
  firefox: {
    driver: "geckodriver",
    capabilities: () => ({
      browserName: "firefox",
      "moz:firefoxOptions": {
        args: ["-headless"],
        prefs: { "ui.prefersReducedMotion": 0, "security.sandbox.content.read_path_whitelist": FONT_FOLDER },
      },
    }),
  },
  webkit: {
    driver: "WebKitWebDriver",
    // WebKitGTK 2.50 on x86-64 traps or crashes in about one load of a hundred if it compiles WebAssembly
    // on another thread while the page runs.
    env: { JSC_useConcurrentJIT: "false" },
    capabilities: () => ({
      browserName: "MiniBrowser",
      "webkitgtk:browserOptions": {
        binary: miniBrowser(),
        args: ["--automation"],
      },
    }),
  },
};

const site = serve();
await once(site, "listening");
const siteUrl = `http://127.0.0.1:${site.address().port}/locks/`;
after(() => site.close());

let port = 4_450;
for (const name of (process.env.ENGINES ?? "firefox,webkit").split(",")) {
  describe(name, () => {
    const { driver, capabilities, env } = engines[name];
    const server = spawn(driver, [`--port=${++port}`], {
      stdio: "ignore",
      env: { ...process.env, ...env, FONTCONFIG_FILE },
    });
    const url = `http://127.0.0.1:${port}`;
    let page;

    before(async () => {
      while (!(await fetch(`${url}/status`).catch(() => false)))
        await new Promise((resolve) => setTimeout(resolve, 100));
      page = await new Builder().usingServer(url).withCapabilities(capabilities()).build();
      await page.manage().window().setRect({ width: 1_200, height: 900 });
    });
    after(async () => {
      try {
        await page?.quit();
      } finally {
        server.kill();
      }
    });

    const find = (selector) => page.wait(until.elementLocated(By.css(selector)), 20_000);
    const expectText = async (selector, text) => {
      // Query and read in a single script, because the page may replace the element at any time.
      const hasText = (selector, text) =>
        document.querySelector(selector)?.innerText.replaceAll("\u00a0", " ").includes(text);
      const seen = () => page.executeScript(hasText, selector, text);
      await page.wait(seen, 20_000, `${selector} does not contain “${text}”`);
    };
    const open = async (query = "") => {
      await page.get(siteUrl + query);
      await page.actions().move({ x: 5, y: 5 }).move({ x: 9, y: 9 }).perform();
      await find("#simulator:not(.waiting) .diagram canvas");
    };
    /** Returns whether the canvas shows A's bar in the expected color. */
    const isDrawn = () =>
      page.executeScript(() => {
        const canvas = document.querySelector(".diagram canvas");
        const pixel = canvas.getContext("2d").getImageData(canvas.width * 0.3, canvas.height * 0.04, 1, 1).data;
        return pixel[0] === 20 && pixel[1] === 96 && pixel[2] === 184;
      });

    test("draws the default run", async () => {
      await open();
      await expectText(".cap", "B’s write is lost.");
      assert.ok(await isDrawn());
      const [narrow, wide] = await page.executeScript(() =>
        ["i", "m"].map((letter) => document.createElement("canvas").getContext("2d").measureText(letter).width),
      );
      assert.ok(narrow < wide, "the font has loaded");
    });

    test("plays, pauses, steps by keyboard and skips to the end", async () => {
      await open();
      await (await find(".play")).click();
      await expectText(".cap", "Client A acquires the lock with a lease of");
      await (await find(".play")).click();
      await (await find(".play")).sendKeys(Key.ARROW_RIGHT);
      await expectText(".cap", "Client A reads the empty file");
      await (await find(".next-btn.primary")).click();
      await expectText(".cap", "Client A pauses");
      await (await find(".alternative")).click();
      await expectText(".cap", "B’s write is lost.");
    });

    test("opens the state view by keyboard, and its cards fit and stay in place", async () => {
      await open("?clients=3&storage=fencing");
      // The cards load without a press, even where there are no idle callbacks.
      await find(".state-view style");
      await (await find("[data-id=state]")).sendKeys(Key.ENTER);
      await expectText(".storage-card", "33 is below 35");
      assert.deepEqual(await page.executeScript(cardDefects), []);
      await (await find(".play")).sendKeys(Key.ARROW_RIGHT);
      await expectText(".meter", "A holds the lock");
    });

    test("the reader pauses and resumes A, and Back cancels another pause", async () => {
      await open("?pause=9");
      await (await find(".next-btn")).click();
      await expectText(".cap", "cannot renew");
      await (await find(".next-btn")).click();
      await expectText(".alternative", "Skip to the end");
      await (await find(".alternative")).click();
      await page.navigate().back();
      await expectText(".next-btn", "Pause A yourself");
      await (await find(".next-btn")).click();
      await expectText(".next-btn", "Resume A");
      await page.navigate().back();
      await expectText(".cap", "B’s write is lost.");
      assert.match(await page.getCurrentUrl(), /pause=9$/);
    });

    test("the reader crashes A, and takes that back", async () => {
      await open("?scenario=custom&work=3");
      await (await find(".cards .machine[data-id='Client A']")).click();
      await (await find(".selection .action:nth-child(2)")).click();
      await expectText("[data-id=opposite]", "Restart A");
      await (await find("[data-id=undo]")).click();
      await expectText(".cap", "Tap a machine");
    });

    test("the next button prevents the lost update", async () => {
      await open("?pause=9");
      await expectText(".alternative", "Protect B’s write");
      await (await find(".alternative")).click();
      await expectText(".alternative", "Skip to the end");
      await (await find(".alternative")).sendKeys(Key.ENTER);
      await expectText(".cap", "B’s write is safe.");
      await page.navigate().back();
      await expectText(".cap", "B’s write is lost.");
    });

    test("opens a chapter by name, and uses its switch", async () => {
      await open("learn.html");
      await (await find("[data-id=contents]")).click();
      await (await find("#contents a[href='?step=fencing']")).click();
      await expectText("#title", "Fencing tokens");
      await (await find(".step-control input")).click();
      await expectText("[data-id=forward]", "Skip");
      await (await find("[data-id=forward]")).sendKeys(Key.ENTER);
      await expectText(".cap", "B’s write is safe.");
    });

    async function useTool(name) {
      await (await find("[data-id=Tools]")).click();
      await (await find(`[data-id='${name}']`)).click();
    }

    test("enters and leaves the client view", async () => {
      await open();
      await useTool("Client view");
      await expectText(".cap", "To A, everything looks fine.");
      await (await find(".chip")).click();
      await expectText(".cap", "B’s write is lost.");
    });

    test("the checker gets its result from a worker", async () => {
      await open();
      await (await find("header a[href='check.html']")).click();
      await (await find("#paste")).sendKeys("redis.lock('a', timeout=30)");
      await (await find("#field-work")).sendKeys("40");
      await expectText("#answer h2", "Your lock expires 10 s before your work is done.");
    });

    test("the sentence's inline controls change the run", async () => {
      await open();
      const service = await find("select[aria-label='Lock service']");
      await service.findElement(By.css("option[value=redis]")).click();
      const duration = await find("input[aria-label='Fault duration in seconds']");
      await duration.sendKeys(Key.chord(Key.CONTROL, "a"));
      await duration.sendKeys("2,5", Key.ENTER);
      await expectText(".cap", "Nothing is lost.");
      assert.match(await page.getCurrentUrl(), /\?service=redis&pause=2\.5$/);
    });

    test("a menu in the sentence is as wide as its selected option", async () => {
      const width = async (query) => {
        await open(query);
        return (await (await find("select[aria-label='Lock service']")).getRect()).width;
      };
      const [short, long] = [await width("?service=etcd"), await width("?service=zookeeper")];
      assert.ok(short < long - 40, `${short} px and ${long} px`);
    });

    test("a field in the sentence is as wide as its value", async () => {
      await open("?pause=3661");
      const field = await find("input[aria-label='Fault duration in seconds']");
      assert.ok(await page.executeScript((field) => field.scrollWidth <= field.clientWidth, field));
    });

    test("a diagram handle moves by keyboard and by pointer", async () => {
      await open();
      const handle = await find("[aria-label='Duration of the fault']");
      await handle.sendKeys(Key.ARROW_LEFT);
      await page.wait(async () => (await handle.getAttribute("aria-valuenow")) === "7.75", 5_000);
      await page.actions().move({ origin: handle }).press().move({ origin: handle, x: -480, y: 0 }).release().perform();
      await expectText(".cap", "Nothing is lost.");
    });

    test("clicking a step seeks to it and keeps the diagram in view", async () => {
      await open("?service=redlock&scenario=clock-jump");
      await expectText(".log", "The clock on redis 3 jumps forward by 6 s.");
      const step = await page.findElement(By.xpath("//ol[@class='log']//button[contains(., 'Storage accepts A')]"));
      // WebDriver's own scrolling does not account for the sticky diagram.
      await page.executeScript((step) => step.scrollIntoView({ block: "end" }), step);
      await page.actions().move({ origin: step }).click().perform();
      await expectText(".log [aria-current=step]", "Storage accepts A");
      assert.ok(
        await page.executeScript(() => document.querySelector(".diagram").getBoundingClientRect().bottom > 300),
      );
      await page.actions().sendKeys(Key.HOME).perform();
      await page.wait(() => page.executeScript(() => window.scrollY === 0), 5_000, "the page does not scroll back");
      // This diagram is tall, so its caption may be below the first screen.
      await (await find(".alternative")).sendKeys(Key.ENTER);
      await expectText(".cap", "A’s write is lost.");
    });

    test("a point on the failure map opens its run", async () => {
      await open("?storage=fencing&work=2&map=on");
      await find(".map-strip i.band-lost");
      await (await find("[aria-label='Pause after the read']")).sendKeys(Key.HOME, Key.PAGE_UP);
      await expectText(".cap", "A’s write is lost.");
    });

    test("opens and closes a comparison", async () => {
      await open("?pause=9");
      await useTool("Compare");
      await expectText(".cap", "The runs end differently.");
      await page.actions().sendKeys(Key.ESCAPE).perform();
      await page.wait(async () => !(await page.getCurrentUrl()).includes("compare"), 5_000);
    });

    test("adds a fault, edits it and undoes the edit", async () => {
      await open("?scenario=normal");
      await useTool("Faults");
      await (await find(".panel .btn")).click();
      await expectText(".cap", "B’s write is lost.");
      const duration = await find("input[aria-label='Duration in seconds']");
      await duration.sendKeys(Key.chord(Key.CONTROL, "a"));
      await duration.sendKeys("3", Key.ENTER);
      await expectText(".cap", "Nothing is lost.");
      await (await find("[data-id=Tools]")).click();
      await (await page.findElement(By.xpath("//button[.='Undo']"))).click();
      await expectText(".cap", "B’s write is lost.");
    });

    test("a standalone figure plays from disk without network requests", async () => {
      await open("?pause=3&clients=3");
      // WebDriver has no access to downloads.
      await page.executeScript(() => {
        URL.createObjectURL = (file) => file.text().then((text) => (document.body.dataset.saved = text));
        HTMLAnchorElement.prototype.click = () => {};
      });
      for (const name of ["Share", "HTML"])
        await (await page.wait(until.elementLocated(By.xpath(`//button[.='${name}']`)), 20_000)).click();
      const file = new URL(`test-results/${name}.html`, import.meta.url);
      mkdirSync(new URL(".", file), { recursive: true });
      writeFileSync(file, await page.wait(() => page.executeScript(() => document.body.dataset.saved), 20_000));
      await page.get(file.href);
      await expectText(".cap", "Nothing is lost.");
      await expectText(".sentence", "There are 3 clients.");
      await (await find("#simulator:not(.waiting) .play")).click();
      await expectText(".cap", "Client A acquires the lock");
      const loaded = await page.executeScript(() => performance.getEntriesByType("resource").map(({ name }) => name));
      assert.deepEqual(loaded, []);
    });

    const solveWithPause = async (seconds) => {
      const duration = await find("input[aria-label='Duration in seconds']");
      // WebKit lets a frame from another origin take the focus only after a press.
      await duration.click();
      await duration.sendKeys(Key.chord(Key.CONTROL, "a"));
      await duration.sendKeys(seconds, Key.ENTER);
      await expectText(".cap", "Solved.");
    };

    test("a solution is saved, on the site and in the offline file", async () => {
      const offline = new URL("../../dist/lock-exercises.html", import.meta.url).href;
      for (const address of [`${siteUrl}exercises.html`, offline]) {
        await page.get(address);
        await solveWithPause("8");
        await page.get(address);
        await expectText("#title", "Beat the check");
        await expectText(".submission summary", "1 of 13 solved");
        await page.executeScript(() => localStorage.clear());
      }
    });

    test("a sandboxed frame lists a solution, and says that it cannot save it", async () => {
      const html = `<iframe src="${siteUrl}lock-exercises.html" sandbox="allow-scripts" width="900" height="700"></iframe>`;
      await page.get(`http://localhost:${site.address().port}/page?${new URLSearchParams({ html })}`);
      await page.switchTo().frame(0);
      await solveWithPause("8");
      await expectText(".submission summary", "1 of 13 solved");
      await expectText(".notice.saving", "does not let this page save");
    });

    test("an element on another site shows its run and obeys the player API", async () => {
      const html = `<script type="module" src="${siteUrl}v1/embed.js"></script><lock-simulator></lock-simulator>`;
      await page.get(`http://localhost:${site.address().port}/page?${new URLSearchParams({ html })}`);
      const readCaption = () =>
        document
          .querySelector("lock-simulator")
          .shadowRoot?.querySelector("iframe")
          .contentDocument.querySelector(".cap")?.textContent;
      const expectCaption = (text) =>
        page.wait(async () => (await page.executeScript(readCaption))?.includes(text), 20_000, text);
      await expectCaption("B’s write is lost.");
      await page.executeScript(() => document.querySelector("lock-simulator").player.seek(1));
      await expectCaption("Client A pauses");
    });

    test("no page scrolls sideways at 320 px or at 200 % zoom, light or dark", async () => {
      // A window cannot be that narrow, but a frame can.
      for (const path of ["./", "learn.html", "exercises.html", "check.html", "embedding.html"])
        for (const [width, height, theme] of [
          [320, 640, "dark"],
          [640, 360, "light"],
        ]) {
          const html = `<iframe src="${siteUrl}${path}?theme=${theme}" width="${width}" height="${height}"></iframe>`;
          await page.get(`http://localhost:${site.address().port}/page?${new URLSearchParams({ html })}`);
          await page.switchTo().frame(0);
          await find("#simulator:not(.waiting) :is(canvas, textarea)");
          const overflow = () => document.documentElement.scrollWidth - document.documentElement.clientWidth;
          assert.equal(await page.executeScript(overflow), 0, `${path} at ${width} px`);
        }
    });

    test("an invalid URL parameter shows a notice, and the others still apply", async () => {
      await open("?lease=0&pause=3");
      await expectText(".notice:not(.failure)", "lease");
      await expectText(".cap", "Nothing is lost.");
    });
  });
}
