//! The user's latest writes to etcd, each with its outcome. No client could know these: the outcome
//! is read from all members and the network at once.
//!
//! Invariant: a write is lost only when no copy of it can be committed any more.

use std::sync::Arc;

use super::{Cluster, Payload};
use orrery_apiserver::Stored;
use orrery_etcd::raft::{self, EntryId, RawNode};
use orrery_etcd::rpc::{Error, Request};
use orrery_etcd::{Proposal, ProposalId, WriteReport};
use orrery_sim::{Address, RecordId};

type Entry = raft::Entry<Proposal<Stored>>;

/// Maximum number of writes kept.
const WRITES_MAX: usize = 24;

/// A write of etcdctl that has reached a member.
#[derive(Clone, Debug)]
pub struct EtcdWrite {
    /// The record of the request's arrival.
    pub id: RecordId,
    pub request: Arc<Request<Stored>>,
    /// The log entry, once a leader has added one.
    pub entry: Option<EntryId>,
    pub state: WriteState,
    pub has_timed_out: bool,
    client: (Address, u32),
    /// The master whose member got the request.
    receiver: u8,
    proposal: Option<ProposalId>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WriteState {
    Pending,
    Committed,
    Refused(Error),
    Lost,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct EtcdWrites {
    all: Vec<EtcdWrite>,
    /// Whether a write is pending. Otherwise the members' events need no look.
    pub has_pending: bool,
    /// The last entry that any member has committed; current only while a write is pending.
    committed: EntryId,
}

impl EtcdWrite {
    fn is_in(&self, entry: &Entry) -> bool {
        matches!(&entry.payload, raft::Payload::Data(it) if Some(it.id()) == self.proposal)
    }

    /// Takes in a member's report. Returns whether it was about this write.
    fn accept(&mut self, report: WriteReport) -> bool {
        let is_new = self.state == WriteState::Pending && self.proposal.is_none();
        match report {
            WriteReport::Proposed(client, id) if is_new && client == self.client => {
                self.proposal = Some(id);
            }
            WriteReport::Refused(client, error) if is_new && client == self.client => {
                self.state = WriteState::Refused(error);
            }
            WriteReport::TimedOut(client) if client == self.client => self.has_timed_out = true,
            WriteReport::Failed(id, error) if Some(id) == self.proposal => {
                self.state = WriteState::Refused(error);
            }
            _ => return false,
        }
        true
    }
}

impl EtcdWrites {
    /// Looks for the pending writes in the part of a log that was not known to be committed.
    fn read_log(&mut self, node: &RawNode<Proposal<Stored>>) {
        for entry in (self.committed.index + 1..).map_while(|index| node.entry(index)) {
            let id = EntryId { term: entry.term, index: entry.index };
            let is_committed = entry.index <= node.commit_index();
            if is_committed {
                self.committed = id;
            }
            let mut pending = self.all.iter_mut().filter(|it| it.state == WriteState::Pending);
            if let Some(write) = pending.find(|write| write.is_in(entry)) {
                write.entry = Some(id);
                if is_committed {
                    write.state = WriteState::Committed;
                }
            }
        }
    }
}

impl Cluster {
    /// Returns the user's latest writes since etcd's data was last replaced, oldest first.
    #[doc(hidden)]
    pub fn etcd_writes(&self) -> &[EtcdWrite] {
        &self.etcd_writes.all
    }

    /// Lists a request that reaches the member on master `receiver`, if it is the user's write.
    pub(super) fn list_etcd_write(
        &mut self,
        receiver: u8,
        client: (Address, u32),
        request: &Arc<Request<Stored>>,
        id: RecordId,
    ) {
        if client.0.host != self.topology.user_host()
            || !matches!(&**request, Request::Txn(txn) if txn.is_write())
        {
            return;
        }
        if !self.etcd_writes.has_pending {
            let committed = self.raft_views().into_iter().filter_map(|it| it.id_at(it.commit()));
            self.etcd_writes.committed = committed.max_by_key(|it| it.index).unwrap_or_default();
        }
        let writes = &mut self.etcd_writes;
        if writes.all.len() == WRITES_MAX {
            writes.all.remove(0);
        }
        writes.has_pending = true;
        writes.all.push(EtcdWrite {
            id,
            request: request.clone(),
            entry: None,
            state: WriteState::Pending,
            has_timed_out: false,
            client,
            receiver,
            proposal: None,
        });
    }

    /// Updates the writes after an event of the member on master `at`.
    #[cold]
    pub(super) fn follow_etcd_writes(&mut self, at: u8) {
        let Some(member) = self.masters[usize::from(at)].etcd.get_mut() else { return };
        for report in member.take_write_reports() {
            // Request numbers come round again, so the latest match is the one.
            _ = self.etcd_writes.all.iter_mut().rev().any(|write| write.accept(report));
        }
        if !self.etcd_writes.has_pending {
            return;
        }
        self.etcd_writes.read_log(member.node());
        for index in 0..self.etcd_writes.all.len() {
            let write = &self.etcd_writes.all[index];
            if write.state == WriteState::Pending && !self.may_commit(write) {
                self.etcd_writes.all[index].state = WriteState::Lost;
            }
        }
        let writes = &mut self.etcd_writes;
        writes.has_pending = writes.all.iter().any(|it| it.state == WriteState::Pending);
    }

    /// Returns whether a member or the network has a copy of a write that could be committed.
    fn may_commit(&self, write: &EtcdWrite) -> bool {
        let Some(proposal) = write.proposal else {
            return self.etcd(write.receiver).is_some_and(|member| member.is_paused());
        };
        let committed = self.etcd_writes.committed;
        // Terms never fall along a log. An entry without an index is on its way to a leader.
        let is_viable = |entry: &Entry| {
            let can_follow = entry.index > committed.index && entry.term >= committed.term;
            write.is_in(entry) && (entry.index == 0 || can_follow)
        };
        let is_in_log = |id: EntryId| {
            self.raft_views().iter().any(|view| {
                let in_memory = view.node().and_then(|node| node.entry(id.index));
                in_memory.into_iter().chain(view.storage().entry(id.index)).any(is_viable)
            })
        };
        let mut members = self.masters.iter().filter_map(|master| master.etcd.get());
        let is_queued = members.any(|member| {
            // A member forwards a proposal only after its current write to disk.
            let (is_persisting, _) = member.phases();
            write.entry.is_none() && is_persisting
                || member.awaits_leader_for(proposal)
                || member.unread_entries().any(is_viable)
        });
        if is_queued || write.entry.is_some_and(is_in_log) {
            return true;
        }
        let held = self.held().map(|(_, packet)| packet);
        held.chain(self.in_flight().map(|(_, _, packet)| packet)).any(|packet| {
            matches!(&packet.payload, Payload::Peer(it) if it.message.entries.iter().any(is_viable))
        })
    }
}
