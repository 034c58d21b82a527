//! The latest Raft log messages of the etcd members, each with an explanation.

use smol_str::ToSmolStr;

use crate::events::Records;
use orrery_cluster::{Cluster, Record};
use orrery_etcd as etcd;
use orrery_etcd::raft::log_line::{Election, Replication, Request, Sentence, Store};
use orrery_i18n::raft_terms;
use orrery_sim::RecordId;
use orrery_view::raft::{Meaning, RaftLogLine};

/// Maximum number of lines shown.
const LINES_MAX: usize = 6;
/// Maximum number of recent records searched.
const RECORDS_MAX: usize = 4000;

/// The latest log lines found so far.
#[derive(Default)]
pub(crate) struct EtcdLogTail {
    /// The first unread record.
    next: RecordId,
    latest: Vec<RaftLogLine>,
}

impl EtcdLogTail {
    /// Returns the latest log lines, newest first. Time must not have moved back since the last
    /// call.
    pub(crate) fn update(&mut self, cluster: &Cluster, records: &Records) -> Vec<RaftLogLine> {
        let next = cluster.next_record();
        let mut new = since(self.next, cluster, records);
        new.append(&mut self.latest);
        new.truncate(LINES_MAX);
        (self.next, self.latest) = (next, new);
        self.latest.clone()
    }
}

/// Returns the log lines since record `from`, newest first.
fn since(from: RecordId, cluster: &Cluster, records: &Records) -> Vec<RaftLogLine> {
    let last = RecordId(cluster.next_record().0.saturating_sub(1));
    let recent = records.back_from(last).take(RECORDS_MAX).take_while(|(id, _)| *id >= from);
    let lines = recent.filter_map(|(_, record)| match &record.payload {
        Record::Etcd(at, etcd::Record::Said(line)) => Some((*at, line)),
        _ => None,
    });
    let line_view = |(at, line): (u8, &std::sync::Arc<etcd::raft::Line>)| RaftLogLine {
        who: cluster.topology().name(cluster.topology().master(at)).clone(),
        line: line.to_smolstr(),
        meaning: meaning(&line.sentence).map(|it| match line.to_smolstr().contains("MsgPreVote") {
            true => raft_terms::pre_vote_meaning(it),
            false => raft_terms::meaning(it),
        }),
    };
    lines.take(LINES_MAX).map(line_view).collect()
}

const fn meaning(sentence: &Sentence) -> Option<Meaning> {
    match sentence {
        Sentence::Election(message) => election(message),
        Sentence::Replication(message) => replication(message),
        Sentence::Request(message) => request(message),
        Sentence::Store(message) => store(message),
    }
}

const fn election(message: &Election) -> Option<Meaning> {
    Some(match message {
        Election::BecameFollower { .. } => Meaning::Follows,
        Election::BecamePreCandidate { .. } => Meaning::AsksFirst,
        Election::BecameCandidate { .. } => Meaning::Stands,
        Election::BecameLeader { .. } => Meaning::Leads,
        Election::Starting { .. } => Meaning::TimerRanOut,
        Election::AlreadyLeader => return None,
        Election::Unpromotable | Election::PendingConfChanges { .. } => Meaning::MayNotStand,
        Election::SentRequest { .. } => Meaning::Asked,
        Election::Received { granted: true, .. } => Meaning::GotVote,
        Election::Received { .. } => Meaning::WasRefused,
        Election::Tallied { .. } => Meaning::Counted,
        Election::Cast(_) => Meaning::GaveVote,
        Election::Rejected(_) => Meaning::RefusedVote,
        Election::InLease { .. } => Meaning::KeepsToLeader,
        Election::HigherTerm { .. } => Meaning::LaterTerm,
        Election::LowerTerm { .. } => Meaning::EarlierTerm,
        Election::QuorumInactive => Meaning::NoQuorum,
    })
}

const fn replication(message: &Replication) -> Option<Meaning> {
    Some(match message {
        Replication::AppendRefused { .. } => Meaning::EntriesRefused,
        Replication::Decreased { .. } => Meaning::GoesBack,
        Replication::Recovered { .. } => Meaning::InStep,
        Replication::SentSnapshot { .. } | Replication::Paused { .. } => Meaning::SentSnapshot,
        Replication::SnapshotReported { .. } => Meaning::SnapshotReported,
        Replication::Unreachable { .. } => Meaning::Unreachable,
        _ => return None,
    })
}

const fn request(message: &Request) -> Option<Meaning> {
    Some(match message {
        Request::NoLeaderForProposal { .. }
        | Request::NoLeaderForRead { .. }
        | Request::NoLeaderForTransfer { .. } => Meaning::NobodyToAsk,
        Request::ConfChangeIgnored(_) => Meaning::ChangeIgnored,
        Request::TransferStarted { .. } | Request::TransferInProgress { .. } => Meaning::HandsOver,
        Request::TimeoutNowAtOnce { .. } | Request::TimeoutNowCaughtUp { .. } => Meaning::TellsHeir,
        Request::TimeoutNow { .. } => Meaning::Stands,
        Request::TransferAborted { .. } => Meaning::HandOverFailed,
        _ => return None,
    })
}

const fn store(message: &Store) -> Option<Meaning> {
    Some(match message {
        Store::NewRaft { .. } => Meaning::Started,
        Store::SwitchedConfig { .. } => Meaning::MembersChanged,
        Store::RejectedAppend { .. } => Meaning::DoesNotFit,
        Store::FoundConflict { .. } => Meaning::Conflict,
        Store::ReplacedUnstable { .. } | Store::TruncatedUnstable { .. } => Meaning::Overwrites,
        Store::Restoring { .. } => Meaning::Restores,
        Store::Restored { .. } | Store::FastForwarded { .. } => Meaning::Restored,
        _ => return None,
    })
}
