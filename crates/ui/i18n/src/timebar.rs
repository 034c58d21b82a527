//! Messages for the time bar: playback controls, lanes, branches and speed.

use crate::Message;

crate::texts! {
    TIME_BAR = "Time", "시간";
    PLAY = "Play", "재생";
    PAUSE = "Pause", "일시 중지";
    TO_START = "Jump to start", "처음으로";
    BACK_TO_NOW = "Back to now", "현재로 돌아가기";
    STEP_BACK = "Step back", "한 단계 뒤로";
    STEP_FORWARD = "Step forward", "한 단계 앞으로";
    STEP_BY = "Step by", "이동 단위";
    STEP_MESSAGE = "message", "메시지";
    STEP_WRITE = "write", "쓰기";
    STEP_ACTION = "action", "컨트롤러 동작";
    STEP_TICK = "tick", "틱";
    STEP_TICK_HINT = "One Raft tick of an etcd member", "etcd 멤버의 Raft 틱 1회";
    STEP_PHASE = "phase", "페이즈";
    STEP_PHASE_HINT = "One change of a member’s log or role: append, persist, commit or apply",
        "멤버의 로그나 역할 변화 1개(추가, 저장, 커밋, 적용)";
    STEP_TERM = "term", "임기";
    STEP_TERM_HINT = "The next change of a member's role or term", "멤버의 역할이나 임기가 바뀔 때까지";
    STEP_MESSAGE_HINT = "One message delivered, or one timer", "메시지 전달 1회 또는 타이머 만료 1회";
    STEP_WRITE_HINT = "One write to the API: a new revision", "API 쓰기 1회(새 리비전)";
    STEP_ACTION_HINT = "One action of a controller, the scheduler or a kubelet",
        "컨트롤러, 스케줄러, kubelet의 동작 1회";
    STEP_WALKTHROUGH = "step", "장면";
    STEP_WALKTHROUGH_HINT = "One step of the lesson or command trace", "레슨이나 과정 보기의 장면 1개";
    SPEED = "Speed", "속도";
    LANE_STEPS = "Steps", "장면";
    STEP_COMMIT = "commit", "커밋";
    STEP_COMMIT_HINT = "The next log entry that is committed and applied",
        "로그 항목 1개가 커밋되고 적용될 때까지";
    TIMELINE = "Timeline", "타임라인";
    ELECTING = "no leader", "리더 없음";
    BRANCH = "Branch", "브랜치";
    BRANCH_MAIN = "Original history", "원래 이력";
    MARKER_COMMAND = "command", "명령";
    MARKER_FAULT = "fault", "장애";
    marker_stop(name: &str) = "stop {name}", "{name} 중지";
    marker_start(name: &str) = "start {name}", "{name} 시작";
    marker_isolate(name: &str) = "isolate {name}", "{name} 격리";
    marker_ready(count: u32) = "{count} ready", "{count}개 준비됨";
    MARKER_CUT = "cut link", "링크 끊기";
    MARKER_REPAIR = "repair", "복구";
    MARKER_LEADER = "new leader", "새 리더";
    MARKER_UNSCHEDULABLE = "unschedulable", "스케줄링 실패";
    STATE_BOOTING = "The cluster is starting", "클러스터 시작 중";
    COMMANDS_QUEUED = "Waiting for the cluster to start…", "클러스터가 시작되면 실행됩니다…";
    REWOUND_HINT = "A change here starts a new branch; the existing history is kept.",
        "여기서 변경하면 새 브랜치가 시작되고, 기존 이력은 그대로 남습니다.";

    event_with_leader(at: u64, time: &str, leader: &str) =
        "Event {at}, {time}, leader {leader}", "이벤트 {at}, {time}, 리더 {leader}";
    event_without_leader(at: u64, time: &str) =
        "Event {at}, {time}, no leader", "이벤트 {at}, {time}, 리더 없음";
    /// The speed actually reached.
    speed_reached(speed: &str) = "this device reaches {speed}", "이 기기에서는 {speed}";
    /// A term and its leader.
    term_of(term: u64, leader: &str) =
        "etcd term {term}, leader {leader}", "etcd 임기 {term}, 리더 {leader}";
    /// The ready and desired pod counts.
    ready_of(ready: u32, wanted: u32) =
        "{ready} of {wanted} pod{s} ready", "파드 {wanted}개 중 {ready}개 준비됨";
    branch_number(number: u32) = "Branch {number}", "브랜치 {number}";
    /// The toast for a new branch.
    branch_started(name: &str) =
        "You changed the past, so branch “{name}” starts here. The old history is kept.",
        "과거를 변경해 ‘{name}’ 브랜치가 시작되었습니다. 기존 이력은 그대로 남습니다.";
}

/// Returns the accessible value of the timeline's slider.
pub fn timeline_value(at: u64, time: &str, leader: Option<&str>) -> Message {
    match leader {
        Some(leader) => event_with_leader(at, time, leader),
        None => event_without_leader(at, time),
    }
}
