// The entry point for bundlers, which emit each pack as a separate chunk.
import { SITE_URL } from "build:figure";
import IMPORTS from "build:imports";
import { define } from "./element.js";

define(async (name) => {
  await IMPORTS[name]();
  return globalThis.lockSimulatorPacks[name];
}, SITE_URL);
