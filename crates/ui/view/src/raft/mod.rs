//! View models of the Raft sandbox: members, logs, messages and safety invariants.
//!
//! Invariant: the view is drawn from these values alone. Members keep their position on the ring
//! when the leader changes, so they are easy to follow.

mod dials;
mod layout;
mod messages;
mod ring;
mod timers;
mod write;

use std::sync::Arc;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::flight::FlightKind;
use super::interned::{Label, Texts};
use super::node::RaftRole;
use super::subject::MessageId;

pub use dials::{Cables, StabilityWarning, Timing};
pub use layout::RingLayout;
#[doc(hidden)]
pub use messages::{Resting, beat_kind, message_trails, resting_places, without_logs};
pub use ring::{RING, member_radius, on_way, seat};
#[doc(hidden)]
pub use timers::TimerTrace;
#[doc(hidden)]
pub use write::{RaftWrite, WriteOutcome};

/// The Raft sandbox at one point in time.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RaftView {
    pub members: Vec<RaftMember>,
    /// The first and last log index shown.
    pub window: (u64, u64),
    /// The last of the entries with which the cluster started; 0 until it has.
    pub startup: u64,
    /// The messages in flight between members.
    pub messages: Vec<RaftMessage>,
    /// The blocked directions, as the member indices of sender and receiver.
    pub cuts: Vec<(usize, usize)>,
    /// The set of members that the sandbox shows.
    pub troupe: SandboxMembers,
    /// The number of voting members.
    pub voters: usize,
    /// Whether stepping by message skips heartbeats and ticks.
    pub folds: bool,
    /// The quality of the worst link that is not cut.
    pub cables: Cables,
    /// The members' timeouts.
    pub timing: Timing,
    /// Each safety invariant, and whether it holds.
    pub lamps: Vec<(SafetyInvariant, bool)>,
    /// The members' latest log lines, newest first.
    pub said: Vec<RaftLogLine>,
    /// The user's latest writes, oldest first.
    #[doc(hidden)]
    pub writes: Vec<RaftWrite>,
    /// Whether stepping by message stops at heartbeats that only repeat until a timeout.
    #[doc(hidden)]
    pub shows_repeats: bool,
    /// The member that got the user's latest write.
    #[doc(hidden)]
    pub client_member: Option<usize>,
    /// The messages in flight between [`CLIENT`] and a member, while time stands still.
    #[doc(hidden)]
    pub client_messages: Vec<RaftMessage>,
    /// The message that the last event delivered or lost, while time stands still.
    #[doc(hidden)]
    pub arrived: Option<RaftMessage>,
    /// The member whose votes and entries the user answers.
    #[doc(hidden)]
    pub manual: Option<ManualMember>,
    /// The columns of a cluster's logs; empty where each entry of the window has its own.
    #[doc(hidden)]
    pub columns: Vec<LogColumn>,
    /// The running election timers, in a lesson on etcd alone.
    #[doc(hidden)]
    pub timers: Vec<TimerTrace>,
}

/// A named entry, or a run of routine ones, whose cell has the first index.
#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
pub struct LogColumn {
    pub first: u64,
    pub last: u64,
    pub is_routine: bool,
}

/// The index that stands for etcdctl as the sender or the receiver of a message.
#[doc(hidden)]
pub const CLIENT: usize = 255;

/// A side of a split network.
#[doc(hidden)]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Side {
    /// A quorum of the voters runs on this side.
    Majority,
    /// A quorum runs on another side.
    Minority,
    NoMajority,
}

impl Side {
    /// Returns the value of `data-side`.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Majority => "majority",
            Self::Minority => "minority",
            Self::NoMajority => "none",
        }
    }
}

/// An etcd member.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize)]
pub struct RaftMember {
    /// The name of the member's host.
    pub name: SmolStr,
    /// Whether the member is running. A stopped member shows only its persisted state.
    pub runs: bool,
    /// Whether the process is paused.
    pub paused: bool,
    pub role: RaftRole,
    /// Whether the member is a learner, which receives the log but does not vote.
    pub is_learner: bool,
    /// Whether the member is in the leader's configuration; true if there is no leader.
    pub belongs: bool,
    pub term: u64,
    /// The candidate that the member voted for in its term.
    pub vote: Option<SmolStr>,
    /// A candidate's responses so far: each voter, and whether it granted its vote.
    pub votes: Vec<(SmolStr, bool)>,
    /// The elapsed part of the election timeout, in percent; `None` for a leader or a stopped
    /// member.
    pub timer_percent: Option<u8>,
    /// Whether the member is persisting, and whether it is applying.
    pub busy: (bool, bool),
    pub log: LogEdges,
    /// The leader's replication progress for this member.
    pub known: Option<FollowerProgress>,
    /// The log entries within the window.
    pub cells: Arc<[LogCell]>,
}

