// Says where the Markdown of an address is, and which files lie around it.

import { fileUrl } from "../embed/files.js";

const RAW = "https://raw.githubusercontent.com";
const WEBSITE = `${RAW}/kubernetes/website/main/`;
/** The files that the reader can show. */
const SHOWN = /\.(md|mdx|markdown|ya?ml)$|(^|\/)(index|structure|[^/]*pathway)\.json$/i;
/** The files that stand for their folder, in the order in which they are tried. */
const FOLDER_FILES = ["index.json", "structure.json", "README.md", "readme.md", "Readme.md", "index.md"];
const LOOPBACK = /^http:\/\/(localhost|127\.0\.0\.1)(:\d+)?$/;

/**
 * @typedef {object} Place
 * @property {string} address What a reader would open in a browser.
 * @property {string} owner What the reader confirms: a repository or a host.
 * @property {string} top The address of the repository's or the site's top folder.
 * @property {string[]} paths Where the text may be, from `top`.
 * @property {string} [folder] The folder whose files are listed if none of `paths` exists.
 * @property {string} [tree] The address of GitHub's listing of the files.
 * @property {string} [web] The start of the addresses of the repository's files on GitHub.
 * @property {string} [language] The language of a page of kubernetes.io.
 */

/** @param {string} part */
function decode(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

/** @param {string} path */
function filesOf(path) {
  return FOLDER_FILES.map((name) => (path ? `${path}/${name}` : name));
}

/**
 * @param {string} repository
 * @param {string[]} rest The branch and the parts of the path.
 * @returns {Place}
 */
function onGitHub(repository, [branch = "HEAD", ...parts]) {
  const path = parts.map(decode).join("/");
  const web = `https://github.com/${repository}/blob/${branch}/`;
  return {
    address: path ? web + parts.join("/") : `https://github.com/${repository}/tree/${branch}`,
    owner: `github.com/${repository}`,
    top: `${RAW}/${repository}/${branch}/`,
    paths: SHOWN.test(path) ? [path] : filesOf(path),
    folder: SHOWN.test(path) ? undefined : path,
    tree: `https://api.github.com/repos/${repository}/git/trees/${branch}?recursive=1`,
    web,
  };
}

/**
 * @param {string[]} parts
 * @returns {Place}
 */
function onWebsite(parts) {
  const language = parts[0] === "docs" ? "en" : parts[0];
  const path = `content/${language}/${parts.slice(parts.indexOf("docs")).join("/")}`;
  return {
    address: `https://kubernetes.io/${parts.join("/")}/`,
    owner: "kubernetes.io",
    top: WEBSITE,
    paths: [`${path}.md`, `${path}/_index.md`, `${path}/index.md`, `${path}.html`, `${path}/_index.html`],
    language,
  };
}

/**
 * Returns the place of an address, unless it is neither https nor of this site or of the reader's machine.
 * @param {string} address
 * @returns {Place | undefined}
 */
export function placeOf(address) {
  if (!URL.canParse(address)) return;
  const url = new URL(address);
  const isNear = url.origin === location.origin || LOOPBACK.test(url.origin);
  if (url.username || (url.protocol !== "https:" && !isNear)) return;
  const parts = url.pathname.split("/").filter(Boolean);
  const repository = parts.slice(0, 2).join("/").replace(/\.git$/, "");
  const host = url.host.replace(/^www\./, "");
  if (host === "github.com" && parts.length >= 2 && /^(tree|blob|raw)$/.test(parts[2] ?? "tree")) {
    return onGitHub(repository, parts.slice(parts[3] === "refs" ? 5 : 3));
  }
  if (url.origin === RAW && parts.length >= 4) {
    return onGitHub(repository, parts.slice(parts[2] === "refs" ? 4 : 2));
  }
  if (/^(kubernetes|k8s)\.io$/.test(host) && parts.slice(0, 2).includes("docs")) return onWebsite(parts);
  const path = parts.map(decode).join("/");
  const paths = url.pathname.endsWith("/") ? filesOf(path) : [path];
  return { address: url.origin + url.pathname, owner: url.host, top: `${url.origin}/`, paths };
}

/**
 * Returns whether an address is another page of the same tutorial.
 * @param {URL} url
 * @param {Place} place
 */
export function isNextPage(url, place) {
  const isFolder = place.web || place.language ? !/\.[a-z]\w*$/i.test(url.pathname) : url.pathname.endsWith("/");
  return (SHOWN.test(url.pathname) || isFolder) && placeOf(url.href)?.owner === place.owner;
}

/**
 * Returns where the images of the text at `path` are.
 * @param {string} path
 * @param {Place} [place]
 * @returns {import("./pictures.js").Images}
 */
export function imagesOf(path, place) {
  const base = place && (place.language ? place.address : fileUrl(path, place.top).href);
  const locate = (/** @type {string} */ source) => {
    const isFromTop = place?.web && /^\/[^/]/.test(source);
    const url = isFromTop ? URL.parse(`.${source}`, place.top) : URL.parse(source, base);
    if (!source || !url || !/^https?:$/.test(url.protocol)) return undefined;
    const other = placeOf(url.href);
    const isOwn = Boolean(place) && (other?.owner === place?.owner || url.host === place?.owner);
    // The page of an image on GitHub stands for the file.
    return { url: isOwn && other?.web ? fileUrl(other.folder ?? "", other.top).href : url.href, isOwn };
  };
  return { owner: place?.owner ?? "", isWebsite: Boolean(place?.language), locate };
}
