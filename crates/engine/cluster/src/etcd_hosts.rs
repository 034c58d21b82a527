//! etcd member lifecycle on the masters: starting, joining and restoring.
//!
//! A member starts with the data that it had. `etcd_data` replaces that from a machine's files, and
//! `etcd_discovery` from its flags. A member that the user has wiped by a command needs neither: it
//! joins as the member that was added for its address.
//!
//! Invariant: a data directory belongs to one member of one cluster.

use std::sync::Arc;

use super::config::Style;
use super::etcd_actions::MemberAction;
use super::etcd_data::DatabaseFile;
use super::topology::{Component, port};
use super::{AnySink, Cluster, bootstrap};
use orrery_apiserver::Stored;
use orrery_etcd::{self as etcd, Disk, Identity, Member, MemberInfo};
use orrery_machines::etcd::value;
use orrery_sim::{Address, Duration, Fingerprint, HostId, RecordId, Rng};

/// The state of an etcd member's host and disk.
#[derive(Clone, Debug, Default)]
pub(crate) struct EtcdHost {
    /// Whether the member starts with `--initial-cluster-state=existing`, because its data
    /// directory was emptied after the cluster was bootstrapped.
    pub joins_existing: bool,
    /// The added latency of a disk sync.
    pub extra_sync_latency: Duration,
    /// Whether the disk is full.
    pub is_full: bool,
    /// The file with the member's data, on a machine whose files exist.
    pub file: Option<DatabaseFile>,
    /// The ID and the peers of a member whose data has just been replaced.
    pub first_start: Option<(u64, MemberList)>,
    /// The index of its cluster's watermark.
    pub history: usize,
    /// Whether the member keeps its client port closed until it knows a leader.
    pub awaits_leader: bool,
    /// Whether the machine just crashed, so that unsynced writes are lost.
    pub loses_unsynced: bool,
}

/// The member list that a member starts with (`--initial-cluster`).
pub(super) type MemberList = Arc<[Arc<MemberInfo>]>;

/// What a member starts with on data that it has not run on before.
pub(super) struct FirstStart {
    pub id: u64,
    pub disk: Disk<Stored>,
    pub members: MemberList,
}

/// The watermark of each etcd cluster, with its ID. A restore can leave two running side by side.
pub(crate) type Watermarks = Vec<(u64, etcd::RecordWatermark)>;

impl Cluster {
    /// Returns whether etcd asks for no right certificate and no consistent flags, as in the Raft
    /// sandbox.
    pub(super) fn is_etcd_lenient(&self) -> bool {
        self.config.lenient_etcd || self.config.style == Style::Etcd
    }

    /// Gives the stopped member on a master other data.
    pub(super) fn replace_data(&mut self, at: u8, FirstStart { id, disk, members }: FirstStart) {
        let master = &mut self.masters[usize::from(at)];
        self.has_other_history |= master.etcd_disk.is_some();
        master.etcd_disk = Some(disk.into());
        master.etcd_host.first_start = Some((id, members));
        master.etcd_host.joins_existing = false;
    }

    /// Starts the etcd member on a master, unless it has to join and no member was added for it.
    pub(super) fn start_etcd(&mut self, at: u8, rng: Rng, record: RecordId, sink: &mut AnySink) {
        let n = usize::from(at);
        let first_start = self.masters[n].etcd_host.first_start.take();
        let mut has_new_data = first_start.is_some();
        let (id, members) = first_start.unwrap_or((self.member_id(at), self.initial_members()));
        let (mut disk, members) = match self.masters[n].etcd_disk.take() {
            None if self.masters[n].etcd_host.joins_existing => match self.join_state(at) {
                Some(join_state) => join_state,
                None => return,
            },
            disk => (*disk.unwrap_or_default(), members),
        };
        if self.forces_new_cluster(at) {
            disk.force_new_cluster();
            // The member may lack writes that the others had, and then uses their revisions again.
            has_new_data = true;
        }
        let id = if disk.id() == 0 { id } else { disk.id() };
        let identity = self.etcd_identity(at);
        let mut settings = bootstrap::etcd(&self.config).tuned(&self.tuning);
        settings.quota_bytes = self.etcd_quota(at).unwrap_or(settings.quota_bytes);
        let mut member = Member::new((id, identity), settings, members, disk, rng);
        member.report_writes_of(self.topology.user_host());
        self.masters[n].etcd_host.history = self.history_of(&member, has_new_data);
        self.masters[n].etcd.start(member);
        if self.masters[n].etcd_host.file.is_none() {
            self.write_data_dir(at);
        }
        self.run_etcd(at, etcd::Input::Start, record, sink);
        let EtcdHost { extra_sync_latency, is_full, .. } = self.masters[n].etcd_host;
        let slow = (extra_sync_latency > Duration::ZERO)
            .then_some(etcd::Fault::SlowDisk(extra_sync_latency));
        let full = is_full.then_some(etcd::Fault::FullDisk(true));
        for fault in [slow, full].into_iter().flatten() {
            self.run_etcd(at, etcd::Input::Fault(fault), record, sink);
        }
    }

    /// Returns the name and the client URLs that the member on a master publishes.
    fn etcd_identity(&self, at: u8) -> Identity {
        let host = self.topology.master(at);
        let flags = self.launch(host, "etcd").map(|(launch, _)| launch.flags()).unwrap_or_default();
        let usual = self.etcd_url(at, port::ETCD_CLIENT);
        let urls = value(&flags, "advertise-client-urls").unwrap_or(&usual);
        Identity {
            name: value(&flags, "name").unwrap_or(self.topology.name(host)).into(),
            client_urls: urls.split(',').map(Into::into).collect(),
        }
    }

    /// Returns the index of the watermark for a starting member. New data begins a new history,
    /// unless it joins running members.
    fn history_of(&mut self, member: &Member<Stored>, has_new_data: bool) -> usize {
        let is_in_use = |index: &usize| {
            let mut running = self.masters.iter().filter(|master| master.etcd.get().is_some());
            running.any(|master| master.etcd_host.history == *index)
        };
        let known = self.watermarks.iter().position(|(id, _)| *id == member.cluster());
        if let Some(index) = known.filter(|index| !has_new_data || is_in_use(index)) {
            return index;
        }
        let state = member.state();
        let watermark =
            etcd::RecordWatermark { revision: state.store.revision(), index: state.applied };
        let unused = (0..self.watermarks.len()).find(|index| !is_in_use(index));
        let index = known.or(unused).unwrap_or(self.watermarks.len());
        self.watermarks.resize(self.watermarks.len().max(index + 1), Default::default());
        self.watermarks[index] = (member.cluster(), watermark);
        self.etcd_writes = Default::default();
        index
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
                Fingerprint::of_str(&self.etcd_url(at, port::ETCD_PEER)) | 1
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
                peer_urls: vec![self.etcd_url(at, port::ETCD_PEER)],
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

    pub(super) fn etcd_url(&self, at: u8, port: u16) -> etcd::rpc::Text {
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
