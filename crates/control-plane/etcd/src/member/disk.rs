//! A member's data directory: the state that survives a restart.

use std::sync::Arc;

use super::{Exit, Member};
use crate::command::{Command, Proposal, State};
use crate::membership::{MemberChange, MemberInfo, Membership};
use crate::mvcc::StoredValue;
use crate::snapshot::{Backup, BackupError};
use orrery_raft::{ConfChange, ConfState, Entry, EntryId, HardState, Payload, Snapshot, Storage};
use orrery_sim::Fingerprint;

/// The size of an empty database.
pub(super) const DB_BYTES_MIN: u64 = 20 * 1024;

/// A member's data directory.
#[derive(Clone, Debug)]
pub struct Disk<V: StoredValue> {
    /// The member ID; 0 if the disk is unused.
    pub(super) id: u64,
    pub(super) cluster: u64,
    /// True if the member joined an existing cluster.
    pub(super) joins: bool,
    /// The number of process starts from this disk.
    pub(super) starts: u32,
    pub(super) storage: Storage<Proposal<V>>,
    pub(super) state: State<V>,
    pub(super) db_bytes: u64,
    pub(super) is_corrupt: bool,
}

impl<V: StoredValue> Disk<V> {
    /// Creates an empty disk.
    pub fn new() -> Self {
        Self {
            id: 0,
            cluster: 0,
            joins: false,
            starts: 0,
            storage: Storage::new(),
            state: State::new(),
            db_bytes: DB_BYTES_MIN,
            is_corrupt: false,
        }
    }

    /// Creates the disk of a member newly added to `cluster`, which gets its data from the leader.
    pub fn joining(id: u64, cluster: u64) -> Self {
        Self { id, cluster, joins: true, ..Self::new() }
    }

    /// Creates the disk of an initial member of a new cluster restored from `backup`. Models
    /// etcdutl/snapshot/v3_snapshot.go: the log starts after a snapshot, so members that join later
    /// receive that snapshot.
    pub fn restored(
        id: u64,
        initial_members: &[Arc<MemberInfo>],
        backup: &Backup<V>,
    ) -> Result<Self, BackupError> {
        let last = EntryId { term: 1, index: initial_members.len() as u64 };
        let state = State {
            membership: Arc::new(Membership::of(initial_members)),
            applied: last.index,
            ..backup.restore()?
        };
        let mut cluster = Fingerprint::resume(derive_cluster_id(initial_members));
        cluster.u64(u64::from(backup.status().hash));
        let conf_state = ConfState::of_voters(initial_members.iter().map(|member| member.id));
        let snapshot = Arc::new(Snapshot { last, conf_state, data: state.clone() });
        let mut storage = Storage::from_snapshot(snapshot);
        storage.set_hard_state(HardState { term: 1, vote: 0, commit: last.index });
        let cluster = cluster.finish();
        let db_bytes = DB_BYTES_MIN + state.store.bytes();
        let joins = false;
        let starts = 0;
        let is_corrupt = false;
        Ok(Self { id, cluster, joins, starts, storage, state, db_bytes, is_corrupt })
    }

    /// Makes this member the only one of its cluster. Models `--force-new-cluster`: committed
    /// entries that remove the other members replace the uncommitted end of the log.
    #[doc(hidden)]
    pub fn force_new_cluster(&mut self) {
        let mut hard_state = self.storage.hard_state();
        hard_state.commit =
            hard_state.commit.max(self.state.applied).min(self.storage.last_index());
        let membership = self.membership_at(hard_state.commit);
        let Some(own) = membership.get(self.id) else { return };
        let promotion = own.is_learner.then_some(MemberChange::Promote(own.id));
        let others = membership.iter().filter(|member| member.id != own.id);
        for change in promotion.into_iter().chain(others.map(|it| MemberChange::Remove(it.id))) {
            let change = ConfChange {
                change: change.raft(),
                // Like a bootstrap entry, it has no client.
                context: Some(Proposal::new(change.id(), 0, Command::Member(change))),
                id: 0,
            };
            hard_state.commit += 1;
            let payload = Payload::ConfChange(change.into());
            self.storage.append(&[Entry {
                term: hard_state.term,
                index: hard_state.commit,
                payload,
            }]);
        }
        self.storage.set_hard_state(hard_state);
    }

    /// Returns the membership once the log is applied up to `index`.
    fn membership_at(&self, index: u64) -> Membership {
        let mut membership = Membership::clone(&self.state.membership);
        let entries = (self.state.applied + 1..=index).filter_map(|at| self.storage.entry(at));
        for proposal in entries.filter_map(|entry| entry.payload.conf_change()?.context) {
            if let Command::Member(change) = proposal.command()
                && membership.check(change).is_ok()
            {
                membership.apply(change);
            }
        }
        membership
    }

    /// Returns the member ID, or 0 if the disk is unused.
    pub const fn id(&self) -> u64 {
        self.id
    }

    /// Returns the cluster ID, or 0 if the disk is unused.
    #[doc(hidden)]
    pub const fn cluster(&self) -> u64 {
        self.cluster
    }

    /// Returns the size of the database file.
    #[doc(hidden)]
    pub const fn db_bytes(&self) -> u64 {
        self.db_bytes
    }

    /// Returns the database as `etcdutl` reads it.
    #[doc(hidden)]
    pub fn backup(&self) -> Backup<V> {
        Backup::new(self.state.clone(), self.db_bytes)
    }

    /// Returns the stored applied state.
    pub fn state(&self) -> &State<V> {
        &self.state
    }

    /// Returns the stored Raft log.
    pub const fn storage(&self) -> &Storage<Proposal<V>> {
        &self.storage
    }

    /// Makes the snapshot unreadable, so that no process can start from this disk.
    pub const fn corrupt(&mut self) {
        self.is_corrupt = true;
    }

    /// Returns whether a process starting from this disk bootstraps a new cluster.
    pub(super) fn is_empty(&self) -> bool {
        !self.joins && self.storage.last_index() == 0 && self.storage.hard_state().is_empty()
    }
}

impl<V: StoredValue> Default for Disk<V> {
    fn default() -> Self {
        Self::new()
    }
}

impl<V: StoredValue> Member<V> {
    /// Returns a copy of what the running member has on its disk.
    #[doc(hidden)]
    pub fn copy_disk(&self) -> Disk<V> {
        Disk {
            id: self.node.id(),
            cluster: self.cluster,
            joins: self.joins,
            starts: self.starts,
            is_corrupt: false,
            storage: self.node.storage().clone(),
            state: self.state.clone(),
            db_bytes: self.db_bytes,
        }
    }

    /// Converts the member into its current disk contents.
    pub(super) fn into_disk(self) -> Disk<V> {
        Disk {
            id: self.node.id(),
            cluster: self.cluster,
            joins: self.joins,
            starts: self.starts,
            is_corrupt: self.exit == Some(Exit::Unreadable),
            storage: self.node.into_storage(),
            state: self.state,
            db_bytes: self.db_bytes,
        }
    }
}

/// Derives a cluster ID from the initial members.
pub(super) fn derive_cluster_id(initial_members: &[Arc<MemberInfo>]) -> u64 {
    let mut hash = Fingerprint::new();
    hash.str("etcd-cluster");
    Membership::of(initial_members).fingerprint(&mut hash);
    hash.finish()
}
