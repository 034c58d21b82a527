// One cluster and the blocks that run in it. The frame decides everything; this shows its events.
// Invariant: nothing is requested before the reader acts.

import { placeAfter } from "./additions.js";
import { Dock } from "./dock.js";
import { fetchText, fileUrl } from "./files.js";
import { baseUrl, themeAround, watchLook } from "./host.js";
import { hasMark, kindOf } from "./kind.js";
import { Panel } from "./panel.js";
import { readerLanguage, settings, translate } from "./texts.js";

/** @import { Autosave } from "./autosave.js" */
/** @import { Block, Source } from "./blocks.js" */
/** @import { Progress, View } from "./storage.js" */

/** How long the frame may stay silent before the reader is told, in milliseconds. */
const LOAD_TIMEOUT = 15_000;

/** The address that `data-setup` is relative to, also after instant navigation. */
const firstPage = document.baseURI;

/** @type {Set<Session>} */
const sessions = new Set();
const redraw = watchLook(() => sessions.forEach((session) => session.draw()));
const sizes = new ResizeObserver(redraw);

/** @param {string} text */
function hashOf(text) {
  return [...text].reduce((hash, character) => (hash * 31 + character.charCodeAt(0)) | 0, 0);
}

/** Returns the folder that holds the author's files. */
function filesUrl() {
  return new URL(".", settings.files ? new URL(settings.files, firstPage) : location.href);
}

/** @param {Block} block */
function isRunnable({ source }) {
  return /shell|file/.test(kindOf(source));
}

export class Session {
  /** Whether the frame has reported on the blocks. Until then, their views are the stored ones. */
  isLive = false;
  isLoading = false;
  /** @type {Panel | undefined} The block that the reader last acted on. */
  current;
  /** @type {Panel[]} */
  #panels = [];
  /** @type {Dock | undefined} */
  #dock;
  /** @type {MessagePort | undefined} */
  #port;
  /** @type {Map<Panel, object>} The actions that wait for the frame. */
  #queue = new Map();
  #page = { action: "page", id: "", setup: "", folder: "", blocks: /** @type {Source[]} */ ([]) };
  #frame = document.createElement("iframe");
  #listeners = new AbortController();
  #lastId = 0;
  /** The unanswered `page` request, or 0. Until its answer, events are about the page before. */
  #pageRequest = 0;
  #layout = "";
  /** Whether to keep the current block in view. That ends when the reader moves on. */
  #isFollowing = false;
  /** Where the current block ended when it was last brought into view. */
  #followedEnd = 0;
  #loadTimer = 0;
  /** @type {Progress} */
  #separateProgress = { state: "", views: {}, edits: {} };

