//! The latest Raft log messages of the etcd members, each with an explanation.

use smol_str::ToSmolStr;

use crate::records;
use orrery_cluster::{Record, Session};
use orrery_etcd as etcd;
use orrery_etcd::raft::MessageType::{MsgPreVote, MsgPreVoteResp};
use orrery_etcd::raft::log_line::{Election, Replication, Request, Sentence, Store};
use orrery_i18n::{Texts, raft_terms as terms};
use orrery_sim::RecordId;
use orrery_view::raft::RaftLogLine;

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
    pub(crate) fn update(&mut self, session: &Session) -> Vec<RaftLogLine> {
        self.latest.splice(..0, since(self.next, session));
        self.latest.truncate(LINES_MAX);
        self.next = session.cluster().next_record();
        self.latest.clone()
    }
}

/// Returns the log lines since record `from`, newest first.
fn since(from: RecordId, session: &Session) -> Vec<RaftLogLine> {
    let topology = session.cluster().topology();
    let recent = records::newest_first(session).take(RECORDS_MAX).take_while(|(id, _)| *id >= from);
    let lines = recent.filter_map(|(_, record)| match &record.payload {
        Record::Etcd(at, etcd::Record::Said(line)) => Some((*at, line)),
        _ => None,
    });
    let line_view = |(at, line): (u8, &std::sync::Arc<etcd::raft::Line>)| RaftLogLine {
        who: topology.name(topology.master(at)).clone(),
        line: line.to_smolstr(),
        meaning: meaning(&line.sentence),
    };
    lines.take(LINES_MAX).map(line_view).collect()
}

const fn meaning(sentence: &Sentence) -> Option<Texts> {
    match sentence {
        Sentence::Election(message) => election(message),
        Sentence::Replication(message) => replication(message),
        Sentence::Request(message) => request(message),
        Sentence::Store(message) => store(message),
    }
}

const fn election(message: &Election) -> Option<Texts> {
    Some(match message {
        Election::BecameFollower { .. } => terms::BECAME_FOLLOWER,
        Election::BecamePreCandidate { .. } => terms::BECAME_PRE_CANDIDATE,
        Election::BecameCandidate { .. } => terms::BECAME_CANDIDATE,
        Election::BecameLeader { .. } => terms::BECAME_LEADER,
        Election::Starting { .. } => terms::ELECTION_TIMEOUT,
        Election::AlreadyLeader => return None,
        Election::Unpromotable | Election::PendingConfChanges { .. } => terms::CANNOT_CAMPAIGN,
        Election::SentRequest { kind: MsgPreVote, .. } => terms::PRE_VOTE_REQUESTED,
        Election::SentRequest { .. } => terms::VOTE_REQUESTED,
        Election::Received { kind: MsgPreVoteResp, granted: true, .. } => terms::PRE_VOTE_GRANTED,
        Election::Received { granted: true, .. } => terms::VOTE_GRANTED,
        Election::Received { kind: MsgPreVoteResp, .. } => terms::PRE_VOTE_REJECTED,
        Election::Received { .. } => terms::VOTE_REJECTED,
        Election::Tallied { kind: MsgPreVoteResp, .. } => terms::PRE_VOTE_TALLIED,
        Election::Tallied { .. } => terms::VOTE_TALLIED,
        Election::Cast(request) if matches!(request.kind, MsgPreVote) => terms::PRE_VOTE_CAST,
        Election::Cast(_) => terms::VOTE_CAST,
        Election::Rejected(_) => terms::REJECTS_VOTE,
        Election::InLease { .. } => terms::IN_LEASE,
        Election::HigherTerm { .. } => terms::HIGHER_TERM,
        Election::LowerTerm { .. } => terms::LOWER_TERM,
        Election::QuorumInactive => terms::NO_QUORUM,
    })
}

const fn replication(message: &Replication) -> Option<Texts> {
    Some(match message {
        Replication::AppendRefused { .. } => terms::ENTRIES_REFUSED,
        Replication::Decreased { .. } => terms::NEXT_DECREASED,
        Replication::Recovered { .. } => terms::RECOVERED,
        Replication::SentSnapshot { .. } | Replication::Paused { .. } => terms::SENT_SNAPSHOT,
        Replication::SnapshotReported { .. } => terms::SNAPSHOT_REPORTED,
        Replication::Unreachable { .. } => terms::UNREACHABLE,
        _ => return None,
    })
}

const fn request(message: &Request) -> Option<Texts> {
    Some(match message {
        Request::NoLeaderForProposal { .. }
        | Request::NoLeaderForRead { .. }
        | Request::NoLeaderForTransfer { .. } => terms::NO_LEADER,
        Request::ConfChangeIgnored(_) => terms::CHANGE_IGNORED,
        Request::TransferStarted { .. } | Request::TransferInProgress { .. } => {
            terms::TRANSFER_STARTED
        }
        Request::TimeoutNowAtOnce { .. } | Request::TimeoutNowCaughtUp { .. } => terms::TIMEOUT_NOW,
        Request::TimeoutNow { .. } => terms::BECAME_CANDIDATE,
        Request::TransferAborted { .. } => terms::TRANSFER_ABORTED,
        _ => return None,
    })
}

const fn store(message: &Store) -> Option<Texts> {
    Some(match message {
        Store::NewRaft { .. } => terms::STARTED,
        Store::SwitchedConfig { .. } => terms::MEMBERS_CHANGED,
        Store::RejectedAppend { .. } => terms::REJECTS_APPEND,
        Store::FoundConflict { .. } => terms::CONFLICT,
        Store::ReplacedUnstable { .. } | Store::TruncatedUnstable { .. } => terms::OVERWRITES,
        Store::Restoring { .. } => terms::RESTORES,
        Store::Restored { .. } | Store::FastForwarded { .. } => terms::RESTORED,
        _ => return None,
    })
}
