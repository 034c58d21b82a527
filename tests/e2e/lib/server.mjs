// A strict web server for the built page: `dist/`, or the directory that ORRERY_DIST names.
//
// It serves the page under a subpath and with the content security policy from docs/reference/site.md,
// so every test also checks that URLs are relative and that the page complies with the policy. By
// default it sends no cache headers, so the browser cannot reuse responses.

import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join, normalize, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";

const built = fileURLToPath(new URL("../../../dist", import.meta.url));
export const dist = resolve(process.env.ORRERY_DIST || built) + sep;

const types = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".txt": "text/plain; charset=utf-8",
  ".json": "application/json",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".wasm": "application/wasm",
};

/**
 * Serves the directory `files` under `basePath` until `close()`. With `compressed`, it sends the
 * Brotli-compressed copies, as a production server would, and with `gzip` it compresses each file
 * itself, as GitHub Pages does. `cacheable` adds a cache header, and a `connection` slows the
 * responses. The result has the page's `url` and `requests`, the path of every request so far. A
 * `plain` server sends neither the policy nor a CORS header.
 *
 * The service worker is an empty file unless `serviceWorker` is set, because only Playwright can
 * block one. After a change of the files, `refresh()` makes the server read them again.
 */
export async function startServer({
  files = dist,
  basePath = "/a/folder/",
  compressed = false,
  gzip = false,
  cacheable = false,
  plain = false,
  serviceWorker = false,
  connection = { send: (response, body) => response.end(body) },
} = {}) {
  const requests = [];
  const responses = new Map();
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url, "http://host");
    requests.push(pathname);
    if (cacheable) response.setHeader("cache-control", "max-age=600");
    if (!responses.has(pathname)) {
      responses.set(pathname, loadResponse(pathname, { files, basePath, compressed, gzip, plain, serviceWorker }));
    }
    responses.get(pathname).then(
      ([headers, body]) => connection.send(response.writeHead(200, headers), body),
      () => response.writeHead(404).end("not found"),
    );
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  return {
    url: `http://127.0.0.1:${server.address().port}${basePath}`,
    requests,
    refresh: () => responses.clear(),
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function loadResponse(path, { files, basePath, compressed, gzip, plain, serviceWorker }) {
  if (!path.startsWith(basePath)) throw new Error("outside the base path");
  const name = path.slice(basePath.length);
  const file = join(files, normalize(/(^|\/)$/.test(name) ? `${name}index.html` : name));
  if (!file.startsWith(files)) throw new Error("outside the page");
  const body = await readFile(file);
  const headers = { "content-type": types[extname(file)] ?? "application/octet-stream" };
  if (file.endsWith(`${sep}service-worker.js`) && !serviceWorker) return [headers, ""];
  if (plain) return [headers, body];
  // Requests from sandboxed frames and other sites are cross-origin.
  headers["access-control-allow-origin"] = "*";
  if (extname(file) === ".html") headers["content-security-policy"] = policyFor(String(body));
  if (compressed) return [{ ...headers, "content-encoding": "br" }, await readFile(`${file}.br`)];
  if (gzip) {
    const packed = gzipSync(body, { level: 1 });
    return [{ ...headers, "content-encoding": "gzip", "content-length": packed.length }, packed];
  }
  return [headers, body];
}

/** Returns the content security policy, including the hashes of the page's inline scripts. */
function policyFor(html) {
  const digests = [...html.matchAll(/<script(?![^>]*\ssrc=)[^>]*>(.*?)<\/script>/gs)].map(
    ([, script]) => `'sha256-${createHash("sha256").update(script).digest("base64")}'`,
  );
  return [
    "default-src 'self'",
    `script-src 'self' 'wasm-unsafe-eval' ${digests.join(" ")}`,
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "connect-src 'self' https:",
    "object-src 'none'",
    "base-uri 'self'",
  ].join("; ");
}
