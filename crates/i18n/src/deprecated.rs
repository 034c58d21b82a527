//! What only released programs use: the earlier names of messages, and the messages that the page
//! does not show. A method of `Lang` cannot be defined in another crate.

use super::{Lang, counted, messages};
use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};
use orrery_view::story::{ActivityEvent, Explanation, Sentence};

/// Defines methods that forward to their new names. `as const` makes one a `const fn`.
macro_rules! aliases {
    ($($old:ident($($arg:ident: $ty:ty),*) -> $output:ty = $new:ident $(as $kind:tt)?;)*) => {
        impl Lang {
            $(
                #[doc(hidden)]
                #[deprecated(note = "renamed; see docs/reference/upgrading.md")]
                pub $($kind)? fn $old(self, $($arg: $ty),*) -> $output {
                    self.$new($($arg),*)
                }
            )*
        }
    };
}

aliases! {
    grain_message() -> &'static str = step_message;
    grain_write() -> &'static str = step_write;
    grain_action() -> &'static str = step_action;
    grain_tick() -> &'static str = step_tick;
    grain_tick_hint() -> &'static str = step_tick_hint;
    grain_phase() -> &'static str = step_phase;
    grain_phase_hint() -> &'static str = step_phase_hint;
    grain_term() -> &'static str = step_term;
    grain_term_hint() -> &'static str = step_term_hint;
    grain_message_hint() -> &'static str = step_message_hint;
    grain_write_hint() -> &'static str = step_write_hint;
    grain_action_hint() -> &'static str = step_action_hint;
    grain_commit() -> &'static str = step_commit;
    grain_commit_hint() -> &'static str = step_commit_hint;
    deed(event: &ActivityEvent) -> Sentence = event;
    answer(explanation: &Explanation) -> Sentence = explanation;
    marker_trouble() -> &'static str = marker_unschedulable;
    hand_scale() -> &'static str = action_scale;
    hand_delete_pod() -> &'static str = action_delete_pod;
    hand_delete() -> &'static str = action_delete;
    hand_heal_all() -> &'static str = action_heal_all;
    hand_heal_all_hint() -> &'static str = action_heal_all_hint;
    hand_stop(host: &str) -> String = action_stop;
    hand_stop_leader(host: &str) -> String = action_stop_leader;
    hand_start(host: &str) -> String = action_start;
    hand_restart(host: &str) -> String = action_restart;
    hand_isolate(host: &str) -> String = action_isolate;
    hand_cut(a: &str, b: &str) -> String = action_cut;
    hand_heal(a: &str, b: &str) -> String = action_heal;
    raft_said() -> &'static str = raft_log_lines;
    raft_luck() -> &'static str = raft_timer_jitter;
    raft_troupe() -> &'static str = raft_sandbox_members;
    raft_hands() -> &'static str = raft_actions;
    raft_unrest(warning: StabilityWarning) -> String = raft_stability_warning;
    raft_known(matched: u64, next: u64) -> String = raft_progress;
    lamp(invariant: SafetyInvariant) -> &'static str = invariant as const;
    lamp_reason(invariant: SafetyInvariant) -> &'static str = invariant_reason as const;
    message_deed(action: MessageAction) -> &'static str = message_action as const;
    member_deed(action: MemberAction) -> &'static str = member_action as const;
}

