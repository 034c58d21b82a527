//! Zones: `zone/NAME` stands for all workers of a zone where a command powers hosts on or off.
//!
//! A machine stays in the zone of its creation, whatever its Node's label. If no machine was
//! created in a zone, the name stands for the workers that have its label.

use super::{Cluster, Config, Machine};
use orrery_api::{Key, Resource};
use orrery_sim::HostId;

pub use orrery_scheduler::node_info::ZONE as ZONE_LABEL;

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
    /// Returns the host that `target` names, or the workers of `zone/NAME`. A zone that has no
    /// machines consists of the workers whose Nodes are labeled with it.
    #[doc(hidden)]
    pub fn hosts_named(&self, target: &str) -> Vec<HostId> {
        if let Some(host) = self.topology.host(target) {
            return vec![host];
        }
        let Some(zone) = target.strip_prefix("zone/") else { return Vec::new() };
        let has_machines = self.config().has_zone(target);
        let is_member = |(host, machine): &(HostId, &Machine)| match has_machines {
            true => machine.is_in(target),
            false => self.labeled_zone(*host) == Some(zone),
        };
        let workers = self.topology.workers().zip(&self.config().workers);
        workers.filter(is_member).map(|(host, _)| host).collect()
    }

    /// Returns the zone label of a host's Node.
    fn labeled_zone(&self, host: HostId) -> Option<&str> {
        let node =
            self.collection(Resource::NODES)?.get(&Key::new("", self.topology.name(host)))?;
        node.meta().labels.get(ZONE_LABEL).map(|zone| zone.as_str())
    }

    /// Returns whether a host is powered on. A host with a stand-in kubelet is on while that runs.
    #[doc(hidden)]
    pub fn is_powered(&self, host: HostId) -> bool {
        match self.stand_ins.get().filter(|_| self.has_stand_in(host)) {
            Some(stand_ins) => {
                stand_ins.is_running_at(u32::from(host.0) - u32::from(self.config.masters))
            }
            None => self.sim.network.is_up(host),
        }
    }
}
