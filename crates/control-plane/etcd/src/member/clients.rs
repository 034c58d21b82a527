//! Client request handling: validation, proposals, reads, watches and timeouts.
//!
//! Models etcd's server/etcdserver/v3_server.go and api/v3rpc. Invariant: every request gets one
//! response, at the latest when it times out.

use std::sync::Arc;

use super::{Member, Message, Out, PendingProposal, WriteReport};
use crate::command::{Command, Proposal};
use crate::mvcc::{KeyRange, Op, StoredValue, Txn};
use crate::rpc::{Error, Reply, Request, Response, WatchOptions};
use crate::watch::WatchNotification;
use orrery_raft::{ConfChange, Role};
use orrery_sim::{Address, Duration, Time, VecMap};

/// Maximum number of committed but unapplied entries. Models maxGapBetweenApplyAndCommitIndex.
const UNAPPLIED_MAX: u64 = 5000;
/// Election timeouts without a leader before require-leader watches are canceled. Models
/// maxNoLeaderCnt.
const LEADERLESS_MAX: u32 = 3;

impl<V: StoredValue> Member<V> {
    pub(super) fn on_request(
        &mut self,
        client: (Address, u32),
        request: Arc<Request<V>>,
        out: &mut Out<V>,
    ) {
        if matches!(*request, Request::Connect | Request::Handshake(_)) {
            return self.respond(client, Ok(Reply::Connected), out);
        }
        if let Err(error) = self.check_request(&request, out) {
            self.report(WriteReport::Refused(client, error));
            return self.respond(client, Err(error), out);
        }
        let command = match &*request {
            Request::Range { serializable: false, .. }
            | Request::Members { linearizable: true }
            | Request::Alarms => return self.queue_linearizable_read(client, request, out),
            Request::Txn(txn) if !txn.is_write() => {
                return self.queue_linearizable_read(client, request, out);
            }
            Request::Range { .. } => return self.serve_read(client, &request, out),
            Request::Txn(_) => match Arc::unwrap_or_clone(request) {
                Request::Txn(txn) => Command::Txn(txn),
                _ => return,
            },
            Request::Compact { revision } => Command::Compact(*revision),
            Request::LeaseGrant { ttl_secs } => {
                let id = (self.rng.next_u64() >> 1) as i64;
                Command::LeaseGrant { id, ttl_secs: *ttl_secs }
            }
            Request::LeaseRevoke { id } => Command::LeaseRevoke { id: *id },
            Request::Disarm(alarms) => Command::Disarm(alarms.clone()),
            Request::Watch { range, from, options } => {
                return self.watch(client, (range.clone(), *options), *from, out);
            }
            Request::WatchProgress { watch } => {
                let now = out.now();
                let revision = self.state.store.revision();
                let notification = self.watches.progress_of(now, client.0, *watch, revision);
                return self.notify(notification, out);
            }
            Request::MoveLeader { to } => return self.move_leader(client, *to, out),
            Request::LeaseKeepAlive { .. }
            | Request::LeaseTimeToLive { .. }
            | Request::MemberAdd { .. }
            | Request::MemberPromote { .. }
            | Request::MemberRemove { .. }
            | Request::MemberUpdate { .. } => return self.serve_or_forward(client, request, out),
            Request::Connect
            | Request::Handshake(_)
            | Request::Status
            | Request::HashKv { .. }
            | Request::Leases
            | Request::Defragment
            | Request::Snapshot
            | Request::Members { .. } => return self.serve_maintenance(client, &request, out),
        };
        let number = self.propose(Some(client), command, out);
        self.report(WriteReport::Proposed(client, (self.node.id(), number)));
    }

    /// Rejects requests that are invalid or cannot be served, before they reach Raft.
    fn check_request(&mut self, request: &Request<V>, out: &mut Out<V>) -> Result<(), Error> {
        let is_for_learners = matches!(
            request,
            Request::Status | Request::Snapshot | Request::Range { serializable: true, .. }
        );
        if self.is_learner() && !is_for_learners {
            return Err(Error::LearnerUnsupported);
        }
        match request {
            Request::Range { range, .. } if is_empty_key(range) => Err(Error::EmptyKey),
            Request::Txn(txn) => self.check_txn(txn, out),
            Request::LeaseGrant { .. } => self.check_quota(0, out),
            _ => Ok(()),
        }
    }

