import { cp, mkdtemp, readdir, readFile, rename, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import sirv from "sirv";

/** The directory of the built site. */
export const DIST = fileURLToPath(new URL("../../dist/", import.meta.url));

/** A web server for the site, which tests can switch to another release. */
export class Host {
  private server?: Server;
  private serve = sirv(DIST, { dev: true });

  /** Starts serving the site and returns its URL. */
  async start(): Promise<string> {
    this.server = createServer((request, response) => {
      const missing = () => response.writeHead(404).end("Not found");
      if (!request.url?.startsWith("/locks/")) return void missing();
      request.url = request.url.slice("/locks".length);
      this.serve(request, response, missing);
    });
    await new Promise<void>((started) => this.server?.listen(0, "127.0.0.1", started));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/locks/`;
  }

  /** Replaces the served release with the one in `folder`. */
  publish(folder: string) {
    this.serve = sirv(folder, { dev: true });
  }

  async stop() {
    const { server } = this;
    const stopped = new Promise((stopped) => (server ? server.close(stopped) : stopped(undefined)));
    server?.closeAllConnections();
    await stopped;
  }
}

/** Copies the site as a new release with the given title and a different `app-` folder name. */
export async function createRelease(title: string): Promise<string> {
  const site = await mkdtemp(join(tmpdir(), "lock-simulator-release-"));
  await cp(DIST, site, { recursive: true });
  const appFolder = (await readdir(site)).find((name) => name.startsWith("app-"))!;
  await rename(join(site, appFolder), join(site, "app-0123456789abcdef"));
  const page = join(site, "index.html");
  const html = await readFile(page, "utf8");
  await writeFile(page, html.replaceAll(appFolder, "app-0123456789abcdef").replace(/<title>[^<]*/, `<title>${title}`));
  return site;
}
