// Works out what can take seconds, so that the page never waits for it. src/app/tasks/worker.rs talks to it.
import load, { work } from "./lock-simulator.js";

const loaded = load();
onmessage = ({ data }) => loaded.then(() => work(data)).then((reply) => postMessage(reply), reportError);
