//! Leader-only duties: lease expiry, peer health, membership changes and leadership transfer.
//!
//! Models etcd's server/lease/leasehttp and the requests server.go forwards to the leader. A
//! follower forwards such requests and relays the response. Invariant: a request is forwarded at
//! most once, and only the leader expires leases.

use std::sync::Arc;

use super::reconfigure::NO_QUESTION;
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
pub struct Leading<V: StoredValue> {
    /// Each lease's expiry time and next revoke attempt. Authoritative only on the leader.
    expiries: VecMap<i64, (Time, Time)>,
    /// Each peer's start of uninterrupted contact and time of last contact.
    heard: VecMap<u64, (Time, Time)>,
    /// The time this member learned of the latest leader.
    pub elected: Time,
    /// The time since which this member has had no leader; `None` while it has one.
    pub leaderless: Option<Time>,
    /// Requests for the leader, by forwarded request number.
    forwarded: VecMap<u32, Forwarded<V>>,
    /// The pending leadership transfer: client, start time, old leader and transferee.
    moving: Option<(Client, Time, u64, u64)>,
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

impl<V: StoredValue> Default for Leading<V> {
    fn default() -> Self {
        Self {
            expiries: VecMap::new(),
            heard: VecMap::new(),
            elected: Time::default(),
            leaderless: None,
            forwarded: VecMap::new(),
            moving: None,
            next_number: 1,
        }
    }
}

impl<V: StoredValue> Leading<V> {
    /// Sets a lease's expiry time.
    fn expire_at(&mut self, id: i64, at: Time) {
        self.expiries.insert(id, (at, at));
    }

    /// Allocates a number for a request to a peer.
    pub fn number(&mut self) -> u32 {
        let number = self.next_number;
        self.next_number = number.wrapping_add(1);
        number
    }
}

impl<V: StoredValue> Member<V> {
    /// Serves a leader-only request, or forwards it to the leader.
    pub(super) fn ask_to_lead(
        &mut self,
        client: Client,
        request: Arc<Request<V>>,
        out: &mut Out<V>,
    ) {
        if self.node.role() == Role::Leader {
            return self.lead(client, &request, out);
        }
        if self.member_at(client.0).is_some() {
            // The forwarding peer had a stale leader; forwarding again could loop forever.
            return self.respond(client, Err(Error::NotLeader), out);
        }
        let number = self.leading.number();
        let forwarded = Forwarded { client, since: out.now(), request, is_sent: false };
        self.leading.forwarded.insert(number, forwarded);
        self.pass_on(out);
    }

    /// Sends queued requests to the leader once there is one, or serves them if this member leads.
    pub(super) fn pass_on(&mut self, out: &mut Out<V>) {
        let (own, leader) = (self.node.id(), self.node.leader());
        if leader == 0 || self.leading.forwarded.values().all(|forwarded| forwarded.is_sent) {
            return;
        }
        if leader == own {
            let (waiting, sent): (VecMap<_, _>, _) = std::mem::take(&mut self.leading.forwarded)
                .into_iter()
                .partition(|(_, forwarded)| !forwarded.is_sent);
            self.leading.forwarded = sent;
            for Forwarded { client, request, .. } in waiting.into_values() {
                self.lead(client, &request, out);
            }
            return;
        }
        let Some(to) = self.address_of(leader) else { return };
        for (number, forwarded) in self.leading.forwarded.iter_mut() {
            if !std::mem::replace(&mut forwarded.is_sent, true) {
                out.send(to, Message::Forward(*number, forwarded.request.clone()));
            }
        }
    }

    /// Handles a peer's response: a forwarded request's result, a hash, or a removal notice.
    pub(super) fn on_forwarded(&mut self, number: u32, response: Response<V>, out: &mut Out<V>) {
        if number == NO_QUESTION {
            if response.result.err() == Some(Error::MemberRemoved(self.node.id())) {
                self.leave(Exit::Removed, out);
            }
        } else if let Some(asked) = self.checks.remove(&number) {
            self.compare(asked, &response, out);
        } else if let Some(forwarded) = self.leading.forwarded.remove(&number) {
            self.respond(forwarded.client, response.result, out);
        }
    }

