//! etcd member lifecycle on the masters: starting, joining and restoring.
//!
//! Models what kubeadm writes into the etcd manifest (names, URLs, `--initial-cluster`) and manual
//! operations on a master. Invariant: a data directory belongs to one member of one cluster; after
//! it is emptied, etcd can join only as the member that was added for it.

use std::sync::Arc;

use super::config::Style;
use super::etcd_actions::MemberAction;
use super::topology::{Component, port};
use super::{AnySink, Cluster, bootstrap};
use orrery_apiserver::Stored;
use orrery_etcd::{self as etcd, Disk, Identity, Member, MemberInfo};
use orrery_sim::{Address, Duration, Fingerprint, HostId, RecordId, Rng};

/// The state of an etcd member's host and disk.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct EtcdHost {
    /// Whether the member starts with `--initial-cluster-state=existing`, because its data
    /// directory was emptied after the cluster was bootstrapped.
    pub joins_existing: bool,
    /// The added latency of a disk sync.
    pub extra_sync_latency: Duration,
    /// Whether the disk is full.
    pub is_full: bool,
    /// The number of the active database among those on the machine.
    pub database: u16,
    /// Whether the machine just crashed, so that unsynced writes are lost.
    pub loses_unsynced: bool,
}

/// The member list that a member starts with (`--initial-cluster`).
type MemberList = Arc<[Arc<MemberInfo>]>;

impl Cluster {
    /// Starts the etcd member on a master, unless it has to join and no member was added for it.
    pub(super) fn start_etcd(&mut self, at: u8, rng: Rng, record: RecordId, sink: &mut AnySink) {
        let n = usize::from(at);
        let (mut disk, members) = match self.masters[n].etcd_disk.take() {
            None if self.masters[n].etcd_host.joins_existing => match self.join_state(at) {
                Some(join_state) => join_state,
                None => return,
            },
            disk => (*disk.unwrap_or_default(), self.initial_members()),
        };
        if self.forces_new_cluster(at) {
            disk.force_new_cluster();
            // The member may lack writes that the others had, and then uses their revisions again.
            let state = disk.state();
            self.last_recorded =
                etcd::RecordWatermark { revision: state.store.revision(), index: state.applied };
        }
        let id = if disk.id() == 0 { self.member_id(at) } else { disk.id() };
        let identity = Identity {
            name: self.topology.name(self.topology.master(at)).clone(),
            client_urls: vec![self.url(at, port::ETCD_CLIENT)],
        };
        let mut settings = bootstrap::etcd(&self.config).tuned(&self.tuning);
        settings.quota_bytes = self.etcd_quota(at).unwrap_or(settings.quota_bytes);
        let mut member = Member::new((id, identity), settings, members, disk, rng);
        member.report_writes_of(self.topology.user_host());
        self.masters[n].etcd.start(member);
        self.run_etcd(at, etcd::Input::Start, record, sink);
        let EtcdHost { extra_sync_latency, is_full, .. } = self.masters[n].etcd_host;
        let slow = (extra_sync_latency > Duration::ZERO)
            .then_some(etcd::Fault::SlowDisk(extra_sync_latency));
        let full = is_full.then_some(etcd::Fault::FullDisk(true));
        for fault in [slow, full].into_iter().flatten() {
            self.run_etcd(at, etcd::Input::Fault(fault), record, sink);
        }
    }

    /// Returns whether a master's data directory was emptied and no member was added for it. etcd
    /// then does not find itself in the member list and exits immediately.
    pub(super) fn is_unregistered_member(&self, component: Component) -> bool {
        let Component::Etcd(at) = component else { return false };
        let n = usize::from(at);
        self.masters[n].etcd_host.joins_existing
            && self.masters[n].etcd_disk.is_none()
            && self.join_state(at).is_none()
    }

