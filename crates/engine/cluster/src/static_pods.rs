//! The control-plane static pods of a master, and the components that run in them.
//!
//! The manifests are kubeadm's ([`machines::manifests`]). The kubelet reads them like any other
//! manifest, but their containers run the simulated control plane itself.

use super::topology::{Component, Topology};
use super::{Config, bootstrap};
use orrery_api::types::Pod;
use orrery_api::{List, Typed};
use orrery_machines::{self as machines, manifest};
use orrery_sim::HostId;

pub(crate) use machines::launch::COMPONENTS as PROCESSES;

impl Component {
    /// Returns the name of the component's static pod on a master.
    pub fn static_pod(self) -> Option<&'static str> {
        match self {
            Self::Etcd(_) => Some("etcd"),
            Self::Apiserver(_) => Some("kube-apiserver"),
            Self::Scheduler(_) => Some("kube-scheduler"),
            Self::ControllerManager(_) => Some("kube-controller-manager"),
            _ => None,
        }
    }
}

/// Returns the static pods on `master` after `kubeadm init`.
pub(crate) fn for_master(config: &Config, topology: &Topology, master: HostId) -> List<Typed<Pod>> {
    let texts = machines::manifests(&bootstrap::machine_info(config, topology, master)).into_iter();
    let pods = texts.map(|(_, text)| manifest::parse(&text).expect("every manifest is a pod"));
    pods.collect()
}
