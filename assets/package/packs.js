// A pack is a script with compressed files in it. Unlike `fetch`, a script needs no CORS header, and
// every bundler can import it.
import { FOLDER, PACKS } from "build:packs";

/** Remembers what `load` resolves to for each name. After a failure, the next call tries again. */
export function cached(load) {
  const results = new Map();
  return (name) => {
    if (!results.has(name)) results.set(name, load(name));
    results.get(name).catch(() => results.delete(name));
    return results.get(name);
  };
}

/** Loads a pack with a script tag. `base` is an address beside the folder of packs. */
export async function loadScript(name, base) {
  if (!PACKS.includes(name)) throw new Error(`There is no pack ${name}.`);
  const script = Object.assign(document.createElement("script"), { src: new URL(`${FOLDER}/${name}.js`, base) });
  const loaded = new Promise((onload, onerror) => document.head.append(Object.assign(script, { onload, onerror })));
  await loaded.finally(() => script.remove());
  return globalThis.lockSimulatorPacks[name];
}
