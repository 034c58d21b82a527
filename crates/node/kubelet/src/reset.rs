//! `kubeadm reset`: removes all pods from the machine, bypassing the API.
//!
//! Models the container runtime calls that `kubeadm reset` makes after stopping the kubelet.

use super::Kubelet;
use orrery_sim::Map;

impl Kubelet {
    /// Removes every pod from the runtime and drops its worker.
    pub fn remove_all_pods(&mut self) {
        let runtime = &mut self.host.runtime;
        for pod in runtime.pods().collect::<Vec<_>>() {
            runtime.remove(pod);
        }
        runtime.processes.clear();
        self.workers = Map::new();
        self.static_pods.clear();
        self.waiting_static_pods.clear();
    }
}
