// The npm package, installed from its tarball.

import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "@playwright/test";
import { build } from "esbuild";
import { Figure, openHost, serveFolder, unpackPackage } from "../host";
import { collectErrors } from "../simulator";

test("a single cross-origin script tag shows a figure and loads only scripts", async ({ page, baseURL }, {
  outputDir,
}) => {
  const cdn = await serveFolder(page, unpackPackage(outputDir));
  const errors = collectErrors(page);
  const unexpected: string[] = [];
  page.on(
    "request",
    (it) =>
      it.url().includes("/page?") ||
      (it.url().startsWith(cdn) && it.resourceType() === "script") ||
      unexpected.push(it.url()),
  );
  await openHost(
    page,
    baseURL!,
    `<script src="${cdn}embed.js" async></script><lock-simulator storage="fencing"></lock-simulator>`,
  );
  const figure = new Figure(page);
  await figure.waitUntilReady();
  await figure.activate();
  await expect(figure.caption).toHaveText("B’s write is safe.");
  expect([...errors, ...unexpected]).toEqual([]);
});

test("the package works with a bundler", async ({ page }, { outputDir }) => {
  unpackPackage(outputDir);
  const stdin = { contents: 'import "lock-simulator";', resolveDir: outputDir };
  await build({ stdin, bundle: true, splitting: true, format: "esm", outdir: join(outputDir, "site") });
  writeFileSync(
    join(outputDir, "site/index.html"),
    '<script type="module" src="stdin.js"></script><lock-simulator pause="3"></lock-simulator>',
  );
  await page.goto(await serveFolder(page, join(outputDir, "site")));
  await expect(new Figure(page).caption).toHaveText("Nothing is lost.");
});

test("the package can be imported on a server, and is private unless NPM_PACKAGE is set", ({}, { outputDir }) => {
  const manifest = JSON.parse(readFileSync(join(unpackPackage(outputDir), "package.json"), "utf8"));
  expect(manifest.private).toBe(!process.env.NPM_PACKAGE);
  execFileSync(process.execPath, ["--input-type=module", "--eval", 'import "lock-simulator";'], { cwd: outputDir });
});

test("the type declarations cover the attributes, the player and the events", ({}, { outputDir }) => {
  unpackPackage(outputDir);
  writeFileSync(
    join(outputDir, "post.tsx"),
    `
    import "lock-simulator";
    import type {} from "lock-simulator/react";
    <lock-simulator service="redis" pause={3} fence-reads abort loading="eager" ref={(it) => it?.player.seek(2)} />;
    // @ts-expect-error
    <lock-simulator service="paxos" />;
    document.querySelector("lock-simulator")?.player.play();
    document.addEventListener("lock-simulator:answer", ({ detail }) => detail.correct);
  `,
  );
  const options = "--noEmit --strict --jsx react-jsx --module preserve --target es2022 --types react post.tsx".split(
    " ",
  );
  const tsc = createRequire(import.meta.url)
    .resolve("typescript/package.json")
    .replace("package.json", "bin/tsc");
  expect(spawnSync(process.execPath, [tsc, ...options], { cwd: outputDir, encoding: "utf8" })).toMatchObject({
    stdout: "",
    status: 0,
  });
});
