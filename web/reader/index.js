// Shows a Markdown page in the playground's left column, and makes its blocks runnable.
// `page/src/tutorial/reader.rs` starts it, and is at the other end of its port.

import { fetchText, fileUrl } from "../embed/files.js";
import { addChild, setText } from "../embed/panel.js";
import { isNextPage, placeOf } from "./address.js";
import { Blocks } from "./blocks.js";
import { renderInto } from "./render.js";
import { confirm, isConfirmed, loadPage } from "./source.js";
import { say } from "./texts.js";

/** @import { Place } from "./address.js" */
/** @import { Page } from "./source.js" */
/** @import { TextKey } from "./texts.js" */

const LOCALHOST = /^https?:\/\/(localhost|127\.0\.0\.1)([:/]|$)/;

/**
 * @param {ParentNode} parent
 * @param {string} label
 * @param {() => void} action
 */
function addButton(parent, label, action, className = "button") {
  return Object.assign(addChild(parent, "button", className), { textContent: label, onclick: action });
}

/**
 * @param {string | number} error
 * @returns {TextKey}
 */
function problemOf(error) {
  if (error === 403 || error === 429) return "limited";
  if (error === "network" || error === "not-text" || error === "too-large") return error;
  return error === 404 ? "missing" : "failed";
}

class Reader {
  #host;
  #port;
  #blocks = new Blocks((request) => this.#port.postMessage(request), () => this.#drawCounts());
  /** @type {Place | undefined} */
  #place;
  /** The address against which the page's links are resolved. */
  #base = "";
  #counts = document.createElement("span");
  #problem = document.createElement("p");
  /** The number of pages that have been asked for. Only the latest is shown. */
  #requests = 0;

