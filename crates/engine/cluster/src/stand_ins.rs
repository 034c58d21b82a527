//! Faults of stand-in kubelets, which share one process: a worker's power and its link.

use super::command::Command;
use super::{AnySink, Cluster};
use orrery_kubelet::standin::Input;
use orrery_sim::{HostId, RecordId};

impl Cluster {
    /// Returns whether a host's kubelet is a stand-in, as on every worker of a bare cluster.
    pub(super) fn has_stand_in(&self, host: HostId) -> bool {
        let is_worker = host < self.topology.balancer() && !self.topology.is_master(host);
        is_worker && self.stand_ins.get().is_some()
    }

    /// Tells the stand-in kubelets which workers have lost or regained their link to the control
    /// plane. They send from the balancer's host, so the network cannot stop their packets.
    pub(super) fn update_stand_in_links(&mut self, record: RecordId, sink: &mut AnySink) {
        let balancer = self.topology.balancer();
        for host in self.topology.workers().collect::<Vec<_>>() {
            let Some(stand_ins) = self.stand_ins.get() else { return };
            let name = self.topology.name(host);
            let network = &self.sim.network;
            let is_linked = |other| network.passes(host, other) && network.passes(other, host);
            let passes = is_linked(balancer) && is_linked(self.topology.endpoint().host);
            if passes != stand_ins.is_linked(name) {
                let input = Input::Link(name.clone(), passes);
                self.run_stand_ins(input, record, sink);
            }
        }
    }

    /// Starts or stops the stand-in kubelet of a bare cluster's node.
    pub(super) fn set_stand_in_running(
        &mut self,
        host: HostId,
        on: bool,
        record: RecordId,
        sink: &mut AnySink,
    ) {
        let name = self.topology.name(host).clone();
        let input = match on {
            true => Input::StartNode(name),
            false => Input::StopNode(name),
        };
        self.run_stand_ins(input, record, sink);
    }
}

/// Returns whether a command cuts or restores links.
pub(crate) fn changes_links(command: &Command) -> bool {
    use Command::{Cut, CutOneWay, Isolate, Mend, MendAll, Partition};
    matches!(
        command,
        Cut { .. } | CutOneWay { .. } | Partition { .. } | Isolate { .. } | Mend { .. } | MendAll
    )
}
