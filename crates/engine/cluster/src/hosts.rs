//! What belongs to one machine: its processes, and what they leave behind when they stop.

use std::ops::{Index, IndexMut};
use std::sync::Arc;

use super::etcd_hosts::EtcdHost;
use super::host_config::HostState;
use super::process::Slot;
use super::process_log::MasterLog;
use orrery_addons::Addons;
use orrery_api::Key;
use orrery_api::types::Uid;
use orrery_apiserver::{Apiserver, Stored};
use orrery_controllers::Manager;
use orrery_etcd::{Disk, Member};
use orrery_kubelet::Kubelet;
use orrery_proxy as proxy;
use orrery_scheduler::Scheduler;
use orrery_sim::{HostId, Time};

/// The control plane's processes on one master.
#[derive(Clone, Debug)]
pub(crate) struct Master {
    pub etcd: Slot<Member<Stored>>,
    /// The data directory of the etcd member, while it is stopped.
    pub etcd_disk: Option<Box<Disk<Stored>>>,
    pub etcd_host: EtcdHost,
    pub apiserver: Slot<Apiserver>,
    pub scheduler: Slot<Scheduler>,
    pub manager: Slot<Manager>,
    pub log: Arc<MasterLog>,
    /// The time at which an apiserver that no kubelet probes is restarted, unless etcd returns.
    pub liveness_due: Option<Time>,
}

impl Master {
    /// Creates a master on which nothing runs. Its etcd member either joins an existing cluster or
    /// founds one.
    pub(crate) fn new(joins_existing: bool) -> Self {
        Self {
            etcd: Slot::empty(),
            etcd_disk: None,
            etcd_host: EtcdHost { joins_existing, ..EtcdHost::default() },
            apiserver: Slot::empty(),
            scheduler: Slot::empty(),
            manager: Slot::empty(),
            log: Arc::default(),
            liveness_due: None,
        }
    }
}

/// Returns the running apiserver with the highest revision.
pub(crate) fn furthest_apiserver(masters: &[Master]) -> Option<&Apiserver> {
    let running = masters.iter().filter_map(|master| master.apiserver.get());
    running.max_by_key(|apiserver| apiserver.revision())
}

/// The processes and state that any machine can have, master or worker.
#[derive(Clone, Debug)]
pub(crate) struct Node {
    pub kubelet: Slot<Kubelet>,
    pub stopped_kubelet: Option<StoppedKubelet>,
    pub proxy: Slot<proxy::Agent>,
    /// The pod in which kube-proxy runs.
    pub proxy_pod: Option<Uid>,
    /// The rules that a stopped kube-proxy left in the kernel.
    pub stale_rules: Option<Box<proxy::Agent>>,
    /// The programs in the machine's pods that are API clients.
    pub addons: Slot<Addons>,
    /// The state loaded from the machine's files, once its file system has been created.
    pub state: Option<Box<HostState>>,
}

/// A kubelet that has stopped, with the containers that it left running.
#[derive(Clone, Debug)]
pub(crate) struct StoppedKubelet {
    pub kubelet: Arc<Kubelet>,
    pub at: Time,
}

/// One [`Node`] for each host.
#[derive(Clone, Debug)]
pub(crate) struct Hosts(Vec<Node>);

impl Hosts {
    /// Creates `count` hosts on which nothing runs.
    pub(crate) fn new(count: usize) -> Self {
        let idle = Node {
            kubelet: Slot::empty(),
            stopped_kubelet: None,
            proxy: Slot::empty(),
            proxy_pod: None,
            stale_rules: None,
            addons: Slot::empty(),
            state: None,
        };
        Self(vec![idle; count])
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &Node> {
        self.0.iter()
    }

    pub(crate) fn iter_mut(&mut self) -> impl Iterator<Item = &mut Node> {
        self.0.iter_mut()
    }

    /// Returns the kubelet on a host, if it is running.
    #[inline]
    pub(crate) fn kubelet(&self, host: HostId) -> Option<&Kubelet> {
        self[host].kubelet.get()
    }

    /// Returns a host's running kubelet, or the one that ran last.
    pub(crate) fn last_kubelet(&self, host: HostId) -> Option<&Kubelet> {
        self.kubelet(host).or_else(|| Some(&*self[host].stopped_kubelet.as_ref()?.kubelet))
    }

    pub(crate) fn last_kubelet_mut(&mut self, host: HostId) -> Option<&mut Kubelet> {
        let node = &mut self[host];
        let stopped = node.stopped_kubelet.as_mut();
        node.kubelet.get_mut().or_else(|| Some(Arc::make_mut(&mut stopped?.kubelet)))
    }

    /// Returns the rules in force on a host: its kube-proxy's, or those left by the previous one.
    pub(crate) fn rules(&self, host: HostId) -> Option<&proxy::Agent> {
        let running = self[host].proxy.get().filter(|proxy| proxy.is_ready());
        running.or(self[host].stale_rules.as_deref())
    }

    pub(crate) fn rules_mut(&mut self, host: HostId) -> Option<&mut proxy::Agent> {
        match self[host].proxy.get().is_some_and(proxy::Agent::is_ready) {
            true => self[host].proxy.get_mut(),
            false => self[host].stale_rules.as_deref_mut(),
        }
    }

    /// Returns whether an add-on listens on a pod's port.
    pub(crate) fn is_addon(&self, host: HostId, pod: &Key, port: u16) -> bool {
        let addons = self[host].addons.get();
        addons.is_some_and(|addons| addons.serves_port(pod, port))
    }

    pub(crate) fn state(&self, host: HostId) -> Option<&HostState> {
        self.0.get(usize::from(host.0))?.state.as_deref()
    }

    pub(crate) fn state_mut(&mut self, host: HostId) -> Option<&mut HostState> {
        self.0.get_mut(usize::from(host.0))?.state.as_deref_mut()
    }

    pub(crate) fn state_or_default(&mut self, host: HostId) -> &mut HostState {
        self[host].state.get_or_insert_default()
    }

    /// Returns whether a master's apiserver serves a certificate that components reject.
    pub(crate) fn has_invalid_certificate(&self, host: HostId, now: Time) -> bool {
        let certificate = self.state(host).and_then(|state| state.certificate.as_deref());
        certificate.is_some_and(|it| !it.is_sound || !(it.not_before..=it.not_after).contains(&now))
    }

    /// Returns the hosts whose file system has been created.
    pub(crate) fn with_state(&self) -> Vec<HostId> {
        let hosts = (0..).map(HostId).zip(&self.0);
        hosts.filter(|(_, node)| node.state.is_some()).map(|(host, _)| host).collect()
    }
}

impl Index<HostId> for Hosts {
    type Output = Node;

    fn index(&self, host: HostId) -> &Node {
        &self.0[usize::from(host.0)]
    }
}

impl IndexMut<HostId> for Hosts {
    fn index_mut(&mut self, host: HostId) -> &mut Node {
        &mut self.0[usize::from(host.0)]
    }
}
