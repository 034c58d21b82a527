//! The Raft bench: members, logs, and what must always hold.

use super::{phrases, words};
use crate::raft::{Lamp, MemberDeed, MessageDeed, Unrest};

words! {
    view_raft = "Raft", "Raft";
    raft_ring = "Members and their messages", "멤버와 메시지";
    raft_logs = "Logs", "로그";
    raft_logs_hint =
        "dashed: in memory; blue: on disk; plain: applied; green edge: committed so far",
        "점선은 메모리에만 있는 항목, 파란 테두리는 디스크에 저장된 항목, 일반 테두리는 적용된 항목, \
         초록 선은 커밋 위치";
    raft_lessons = "Lessons", "단계별 설명";
    raft_always = "Rules that always hold", "항상 지켜지는 규칙";
    raft_never = "Broken: this is a bug of ours", "규칙이 깨졌습니다. Orrery의 버그입니다.";
    raft_said = "etcd log", "etcd 로그";
    raft_quiet = "No recent log lines", "최근 로그 없음";
    raft_leader_knows = "match / next", "match / next";
    raft_leader_knows_hint =
        "What the leader knows of this member: the last entry it has, and the next it will be \
         sent",
        "리더가 파악한 이 멤버의 상태(마지막으로 가진 항목 / 다음에 보낼 항목)";
    raft_stopped = "stopped", "중지됨";
    raft_storing = "storing", "저장 중";
    raft_applying = "applying", "적용 중";
    raft_timers = "Timers", "타이머";
    raft_align = "Expire together", "동시에 만료";
    raft_align_hint = "All election timers run out at once, so the vote splits.",
        "모든 선출 타이머가 한꺼번에 만료되어 표가 갈립니다.";
    raft_spread = "Expire in turn", "차례로 만료";
    raft_spread_hint = "The election timers run out one after another.", "선출 타이머가 하나씩 차례로 만료됩니다.";
    raft_cables = "Network", "네트워크";
    raft_delay = "Delay", "지연";
    raft_jitter = "Jitter", "지터";
    raft_loss = "Loss", "손실";
    raft_heartbeat = "Heartbeat", "하트비트";
    raft_election = "Election", "선출 타임아웃";
    raft_luck = "Random extra", "무작위 추가 시간";
    raft_troupe = "Members on the bench", "멤버 구성";
    raft_cluster = "This cluster", "이 클러스터";
    raft_cluster_hint = "The members of your cluster, with Kubernetes around them",
        "쿠버네티스와 함께 실행 중인 현재 클러스터의 멤버";
    raft_fold = "Skip heartbeats", "하트비트 건너뛰기";
    raft_fold_hint = "Steps by message pass over heartbeats, their answers and ticks.",
        "메시지 단위로 이동할 때 하트비트와 그 응답, 틱을 건너뜁니다.";
    raft_removed = "removed", "제거됨";
    raft_groups = "Who it can reach", "통신할 수 있는 멤버";
    raft_apart = "No other member", "다른 멤버 없음";
    raft_isolate = "No member and no client", "멤버와 클라이언트 모두 없음";
    raft_one_way = "One way only", "한 방향만 차단";
    raft_message = "Fields", "필드";
    raft_deliver = "Deliver now", "즉시 전달";
    raft_hold = "Hold", "보류";
    raft_drop = "Drop", "폐기";
    raft_duplicate = "Duplicate", "복제";
    raft_delay_message = "Delay 1 s", "1초 지연";
    raft_time_out = "Let its timer run out", "타이머 만료";
    raft_pause = "Pause", "일시 중지";
    raft_resume = "Resume", "재개";
    raft_crash = "Crash", "크래시";
    raft_paused = "paused", "일시 중지됨";
    raft_disk = "Disk", "디스크";
    raft_slow_disk = "Make sync 100 ms slower", "동기화 100 ms 지연";
    raft_usual_disk = "Sync at the usual speed", "동기화 지연 해제";
    raft_full_disk = "Fill the disk", "디스크 가득 채우기";
    raft_free_disk = "Free the disk", "디스크 공간 확보";
    raft_corrupt = "Corrupt its snapshot", "스냅샷 손상";
    raft_wipe = "Empty its data directory", "데이터 디렉터리 삭제";
    raft_learner = "learner", "러너";
    raft_hands = "What to do with it", "작업";
    raft_pick = "Pause, then click a message or a member to do something with it.",
        "시간을 멈춘 뒤 메시지나 멤버를 누르면 할 수 있는 작업이 나옵니다.";
    raft_heal = "Repair everything", "모두 복구";
}

