// Says where the Markdown of an address is, and which files lie around it.

const RAW = "https://raw.githubusercontent.com";
const WEBSITE = `${RAW}/kubernetes/website/main/`;
const MARKDOWN = /\.(md|mdx|markdown)$/i;

/**
 * @typedef {object} Place
 * @property {string} address What a reader would open in a browser.
 * @property {string} owner What the reader confirms: a repository or a host.
 * @property {string} top The address of the repository's or the site's top folder.
 * @property {string[]} paths Where the text may be, from `top`.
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

/**
 * @param {string} repository
 * @param {string[]} rest The branch and the parts of the path.
 * @returns {Place}
 */
function onGitHub(repository, [branch = "HEAD", ...parts]) {
  const path = parts.map(decode).join("/");
  const names = ["README.md", "readme.md", "Readme.md", "index.md"];
  const inFolder = names.map((name) => (path ? `${path}/${name}` : name));
  const web = `https://github.com/${repository}/blob/${branch}/`;
  return {
    address: path ? web + parts.join("/") : `https://github.com/${repository}/tree/${branch}`,
    owner: `github.com/${repository}`,
    top: `${RAW}/${repository}/${branch}/`,
    paths: MARKDOWN.test(path) ? [path] : inFolder,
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
    paths: [`${path}.md`, `${path}/_index.md`, `${path}/index.md`],
    language,
  };
}

/**
 * Returns the place of an address, unless it is neither https nor of this site.
 * @param {string} address
 * @returns {Place | undefined}
 */
export function placeOf(address) {
  if (!URL.canParse(address)) return;
  const url = new URL(address);
  if (url.username || (url.protocol !== "https:" && url.origin !== location.origin)) return;
  const parts = url.pathname.split("/").filter(Boolean);
  const repository = parts.slice(0, 2).join("/").replace(/\.git$/, "");
  const host = url.host.replace(/^www\./, "");
  if (host === "github.com" && parts.length >= 2) return onGitHub(repository, parts.slice(3));
  if (url.origin === RAW && parts.length >= 4) {
    return onGitHub(repository, parts.slice(parts[2] === "refs" ? 4 : 2));
  }
  if (/^(kubernetes|k8s)\.io$/.test(host) && parts.slice(0, 2).includes("docs")) return onWebsite(parts);
  const paths = [parts.map(decode).join("/")];
  return { address: url.origin + url.pathname, owner: url.host, top: `${url.origin}/`, paths };
}

/**
 * Returns whether an address is another page of the same tutorial.
 * @param {URL} url
 * @param {Place} place
 */
export function isNextPage(url, place) {
  const isFolder = !/\.\w+$/.test(url.pathname);
  const isSource = place.web ? url.href.startsWith(`https://${place.owner}/`) && /\/(blob|tree)\//.test(url.href) : true;
  const isText = MARKDOWN.test(url.pathname) || (isFolder && Boolean(place.web ?? place.language));
  return isSource && isText && placeOf(url.href)?.owner === place.owner;
}
