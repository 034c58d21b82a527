//! `kubeadm reset` and rejoining: the state that a machine keeps or loses when it leaves the
//! cluster.
//!
//! Models what `kubeadm reset` requests from systemd and the container runtime, and the state that
//! a kubelet finds when it starts later.

use std::sync::Arc;

use super::hosts::StoppedKubelet;
use super::static_pods::PROCESSES;
use super::topology::Component;
use super::{AnySink, Cluster};
use orrery_api::Str;
use orrery_kubelet::cri::{Plugins, Runtime};
use orrery_machines::packages;
use orrery_sim::{HostId, RecordId};

const APISERVER_MANIFEST: &str = "/etc/kubernetes/manifests/kube-apiserver.yaml";

impl Cluster {
    /// Stops everything that a machine's kubelet was running and deletes its data.
    pub(super) fn reset_host(&mut self, host: HostId, record: RecordId, sink: &mut AnySink) {
        let in_pods = [Component::Proxy(host), Component::Addons(host)];
        for component in in_pods.into_iter().chain(self.processes_on(host)) {
            self.stop(component, record, sink);
        }
        self.hosts[host].proxy_pod = None;
        Arc::make_mut(&mut self.topology).former_members.retain(|it| *it != host);
        let is_master = self.topology.is_master(host);
        if let Some(StoppedKubelet { kubelet, .. }) = &mut self.hosts[host].stopped_kubelet {
            let kubelet = Arc::make_mut(kubelet);
            kubelet.remove_all_pods();
            // The control-plane processes start again once their manifests exist.
            kubelet.expect_processes(if is_master { &PROCESSES } else { &[] });
        }
        if is_master {
            self.masters[usize::from(host.0)].etcd_disk = None;
            self.masters[usize::from(host.0)].etcd_host.file = None;
            self.awaits_installation |= self.store().is_none();
        }
    }

    /// Returns the version of the kubelet installed on a machine.
    pub(super) fn installed_kubelet_version(&self, host: HostId) -> Str {
        let machine = self.terminal.host(host);
        machine.map_or(crate::bootstrap::package_version(&self.config), |machine| {
            packages::version("kubelet", &machine.files).into()
        })
    }

    /// Returns the apiserver version in a master's manifest.
    pub(super) fn server_version(&self, at: u8) -> Str {
        let machine = self.terminal.host(self.topology.master(at));
        let text = machine.and_then(|machine| machine.files.get(APISERVER_MANIFEST));
        let image = text.and_then(|text| text.split_once("kube-apiserver:v"));
        let version = image.and_then(|(_, rest)| rest.split_whitespace().next());
        version.map_or_else(|| self.config.version.clone(), Str::from)
    }

    /// Passes the CNI configuration to the runtime of a machine whose kubelet is starting.
    pub(super) fn configure_cni(&self, host: HostId, runtime: &mut Runtime) {
        let Some(state) = self.hosts.state(host) else { return };
        runtime.plugins = state.plugins().clone();
        if runtime.plugins != Plugins::Missing {
            runtime.set_up_network(self.sim.now);
        }
    }
}
