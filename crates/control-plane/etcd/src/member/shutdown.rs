//! Graceful shutdown: after SIGTERM a member goes on voting while its clients' streams drain, and
//! a leader then hands over.
//!
//! Models Close of etcd's server/embed and TryLeadershipTransferOnShutdown of server.go. The host
//! closes the client port.

use super::{Exit, Member, Out};
use crate::mvcc::StoredValue;
use orrery_raft::Role;
use orrery_sim::Duration;

impl<V: StoredValue> Member<V> {
    pub(super) fn on_terminate(&mut self, out: &Out<V>) {
        // An API server never ends its watches, so the server waits for as long as it may.
        self.stops_at.get_or_insert(out.now() + self.settings.request_timeout());
    }

    /// Exits once the streams have drained and another member leads, if one can.
    #[cold]
    pub(super) fn continue_shutdown(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let Some(stops_at) = self.stops_at.filter(|at| *at <= now) else { return };
        let own = self.node.id();
        let can_lead = |id: &u64| *id != own && self.is_active_for(*id, Duration::ZERO, now);
        let successor = self.state.membership.voters().map(|member| member.id).find(can_lead);
        let may_hand_over = self.node.role() == Role::Leader
            && now.since(stops_at) < self.settings.election_timeout();
        match successor.filter(|_| may_hand_over) {
            Some(successor) => self.node.transfer_leader(successor),
            None => self.exit_with(Exit::Terminated, out),
        }
    }
}
