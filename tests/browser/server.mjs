// Serves the built site on 127.0.0.1 under /locks/, like a static host. On localhost, which
// browsers treat as a different site, it serves host pages that embed the simulator.

import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import sirv from "sirv";

const base = "/locks";
const folder = (path) => fileURLToPath(new URL(path, import.meta.url));

// With `dev`, sirv rereads files on every request, so it picks up a new build. The headers match
// those of public hosts: CORS is open, which module scripts require, and responses are cacheable.
const serveSite = sirv(process.env.LOCK_SIMULATOR_SITE ?? folder("../../dist"), {
  dev: true,
  setHeaders: (response) => {
    response.setHeader("Access-Control-Allow-Origin", "*");
    response.setHeader("Cache-Control", "max-age=600");
  },
});

// Serves /page, whose HTML the test passes in the query string. The guide's placeholder URL is
// replaced with the site's real URL.
function serveHost(request, response, missing) {
  const siteUrl = `http://127.0.0.1:${request.socket.localPort}${base}/`;
  const { pathname, searchParams } = new URL(request.url, siteUrl);
  const html = searchParams.get("html");
  if (pathname !== "/page" || html === null) return missing();
  const policy = searchParams.get("policy");
  if (policy) response.setHeader("Content-Security-Policy", policy.replaceAll("https://your.host/locks/", siteUrl));
  response.setHeader("Content-Type", "text/html;charset=utf-8");
  response.end(html.replaceAll("https://your.host/locks/", siteUrl));
}

/** Starts a server on the given local port, or on any free port. */
export function serve(port = 0) {
  // URLs can be up to 64 KiB long, which exceeds Node's default limit.
  const server = createServer({ maxHeaderSize: 256 * 1024 }, (request, response) => {
    const missing = () => response.writeHead(404).end("Not found");
    if (request.headers.host?.startsWith("localhost:")) return serveHost(request, response, missing);
    if (!request.url.startsWith(`${base}/`)) return missing();
    request.url = request.url.slice(base.length);
    serveSite(request, response, missing);
  });
  return server.listen(port, "127.0.0.1");
}

if (process.argv[1] === fileURLToPath(import.meta.url)) serve(Number(process.argv[2]));
