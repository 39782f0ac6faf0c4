// Starts the exercises where they are one file.
import init, { mount } from "../lock-simulator.js";
import { showFailure, start } from "../replay.js";

init().then(() => start(mount)).catch((error) => showFailure(error, ""));
