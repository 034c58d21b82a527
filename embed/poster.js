// Draws the poster of embed/index.html. The cluster itself loads on a click.
//
// This is a classic script, because a sandboxed frame loads modules only with CORS headers.

/**
 * An entry of posters.js. Texts are in English and Korean.
 * @typedef {{ title: string[], about?: string[], steps?: number, view?: string, map?: string }} Poster
 */

(function () {
  const query = new URLSearchParams(location.search);
  const root = document.documentElement;

  /** Returns the language of the link, else of a host page of the same origin, else the browser's. */
  function language() {
    const host = /^(en|ko)\b/.exec(window.frameElement?.ownerDocument.documentElement.lang ?? "");
    return /^ko/i.test(query.get("lang") || host?.[1] || navigator.language) ? "ko" : "en";
  }

  /** @param {string} id */
  const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

  /**
   * @param {HTMLElement} parent
   * @param {string} className
   */
  function add(parent, className, text = "") {
    return parent.appendChild(
      Object.assign(document.createElement("span"), { className, textContent: text }),
    );
  }

  /** Returns the kind and name of the first object of the manifest in the address. */
  function manifestTitle() {
    try {
      const text = decodeURIComponent(location.hash).replace("#yaml=", "");
      const [kind, name] = [/^kind: *(\S+)/m.exec(text), /^ +name: *(\S+)/m.exec(text)];
      return kind && name ? `${kind[1]} ${name[1]}` : "";
    } catch {
      // A truncated link still gets a poster, without a title.
      return "";
    }
  }

  /**
   * Parses the master count, the etcd leader's number, the unscheduled pods, and each worker's pods.
   * @param {string} text
   */
  function parseMap(text) {
    const numbers = text.split(".").map(Number);
    const isValid = numbers.length >= 3 && numbers.every((n) => n >= 0 && n < 1000);
    const [masters, leader, unscheduled, ...workers] = isValid ? numbers : [3, 0, 0, 0, 0, 0];
    return { masters: Math.min(masters, 9), leader, unscheduled, workers: workers.slice(0, 10) };
  }

  /** @param {ReturnType<typeof parseMap>} map */
  function drawCluster({ masters, leader, unscheduled, workers }) {
    const picture = byId("picture");
    /** @type {(box: HTMLElement, count: number) => void} */
    const addPods = (box, count) => {
      for (let pod = 0; pod < Math.min(count, 24); pod += 1) add(box, "pod");
    };
    const top = add(picture, "poster__row");
    for (let master = 1; master <= masters; master += 1) {
      const host = add(top, "host", masters > 3 ? `m${master}` : `master-${master}`);
      add(host, master === leader ? "part part--leader" : "part", "etcd");
      add(host, "part", "apiserver");
    }
    if (unscheduled > 0) addPods(add(picture, "poster__lane"), unscheduled);
    const bottom = add(picture, "poster__row poster__row--workers");
    workers.forEach((pods, index) => {
      const host = add(bottom, "host", `node-${index + 1}`);
      add(host, "part", "kubelet");
      addPods(add(host, "host__pods"), pods);
    });
  }

  /** @param {ReturnType<typeof parseMap>} map */
  function drawRing({ masters, leader, workers }) {
    const ring = add(byId("picture"), "ring");
    for (let member = 1; member <= masters; member += 1) {
      const kind = member === leader ? "member member--leader" : "member";
      const { style } = add(ring, kind, workers.length > 0 ? `etcd ${member}` : `m${member}`);
      const angle = (2 * Math.PI * (member - 1)) / masters;
      style.left = `${50 + 50 * Math.sin(angle)}%`;
      style.top = `${50 - 50 * Math.cos(angle)}%`;
    }
  }

  const theme = query.get("theme");
  const prefersDark = theme !== "light" && matchMedia("(prefers-color-scheme: dark)").matches;
  root.dataset.theme = theme === "dark" || prefersDark ? "dark" : "light";
  root.lang = language();
  const isKorean = root.lang === "ko";
  for (const element of isKorean ? document.querySelectorAll("[data-ko]") : []) {
    element.textContent = element.getAttribute("data-ko");
  }

  const name = /^#example=([\w-]+)/.exec(location.hash)?.[1] ?? query.get("scene") ?? "";
  /** @type {Record<string, Poster>} */
  const posters = Reflect.get(globalThis, "posters");
  const poster = Object.hasOwn(posters, name) ? posters[name] : undefined;
  const title = query.get("title") || poster?.title[Number(isKorean)] || manifestTitle() || name;
  byId("title").textContent = title;
  document.title = title || document.title;
  byId("about").textContent = poster?.about?.[Number(isKorean)] ?? "";
  if (poster?.steps) {
    byId("steps").textContent = isKorean ? `레슨 · ${poster.steps}단계` : `Lesson · ${poster.steps} steps`;
    byId("action").textContent = isKorean ? "레슨 시작하기" : "Start the lesson";
  }
  const map = parseMap(query.get("map") || poster?.map || "");
  const view = poster?.view || query.get("view") || "";
  if (view.startsWith("raft") || map.workers.length === 0) drawRing(map);
  else drawCluster(map);

  query.delete("map");
  query.delete("title");
  query.set("lang", root.lang);
  query.set("embed", "1");
  // A lesson waits for its reader at the first step.
  if (!poster?.steps) query.set("play", "1");
  byId("run").setAttribute("href", `../?${query}${location.hash}`);
  query.delete("embed");
  query.delete("play");
  byId("address").textContent = String(new URL(`../?${query}`, location.href));
})();
