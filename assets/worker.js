// Runs slow computations off the main thread. Requests come from src/app/tasks/worker.rs.
import load, { handle_message } from "./lock-simulator.js";

const loaded = load();
self.onmessage = ({ data }) => loaded.then(() => handle_message(data)).then((reply) => postMessage(reply), reportError);
