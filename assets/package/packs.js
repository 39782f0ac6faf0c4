// A pack is a script that contains compressed files. Unlike `fetch`, a script needs no CORS header, and
// every bundler can import it.
import { FOLDER, PACKS } from "build:packs";

/** Loads a pack with a script tag. The pack directory is resolved relative to `base`. */
export async function loadScript(name, base) {
  if (!PACKS.includes(name)) throw new Error(`Unknown pack: ${name}.`);
  const script = Object.assign(document.createElement("script"), { src: new URL(`${FOLDER}/${name}.js`, base) });
  const loaded = new Promise((onload, onerror) => document.head.append(Object.assign(script, { onload, onerror })));
  await loaded.finally(() => script.remove());
  return globalThis.lockSimulatorPacks[name];
}
