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
  noListing: [
    "GitHub did not list the repository's files, perhaps because of its hourly limit. Commands can read files by name, but no folders.",
    "GitHub에서 저장소의 파일 목록을 받지 못했습니다. 시간당 요청 한도 때문일 수 있습니다. 이름을 지정한 파일은 읽을 수 있지만 폴더는 읽지 못합니다.",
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

/** @param {TextKey} key */
export function say(key, argument = "") {
  return TEXTS[key][document.documentElement.lang === "ko" ? 1 : 0].replace("$", () => argument);
}