    /// Serves a leader-only request.
    fn lead(&mut self, client: Client, request: &Request<V>, out: &mut Out<V>) {
        let now = out.now();
        let reply = match request {
            Request::LeaseKeepAlive { id } => {
                let ttl_secs = self.state.lessor.ttl_secs(*id).filter(|_| self.lives(*id, now));
                if let Some(ttl) = ttl_secs {
                    self.leading.expire_at(*id, now + Duration::from_secs(ttl));
                }
                Ok(Reply::KeptAlive(ttl_secs))
            }
            Request::LeaseTimeToLive { id, keys } => {
                Ok(Reply::TimeToLive(self.lease_status(*id, *keys, now)))
            }
            _ => match self.change_of(request) {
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
        let granted_secs = lessor.ttl_secs(id).filter(|_| self.lives(id, now))?;
        let left = self.leading.expiries.get(&id).map_or(Duration::ZERO, |(at, _)| at.since(now));
        let keys = if keys { lessor.keys(id).cloned().collect() } else { Vec::new() };
        Some(LeaseStatus { granted_secs, left_secs: left.as_secs(), keys })
    }

    /// Updates lease expiries for an applied command.
    pub(super) fn account_lease(&mut self, command: &Command<V>, applied: &Applied<V>, now: Time) {
        match (command, &applied.result) {
            (Command::LeaseGrant { id, .. }, Ok(Reply::Granted { ttl_secs, .. })) => {
                self.leading.expire_at(*id, now + Duration::from_secs(*ttl_secs));
            }
            (Command::LeaseRevoke { id }, _) => _ = self.leading.expiries.remove(id),
            _ => {}
        }
    }

    /// Returns whether a lease has not expired. An expired lease awaiting revocation cannot be
    /// renewed.
    fn lives(&self, id: i64, now: Time) -> bool {
        self.leading.expiries.get(&id).is_none_or(|(at, _)| *at > now)
    }

    /// Returns the lease IDs, ordered by expiry on the leader and by ID elsewhere.
    pub(super) fn leases(&self) -> Vec<i64> {
        let leads = self.node.role() == Role::Leader;
        let mut ids: Vec<i64> = self.state.lessor.ids().collect();
        ids.shared_sort_by_key(|id| self.leading.expiries.get(id).filter(|_| leads));
        ids
    }

    /// Proposes revoking expired leases, and retries revokes that were not applied.
    pub(super) fn expire_leases(&mut self, out: &mut Out<V>) {
        let now = out.now();
        let expired: Vec<i64> = self
            .leading
            .expiries
            .iter()
            .filter(|(_, (_, revoked))| *revoked <= now)
            .map(|(id, _)| *id)
            .take(REVOKES_MAX)
            .collect();
        for id in expired {
            if self.state.lessor.exists(id) {
                if let Some((_, revoked)) = self.leading.expiries.get_mut(&id) {
                    *revoked = now + REVOKE_RETRY;
                }
                self.propose(None, Command::LeaseRevoke { id }, out);
            } else {
                self.leading.expiries.remove(&id);
            }
        }
    }

    /// Restarts every lease's TTL on becoming leader, since the remaining TTLs are unknown, and
    /// adds an election timeout for the leaderless period.
    pub(super) fn begin_to_lead(&mut self, now: Time) {
        let more = self.settings.election_timeout();
        let expiries = self.state.lessor.expiries(now, more);
        self.leading.expiries = expiries.map(|(id, at)| (id, (at, at))).collect();
    }

    /// Starts a leadership transfer. Models server.go MoveLeader.
    pub(super) fn move_leader(&mut self, client: Client, to: u64, out: &mut Out<V>) {
        let own = self.node.id();
        let is_voter = self.state.membership.voters().any(|member| member.id == to);
        let reply = match () {
            () if self.node.role() != Role::Leader => Err(Error::NotLeader),
            () if !is_voter => Err(Error::BadTransferee),
            () if to == own => Ok(Reply::Moved { from: own, to }),
            () => {
                self.node.transfer_leader(to);
                self.leading.moving = Some((client, out.now(), own, to));
                return;
            }
        };
        self.respond(client, reply, out);
    }

    /// Responds to the pending leadership transfer once it has completed or timed out.
    pub(super) fn finish_move(&mut self, out: &mut Out<V>) {
        let Some((client, since, from, to)) = self.leading.moving else { return };
        let is_late = out.now().since(since) > self.settings.election_timeout();
        let reply = match self.node.leader() {
            leader if leader == to => Ok(Reply::Moved { from, to }),
            _ if is_late => Err(Error::TimeoutTransfer),
            _ => return,
        };
        self.leading.moving = None;
        self.respond(client, reply, out);
    }

    /// Fails forwarded requests that have timed out.
    pub(super) fn time_out_forwarded(&mut self, out: &mut Out<V>) {
        let (now, limit) = (out.now(), self.settings.request_timeout());
        let is_late = |forwarded: &Forwarded<V>| now.since(forwarded.since) > limit;
        if !self.leading.forwarded.values().next().is_some_and(is_late) {
            return;
        }
        let (late, kept): (VecMap<_, _>, _) = std::mem::take(&mut self.leading.forwarded)
            .into_iter()
            .partition(|(_, forwarded)| is_late(forwarded));
        self.leading.forwarded = kept;
        for forwarded in late.into_values() {
            self.respond(forwarded.client, Err(Error::Timeout), out);
        }
    }

    /// Records contact with peer `id`.
    pub(super) fn hear(&mut self, id: u64, now: Time) {
        let silence_max = self.settings.election_timeout();
        let (since, last) = self.leading.heard.entry(id).or_insert((now, now));
        if now.since(*last) > silence_max {
            *since = now;
        }
        *last = now;
    }

    /// Returns whether member `id` is in contact and has been for at least `span`.
    pub(super) fn is_well(&self, id: u64, span: Duration, now: Time) -> bool {
        let silence_max = self.settings.election_timeout();
        id == self.node.id()
            || self.leading.heard.get(&id).is_some_and(|(since, last)| {
                now.since(*last) <= silence_max && now.since(*since) >= span
            })
    }
}
