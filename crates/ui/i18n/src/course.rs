//! Messages for the course: the Learn view, the lesson player and the exam.

crate::texts! {
    VIEW_LEARN = "Learn", "학습";
    LEARN_TITLE = "Learn Kubernetes on a cluster you can pause, rewind and break.",
        "멈추고, 되감고, 고장 낼 수 있는 클러스터로 쿠버네티스를 배웁니다.";
    LEARN_ABOUT = "It is simulated in this tab, with nothing to install. In each lesson you \
         predict, watch, read why, and then do it yourself.",
        "이 탭에서 시뮬레이션하므로 설치할 것이 없습니다. 레슨마다 예측하고, 지켜보고, 이유를 읽은 \
         뒤 직접 해 봅니다.";
    LEARN_MASTERS = "On each master", "마스터";
    LEARN_WORKERS = "On each worker", "워커";
    LEARN_FIRST = "Start here", "여기서 시작";
    LEARN_LAST = "Where you stopped", "이어서 하기";
    LEARN_START = "Start", "시작";
    LEARN_CONTINUE = "Continue", "계속";
    LEARN_DAILY = "Today’s challenge", "오늘의 챌린지";
    LEARN_PATHS = "Further paths, in any order", "다른 과정(순서 무관)";
    LEARN_DONE = "You have solved every lesson of this path.", "이 과정의 레슨을 모두 마쳤습니다.";
    PATH_FIRST = "First steps", "첫걸음";
    PATH_FIRST_ABOUT = "From one pod to an update that no user notices.",
        "파드 하나에서 시작해 무중단 업데이트까지 배웁니다.";
    PATH_CLUSTER = "How the cluster works", "클러스터 동작 원리";
    PATH_CLUSTER_ABOUT = "etcd, the API server, the scheduler and the kubelet, one by one.",
        "etcd, API 서버, 스케줄러, kubelet을 하나씩 살펴봅니다.";
    PATH_PRODUCTION = "Running in production", "프로덕션 운영";
    PATH_PRODUCTION_ABOUT = "Keep serving through drains, spikes and a lost zone.",
        "드레인, 트래픽 급증, 가용 영역 장애에도 서비스를 유지합니다.";
    PATH_SUBJECTS = "CKA and CKAD subjects", "CKA·CKAD 시험 주제";
    PATH_SUBJECTS_ABOUT = "What the exams ask beyond the other paths.",
        "다른 과정에서 다루지 않은 시험 범위를 배웁니다.";
    PATH_PRACTICE = "Exam practice", "시험 연습";
    PATH_PRACTICE_ABOUT = "Repair or build, one challenge at a time or against the clock.",
        "고치고 만드는 챌린지를 하나씩, 또는 시간을 재며 풉니다.";
    LEARN_FURTHER = "Further reading", "더 읽을거리";
    PROGRESS_NOTE = "Progress stays in this browser, and Safari may delete it after a week without a visit. Save it to a file to keep it.",
        "진도는 이 브라우저에만 저장되며, Safari는 일주일 동안 방문하지 않으면 지울 수 있습니다. 파일로 저장해 두세요.";
    PROGRESS_DAMAGED = "The stored progress was damaged. It was set aside, and nothing is lost by \
         going on.",
        "저장된 진도가 손상되어 따로 보관했습니다. 계속 진행해도 덮어쓰지 않습니다.";
    PROGRESS_OPENED = "Added the progress from the file.", "파일의 진도를 합쳤습니다.";
    PROGRESS_UNREADABLE = "This progress file is damaged.", "진도 파일이 손상되었습니다.";
    OUTCOME_SOLVED = "Solved", "완료";
    OUTCOME_SHOWN = "Solution seen", "풀이 확인함";
    EXAM = "Timed exam", "모의 시험";
    EXAM_RULES = "12 tasks, drawn by the weights of the exam's domains. You have 60 minutes and no \
         hints, and your work is graded at the end.",
        "시험 영역의 비중에 맞춰 뽑은 12문제를 힌트 없이 60분 안에 풉니다. 채점은 끝난 뒤에 합니다.";
    EXAM_START_CKA = "Start in CKA style", "CKA 유형으로 시작";
    EXAM_START_CKAD = "Start in CKAD style", "CKAD 유형으로 시작";
    EXAM_FINISH = "Finish the exam", "시험 종료";
    EXAM_BACK = "Back to the exam", "시험으로 돌아가기";
    PLAYER = "Lesson", "레슨";
    PLAYER_PREDICT = "Play and find out", "재생해서 확인";
    PLAYER_NO_IDEA = "No idea", "모르겠음";
    PLAYER_GUESS = "Your prediction", "내 예측";
    PLAYER_ANSWER = "What happened", "실제 결과";
    PLAYER_SKIP = "Skip", "건너뛰기";
    PLAYER_HINT = "Hint", "힌트";
    PLAYER_RESET = "Reset", "초기화";
    PLAYER_SHOW = "Show me", "풀이 보기";
    PLAYER_CHECKING = "checking…", "확인 중…";
    PLAYER_HOLDS = "Met", "충족";
    PLAYER_OPEN = "Not met", "미충족";
    PLAYER_RECAP = "Recap", "정리";
    PLAYER_WAIT = "+1 min", "+1분";
    PLAYER_WAIT_LABEL = "Fast-forward one minute", "1분 빨리 감기";
    PLAYER_CONTINUED = "The lesson continues from its own solution. Your attempt is kept as a branch.",
        "레슨은 예시 풀이에서 이어집니다. 직접 푼 내용은 따로 남아 있습니다.";
    PLAYER_NEXT_CHALLENGE = "Next challenge", "다음 챌린지";
    PLAYER_NEXT_LESSON = "Next lesson", "다음 레슨";
    PLAYER_KEEP = "Keep playing", "계속 실험하기";
    PLAYER_OUTPUT = "Show the terminal", "터미널 보기";
    PLAYER_END = "End of the lesson", "레슨 끝";
    PLAYER_MORE = "More lessons", "다른 레슨 보기";
    PLAYER_MOVING = "Replaying the cluster…", "클러스터를 재현하는 중…";
    PLAYER_CLOCK = "The cluster’s time", "클러스터 시간";
    PLAYER_FAILED = "This lesson has an error in line", "레슨에 오류가 있습니다. 줄";
    PLAYER_RUN = "Run in the terminal", "터미널에서 실행";
    EDIT_LESSON = "Edit this lesson", "이 레슨 편집하기";
    MAKE_LESSON = "Make a lesson from this", "이 작업으로 레슨 만들기";
    TRY_LESSON = "Try it", "실행해 보기";

    /// The state of a task's checks.
    checks_met(met: usize, all: usize) = "{met} of {all} checks", "{all}개 중 {met}개 충족";
    /// The number of solved lessons or challenges.
    solved_of(solved: usize, all: usize) = "{solved} of {all} solved", "{all}개 중 {solved}개 완료";
    /// The length of a path.
    lesson_count(all: usize) = "{all} lessons", "레슨 {all}개";
    /// The number of challenges.
    challenge_count(all: usize) = "{all} challenges", "챌린지 {all}개";
    /// The time left in an exam.
    minutes_left(minutes: u64) = "{minutes} min left", "{minutes}분 남음";
}
