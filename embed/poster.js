// Draws the poster of embed/index.html. The cluster itself loads on a click.
//
// This is a classic script, because a sandboxed frame loads modules only with CORS headers.

/**
 * An entry of posters.js. Texts are in English and Korean.
 * @typedef {{ title: string[], about?: string[], steps?: number, view?: string, map?: string }} Poster
 */

(function () {
  /** The longest address that is printed as text. In a PDF file, any address is a link. */
  const PRINTED_MAX = 300;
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

  /** Returns the manifest in the address. */
  function manifest() {
    try {
      return decodeURIComponent(location.hash).replace("#yaml=", "");
    } catch {
      // A truncated link still gets a poster, without a title.
      return "";
    }
  }

  /** Returns the kind and name of the manifest's first object. */
  function manifestTitle() {
    const [kind, name] = [/^kind: *(\S+)/m.exec(manifest()), /^ +name: *(\S+)/m.exec(manifest())];
    return kind && name ? `${kind[1]} ${name[1]}` : "";
  }

  /** Returns the map that the address implies. A manifest's pods wait for the scheduler. */
  function impliedMap() {
    if (query.has("members")) return `${query.get("members")}.0.0`;
    const replicas = /^ +replicas: *(\d{1,3})/m.exec(manifest())?.[1];
    const pods = replicas ?? Number(/^ +containers:/m.test(manifest()));
    return `${query.get("masters") ?? 3}.0.${pods}.0.0.0`;
  }

  /**
   * Parses the master count, the etcd leader's number, the unscheduled pods, and each worker's pods.
   * The positions of the hosts that are off follow, each after a hyphen.
   * @param {string} text
   */
  function parseMap(text) {
    const [counts, ...off] = text.split("-");
    const numbers = counts.split(".").map(Number);
    const isValid = numbers.length >= 3 && numbers.every((n) => n >= 0 && n < 1000);
    const [masters, leader, unscheduled, ...workers] = isValid ? numbers : [3, 0, 0, 0, 0, 0];
    return { masters: Math.min(masters, 9), leader, unscheduled, workers: workers.slice(0, 10), off };
  }

  /** @param {ReturnType<typeof parseMap>} map */
  function drawCluster({ masters, leader, unscheduled, workers, off }) {
    const picture = byId("picture");
    /** @type {(box: HTMLElement, count: number) => void} */
    const addPods = (box, count) => {
      for (let pod = 0; pod < Math.min(count, 24); pod += 1) add(box, "pod");
    };
    const top = add(picture, "poster__row");
    for (let master = 1; master <= masters; master += 1) {
      const numbered = masters > 3 ? `m${master}` : `master-${master}`;
      const host = add(top, "host", masters === 1 ? "master" : numbered);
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
    for (const at of off) picture.querySelectorAll(".host")[Number(at)]?.classList.add("host--off");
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

  /** Returns "solved" or "begun" if the embed has stored a reader's work: page/src/workspace/resume.rs. */
  function storedState() {
    const settings = ["view", "seed", "masters", "members", "scene"].map((key) => query.get(key) ?? "");
    try {
      return sessionStorage.getItem(`orrery.embed ${settings.join(" ")} ${location.hash}`)?.split(" ")[0];
    } catch {
      // A sandboxed frame has no storage.
      return undefined;
    }
  }

  const theme = query.get("theme");
  const darkScheme = matchMedia("(prefers-color-scheme: dark)");
  const setTheme = () => {
    root.dataset.theme = theme === "dark" || (theme !== "light" && darkScheme.matches) ? "dark" : "light";
  };
  setTheme();
  darkScheme.addEventListener("change", setTheme);
  root.lang = language();
  const isKorean = root.lang === "ko";
  for (const element of isKorean ? document.querySelectorAll("[data-ko]") : []) {
    element.textContent = element.getAttribute("data-ko");
  }

  const name = /^#example=([\w-]+)/.exec(location.hash)?.[1] ?? query.get("scene") ?? "";
  /** @type {Record<string, Poster>} */
  const posters = Reflect.get(globalThis, "posters");
  const poster = Object.hasOwn(posters, name) ? posters[name] : undefined;
  const map = parseMap(query.get("map") || poster?.map || impliedMap());
  const view = poster?.view || query.get("view") || "";
  const isRing = view.startsWith("raft") || map.workers.length === 0;
  const ringTitle = isKorean ? `Raft: etcd 멤버 ${map.masters}개` : `Raft: etcd cluster of ${map.masters}`;
  const named = query.get("title") || poster?.title[Number(isKorean)] || manifestTitle() || name;
  const title = named || (isRing ? ringTitle : "");
  byId("title").textContent = title;
  document.title = title || document.title;
  byId("about").textContent = poster?.about?.[Number(isKorean)] ?? "";
  const steps = poster?.steps || Number(query.get("steps"));
  if (steps) {
    byId("steps").textContent = isKorean ? `레슨 · ${steps}단계` : `Lesson · ${steps} steps`;
    byId("action").textContent = isKorean ? "레슨 시작하기" : "Start the lesson";
  }
  const state = query.get("resume") === "0" ? undefined : storedState();
  if (state) byId("action").textContent = isKorean ? "이어서 하기" : "Continue";
  if (state === "solved") byId("steps").textContent = isKorean ? "레슨 · 해결함" : "Lesson · Solved";
  if (isRing) drawRing(map);
  else drawCluster(map);

  query.delete("map");
  query.delete("title");
  query.delete("steps");
  query.set("lang", root.lang);
  query.set("embed", "1");
  // A lesson waits for its reader at the first step.
  if (!steps) query.set("play", "1");
  // A server that needs the poster's file name needs the playground's too.
  const playground = location.pathname.endsWith(".html") ? "../index.html" : "../";
  const target = `${playground}?${query}${location.hash}`;
  byId("run").setAttribute("href", target);
  byId("run").addEventListener("click", (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    // With an entry in the history, Back would discard the cluster instead of leaving the page.
    event.preventDefault();
    location.replace(target);
  });
  query.delete("embed");
  query.delete("play");
  const address = String(new URL(`${playground}?${query}${location.hash}`, location.href));
  const tooLong = isKorean ? "이 클러스터 열기 (주소가 길어 링크로만 제공합니다)" : "Open this cluster (the address is too long to print)";
  byId("address").setAttribute("href", address);
  byId("address").textContent = address.length <= PRINTED_MAX ? address : tooLong;
})();
