//! The logs of the control plane's processes: elections, lost peers and lost connections.
//!
//! Each master keeps the latest records of its processes, and `lines` turns them into text when a
//! log is read. A line that a real program repeats is stored once, with its beginning and its end.
//!
//! Invariant: a process keeps at most [`ENTRIES_MAX`] entries.

mod lines;

use std::sync::Arc;

pub(crate) use self::lines::{RAFT, zap};
use super::Cluster;
use super::config::Style;
use super::static_pods::PROCESSES;
use super::topology::{Component, port};
use orrery_api::Str;
use orrery_apiserver::{CompletedRequest, Outage};
use orrery_etcd::raft::log_line::Line;
use orrery_etcd::{Member, MemberInfo};
use orrery_kubelet::cri::ProcessLog;
use orrery_sim::{Address, Duration, HostId, Log, Time};

/// Maximum number of entries of one process; a member that is cut off fills it in ten minutes.
const ENTRIES_MAX: u64 = 2000;
/// The interval at which a candidate tries its Lease.
const RETRY_PERIOD: Duration = Duration::from_secs(2);

/// Something that a process logs.
#[derive(Clone, Debug)]
pub(crate) enum Entry {
    Started,
    Stopped,
    /// The process got SIGTERM.
    Terminating,
    Raft(Arc<Line>),
    /// The connection to a peer was lost or, with no reason, established.
    Peer(Arc<MemberInfo>, Option<PeerLoss>),
    /// A member of another cluster called or was called: its ID, its cluster's and the local one's.
    Mismatch(u64, [u64; 2]),
    /// A removed member called.
    RemovedPeer(u64),
    /// A client's handshake failed with this error.
    Rejected(&'static str),
    /// etcd began to fail, or works again.
    Outage(Option<Outage>),
    TimedOut(Arc<CompletedRequest>),
    /// The connection to the apiserver at this address was refused.
    Refused(Str),
    /// The node lifecycle controller found a zone in a new state.
    ZoneState(Arc<orrery_controllers::Line>),
}

/// The way in which a peer is gone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum PeerLoss {
    Refused,
    TimedOut,
}

/// The entries of a master's processes.
#[derive(Clone, Debug, Default)]
pub(crate) struct MasterLog {
    /// One log for each of [`PROCESSES`].
    entries: [Log<(Time, Entry)>; 4],
    /// The peers that the running etcd member has lost.
    lost_peers: Vec<Arc<MemberInfo>>,
}

impl MasterLog {
    fn of(&self, process: &str) -> Option<&Log<(Time, Entry)>> {
        self.entries.get(PROCESSES.iter().position(|name| *name == process)?)
    }
}

impl ProcessLog for MasterLog {
    fn start_of(&self, process: &str, at: Time) -> Option<Time> {
        let earlier = self.of(process)?.iter().rev().filter(|(time, _)| *time <= at);
        let mut changes = earlier.filter(|(_, it)| matches!(it, Entry::Started | Entry::Stopped));
        changes.next().filter(|(_, it)| matches!(it, Entry::Started)).map(|(time, _)| *time)
    }

    fn lines(&self, process: &str, since: Time, until: Time) -> Vec<(Time, String)> {
        let all = self.of(process).into_iter().flat_map(Log::iter);
        let entries: Vec<_> = all.filter(|(time, _)| (since..=until).contains(time)).collect();
        lines::of(process, &entries, until)
    }
}

impl Cluster {
    /// Adds an entry to the log of a control-plane process.
    pub(super) fn log(&mut self, component: Component, entry: Entry) {
        let process = PROCESSES.iter().position(|name| Some(*name) == component.static_pod());
        // The Raft sandbox shows the records themselves.
        let Some(process) = process.filter(|_| self.config.style != Style::Etcd) else { return };
        let host = self.topology.address(component).host;
        let master_log = Arc::make_mut(&mut self.masters[usize::from(host.0)].log);
        if matches!((component, &entry), (Component::Etcd(_), Entry::Started | Entry::Stopped)) {
            master_log.lost_peers.clear();
        }
        let log = &mut master_log.entries[process];
        log.push((self.sim.now, entry));
        log.cut_front(log.end().saturating_sub(ENTRIES_MAX).max(log.start()));
        self.share_process_log(host);
    }

