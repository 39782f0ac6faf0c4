// Loads the app in a packed page.
import init, { handle_message, load_components, preview } from "../lock-simulator.js";

/** A worker that loads its files from the packs. Falls back to the main thread if the CSP blocks workers. */
class PackedWorker extends EventTarget {
  #worker;
  #hasStarted;

  constructor(script) {
    super();
    // A worker's first message requests the WebAssembly module, which shows that it has started.
    const started = new Promise(
      (onmessage, onerror) => (this.#worker = Object.assign(new Worker(script), { onmessage, onerror })),
    );
    this.#hasStarted = started.then(
      () => true,
      () => false,
    );
    this.#worker?.addEventListener("message", ({ data, ports: [port] }) =>
      port ? sendFile(data, port) : this.#reply(data),
    );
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

/** Serves a file request from `fetch-in-worker.js`. */
async function sendFile(url, port) {
  port.postMessage(
    await fetch(url).then(
      (it) => it.arrayBuffer(),
      () => null,
    ),
  );
}

/**
 * Resolves to the function that mounts the components. While they are downloading, `onCore` receives
 * the function that paints a preview.
 */
export async function load(onCore) {
  // The core gets all the bandwidth first.
  const core = await fetch("lock-simulator_bg.wasm");
  const [worker, loaded] = await Promise.all([
    fetch("worker.js").then((response) => response.text()),
    init({ module_or_path: core }).then(() => {
      onCore?.(preview);
      return load_components();
    }),
  ]);
  const script = URL.createObjectURL(new Blob([worker], { type: "text/javascript" }));
  return () => loaded.mount(() => new PackedWorker(script));
}
