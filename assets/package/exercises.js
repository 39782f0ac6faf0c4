// The entry point for the standalone exercises file.
import { load } from "./program.js";
import { showFailure, start } from "../replay.js";

load().then(start).catch((error) => showFailure(error, ""));