/// A member whose votes and entries the user answers.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct ManualMember {
    /// The member's index.
    pub at: usize,
    pub request: Option<PeerRequest>,
}

/// A request that waits for the user's answer, beside what they must compare it with.
#[doc(hidden)]
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PeerRequest {
    /// The index of its sender.
    pub from: usize,
    pub is_vote: bool,
    pub title: crate::Bilingual,
    /// Each fact's name, with the sender's value and the member's own.
    pub facts: Vec<crate::Bilingual<[String; 3]>>,
}

/// The indexes that mark the progress of a member's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct LogEdges {
    /// The last entry.
    pub last: u64,
    /// The last entry on disk.
    pub durable: u64,
    /// The commit index.
    pub committed: u64,
    /// The applied index.
    pub applied: u64,
}

/// The leader's `Progress` for a follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct FollowerProgress {
    /// The last entry that the follower is known to have.
    pub matched: u64,
    /// The next entry to send.
    pub next: u64,
}

/// A log entry.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LogCell {
    pub index: u64,
    pub term: u64,
    /// A label of about seven characters: `pods`, `leases`.
    pub label: SmolStr,
    /// The full description: `put /registry/pods/default/web-…`.
    pub tells: SmolStr,
}

/// A line that an etcd member logged.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct RaftLogLine {
    /// The member's host.
    pub who: SmolStr,
    /// The line as etcd prints it.
    pub line: SmolStr,
    /// The explanation; `None` if the line needs none.
    #[serde(deserialize_with = "crate::interned::texts")]
    pub meaning: Option<Texts>,
}

/// The state of an entry in one member's log.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum EntryState {
    /// Only in memory.
    Volatile,
    /// On disk.
    Durable,
    /// Known to be committed.
    Committed,
    Applied,
}

/// A message between two members.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct RaftMessage {
    /// The message's identity, stable for as long as it is drawn.
    pub id: MessageId,
    /// The sender's index in the member list.
    pub from: usize,
    /// The receiver's index.
    pub to: usize,
    /// At most about 14 characters.
    pub label: SmolStr,
    pub kind: FlightKind,
    pub is_response: bool,
    pub pose: Pose,
    /// Whether the message will be dropped.
    pub lost: bool,
    /// Whether the user is holding the message.
    pub held: bool,
}

/// A Raft message in the inspector. Models raftpb Message.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct MessageView {
    /// etcd's name for the message type: `MsgApp`.
    pub kind: SmolStr,
    /// The name, value and explanation of each field that is meaningful for the message's type.
    #[serde(deserialize_with = "crate::interned::fields")]
    pub fields: Vec<(Label, SmolStr, Texts)>,
}

/// The position of a message, as the fraction of its route traveled, from 0 to 1.
#[derive(Clone, Copy, PartialEq, Debug, Serialize, Deserialize)]
pub enum Pose {
    /// Stationary, while playback is paused.
    Stands(f64),
    /// Moving, from the position at which it was first drawn. The page animates it from there, so
    /// later frames need no update for it.
    Flies(f64),
}

/// A Raft safety invariant, or a group of related ones.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum SafetyInvariant {
    /// Election Safety: at most one leader per term.
    OneLeader,
    /// Log Matching: logs that share an entry agree on all earlier ones.
    LogsMatch,
    /// Committed entries never change.
    CommittedStays,
    /// Leader Completeness: a leader has all committed entries.
    LeaderComplete,
    /// Applied entries are on the disks of a quorum.
    OnQuorumDisks,
    /// Each member votes at most once per term.
    OneVote,
}

impl SafetyInvariant {
    /// All invariants, in display order.
    pub const ALL: [Self; 6] = [
        Self::OneLeader,
        Self::OneVote,
        Self::LogsMatch,
        Self::LeaderComplete,
        Self::CommittedStays,
        Self::OnQuorumDisks,
    ];
}

/// A user action in the Raft sandbox.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum RaftAction {
    /// Acts on an in-flight or held message, by its number.
    Message(u64, MessageAction),
    /// Acts on a member, by its host name.
    Member(SmolStr, MemberAction),
    /// Sets all election timers to expire together or one after another.
    Timers {
        /// Whether the timers expire together.
        aligned: bool,
    },
    /// Sets the quality of all links between members.
    Cables(Cables),
    /// Sets the timeouts of all members.
    Timing(Timing),
    /// Partitions the members into groups, by host name.
    Groups(Vec<Vec<SmolStr>>),
    /// Blocks messages from the first member to the second, in that direction only.
    CutOneWay(SmolStr, SmolStr),
    /// Restores the link between two members, whether cut or degraded.
    Mend(SmolStr, SmolStr),
    /// Disconnects a member from all peers and clients.
    Isolate(SmolStr),
    /// Writes a new value to the leader with `etcdctl`.
    Write,
}

