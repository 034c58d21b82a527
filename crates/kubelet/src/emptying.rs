//! Taking away all that a kubelet has had run, past the API.
//!
//! Models what `kubeadm reset` asks of the container runtime when the kubelet has been stopped.

use super::Kubelet;
use orrery_sim::Map;

impl Kubelet {
    /// Leaves nothing of any pod on the machine.
    pub fn empty(&mut self) {
        let runtime = &mut self.host.runtime;
        for pod in runtime.pods().collect::<Vec<_>>() {
            runtime.remove(pod);
        }
        runtime.processes.clear();
        self.workers = Map::new();
        self.statics.clear();
        self.awaited.clear();
    }
}