  /**
   * @param {HTMLElement} host
   * @param {MessagePort} port
   */
  constructor(host, port) {
    this.#host = host;
    this.#port = port;
    this.#counts.role = "status";
    this.#problem.role = "alert";
    this.#problem.className = "reader__notice";
    port.onmessage = ({ data }) => this.#receive(data);
    host.onclick = (event) => this.#follow(event);
    const look = new MutationObserver(() => (host.isConnected ? this.#blocks.drawSoon() : look.disconnect()));
    look.observe(document.documentElement, { attributeFilter: ["lang", "data-theme"] });
  }

  /** @param {{ type: string, value: any }} event */
  async #receive({ type, value }) {
    if (type === "open" && value.address) await this.#open(value.address);
    if (type === "open" && !value.address) this.#show({ text: value.text, path: "" });
    if (type === "block") this.#blocks.update(value);
    if (type === "error") setText(this.#problem, value);
    if (type === "reveal") this.#blocks.panels.find(({ index }) => index === value)?.block.root.scrollIntoView();
    if (type === "wanted") {
      const { text } = this.#place ? await fetchText(fileUrl(value, this.#place.top)) : {};
      this.#port.postMessage({ action: "supply", path: value, text });
    }
  }

  /** Empties the column, and returns a box for a question or a problem. */
  #startBox() {
    this.#host.replaceChildren();
    return addChild(this.#host, "div", "reader__box");
  }

  /** @param {string} address */
  async #open(address) {
    const request = ++this.#requests;
    const place = placeOf(address);
    if (!place) return this.#fail(say("invalid", address), address);
    if (!isConfirmed(place)) return this.#ask(place, address);
    addChild(this.#startBox(), "p").textContent = say("loading");
    const page = await loadPage(place);
    if (request !== this.#requests) return;
    if ("error" in page) return this.#fail(say(problemOf(page.error), place.owner), address);
    this.#show(page, place);
    this.#scrollTo(new URL(address).hash);
  }

  /**
   * @param {Place} place
   * @param {string} address
   */
  #ask(place, address) {
    const box = this.#startBox();
    addChild(box, "h2").textContent = say("ask", place.owner);
    addChild(box, "code").textContent = address;
    addChild(box, "p").textContent = say("about");
    const open = () => {
      confirm(place);
      this.#host.focus();
      this.#open(address);
    };
    addButton(box, say("open"), open, "button button--primary").focus();
  }

  /**
   * @param {string} problem
   * @param {string} address
   */
  #fail(problem, address) {
    const box = this.#startBox();
    Object.assign(addChild(box, "p"), { textContent: problem, role: "alert" });
    addChild(box, "code").textContent = address;
    addButton(box, say("retry"), () => this.#open(address));
    const label = addChild(box, "label");
    label.append(say("paste"));
    const field = addChild(label, "textarea");
    const open = () => field.value.trim() && this.#show({ text: field.value, path: "" });
    addButton(box, say("openPasted"), open, "button button--primary");
  }

  /**
   * @param {Page} page
   * @param {Place} [place] Without one, the text was pasted.
   */
  #show({ text, path, listing }, place) {
    this.#requests += 1;
    this.#place = place;
    this.#base = place?.web ? fileUrl(path, place.web).href : (place?.address ?? "");
    this.#host.replaceChildren();
    this.#addHeader(place);
    this.#host.append(this.#problem);
    const article = addChild(this.#host, "article", "reader__text");
    const imageUrl = (/** @type {string} */ source) => {
      const base = place && !place.language && fileUrl(path, place.top);
      const url = base && URL.canParse(source, base) ? new URL(source, base).href : "";
      return place && url.startsWith(place.top) ? url : undefined;
    };
    const title = renderInto(article, text, imageUrl);
    const blocks = this.#blocks.attach(article);
    const notice = this.#blocks.panels.length === 0 ? "noBlocks" : place?.tree && !listing && "noListing";
    setText(this.#problem, notice ? say(notice) : "");
    this.#host.scrollTop = 0;
    const source = { title, address: this.#base, text: place ? "" : text };
    const folder = place && !place.language ? path.split("/").slice(0, -1).join("/") : undefined;
    this.#port.postMessage({ action: "page", id: this.#base, blocks, source, folder, listing });
  }

  /** @param {Place} [place] */
  #addHeader(place) {
    const header = addChild(this.#host, "div", "reader__head");
    const credit = addChild(header, "p");
    if (place) {
      credit.append(`${say("source")} `);
      const link = { textContent: place.owner, href: this.#base, target: "_blank", rel: "noreferrer" };
      Object.assign(addChild(credit, "a"), link);
      if (place.language) credit.append(` (${say("license")})`);
    } else {
      credit.append(say("pasted"));
    }
    header.append(this.#counts);
    addButton(header, say("all"), () => this.#port.postMessage({ action: "all" }));
  }

  #drawCounts() {
    const { panels } = this.#blocks;
    const passed = panels.filter(({ view }) => view?.passes);
    const hasRun = panels.some((panel) => panel.hasRun);
    setText(this.#counts, hasRun ? say("counts", `${passed.length}/${panels.length}`) : "");
  }

  /** @param {string} hash */
  #scrollTo(hash) {
    const headings = [...this.#host.querySelectorAll("[data-anchor]")];
    const anchorOf = (/** @type {Element} */ it) => `#${encodeURIComponent(it.getAttribute("data-anchor") ?? "")}`;
    headings.find((it) => anchorOf(it) === hash || anchorOf(it).endsWith(`-${hash.slice(1)}`))?.scrollIntoView();
  }

  /**
   * Follows a link of the text without leaving the playground.
   * @param {MouseEvent} event
   */
  #follow(event) {
    const link = event.target instanceof Element ? event.target.closest("article a") : null;
    const target = link?.getAttribute("href");
    if (!link || !target) return;
    event.preventDefault();
    if (target.startsWith("#")) return this.#scrollTo(target);
    if (LOCALHOST.test(target)) return this.#visit(link, target);
    // On GitHub, a path from the top is one of the repository.
    const isFromTop = this.#place?.web && /^\/[^/]/.test(target);
    const [path, base] = isFromTop ? [`.${target}`, this.#place?.web] : [target, this.#base || undefined];
    const url = URL.canParse(path, base) ? new URL(path, base) : undefined;
    if (url && this.#place && isNextPage(url, this.#place)) this.#open(url.href);
    else if (url && /^https?:$/.test(url.protocol)) open(url, "_blank", "noreferrer");
  }

  /**
   * Shows the simulated answer of an address below the block before its link.
   * @param {Element} link
   * @param {string} url
   */
  #visit(link, url) {
    const { panels } = this.#blocks;
    const precedes = (/** @type {Element} */ it) => it.compareDocumentPosition(link) & Node.DOCUMENT_POSITION_FOLLOWING;
    const panel = panels.findLast((it) => it.hasRun && precedes(it.element)) ?? panels.find((it) => it.hasRun);
    if (!panel) return;
    this.#blocks.act(panel, { action: "visit", url });
    panel.element.scrollIntoView({ block: "nearest" });
  }
}

/**
 * @param {HTMLElement} host
 * @param {MessagePort} port
 */
export function start(host, port) {
  return new Reader(host, port);
}