/// A user action on a message.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum MessageAction {
    /// Delivers the message now.
    Deliver,
    /// Holds the message until the user delivers or drops it.
    Hold,
    Drop,
    /// Delivers the message twice.
    Duplicate,
    /// Delays the message by one second.
    Delay,
}

impl MessageAction {
    /// All actions, in menu order.
    pub const ALL: [Self; 5] =
        [Self::Deliver, Self::Hold, Self::Drop, Self::Duplicate, Self::Delay];
}

/// A user action on a member.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum MemberAction {
    /// Expires the election timer.
    TimeOut,
    /// Pauses the process.
    Pause,
    /// Resumes the process.
    Resume,
    /// Crashes the member, losing any state that was not on disk. It stays down until started.
    Crash,
    /// Slows fsync by this many milliseconds.
    SlowDisk(u16),
    /// Fills the disk, or frees it.
    FullDisk(bool),
    /// Corrupts the snapshot on disk, so that the member cannot restart.
    CorruptSnapshot,
    /// Stops the process and wipes its data directory.
    Wipe,
    /// Starts a stopped member from the state on its disk.
    Start,
    /// Grants or refuses the oldest request that waits for the user.
    Answer(bool),
}

impl MemberAction {
    /// The actions on a running process, in menu order.
    pub const PROCESS: [Self; 4] = [Self::Crash, Self::Pause, Self::Resume, Self::TimeOut];
    /// The actions on the disk, in menu order.
    pub const DISK: [Self; 6] = [
        Self::SlowDisk(100),
        Self::SlowDisk(0),
        Self::FullDisk(true),
        Self::FullDisk(false),
        Self::CorruptSnapshot,
        Self::Wipe,
    ];
}

/// The set of members that the Raft sandbox shows.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum SandboxMembers {
    /// The etcd members of the Kubernetes cluster.
    #[default]
    Cluster,
    /// This many standalone members, which only the user writes to.
    Alone(u8),
}

impl SandboxMembers {
    /// All choices, in menu order.
    pub const ALL: [Self; 5] =
        [Self::Cluster, Self::Alone(3), Self::Alone(5), Self::Alone(7), Self::Alone(9)];
    /// Maximum number of members.
    pub const MEMBERS_MAX: u8 = 9;
}

impl RaftMember {
    /// Returns the actions on the process that have an effect in its present state.
    pub fn actions(&self) -> Vec<MemberAction> {
        let applies = |action: &MemberAction| match action {
            MemberAction::Pause => !self.paused,
            MemberAction::Resume => self.paused,
            MemberAction::TimeOut => self.role != RaftRole::Leader && !self.is_learner,
            _ => true,
        };
        match self.runs {
            true => MemberAction::PROCESS.into_iter().filter(applies).collect(),
            false => vec![MemberAction::Start],
        }
    }
}

impl RaftMessage {
    /// Returns whether it is a heartbeat, or the response to one.
    #[doc(hidden)]
    pub fn is_heartbeat(&self) -> bool {
        self.label.starts_with("heartbeat")
    }
}

impl LogEdges {
    /// Returns the state of the entry at `index`.
    pub const fn entry_state(self, index: u64) -> EntryState {
        // A follower can learn that an entry is committed before its own disk has it.
        if index > self.durable {
            EntryState::Volatile
        } else if index <= self.applied {
            EntryState::Applied
        } else if index <= self.committed {
            EntryState::Committed
        } else {
            EntryState::Durable
        }
    }
}

impl EntryState {
    /// Returns the CSS modifier.
    pub const fn slug(self) -> &'static str {
        match self {
            Self::Volatile => "volatile",
            Self::Durable => "durable",
            Self::Committed => "committed",
            Self::Applied => "applied",
        }
    }
}

impl RaftView {
    /// Returns whether messages from member `from` to member `to` are blocked.
    pub fn is_cut(&self, from: usize, to: usize) -> bool {
        self.cuts.contains(&(from, to))
    }

    /// Returns the number of characters in the longest name of a member.
    pub fn name_chars(&self) -> usize {
        self.members.iter().map(|member| member.name.len()).max().unwrap_or(0)
    }

    /// Returns the running leader of the highest term.
    pub fn leader(&self) -> Option<&RaftMember> {
        let leaders = self.members.iter().filter(|it| it.runs && it.role == RaftRole::Leader);
        leaders.max_by_key(|it| it.term)
    }

