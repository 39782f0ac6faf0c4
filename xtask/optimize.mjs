// Makes WebAssembly modules smaller, as `wasm-opt -Oz` does. That program takes seconds to start, so
// this does many in one go.
//
//   node xtask/optimize.mjs INPUT OUTPUT [INPUT OUTPUT …]

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import binaryen from "binaryen";

// The extensions of WebAssembly that the compiler uses by default.
const { BulkMemory, BulkMemoryOpt, MutableGlobals, NontrappingFPToInt, ReferenceTypes, SignExt } = binaryen.Features;
const FEATURES = BulkMemory | BulkMemoryOpt | MutableGlobals | NontrappingFPToInt | ReferenceTypes | SignExt;

binaryen.setOptimizeLevel(2);
binaryen.setShrinkLevel(2);
for (const files = process.argv.slice(2); files.length; ) {
  const [input, output] = files.splice(0, 2);
  const module = binaryen.readBinary(readFileSync(input), FEATURES);
  module.optimize();
  // A build that is interrupted must leave no half of a result.
  writeFileSync(`${output}.${process.pid}`, module.emitBinary());
  renameSync(`${output}.${process.pid}`, output);
  module.dispose();
}