  /**
   * @param {string} name The name of the stored progress. A separate block has none.
   * @param {Autosave} [autosave]
   */
  constructor(name, autosave) {
    this.name = name;
    this.autosave = autosave;
    sessions.add(this);
    const options = { signal: this.#listeners.signal, capture: true };
    addEventListener("message", (event) => this.#connect(event), options);
    addEventListener("pagehide", () => autosave?.flush(), options);
    for (const type of ["wheel", "pointerdown", "keydown"]) {
      addEventListener(type, () => (this.#isFollowing = false), options);
    }
  }

  get progress() {
    return this.autosave?.progress ?? this.#separateProgress;
  }

  /** Responds to a write of another tab. */
  followStorage() {
    this.autosave?.follow(this.isLoading || this.#dock !== undefined);
    this.draw();
  }

  focus() {
    (this.current ?? this.#panels[0])?.focus();
  }

  /**
   * Gives each runnable block a panel.
   * @param {string} id
   * @param {Block[]} blocks
   */
  show(id, blocks) {
    const unused = new Map(this.#panels.map((panel) => [panel.block.root, panel]));
    this.#panels = blocks.flatMap((block, index) => {
      if (!isRunnable(block) || hasMark(block.source, "separate")) return [];
      const key = `${id} ${index} ${hashOf(block.source.text)}`;
      // Docusaurus replaces its blocks after hydration, when the reader may have pressed Run.
      const replaced = this.#panels.find((it) => it.key === key && !it.block.root.isConnected);
      const panel = unused.get(block.root) ?? replaced ?? new Panel(block, this);
      if (panel === replaced) sizes.unobserve(panel.block.root);
      unused.delete(panel.block.root);
      placeAfter(block.root, panel.element);
      sizes.observe(block.root);
      sizes.observe(panel.element);
      return Object.assign(panel, { block, index, key });
    });
    for (const [root, panel] of unused) {
      sizes.unobserve(root);
      sizes.unobserve(panel.element);
      panel.element.remove();
      this.#queue.delete(panel);
    }
    if (!this.current?.element.isConnected) {
      this.#isFollowing = false;
      this.current = this.#panels.findLast((panel) => panel.hasRun);
    }
    const before = JSON.stringify(this.#page);
    const folder = decodeURIComponent(filesUrl().pathname.replace(/%(?![\da-f]{2})/gi, "%25"));
    Object.assign(this.#page, { id, folder, blocks: blocks.map((block) => block.source) });
    if (JSON.stringify(this.#page) !== before) this.#pageRequest = this.#send(this.#page);
    this.draw();
  }

  draw() {
    const ahead = this.#panels.slice(this.#panels.findLastIndex((panel) => panel.hasRun) + 1);
    // A block in a tab that is not selected has no height.
    const next = this.name && ahead.find((panel) => panel.block.root.offsetHeight);
    this.#panels.forEach((panel, at) => panel.render(at + 1, panel === next));
    this.#dock?.arrange();
    for (const fit of this.#panels.map((panel) => panel.measure())) fit();
    const text = this.#panels[0]?.element ?? document.body;
    this.autosave?.notice.matchTheme(text);
    if (!this.#dock) return;
    // The frame takes its theme from the color around it.
    this.#dock.element.style.color = getComputedStyle(text).color;
    if (this.current && this.#isFollowing) {
      const { element } = this.current;
      const end = element.offsetTop + element.offsetHeight;
      if (end !== this.#followedEnd) this.#dock.uncover(element);
      this.#followedEnd = end;
    }
    const layout = this.#dock.arrange();
    if (layout !== this.#layout) this.#send({ action: "layout", layout });
    this.#layout = layout;
  }

  /**
   * Sends an action on a block, after loading the cluster if necessary.
   * @param {Panel} panel
   * @param {object} [action] Without one, the cluster only resumes.
   */
  act(panel, action) {
    this.autosave?.claim();
    for (const other of this.#panels) other.error = "";
    this.current = panel;
    this.#isFollowing = true;
    this.#followedEnd = 0;
    if (action) this.#queue.set(panel, action);
    if (this.#port) this.#flush();
    else if (!this.isLoading) this.#load(panel);
    this.draw();
  }

  /**
   * @param {Panel} panel
   * @param {string} [text] Without one, the author's text applies again.
   */
  edit(panel, text) {
    this.progress.edits[panel.key] = text;
    this.autosave?.save();
    this.draw();
  }

  /** @param {Panel} panel */
  async #load(panel) {
    this.isLoading = true;
    if (settings.setup) {
      try {
        const response = await fetch(new URL(settings.setup, firstPage));
        if (!response.ok) throw Error(`HTTP ${response.status}`);
        this.#page.setup = await response.text();
      } catch (error) {
        this.#queue.clear();
        return this.#fail(`${translate("noSetup")} ${settings.setup} (${error})`);
      }
    }
    if (!sessions.has(this)) return;
    const query = `embed=1&tutorial=1&lang=${readerLanguage()}&theme=${themeAround(panel.element)}`;
    const url = new URL(`index.html?${query}`, baseUrl);
    url.hash = this.progress.state;
    this.#dock?.remove();
    const dock = new Dock(this.name ? undefined : panel.element);
    this.#dock = dock;
    this.#frame.title = translate("cluster");
    this.#frame.allow = "clipboard-write";
    this.#frame.style.cssText = "display: block; width: 100%; height: 100%; border: 0";
    this.#frame.dataset.followsTheme = "true";
    this.#frame.src = url.href;
    dock.element.append(this.#frame);
    this.#loadTimer = window.setTimeout(() => {
      dock.isFolded = true;
      this.#fail(translate("noFrame"));
    }, LOAD_TIMEOUT);
    this.draw();
  }

  /** @param {MessageEvent} event */
  #connect({ source, data, ports: [port] }) {
    if (!this.#dock || source !== this.#frame.contentWindow || data?.orrery !== 1 || !port) return;
    clearTimeout(this.#loadTimer);
    port.onmessage = ({ data }) => this.#receive(data);
    this.#port = port;
    this.#pageRequest = this.#send(this.#page);
    this.#layout = "";
    this.#dock.isFolded = false;
    this.isLoading = true;
    if (this.current) this.current.error = "";
    this.draw();
    // A stored session opens paused, which would leave a running command without its output.
    const wasRunning = this.#panels.some(({ view }) => view?.state === "running");
    if (wasRunning) this.#send(undefined, "play");
    this.#flush();
  }

  /**
   * Sends a request if the frame is ready, and returns its id.
   * @param {object | undefined} value
   */
  #send(value, type = "tutorial") {
    this.#lastId += 1;
    this.#port?.postMessage({ id: this.#lastId, type, value });
    return this.#lastId;
  }

  #flush() {
    for (const [panel, action] of this.#queue) this.#send({ ...action, block: panel.index });
    this.#queue.clear();
  }

  /** @param {{ id?: number, type?: string, value?: any, error?: string }} message */
  #receive({ id, type, value, error }) {
    if (id === this.#pageRequest) this.#pageRequest = 0;
    const panel = this.#panels.find(({ index }) => index === (value?.block ?? value));
    if (error || type === "error") {
      this.#fail(error ?? value);
    } else if (type === "block" && panel && !this.#pageRequest) {
      this.isLive = true;
      this.isLoading = false;
      this.#setView(panel, value);
      this.autosave?.saveSoon();
      redraw();
    } else if (type === "wanted") {
      const url = fileUrl(value, new URL("/", filesUrl()));
      fetchText(url).then(({ text }) => this.#send({ action: "supply", path: value, text }));
    } else if (type === "state") {
      this.progress.state = value;
      if (!value) {
        this.progress.views = {};
        this.current = undefined;
      }
      this.autosave?.saveSoon();
      redraw();
    } else if (type === "fold" && this.#dock) {
      this.#dock.isFolded = value;
      this.#isFollowing = false;
      redraw();
    } else if (type === "reveal" && panel) {
      this.#isFollowing = false;
      panel.element.scrollIntoView({ block: "center" });
    }
  }

  /**
   * @param {Panel} panel
   * @param {View} view
   */
  #setView(panel, view) {
    const hadRun = panel.hasRun;
    this.progress.views[panel.key] = view;
    if (hadRun === panel.hasRun || document.activeElement !== this.#frame) return;
    // The reader has moved through time in the dock.
    this.#isFollowing = false;
    this.current = this.#panels.findLast((other) => other.hasRun);
  }

  /** @param {string} error */
  #fail(error) {
    this.isLoading = false;
    this.current ??= this.#panels[0];
    if (this.current) this.current.error = error;
    redraw();
  }

  close() {
    sessions.delete(this);
    this.autosave?.flush();
    this.autosave?.notice.remove();
    this.#listeners.abort();
    this.#port?.close();
    this.show("", []);
    this.#dock?.remove();
  }
}
