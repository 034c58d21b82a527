// Draws the poster of embed/index.html. The cluster itself loads on a click.
//
// This is a classic script, because a sandboxed frame loads modules only with CORS headers.

/**
 * An entry of posters.js, or of figures.js, whose `about` is the text of the first step. Texts are in
 * English and Korean.
 * @typedef {object} Poster
 * @property {string[]} title
 * @property {string[]} [about]
 * @property {number} [steps]
 * @property {string} [view]
 * @property {string} [map]
 * @property {boolean} [isRecorded] Whether it plays without the engine.
 */

(async function () {
  /** The longest address that is printed as text. In a PDF file, any address is a link. */
  const PRINTED_MAX = 300;
  /**
   * Why there is no lesson, in English and Korean. All but `no-figure` come from `web/embed/lesson.js`.
   * @type {Record<string, string[]>}
   */
  const ERRORS = {
    network: [
      "The download failed. Check your connection and reload the page. A file on another site needs the header Access-Control-Allow-Origin.",
      "파일을 내려받지 못했습니다. 네트워크 연결을 확인하고 페이지를 새로 고치세요. 다른 사이트의 파일에는 Access-Control-Allow-Origin 헤더가 필요합니다.",
    ],
    status: [
      "The server answered with STATUS. Check the address. If the site turns Markdown into pages, end the file's name with .md.txt.",
      "서버 응답은 STATUS입니다. 주소를 확인하세요. 사이트가 Markdown을 웹 페이지로 변환한다면 파일 이름을 .md.txt로 끝내세요.",
    ],
    html: [
      "The server sent a web page instead of the file. Check the address. If the site turns Markdown into pages, end the file's name with .md.txt.",
      "서버가 파일 대신 웹 페이지를 보냈습니다. 주소를 확인하세요. 사이트가 Markdown을 웹 페이지로 변환한다면 파일 이름을 .md.txt로 끝내세요.",
    ],
    "no-lesson": [
      "The file is not a lesson. A Markdown lesson has code blocks of the language orrery, and a script has a cluster line or steps.",
      "레슨 파일이 아닙니다. Markdown 레슨에는 언어가 orrery인 코드 블록이, 스크립트에는 cluster 줄이나 단계가 있어야 합니다.",
    ],
    "too-large": ["The file is larger than 300 kB.", "파일 크기가 300 kB를 넘습니다."],
    "no-figure": [
      "There is no figure with this name. The manual's page Figures lists the names.",
      "이런 이름의 그림은 없습니다. 매뉴얼의 그림 페이지에서 이름을 확인하세요.",
    ],
  };
  const query = new URLSearchParams(location.search);
  const figure = query.get("figure");
  /** What the playground opens. It knows a figure as an entry of the library. */
  const hash = figure === null ? location.hash : `#example=${figure}`;
  const root = document.documentElement;
  /** @type {Record<string, Poster>} */
  const figures = Reflect.get(globalThis, "figures");
  /** @type {(map: string, view: string, isKorean: boolean) => { html: string, isRing: boolean, masters: number }} */
  const drawPoster = Reflect.get(globalThis, "drawPoster");
  const isFigure = figure !== null && Object.hasOwn(figures, figure);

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

  /** Returns the manifest or the lesson in the address. */
  function hashText() {
    try {
      return decodeURIComponent(hash).replace(/^#(yaml|lesson)=/, "");
    } catch {
      // A truncated link still gets a poster, without a title.
      return "";
    }
  }

  /** Returns the kind and name of the manifest's first object. */
  function manifestTitle() {
    const [kind, name] = [/^kind: *(\S+)/m.exec(hashText()), /^ +name: *(\S+)/m.exec(hashText())];
    return kind && name ? `${kind[1]} ${name[1]}` : "";
  }

  /**
   * Returns the map of a lesson's cluster before its first step.
   * @param {string} script
   */
  function lessonMap(script) {
    const kind = /^cluster +(\S+)/m.exec(script)?.[1] ?? "teaching";
    const isFull = kind === "teaching" || kind === "hard-way";
    const masters = /^masters +(\d)/m.exec(script)?.[1] ?? (isFull || kind === "etcd" ? 3 : 1);
    const added = Number(/^nodes +(\d+)/m.exec(script)?.[1] ?? 0) + (script.match(/^node /gm)?.length ?? 0);
    // A map without workers is drawn as a ring of etcd members.
    const workers = kind === "etcd" ? 0 : Math.min(added || (isFull ? 3 : 1), 10);
    return `${masters}.0.0${".0".repeat(workers)}`;
  }

  /**
   * Returns the poster of a lesson in Markdown, or of a script.
   * @param {string} text
   * @returns {Poster}
   */
  function lessonPoster(text) {
    const source = text.replaceAll("\r", "");
    const blocks = source.match(/^```orrery *\n[^]*?^```/gm);
    const prose = source.replace(/^```[^]*?^```.*/gm, "");
    const script = (blocks?.join("\n") ?? source).replace(/<<(\w+)\n[^]*?^\1$/gm, "");
    const [, heading = "", rest = ""] = /^# +(.*)([^]*)/m.exec(prose) ?? [];
    // A script has no summary: its directives follow its title.
    const summary = blocks ? rest.split(/^#/m)[0].trim().split(/\n\s*\n/)[0] : "";
    const [title, about] = [heading, summary].map((it) => it.replace(/\[([^[\]]*)\]\([^()]*\)|`|\*\*/g, "$1"));
    const steps = (blocks ? prose.match(/^## /gm) : script.match(/^(beat|task|action)( |$)/gm))?.length;
    return { title: [title, title], about: [about, about], steps, map: lessonMap(script) };
  }

  /**
   * Replaces the poster with the reason why a lesson did not open.
   * @param {string} error A key of `ERRORS`, or an HTTP status.
   * @param {boolean} isKorean
   */
  function showError(error, isKorean) {
    const messages = Object.hasOwn(ERRORS, error) ? ERRORS[error] : ERRORS.status;
    const status = /^HTTP \d+$/.test(error) ? error : "HTTP";
    document.title = isKorean ? "레슨을 열지 못했습니다" : "The lesson did not open";
    byId("title").textContent = document.title;
    byId("about").textContent = messages[Number(isKorean)].replace("STATUS", status);
    const text = /** @type {HTMLElement} */ (byId("title").parentElement);
    add(text, "poster__file", query.get("file") ?? query.get("figure") ?? "");
    text.setAttribute("role", "alert");
    document.body.classList.add("poster-error");
    for (const id of ["picture", "run", "address"]) byId(id).remove();
  }

  /** Returns the map that the address implies. A manifest's pods wait for the scheduler. */
  function impliedMap() {
    if (query.has("members")) return `${query.get("members")}.0.0`;
    const replicas = /^ +replicas: *(\d{1,3})/m.exec(hashText())?.[1];
    const pods = replicas ?? Number(/^ +containers:/m.test(hashText()));
    return `${query.get("masters") ?? 3}.0.${pods}.0.0.0`;
  }

  /**
   * Returns the entry of the library with this name. A figure needs only the smaller of the lists.
   * @param {string} name
   * @returns {Promise<Poster | undefined>}
   */
  async function libraryEntry(name) {
    if (isFigure) return figures[name];
    if (!name) return undefined;
    const script = Object.assign(document.createElement("script"), { src: "posters.js" });
    await new Promise((resolve) => {
      script.onload = script.onerror = resolve;
      document.head.append(script);
    });
    /** @type {Record<string, Poster>} */
    const posters = Reflect.get(globalThis, "posters") ?? {};
    return Object.hasOwn(posters, name) ? posters[name] : undefined;
  }

  /** Shows the picture of the figure's first step, which `cargo xtask picture figures` has traced. */
  function showFigure() {
    const stem = `figures/${figure}${root.lang === "ko" ? ".ko" : ""}`;
    const narrow = Object.assign(document.createElement("source"), { media: "(max-width: 559px)", srcset: `${stem}.narrow.svg` });
    const image = Object.assign(document.createElement("img"), { alt: "" });
    const picture = document.createElement("picture");
    // Outside the element, the image would load its own file too.
    picture.append(narrow, image);
    image.src = `${stem}.svg`;
    byId("picture").append(picture);
    document.body.classList.add("poster-figure");
    const parts = (byId("about").textContent ?? "").replaceAll("**", "").split("`");
    /** @param {string} textContent */
    const code = (textContent) => Object.assign(document.createElement("code"), { textContent });
    byId("about").replaceChildren(...parts.map((part, at) => (at % 2 ? code(part) : part)));
  }

  /**
   * Returns what a click downloads: from its size with Brotli to that with gzip.
   * @param {Poster | undefined} poster
   * @param {string | undefined} state
   */
  function downloadSize(poster, state) {
    const panes = (query.get("view") ?? "").split(",");
    const hasOnlyRecordedPanes = panes.every((pane) => ["", "placement", "raft", "time", "terminal"].includes(pane));
    const isRecorded = poster?.isRecorded && hasOnlyRecordedPanes && state !== "begun";
    return byId("size").dataset[isRecorded ? "recorded" : "live"];
  }

  /** Returns "solved", "begun" or "step" if the embed has stored a reader's work: page/src/workspace/resume.rs. */
  function storedState() {
    const settings = ["view", "seed", "masters", "members", "scene"].map((key) => query.get(key) ?? "");
    try {
      const key = `orrery.embed ${settings.join(" ")} ${hash}`;
      return (sessionStorage.getItem(key) ?? localStorage.getItem(key))?.split(" ")[0];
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

  const error = query.get("error");
  if (error) return showError(error, isKorean);

  const name = figure ?? /^#example=([\w-]+)/.exec(hash)?.[1] ?? query.get("scene") ?? "";
  const ofLibrary = await libraryEntry(name);
  const hasLibrary = isFigure || "posters" in globalThis;
  if (figure !== null && !ofLibrary) return showError(hasLibrary || !name ? "no-figure" : "network", isKorean);
  const poster = hash.startsWith("#lesson=") ? lessonPoster(hashText()) : ofLibrary;
  const view = poster?.view || query.get("view") || "";
  const { html, isRing, masters } = drawPoster(query.get("map") || poster?.map || impliedMap(), view, isKorean);
  const ringTitle = isKorean ? `Raft: etcd 멤버 ${masters}개` : `Raft: etcd cluster of ${masters}`;
  const named = query.get("title") || poster?.title[Number(isKorean)] || manifestTitle() || name;
  const title = named || (isRing ? ringTitle : "");
  byId("title").textContent = title;
  document.title = title || document.title;
  byId("about").textContent = poster?.about?.[Number(isKorean)] ?? "";
  const steps = poster?.steps || Number(query.get("steps"));
  if (isFigure) {
    byId("action").textContent = isKorean ? `다음 (2/${steps})` : `Next (2 of ${steps})`;
  } else if (steps) {
    byId("steps").textContent = isKorean ? `레슨 · ${steps}단계` : `Lesson · ${steps} ${steps === 1 ? "step" : "steps"}`;
    byId("action").textContent = isKorean ? "레슨 시작하기" : "Start the lesson";
  }
  const state = query.get("resume") === "0" ? undefined : storedState();
  if (state) byId("action").textContent = isKorean ? "이어서 하기" : "Continue";
  if (state === "solved") byId("steps").textContent = isKorean ? "레슨 · 해결함" : "Lesson · Solved";
  const size = downloadSize(poster, state);
  byId("size").textContent = isKorean ? `${size}를 내려받습니다` : `Loads ${size}`;
  if (isFigure) showFigure();
  else byId("picture").innerHTML = html;

  query.delete("map");
  query.delete("title");
  query.delete("steps");
  query.set("lang", root.lang);
  query.set("embed", "1");
  // A lesson waits for its reader at the first step.
  if (!steps) query.set("play", "1");
  const step = query.get("step");
  // The poster is the figure's first step.
  if (isFigure && !step) query.set("step", "2");
  // A server that needs the poster's file name needs the playground's too.
  const playground = location.pathname.endsWith(".html") ? "../index.html" : "../";
  const target = `${playground}?${query}${hash}`;
  byId("run").setAttribute("href", target);
  byId("run").addEventListener("click", (event) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    // With an entry in the history, Back would discard the cluster instead of leaving the page.
    event.preventDefault();
    location.replace(target);
  });
  if (!step) query.delete("step");
  query.delete("figure");
  query.delete("embed");
  query.delete("play");
  const address = String(new URL(`${playground}?${query}${hash}`, location.href));
  const tooLong = isKorean ? "이 클러스터 열기 (주소가 길어 링크로만 제공합니다)" : "Open this cluster (the address is too long to print)";
  byId("address").setAttribute("href", address);
  byId("address").textContent = address.length <= PRINTED_MAX ? address : tooLong;
})();