    fn check_txn(&mut self, txn: &Txn<V>, out: &mut Out<V>) -> Result<(), Error> {
        let has_empty_key = |op: &Op<V>| match op {
            Op::Range { range, .. } | Op::Delete { range } => is_empty_key(range),
            _ => op.puts_empty_key(),
        };
        if txn.success.iter().chain(&txn.failure).any(has_empty_key) {
            return Err(Error::EmptyKey);
        }
        txn.check().map_err(Error::Txn)?;
        let bytes = txn.encoded_len() as u64;
        if bytes > self.settings.request_bytes_max {
            return Err(Error::RequestTooLarge);
        }
        if txn.has_puts() {
            self.check_quota(bytes, out)?;
        }
        match self.node.commit_index() > self.state.applied + UNAPPLIED_MAX {
            true => Err(Error::TooManyRequests),
            false => Ok(()),
        }
    }

    /// Handles a broken connection to a client or a peer.
    pub(super) fn on_disconnected(&mut self, other: Address) {
        self.watches.disconnected(other);
        if let Some(id) = self.member_at(other) {
            self.node.report_unreachable(id);
        }
    }

    /// Cancels a client's watch or request, and drops its proposal if Raft has not received it yet.
    pub(super) fn on_cancel(&mut self, client: (Address, u32)) {
        self.watches.remove(client.0, client.1);
        let mut pending = self.pending.iter();
        let proposed = pending.find(|(_, waiting)| waiting.client == Some(client));
        if let Some(number) = proposed.map(|(number, _)| *number) {
            self.pending.remove(&number);
            self.report(WriteReport::TimedOut(client));
            self.awaiting_leader.retain(|proposal| proposal.number() != number);
        }
    }

    /// Proposes a command and returns the proposal number.
    pub(super) fn propose(
        &mut self,
        client: Option<(Address, u32)>,
        command: Command<V>,
        out: &mut Out<V>,
    ) -> u64 {
        let number = self.next_number;
        self.next_number += 1;
        let cause = out.current();
        self.pending.insert(number, PendingProposal { client, since: out.now(), cause });
        self.awaiting_leader.push_back(Proposal::new(self.node.id(), number, command));
        self.propose_queued();
        number
    }

    /// Submits queued proposals to Raft once there is a leader.
    pub(super) fn propose_queued(&mut self) {
        while self.node.leader() != 0 {
            let Some(proposal) = self.awaiting_leader.pop_front() else { return };
            let cause = self.pending.get(&proposal.number()).map(|waiting| waiting.cause);
            let before = self.node.last_index();
            let proposed = match proposal.command() {
                Command::Member(change) => {
                    let change = change.raft();
                    let id = proposal.number();
                    let context = Some(proposal);
                    self.node.propose_conf_change(ConfChange { change, context, id })
                }
                _ => self.node.propose(proposal),
            };
            if proposed.is_ok() && self.node.last_index() > before {
                let id = (self.node.term(), self.node.last_index());
                self.remember_cause(id, cause.unwrap_or_default());
            }
        }
    }

    /// Removes and returns the pending entry for `proposal`, if this member proposed it.
    pub(super) fn take_pending(&mut self, proposal: &Proposal<V>) -> Option<PendingProposal> {
        let is_local = proposal.member() == self.node.id();
        is_local.then(|| self.pending.remove(&proposal.number())).flatten()
    }

    fn watch(
        &mut self,
        client: (Address, u32),
        spec: (KeyRange, WatchOptions),
        from: u64,
        out: &mut Out<V>,
    ) {
        self.respond(client, Ok(Reply::Watching), out);
        let notification = self.watches.add(client, spec, from, (out.now(), &self.state.store));
        self.notify(notification, out);
    }

