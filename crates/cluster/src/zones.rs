//! Zones: `zone/NAME` stands for all workers of a zone where a command powers hosts on or off.

use super::{Cluster, Config, Machine};
use orrery_sim::HostId;

/// The zone label of a node.
pub const ZONE_LABEL: &str = "topology.kubernetes.io/zone";

impl Machine {
    /// Returns the zone that the machine is in, whatever its Node is labeled later.
    pub fn zone(&self) -> Option<&str> {
        self.labels.iter().find(|(key, _)| key == ZONE_LABEL).map(|(_, zone)| zone.as_str())
    }

    /// Returns whether `target` is `zone/NAME` and names the machine's zone.
    fn is_in(&self, target: &str) -> bool {
        target.strip_prefix("zone/").is_some_and(|zone| self.zone() == Some(zone))
    }
}

impl Config {
    /// Returns whether `target` is `zone/NAME` and names a zone that has workers.
    pub fn has_zone(&self, target: &str) -> bool {
        self.workers.iter().any(|worker| worker.is_in(target))
    }
}

impl Cluster {
    /// Returns the host that `target` names, or the workers of `zone/NAME`.
    pub fn hosts_named(&self, target: &str) -> Vec<HostId> {
        if let Some(host) = self.topology.host(target) {
            return vec![host];
        }
        let workers = self.topology.workers().zip(&self.config().workers);
        workers.filter(|(_, machine)| machine.is_in(target)).map(|(host, _)| host).collect()
    }

    /// Returns whether a host is powered on. A host with a stand-in kubelet is on while that runs.
    pub fn is_powered(&self, host: HostId) -> bool {
        let is_worker = host < self.topology.balancer() && !self.topology.is_master(host);
        match self.stand_ins.get().filter(|_| is_worker) {
            Some(stand_ins) => stand_ins.is_running(self.topology.name(host)),
            None => self.network.is_up(host),
        }
    }
}
