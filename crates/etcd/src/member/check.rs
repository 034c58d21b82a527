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
pub enum Purpose {
    /// The check at member startup.
    Start,
    /// The leader's periodic check.
    Lead,
}

impl<V: StoredValue> Member<V> {
    /// Requests every peer's hash at this member's current revision.
    pub(super) fn ask_hashes(&mut self, purpose: Purpose, out: &mut Out<V>) {
        let Ok(own) = self.state.store.hash_kv(0) else { return };
        let id = self.node.id();
        let others: Vec<_> = self.state.membership.iter().filter(|other| other.id != id).collect();
        let addresses: Vec<_> = others.iter().filter_map(|other| other.address).collect();
        let request = std::sync::Arc::new(Request::HashKv { revision: own.revision });
        for to in addresses {
            let number = self.leading.number();
            self.checks.insert(number, (purpose, own));
            out.send(to, Message::Forward(number, request.clone()));
        }
    }

    /// Starts the leader's periodic check if it is due.
    pub(super) fn check_others(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let is_due = |interval| now.since(self.checked) >= interval;
        if self.settings.corrupt_check.is_some_and(is_due) {
            self.checked = now;
            // Requests still outstanding from the previous round are abandoned.
            self.checks.clear();
            self.ask_hashes(Purpose::Lead, out);
        }
    }

    /// Compares a peer's hash with the local one.
    pub(super) fn compare(
        &mut self,
        (purpose, own): (Purpose, KeyHash),
        response: &Response<V>,
        out: &mut Out<V>,
    ) {
        let Ok(Reply::HashKv(their)) = &response.result else { return };
        let is_comparable = their.revision == own.revision && their.compacted == own.compacted;
        if !is_comparable || their.hash == own.hash {
            return;
        }
        match purpose {
            Purpose::Start => self.leave(Exit::Inconsistent, out),
            Purpose::Lead => {
                let alarm = Alarm { member: response.member, kind: AlarmKind::Corrupt };
                if !self.state.alarms.contains(&alarm) {
                    self.propose(None, Command::Alarm(alarm), out);
                }
            }
        }
    }
}
