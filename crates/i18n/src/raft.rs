//! Messages for the Raft sandbox.

use super::{counted, messages};
use orrery_view::raft::{MemberAction, MessageAction, SafetyInvariant, StabilityWarning};
use orrery_view::story::WriteStage;

messages! {
    view_raft = "Raft", "Raft";
    raft_ring = "Members and their messages", "멤버와 메시지";
    raft_logs = "Logs", "로그";
    raft_write = "Write a value", "값 쓰기";
    raft_crash_leader = "Crash the leader", "리더 강제 종료";
    raft_split_label = "Split the network", "네트워크 분할";
    raft_members = "Members", "멤버";
    raft_no_response = "no response yet", "응답 대기 중";
    raft_stages = "Stages of a write", "쓰기 단계";
    raft_only_heartbeats = "Only heartbeats follow. Write a value, or turn off Skip heartbeats.",
        "앞으로는 하트비트뿐입니다. 값을 쓰거나 ‘하트비트 건너뛰기’를 끄세요.";
    raft_lessons = "Lessons", "레슨";
    raft_always = "Safety invariants", "안전성 불변 조건";
    raft_never = "Violated: this is a bug in Orrery", "위반되었습니다. Orrery의 버그입니다.";
    raft_log_lines = "etcd log", "etcd 로그";
    raft_quiet = "No recent log lines", "최근 로그 없음";
    raft_leader_knows = "match / next", "match / next";
    raft_leader_knows_hint =
        "The leader’s view of this member: last replicated index / next index to send",
        "리더가 파악한 이 멤버의 상태(복제된 마지막 인덱스 / 다음에 보낼 인덱스)";
    raft_stopped = "down", "다운";
    raft_storing = "persisting", "저장 중";
    raft_applying = "applying", "적용 중";
    raft_timers = "Timers", "타이머";
    raft_align = "Expire together", "동시에 만료";
    raft_align_hint = "All election timers expire at once, causing a split vote.",
        "모든 선출 타이머가 동시에 만료되어 표가 분산됩니다.";
    raft_spread = "Expire in turn", "차례로 만료";
    raft_spread_hint = "The election timers expire one after another.",
        "선출 타이머가 하나씩 차례로 만료됩니다.";
    raft_cables = "Network", "네트워크";
    raft_delay = "Delay", "지연";
    raft_jitter = "Jitter", "지터";
    raft_loss = "Loss", "손실";
    raft_heartbeat = "Heartbeat", "하트비트";
    raft_election = "Election", "선출 타임아웃";
    raft_timer_jitter = "Timer jitter", "타이머 지터";
    raft_fold = "Skip heartbeats", "하트비트 건너뛰기";
    raft_removed = "removed", "제거됨";
    raft_groups = "Can reach", "통신할 수 있는 멤버";
    raft_apart = "No other members", "다른 멤버 없음";
    raft_isolate = "No members or clients", "멤버와 클라이언트 모두 없음";
    raft_one_way = "Single links", "개별 링크";
    raft_message = "Fields", "필드";
    raft_deliver = "Deliver now", "즉시 전달";
    raft_hold = "Hold", "보류";
    raft_drop = "Drop", "폐기";
    raft_duplicate = "Duplicate", "복제";
    raft_delay_message = "Delay 1 s", "1초 지연";
    raft_time_out = "Expire election timer", "선출 타이머 만료";
    raft_pause = "Pause", "일시 중지";
    raft_resume = "Resume", "재개";
    raft_crash = "Crash", "강제 종료";
    raft_start = "Start", "시작";
    raft_settings = "Settings", "설정";
    raft_paused = "paused", "일시 중지됨";
    raft_disk = "Disk", "디스크";
    raft_slow_disk = "Slow fsync by 100 ms", "fsync 100 ms 지연";
    raft_usual_disk = "Restore fsync speed", "fsync 지연 해제";
    raft_full_disk = "Fill the disk", "디스크 가득 채우기";
    raft_free_disk = "Free disk space", "디스크 공간 확보";
    raft_corrupt = "Corrupt its snapshot", "스냅샷 손상";
    raft_wipe = "Wipe its data directory", "데이터 디렉터리 삭제";
    raft_learner = "learner", "러너";
    raft_actions = "Actions", "작업";
    raft_pick = "Select a member or a paused message for more actions.",
        "멤버나 멈춰 있는 메시지를 선택하면 다른 작업이 나옵니다.";

    /// The button that unfolds the entries up to index `last`.
    raft_startup(last: u64) =
        format!("Start-up entries 1–{last}"), format!("시작할 때 생긴 항목 1–{last}");
    /// The member count and quorum size.
    raft_summary(members: usize, quorum: usize) =
        format!("{}, quorum {quorum}", counted(members as u64, "member")),
        format!("멤버 {members}개, 쿼럼 {quorum}");
    /// A partition that a member can be moved to.
    raft_with(names: &str) = format!("{names}"), format!("{names}");
    /// The action that blocks messages in one direction.
    raft_nothing(from: &str, to: &str) =
        format!("Block {from} → {to}"), format!("{from} → {to} 차단");
    /// The warning that the settings may prevent a stable leader.
    raft_stability_warning(warning: StabilityWarning) =
        match warning {
            StabilityWarning::TooSlow(round, wait) => format!(
                "Round trips take up to {round} ms, but followers time out after {wait} ms: \
                 leadership may be unstable."
            ),
            StabilityWarning::SlowerThanBeats(round, interval) => format!(
                "Round trips take up to {round} ms, longer than the {interval} ms heartbeat interval."
            ),
            StabilityWarning::Lossy(percent) => format!(
                "{percent}% of messages are lost, including heartbeats: leadership may be unstable."
            ),
            StabilityWarning::Alike => {
                "All followers have the same election timeout, which causes split votes.".into()
            }
        },
        match warning {
            StabilityWarning::TooSlow(round, wait) => format!(
                "왕복에 최대 {round} ms가 걸리는데 팔로워는 {wait} ms만 기다리므로 리더가 자주 \
                 바뀔 수 있습니다."
            ),
            StabilityWarning::SlowerThanBeats(round, interval) => format!(
                "왕복에 최대 {round} ms가 걸려 하트비트 간격({interval} ms)보다 깁니다."
            ),
            StabilityWarning::Lossy(percent) => format!(
                "메시지의 {percent}%가 유실되어 팔로워가 하트비트를 놓치고, 리더가 자주 바뀔 수 \
                 있습니다."
            ),
            StabilityWarning::Alike => {
                "모든 팔로워의 선출 타임아웃이 같아 표가 분산됩니다.".into()
            }
        };
    /// The candidate that a member voted for.
    raft_voted(name: &str) = format!("voted for {name}"), format!("{name}에 투표");
    /// A candidate's votes, and the number needed.
    raft_votes(yes: usize, needed: usize) =
        format!("votes: {yes} (needs {needed})"), format!("{yes}표 (과반 {needed}표 필요)");
    /// The end of a log that is behind all visible entries.
    raft_log_ends(last: u64) = format!("← ends at index {last}"), format!("← 마지막 인덱스 {last}");
    /// A follower's match and next index.
    raft_progress(matched: u64, next: u64) =
        format!("{matched} / {next}"), format!("{matched} / {next}");
}

