//! Leader-only duties: lease expiry, peer health, membership changes and leadership transfer.
//!
//! Models etcd's server/lease/leasehttp and the requests server.go forwards to the leader. A
//! follower forwards such requests and relays the response. Invariant: a request is forwarded at
//! most once, and only the leader expires leases.

use std::sync::Arc;

use super::reconfigure::UNSOLICITED;
use super::{Exit, Member, Message, Out};
use crate::command::{Applied, Command};
use crate::mvcc::StoredValue;
use crate::rpc::{Error, LeaseStatus, Reply, Request, Response};
use orrery_raft::Role;
use orrery_sim::{Address, Duration, SharedSort, Time, VecMap};

/// The delay before the leader re-proposes revoking an expired lease. Models
/// expiredLeaseRetryInterval.
const REVOKE_RETRY: Duration = Duration::from_secs(3);
/// Maximum number of leases expired at once. Models leaseRevokeRate over half a second.
const REVOKES_MAX: usize = 500;

/// State for acting as the leader or forwarding requests to it.
#[derive(Clone, Debug)]
pub(super) struct LeaderState<V: StoredValue> {
    /// Each lease's expiry time and next revoke attempt. Authoritative only on the leader.
    expiries: VecMap<i64, (Time, Time)>,
    /// Each peer's ID, start of uninterrupted contact and time of last contact.
    peer_activity: Vec<(u64, Time, Time)>,
    /// The time this member learned of the latest leader.
    pub elected: Time,
    /// The time since which this member has had no leader; `None` while it has one.
    pub leaderless: Option<Time>,
    /// Requests for the leader, by forwarded request number.
    forwarded: VecMap<u32, Forwarded<V>>,
    /// The pending leadership transfer: client, start time, old leader and transferee.
    transfer: Option<(Client, Time, u64, u64)>,
    next_number: u32,
}

type Client = (Address, u32);

#[derive(Clone, Debug)]
struct Forwarded<V: StoredValue> {
    client: Client,
    since: Time,
    request: Arc<Request<V>>,
    /// False while the request is still waiting for a leader.
    is_sent: bool,
}

impl<V: StoredValue> Default for LeaderState<V> {
    fn default() -> Self {
        Self {
            expiries: VecMap::new(),
            peer_activity: Vec::new(),
            elected: Time::default(),
            leaderless: None,
            forwarded: VecMap::new(),
            transfer: None,
            next_number: 1,
        }
    }
}

impl<V: StoredValue> LeaderState<V> {
    /// Sets a lease's expiry time.
    fn expire_at(&mut self, id: i64, at: Time) {
        self.expiries.insert(id, (at, at));
    }

    /// Allocates a number for a request to a peer.
    pub(super) fn request_number(&mut self) -> u32 {
        let request_number = self.next_number;
        self.next_number = request_number.wrapping_add(1);
        request_number
    }

    /// Returns whether any request waits for the leader.
    pub(super) fn has_forwarded(&self) -> bool {
        !self.forwarded.is_empty()
    }
}

impl<V: StoredValue> Member<V> {
    /// Serves a leader-only request, or forwards it to the leader.
    pub(super) fn serve_or_forward(
        &mut self,
        client: Client,
        request: Arc<Request<V>>,
        out: &mut Out<V>,
    ) {
        if self.node.role() == Role::Leader {
            return self.serve_as_leader(client, &request, out);
        }
        if self.member_at(client.0).is_some() {
            // The forwarding peer had a stale leader; forwarding again could loop forever.
            return self.respond(client, Err(Error::NotLeader), out);
        }
        let number = self.leader_state.request_number();
        let forwarded = Forwarded { client, since: out.now(), request, is_sent: false };
        self.leader_state.forwarded.insert(number, forwarded);
        self.forward_to_leader(out);
    }