    /// Gives a master's kubelet the entries from which it serves the logs.
    pub(super) fn share_process_log(&mut self, host: HostId) {
        if let Some(master) = self.masters.get(usize::from(host.0))
            && let Some(kubelet) = self.hosts.last_kubelet_mut(host)
        {
            kubelet.set_process_log(master.log.clone());
        }
    }

    /// Logs the peers that the member on a master has lost or found again. In etcd, every member
    /// keeps a stream open to every other.
    pub(super) fn log_peers(&mut self, at: u8) {
        let Some(member) = self.etcd(at).filter(|_| self.config.style != Style::Etcd) else {
            return;
        };
        let own = member.node().id();
        let membership = member.state().membership.clone();
        let known = self.masters[usize::from(at)].log.lost_peers.clone();
        let mut lost = Vec::new();
        for peer in membership.iter().filter(|peer| peer.id != own && peer.is_started()) {
            let loss = self.loss_of(self.topology.master(at), peer);
            lost.extend(loss.map(|_| peer.clone()));
            if loss.is_some() != known.iter().any(|it| it.id == peer.id) {
                self.log(Component::Etcd(at), Entry::Peer(peer.clone(), loss));
            }
        }
        for removed in known.iter().filter(|it| membership.get(it.id).is_none()) {
            // It has no address any more.
            let removed = MemberInfo { peer_urls: Vec::new(), ..MemberInfo::clone(removed) };
            self.log(Component::Etcd(at), Entry::Peer(removed.into(), None));
        }
        if lost != known {
            Arc::make_mut(&mut self.masters[usize::from(at)].log).lost_peers = lost;
        }
    }

    fn loss_of(&self, from: HostId, peer: &MemberInfo) -> Option<PeerLoss> {
        let Some(address) = peer.address.filter(|it| self.are_linked(from, it.host)) else {
            return Some(PeerLoss::TimedOut);
        };
        let master = self.masters.get(usize::from(address.host.0));
        match master.and_then(|master| master.etcd.get()) {
            None => Some(PeerLoss::Refused),
            Some(member) => member.is_paused().then_some(PeerLoss::TimedOut),
        }
    }

    /// Logs on both sides that the member on a master refused member `from` of another cluster.
    pub(super) fn log_mismatch(&mut self, at: u8, from: u64, cluster: u64) {
        let Some(own) = self.etcd(at).map(|it| (it.node().id(), it.cluster())) else { return };
        self.log(Component::Etcd(at), Entry::Mismatch(from, [cluster, own.1]));
        let is_sender = |it: &Member<_>| it.node().id() == from && it.cluster() == cluster;
        let sender = (0..self.topology.masters()).find(|at| self.etcd(*at).is_some_and(is_sender));
        if let Some(sender) = sender {
            self.log(Component::Etcd(sender), Entry::Mismatch(own.0, [own.1, cluster]));
        }
    }

    /// Logs on the remaining members that a removed one has called.
    pub(super) fn log_removal(&mut self, member: u64) {
        for at in 0..self.topology.masters() {
            if self.etcd(at).is_some_and(|it| it.state().membership.is_removed(member)) {
                self.log(Component::Etcd(at), Entry::RemovedPeer(member));
            }
        }
    }

    /// Logs that a scheduler or a controller manager cannot reach its apiserver.
    pub(super) fn log_refused_connection(&mut self, end: Address, peer: Address) {
        let Some(component) = self.topology.component(end).filter(|it| self.is_running(*it)) else {
            return;
        };
        let log =
            self.masters[usize::from(end.host.0)].log.of(component.static_pod().unwrap_or(""));
        let is_recent = |(at, entry): &(Time, Entry)| {
            matches!(entry, Entry::Refused(_)) && self.sim.now.since(*at) < RETRY_PERIOD
        };
        // An apiserver also closes its connection for a health check.
        if peer.port == port::APISERVER && !log.and_then(Log::last).is_some_and(is_recent) {
            let address = format!("{}:{}", self.topology.ip(peer.host), peer.port);
            self.log(component, Entry::Refused(address.into()));
        }
    }
}
