// The launch page of a SCORM package: lists its lessons, embeds one, and records their outcomes.

import { Progress } from "./platform.js";

const TEXTS = {
  en: {
    title: "Kubernetes lessons",
    score: (/** @type {number} */ solved, /** @type {number} */ all) => `${solved} of ${all} solved`,
    solved: "Solved",
    shown: "Solution seen",
    absent: "No learning platform is connected, so your progress is not saved.",
    failed: "The learning platform did not save your progress. Open this activity again from the platform.",
    otherLanguage: "한국어",
  },
  ko: {
    title: "쿠버네티스 레슨",
    score: (/** @type {number} */ solved, /** @type {number} */ all) => `${all}개 중 ${solved}개 완료`,
    solved: "완료",
    shown: "풀이 확인함",
    absent: "연결된 학습 플랫폼이 없어 진도가 저장되지 않습니다.",
    failed: "학습 플랫폼에 진도를 저장하지 못했습니다. 플랫폼에서 이 활동을 다시 열어 주세요.",
    otherLanguage: "English",
  },
};

/** @param {string} id */
const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

// The script is beside this one only in a package.
/** @type {typeof import("../../embed/orrery.js")} */
const { embed } = await import(String(new URL("page/embed/orrery.js", import.meta.url)));
/** @type {import("../package.js").Lesson[]} */
const lessons = JSON.parse(byId("lessons").textContent ?? "");
const progress = new Progress(lessons.map(({ name }) => name));
const root = document.documentElement;
let lang = initialLanguage();
/** @type {ReturnType<typeof embed> | undefined} */
let cluster;

/**
 * Returns the language of the link, else of the page that packed this, else of the platform's page, else the browser's.
 * @returns {"en" | "ko"}
 */
function initialLanguage() {
  const host = /^(en|ko)\b/.exec(window.frameElement?.ownerDocument.documentElement.lang ?? "");
  const asked = new URLSearchParams(location.search).get("lang");
  return /^ko/i.test(asked || root.dataset.packedIn || host?.[1] || navigator.language) ? "ko" : "en";
}

/**
 * Changes a text only if it differs, so that screen readers do not repeat a live region.
 * @param {Element} element
 * @param {string} text
 */
function setText(element, text) {
  if (element.textContent !== text) element.textContent = text;
}

function render() {
  const texts = TEXTS[lang];
  root.lang = lang;
  document.title = texts.title;
  setText(byId("title"), texts.title);
  setText(byId("score"), texts.score(progress.solved, lessons.length));
  setText(byId("warning"), progress.platform === "saved" ? "" : texts[progress.platform]);
  setText(byId("language"), texts.otherLanguage);
  byId("language").lang = lang === "ko" ? "en" : "ko";
  lessons.forEach(({ name, title }, index) => {
    const [button, outcome] = [buttons[index], progress.outcomes.get(name)];
    button.setAttribute("aria-current", String(name === progress.current));
    button.dataset.outcome = outcome ?? "";
    setText(button.children[0], title[lang]);
    setText(button.children[1], outcome ? texts[outcome] : "");
  });
}

/**
 * Embeds the lesson `name`, or resumes it from a link to its session.
 * @param {string} name
 * @param {string} [session]
 */
function open(name, session) {
  const index = lessons.findIndex((lesson) => lesson.name === name);
  const { title, fragment } = lessons[index];
  // The events of a lesson that is not in the library have no ID.
  const libraryId = /^example=(.*)/.exec(fragment)?.[1];
  const options = { src: `page/?resume=0#${session ?? fragment}`, load: "eager", lang, title: title[lang] };
  cluster?.destroy();
  cluster = embed(byId("player"), options);
  cluster.on("lesson", (/** @type {{ id: string, outcome: "solved" | "shown" | null }} */ { id, outcome }) => {
    if (!outcome || (libraryId && id !== libraryId)) return;
    progress.record(name, outcome);
    render();
  });
  progress.open(name);
  render();
  const [list, { offsetLeft, offsetTop }] = [byId("list"), buttons[index]];
  // `scrollIntoView` would also scroll the platform's page.
  list.scrollTo(offsetLeft - list.clientWidth / 8, offsetTop - list.clientHeight / 2);
}

const buttons = lessons.map(({ name }) => {
  const button = Object.assign(document.createElement("button"), { type: "button" });
  button.append(document.createElement("span"), " ", document.createElement("small"));
  button.addEventListener("click", () => {
    // The open lesson starts again only if it has an outcome, so a stray click loses no work.
    if (name !== progress.current || progress.outcomes.has(name)) open(name);
  });
  byId("list").appendChild(document.createElement("li")).append(button);
  return button;
});

byId("language").addEventListener("click", async () => {
  lang = lang === "ko" ? "en" : "ko";
  render();
  const before = cluster;
  const state = await before?.getState();
  if (cluster === before) open(progress.current, state.replace(/^#/, ""));
});
addEventListener("pagehide", () => progress.finish());
// A page that returns from the back/forward cache has ended its session.
addEventListener("pageshow", ({ persisted }) => persisted && location.reload());
root.dataset.theme = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
open(progress.current);
