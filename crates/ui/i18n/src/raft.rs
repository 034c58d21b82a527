//! Messages for the Raft sandbox.

use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};
use orrery_view::story::WriteStage;

use crate::{Lang, Message, Texts};

crate::texts! {
    VIEW_RAFT = "Raft", "Raft";
    RING = "Members and their messages", "멤버와 메시지";
    LOGS = "Logs", "로그";
    WRITE = "Write a value", "값 쓰기";
    CRASH_LEADER = "Crash the leader", "리더 강제 종료";
    SPLIT_LABEL = "Split the network", "네트워크 분할";
    MEMBERS = "Members", "멤버";
    NO_RESPONSE = "no response yet", "응답 대기 중";
    STAGES = "Stages of a write", "쓰기 단계";
    ONLY_HEARTBEATS = "Only heartbeats follow. Write a value, or turn off Skip heartbeats.",
        "앞으로는 하트비트뿐입니다. 값을 쓰거나 ‘하트비트 건너뛰기’를 끄세요.";
    LESSONS = "Lessons", "레슨";
    ALWAYS = "Safety invariants", "안전성 불변 조건";
    NEVER = "Violated: this is a bug in Orrery", "위반되었습니다. Orrery의 버그입니다.";
    LOG_LINES = "etcd log", "etcd 로그";
    QUIET = "No recent log lines", "최근 로그 없음";
    LEADER_KNOWS = "match / next", "match / next";
    LEADER_KNOWS_HINT =
        "The leader’s view of this member: last replicated index / next index to send",
        "리더가 파악한 이 멤버의 상태(복제된 마지막 인덱스 / 다음에 보낼 인덱스)";
    STOPPED = "down", "다운";
    STORING = "persisting", "저장 중";
    APPLYING = "applying", "적용 중";
    TIMERS = "Timers", "타이머";
    ALIGN = "Expire together", "동시에 만료";
    ALIGN_HINT = "All election timers expire at once, causing a split vote.",
        "모든 선출 타이머가 동시에 만료되어 표가 분산됩니다.";
    SPREAD = "Expire in turn", "차례로 만료";
    SPREAD_HINT = "The election timers expire one after another.",
        "선출 타이머가 하나씩 차례로 만료됩니다.";
    CABLES = "Network", "네트워크";
    DELAY = "Delay", "지연";
    JITTER = "Jitter", "지터";
    LOSS = "Loss", "손실";
    HEARTBEAT = "Heartbeat", "하트비트";
    ELECTION = "Election", "선출 타임아웃";
    TIMER_JITTER = "Timer jitter", "타이머 지터";
    FOLD = "Skip heartbeats", "하트비트 건너뛰기";
    REMOVED = "removed", "제거됨";
    GROUPS = "Can reach", "통신할 수 있는 멤버";
    APART = "No other members", "다른 멤버 없음";
    ISOLATE = "No members or clients", "멤버와 클라이언트 모두 없음";
    ONE_WAY = "Single links", "개별 링크";
    MESSAGE = "Fields", "필드";
    DELIVER = "Deliver now", "즉시 전달";
    HOLD = "Hold", "보류";
    DROP = "Drop", "폐기";
    DUPLICATE = "Duplicate", "복제";
    DELAY_MESSAGE = "Delay 1 s", "1초 지연";
    TIME_OUT = "Expire election timer", "선출 타이머 만료";
    PAUSE = "Pause", "일시 중지";
    RESUME = "Resume", "재개";
    CRASH = "Crash", "강제 종료";
    START = "Start", "시작";
    SETTINGS = "Settings", "설정";
    PAUSED = "paused", "일시 중지됨";
    DISK = "Disk", "디스크";
    SLOW_DISK = "Slow fsync by 100 ms", "fsync 100 ms 지연";
    USUAL_DISK = "Restore fsync speed", "fsync 지연 해제";
    FULL_DISK = "Fill the disk", "디스크 가득 채우기";
    FREE_DISK = "Free disk space", "디스크 공간 확보";
    CORRUPT = "Corrupt its snapshot", "스냅샷 손상";
    WIPE = "Wipe its data directory", "데이터 디렉터리 삭제";
    LEARNER = "learner", "러너";
    ACTIONS = "Actions", "작업";
    PICK = "Select a member or a paused message for more actions.",
        "멤버나 멈춰 있는 메시지를 선택하면 다른 작업이 나옵니다.";

    /// The button that unfolds the entries up to index `last`.
    startup(last: u64) = "Start-up entries 1–{last}", "시작할 때 생긴 항목 1–{last}";
    /// The member count and quorum size.
    summary(members: usize, quorum: usize) =
        "{members} member{s}, quorum {quorum}", "멤버 {members}개, 쿼럼 {quorum}";
    /// A partition that a member can be moved to.
    partition(names: &str) = "{names}", "{names}";
    /// The action that blocks messages in one direction.
    block_link(from: &str, to: &str) = "Block {from} → {to}", "{from} → {to} 차단";
    slower_than_timeout(round: u64, wait: u32) =
        "Round trips take up to {round} ms, but followers time out after {wait} ms: leadership may be unstable.",
        "왕복에 최대 {round} ms가 걸리는데 팔로워는 {wait} ms만 기다리므로 리더가 자주 바뀔 수 있습니다.";
    slower_than_heartbeats(round: u64, interval: u32) =
        "Round trips take up to {round} ms, longer than the {interval} ms heartbeat interval.",
        "왕복에 최대 {round} ms가 걸려 하트비트 간격({interval} ms)보다 깁니다.";
    lossy(percent: u32) =
        "{percent}% of messages are lost, including heartbeats: leadership may be unstable.",
        "메시지의 {percent}%가 유실되어 팔로워가 하트비트를 놓치고, 리더가 자주 바뀔 수 있습니다.";
    SAME_TIMEOUTS = "All followers have the same election timeout, which causes split votes.",
        "모든 팔로워의 선출 타임아웃이 같아 표가 분산됩니다.";
    /// The candidate that a member voted for.
    voted(name: &str) = "voted for {name}", "{name}에 투표";
    won_with(votes: usize, voters: usize) = "won with {votes} of {voters}", "{voters}표 중 {votes}표로 당선";
    /// A candidate's votes, and the number needed.
    votes(yes: usize, needed: usize) =
        "votes: {yes} (needs {needed})", "{yes}표 (과반 {needed}표 필요)";
    /// The end of a log that is behind all visible entries.
    log_ends(last: u64) = "← ends at index {last}", "← 마지막 인덱스 {last}";
    /// A follower's match and next index.
    progress(matched: u64, next: u64) = "{matched} / {next}", "{matched} / {next}";
}

