// Packs the figure: for an iframe, for the element, as one file, and for npm.
//
//   node xtask/pack.mjs [SITE STILLS PACKAGE]
//
// SITE is a folder that Trunk has built, STILLS has the static figures, and PACKAGE gets the files
// for npm. Without arguments this is a hook of Trunk, and needs only the site.

import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { build, transformSync } from "esbuild";

const [site = process.env.TRUNK_STAGING_DIR, stills, npm] = process.argv.slice(2);
const { SITE_ADDRESS = "", NPM_PACKAGE, GITHUB_REPOSITORY } = process.env;

const source = (path) => fileURLToPath(new URL(`../${path}`, import.meta.url));
const text = (path) => readFileSync(path, "utf8");
const list = (folder) => readdirSync(folder).sort().map((name) => join(folder, name));
const sha256 = (content, encoding) => createHash("sha256").update(content).digest(encoding);
const constants = (values) => Object.entries(values).map(([name, value]) => `export const ${name} = ${JSON.stringify(value)};`).join("");

function write(folder, files) {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
}

/** Compresses files into packs. A usual run has its own, and so has a chunk that loads on demand. */
function pack(files) {
  const groups = {};
  for (const [name, bytes] of files) (groups[/^split_(?!page|common)|\.html$/.test(name) ? name.split(".")[0] : "program"] ??= []).push([name, bytes]);
  return Object.fromEntries(Object.entries(groups).map(([name, group]) => {
    let end = 0;
    const ranges = Object.fromEntries(group.map(([file, bytes]) => [file, [end, (end += bytes.length)]]));
    return [name, { ranges, gzip: gzipSync(Buffer.concat(group.map(([, bytes]) => bytes)), { level: 9 }).toString("base64") }];
  }));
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
  const usual = { bundle: true, minify: true, target: "es2022", write: false, logLevel: "error", loader: { ".css": "text" } };
  const { outputFiles } = await build({ entryPoints: [source(entry)], plugins: [{ name: "build", setup }], ...usual, ...options });
  return outputFiles[0].text;
}

/** A script that gets its files from another `fetch`. The program makes addresses for them, of which only the names count. */
const withFetch = (entry, fetch) => bundle(entry, { inject: [source(fetch)], define: { "import.meta.url": '"pack:/"' } });

const named = (file) => [basename(file), readFileSync(file)];
const program = pack([
  // No figure opens the check.
  ...list(site).filter((file) => /(?<!split_check)\.wasm$/.test(file)).map(named),
  named(join(site, "page.css")),
  ["worker.js", Buffer.from(await withFetch("assets/worker.js", "assets/package/fetch-in-worker.js"))],
]);
const packs = { ...program, ...pack(stills ? list(stills).map(named) : []) };
const PACKS = Object.keys(packs);
// So no cache mixes the script of one release with the program of another.
const FOLDER = `packs-${sha256(JSON.stringify(packs), "hex").slice(0, 16)}`;

generated["build:packs"] = constants({ PACKS, FOLDER });
generated["build:imports"] = `export default {${PACKS.map((name) => `"${name}": () => import("./${FOLDER}/${name}.js")`)}};`;

/** A page with its styles and its script in it. With `saved` packs, it may load nothing at all. */
async function inline(html, entry, saved) {
  const script = await withFetch(entry, "assets/package/fetch.js");
  const scripts = `${saved ? "" : "'self' "}'wasm-unsafe-eval' 'sha256-${sha256(script, "base64")}'`;
  const policy = `default-src 'none'; script-src ${scripts}; worker-src blob:; style-src 'unsafe-inline'; img-src data:; form-action 'none'`;
  const style = (file) => transformSync(text(join(site, basename(file))), { loader: "css", minify: true }).code;
  const data = saved ? `<script type="application/json" id="packs">${JSON.stringify(saved)}</script>` : "";
  return html
    .replace("<meta ", `<meta http-equiv="Content-Security-Policy" content="${policy}"><meta `)
    .replace(/<link rel="stylesheet" href="(.*?)">/g, (_, file) => `<style>${style(file)}</style>`)
    .replace(/<script .*?<\/script>/, "")
    .replace("</body>", () => `${data}<script>${script}</script></body>`);
}

const figure = (saved) => inline(text(source("assets/v1/index.html")), "assets/v1/figure.js", saved);
const FIGURE = await figure();
generated["build:figure"] = constants({ FIGURE, ADDRESS: SITE_ADDRESS });

const element = { "embed.js": await bundle("assets/package/embed.js") };
for (const name of PACKS)
  element[`${FOLDER}/${name}.js`] = `(globalThis.lockSimulatorPacks ??= {})["${name}"] = ${JSON.stringify(packs[name])};\n`;

rmSync(join(site, "v1"), { recursive: true });
write(join(site, "v1"), { ...element, "index.html": FIGURE, "single.html": await figure(program) });

// The file is far from the site. Without the site's address, it can have no links to other pages.
const withLinks = (html) => (SITE_ADDRESS ? html.replace(/<a href="(\.\/)?/g, `<a href="${SITE_ADDRESS}`) : "");
const exercises = text(source("assets/generated/exercises.html"))
  .replace("icon.svg", "data:,")
  .replace(/<nav .*?<\/nav>|<footer .*?<\/footer>/gs, withLinks);
write(site, { "lock-exercises.html": await inline(exercises, "assets/package/exercises.js", program) });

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
  const copied = ["assets/package/index.d.ts", "assets/package/react.d.ts", "assets/generated/keys.d.ts", "LICENSE-APACHE", "LICENSE-MIT"];
  write(npm, {
    ...element,
    ...Object.fromEntries(copied.map((file) => [basename(file), text(source(file))])),
    "README.md": text(source("assets/package/README.md")).replaceAll('"lock-simulator', `"${name}`),
    "index.js": await bundle("assets/package/index.js", { format: "esm" }),
    "package.json": JSON.stringify(manifest, null, 2),
  });
}
