//! Messages for the time bar: playback controls, lanes, branches and speed.

use super::{counted, messages};

messages! {
    time_bar = "Time", "시간";
    play = "Play", "재생";
    pause = "Pause", "일시 중지";
    to_start = "Jump to start", "처음으로";
    back_to_now = "Back to now", "현재로 돌아가기";
    step_back = "Step back", "한 단계 뒤로";
    step_forward = "Step forward", "한 단계 앞으로";
    step_by = "Step by", "이동 단위";
    step_message = "message", "메시지";
    step_write = "write", "쓰기";
    step_action = "action", "컨트롤러 동작";
    step_tick = "tick", "틱";
    step_tick_hint = "One Raft tick of an etcd member", "etcd 멤버의 Raft 틱 1회";
    step_phase = "phase", "페이즈";
    step_phase_hint = "One change of a member’s log or role: append, persist, commit or apply",
        "멤버의 로그나 역할 변화 1개(추가, 저장, 커밋, 적용)";
    step_term = "term", "임기";
    step_term_hint = "The next change of a member's role or term", "멤버의 역할이나 임기가 바뀔 때까지";
    step_message_hint = "One message delivered, or one timer", "메시지 전달 1회 또는 타이머 만료 1회";
    step_write_hint = "One write to the API: a new revision", "API 쓰기 1회(새 리비전)";
    step_action_hint = "One action of a controller, the scheduler or a kubelet",
        "컨트롤러, 스케줄러, kubelet의 동작 1회";
    step_walkthrough = "step", "장면";
    step_walkthrough_hint = "One step of the lesson or command trace", "레슨이나 과정 보기의 장면 1개";
    speed = "Speed", "속도";
    lane_steps = "Steps", "장면";
    step_commit = "commit", "커밋";
    step_commit_hint = "The next log entry that is committed and applied",
        "로그 항목 1개가 커밋되고 적용될 때까지";
    timeline = "Timeline", "타임라인";
    electing = "no leader", "리더 없음";
    branch = "Branch", "브랜치";
    branch_main = "Original history", "원래 이력";
    zoom_in = "Zoom in", "확대";
    zoom_out = "Zoom out", "축소";
    marker_command = "command", "명령";
    marker_fault = "fault", "장애";
    marker_leader = "new leader", "새 리더";
    marker_unschedulable = "unschedulable", "스케줄링 실패";
    state_booting = "The cluster is starting", "클러스터 시작 중";
    commands_queued = "Waiting for the cluster to start…", "클러스터가 시작되면 실행됩니다…";
    rewound_hint = "A change here starts a new branch; the existing history is kept.",
        "여기서 변경하면 새 브랜치가 시작되고, 기존 이력은 그대로 남습니다.";

    /// The accessible value of the timeline's slider.
    timeline_value(at: u64, time: &str, leader: Option<&str>) =
        match leader {
            Some(leader) => format!("Event {at}, {time}, leader {leader}"),
            None => format!("Event {at}, {time}, no leader"),
        },
        match leader {
            Some(leader) => format!("이벤트 {at}, {time}, 리더 {leader}"),
            None => format!("이벤트 {at}, {time}, 리더 없음"),
        };
    /// The speed actually reached.
    speed_reached(speed: &str) = format!("this device reaches {speed}"), format!("이 기기에서는 {speed}");
    /// A term and its leader.
    term_of(term: u64, leader: &str) =
        format!("etcd term {term}, leader {leader}"),
        format!("etcd 임기 {term}, 리더 {leader}");
    /// The ready and desired pod counts.
    ready_of(ready: u32, wanted: u32) =
        format!("{ready} of {} ready", counted(wanted.into(), "pod")),
        format!("파드 {wanted}개 중 {ready}개 준비됨");
    branch_number(number: u32) = format!("Branch {number}"), format!("브랜치 {number}");
    /// The toast for a new branch.
    branch_started(name: &str) =
        format!("You changed the past, so branch “{name}” starts here. The old history is kept."),
        format!("과거를 변경해 ‘{name}’ 브랜치가 시작되었습니다. 기존 이력은 그대로 남습니다.");
}