#[doc(hidden)]
impl super::Lang {
    /// Returns the name of a stage of a write.
    pub const fn write_stage(self, stage: WriteStage) -> &'static str {
        let texts = match stage {
            WriteStage::Proposal => ["Proposal", "제안"],
            WriteStage::Append => ["Append", "복제"],
            WriteStage::Disk => ["Disk", "디스크"],
            WriteStage::Majority => ["Majority", "과반"],
            WriteStage::Commit => ["Commit", "커밋"],
            WriteStage::Apply => ["Apply", "적용"],
            WriteStage::Response => ["Response", "응답"],
        };
        texts[self as usize]
    }

    /// Translates the short label of a Raft message. A number that remains is a log index.
    pub fn raft_label(self, label: &str) -> String {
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
        texts[self as usize].replace('$', rest)
    }

    /// Returns the statement of a safety invariant.
    pub const fn invariant(self, invariant: SafetyInvariant) -> &'static str {
        let texts = match invariant {
            SafetyInvariant::OneLeader => ["One leader per term", "임기당 리더 하나"],
            SafetyInvariant::OneVote => ["One vote per term", "임기당 한 표"],
            SafetyInvariant::LogsMatch => {
                ["Logs match up to any shared entry", "같은 항목 앞의 로그는 일치"]
            }
            SafetyInvariant::LeaderComplete => {
                ["A new leader has all committed entries", "새 리더는 커밋된 항목을 모두 보유"]
            }
            SafetyInvariant::CommittedStays => {
                ["Committed entries never change", "커밋된 항목은 불변"]
            }
            SafetyInvariant::OnQuorumDisks => {
                ["Applied entries are on a quorum’s disks", "적용된 항목은 쿼럼의 디스크에 존재"]
            }
        };
        texts[self as usize]
    }

    /// Returns a one-sentence reason that the invariant holds.
    pub const fn invariant_reason(self, invariant: SafetyInvariant) -> &'static str {
        let texts = match invariant {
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
        };
        texts[self as usize]
    }

    /// Returns the label of an action on a message.
    pub const fn message_action(self, action: MessageAction) -> &'static str {
        match action {
            MessageAction::Deliver => self.raft_deliver(),
            MessageAction::Hold => self.raft_hold(),
            MessageAction::Drop => self.raft_drop(),
            MessageAction::Duplicate => self.raft_duplicate(),
            MessageAction::Delay => self.raft_delay_message(),
        }
    }

    /// Returns the label of an action on a member.
    pub const fn member_action(self, action: MemberAction) -> &'static str {
        match action {
            MemberAction::TimeOut => self.raft_time_out(),
            MemberAction::Pause => self.raft_pause(),
            MemberAction::Resume => self.raft_resume(),
            MemberAction::Crash => self.raft_crash(),
            MemberAction::Start => self.raft_start(),
            MemberAction::SlowDisk(0) => self.raft_usual_disk(),
            MemberAction::SlowDisk(_) => self.raft_slow_disk(),
            MemberAction::FullDisk(true) => self.raft_full_disk(),
            MemberAction::FullDisk(false) => self.raft_free_disk(),
            MemberAction::CorruptSnapshot => self.raft_corrupt(),
            MemberAction::Wipe => self.raft_wipe(),
        }
    }
}
