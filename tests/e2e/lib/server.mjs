// A strict web server for the built page: `dist/`, or the directory that ORRERY_DIST names.
//
// It serves the page from a folder, not from the root, because addresses must be relative, and
// with the content security policy that docs/embedding.md names, so that every test also shows that
// the page keeps to it. It sends no cache headers, so the browser can reuse no response.

import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname, join, normalize, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

const built = fileURLToPath(new URL("../../../dist", import.meta.url));
const dist = resolve(process.env.ORRERY_DIST || built) + sep;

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
 * Serves the page in `files` below the path `folder` until `close()`; `url` is its address. When it is
 * `packed`, the brotli twins of the files go over the wire, as from a web server that people use.
 * `requests` lists the path of every request so far.
 */
export async function startServer({ files = dist, folder = "/a/folder/", packed = false } = {}) {
  const requests = [];
  const server = createServer((request, response) => {
    const { pathname } = new URL(request.url, "http://host");
    requests.push(pathname);
    answer(pathname, files, folder, packed).then(
      ([headers, body]) => response.writeHead(200, headers).end(body),
      () => response.writeHead(404).end("not found"),
    );
  });
  await new Promise((ready) => server.listen(0, "127.0.0.1", ready));
  return {
    url: `http://127.0.0.1:${server.address().port}${folder}`,
    requests,
    close() {
      server.close();
      server.closeAllConnections();
    },
  };
}

async function answer(path, files, folder, packed) {
  if (!path.startsWith(folder)) throw new Error("outside the folder");
  const name = path.slice(folder.length);
  const file = join(files, normalize(/(^|\/)$/.test(name) ? `${name}index.html` : name));
  if (!file.startsWith(files)) throw new Error("outside the page");
  const body = await readFile(file);
  const headers = { "content-type": types[extname(file)] ?? "application/octet-stream" };
  // Frames in a sandbox and other sites are strangers to the page's own address.
  headers["access-control-allow-origin"] = "*";
  if (extname(file) === ".html") headers["content-security-policy"] = policyFor(String(body));
  if (packed) return [{ ...headers, "content-encoding": "br" }, await readFile(`${file}.br`)];
  return [headers, body];
}

/** The policy, with the digests of the page's own inline scripts. */
function policyFor(html) {
  const digests = [...html.matchAll(/<script(?![^>]*\ssrc=)[^>]*>(.*?)<\/script>/gs)].map(
    ([, script]) => `'sha256-${createHash("sha256").update(script).digest("base64")}'`,
  );
  return [
    "default-src 'self'",
    `script-src 'self' 'wasm-unsafe-eval' ${digests.join(" ")}`,
    "style-src 'self' 'unsafe-inline'",
    "img-src 'self' data:",
    "object-src 'none'",
    "base-uri 'self'",
  ].join("; ");
}
