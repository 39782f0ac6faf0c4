// The entry for bundlers. They make a chunk of each pack.
import { ADDRESS } from "build:figure";
import IMPORTS from "build:imports";
import { define } from "./element.js";

define(async (name) => {
  await IMPORTS[name]();
  return globalThis.lockSimulatorPacks[name];
}, ADDRESS);