phrases! {
    /// How many members there are, and how many of them decide.
    raft_summary(members: usize, quorum: usize) =
        format!("{members} members, quorum {quorum}"), format!("멤버 {members}개, 쿼럼 {quorum}");
    /// So many members that are alone.
    raft_alone(members: u8) =
        format!("{members} members of etcd alone; your cluster is paused meanwhile"),
        format!("etcd 멤버 {members}개만 실행하고, 그동안 클러스터는 일시 중지");
    /// A group that a member can be in.
    raft_with(names: &str) = format!("{names}"), format!("{names}");
    /// Nothing gets from one member to another.
    raft_nothing(from: &str, to: &str) =
        format!("Nothing from {from} to {to}"), format!("{from} → {to} 차단");
    /// Why a leader can hardly last, or be found.
    raft_unrest(unrest: Unrest) =
        match unrest {
            Unrest::TooSlow(round, wait) => format!(
                "A round trip takes up to {round} ms and a follower waits {wait} ms: leaders may not last."
            ),
            Unrest::SlowerThanBeats(round, beat) => format!(
                "A round trip takes up to {round} ms, longer than the {beat} ms between heartbeats."
            ),
            Unrest::Lossy(percent) => format!(
                "{percent} % of messages are lost: followers miss heartbeats, leaders may not last."
            ),
            Unrest::Alike => {
                "All followers wait equally long, so they run for leader together and split the vote.".into()
            }
        },
        match unrest {
            Unrest::TooSlow(round, wait) => format!(
                "왕복에 최대 {round} ms가 걸리는데 팔로워는 {wait} ms만 기다리므로 리더가 자주 바뀔 수 있습니다."
            ),
            Unrest::SlowerThanBeats(round, beat) => format!(
                "왕복에 최대 {round} ms가 걸려 하트비트 간격({beat} ms)보다 깁니다."
            ),
            Unrest::Lossy(percent) => format!(
                "메시지의 {percent} %가 유실되어 팔로워가 하트비트를 놓치고, 리더가 자주 바뀔 수 있습니다."
            ),
            Unrest::Alike => {
                "모든 팔로워의 대기 시간이 같아 동시에 후보로 나서고 표가 갈립니다.".into()
            }
        };
    /// For whom a member voted.
    raft_voted(name: &str) = format!("voted for {name}"), format!("{name}에 투표");
    /// How the votes for a candidate stand.
    raft_votes(yes: usize, needed: usize) =
        format!("{yes} of {needed} votes"), format!("{needed}표 중 {yes}표");
    /// What a leader knows of a follower.
    raft_known(matched: u64, next: u64) =
        format!("{matched} / {next}"), format!("{matched} / {next}");
}

impl super::Lang {
    /// What a lamp stands for.
    pub const fn lamp(self, lamp: Lamp) -> &'static str {
        let both = match lamp {
            Lamp::OneLeader => ["One leader in a term", "한 임기에 리더는 하나"],
            Lamp::OneVote => ["One vote in a term", "한 임기에 한 표"],
            Lamp::LogsMatch => {
                ["Logs that share an entry agree before it", "같은 항목이 있으면 그 앞 로그도 같다"]
            }
            Lamp::LeaderComplete => {
                ["A new leader has all committed entries", "새 리더는 커밋된 항목을 모두 가진다"]
            }
            Lamp::CommittedStays => {
                ["Committed entries never change", "커밋된 항목은 바뀌지 않는다"]
            }
            Lamp::OnQuorumDisks => {
                ["What is applied is on a quorum’s disks", "적용된 항목은 쿼럼의 디스크에 있다"]
            }
        };
        both[self as usize]
    }

    /// Why it holds, in a sentence.
    pub const fn lamp_reason(self, lamp: Lamp) -> &'static str {
        let both = match lamp {
            Lamp::OneLeader => [
                "A leader needs the votes of a majority, and two majorities share a member.",
                "리더가 되려면 과반의 표가 필요하고, 두 과반에는 반드시 겹치는 멤버가 있습니다.",
            ],
            Lamp::OneVote => [
                "A member stores its vote before it answers, so a restart does not forget it.",
                "멤버는 투표 내용을 디스크에 저장한 뒤 응답하므로 재시작해도 잊지 않습니다.",
            ],
            Lamp::LogsMatch => [
                "A follower takes entries only if the one before them is the leader’s too.",
                "팔로워는 바로 앞 항목이 리더와 같을 때만 새 항목을 받습니다.",
            ],
            Lamp::LeaderComplete => [
                "A member votes only for one whose log is at least as new as its own.",
                "멤버는 로그가 자기 로그만큼 최신인 후보에게만 투표합니다.",
            ],
            Lamp::CommittedStays => [
                "Once a majority has an entry of the leader’s term, no later leader lacks it.",
                "리더의 임기에 쓴 항목이 과반에 저장되면, 이후의 리더는 모두 그 항목을 가집니다.",
            ],
            Lamp::OnQuorumDisks => [
                "A member says that it has an entry only when that is on its disk.",
                "멤버는 항목을 디스크에 저장한 뒤에만 받았다고 응답합니다.",
            ],
        };
        both[self as usize]
    }

    /// What can be done to a message.
    pub const fn message_deed(self, deed: MessageDeed) -> &'static str {
        match deed {
            MessageDeed::Deliver => self.raft_deliver(),
            MessageDeed::Hold => self.raft_hold(),
            MessageDeed::Drop => self.raft_drop(),
            MessageDeed::Duplicate => self.raft_duplicate(),
            MessageDeed::Delay => self.raft_delay_message(),
        }
    }

    /// What can be done to a member.
    pub const fn member_deed(self, deed: MemberDeed) -> &'static str {
        match deed {
            MemberDeed::TimeOut => self.raft_time_out(),
            MemberDeed::Pause => self.raft_pause(),
            MemberDeed::Resume => self.raft_resume(),
            MemberDeed::Crash => self.raft_crash(),
            MemberDeed::SlowDisk(0) => self.raft_usual_disk(),
            MemberDeed::SlowDisk(_) => self.raft_slow_disk(),
            MemberDeed::FullDisk(true) => self.raft_full_disk(),
            MemberDeed::FullDisk(false) => self.raft_free_disk(),
            MemberDeed::CorruptSnapshot => self.raft_corrupt(),
            MemberDeed::Wipe => self.raft_wipe(),
        }
    }
}
