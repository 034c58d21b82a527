//! The released messages that the page does not show.

#![allow(unreachable_pub, reason = "`texts!` makes every message public")]

use orrery_view::compare::DiffMark;

use orrery_lang::{Message, Texts};

orrery_lang::texts! {
    ONLY_HERE = "only on this branch", "이 브랜치에만 있음";
    DIFFERS = "differs on the other branch", "다른 브랜치와 상태가 다름";
    SHOW_WORKLOADS = "See your pods on the map", "맵에서 파드 보기";
    VIEW_PLACEMENT = "Placement", "파드 배치";
    TOGGLE_LEFT = "Editor panel", "편집기 패널";
    TOGGLE_RIGHT = "Details panel", "상세 패널";
    TOGGLE_DOCK = "Terminal below the map", "터미널을 아래에 배치";
    MAXIMIZE_DOCK = "Fill the window", "창 전체로 확대";
    RESIZE_DOCK = "Height of the bottom panel", "하단 패널 높이";
    WELCOME = "A whole Kubernetes cluster, simulated in this page.",
        "쿠버네티스 클러스터 전체를 이 페이지에서 시뮬레이션합니다.";
    START_YAML = "Run your YAML", "내 YAML 실행";
    START_YAML_HINT = "Paste a Deployment and watch its pods spread.",
        "디플로이먼트를 붙여 넣고 파드가 배치되는 과정을 봅니다.";
    START_RAFT = "Step through Raft", "Raft 따라가기";
    START_RAFT_HINT = "Follow etcd’s heartbeats and elections, message by message.",
        "etcd의 하트비트와 리더 선출을 메시지 단위로 봅니다.";
    START_LESSON = "Take a lesson", "레슨 보기";
    START_LESSON_HINT = "See a node fail, a rollout stall or a leader crash.",
        "노드 장애, 멈춘 롤아웃, 리더 장애를 단계별로 배웁니다.";
    APPLY_WITHOUT_PODS = "This manifest creates no pods", "이 매니페스트는 파드를 만들지 않습니다";
    PANEL_FILES = "Files", "파일";
    PANEL_EDITOR = "YAML", "YAML";
    PANEL_INSPECTOR = "Details", "상세";
    RESIZE_RIGHT = "Width of the details panel", "상세 패널 너비";
    SKIP_TO_START = "Skip to the ways to start", "시작 방법으로 건너뛰기";
    MORE_MENU = "More", "더 보기";
    EXAM_REVIEW = "Take these lessons again:", "다시 볼 레슨:";
    REPLACE_PASTED = "Replace", "바꾸기";
    CREATED_SO_FAR = "Created so far", "지금까지 생성된 오브젝트";
    RAFT_LOGS_HINT = "fill: term; border: dashed in memory, blue on disk, plain applied; thick bar: commit index",
        "색: 임기, 점선: 메모리에만 있음, 파란 테두리: 디스크에 저장됨, 일반 테두리: 적용됨, 굵은 선: 여기까지 커밋됨";
    RAFT_SPLIT_HINT = "Splits the network, with the leader on the smaller side. Five members split 2 against 3.",
        "리더가 소수 쪽에 남도록 네트워크를 나눕니다. 멤버가 5개이면 2 대 3으로 나뉩니다.";
    RAFT_NEXT = "Next step", "다음 단계";
    RAFT_LAST_COMMAND = "Last command", "마지막 명령";
    RAFT_GUIDE = "Press Next step to follow the messages one by one. Write a value or break something, then step on.",
        "‘다음 단계’를 눌러 메시지를 하나씩 따라가세요. 값을 쓰거나 장애를 일으킨 뒤에도 한 단계씩 볼 수 있습니다.";
    RAFT_SANDBOX_MEMBERS = "Sandbox members", "샌드박스 멤버";
    RAFT_CLUSTER = "This cluster", "이 클러스터";
    RAFT_CLUSTER_HINT = "The etcd members of your Kubernetes cluster",
        "현재 쿠버네티스 클러스터의 etcd 멤버";
    RAFT_FOLD_HINT = "Stepping by message skips heartbeats, their responses and ticks.",
        "메시지 단위로 이동할 때 하트비트와 그 응답, 틱을 건너뜁니다.";
    RAFT_HEAL = "Repair everything", "모두 복구";
    SHARE_ANIMATION = "Animation", "애니메이션";
    MAP_VIEW = "Map", "맵";
    TABLE_VIEW = "Table", "표";
    MAP_OR_TABLE = "Show as", "표시 방식";
    SYSTEM_PODS = "System pods", "시스템 파드";
    YOU = "kubectl", "kubectl";
    CUT = "cut", "끊김";
    SCALE_TITLE = "Scale", "스케일";
    SCALE_APPLY = "Scale", "스케일";
    TIME_BAR_UNFOLD = "Expand the time bar", "타임라인 펼치기";
    TIME_BAR_FOLD = "Collapse the time bar", "타임라인 접기";
    TO_NOW = "Jump to now", "현재로";
    SCALE_BY_TIME = "Scale by time", "실제 시간 간격으로";
    SCALE_BY_STEP = "Space steps evenly", "장면마다 같은 간격으로";
    LANE_TERM = "Raft term", "임기(term)";
    LANE_WRITES = "Writes", "쓰기";
    LANE_SCHEDULER = "Scheduler", "스케줄러";
    LANE_READY = "Pods ready", "준비된 파드";
    LANE_ELECTIONS = "Elections", "리더 선출";
    LANE_UPHEAVALS = "Crashes, snapshots", "크래시, 스냅샷";
    LANE_EVENTS = "Events", "이벤트";
    OLD_FUTURE = "previous branch", "이전 브랜치";
    ZOOM_FIT = "Zoom to fit", "전체 보기";
    STATE_PLAYING = "Playing", "재생 중";
    STATE_PAUSED = "Paused", "일시 중지됨";
    ENGINE_MISSING = "The cluster could not be loaded", "클러스터를 불러오지 못했습니다";
    USERS_HINT = "Send steady requests, and see which of them fail",
        "요청을 계속 보내면서 어떤 요청이 실패하는지 봅니다";
    USERS_RATE = "Request rate", "요청 빈도";
    TRAFFIC_PICTURE = "Requests and the pods that answer them", "요청과 응답하는 파드";
    PLANE_EXPAND = "Expand", "펼치기";
    PLANE_FOLD = "Show requests", "요청 보기";
    LANE_REQUESTS = "Requests", "요청";
    SAVE_LESSON_DRAFT = "Save as lesson draft", "레슨 초안으로 저장";
    VIEW_NETWORK = "Network", "네트워크";
    NETWORK_RULES_HINT = "written by kube-proxy", "kube-proxy가 작성";
    NETWORK_FILTER = "Find a Service", "서비스 찾기";
    GETS_NO_REQUESTS = "gets no traffic", "트래픽을 받지 않음";
    COMMIT = "commit", "커밋";
    REV = "rev", "리비전";
    ZOOM_IN = "Zoom in", "확대";
    ZOOM_OUT = "Zoom out", "축소";
    ONE_PASTED = "1 pasted character needs replacing.", "붙여 넣은 특수 문자 1개를 바꿔야 합니다.";
    many_pasted(count: usize) =
        "{count} pasted characters need replacing.", "붙여 넣은 특수 문자 {count}개를 바꿔야 합니다.";
    /// The hint for a set of standalone members.
    raft_alone(members: u8) =
        "A sandbox of {members} etcd member{s}; your cluster is paused meanwhile",
        "etcd 멤버 {members}개의 샌드박스, 그동안 내 클러스터는 일시 중지";
    /// The caption while nothing happens.
    ready_pods(ready: u32, all: u32) =
        "Ready pods: {ready} of {all}", "파드 {all}개 중 {ready}개 준비됨";
    /// The number of pods that are not shown.
    pods_more(more: usize) = "+{more}", "+{more}";
    /// The position in the history, for assistive technology.
    position_of(at: u64, of: u64) = "Event {at} of {of}", "이벤트 {of}개 중 {at}번째";
    /// The distance from the position shown to now.
    rewound_by(events: u64) = "{events} event{s} before now", "현재보다 이벤트 {events}개 전";
    /// The progress of a long seek.
    seeking(percent: u8) = "Seeking, {percent} %", "이동 중, {percent} %";
    /// A Raft term that a later one has followed, or whose leader is gone.
    past_term_of(term: u64, leader: &str) =
        "etcd term {term}, won by {leader}", "etcd 임기 {term}, {leader} 당선";
    masters_up(up: usize, all: usize) =
        "{up} of {all} master{s} up", "마스터 {all}대 중 {up}대 가동";
    etcd_leader_is(name: &str, term: u64) =
        "leader {name}, term {term}", "리더 {name}, 임기 {term}";
    rollout_progress(name: &str, ready: u32, wanted: u32) =
        "Rollout of {name}: {ready} of {wanted} new pod{s} ready",
        "{name} 롤아웃: 새 파드 {wanted}개 중 {ready}개 준비됨";
    failure_of(number: u64, all: u64) = "Failure {number} of {all}", "실패 {all}건 중 {number}번째";
    in_namespace(namespace: &str) = "in {namespace}", "네임스페이스 {namespace}";
}

pub fn pasted_characters(count: usize) -> Message {
    if count == 1 { ONE_PASTED.into() } else { many_pasted(count) }
}

/// Returns the legend text of a difference marker.
pub const fn sign(diff_mark: DiffMark) -> Texts {
    match diff_mark {
        DiffMark::OnlyHere => ONLY_HERE,
        DiffMark::Differs => DIFFERS,
    }
}
