// Bundles the figure for iframes, for the custom element, as a standalone file, and for npm.
//
//   node xtask/pack.mjs [SITE PRERENDERED PACKAGE]
//
// SITE is Trunk's output directory, PRERENDERED contains the prerendered figures, and PACKAGE
// receives the npm package. Without arguments, this runs as a Trunk hook and only updates the site.

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build, transformSync } from "esbuild";
import { packName } from "../assets/package/pack-name.mjs";

// On Windows, Trunk passes a verbatim path such as \\?\C:\site, which esbuild cannot resolve.
const staging = process.env.TRUNK_STAGING_DIR?.replace(/^\\\\\?\\UNC\\/, "\\\\").replace(/^\\\\\?\\/, "");
const [site = staging, prerendered, npm] = process.argv.slice(2);
const { SITE_ADDRESS = "", NPM_PACKAGE, GITHUB_REPOSITORY } = process.env;

const source = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const text = (path) => readFileSync(path, "utf8");
const list = (folder) =>
  readdirSync(folder)
    .sort()
    .map((name) => join(folder, name));
const sha256 = (content, encoding) => createHash("sha256").update(content).digest(encoding);
const constants = (values) =>
  Object.entries(values)
    .map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`)
    .join("");

const OLDEST_BROWSERS = text(source("xtask/oldest-browsers.txt")).trim().split(",");

function write(folder, files) {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
}

/** Compresses files into packs. */
function pack(files) {
  const groups = {};
  for (const [name, bytes] of files) {
    const group = packName(name);
    groups[group] ??= [];
    groups[group].push([name, bytes]);
  }
  return Object.fromEntries(
    Object.entries(groups).map(([name, group]) => {
      let end = 0;
      const ranges = {};
      for (const [file, bytes] of group) {
        ranges[file] = [end, end + bytes.length];
        end += bytes.length;
      }
      return [
        name,
        { ranges, gzip: gzipSync(Buffer.concat(group.map(([, bytes]) => bytes)), { level: 9 }).toString("base64") },
      ];
    }),
  );
}

/** The modules that scripts import as `build:…`. */
const generated = {};

async function bundle(entry, options) {
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /^build:/ }, ({ path }) => ({ path, namespace: "build" }));
    onResolve({ filter: /./, namespace: "build" }, () => ({ external: true }));
    onResolve({ filter: /\/lock-simulator\.js$/ }, () => ({ path: resolve(site, "lock-simulator.js") }));
    onLoad({ filter: /./, namespace: "build" }, ({ path }) => ({ contents: generated[path] }));
  };
  const defaults = {
    bundle: true,
    minify: true,
    target: OLDEST_BROWSERS,
    write: false,
    logLevel: "error",
    loader: { ".css": "text" },
  };
  const { outputFiles } = await build({
    entryPoints: [source(entry)],
    plugins: [{ name: "build", setup }],
    ...defaults,
    ...options,
  });
  return outputFiles[0].text;
}

/** Bundles a script with a replacement for `fetch`, which uses only the file name of each URL. */
const withFetch = (entry, fetch) =>
  bundle(entry, { inject: [source(fetch)], define: { "import.meta.url": '"pack:/"' } });

const style = (file) =>
  transformSync(text(join(site, basename(file))), { loader: "css", minify: true, target: OLDEST_BROWSERS }).code;
const named = (file) => [basename(file), readFileSync(file)];
const appPacks = pack([
  // Figures never open the checker or the lesson, so their chunks are excluded.
  ...list(site)
    .filter((file) => /(?<!split_(check|lesson))\.wasm$/.test(file))
    .map(named),
  ["figure-tools.css", Buffer.from(style("figure-tools.css"))],
  ["worker.js", Buffer.from(await withFetch("assets/worker.js", "assets/package/fetch-in-worker.js"))],
]);
const packs = { ...appPacks, ...pack(prerendered ? list(prerendered).map(named) : []) };
const PACKS = Object.keys(packs);
// The content hash prevents caches from mixing scripts and WebAssembly from different releases.
const FOLDER = `packs-${sha256(JSON.stringify(packs), "hex").slice(0, 16)}`;

generated["build:packs"] = constants({ PACKS, FOLDER });
generated["build:imports"] =
  `export default {${PACKS.map((name) => `"${name}": () => import("./${FOLDER}/${name}.js")`)}};`;

const NOTICES = "assets/generated/third-party-notices.txt";

/**
 * Inlines a page's styles and script. With `saved` packs, the page is self-contained, has the
 * third-party notices in a comment, and its CSP blocks all requests.
 */
async function inline(html, entry, saved) {
  const script = await withFetch(entry, "assets/package/fetch.js");
  const scripts = `${saved ? "" : "'self' "}'wasm-unsafe-eval' 'sha256-${sha256(script, "base64")}'`;
  const policy = `default-src 'none'; script-src ${scripts}; worker-src blob:; style-src 'unsafe-inline'; img-src data:; form-action 'none'`;
  const data = saved ? `<script type="application/json" id="packs">${JSON.stringify(saved)}</script>` : "";
  const notices = saved ? `\n<!--\n${text(source(NOTICES))}-->\n` : "";
  return html
    .replace("<meta ", `<meta http-equiv="Content-Security-Policy" content="${policy}"><meta `)
    .replace(/<link rel="stylesheet" href="(.*?)">/g, (_, file) => `<style>${style(file)}</style>`)
    .replace(/<link rel="(module)?preload".*?>/g, "")
    .replace(/<script .*?<\/script>/, "")
    .replace("</body>", () => `${data}<script>${script}</script>${notices}</body>`);
}

const figure = (saved) => inline(text(source("assets/v1/index.html")), "assets/v1/figure.js", saved);
const FIGURE = await figure();
generated["build:figure"] = constants({ FIGURE, SITE_URL: SITE_ADDRESS });

const element = { "embed.js": await bundle("assets/package/embed.js") };
for (const name of PACKS)
  element[`${FOLDER}/${name}.js`] =
    `(globalThis.lockSimulatorPacks ??= {})["${name}"] = ${JSON.stringify(packs[name])};\n`;

rmSync(join(site, "v1"), { recursive: true });
write(join(site, "v1"), { ...element, "index.html": FIGURE, "single.html": await figure(appPacks) });

// A standalone file needs absolute links, so the navigation is dropped if the site URL is unknown.
const withLinks = (html) => (SITE_ADDRESS ? html.replace(/<a href="(\.\/)?/g, `<a href="${SITE_ADDRESS}`) : "");
const exercises = text(source("assets/generated/exercises.html"))
  .replace("icon.svg", "data:,")
  .replace(/<nav .*?<\/nav>|<footer .*?<\/footer>/gs, withLinks);
write(site, { "lock-exercises.html": await inline(exercises, "assets/package/exercises.js", appPacks) });

if (npm) {
  const name = NPM_PACKAGE || "lock-simulator";
  const manifest = {
    name,
    version: /^version = "(.*)"/m.exec(text(source("Cargo.toml")))[1],
    // npm refuses to publish it until the owner has chosen a name.
    private: !NPM_PACKAGE,
    homepage: SITE_ADDRESS || undefined,
    repository: GITHUB_REPOSITORY && { type: "git", url: `git+https://github.com/${GITHUB_REPOSITORY}.git` },
    ...JSON.parse(text(source("assets/package/manifest.json"))),
  };
  const copied = [
    "assets/package/index.d.ts",
    "assets/package/react.d.ts",
    "assets/generated/keys.d.ts",
    NOTICES,
    "LICENSE-APACHE",
    "LICENSE-MIT",
  ];
  write(npm, {
    ...element,
    ...Object.fromEntries(copied.map((file) => [basename(file), text(source(file))])),
    "README.md": text(source("assets/package/README.md")).replaceAll('"lock-simulator', `"${name}`),
    "index.js": await bundle("assets/package/index.js", { format: "esm" }),
    "package.json": JSON.stringify(manifest, null, 2),
  });
}
