//! What a member reports about the writes of one host, so that the cluster can list their outcomes.
//!
//! This is not part of etcd. Invariant: reporting changes nothing that the member does.

use super::{Input, Member};
use crate::command::Proposal;
use crate::mvcc::StoredValue;
use crate::rpc::Error;
use orrery_raft::Entry;
use orrery_sim::{Address, HostId};

/// The ID of the proposing member, and its number for the proposal.
pub type ProposalId = (u64, u64);

/// Something that has happened to a write. A request is named by its client and its number.
#[derive(Clone, Copy, Debug)]
pub enum WriteReport {
    Proposed((Address, u32), ProposalId),
    /// The member has refused the request without proposing it.
    Refused((Address, u32), Error),
    /// The deadline of the client or of the member has passed.
    TimedOut((Address, u32)),
    /// The committed entry has changed nothing, because applying it failed.
    Failed(ProposalId, Error),
}

#[doc(hidden)]
impl<V: StoredValue> Member<V> {
    /// Starts reporting on the requests from `host`. The caller must take the reports.
    pub fn report_writes_of(&mut self, host: HostId) {
        self.reported_host = Some(host);
    }

    pub fn has_write_reports(&self) -> bool {
        !self.write_reports.is_empty()
    }

    pub fn take_write_reports(&mut self) -> Vec<WriteReport> {
        std::mem::take(&mut self.write_reports)
    }

    /// Returns whether a proposal waits here for a leader.
    pub fn awaits_leader_for(&self, id: ProposalId) -> bool {
        self.awaiting_leader.iter().any(|proposal| proposal.id() == id)
    }

    /// Returns the entries in the messages that a paused member has yet to read.
    pub fn unread_entries(&self) -> impl Iterator<Item = &Entry<Proposal<V>>> {
        let peers = self.backlog.iter().flatten().filter_map(|input| match input {
            Input::Peer(peer) => Some(peer),
            _ => None,
        });
        peers.flat_map(|peer| peer.message.entries.iter())
    }

    pub(super) fn report(&mut self, report: WriteReport) {
        let is_wanted = match report {
            WriteReport::Proposed((client, _), _)
            | WriteReport::Refused((client, _), _)
            | WriteReport::TimedOut((client, _)) => self.reported_host == Some(client.host),
            // Only the proposing member knows the client, and it may be down.
            WriteReport::Failed(..) => self.reported_host.is_some(),
        };
        if is_wanted {
            self.write_reports.push(report);
        }
    }
}
