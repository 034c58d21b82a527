//! Machines that leave the cluster and join it again: what stays on them, and what does not.
//!
//! Models what `kubeadm reset` asks of systemd and of the container runtime, and what a kubelet
//! finds that is started later.

use std::sync::Arc;

use super::place::Component;
use super::static_pods::PROCESSES;
use super::{Cluster, Sink};
use orrery_api::Str;
use orrery_etcd as etcd;
use orrery_kubelet::cri::{Plugins, Runtime};
use orrery_machines::packages;
use orrery_sim::{HostId, RecordId};

/// The manifest of the API server.
const SERVER: &str = "/etc/kubernetes/manifests/kube-apiserver.yaml";

impl Cluster {
    /// Ends all that the kubelet of a machine has had run, and takes away what that has stored.
    pub(super) fn clear(&mut self, host: HostId, record: RecordId, sink: &mut impl Sink) {
        let at = usize::from(host.0);
        let in_pods = [Component::Proxy(host), Component::Addons(host)];
        for component in in_pods.into_iter().chain(self.processes_on(host)) {
            self.stop(component, record, sink);
        }
        self.proxy_pods.remove(&host);
        let is_master = self.places.is_master(host);
        if let Some((kubelet, _)) = &mut self.rested[at] {
            let kubelet = Arc::make_mut(kubelet);
            kubelet.empty();
            // They begin again when there are manifests for them.
            kubelet.expect_processes(if is_master { &PROCESSES } else { &[] });
        }
        if is_master {
            self.disks[at] = None;
            let others = self.etcd.iter().any(|slot| slot.get().is_some());
            self.stores[at].joins = others || self.disks.iter().any(Option::is_some);
            if !self.stores[at].joins {
                // The next cluster has a history of its own.
                self.told = etcd::Told::default();
            }
        }
    }

    /// The version of the kubelet that is on the disk of a machine.
    pub(super) fn installed(&self, host: HostId) -> Str {
        let known = self.terminal.host(host);
        known.map_or(Str::new_static(orrery_machines::VERSION), |known| {
            packages::version("kubelet", &known.files).into()
        })
    }

    /// The version of the API server that the manifest of a master asks for.
    pub(super) fn server_version(&self, at: u8) -> Str {
        let known = self.terminal.host(self.places.master(at));
        let text = known.and_then(|known| known.files.get(SERVER));
        let image = text.and_then(|text| text.split_once("kube-apiserver:v"));
        let version = image.and_then(|(_, rest)| rest.split_whitespace().next());
        version.map_or_else(|| self.config.version.clone(), Str::from)
    }

    /// Tells the runtime of a machine whose kubelet starts how the pod network is configured.
    pub(super) fn connect_pods(&self, host: HostId, runtime: &mut Runtime) {
        let Some(heeded) = self.heeded.get(&host) else { return };
        runtime.plugins = heeded.plugins().clone();
        if runtime.plugins != Plugins::Missing {
            runtime.set_up_network(self.now);
        }
    }
}
