//! A simulated administrator: replaces members, promotes learners, starts added members, compacts
//! history, attaches keys to leases and frees full disks.

use std::sync::Arc;

use orrery_etcd::mvcc::{KeyRange, Op, Txn};
use orrery_etcd::raft::Role;
use orrery_etcd::rpc::{Reply, Request, Response};
use orrery_etcd::{Disk, Fault, MemberInfo};
use orrery_sim::{Address, HostId};

use super::world::{NumericValue, PEER_PORT, World};

/// Prefix of the keys attached to leases.
const LEASED_PREFIX: &str = "l/";

impl World {
    /// Sends a random administrative request to the leader, without waiting for the response.
    pub(super) fn send_random_admin_request(&mut self) {
        let Some(leader) = self.leader() else { return };
        let membership = self.hosts[leader].member().expect("a leader").state().membership.clone();
        let members: Vec<_> = membership.iter().cloned().collect();
        let any = self.rng.below(members.len() as u64) as usize;
        let request = match self.rng.below(8) {
            0 => match members.iter().find(|member| member.is_learner) {
                Some(learner) => Request::MemberPromote { id: learner.id },
                None => return,
            },
            1 if members.len() > 2 => Request::MemberRemove { id: members[any].id },
            2 | 3 => {
                let taken = |host: &usize| {
                    let address = Some(address(*host));
                    members.iter().any(|member| member.address == address)
                };
                let Some(host) = (0..self.hosts.len()).find(|host| !taken(host)) else { return };
                let peer_urls = vec![url(host).into()];
                let is_learner = self.rng.chance(600_000);
                Request::MemberAdd { peer_urls, address: Some(address(host)), is_learner }
            }
            4 => {
                // Revisions that the test has not recorded yet must not be compacted.
                let newest = self.canonical_events.keys().last().copied().unwrap_or(0);
                Request::Compact { revision: newest.saturating_sub(self.rng.below(20)) }
            }
            5 | 6 => Request::LeaseGrant { ttl_secs: 1 + self.rng.below(4) },
            7 => Request::Alarms,
            _ => return,
        };
        self.send_admin_request(leader, Arc::new(request));
    }

    /// Follows up on a response: attaches a key to a new lease, or frees disks and disarms alarms.
    pub(super) fn handle_admin_response(&mut self, response: Response<NumericValue>) {
        let request = match response.result {
            Ok(Reply::Granted { id, .. }) => {
                let key = format!("{LEASED_PREFIX}{id}").into();
                Request::Txn(Txn::of(vec![Op::Put { key, value: NumericValue(0), lease: id }]))
            }
            Ok(Reply::Alarms(alarms)) if !alarms.is_empty() => {
                self.free_disks();
                Request::Disarm(alarms)
            }
            _ => return,
        };
        if let Some(leader) = self.leader() {
            self.send_admin_request(leader, Arc::new(request));
        }
    }

    /// Clears the full-disk fault on every host.
    pub(super) fn free_disks(&mut self) {
        (0..self.hosts.len()).for_each(|at| self.inject_fault(at, Fault::FullDisk(false)));
    }

    /// Returns whether the member on `host` still has a leased key.
    pub(super) fn has_leased_keys(&self, host: usize) -> bool {
        let Some(member) = self.hosts[host].member() else { return false };
        let leased = member.state().store.range(&KeyRange::prefix(LEASED_PREFIX), 0, 1);
        leased.is_ok_and(|found| !found.kvs.is_empty())
    }

    /// Wipes the disks of removed members and starts added ones.
    pub(super) fn reconcile_members(&mut self) {
        let states = self.hosts.iter().filter_map(|host| host.member());
        let Some(newest) = states.max_by_key(|member| member.state().applied) else { return };
        let membership = newest.state().membership.clone();
        let cluster = newest.cluster();
        for at in 0..self.hosts.len() {
            // A member removed before it received any message would wait forever.
            let id = self.hosts[at].member().map(|member| member.node().id());
            if id.is_some_and(|id| membership.is_removed(id)) {
                self.stop(at, false);
            }
            let Some(disk) = self.hosts[at].disk() else { continue };
            if membership.is_removed(disk.id()) {
                let wiped = std::mem::replace(&mut self.hosts[at].state, Err(Box::default()));
                self.removed_disks.extend(wiped.err().map(|disk| *disk));
            }
            let is_blank = self.hosts[at].disk().is_some_and(|disk| disk.id() == 0);
            let mut here = membership.iter().filter(|member| member.address == Some(address(at)));
            let added = here.find(|member| !member.is_started());
            if let Some(added) = added.filter(|_| is_blank) {
                self.initial_cluster = membership.iter().cloned().collect();
                self.hosts[at].state = Err(Box::new(Disk::joining(added.id, cluster)));
                self.start(at);
            }
        }
    }

    pub(super) fn leader(&self) -> Option<usize> {
        let is_leader = |at: &usize| {
            let member = self.hosts[*at].member();
            member.is_some_and(|m| m.node().role() == Role::Leader && !m.is_paused())
        };
        let term = |at: &usize| self.hosts[*at].member().map_or(0, |m| m.node().term());
        (0..self.hosts.len()).filter(is_leader).max_by_key(term)
    }
}

/// Returns the peer address of the member on `host`.
pub(super) fn address(host: usize) -> Address {
    Address::new(HostId(host as u16), PEER_PORT)
}

pub(super) fn url(host: usize) -> String {
    format!("https://10.0.0.{host}:{PEER_PORT}")
}

/// Returns the initial cluster member for `host`.
pub(super) fn initial_member(host: usize) -> Arc<MemberInfo> {
    Arc::new(MemberInfo {
        id: host as u64 + 1,
        name: format!("m{host}").into(),
        peer_urls: vec![url(host).into()],
        client_urls: Vec::new(),
        address: Some(address(host)),
        is_learner: false,
    })
}