    /// Cancels require-leader watches after a long time without a leader. Models monitorLeader of
    /// api/v3rpc/interceptor.go.
    pub(super) fn cancel_leaderless_watches(&mut self, out: &mut Out<V>) {
        let now = out.now();
        if self.node.leader() != 0 {
            self.leader_state.leaderless = None;
            return;
        }
        let since = *self.leader_state.leaderless.get_or_insert(now);
        if now.since(since) >= self.settings.election_timeout() * LEADERLESS_MAX {
            let notifications = self.watches.cancel_requiring_leader(self.state.store.compacted());
            self.notify(notifications, out);
        }
    }

    /// Fails proposals, reads and forwarded requests that have timed out.
    pub(super) fn time_out(&mut self, out: &mut Out<V>) {
        if self.pending.is_empty() && self.reads.is_empty() && !self.leader_state.has_forwarded() {
            return;
        }
        let now = out.now();
        let limit = self.settings.request_timeout();
        let is_timed_out = |waiting: &PendingProposal| now.since(waiting.since) > limit;
        if self.pending.values().next().is_some_and(is_timed_out) {
            let (timed_out, kept): (VecMap<_, _>, _) = std::mem::take(&mut self.pending)
                .into_iter()
                .partition(|(_, waiting)| is_timed_out(waiting));
            self.pending = kept;
            self.awaiting_leader.retain(|proposal| !timed_out.contains_key(&proposal.number()));
            for PendingProposal { client, since, .. } in timed_out.into_values() {
                if let Some(client) = client {
                    self.report(WriteReport::TimedOut(client));
                    self.respond(client, Err(self.timeout_error(since, now)), out);
                }
            }
        }
        self.time_out_reads(out);
        self.time_out_forwarded(out);
    }

    /// Returns the error for a timed-out proposal made at `since`. Models parseProposeCtxErr.
    fn timeout_error(&self, since: Time, now: Time) -> Error {
        let elected = self.leader_state.elected;
        let lost = elected - self.settings.election_timeout() * 2;
        let waited = now.since(since);
        if lost < since && since < elected {
            return Error::TimeoutLeaderLost;
        }
        let voters = self.state.membership.voters();
        let is_connected = match self.node.leader() {
            0 => true,
            _ if self.node.role() == Role::Leader => {
                let active =
                    voters.filter(|member| self.is_active_for(member.id, waited, now)).count();
                active > self.state.membership.voters().count() / 2
            }
            leader => self.is_active_for(leader, waited, now),
        };
        if is_connected { Error::Timeout } else { Error::TimeoutConnectionLost }
    }

    pub(super) fn respond(
        &self,
        client: (Address, u32),
        result: Result<Reply<V>, Error>,
        out: &mut Out<V>,
    ) {
        self.respond_after(Duration::ZERO, client, result, out);
    }

    /// Responds after an additional `delay`.
    pub(super) fn respond_after(
        &self,
        delay: Duration,
        (client, number): (Address, u32),
        result: Result<Reply<V>, Error>,
        out: &mut Out<V>,
    ) {
        let response = Response {
            cluster: self.cluster,
            member: self.node.id(),
            term: self.node.term(),
            revision: self.state.store.revision(),
            result,
        };
        let message = Message::Response(number, Box::new(response));
        out.send_after(self.settings.costs.request + delay, client, message);
    }

    pub(super) fn notify(
        &self,
        notifications: impl IntoIterator<Item = WatchNotification<V>>,
        out: &mut Out<V>,
    ) {
        for notification in notifications {
            send_notification(notification, self.settings.costs.request, out);
        }
    }

    /// Sends each watcher the events that it has not seen.
    pub(super) fn sync_watches(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let after = self.settings.costs.request;
        self.watches.sync(now, &self.state.store, |it| send_notification(it, after, out));
    }
}

fn send_notification<V: StoredValue>(it: WatchNotification<V>, after: Duration, out: &mut Out<V>) {
    out.send_after(after, it.client, Message::Events(it.id, it.events));
}

/// Returns whether `range` is the single empty key. The all-keys range also starts at the empty key
/// but is valid; etcd's clients send it as a range from the smallest key.
fn is_empty_key(range: &KeyRange) -> bool {
    *range == KeyRange::one("")
}
