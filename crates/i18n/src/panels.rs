//! Messages for the panels around the stage: editor, terminal, Activity, Details and Objects.

use super::{Lang, counted, messages};
use orrery_view::inspector::StageView;

messages! {
    files = "Files", "파일";
    new_file = "New file", "새 파일";
    examples = "Examples", "예제";
    editor_label = "Manifest", "매니페스트";
    apply = "Apply", "적용";
    not_checked_yet = "Not checked yet", "검사 대기 중";
    no_problems = "The YAML is valid", "YAML 형식이 올바릅니다";
    problems = "Errors and warnings", "오류와 경고";
    severity_error = "error", "오류";
    severity_warning = "warning", "경고";
    severity_note = "note", "참고";
    editor_empty = "This file is empty", "빈 파일";
    terminal = "Terminal", "터미널";
    terminal_output = "Terminal output", "터미널 출력";
    terminal_input = "Command", "명령";
    terminal_hint_etcd = "Try etcdctl member list", "예: etcdctl member list";
    terminal_hint = "Try kubectl get pods", "예: kubectl get pods";
    editor_placeholder = "Paste your YAML here, then press Apply.", "여기에 YAML을 붙여 넣고 ‘적용’을 누르세요.";
    terminal_logged_in = "type exit to log out", "로그아웃하려면 exit";
    terminal_in_container = "container shell; type exit to leave", "컨테이너 셸, 종료하려면 exit";
    terminal_reads = "Ctrl+D ends the input", "입력을 끝내려면 Ctrl+D";
    terminal_busy = "running; Ctrl+C stops it", "실행 중, 중단하려면 Ctrl+C";
    terminal_paused = "waiting while time is paused; Ctrl+C stops it", "시간이 멈춰 대기 중, 중단하려면 Ctrl+C";
    record = "Activity", "동작 로그";
    record_search = "Search activity", "동작 로그 검색";
    record_empty = "No matches", "일치하는 항목 없음";
    record_empty_hint = "Try fewer filters.", "필터를 줄여 보세요.";
    record_clear = "Clear filters", "필터 초기화";
    record_first_hosts = "The first hosts. Search to find others.", "일부 호스트만 표시합니다. 나머지는 검색하세요.";
    record_all_hosts = "all hosts", "모든 호스트";
    kind_command = "You", "사용자";
    kind_message = "Messages", "메시지";
    kind_raft = "Raft", "Raft";
    kind_write = "Writes", "쓰기";
    kind_action = "Actions", "동작";
    inspector = "Details", "상세";
    tab_why = "Why", "원인 보기";
    tab_summary = "Summary", "요약";
    tab_yaml = "YAML", "YAML";
    tab_events = "Events", "이벤트";
    tab_logs = "Logs", "로그";
    no_logs = "This pod has no logs until it starts on a node.",
        "파드가 노드에서 시작되기 전에는 로그가 없습니다.";
    logs_empty = "This pod has written nothing to stdout or stderr yet.",
        "이 파드는 아직 stdout과 stderr에 아무것도 출력하지 않았습니다.";
    logs_of_pods_only = "Logs belong to pods. Select a pod to read them.",
        "로그는 파드에 있습니다. 파드를 선택하세요.";
    logs_not_simulated = "This cluster runs no containers, so its pods have no logs.",
        "이 클러스터는 컨테이너를 실행하지 않으므로 파드에 로그가 없습니다.";
    logs_of_component =
        "A simulated component prints only its failures here. Activity, in the Menu, lists what it does.",
        "시뮬레이션된 컴포넌트는 오류만 여기에 출력합니다. 컴포넌트가 한 일은 메뉴의 동작 로그에 있습니다.";
    trace_command = "Trace this command", "이 명령의 과정 보기";
    step_before = "Back", "이전";
    step_next = "Next", "다음";
    queues = "Queues", "큐";
    queues_empty = "All queues are empty", "대기 중인 항목 없음";
    recent_activity = "Recent activity", "최근 작업";
    led_to_this = "What led to this", "이렇게 된 과정";
    how_it_came_in = "The request that created it", "생성 요청이 저장되기까지";
    passed_unchanged = "passed", "통과";
    stage_authentication = "Authentication", "인증";
    stage_audit = "Audit", "감사";
    stage_fairness = "Priority and fairness", "API 우선순위 및 공정성";
    stage_authorization = "Authorization", "인가";
    stage_mutating = "Mutating admission", "Mutating 어드미션";
    stage_validation = "Validation", "유효성 검사";
    stage_validating = "Validating admission", "Validating 어드미션";
    stage_storage = "Storage", "저장";
    scheduling = "Scheduling decision", "스케줄링 결과";
    scores = "Node scores", "노드별 점수";
    score_node = "node", "노드";
    score_total = "total", "합계";
    score_chosen = "selected", "선택됨";
    no_events = "No events", "이벤트 없음";
    no_events_hint = "Events that components report about this object appear here.",
        "컴포넌트가 이 오브젝트에 대해 보고한 이벤트가 표시됩니다.";
    no_causes = "It has existed since the cluster started.", "클러스터가 시작될 때부터 있었습니다.";
    no_yaml = "Only API objects have YAML.", "YAML은 API 오브젝트에만 있습니다.";
    is_gone = "It does not exist at this point in time.", "이 시점에는 존재하지 않습니다.";
    objects_tree = "Objects by owner", "소유 관계별 오브젝트";
    cluster_scope = "Cluster", "클러스터";
    objects_empty = "No objects yet", "아직 오브젝트 없음";
    copy_yaml = "Copy YAML", "YAML 복사";

    messages_count(count: usize) =
        counted(count as u64, "message"),
        format!("메시지 {count}개");
    /// The number of queued and in-progress items in a work queue.
    queue_load(waiting: usize, working: usize) =
        format!("{waiting} waiting, {working} in progress"),
        format!("대기 {waiting}개, 처리 중 {working}개");
    and_more(count: usize) = format!("and {count} more"), format!("외 {count}개");
    /// A position in a file.
    at_line(line: u32, col: u32) = format!("line {line}, column {col}"), format!("{line}행 {col}열");
    /// The screen reader's substitute for long output.
    lines_printed(lines: usize) = format!("{lines} lines printed"), format!("{lines}줄 출력");
    /// The reason that a pod's logs cannot be read.
    logs_unreachable(node: &str) =
        format!("The logs cannot be read while the kubelet on {node} is down."),
        format!("{node}의 kubelet이 중지되어 로그를 읽을 수 없습니다.");
    /// The number of rows in the Activity log.
    record_rows(rows: usize) = counted(rows as u64, "row"), format!("{rows}행");
    /// An Event's source and count.
    event_from(from: &str, count: u32) =
        if count > 1 { format!("{from}, {count} times") } else { from.to_string() },
        if count > 1 { format!("{from}, {count}회") } else { from.to_string() };
    in_namespace(namespace: &str) = format!("in {namespace}"), format!("네임스페이스 {namespace}");
    /// The etcd revision of a write.
    stored_as(revision: &str) = format!("revision {revision}"), format!("리비전 {revision}");
    /// The accessible name of a file's close button.
    close_named(file: &str) = format!("Close {file}"), format!("{file} 닫기");
}

#[doc(hidden)]
impl Lang {
    /// Returns the name of a request stage.
    pub fn stage(self, stage: StageView) -> &'static str {
        match stage {
            StageView::Authentication => self.stage_authentication(),
            StageView::Audit => self.stage_audit(),
            StageView::Fairness => self.stage_fairness(),
            StageView::Authorization => self.stage_authorization(),
            StageView::MutatingAdmission => self.stage_mutating(),
            StageView::Validation => self.stage_validation(),
            StageView::ValidatingAdmission => self.stage_validating(),
            StageView::Storage => self.stage_storage(),
        }
    }

    /// Returns the short column heading for the score plugin `name`.
    pub fn plugin(self, name: &str) -> &str {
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
        texts[self as usize]
    }

    /// Translates the status of a process.
    pub fn process_status(self, status: &str) -> &str {
        match (self, status) {
            (Self::Ko, "Running") => "실행 중",
            (Self::Ko, "Starting") => "시작 중",
            (Self::Ko, "Stopped") => "중지됨",
            (Self::Ko, "Failed") => "실패",
            (Self::Ko, "Unknown") => "알 수 없음",
            _ => status,
        }
    }
}
