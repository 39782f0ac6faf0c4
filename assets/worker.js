// Works out the answers of the check, so that the page never waits for one. src/app/check/worker.rs starts it.
import load, { work } from "./lock-simulator.js";

const loaded = load();
onmessage = ({ data }) => loaded.then(() => work(data)).then((reply) => postMessage(reply), reportError);
