//! Messages for the panels around the centre: editor, terminal, Activity, Details and Objects.

use orrery_view::inspector::StageView;

use crate::{Lang, Message, Texts};

crate::texts! {
    FILES = "Files", "파일";
    NEW_FILE = "New file", "새 파일";
    EXAMPLES = "Examples", "예제";
    EDITOR_LABEL = "Manifest", "매니페스트";
    APPLY = "Apply", "적용";
    NOT_CHECKED_YET = "Not checked yet", "검사 대기 중";
    NO_PROBLEMS = "The YAML is valid", "YAML 형식이 올바릅니다";
    PROBLEMS = "Errors and warnings", "오류와 경고";
    SEVERITY_ERROR = "error", "오류";
    SEVERITY_WARNING = "warning", "경고";
    SEVERITY_NOTE = "note", "참고";
    EDITOR_EMPTY = "This file is empty", "빈 파일";
    TERMINAL = "Terminal", "터미널";
    TERMINAL_OUTPUT = "Terminal output", "터미널 출력";
    TERMINAL_INPUT = "Command", "명령";
    TERMINAL_HINT_ETCD = "Try etcdctl member list", "예: etcdctl member list";
    TERMINAL_HINT = "Try kubectl get pods", "예: kubectl get pods";
    EDITOR_PLACEHOLDER = "Paste your YAML here, then press Apply.", "여기에 YAML을 붙여 넣고 ‘적용’을 누르세요.";
    TERMINAL_LOGGED_IN = "type exit to log out", "로그아웃하려면 exit";
    TERMINAL_IN_CONTAINER = "container shell; type exit to leave", "컨테이너 셸, 종료하려면 exit";
    TERMINAL_READS = "Ctrl+D ends the input", "입력을 끝내려면 Ctrl+D";
    TERMINAL_BUSY = "running; Ctrl+C stops it", "실행 중, 중단하려면 Ctrl+C";
    TERMINAL_PAUSED = "waiting while time is paused; Ctrl+C stops it", "시간이 멈춰 대기 중, 중단하려면 Ctrl+C";
    RECORD = "Activity", "동작 로그";
    RECORD_SEARCH = "Search activity", "동작 로그 검색";
    RECORD_EMPTY = "No matches", "일치하는 항목 없음";
    RECORD_EMPTY_HINT = "Try fewer filters.", "필터를 줄여 보세요.";
    RECORD_CLEAR = "Clear filters", "필터 초기화";
    RECORD_FIRST_HOSTS = "The first hosts. Search to find others.", "일부 호스트만 표시합니다. 나머지는 검색하세요.";
    RECORD_ALL_HOSTS = "all hosts", "모든 호스트";
    KIND_COMMAND = "You", "사용자";
    KIND_MESSAGE = "Messages", "메시지";
    KIND_RAFT = "Raft", "Raft";
    KIND_WRITE = "Writes", "쓰기";
    KIND_ACTION = "Actions", "동작";
    INSPECTOR = "Details", "상세";
    TAB_WHY = "Why", "원인 보기";
    TAB_SUMMARY = "Summary", "요약";
    TAB_YAML = "YAML", "YAML";
    TAB_EVENTS = "Events", "이벤트";
    TAB_LOGS = "Logs", "로그";
    NO_LOGS = "This pod has no logs until it starts on a node.",
        "파드가 노드에서 시작되기 전에는 로그가 없습니다.";
    LOGS_EMPTY = "This pod has written nothing to stdout or stderr yet.",
        "이 파드는 아직 stdout과 stderr에 아무것도 출력하지 않았습니다.";
    LOGS_OF_PODS_ONLY = "Logs belong to pods. Select a pod to read them.",
        "로그는 파드에 있습니다. 파드를 선택하세요.";
    LOGS_NOT_SIMULATED = "This cluster runs no containers, so its pods have no logs.",
        "이 클러스터는 컨테이너를 실행하지 않으므로 파드에 로그가 없습니다.";
    LOGS_OF_COMPONENT =
        "A simulated component prints only its failures here. Activity, in the Menu, lists what it does.",
        "시뮬레이션된 컴포넌트는 오류만 여기에 출력합니다. 컴포넌트가 한 일은 메뉴의 동작 로그에 있습니다.";
    TRACE_COMMAND = "Trace this command", "이 명령의 과정 보기";
    STEP_BEFORE = "Back", "이전";
    STEP_NEXT = "Next", "다음";
    QUEUES = "Queues", "큐";
    QUEUES_EMPTY = "All queues are empty", "대기 중인 항목 없음";
    RECENT_ACTIVITY = "Recent activity", "최근 작업";
    LED_TO_THIS = "What led to this", "이렇게 된 과정";
    HOW_IT_CAME_IN = "The request that created it", "생성 요청이 저장되기까지";
    PASSED_UNCHANGED = "passed", "통과";
    STAGE_AUTHENTICATION = "Authentication", "인증";
    STAGE_AUDIT = "Audit", "감사";
    STAGE_FAIRNESS = "Priority and fairness", "API 우선순위 및 공정성";
    STAGE_AUTHORIZATION = "Authorization", "인가";
    STAGE_MUTATING = "Mutating admission", "Mutating 어드미션";
    STAGE_VALIDATION = "Validation", "유효성 검사";
    STAGE_VALIDATING = "Validating admission", "Validating 어드미션";
    STAGE_STORAGE = "Storage", "저장";
    SCHEDULING = "Scheduling decision", "스케줄링 결과";
    SCORES = "Node scores", "노드별 점수";
    SCORE_NODE = "node", "노드";
    SCORE_TOTAL = "total", "합계";
    SCORE_CHOSEN = "selected", "선택됨";
    NO_EVENTS = "No events", "이벤트 없음";
    NO_EVENTS_HINT = "Events that components report about this object appear here.",
        "컴포넌트가 이 오브젝트에 대해 보고한 이벤트가 표시됩니다.";
    NO_CAUSES = "It has existed since the cluster started.", "클러스터가 시작될 때부터 있었습니다.";
    NO_YAML = "Only API objects have YAML.", "YAML은 API 오브젝트에만 있습니다.";
    IS_GONE = "It does not exist at this point in time.", "이 시점에는 존재하지 않습니다.";
    OBJECTS_TREE = "Objects by owner", "소유 관계별 오브젝트";
    CLUSTER_SCOPE = "Cluster", "클러스터";
    OBJECTS_EMPTY = "No objects yet", "아직 오브젝트 없음";
    COPY_YAML = "Copy YAML", "YAML 복사";

    messages_count(count: usize) = "{count} message{s}", "메시지 {count}개";
    /// The number of queued and in-progress items in a work queue.
    queue_load(waiting: usize, working: usize) =
        "{waiting} waiting, {working} in progress", "대기 {waiting}개, 처리 중 {working}개";
    and_more(count: usize) = "and {count} more", "외 {count}개";
    /// A position in a file.
    at_line(line: u32, col: u32) = "line {line}, column {col}", "{line}행 {col}열";
    /// The screen reader's substitute for long output.
    lines_printed(lines: usize) = "{lines} lines printed", "{lines}줄 출력";
    /// The reason that a pod's logs cannot be read.
    logs_unreachable(node: &str) =
        "The logs cannot be read while the kubelet on {node} is down.",
        "{node}의 kubelet이 중지되어 로그를 읽을 수 없습니다.";
    /// The number of rows in the Activity log.
    record_rows(rows: usize) = "{rows} row{s}", "{rows}행";
    repeated(from: &str, count: u32) = "{from}, {count} times", "{from}, {count}회";
    once(from: &str) = "{from}", "{from}";
    /// The etcd revision of a write.
    stored_as(revision: &str) = "revision {revision}", "리비전 {revision}";
    /// The accessible name of a file's close button.
    close_named(file: &str) = "Close {file}", "{file} 닫기";
}