    /// Returns the largest minority, which has the leader, and the remaining members.
    pub fn split(&self) -> [Vec<SmolStr>; 2] {
        let members = self.members.iter().filter(|it| it.belongs);
        let mut minority: Vec<SmolStr> = members.map(|it| it.name.clone()).collect();
        let leader =
            minority.iter().position(|it| self.leader().is_some_and(|leader| leader.name == *it));
        minority.rotate_left(leader.unwrap_or(0));
        let majority = minority.split_off(minority.len().saturating_sub(1) / 2);
        [minority, majority]
    }

    /// Returns the quorum size.
    pub fn quorum(&self) -> usize {
        self.voters / 2 + 1
    }

    /// Returns each member's partition: its connected component over links that work in both
    /// directions. Partitions are numbered in the order of their first members.
    pub fn groups(&self) -> Vec<usize> {
        let count = self.members.len();
        let mut groups = vec![usize::MAX; count];
        let mut next = 0;
        for first in 0..count {
            if groups[first] != usize::MAX {
                continue;
            }
            let mut reached = vec![first];
            while let Some(at) = reached.pop() {
                groups[at] = next;
                let is_connected =
                    |other: &usize| !self.is_cut(at, *other) && !self.is_cut(*other, at);
                let others = (0..count).filter(|other| groups[*other] == usize::MAX);
                reached.extend(others.filter(is_connected));
            }
            next += 1;
        }
        groups
    }

    /// Returns each member's side; empty unless the network is split.
    #[doc(hidden)]
    pub fn sides(&self) -> Vec<Side> {
        if self.cuts.is_empty() {
            return Vec::new();
        }
        let groups = self.groups();
        let votes = |it: &RaftMember| it.runs && !it.paused && it.belongs && !it.is_learner;
        let majority = groups.iter().find(|group| {
            let members = self.members.iter().zip(&groups);
            members.filter(|(member, of)| of == group && votes(member)).count() >= self.quorum()
        });
        let side = |group| match majority {
            Some(majority) if majority == group => Side::Majority,
            Some(_) => Side::Minority,
            None => Side::NoMajority,
        };
        if groups.contains(&1) { groups.iter().map(side).collect() } else { Vec::new() }
    }

    /// Returns the term and the index of each entry whose write is lost.
    #[doc(hidden)]
    pub fn lost_entries(&self) -> Vec<(u64, u64)> {
        let lost = self.writes.iter().filter(|write| write.outcome == WriteOutcome::Lost);
        lost.filter_map(|write| write.entry).collect()
    }

    /// Returns the partitions after moving member `at` to `group`. An unused number creates a new
    /// one.
    pub fn regrouped(&self, at: usize, group: usize) -> Vec<Vec<SmolStr>> {
        let mut groups = self.groups();
        groups[at] = group;
        let named = |of: usize| {
            let members = self.members.iter().zip(&groups).filter(|(_, group)| **group == of);
            members.map(|(member, _)| member.name.clone()).collect::<Vec<_>>()
        };
        let last = groups.iter().copied().max().unwrap_or(0);
        (0..=last).map(named).filter(|group| !group.is_empty()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entry_state_follows_the_log_indexes() {
        let log = LogEdges { last: 9, durable: 8, committed: 6, applied: 5 };
        let slugs = [5, 6, 7, 8, 9].map(|index| log.entry_state(index).slug());
        assert_eq!(slugs, ["applied", "committed", "durable", "durable", "volatile"]);
        assert_eq!(LogEdges { committed: 9, ..log }.entry_state(9), EntryState::Volatile);
    }

    #[test]
    fn only_running_voters_make_a_side_the_majority() {
        let member = RaftMember { runs: true, belongs: true, ..RaftMember::default() };
        let mut raft = RaftView { members: vec![member; 3], voters: 3, ..RaftView::default() };
        raft.cuts = vec![(0, 1)];
        assert_eq!(raft.sides(), []);
        raft.cuts.push((0, 2));
        assert_eq!(raft.sides(), [Side::Minority, Side::Majority, Side::Majority]);
        raft.members[2].runs = false;
        assert_eq!(raft.sides(), [Side::NoMajority; 3]);
    }

    #[test]
    fn connected_members_form_a_group() {
        let member = |name: &str| RaftMember { name: name.into(), ..RaftMember::default() };
        let mut raft =
            RaftView { members: ["m1", "m2", "m3"].map(member).to_vec(), ..RaftView::default() };
        assert_eq!(raft.groups(), [0, 0, 0]);
        assert_eq!(raft.regrouped(1, 1), [vec!["m1", "m3"], vec!["m2"]]);
        raft.cuts = vec![(0, 1), (1, 0), (1, 2)];
        assert_eq!(raft.groups(), [0, 1, 0]);
        assert_eq!(raft.regrouped(1, 0), [["m1", "m2", "m3"]]);
    }
}
