// The texts of `tutorial.js`. The frame sends the others, already translated.

import { pageLanguage } from "./host.js";

/** The options in the script's tag. */
export const settings = document.currentScript?.dataset ?? {};

const TEXTS = {
  block: ["Block", "블록"],
  run: ["Run", "실행"],
  again: ["Run again", "다시 실행"],
  save: ["Save", "저장"],
  apply: ["Apply", "적용"],
  place: ["Runs on", "실행 위치"],
  workstation: ["Workstation", "워크스테이션"],
  stop: ["Stop", "중지"],
  trace: ["Trace", "과정 보기"],
  edit: ["Edit", "편집"],
  undo: ["Undo edits", "편집 취소"],
  resume: ["Resume cluster", "클러스터 다시 열기"],
  output: ["Output", "출력"],
  cluster: ["Your cluster", "내 클러스터"],
  loading: ["Loading…", "불러오는 중…"],
  noFrame: [
    "The cluster has not loaded yet. Wait, or run again.",
    "클러스터를 불러오지 못했습니다. 기다리거나 다시 실행하세요.",
  ],
  noSetup: ["The set-up file did not load:", "설정 파일을 불러오지 못했습니다:"],
  progress: ["Progress", "진도"],
  blocked: [
    "Storage is blocked, so your progress is not saved.",
    "저장소가 차단되어 진도가 저장되지 않습니다.",
  ],
  full: [
    "Storage is full, so your new progress is not saved.",
    "저장소가 가득 차서 새 진도가 저장되지 않습니다.",
  ],
  conflict: [
    "Another tab has continued, so this tab's progress is not saved.",
    "다른 탭에서 진행해서 이 탭의 진도가 저장되지 않습니다.",
  ],
  damaged: [
    "The saved progress was damaged, and has been set aside.",
    "저장된 진도가 손상되어 따로 보관했습니다.",
  ],
  useOther: ["Keep only the other tab's", "다른 탭의 진도만 남기기"],
  useOwn: ["Keep only this tab's", "이 탭의 진도만 남기기"],
  download: ["Save cluster as file", "클러스터를 파일로 저장"],
  deleteOthers: ["Delete other tutorials' progress", "다른 튜토리얼의 진도 삭제"],
  close: ["Close", "닫기"],
};

/** @typedef {keyof typeof TEXTS} TextKey */

export function readerLanguage() {
  return (settings.lang ?? pageLanguage() ?? navigator.language).startsWith("ko") ? "ko" : "en";
}

/** @param {TextKey} key */
export function translate(key) {
  return TEXTS[key][readerLanguage() === "ko" ? 1 : 0];
}