    /// Stops a member's process and keeps its data directory.
    pub(super) fn stop_etcd(&mut self, at: u8, loses_unsynced: bool) {
        let member = self.masters[usize::from(at)].etcd.stop();
        let disk = member.map(|member| Box::new(member.stop(loses_unsynced)));
        self.masters[usize::from(at)].etcd_disk = disk;
    }

    /// Returns the ID of a master's member. The only member of a kubeadm cluster gets a hash of its
    /// peer URL, as in etcd. Otherwise IDs are small numbers, which are easier to distinguish.
    pub(super) fn member_id(&self, at: u8) -> u64 {
        match self.config.style {
            Style::Kubeadm if self.config.masters == 1 => {
                Fingerprint::of_str(&self.url(at, port::ETCD_PEER)) | 1
            }
            _ => u64::from(at) + 1,
        }
    }

    /// Returns the initial members: one on each master that is not a spare.
    pub(super) fn initial_members(&self) -> MemberList {
        let member = |at| {
            Arc::new(MemberInfo {
                id: self.member_id(at),
                name: self.topology.name(self.topology.master(at)).clone(),
                peer_urls: vec![self.url(at, port::ETCD_PEER)],
                client_urls: Vec::new(),
                address: Some(Address::new(self.topology.master(at), port::ETCD_PEER)),
                is_learner: false,
            })
        };
        (0..self.config.founders()).map(member).collect()
    }

    /// Returns the initial disk and member list of a joining member, if one was added for this
    /// master. Replaces the request that a starting etcd sends to its peers.
    fn join_state(&self, at: u8) -> Option<(Disk<Stored>, MemberList)> {
        let peer_address = Address::new(self.topology.master(at), port::ETCD_PEER);
        let running = self.masters.iter().filter_map(|master| master.etcd.get());
        let newest = running.max_by_key(|member| member.state().applied)?;
        let membership = &newest.state().membership;
        let mut unstarted = membership.iter().filter(|member| !member.is_started());
        let added = unstarted.find(|member| member.address == Some(peer_address))?;
        let members = membership.iter().cloned().collect();
        Some((Disk::joining(added.id, newest.cluster()), members))
    }

    fn url(&self, at: u8, port: u16) -> etcd::rpc::Text {
        format!("https://{}:{port}", self.topology.ip(self.topology.master(at))).into()
    }

    /// Returns the master whose etcd member, running or stopped, has this ID.
    #[doc(hidden)]
    pub fn master_of(&self, member: u64) -> Option<u8> {
        let runs = |n: usize| self.masters[n].etcd.get().is_some_and(|m| m.node().id() == member);
        let ran =
            |n: usize| self.masters[n].etcd_disk.as_ref().is_some_and(|disk| disk.id() == member);
        let at = (0..self.masters.len()).find(|&n| runs(n) || ran(n))?;
        u8::try_from(at).ok()
    }

    /// Returns, per host, the actions that would undo the faults injected into etcd members and
    /// their disks.
    #[doc(hidden)]
    pub fn member_fault_fixes(&self) -> impl Iterator<Item = (HostId, MemberAction)> {
        (0..self.topology.masters()).flat_map(move |at| {
            let EtcdHost { extra_sync_latency, is_full, .. } =
                self.masters[usize::from(at)].etcd_host;
            let fixes = [
                (self.is_paused(Component::Etcd(at)), MemberAction::Resume),
                (extra_sync_latency > Duration::ZERO, MemberAction::SlowDisk { micros: 0 }),
                (is_full, MemberAction::FullDisk { is_full: false }),
            ];
            let needed = fixes.into_iter().filter(|(is_needed, _)| *is_needed);
            needed.map(move |(_, fix)| (self.topology.master(at), fix))
        })
    }

    /// Returns whether a component is a paused etcd member.
    #[doc(hidden)]
    pub fn is_paused(&self, component: Component) -> bool {
        match component {
            Component::Etcd(at) => {
                self.masters[usize::from(at)].etcd.get().is_some_and(Member::is_paused)
            }
            _ => false,
        }
    }
}
