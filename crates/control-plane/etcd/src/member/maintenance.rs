//! The Maintenance API and the backend quota: status, hashes, defragmentation and snapshots. The
//! lease and member lists are also served here, from local state.
//!
//! Models etcd's server/etcdserver/api/v3rpc/maintenance.go and quota.go. Invariant: a database
//! only grows until it is defragmented; a NOSPACE alarm stays active until a user disarms it.

use super::disk::DB_BYTES_MIN;
use super::{Member, Out};
use crate::alarm::{Alarm, AlarmKind};
use crate::command::Command;
use crate::mvcc::StoredValue;
use crate::rpc::{Error, Reply, Request, Status};
use crate::snapshot::Backup;
use orrery_sim::{Address, Duration};

/// Returns the time to rewrite a database of `bytes` bytes at 200 MB/s.
const fn rewrite_duration(bytes: u64) -> Duration {
    Duration::from_micros(bytes / 200)
}

impl<V: StoredValue> Member<V> {
    /// Serves a request from this member's local state.
    pub(super) fn serve_maintenance(
        &mut self,
        client: (Address, u32),
        request: &Request<V>,
        out: &mut Out<V>,
    ) {
        let mut delay = Duration::ZERO;
        let result = match request {
            Request::Status => Ok(Reply::Status(Box::new(self.status()))),
            Request::HashKv { revision } => {
                self.state.store.hash_kv(*revision).map(Reply::HashKv).map_err(Error::Range)
            }
            Request::Leases => Ok(Reply::Leases(self.leases())),
            Request::Defragment => {
                self.db_bytes = DB_BYTES_MIN + self.state.store.bytes();
                delay = rewrite_duration(self.db_bytes);
                Ok(Reply::Defragmented)
            }
            Request::Snapshot => {
                delay = rewrite_duration(self.db_bytes);
                Ok(Reply::Snapshot(Box::new(Backup::new(self.state.clone(), self.db_bytes))))
            }
            _ => Ok(self.state.members_reply(None)),
        };
        self.respond_after(delay, client, result, out);
    }

    /// Returns what `etcdctl endpoint status` prints.
    #[doc(hidden)]
    pub fn status(&self) -> Status {
        let leader = self.node.leader();
        let mut errors: Vec<String> = self.state.alarms.iter().map(Alarm::to_string).collect();
        if leader == 0 {
            errors.push(Error::NoLeader.to_string());
        }
        Status {
            db_bytes: self.db_bytes,
            db_bytes_in_use: DB_BYTES_MIN + self.state.store.bytes(),
            quota_bytes: self.settings.quota_bytes,
            leader,
            is_learner: self.is_learner(),
            term: self.node.term(),
            index: self.node.commit_index(),
            applied: self.state.applied,
            errors,
        }
    }

    /// Checks that the database may grow by `bytes`; otherwise raises a NOSPACE alarm and fails.
    pub(super) fn check_quota(&mut self, bytes: u64, out: &mut Out<V>) -> Result<(), Error> {
        if !self.disk_faults.is_full && self.db_bytes + bytes <= self.settings.quota_bytes {
            return Ok(());
        }
        let alarm = Alarm { member: self.node.id(), kind: AlarmKind::NoSpace };
        if !self.state.alarms.contains(&alarm) {
            self.propose(None, Command::Alarm(alarm), out);
        }
        Err(Error::NoSpace)
    }

    /// Grows the database size to cover the applied state.
    pub(super) fn update_db_size(&mut self) {
        self.db_bytes = self.db_bytes.max(DB_BYTES_MIN + self.state.store.bytes());
    }
}