    /// Sends queued requests to the leader once there is one, or serves them if this member leads.
    pub(super) fn forward_to_leader(&mut self, out: &mut Out<V>) {
        let local_id = self.node.id();
        let leader = self.node.leader();
        let forwarded = &self.leader_state.forwarded;
        if leader == 0 || forwarded.values().all(|it| it.is_sent) {
            return;
        }
        if leader == local_id {
            let (waiting, sent): (VecMap<_, _>, _) =
                std::mem::take(&mut self.leader_state.forwarded)
                    .into_iter()
                    .partition(|(_, forwarded)| !forwarded.is_sent);
            self.leader_state.forwarded = sent;
            for Forwarded { client, request, .. } in waiting.into_values() {
                self.serve_as_leader(client, &request, out);
            }
            return;
        }
        let Some(to) = self.address_of(leader) else { return };
        for (number, forwarded) in self.leader_state.forwarded.iter_mut() {
            if !std::mem::replace(&mut forwarded.is_sent, true) {
                out.send(to, Message::Forward(*number, forwarded.request.clone()));
            }
        }
    }

    /// Handles a peer's response: a forwarded request's result, a hash, or a removal notice.
    pub(super) fn on_peer_response(
        &mut self,
        number: u32,
        response: Response<V>,
        out: &mut Out<V>,
    ) {
        if number == UNSOLICITED {
            let is_own_cluster = response.cluster == self.cluster;
            if is_own_cluster && response.result.err() == Some(Error::MemberRemoved(self.node.id()))
            {
                self.exit_with(Exit::Removed, out);
            }
        } else if let Some(check) = self.hash_checks.remove(&number) {
            self.compare_hashes(check, &response, out);
        } else if let Some(forwarded) = self.leader_state.forwarded.remove(&number) {
            self.respond(forwarded.client, response.result, out);
        }
    }

    /// Serves a leader-only request.
    fn serve_as_leader(&mut self, client: Client, request: &Request<V>, out: &mut Out<V>) {
        let now = out.now();
        let reply = match request {
            Request::LeaseKeepAlive { id } => {
                let ttl_secs =
                    self.state.lessor.ttl_secs(*id).filter(|_| self.is_lease_alive(*id, now));
                if let Some(ttl) = ttl_secs {
                    self.leader_state.expire_at(*id, now + Duration::from_secs(ttl));
                }
                Ok(Reply::KeptAlive(ttl_secs))
            }
            Request::LeaseTimeToLive { id, keys } => {
                Ok(Reply::TimeToLive(self.lease_status(*id, *keys, now)))
            }
            _ => match self.member_change_for(request) {
                Some(change) => match self.check_change(&change, now) {
                    Ok(()) => {
                        self.propose(Some(client), Command::Member(change), out);
                        return;
                    }
                    Err(error) => Err(error),
                },
                None => Err(Error::NotLeader),
            },
        };
        self.respond(client, reply, out);
    }

    fn lease_status(&self, id: i64, keys: bool, now: Time) -> Option<LeaseStatus> {
        let lessor = &self.state.lessor;
        let granted_secs = lessor.ttl_secs(id).filter(|_| self.is_lease_alive(id, now))?;
        let remaining =
            self.leader_state.expiries.get(&id).map_or(Duration::ZERO, |(at, _)| at.since(now));
        let keys = if keys { lessor.keys(id).cloned().collect() } else { Vec::new() };
        Some(LeaseStatus { granted_secs, left_secs: remaining.as_secs(), keys })
    }

    /// Updates lease expiries for an applied command.
    pub(super) fn update_lease_expiry(
        &mut self,
        command: &Command<V>,
        applied: &Applied<V>,
        now: Time,
    ) {
        match (command, &applied.result) {
            (Command::LeaseGrant { id, .. }, Ok(Reply::Granted { ttl_secs, .. })) => {
                self.leader_state.expire_at(*id, now + Duration::from_secs(*ttl_secs));
            }
            (Command::LeaseRevoke { id }, _) => _ = self.leader_state.expiries.remove(id),
            _ => {}
        }
    }

    /// Returns whether a lease has not expired. An expired lease awaiting revocation cannot be
    /// renewed.
    fn is_lease_alive(&self, id: i64, now: Time) -> bool {
        self.leader_state.expiries.get(&id).is_none_or(|(at, _)| *at > now)
    }

    /// Returns the lease IDs, ordered by expiry on the leader and by ID elsewhere.
    pub(super) fn leases(&self) -> Vec<i64> {
        let is_leader = self.node.role() == Role::Leader;
        let mut ids: Vec<i64> = self.state.lessor.ids().collect();
        ids.shared_sort_by_key(|id| self.leader_state.expiries.get(id).filter(|_| is_leader));
        ids
    }

