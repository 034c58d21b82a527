// Embeds clusters in any page: <kube-orrery>, runnable YAML blocks, and an API. See
// docs/reference/embed-api.md.
// Invariant: the playground is loaded only on demand, and a page stays readable without this
// script.

import { Connection } from "../client/connection.js";
import { clusterMethods } from "../client/methods.js";
import { hideFromHydration } from "./additions.js";
import { PRE, textOf } from "./blocks.js";
import { addButtons } from "./buttons.js";
import { baseUrl, pageLanguage, serveEmbeds, themeAround } from "./host.js";
import { fetchLesson, lessonUrl } from "./lesson.js";

/** The options that become query parameters. */
const PARAMETERS = "figure title view lang theme seed masters members play only nodes zoom highlight";

/** Returns the iframe URL for `options`. With `load: "click"` it points to the poster page. */
function frameUrl({ src, yaml, load = "click", ...options }) {
  const url = new URL(src || baseUrl, document.baseURI);
  const dir = url.pathname.replace(/(embed\/)?[^/]*$/, "");
  // Not every server has directory indexes.
  url.pathname = load === "click" ? `${dir}embed/index.html` : `${dir}index.html`;
  if (yaml) url.hash = `yaml=${encodeURIComponent(yaml)}`;
  if (options.figure) url.hash = `example=${options.figure}`;
  url.searchParams.set("embed", 1);
  const pageLang = pageLanguage();
  if (pageLang && !url.searchParams.has("lang")) url.searchParams.set("lang", pageLang);
  for (const key of PARAMETERS.split(" ")) {
    if (options[key]) url.searchParams.set(key, options[key]);
  }
  return url;
}

/** A client for the cluster in `frame`. Requests wait until the cluster is ready. */
class Cluster {
  #connection = new Connection(async (request) => {
    await this.ready;
    this.#port.postMessage(request);
  });
  #events = new EventTarget();
  #onReady;
  #port;

  /** `opening` rejects if the frame will get no cluster. */
  constructor(frame, opening) {
    this.frame = frame;
    Object.assign(this, clusterMethods(this.#connection, new URL("index.html", baseUrl)));
    /** Resolves when the embed announces that it is ready and sends its message port. */
    this.ready = new Promise((resolve, reject) => {
      opening?.catch(reject);
      this.#onReady = ({ source, data, ports: [port] }) => {
        if (source !== frame.contentWindow || data?.orrery !== 1 || !port) return;
        this.#port = port;
        port.onmessage = ({ data }) => this.#receive(data);
        resolve(this);
      };
      addEventListener("message", this.#onReady);
    });
    // The frame shows the failure, so a page that makes no request need not handle it.
    this.ready.catch(() => {});
  }

  #receive(message) {
    if (message.type) this.#events.dispatchEvent(new CustomEvent(message.type, { detail: message.value }));
    else this.#connection.receive(message);
  }

  #request(type, value) {
    return this.#connection.request(type, value);
  }

  /** Calls `listener` for each event of the given `types`, such as "tick|pod". */
  on(types, listener) {
    for (const type of types.split("|")) {
      this.#events.addEventListener(type, ({ detail }) => listener(detail, type));
    }
    return this;
  }
  exec = (line) => this.#request("exec", line);
  step = (count = 1) => this.#request("step", count);
  play = ({ speed } = {}) => this.#request("play", speed);
  pause = () => this.#request("pause");
  show = (view) => this.#request("show", view);
  getState = () => this.#request("getState");
  getShareUrl = () => this.#request("getShareUrl");
  destroy() {
    removeEventListener("message", this.#onReady);
    this.frame.remove();
  }
}

/** Downloads the lesson `file` and opens it in `frame` at `url`. On failure, the poster says why. */
async function openLesson(frame, url, file) {
  const { text, error } = await fetchLesson(file);
  if (error) {
    url.pathname = new URL("embed/index.html", baseUrl).pathname;
    url.searchParams.set("error", error);
    url.searchParams.set("file", file.origin + file.pathname);
  }
  url.hash = error ? "" : `lesson=${encodeURIComponent(text)}`;
  frame.src = url;
  if (error) throw new Error(`cannot open ${file}: ${error}`);
}

/** Embeds a cluster in `target`, an element or a selector, and returns its client. */
export function embed(target, options = {}) {
  const frame = document.createElement("iframe");
  frame.title = options.title || (pageLanguage() === "ko" ? "쿠버네티스 클러스터" : "Kubernetes cluster");
  frame.allow = "clipboard-write; fullscreen";
  if (options.load !== "eager") frame.loading = "lazy";
  frame.style.cssText = "width:100%;height:100%;border:0;display:block";
  const parent = target.append ? target : document.querySelector(target);
  if (!parent) throw new Error(`no element matches ${target}`);
  const file = lessonUrl(options.src);
  const url = frameUrl(file ? { ...options, src: "" } : options);
  if (parent.isConnected && !url.searchParams.has("theme")) {
    frame.dataset.followsTheme = "true";
    // A poster takes no messages, so it is left to inherit the page's color scheme.
    if ((options.load ?? "click") !== "click") url.searchParams.set("theme", themeAround(parent));
  }
  if (!file) frame.src = url;
  parent.append(frame);
  return new Cluster(frame, file && openLesson(frame, url, file));
}

/** Returns the manifest in a `<kube-orrery>`, which may hold it as a code block. */
function manifestOf(element) {
  const text = textOf(element.querySelector(PRE) ?? element);
  if (!/^\w+: .* metadata: .*$/.test(text)) return text;
  // Vue's compiler collapses white space outside <pre>, and indentation cannot be guessed.
  const advice =
    pageLanguage() === "ko"
      ? "사이트가 줄바꿈을 지웠습니다. <kube-orrery> 안에 코드 블록을 넣으세요."
      : "The site removed the line breaks. Put a code block inside <kube-orrery>.";
  return `# ${advice}\n${text}`;
}

class ClusterElement extends HTMLElement {
  connectedCallback() {
    if (this.cluster) return;
    const attributes = [...this.attributes].map(({ name, value }) => [name, value]);
    const options = Object.fromEntries(attributes);
    const yaml = manifestOf(this);
    const { style } = this;
    style.display ||= "block";
    // On a phone, a figure stacks its parts.
    if (options.figure && !options.height) style.height ||= "clamp(420px,1540px - 200vw,640px)";
    style.height ||= `${parseInt(options.height) || (lessonUrl(options.src) ? 560 : 400)}px`;
    style.breakInside ||= "avoid";
    // Hydration expects to find the element's children unchanged, so a slot shows only the frame.
    const slot = Object.assign(document.createElement("slot"), { name: "cluster" });
    this.attachShadow({ mode: "open" }).append(slot);
    this.cluster = embed(this, { yaml, ...options });
    this.cluster.frame.slot = slot.name;
    hideFromHydration(this.cluster.frame);
  }
}

// A page may load both the module and the classic script.
if (!customElements.get("kube-orrery")) {
  customElements.define("kube-orrery", ClusterElement);
  serveEmbeds();
  addButtons();
}
