//! Corruption checks: members request and compare KV hashes.
//!
//! Models etcd's server/etcdserver/corrupt.go. A starting member exits if its hash differs from a
//! peer's; the leader periodically checks its peers and raises a CORRUPT alarm for any that
//! differs. Invariant: hashes are compared only at the same revision and compact revision.

use super::{Exit, Member, Message, Out};
use crate::alarm::{Alarm, AlarmKind};
use crate::command::Command;
use crate::mvcc::{KeyHash, StoredValue};
use crate::rpc::{Reply, Request, Response};

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum HashCheckKind {
    /// The check at member startup.
    Initial,
    /// The leader's periodic check.
    Periodic,
}

impl<V: StoredValue> Member<V> {
    /// Requests every peer's hash at this member's current revision.
    pub(super) fn request_hashes(&mut self, kind: HashCheckKind, out: &mut Out<V>) {
        let Ok(local) = self.state.store.hash_kv(0) else { return };
        let id = self.node.id();
        let others: Vec<_> = self.state.membership.iter().filter(|other| other.id != id).collect();
        let addresses: Vec<_> = others.iter().filter_map(|other| other.address).collect();
        let request = std::sync::Arc::new(Request::HashKv { revision: local.revision });
        for to in addresses {
            let number = self.leader_state.request_number();
            self.hash_checks.insert(number, (kind, local));
            out.send(to, Message::Forward(number, request.clone()));
        }
    }

    /// Starts the leader's periodic check if it is due.
    pub(super) fn run_periodic_hash_check(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let is_due = |interval| now.since(self.last_hash_check) >= interval;
        if self.settings.corrupt_check.is_some_and(is_due) {
            self.last_hash_check = now;
            // Requests still outstanding from the previous round are abandoned.
            self.hash_checks.clear();
            self.request_hashes(HashCheckKind::Periodic, out);
        }
    }

    /// Compares a peer's hash with the local one.
    pub(super) fn compare_hashes(
        &mut self,
        (kind, local): (HashCheckKind, KeyHash),
        response: &Response<V>,
        out: &mut Out<V>,
    ) {
        let Ok(Reply::HashKv(remote)) = &response.result else { return };
        let is_comparable = response.cluster == self.cluster
            && remote.revision == local.revision
            && remote.compacted == local.compacted;
        if !is_comparable || remote.hash == local.hash {
            return;
        }
        match kind {
            HashCheckKind::Initial => self.exit_with(Exit::Inconsistent, out),
            HashCheckKind::Periodic => {
                let alarm = Alarm { member: response.member, kind: AlarmKind::Corrupt };
                if !self.state.alarms.contains(&alarm) {
                    self.propose(None, Command::Alarm(alarm), out);
                }
            }
        }
    }
}
