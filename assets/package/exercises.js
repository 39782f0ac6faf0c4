// The entry point for the standalone exercises file.

import { showFailure, start } from "../replay.js";
import { load } from "./program.js";

load()
  .then(start)
  .catch((error) => showFailure(error, ""));
