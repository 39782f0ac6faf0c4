import { cp, mkdtemp, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import sirv from "sirv";

/** The directory of the built site. */
export const DIST = `${process.env.LOCK_SIMULATOR_SITE ?? fileURLToPath(new URL("../../dist", import.meta.url))}/`;

/** A web server for the site, which tests can switch to another release. */
export class Host {
  private server?: Server;
  private releases: string[] = [];
  private serve = sirv(DIST, { dev: true });

  /** Starts serving the site and returns its URL. */
  async start(): Promise<string> {
    this.server = createServer((request, response) => {
      const missing = () => void response.writeHead(404).end("Not found");
      if (!request.url?.startsWith("/locks/")) return missing();
      request.url = request.url.slice("/locks".length);
      this.serve(request, response, missing);
    });
    await new Promise<void>((started) => this.server?.listen(0, "127.0.0.1", started));
    return `http://127.0.0.1:${(this.server.address() as AddressInfo).port}/locks/`;
  }

  /** Copies the site as a new release with the given title and a different `app-` folder name. */
  async createRelease(title: string): Promise<string> {
    const site = await mkdtemp(join(tmpdir(), "lock-simulator-release-"));
    this.releases.push(site);
    await cp(DIST, site, { recursive: true });
    const appFolder = (await readdir(site)).find((name) => name.startsWith("app-"))!;
    await rename(join(site, appFolder), join(site, "app-0123456789abcdef"));
    const page = join(site, "index.html");
    const html = await readFile(page, "utf8");
    await writeFile(
      page,
      html.replaceAll(appFolder, "app-0123456789abcdef").replace(/<title>[^<]*/, `<title>${title}`),
    );
    return site;
  }

  /** Replaces the served release with the one in `folder`. */
  publish(folder: string) {
    this.serve = sirv(folder, { dev: true });
  }

  /** Stops serving, and only then deletes the releases, because a worker may still be fetching from one. */
  async stop() {
    const { server } = this;
    const stopped = new Promise((stopped) => (server ? server.close(stopped) : stopped(undefined)));
    server?.closeAllConnections();
    await stopped;
    await Promise.all(this.releases.map((site) => rm(site, { recursive: true })));
  }
}
