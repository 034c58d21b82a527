//! Runtime reconfiguration: bootstrapping, joining and membership changes.
//!
//! Models etcd's server/etcdserver/server.go AddMember, RemoveMember, PromoteMember, UpdateMember
//! and applyConfChange. Invariant: with strict checks, no change is proposed that could leave the
//! cluster without a quorum of healthy members.

use std::sync::Arc;

use super::{Member, Out, PendingProposal, Timer};
use crate::command::{Command, Proposal, State};
use crate::membership::{MemberChange, MemberInfo, Membership};
use crate::mvcc::StoredValue;
use crate::rpc::{Error, Request};
use orrery_raft::{ConfChangeSingle, ConfChangeType, Entry, RawNode};
use orrery_sim::{Address, Duration, Time};

/// The time members must have been healthy before one is added or removed. Models HealthInterval.
const HEALTH_INTERVAL: Duration = Duration::from_secs(5);
/// The time a removed member keeps running, so that its peers can catch up from it.
const REMOVAL_GRACE_PERIOD: Duration = Duration::from_secs(1);
/// The request number of an unsolicited response.
pub(super) const UNSOLICITED: u32 = 0;
/// The percentage of the leader's log a learner needs for promotion. Models readyPercentThreshold.
const READY_PERCENT: u64 = 90;

/// Bootstraps a cluster: each initial member starts with a log that adds all of them.
pub(super) fn bootstrap<V: StoredValue>(
    node: &mut RawNode<Proposal<V>>,
    state: &mut State<V>,
    initial_members: &[Arc<MemberInfo>],
) {
    let add_entry = |member: &Arc<MemberInfo>| {
        let change = Command::Member(MemberChange::Add(member.clone()));
        // Proposal number 0 marks bootstrap entries, which have no client.
        (member.id, Some(Proposal::new(member.id, 0, change)))
    };
    node.bootstrap(initial_members.iter().map(add_entry).collect()).expect("node is empty");
    state.membership = Arc::new(Membership::of(initial_members));
}

/// Replays the conf changes between the snapshot and `applied`. The snapshot covers earlier ones,
/// and Raft does not deliver applied entries again.
pub(super) fn restore_configuration<V: StoredValue>(node: &mut RawNode<Proposal<V>>, applied: u64) {
    let snapshot = node.storage().snapshot().map_or(0, |snapshot| snapshot.last.index);
    let entries = node.storage().range(snapshot + 1..applied + 1);
    let changes: Vec<_> = entries.filter_map(|entry| entry.payload.conf_change()).collect();
    for change in changes {
        // A change that failed originally fails again in the same way.
        let _ = node.apply_conf_change(&change);
    }
}

impl<V: StoredValue> Member<V> {
    /// Returns the peer address of member `id`.
    #[inline]
    pub(super) fn address_of(&self, id: u64) -> Option<Address> {
        match self.state.membership.get(id) {
            Some(member) => member.address,
            None => self.address_of_unapplied(id),
        }
    }

    /// Returns the address of a peer that is not in the applied membership.
    #[cold]
    fn address_of_unapplied(&self, id: u64) -> Option<Address> {
        match self.initial_members.iter().find(|member| member.id == id) {
            Some(member) => member.address,
            None => self.remotes.get(&id).copied(),
        }
    }

    /// Returns the ID of the member at `address`, if any.
    pub(super) fn member_at(&self, address: Address) -> Option<u64> {
        let all = self.state.membership.iter().chain(self.initial_members.iter());
        all.into_iter().find(|member| member.address == Some(address)).map(|member| member.id)
    }

    pub(super) fn is_learner(&self) -> bool {
        self.state.membership.get(self.node.id()).is_some_and(|member| member.is_learner)
    }

    /// Proposes this member's name and client URLs, once it is in the membership and there is a
    /// leader.
    pub(super) fn publish(&mut self, out: &mut Out<V>) {
        let id = self.node.id();
        let is_done_or_pending =
            self.publishing.is_none_or(|number| self.pending.contains_key(&number));
        if is_done_or_pending || self.node.leader() == 0 || self.state.membership.get(id).is_none()
        {
            return;
        }
        let name = self.identity.name.clone();
        let client_urls = self.identity.client_urls.clone();
        let number = self.propose(None, Command::Publish { id, name, client_urls }, out);
        self.publishing = Some(number);
    }

