// Serves the built site at 127.0.0.1, below /locks/ as a static host does. At localhost, which
// browsers treat as another site, it serves pages that embed it.

import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import sirv from "sirv";

const base = "/locks";
const folder = (path) => fileURLToPath(new URL(path, import.meta.url));

// With `dev`, sirv reads a file anew at each request, so it notices a new build. The headers are
// those of public hosts: any page may load the files, which a module script needs, and
// browsers may keep them for a while.
const serveSite = sirv(folder("../../dist"), {
  dev: true,
  setHeaders: (response) => {
    response.setHeader("Access-Control-Allow-Origin", "*");
    response.setHeader("Cache-Control", "max-age=600");
  },
});

// Pages that embed the site contain the address from the guide, which is replaced here. For /page,
// a test sends the HTML along in the query.
function serveHost(request, response, missing) {
  const own = `http://127.0.0.1:${request.socket.localPort}${base}/`;
  const { pathname, searchParams } = new URL(request.url, own);
  const html = searchParams.get("html");
  if (pathname !== "/page" || html === null) return missing();
  const policy = searchParams.get("policy");
  if (policy) response.setHeader("Content-Security-Policy", policy.replaceAll("https://your.host/locks/", own));
  response.setHeader("Content-Type", "text/html;charset=utf-8");
  response.end(html.replaceAll("https://your.host/locks/", own));
}

/** A server on a port of this machine, or on any that is free. */
export function serve(port = 0) {
  // Links can have up to 64 KiB, which is more than Node accepts by default.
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
