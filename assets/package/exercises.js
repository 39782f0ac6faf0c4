// Starts the exercises where they are one file.
import { load } from "./program.js";
import { showFailure, start } from "../replay.js";

load().then(start).catch((error) => showFailure(error, ""));
