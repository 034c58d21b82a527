// The texts of `tutorial.js`. The frame sends the others, already translated.

import { pageLanguage } from "./host.js";

/** The options in the script's tag. */
export const settings = document.currentScript?.dataset ?? {};

const TEXTS = {
  block: ["Block", "블록"],
  run: ["Run", "실행"],
  again: ["Run again", "다시 실행"],
  stop: ["Stop", "중지"],
  edit: ["Edit", "편집"],
  undo: ["Undo edits", "편집 취소"],
  resume: ["Resume cluster", "클러스터 다시 열기"],
  output: ["Output", "출력"],
  cluster: ["Your cluster", "내 클러스터"],
  loading: ["Loading…", "불러오는 중…"],
  noFrame: [
    "The cluster has not loaded yet. Wait, or press Run to try again.",
    "클러스터를 아직 불러오지 못했습니다. 기다리거나 다시 실행하세요.",
  ],
  noSetup: ["The set-up file did not load:", "설정 파일을 불러오지 못했습니다:"],
};

export function readerLanguage() {
  return (settings.lang ?? pageLanguage() ?? navigator.language).startsWith("ko") ? "ko" : "en";
}

/** @param {keyof typeof TEXTS} key */
export function translate(key) {
  return TEXTS[key][readerLanguage() === "ko" ? 1 : 0];
}
