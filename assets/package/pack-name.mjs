/** The packs without which the app cannot start. The first is enough for a preview. */
export const APP_PACKS = ["core", "components"];

/** Returns the pack that a file belongs to. Each prerendered run and each lazy chunk has its own. */
export function packName(file) {
  if (/^split_(?!page|common|figure)|\.html$/.test(file)) return file.split(".")[0];
  return file.endsWith("_bg.wasm") ? "core" : "components";
}