/// Returns the warning that the settings may prevent a stable leader.
pub fn stability_warning(warning: StabilityWarning) -> Message {
    match warning {
        StabilityWarning::TooSlow(round, wait) => slower_than_timeout(round, wait),
        StabilityWarning::SlowerThanBeats(round, interval) => {
            slower_than_heartbeats(round, interval)
        }
        StabilityWarning::Lossy(percent) => lossy(percent),
        StabilityWarning::Alike => SAME_TIMEOUTS.into(),
    }
}

/// Returns the name of a stage of a write.
pub const fn write_stage(stage: WriteStage) -> Texts {
    match stage {
        WriteStage::Proposal => ["Proposal", "제안"],
        WriteStage::Append => ["Append", "복제"],
        WriteStage::Disk => ["Disk", "디스크"],
        WriteStage::Majority => ["Majority", "과반"],
        WriteStage::Commit => ["Commit", "커밋"],
        WriteStage::Apply => ["Apply", "적용"],
        WriteStage::Response => ["Response", "응답"],
    }
}

/// Translates the short label of a Raft message. A number that remains is a log index.
pub fn label(label: &str, lang: Lang) -> String {
    let (name, rest) = label.split_once(' ').unwrap_or((label, ""));
    let texts = match (name, rest) {
        ("heartbeat", "") => ["heartbeat", "하트비트"],
        ("heartbeat", _) => ["heartbeat ok", "하트비트 응답"],
        ("pre-vote?", _) => ["PreVote?", "PreVote 요청"],
        ("pre-yes", _) => ["PreVote: yes", "PreVote 찬성"],
        ("pre-no", _) => ["PreVote: no", "PreVote 반대"],
        ("vote?", _) => ["vote?", "투표 요청"],
        ("yes", _) => ["vote: yes", "찬성"],
        ("no", _) => ["vote: no", "반대"],
        ("append", _) => ["append #$", "복제 #$"],
        ("commit", _) => ["commit index", "커밋 알림"],
        ("ok", _) => ["has #$", "#$ 저장됨"],
        ("term", _) => ["term is $", "현재 임기 $"],
        ("reject", _) => ["lacks #$", "#$ 없음"],
        ("propose", _) => ["proposal", "제안"],
        ("snapshot", _) => ["snapshot", "스냅샷"],
        ("read", "index?") => ["read index?", "읽기 확인"],
        ("read", _) => ["read #$", "읽기 #$"],
        _ => return label.to_owned(),
    };
    texts[lang].replace('$', rest)
}

