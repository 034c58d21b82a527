//! `kubeadm reset` and rejoining: the state that a machine keeps or loses when it leaves the
//! cluster.
//!
//! Models what `kubeadm reset` requests from systemd and the container runtime, and the state that
//! a kubelet finds when it starts later.

use std::sync::Arc;

use super::place::Component;
use super::static_pods::PROCESSES;
use super::{Cluster, Sink};
use orrery_api::Str;
use orrery_etcd as etcd;
use orrery_kubelet::cri::{Plugins, Runtime};
use orrery_machines::packages;
use orrery_sim::{HostId, RecordId};

const SERVER: &str = "/etc/kubernetes/manifests/kube-apiserver.yaml";

impl Cluster {
    /// Stops everything that a machine's kubelet was running and deletes its data.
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
            // The control-plane processes start again once their manifests exist.
            kubelet.expect_processes(if is_master { &PROCESSES } else { &[] });
        }
        if is_master {
            self.disks[at] = None;
            let others = self.etcd.iter().any(|slot| slot.get().is_some());
            self.stores[at].joins = others || self.disks.iter().any(Option::is_some);
            if !self.stores[at].joins {
                // The next cluster starts a new history.
                self.told = etcd::Told::default();
            }
        }
    }

    /// Returns the version of the kubelet installed on a machine.
    pub(super) fn installed(&self, host: HostId) -> Str {
        let known = self.terminal.host(host);
        known.map_or(Str::new_static(orrery_machines::VERSION), |known| {
            packages::version("kubelet", &known.files).into()
        })
    }

    /// Returns the apiserver version in a master's manifest.
    pub(super) fn server_version(&self, at: u8) -> Str {
        let known = self.terminal.host(self.places.master(at));
        let text = known.and_then(|known| known.files.get(SERVER));
        let image = text.and_then(|text| text.split_once("kube-apiserver:v"));
        let version = image.and_then(|(_, rest)| rest.split_whitespace().next());
        version.map_or_else(|| self.config.version.clone(), Str::from)
    }

    /// Passes the CNI configuration to the runtime of a machine whose kubelet is starting.
    pub(super) fn connect_pods(&self, host: HostId, runtime: &mut Runtime) {
        let Some(heeded) = self.heeded.get(&host) else { return };
        runtime.plugins = heeded.plugins().clone();
        if runtime.plugins != Plugins::Missing {
            runtime.set_up_network(self.now);
        }
    }
}
