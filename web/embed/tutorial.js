// Makes the code blocks of a page runnable in one cluster, and loads <kube-orrery> for its lessons and
// figures. See docs/teach/tutorials.md.
// The build bundles it as a classic script.

import { TUTORIAL } from "./additions.js";
import { Autosave } from "./autosave.js";
import { findBlocks, watchBlocks } from "./blocks.js";
import { SLIDE, baseUrl, serveEmbeds } from "./host.js";
import { hasMark } from "./kind.js";
import { Session } from "./session.js";
import { STORAGE_KEY } from "./storage.js";
import { settings } from "./texts.js";

/** @import { Block } from "./blocks.js" */

/** A line that only a lesson has. */
const DIRECTIVE = /^(cluster|nodes|file|wait|beat|task|action|show|goal|until|ask)( [^:]|$)/m;

const elementScript = document.createElement("script");
/** @type {Session | undefined} */
let shared;
/**
 * The session of each block that is marked `separate`, by the block's root.
 * @type {Map<Element, Session>}
 */
const separate = new Map();

/** Returns the parts of the address that select a page, and not a place or a setting in it. */
function pageId() {
  const path = location.pathname.replace(/(\/index)?\.html$|\/$/, "") || "/";
  const query = location.search.match(/[?&](p|id|page|page_?id|title)=[^&]*/gi) ?? "";
  const route = document.querySelector(SLIDE) ? "" : (location.hash.match(/^#\/[^?]+/) ?? "");
  return `${path}${query}${route}`;
}

/** @param {Block[]} blocks */
function updateSeparate(blocks) {
  for (const [root, session] of separate) {
    if (blocks.some((block) => block.root === root)) continue;
    session.close();
    separate.delete(root);
  }
  for (const block of blocks) {
    const session = separate.get(block.root) ?? new Session("");
    separate.set(block.root, session);
    const marks = block.source.marks.replaceAll("separate", "");
    session.show("", [{ ...block, source: { ...block.source, marks } }]);
  }
}

/**
 * Marks a block of a lesson's directives as skipped. Its `$` lines include solutions and wrong attempts.
 * @param {Block} block
 */
function skipDirectives({ pre, source }) {
  const isOrrery = source.language === "orrery" || pre.closest(".orrery");
  if (isOrrery && DIRECTIVE.test(source.text)) source.marks += " skip";
}

/** Loads the script of <kube-orrery>, once a page has one. */
function defineElement() {
  if (elementScript.src || !document.querySelector("kube-orrery:not(:defined)")) return;
  const url = new URL("embed/orrery.classic.js", baseUrl).href;
  const policy = Reflect.get(window, "trustedTypes")?.createPolicy("orrery", { createScriptURL: () => url });
  elementScript.src = policy?.createScriptURL("") ?? url;
  document.head.append(elementScript);
}

function updateSessions() {
  const blocks = findBlocks();
  blocks.forEach(skipDirectives);
  const name = settings.course ? `course ${settings.course}` : pageId();
  if (shared?.name !== name) {
    shared?.close();
    shared = new Session(name, new Autosave(name, restartShared, () => shared?.focus()));
  }
  shared.show(pageId(), blocks);
  updateSeparate(blocks.filter(({ source }) => hasMark(source, "separate")));
  defineElement();
}

function restartShared() {
  shared?.close();
  shared = undefined;
  updateSessions();
}

// Some sites run their scripts again after each navigation.
if (!(TUTORIAL in document)) {
  Reflect.set(document, TUTORIAL, true);
  serveEmbeds();
  watchBlocks(updateSessions);
  addEventListener("pageshow", ({ persisted }) => persisted && shared?.autosave?.catchUp());
  addEventListener("storage", ({ key }) => key === STORAGE_KEY && shared?.followStorage());
}