/// Returns the statement of a safety invariant.
pub const fn invariant(invariant: SafetyInvariant) -> Texts {
    match invariant {
        SafetyInvariant::OneLeader => ["One leader per term", "임기당 리더 하나"],
        SafetyInvariant::OneVote => ["One vote per term", "임기당 한 표"],
        SafetyInvariant::LogsMatch => {
            ["Logs match up to any shared entry", "같은 항목 앞의 로그는 일치"]
        }
        SafetyInvariant::LeaderComplete => {
            ["A new leader has all committed entries", "새 리더는 커밋된 항목을 모두 보유"]
        }
        SafetyInvariant::CommittedStays => ["Committed entries never change", "커밋된 항목은 불변"],
        SafetyInvariant::OnQuorumDisks => {
            ["Applied entries are on a quorum’s disks", "적용된 항목은 쿼럼의 디스크에 존재"]
        }
    }
}

/// Returns a one-sentence reason that the invariant holds.
pub const fn invariant_reason(invariant: SafetyInvariant) -> Texts {
    match invariant {
        SafetyInvariant::OneLeader => [
            "A leader needs a majority of votes, and any two majorities overlap.",
            "리더가 되려면 과반의 표가 필요하고, 두 과반에는 반드시 겹치는 멤버가 있습니다.",
        ],
        SafetyInvariant::OneVote => [
            "A member persists its vote before responding, so it survives a restart.",
            "멤버는 투표 내용을 디스크에 저장한 뒤 응답하므로 재시작해도 잊지 않습니다.",
        ],
        SafetyInvariant::LogsMatch => [
            "A follower accepts entries only if the preceding one matches the leader’s.",
            "팔로워는 바로 앞 항목이 리더와 같을 때만 새 항목을 받습니다.",
        ],
        SafetyInvariant::LeaderComplete => [
            "A member votes only for a candidate whose log is at least as up to date.",
            "멤버는 로그가 자기 로그만큼 최신인 후보에게만 투표합니다.",
        ],
        SafetyInvariant::CommittedStays => [
            "Once a majority has an entry of the leader’s term, no later leader lacks it.",
            "리더의 임기에 쓴 항목이 과반에 저장되면, 이후의 리더는 모두 그 항목을 가집니다.",
        ],
        SafetyInvariant::OnQuorumDisks => [
            "A member acknowledges an entry only after writing it to disk.",
            "멤버는 항목을 디스크에 저장한 뒤에만 받았다고 응답합니다.",
        ],
    }
}

/// Returns the label of an action on a message.
pub const fn message_action(action: MessageAction) -> Texts {
    match action {
        MessageAction::Deliver => DELIVER,
        MessageAction::Hold => HOLD,
        MessageAction::Drop => DROP,
        MessageAction::Duplicate => DUPLICATE,
        MessageAction::Delay => DELAY_MESSAGE,
    }
}

/// Returns the label of an action on a member.
pub const fn member_action(action: MemberAction) -> Texts {
    match action {
        MemberAction::TimeOut => TIME_OUT,
        MemberAction::Pause => PAUSE,
        MemberAction::Resume => RESUME,
        MemberAction::Crash => CRASH,
        MemberAction::Start => START,
        MemberAction::SlowDisk(0) => USUAL_DISK,
        MemberAction::SlowDisk(_) => SLOW_DISK,
        MemberAction::FullDisk(true) => FULL_DISK,
        MemberAction::FullDisk(false) => FREE_DISK,
        MemberAction::CorruptSnapshot => CORRUPT,
        MemberAction::Wipe => WIPE,
        MemberAction::Answer(true) => crate::roles::ACCEPT,
        MemberAction::Answer(false) => crate::roles::REFUSE,
    }
}
