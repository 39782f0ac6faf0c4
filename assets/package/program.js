// Loads the program of a packed page.
import init, { handle_message, load_components } from "../lock-simulator.js";

/** A worker that gets its files from the packs. Where a page's policy forbids workers, it works in that page. */
class PackedWorker extends EventTarget {
  #worker;
  #hasStarted;

  constructor(script) {
    super();
    // The first thing that a worker does is to ask for the program.
    const started = new Promise((onmessage, onerror) => (this.#worker = Object.assign(new Worker(script), { onmessage, onerror })));
    this.#hasStarted = started.then(() => true, () => false);
    this.#worker?.addEventListener("message", ({ data, ports: [port] }) => (port ? sendFile(data, port) : this.#reply(data)));
    this.#worker?.addEventListener("error", async () => (await this.#hasStarted) && this.#fail());
  }

  async postMessage(message) {
    if (await this.#hasStarted) this.#worker.postMessage(message);
    else handle_message(message).then(this.#reply, this.#fail);
  }

  terminate() {
    this.#worker?.terminate();
  }

  #reply = (data) => this.dispatchEvent(new MessageEvent("message", { data }));
  #fail = () => this.dispatchEvent(new Event("error"));
}

/** Answers `fetch-in-worker.js`. */
async function sendFile(address, port) {
  port.postMessage(await fetch(address).then((it) => it.arrayBuffer(), () => null));
}

/** Resolves to the function that mounts the components. */
export async function load() {
  const [loaded, worker] = await Promise.all([init().then(load_components), fetch("worker.js").then((it) => it.text())]);
  const script = URL.createObjectURL(new Blob([worker], { type: "text/javascript" }));
  return () => loaded.mount(() => new PackedWorker(script));
}
