// Works out what can take seconds, so that the page never waits for it. src/app/tasks/worker.rs talks to it.
import load, { handle_message } from "./lock-simulator.js";

const loaded = load();
onmessage = ({ data }) => loaded.then(() => handle_message(data)).then((reply) => postMessage(reply), reportError);
