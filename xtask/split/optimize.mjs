// Optimizes WebAssembly modules for size, like `wasm-opt -Oz`. Because wasm-opt takes seconds to
// start, this script handles many modules in one process.
//
//   node xtask/split/optimize.mjs INPUT OUTPUT [INPUT OUTPUT …]

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import binaryen from "binaryen";
import { functionBodies, nameSection, orderBySimilarity } from "./order.mjs";

// The WebAssembly features that the Rust compiler enables by default.
const { BulkMemory, BulkMemoryOpt, MutableGlobals, NontrappingFPToInt, ReferenceTypes, SignExt } = binaryen.Features;
const FEATURES = BulkMemory | BulkMemoryOpt | MutableGlobals | NontrappingFPToInt | ReferenceTypes | SignExt;

binaryen.setOptimizeLevel(2);
binaryen.setShrinkLevel(2);
// The first kilobyte is the far end of the stack, so small offsets can be folded into loads and stores.
binaryen.setLowMemoryUnused(true);
for (const files = process.argv.slice(2); files.length;) {
  const [input, output] = files.splice(0, 2);
  const module = binaryen.readBinary(readFileSync(input), FEATURES);
  module.optimize();
  // A second pass finds what the inlining of the first has exposed.
  module.optimize();
  // The order below falls back on this one, in which instances of a generic function are neighbors.
  module.runPasses(["reorder-functions-by-name"]);
  module.runPasses(["strip-producers", "strip-target-features"]);
  const optimized = module.emitBinary();
  const bodies = functionBodies(optimized);
  const names = nameSection(orderBySimilarity(bodies), module.getNumFunctions() - bodies.length);
  module.dispose();

  // The functions that wasm-bindgen adds can return several values.
  const ordered = binaryen.readBinary(Buffer.concat([optimized, names]), FEATURES | binaryen.Features.Multivalue);
  ordered.runPasses(["reorder-functions-by-name", "strip-target-features"]);
  if (!ordered.validate()) throw new Error(`ordering the functions of ${input} has made it invalid`);
  // Write and then rename, so that an interrupted build leaves no partial output.
  writeFileSync(`${output}.${process.pid}`, ordered.emitBinary());
  renameSync(`${output}.${process.pid}`, output);
  ordered.dispose();
}