messages! {
    show_workloads = "See your pods on the map", "맵에서 파드 보기";
    view_placement = "Placement", "파드 배치";
    toggle_left = "Editor panel", "편집기 패널";
    toggle_right = "Details panel", "상세 패널";
    toggle_dock = "Terminal below the map", "터미널을 아래에 배치";
    maximize_dock = "Fill the window", "창 전체로 확대";
    resize_dock = "Height of the bottom panel", "하단 패널 높이";
    welcome = "A whole Kubernetes cluster, simulated in this page.",
        "쿠버네티스 클러스터 전체를 이 페이지에서 시뮬레이션합니다.";
    start_yaml = "Run your YAML", "내 YAML 실행";
    start_yaml_hint = "Paste a Deployment and watch its pods spread.",
        "디플로이먼트를 붙여 넣고 파드가 배치되는 과정을 봅니다.";
    start_raft = "Step through Raft", "Raft 따라가기";
    start_raft_hint = "Follow etcd’s heartbeats and elections, message by message.",
        "etcd의 하트비트와 리더 선출을 메시지 단위로 봅니다.";
    start_lesson = "Take a lesson", "레슨 보기";
    start_lesson_hint = "See a node fail, a rollout stall or a leader crash.",
        "노드 장애, 멈춘 롤아웃, 리더 장애를 단계별로 배웁니다.";
    apply_without_pods = "This manifest creates no pods", "이 매니페스트는 파드를 만들지 않습니다";
    panel_files = "Files", "파일";
    panel_editor = "YAML", "YAML";
    panel_inspector = "Details", "상세";
    resize_right = "Width of the details panel", "상세 패널 너비";
    skip_to_start = "Skip to the ways to start", "시작 방법으로 건너뛰기";
    more_menu = "More", "더 보기";
    exam_review = "Take these lessons again:", "다시 볼 레슨:";
    replace_pasted = "Replace", "바꾸기";
    /// The offer to replace lookalike characters.
    pasted_characters(count: usize) =
        match count {
            1 => "1 pasted character needs replacing.".to_owned(),
            _ => format!("{count} pasted characters need replacing."),
        },
        format!("붙여 넣은 특수 문자 {count}개를 바꿔야 합니다.");
    created_so_far = "Created so far", "지금까지 생성된 오브젝트";
    raft_logs_hint = "fill: term; border: dashed in memory, blue on disk, plain applied; thick bar: commit index",
        "색: 임기, 점선: 메모리에만 있음, 파란 테두리: 디스크에 저장됨, 일반 테두리: 적용됨, 굵은 선: 여기까지 커밋됨";
    raft_split_hint = "Splits the network, with the leader on the smaller side. Five members split 2 against 3.",
        "리더가 소수 쪽에 남도록 네트워크를 나눕니다. 멤버가 5개이면 2 대 3으로 나뉩니다.";
    raft_next = "Next step", "다음 단계";
    raft_last_command = "Last command", "마지막 명령";
    raft_guide = "Press Next step to follow the messages one by one. Write a value or break something, then step on.",
        "‘다음 단계’를 눌러 메시지를 하나씩 따라가세요. 값을 쓰거나 장애를 일으킨 뒤에도 한 단계씩 볼 수 있습니다.";
    raft_sandbox_members = "Sandbox members", "샌드박스 멤버";
    raft_cluster = "This cluster", "이 클러스터";
    raft_cluster_hint = "The etcd members of your Kubernetes cluster",
        "현재 쿠버네티스 클러스터의 etcd 멤버";
    raft_fold_hint = "Stepping by message skips heartbeats, their responses and ticks.",
        "메시지 단위로 이동할 때 하트비트와 그 응답, 틱을 건너뜁니다.";
    raft_heal = "Repair everything", "모두 복구";
    /// The hint for a set of standalone members.
    raft_alone(members: u8) =
        format!(
            "A sandbox of {}; your cluster is paused meanwhile",
            counted(members.into(), "etcd member")
        ),
        format!("etcd 멤버 {members}개의 샌드박스, 그동안 내 클러스터는 일시 중지");
    share_animation = "Animation", "애니메이션";
    map_view = "Map", "맵";
    table_view = "Table", "표";
    map_or_table = "Show as", "표시 방식";
    system_pods = "System pods", "시스템 파드";
    you = "kubectl", "kubectl";
    cut = "cut", "끊김";
    scale_title = "Scale", "스케일";
    scale_apply = "Scale", "스케일";
    /// The caption while nothing happens.
    ready_pods(ready: u32, all: u32) =
        format!("Ready pods: {ready} of {all}"), format!("파드 {all}개 중 {ready}개 준비됨");
    /// The number of pods that are not shown.
    pods_more(more: usize) = format!("+{more}"), format!("+{more}");
    time_bar_unfold = "Expand the time bar", "타임라인 펼치기";
    time_bar_fold = "Collapse the time bar", "타임라인 접기";
    to_now = "Jump to now", "현재로";
    scale_by_time = "Scale by time", "실제 시간 간격으로";
    scale_by_step = "Space steps evenly", "장면마다 같은 간격으로";
    lane_term = "Raft term", "임기(term)";
    lane_writes = "Writes", "쓰기";
    lane_scheduler = "Scheduler", "스케줄러";
    lane_ready = "Pods ready", "준비된 파드";
    lane_elections = "Elections", "리더 선출";
    lane_upheavals = "Crashes, snapshots", "크래시, 스냅샷";
    lane_events = "Events", "이벤트";
    old_future = "previous branch", "이전 브랜치";
    zoom_fit = "Zoom to fit", "전체 보기";
    state_playing = "Playing", "재생 중";
    state_paused = "Paused", "일시 중지됨";
    engine_missing = "The cluster could not be loaded", "클러스터를 불러오지 못했습니다";
    /// The position in the history, for assistive technology.
    position_of(at: u64, of: u64) =
        format!("Event {at} of {of}"),
        format!("이벤트 {of}개 중 {at}번째");
    /// The distance from the position shown to now.
    rewound_by(events: u64) =
        format!("{} before now", counted(events, "event")),
        format!("현재보다 이벤트 {events}개 전");
    /// The progress of a long seek.
    seeking(percent: u8) = format!("Seeking, {percent} %"), format!("이동 중, {percent} %");
    /// A Raft term that a later one has followed, or whose leader is gone.
    past_term_of(term: u64, leader: &str) =
        format!("etcd term {term}, won by {leader}"),
        format!("etcd 임기 {term}, {leader} 당선");
    users_hint = "Send steady requests, and see which of them fail",
        "요청을 계속 보내면서 어떤 요청이 실패하는지 봅니다";
    users_rate = "Request rate", "요청 빈도";
    traffic_picture = "Requests and the pods that answer them", "요청과 응답하는 파드";
    plane_expand = "Expand", "펼치기";
    plane_fold = "Show requests", "요청 보기";
    lane_requests = "Requests", "요청";
    masters_up(up: usize, all: usize) =
        format!("{up} of {} up", counted(all as u64, "master")),
        format!("마스터 {all}대 중 {up}대 가동");
    etcd_leader_is(name: &str, term: u64) =
        format!("leader {name}, term {term}"), format!("리더 {name}, 임기 {term}");
    rollout_progress(name: &str, ready: u32, wanted: u32) =
        format!("Rollout of {name}: {ready} of {} ready", counted(wanted.into(), "new pod")),
        format!("{name} 롤아웃: 새 파드 {wanted}개 중 {ready}개 준비됨");
    failure_of(number: u64, all: u64) =
        format!("Failure {number} of {all}"), format!("실패 {all}건 중 {number}번째");
    save_lesson_draft = "Save as lesson draft", "레슨 초안으로 저장";
    view_network = "Network", "네트워크";
    network_rules_hint = "written by kube-proxy", "kube-proxy가 작성";
    network_filter = "Find a Service", "서비스 찾기";
    gets_no_requests = "gets no traffic", "트래픽을 받지 않음";
}