/// Returns an Event's source and count.
pub fn event_from(from: &str, count: u32) -> Message {
    if count > 1 { repeated(from, count) } else { once(from) }
}

/// Returns the name of a request stage.
pub const fn stage(stage: StageView) -> Texts {
    match stage {
        StageView::Authentication => STAGE_AUTHENTICATION,
        StageView::Audit => STAGE_AUDIT,
        StageView::Fairness => STAGE_FAIRNESS,
        StageView::Authorization => STAGE_AUTHORIZATION,
        StageView::MutatingAdmission => STAGE_MUTATING,
        StageView::Validation => STAGE_VALIDATION,
        StageView::ValidatingAdmission => STAGE_VALIDATING,
        StageView::Storage => STAGE_STORAGE,
    }
}

/// Returns the short column heading for the score plugin `name`.
pub fn plugin(name: &str, lang: Lang) -> &str {
    let texts = match name {
        "NodeResourcesFit" => ["free", "여유"],
        "NodeResourcesBalancedAllocation" => ["balance", "균형"],
        "PodTopologySpread" => ["spread", "분산"],
        "ImageLocality" => ["image", "이미지"],
        "TaintToleration" => ["taint", "테인트"],
        "NodeAffinity" => ["affinity", "어피니티"],
        "InterPodAffinity" => ["pods", "파드"],
        other => return other,
    };
    texts[lang]
}

/// Translates the status of a process.
pub fn process_status(status: &str, lang: Lang) -> &str {
    match (lang, status) {
        (Lang::Ko, "Running") => "실행 중",
        (Lang::Ko, "Starting") => "시작 중",
        (Lang::Ko, "Stopped") => "중지됨",
        (Lang::Ko, "Failed") => "실패",
        (Lang::Ko, "Unknown") => "알 수 없음",
        _ => status,
    }
}
