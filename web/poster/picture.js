// Draws the cluster of a poster as HTML, for web/poster/poster.js and for the lessons' static pages. Its
// styles are in style/poster-picture.css.
//
// This is a classic script, because a sandboxed frame loads modules only with CORS headers.

/** @typedef {{ html: string, label: string, isRing: boolean, masters: number }} Picture */

(function () {
  const WIRES = `<svg class="plane__wires" aria-hidden="true" viewBox="0 0 100 100" preserveAspectRatio="none"><path d="M16 25H36V68M60 25H40V68M38 100V68H80"/></svg>`;
  const SCHEDULER = "M12 2.5l3 1.7v3.5l-3 1.7-3-1.7V4.2zM12 9.5V17M4.5 17v-4h15v4M2.5 17h4v4h-4zM10 17h4v4h-4zM17.5 17h4v4h-4z";
  const CONTROLLERS = "M4 11a8 8 0 0 1 14.5-3.8M19.5 3v5h-5M20 13a8 8 0 0 1-14.5 3.8M4.5 21v-5h5";
  const MASTERS_MAX = 9;
  const WORKERS_MAX = 10;
  const PODS_MAX = 24;

  /**
   * Parses the master count, the etcd leader's number, the unscheduled pods, and each worker's pods.
   * The positions of the hosts that are off follow, each after a hyphen. Only numbers leave this
   * function, so an address cannot add markup.
   * @param {string} text
   */
  function parseMap(text) {
    const [counts, ...off] = text.split("-");
    const numbers = counts.split(".").map(Number);
    const isValid = numbers.length >= 3 && numbers.every((n) => n >= 0 && n < 1000);
    const [masters, leader, unscheduled, ...workers] = isValid ? numbers : [3, 0, 0, 0, 0, 0];
    return { masters: Math.floor(Math.min(masters, MASTERS_MAX)), leader, unscheduled, workers, off: off.map(Number) };
  }

  /** @type {(className: string, content?: string) => string} */
  const span = (className, content = "") => `<span class="${className}">${content}</span>`;

  /** @type {(className: string, count: number) => string} */
  const pods = (className, count) => span(className).repeat(Math.min(count, PODS_MAX));

  /** @type {(kind: string, glyph: string, name: string) => string} */
  const program = (kind, glyph, name) =>
    span(`program program--${kind}`, `<svg viewBox="0 0 24 24" aria-hidden="true"><path d="${glyph}"/></svg><b>${name}</b>`);

  /**
   * @param {ReturnType<typeof parseMap>} map
   * @param {boolean} isKorean
   */
  function drawCluster({ masters, leader, unscheduled, workers, off }, isKorean) {
    /** @param {number} position */
    const state = (position) => (off.includes(position) ? " off" : "");
    const marks = Array.from({ length: masters }, (_, at) =>
      span(`master${at + 1 === leader ? " master--leader" : ""}${state(at)}`),
    );
    const shown = workers.slice(0, WORKERS_MAX);
    const records = pods("record record--waiting", unscheduled) + shown.map((count) => pods("record", count)).join("");
    const hosts = shown.map((count, at) => {
      const parts = [span("host__part", "kubelet"), span("host__pods", pods("pod", count)), span("host__name", `node-${at + 1}`)];
      return span(`host${state(masters + at)}`, parts.join(""));
    });
    const plane = [
      WIRES,
      program("scheduler", SCHEDULER, isKorean ? "스케줄러" : "Scheduler"),
      program("controllers", CONTROLLERS, isKorean ? "컨트롤러 매니저" : "Controller manager"),
      `<b class="hub">${isKorean ? "API 서버" : "API server"}</b>`,
      span("drum", `<b>etcd</b><span>${records}</span>`),
      span("masters", marks.join("")),
    ];
    return span("plane", plane.join("")) + span("workers", hosts.join(""));
  }

  /** @param {ReturnType<typeof parseMap>} map */
  function drawRing({ masters, leader, workers }) {
    const members = Array.from({ length: masters }, (_, at) => {
      const kind = at + 1 === leader ? "member member--leader" : "member";
      const name = workers.length > 0 ? `etcd ${at + 1}` : `m${at + 1}`;
      const angle = (2 * Math.PI * at) / masters;
      const place = `left:${Math.round(50 + 50 * Math.sin(angle))}%;top:${Math.round(50 - 50 * Math.cos(angle))}%`;
      return `<span class="${kind}" style="${place}">${name}</span>`;
    });
    return span("ring", members.join(""));
  }

  /** @type {(count: number, noun: string) => string} */
  const counted = (count, noun) => `${count} ${noun}${count === 1 ? "" : "s"}`;

  /**
   * Returns the picture of a map, and its description. The Raft view and a map without workers are
   * drawn as a ring of etcd members.
   * @type {(text: string, view: string, isKorean: boolean) => Picture}
   */
  function drawPoster(text, view, isKorean) {
    const map = parseMap(text);
    const { masters, workers } = map;
    const isRing = view.startsWith("raft") || workers.length === 0;
    if (isRing) {
      const label = isKorean ? `etcd 멤버 ${masters}개` : counted(masters, "etcd member");
      return { html: drawRing(map), label, isRing, masters };
    }
    const label = isKorean
      ? `마스터 ${masters}대와 워커 ${workers.length}대`
      : `${counted(masters, "master")} and ${counted(workers.length, "worker")}`;
    return { html: drawCluster(map, isKorean), label, isRing, masters };
  }

  Object.assign(globalThis, { drawPoster });
})();
