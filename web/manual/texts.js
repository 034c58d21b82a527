// The texts around the manual's pages.

const en = {
  manual: "Manual",
  contents: "Contents",
  onThisPage: "On this page",
  skip: "Skip to the text",
  playground: "Playground",
  otherLanguage: "한국어",
  theme: "Switch between light and dark",
  search: "Search the manual",
  results: "Matching sections:",
  searchFailed: "The search could not be loaded. Check your connection and reload the page.",
  openScript: "Open in the playground",
  cluster: "Kubernetes cluster",
  tutorial: "Tutorial",
  back: "Back to the playground",
  noText: "Open or paste Markdown in the playground's editor, then press “Run as a tutorial”.",
};

/** @type {typeof en} */
const ko = {
  manual: "매뉴얼",
  contents: "목차",
  onThisPage: "이 페이지의 내용",
  skip: "본문으로 건너뛰기",
  playground: "플레이그라운드",
  otherLanguage: "English",
  theme: "라이트/다크 테마 전환",
  search: "매뉴얼 검색",
  results: "검색 결과:",
  searchFailed: "검색 기능을 불러오지 못했습니다. 네트워크 연결을 확인하고 새로 고치세요.",
  openScript: "플레이그라운드에서 열기",
  cluster: "쿠버네티스 클러스터",
  tutorial: "튜토리얼",
  back: "플레이그라운드로 돌아가기",
  noText: "플레이그라운드 편집기에서 Markdown을 열거나 붙여 넣은 뒤 ‘튜토리얼로 실행’을 누르세요.",
};

/** @param {string} lang */
export const textsIn = (lang) => (lang === "ko" ? ko : en);
