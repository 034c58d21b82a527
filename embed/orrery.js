// Embeds clusters in any page: <kube-orrery>, runnable <pre class="orrery"> blocks, and an API. See
// docs/embedding.md.
// Invariant: the playground is loaded only on demand, and a page stays readable without this
// script.

const baseUrl = new URL("../", import.meta.url);
const [runLabel, name] =
  document.documentElement.lang.slice(0, 2) === "ko"
    ? ["▶ 클러스터에서 실행하기", "쿠버네티스 클러스터"]
    : ["▶ Run it in a cluster", "Kubernetes cluster"];

/** Returns the iframe URL for `options`. With `load: "click"` it points to the poster page. */
function frameUrl({ src, yaml, load = "click", ...options }) {
  const url = new URL(src || baseUrl, document.baseURI);
  const dir = url.pathname.replace(/(embed\/)?[^/]*$/, "");
  url.pathname = load === "click" ? `${dir}embed/` : dir;
  if (yaml) url.hash = `yaml=${encodeURIComponent(yaml)}`;
  url.searchParams.set("embed", 1);
  for (const key of ["title", "view", "lang", "theme", "seed", "masters"]) {
    if (options[key]) url.searchParams.set(key, options[key]);
  }
  return url;
}

/** A client for the cluster in `frame`. Requests wait until the cluster is ready. */
class Cluster {
  #pending = new Map();
  #events = new EventTarget();
  #lastId = 0;
  #onReady;
  #port;

  constructor(frame) {
    this.frame = frame;
    /** Resolves when the embed announces that it is ready and sends its message port. */
    this.ready = new Promise((resolve) => {
      this.#onReady = ({ source, data, ports: [port] }) => {
        if (source !== frame.contentWindow || data?.orrery !== 1 || !port) return;
        this.#port = port;
        port.onmessage = ({ data }) => this.#receive(data);
        resolve(this);
      };
      addEventListener("message", this.#onReady);
    });
  }

  #receive({ id, type, value, error }) {
    if (type) this.#events.dispatchEvent(new CustomEvent(type, { detail: value }));
    const [resolve, reject] = this.#pending.get(id) ?? [];
    this.#pending.delete(id);
    if (error) reject?.(new Error(error));
    else resolve?.(value);
  }

  async #request(type, value) {
    await this.ready;
    return new Promise((...callbacks) => {
      this.#pending.set(++this.#lastId, callbacks);
      this.#port.postMessage({ id: this.#lastId, type, value });
    });
  }

  /** Calls `listener` for each event of the given `types`, such as "tick|pod". */
  on(types, listener) {
    for (const type of types.split("|")) {
      this.#events.addEventListener(type, ({ detail }) => listener(detail, type));
    }
    return this;
  }
  apply = (yaml) => this.#request("apply", yaml);
  exec = (line) => this.#request("exec", line);
  seek = (seconds) => this.#request("seek", seconds);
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

/** Embeds a cluster in `target`, an element or a selector, and returns its client. */
export function embed(target, options = {}) {
  const frame = document.createElement("iframe");
  frame.title = options.title || name;
  frame.allow = "clipboard-write; fullscreen";
  if (options.load !== "eager") frame.loading = "lazy";
  frame.style.cssText = "width:100%;height:100%;border:0;display:block";
  frame.src = frameUrl(options);
  (target.append ? target : document.querySelector(target)).append(frame);
  return new Cluster(frame);
}

customElements.define(
  "kube-orrery",
  class extends HTMLElement {
    connectedCallback() {
      if (this.cluster) return;
      const options = Object.fromEntries([...this.attributes].map(({ name, value }) => [name, value]));
      const yaml = this.textContent.trim();
      this.replaceChildren();
      const { style } = this;
      style.display ||= "block";
      style.height ||= `${parseInt(options.height) || 400}px`;
      this.cluster = embed(this, { yaml, ...options });
    }
  },
);

for (const text of document.querySelectorAll("pre.orrery")) {
  const button = document.createElement("button");
  button.textContent = runLabel;
  button.onclick = () => {
    const cluster = document.createElement("kube-orrery");
    Object.entries({ load: "eager", ...text.dataset }).forEach((pair) => cluster.setAttribute(...pair));
    cluster.textContent = text.textContent;
    button.replaceWith(cluster);
    cluster.cluster.frame.focus();
  };
  text.after(button);
}
