// Replaces `fetch` in a packed page and serves files from the packs.
import { PACKS } from "build:packs";
import { cached } from "./cached.js";
import { APP_PACKS, packName } from "./pack-name.mjs";
import { loadScript } from "./packs.js";

const saved = JSON.parse(document.getElementById("packs")?.textContent ?? "null");

const requestFromElement = (name) =>
  new Promise((resolve) => {
    const type = "lock-simulator:pack";
    addEventListener(
      "message",
      ({ source, data }) => source === parent && data?.type === type && data.name === name && resolve(data.pack),
    );
    parent.postMessage({ type, name }, "*");
  });

function load(name) {
  if (saved) return saved[name];
  // Packs contain code, so only a frame created by the custom element accepts them from its host page.
  return "element" in document.documentElement.dataset ? requestFromElement(name) : loadScript(name, location.href);
}

const unpack = cached(async (name) => {
  const pack = await load(name);
  if (!pack) throw new Error(`The pack ${name} could not be loaded.`);
  const gzip = Uint8Array.fromBase64?.(pack.gzip) ?? Uint8Array.from(atob(pack.gzip), (char) => char.charCodeAt(0));
  const stream = new Response(gzip).body.pipeThrough(new DecompressionStream("gzip"));
  return { bytes: await new Response(stream).arrayBuffer(), ranges: pack.ranges };
});

/** Downloads the app without starting it. The core comes first, because another figure may wait for it. */
export async function downloadApp() {
  for (const name of APP_PACKS) await unpack(name);
}

export async function fetch(url) {
  const file = `${url}`.split("/").at(-1);
  const name = packName(file);
  const pack = PACKS.includes(name) && (await unpack(name));
  const range = pack ? pack.ranges[file] : undefined;
  if (!range) return new Response(null, { status: 404 });
  return new Response(pack.bytes.slice(...range), {
    headers: file.endsWith(".wasm") ? { "Content-Type": "application/wasm" } : {},
  });
}