    /// Proposes revoking expired leases, and retries revokes that were not applied.
    pub(super) fn expire_leases(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let expired: Vec<i64> = self
            .leader_state
            .expiries
            .iter()
            .filter(|(_, (_, revoke_at))| *revoke_at <= now)
            .map(|(id, _)| *id)
            .take(REVOKES_MAX)
            .collect();
        for id in expired {
            if self.state.lessor.exists(id) {
                if let Some((_, revoke_at)) = self.leader_state.expiries.get_mut(&id) {
                    *revoke_at = now + REVOKE_RETRY;
                }
                self.propose(None, Command::LeaseRevoke { id }, out);
            } else {
                self.leader_state.expiries.remove(&id);
            }
        }
    }

    /// Restarts every lease's TTL on becoming leader, since the remaining TTLs are unknown, and
    /// adds an election timeout for the leaderless period.
    pub(super) fn on_become_leader(&mut self, now: Time) {
        let extension = self.settings.election_timeout();
        let expiries = self.state.lessor.expiries(now, extension);
        self.leader_state.expiries = expiries.map(|(id, at)| (id, (at, at))).collect();
    }

    /// Starts a leadership transfer. Models server.go MoveLeader.
    pub(super) fn move_leader(&mut self, client: Client, to: u64, out: &mut Out<V>) {
        let local_id = self.node.id();
        let is_voter = self.state.membership.voters().any(|member| member.id == to);
        let reply = match () {
            () if self.node.role() != Role::Leader => Err(Error::NotLeader),
            () if !is_voter => Err(Error::BadTransferee),
            () if to == local_id => Ok(Reply::Moved { from: local_id, to }),
            () => {
                self.node.transfer_leader(to);
                self.leader_state.transfer = Some((client, out.now(), local_id, to));
                return;
            }
        };
        self.respond(client, reply, out);
    }

    /// Responds to the pending leadership transfer once it has completed or timed out.
    pub(super) fn finish_transfer(&mut self, out: &mut Out<V>) {
        let Some((client, since, from, to)) = self.leader_state.transfer else { return };
        let is_timed_out = out.now().since(since) > self.settings.election_timeout();
        let reply = match self.node.leader() {
            leader if leader == to => Ok(Reply::Moved { from, to }),
            _ if is_timed_out => Err(Error::TimeoutTransfer),
            _ => return,
        };
        self.leader_state.transfer = None;
        self.respond(client, reply, out);
    }

    /// Fails forwarded requests that have timed out.
    pub(super) fn time_out_forwarded(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let limit = self.settings.request_timeout();
        let is_timed_out = |forwarded: &Forwarded<V>| now.since(forwarded.since) > limit;
        if !self.leader_state.forwarded.values().next().is_some_and(is_timed_out) {
            return;
        }
        let (timed_out, kept): (VecMap<_, _>, _) = std::mem::take(&mut self.leader_state.forwarded)
            .into_iter()
            .partition(|(_, forwarded)| is_timed_out(forwarded));
        self.leader_state.forwarded = kept;
        for forwarded in timed_out.into_values() {
            self.respond(forwarded.client, Err(Error::Timeout), out);
        }
    }

    /// Records contact with peer `id`.
    pub(super) fn mark_peer_active(&mut self, id: u64, now: Time) {
        let peers = &mut self.leader_state.peer_activity;
        let Some((_, since, last)) = peers.iter_mut().find(|(peer, ..)| *peer == id) else {
            return peers.push((id, now, now));
        };
        // The first comparison is implied by the second, and cheaper.
        if now > *last + self.settings.heartbeat && now > *last + self.settings.election_timeout() {
            *since = now;
        }
        *last = now;
    }

    /// Returns whether member `id` is in contact and has been for at least `span`.
    pub(super) fn is_active_for(&self, id: u64, span: Duration, now: Time) -> bool {
        let gap_max = self.settings.election_timeout();
        id == self.node.id()
            || self.leader_state.peer_activity.iter().any(|(peer, since, last)| {
                *peer == id && now.since(*last) <= gap_max && now.since(*since) >= span
            })
    }
}
