// The reader's texts, in English and Korean. A `$` stands for the argument.

const TEXTS = {
  tutorial: ["Tutorial", "튜토리얼"],
  image: ["Image not loaded", "불러오지 않은 이미지"],
  loading: ["Loading the page…", "문서를 불러오는 중…"],
  ask: ["Open this tutorial from $?", "$의 튜토리얼을 열까요?"],
  about: [
    "Your browser downloads its text, its images and the files that its commands read. The commands run only in the simulated cluster.",
    "브라우저가 문서와 이미지, 명령이 읽는 파일을 내려받습니다. 명령은 시뮬레이션한 클러스터에서만 실행됩니다.",
  ],
  open: ["Open", "열기"],
  source: ["Source:", "출처:"],
  license: ["by the Kubernetes Authors, CC BY 4.0", "Kubernetes 저자, CC BY 4.0"],
  pasted: ["Pasted text", "붙여 넣은 문서"],
  all: ["Run all", "모두 실행"],
  counts: ["$ blocks passed", "블록 $ 통과"],
  noBlocks: ["This page has no block that can run.", "이 문서에는 실행할 수 있는 블록이 없습니다."],
  listCut: ["This list is too long, so only the first $ entries are shown.", "목록이 너무 길어 앞의 항목만 표시합니다($)."],
  commandsCut: [
    "Only the first $ commands within sentences have a button. Type the others in the terminal.",
    "문장 속 명령이 너무 많아 앞의 명령에만 버튼이 있습니다($). 나머지는 터미널에 입력하세요.",
  ],
  noSection: [
    "GitHub did not list the pages of this section. Try again later, or follow the link to the source above.",
    "GitHub에서 이 섹션의 문서 목록을 받지 못했습니다. 잠시 후 다시 시도하거나 위의 출처 링크를 여세요.",
  ],
  inEnglish: [
    "This translation has no commands to run. Open the English page, which has them.",
    "이 번역에는 실행할 명령이 없습니다. 명령이 있는 영어 문서를 여세요.",
  ],
  diagram: ["This Mermaid diagram is not drawn here.", "이 Mermaid 다이어그램은 여기에서 그리지 않습니다."],
  seeSource: ["See it on the original page", "원본 문서에서 보기"],
  loadImages: ["Load the images from $ and other sites", "$ 등 다른 사이트의 이미지 불러오기"],
  note: ["Note", "참고"],
  tip: ["Tip", "팁"],
  important: ["Important", "중요"],
  warning: ["Warning", "경고"],
  caution: ["Caution", "주의"],
  noPorts: ["not simulated: use curl in the terminal", "시뮬레이션 미지원: 터미널에서 curl을 사용하세요"],
  solution: ["Solution", "풀이"],
  files: ["Files", "파일"],
  labs: ["Labs", "실습"],
  intro: ["Introduction", "소개"],
  step: ["Step $", "단계 $"],
  steps: ["Steps", "단계"],
  finish: ["End", "마무리"],
  passed: ["passed", "통과"],
  start: ["Start", "시작"],
  next: ["Next", "다음"],
  check: ["Check", "확인"],
  checkAgain: ["Check again", "다시 확인"],
  checks: ["$ checks have passed.", "확인 $ 통과"],
  output: ["Its output", "출력 보기"],
  skipSetup: ["Run the set-up again, and skip what fails", "실패하는 명령은 건너뛰고 준비 다시 실행"],
  listing: ["the list of the repository's files", "저장소의 파일 목록"],
  notLoaded: ["Orrery is waiting for $.", "아직 받지 못했습니다: $."],
  without: ["Go on without it", "없이 계속"],
  stored: [
    "$ did not answer, so this is the copy from your last visit.",
    "$에서 응답이 없어 지난번에 받아 둔 사본을 보여 줍니다.",
  ],
  openInTab: ["Open it in a new tab", "새 탭에서 열기"],
  simulated: [
    "This address exists only in the simulation. In the terminal, type: curl $",
    "이 주소는 시뮬레이션 안에만 있습니다. 터미널에 입력하세요: curl $",
  ],
  invalid: ["$ is not an https address.", "https 주소가 아닙니다: $"],
  missing: ["$ has no such page, or it is private.", "$에 해당 문서가 없거나 비공개입니다."],
  limited: [
    "$ refuses further requests for now. Try again later.",
    "$에서 요청을 일시적으로 제한하고 있습니다. 잠시 후 다시 시도하세요.",
  ],
  network: [
    "$ cannot be reached, or does not let other sites read its pages (CORS).",
    "$에 연결할 수 없거나, 다른 사이트에서 문서를 읽도록 허용하지 않습니다(CORS).",
  ],
  "not-text": ["This address at $ is not a Markdown file.", "$의 이 주소는 Markdown 파일이 아닙니다."],
  "too-large": ["This page at $ has more than 1 MB of text.", "$의 이 문서는 1 MB를 넘습니다."],
  failed: ["$ answered with an error.", "$에서 오류로 응답했습니다."],
  retry: ["Try again", "다시 시도"],
  paste: ["Or paste the page's Markdown here:", "문서의 Markdown을 여기에 붙여 넣어도 됩니다:"],
  openPasted: ["Open the pasted text", "붙여 넣은 문서 열기"],
};

/** @typedef {keyof typeof TEXTS} TextKey */

/** @param {string[]} texts In English and in Korean. */
export function inLanguage(texts) {
  return texts[document.documentElement.lang === "ko" ? 1 : 0];
}

/** @param {TextKey} key */
export function say(key, argument = "") {
  return inLanguage(TEXTS[key]).replace("$", () => argument);
}
