// Shows a Markdown page or a lab in the playground's left column, and makes its blocks runnable.
// `page/src/tutorial/reader.rs` starts it, and is at the other end of its port.

import { findBlocks } from "../embed/blocks.js";
import { fileUrl } from "../embed/files.js";
import { hasMark } from "../embed/kind.js";
import { addChild, setText } from "../embed/panel.js";
import { imagesOf, isNextPage, placeOf } from "./address.js";
import { Blocks } from "./blocks.js";
import { findCommands } from "./inline.js";
import { LabFrame, placeBlocks } from "./lab.js";
import { markNames } from "./names.js";
import { foldDiagrams } from "./pictures.js";
import { withoutPlatformSyntax } from "./platforms.js";
import { renderInto } from "./render.js";
import { confirm, isConfirmed, loadFolder, loadPage, storedListing } from "./source.js";
import { Supplier } from "./supplier.js";
import { say } from "./texts.js";
import { addButton, addLink, problemOf } from "./widgets.js";

/** @import { Place } from "./address.js" */
/** @import { Lab } from "./lab.js" */
/** @import { Page } from "./source.js" */

/** The addresses that exist only in the simulation. */
const SIMULATED = /^https?:\/\/(localhost|127\.0\.0\.1|node01)([:/]|$)/;

/** @param {string} path */
const folderOf = (path) => path.split("/").slice(0, -1).join("/");
/** Returns what identifies the present entry of the browser's history. */
const entryKey = () => globalThis.navigation?.currentEntry?.key ?? "";

class Reader {
  #host;
  #port;
  #send = (/** @type {object} */ request) => this.#port.postMessage(request);
  #blocks = new Blocks(this.#send, () => this.#drawCounts());
  #supplier = new Supplier(this.#send);
  /** @type {Place | undefined} */
  #place;
  /** The address against which the page's links are resolved. */
  #base = "";
  #counts = document.createElement("span");
  #problem = document.createElement("p");
  /** The number of pages that have been asked for. Only the latest is shown. */
  #requests = 0;
  /** @type {Map<string, string>} The address of this session's page in each entry of the history. */
  #visited = new Map();
  /** @type {LabFrame | undefined} */
  #frame;
  /** @type {Lab | undefined} */
  #lab;