    /// Returns the membership change that `request` makes, if any.
    pub(super) fn member_change_for(&self, request: &Request<V>) -> Option<MemberChange> {
        Some(match request {
            Request::MemberAdd { peer_urls, address, is_learner } => {
                MemberChange::Add(Arc::new(MemberInfo {
                    id: self.state.membership.next_id(),
                    name: Default::default(),
                    peer_urls: peer_urls.clone(),
                    client_urls: Vec::new(),
                    address: *address,
                    is_learner: *is_learner,
                }))
            }
            Request::MemberPromote { id } => MemberChange::Promote(*id),
            Request::MemberRemove { id } => MemberChange::Remove(*id),
            Request::MemberUpdate { id, peer_urls, address } => {
                let peer_urls = peer_urls.clone();
                let address = *address;
                MemberChange::Update { id: *id, peer_urls, address }
            }
            _ => return None,
        })
    }

    /// Checks whether a membership change may be proposed: quorum safety first, then the change's
    /// own validity. Only the leader checks, because only it has contact with every peer; in etcd
    /// any member can, using its full mesh of connections.
    pub(super) fn check_change(&self, change: &MemberChange, now: Time) -> Result<(), Error> {
        if let MemberChange::Promote(id) = change {
            self.state.membership.get(*id).ok_or(Error::MemberNotFound)?;
            self.is_in_sync(*id).then_some(()).ok_or(Error::LearnerNotReady)?;
        }
        if self.settings.strict_reconfig {
            self.check_quorum(change, now)?;
        }
        self.state.membership.check(change)
    }

    /// Checks that enough members are healthy for a change. Models mayAddMember, mayPromoteMember
    /// and mayRemoveMember.
    fn check_quorum(&self, change: &MemberChange, now: Time) -> Result<(), Error> {
        let membership = &self.state.membership;
        let require = |holds: bool, error: Error| if holds { Ok(()) } else { Err(error) };
        let healthy =
            || membership.voters().filter(|m| self.is_active_for(m.id, HEALTH_INTERVAL, now));
        let voters = membership.voters().count();
        match change {
            MemberChange::Add(member) => {
                let is_ready = member.is_learner || membership.is_ready_to_add_voter();
                require(is_ready, Error::NotEnoughStarted)?;
                require(healthy().count() == voters, Error::Unhealthy)
            }
            MemberChange::Promote(_) => {
                require(membership.is_ready_to_promote(), Error::NotEnoughStarted)
            }
            MemberChange::Remove(id) => {
                if membership.get(*id).is_some_and(|member| member.is_learner) {
                    return Ok(());
                }
                require(membership.is_ready_to_remove(*id), Error::NotEnoughStarted)?;
                // Removing a member that is down cannot cost the quorum.
                let is_down = !self.is_active_for(*id, Duration::ZERO, now);
                let remaining = healthy().count().saturating_sub(1);
                require(is_down || remaining > (voters - 1) / 2, Error::Unhealthy)
            }
            MemberChange::Update { .. } => Ok(()),
        }
    }

    /// Returns whether a learner has replicated enough of the leader's log to be promoted.
    fn is_in_sync(&self, id: u64) -> bool {
        let matched = |of: u64| {
            let mut progress = self.node.progress();
            progress.find(|(id, _)| *id == of).map_or(0, |(_, progress)| progress.matched)
        };
        matched(id) * 100 >= matched(self.node.id()) * READY_PERCENT
    }

    /// Notifies a member that it was removed while it was down. Models rafthttp's 410 Gone
    /// response.
    pub(super) fn notify_removed(&self, id: u64, out: &mut Out<V>) {
        if let Some(address) = self.state.membership.removed_from(id) {
            self.respond((address, UNSOLICITED), Err(Error::MemberRemoved(id)), out);
        }
    }

    /// Applies a conf change entry.
    pub(super) fn apply_conf_change(&mut self, entry: &Entry<Proposal<V>>, out: &mut Out<V>) {
        let Some(mut change) = entry.payload.conf_change() else { return };
        let Some(proposal) = change.context.clone() else { return };
        let Command::Member(requested) = proposal.command() else { return };
        let is_bootstrap = proposal.number() == 0;
        let checked = if is_bootstrap { Ok(()) } else { self.state.membership.check(requested) };
        let result = checked.map(|()| self.state.change_members(requested));
        if result.is_err() {
            let no_op = ConfChangeSingle { kind: ConfChangeType::UpdateNode, node_id: 0 };
            change.changes = vec![no_op];
        }
        // An invalid change was replaced with a no-op above.
        let _ = self.node.apply_conf_change(&change);
        if result.is_ok() && *requested == MemberChange::Remove(self.node.id()) {
            out.timer(REMOVAL_GRACE_PERIOD, Timer::Removed);
        }
        if let Some(PendingProposal { client: Some(client), .. }) = self.take_pending(&proposal) {
            self.respond(client, result, out);
        }
    }
}
