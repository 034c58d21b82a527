// The HTML of a page of the manual.

import { deflateRawSync } from "node:zlib";
import { movedFrom } from "./addresses.js";
import { escapeHtml, htmlToken, languageOf, render } from "./markdown.js";
import { textsIn } from "./texts.js";

/** @import { Group, Page, Token } from "./pages.js" */

/**
 * @param {string} name
 * @param {string} lang
 */
export const urlIn = (name, lang) => (lang === "ko" ? `${name}.ko.html` : `${name}.html`);

/** @param {{ lang: string, title: string, head: string, tools: string, body: string }} parts */
function frame({ lang, title, head, tools, body }) {
  const texts = textsIn(lang);
  return `<!doctype html>
<html lang="${lang}">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)} · Orrery</title>
<link rel="icon" href="../icon.svg">
<link rel="stylesheet" href="manual.css">
<script src="theme.js"></script>
${head}
</head>
<body>
<div class="site">
<header class="top">
<a class="top__skip" href="#Text">${texts.skip}</a>
<a class="top__home" href="${urlIn("index", lang)}">
<img src="../icon.svg" alt="" width="24" height="24">Orrery</a>
${tools}
<button type="button" class="top__theme" aria-label="${texts.theme}"></button>
</header>
<div class="columns">${body}</div>
</div>
</body>
</html>
`;
}

/**
 * Returns what follows a code block: a link that opens a script, or the embed that an iframe shows.
 * @param {Token} block
 * @param {string} lang
 */
function liveExample(block, lang) {
  const texts = textsIn(lang);
  if (languageOf(block) === "case") {
    // A stream that does not refer to the format's dictionary is a valid link too.
    const url = `../index.html#s1.${deflateRawSync(block.content).toString("base64url")}`;
    return `<p class="open-script"><a href="${url}">${texts.openScript}</a></p>`;
  }
  const path = /^<iframe src="(?:https:\/\/)?HOST\/(embed\/[^"…]*)"/.exec(block.content)?.[1];
  if (!path) return "";
  return `<iframe class="live" src="../${path}" title="${texts.cluster}" loading="lazy"
allow="clipboard-write"></iframe>`;
}

/**
 * Replaces the poster of each figure, which is all that a Markdown file can show, by the figure.
 * @param {string} html
 * @param {string} lang
 */
function withLiveFigures(html, lang) {
  const poster = /<p><img src="[^"]*figures\/([\w-]+)(?:\.ko)?\.svg" alt="([^"]*)"[^>]*><\/p>/g;
  return html.replace(
    poster,
    `<iframe class="live" src="../embed/?figure=$1&amp;lang=${lang}" title="$2" loading="lazy"></iframe>`,
  );
}

/** @param {string} url */
function redirectScript(url) {
  const moved = movedFrom(url);
  if (moved.length === 0) return "";
  return `<script src="redirect.js" data-moved="${escapeHtml(JSON.stringify(moved))}"></script>`;
}

/** @param {Page} page */
function article({ tokens, lang, sections, url }) {
  const parts = tokens.flatMap((token) =>
    token.type === "fence" ? [token, htmlToken(liveExample(token, lang))] : [token],
  );
  const headings = sections.filter(({ tag }) => tag === "h2");
  if (headings.length > 5 && url !== urlIn("index", lang)) {
    const items = headings.map((it) => `<li><a href="#${it.id}">${escapeHtml(it.title)}</a></li>`);
    const summary = `<summary>${textsIn(lang).onThisPage}</summary>`;
    const outline = `<details class="outline">${summary}<ul>${items.join("")}</ul></details>`;
    parts.splice(parts.findIndex((it) => it.type === "heading_close") + 1, 0, htmlToken(outline));
  }
  return withLiveFigures(render(parts), lang);
}

/**
 * Renders the groups. Only the first and the page's own are open, so that the page's link is in view.
 * @param {Group[]} groups
 * @param {string} current
 */
function navigation(groups, current) {
  const sections = groups.map((group) => {
    const links = group.links.map(({ url, title }) => {
      const state = url === current ? ' aria-current="page"' : "";
      return `<a href="${url}"${state}>${escapeHtml(title)}</a>`;
    });
    const isOpen = group === groups[0] || group.links.some(({ url }) => url === current);
    const summary = `<summary>${escapeHtml(group.title)}</summary>`;
    return `<details${isOpen ? " open" : ""}>${summary}${links.join("")}</details>`;
  });
  return sections.join("\n");
}

/**
 * @param {Page} page
 * @param {{ pages: Page[], groups: Group[], isRunnable: boolean }} site
 */
export function manualPage(page, { pages, groups, isRunnable }) {
  const { lang } = page;
  const texts = textsIn(lang);
  const other = lang === "ko" ? "en" : "ko";
  const translation = urlIn(page.url.split(".")[0], other);
  const otherUrl = pages.some((it) => it.url === translation) ? translation : urlIn("index", other);
  const tutorial = isRunnable ? '<script defer src="../embed/tutorial.js"></script>' : "";
  return frame({
    lang,
    title: page.sections[0].title,
    head: `${redirectScript(page.url)}
<script type="module" src="search-box.js"></script>
<script type="module" src="host.js"></script>${tutorial}`,
    tools: `<form class="search" role="search">
<input type="search" aria-label="${texts.search}" placeholder="${texts.search}" autocomplete="off">
<div class="search__results" tabindex="-1" hidden><p role="status"></p><div></div></div>
</form>
<a href="${urlIn("index", lang)}">${texts.contents}</a>
<a href="../index.html?lang=${lang}">${texts.playground}</a>
<a href="${otherUrl}" lang="${other}">${texts.otherLanguage}</a>`,
    body: `<nav class="contents" aria-label="${texts.manual}">${navigation(groups, page.url)}</nav>
<main id="Text">${article(page)}</main>`,
  });
}

/**
 * Returns the page at a released address, which now only says where tutorials open.
 * @param {string} lang
 */
export function readerPage(lang) {
  const texts = textsIn(lang);
  return frame({
    lang,
    title: texts.tutorial,
    head: "",
    tools: `<a class="top__back" href="../index.html?lang=${lang}">${texts.back}</a>`,
    body: `<main id="Text"><blockquote>${texts.noText}</blockquote></main>`,
  });
}