  /**
   * @param {HTMLElement} host
   * @param {MessagePort} port
   */
  constructor(host, port) {
    this.#host = host;
    this.#port = port;
    this.#counts.role = "status";
    this.#problem.role = "alert";
    this.#problem.className = "reader__notice reader__notice--sticky";
    port.onmessage = ({ data }) => this.#receive(data);
    host.onclick = (event) => this.#follow(event);
    const look = new MutationObserver(() => (host.isConnected ? this.#redraw() : look.disconnect()));
    look.observe(document.documentElement, { attributeFilter: ["lang", "data-theme"] });
    const goBack = () => (host.isConnected ? this.#goBack() : removeEventListener("popstate", goBack));
    addEventListener("popstate", goBack);
  }

  /** @param {{ type: string, value: any }} event */
  async #receive({ type, value }) {
    if (type === "open") this.#visited.clear();
    if (type === "open" && value.address) await this.#open(value.address);
    if (type === "open" && !value.address) await this.#show({ kind: "text", text: value.text, path: "" });
    if (type === "block") this.#blocks.update(value);
    if (type === "lab") this.#drawLab(JSON.parse(value));
    if (type === "error" && this.#frame && !this.#lab) this.#fail(value, this.#base);
    else if (type === "error") setText(this.#problem, value);
    if (type === "reveal") this.#blocks.panels.find(({ index }) => index === value)?.block.root.scrollIntoView();
    if (type === "wanted") await this.#supplier.supply(value);
  }

  #redraw() {
    this.#blocks.drawSoon();
    if (this.#lab) this.#frame?.draw(this.#lab);
  }

  /** Empties the column, and returns a box for a question or a problem. */
  #startBox() {
    this.#frame = undefined;
    this.#lab = undefined;
    this.#host.replaceChildren();
    return addChild(this.#host, "div", "reader__box");
  }

  /**
   * Opens the page of a session.
   * @param {string} address
   */
  async #open(address) {
    const request = ++this.#requests;
    const place = placeOf(address);
    if (!place) return this.#fail(say("invalid", address), address);
    if (!isConfirmed(place)) return this.#ask(place, address);
    addChild(this.#startBox(), "p").textContent = say("loading");
    const page = await loadPage(place);
    if (request !== this.#requests) return;
    if ("error" in page) return this.#fail(problemOf(page.error, place.owner), address);
    await (page.kind === "lab" ? this.#openLab(page, place) : this.#show(page, place));
    this.#scrollTo(new URL(address).hash);
  }

  /**
   * Goes to another page. The text stays until that has loaded.
   * @param {string} address
   * @param {"link" | "history" | "folder"} origin
   */
  async #go(address, origin) {
    const request = ++this.#requests;
    const place = placeOf(address);
    if (!place) return;
    setText(this.#problem, say("loading"));
    const page = await (origin === "folder" ? loadFolder(place, place.folder ?? "") : loadPage(place));
    if (request !== this.#requests) return;
    setText(this.#problem, "");
    if ("error" in page) {
      this.#problem.append(problemOf(page.error, place.owner), " ");
      addLink(this.#problem, say("openInTab"), address);
    } else if (page.kind === "manifest") {
      this.#send({ action: "file", name: page.path.split("/").pop(), text: page.file });
    } else if (page.kind === "lab" || this.#frame) {
      // A lab has a cluster of its own, and so a session of its own.
      location.hash = `tutorial=${address}`;
    } else {
      if (origin !== "history") this.#remember(address);
      await this.#show(page, place);
      this.#scrollTo(new URL(address).hash);
    }
  }

  /**
   * Adds an entry to the history, so that Back returns to the page shown.
   * @param {string} address The next page.
   */
  #remember(address) {
    if (!entryKey()) return;
    this.#visited.set(entryKey(), this.#base);
    history.pushState(history.state, "");
    this.#visited.set(entryKey(), address);
  }

  #goBack() {
    const address = this.#visited.get(entryKey());
    if (address) this.#go(address, "history");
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
      this.#host.focus({ focusVisible: false });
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
    const open = () => field.value.trim() && this.#show({ kind: "text", text: field.value, path: "" });
    addButton(box, say("openPasted"), open, "button button--primary");
  }

  /**
   * @param {string} path
   * @param {Place} [place]
   */
  #moveTo(path, place) {
    this.#requests += 1;
    this.#place = place;
    this.#base = place && !place.language ? fileUrl(path, place.web ?? place.top).href : (place?.address ?? "");
    this.#supplier.moveTo(place);
    this.#blocks.progress.views = {};
  }

  /**
   * Adds a text to the column, and returns it with its title.
   * @param {string} text
   * @param {string} path
   */
  #addArticle(text, path) {
    const article = addChild(this.#host, "article", "reader__text");
    return { article, title: renderInto(article, text, imagesOf(path, this.#place)) };
  }

  /** @param {HTMLElement} article */
  #markNames(article) {
    return markNames(article, (part) => this.#send({ action: "name", part }));
  }

  /**
   * @param {Page} page
   * @param {Place} [place] Without one, the text was pasted.
   */
  async #show({ kind, text, path, isStored }, place) {
    const listing = place && (await storedListing(place));
    this.#moveTo(path, place);
    this.#startBox().remove();
    const header = addChild(this.#host, "div", "reader__head");
    this.#host.append(this.#problem, this.#supplier.notice);
    const { article, title } = this.#addArticle(text, path);
    const blocks = [...findBlocks(article), ...findCommands(article)];
    this.#blocks.attach(article, blocks, this.#base);
    foldDiagrams(article, this.#base);
    this.#fillHeader(header, path);
    const isInert = this.#markNames(article) + this.#blocks.panels.length === 0 && kind === "text";
    setText(this.#problem, isStored ? say("stored", place?.owner) : isInert ? say("noBlocks") : "");
    this.#host.scrollTop = 0;
    const source = { title, address: this.#base, text: place ? "" : text };
    const folder = place && !place.language ? folderOf(path) : undefined;
    const files = { folder, listing, mayList: Boolean(place?.tree) };
    this.#send({ action: "page", id: this.#base, blocks: blocks.map((it) => it.source), source, ...files });
  }

  /**
   * @param {HTMLElement} header
   * @param {string} path
   */
  #fillHeader(header, path) {
    const place = this.#place;
    const credit = addChild(header, "p");
    credit.append(place ? `${say("source")} ` : say("pasted"));
    if (place) addLink(credit, place.owner, this.#base);
    if (place?.language) credit.append(` (${say("license")})`);
    header.append(this.#counts);
    const folder = place?.web && fileUrl(folderOf(path), place.web).href;
    if (folder) addButton(header, say("files"), () => this.#go(folder, "folder"), "button button--quiet");
    if (this.#expectedPanels().length > 0) addButton(header, say("all"), () => this.#send({ action: "all" }));
  }

  /**
   * Has the engine read a lab. It asks for the files, and then sends the first part.
   * @param {Page} page
   * @param {Place} place
   */
  #openLab({ path }, place) {
    this.#moveTo(path, place);
    this.#host.append(this.#supplier.notice);
    this.#frame = new LabFrame(this.#send);
    addLink(this.#frame.credit, place.owner.replace("github.com/", ""), this.#base);
    this.#send({ action: "lab", folder: folderOf(path), source: { title: "", address: this.#base, text: "" } });
  }

  /** @param {Lab} lab */
  #drawLab(lab) {
    const frame = this.#frame;
    if (!frame) return;
    const before = this.#lab;
    this.#lab = lab;
    if (before?.shown !== lab.shown) {
      setText(this.#problem, "");
      this.#host.replaceChildren(frame.head, this.#problem, frame.top);
      const { article } = this.#addArticle(withoutPlatformSyntax(lab.markdown), lab.path);
      this.#blocks.attach(article, placeBlocks(article, lab.blocks), `${this.#base} ${lab.shown}`);
      foldDiagrams(article, this.#textAddress());
      this.#markNames(article);
      this.#host.append(frame.foot);
      this.#host.scrollTop = 0;
      if (before) frame.focus();
    }
    frame.draw(lab);
  }

  #expectedPanels() {
    return this.#blocks.panels.filter(({ block }) => !hasMark(block.source, "optional"));
  }

  #drawCounts() {
    const panels = this.#expectedPanels();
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

  /** Returns the address of the text shown. Those of a lab may be in folders below its index. */
  #textAddress() {
    const { web, top } = this.#place ?? {};
    return this.#lab?.path && top ? fileUrl(this.#lab.path, web ?? top).href : this.#base;
  }

  /**
   * Follows a link of the text without leaving the playground.
   * @param {MouseEvent} event
   */
  #follow(event) {
    // Only the reader's own links have a target.
    const link = event.target instanceof Element ? event.target.closest("article a:not([target])") : null;
    const target = link?.getAttribute("href");
    if (!link || !target) return;
    event.preventDefault();
    if (target.startsWith("#")) return this.#scrollTo(target);
    if (SIMULATED.test(target)) return this.#visit(link, target);
    const web = this.#place?.web;
    // On GitHub, a path from the top is one of the repository.
    const [path, base] = web && /^\/[^/]/.test(target) ? [`.${target}`, web] : [target, this.#textAddress() || undefined];
    const url = URL.canParse(path, base) ? new URL(path, base) : undefined;
    if (url && this.#place && isNextPage(url, this.#place)) this.#go(url.href, "link");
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
    if (!panel) return setText(this.#problem, say("simulated", url));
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
