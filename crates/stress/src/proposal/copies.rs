//! Whether a workload may have a further pod.

use crate::tested::TestedWorkload;
use orrery_api::{Key, Resource};
use orrery_diagnosis::advice::{self, Obstacle};

const DNS_PORT: u16 = 53;
const DATABASE_PORTS: [i64; 7] = [1433, 1521, 3306, 5432, 6379, 9042, 27017];
/// Words in the name of a program whose copies take their work from one queue.
const WORKERS: &str = "worker workers consumer consumers";

impl TestedWorkload {
    /// Returns whether it is a well-known server that keeps data, which a DNS server does not.
    fn is_known_store(&self) -> bool {
        let mut ports = self.behavior().into_iter().flat_map(|it| it.ports());
        self.is_database() && ports.all(|(port, _)| port != DNS_PORT)
    }

    /// Returns why the workload should get no further pod.
    pub(super) fn obstacle(&self) -> Option<Obstacle> {
        let workload = self.workload();
        let claim = |name: &str| {
            self.input.item(Resource::PERSISTENTVOLUMECLAIMS, &Key::new(workload.namespace(), name))
        };
        let is_shared = |name: &str| claim(name).is_some_and(|it| advice::is_shared(&it.value));
        // Any node can mount a placeholder, which says nothing about the real claim.
        let has_unknown_disk = workload.claims().filter_map(claim).any(|it| it.place.is_none());
        let autoscaler = self.first(Resource::HORIZONTALPODAUTOSCALERS);
        let most = autoscaler.and_then(|it| self.input.max_replicas(it));
        let most = most.unwrap_or_else(|| self.input.replicas(workload));
        let elects = advice::elects_leader(workload.pod_spec()) == Some(true);
        let shares_work = elects || advice::has_word(workload.name(), WORKERS);
        match Obstacle::of(self.template_owner(), most, &self.input.profiles, &is_shared) {
            None if most > 1 => None,
            None if self.must_run_once() => Some(Obstacle::RunsOnce),
            None if self.is_known_store() || has_unknown_disk => Some(Obstacle::MayKeepData),
            None if !self.serves_users() && !shares_work => Some(Obstacle::MayRunOnce),
            found => found,
        }
    }

    /// Returns whether the manifest rules out a second pod.
    pub(crate) fn must_run_once(&self) -> bool {
        let workload = self.workload();
        match self.first(Resource::HORIZONTALPODAUTOSCALERS) {
            _ if workload.resource == Resource::DAEMONSETS => false,
            Some(autoscaler) => self.input.max_replicas(autoscaler) == Some(1),
            None => self.input.replicas(workload) == 1 && advice::runs_once(&workload.value),
        }
    }

    /// Returns whether an update starts a second pod on the disk of the only one. A probe or a
    /// sleep would keep the old pod there for longer.
    pub(super) fn overlaps_on_disk(&self) -> bool {
        self.workload().resource == Resource::DEPLOYMENTS
            && self.input.replicas(self.workload()) == 1
            && self.obstacle() == Some(Obstacle::OwnDisk)
            && !advice::runs_once(&self.workload().value)
    }

    /// Returns whether further replicas would be copies that do not share their data.
    pub(crate) fn keeps_own_data(&self) -> bool {
        let port = self.service_port().and_then(|it| it.at("port").as_int());
        let has_second_sign = self.workload().resource == Resource::STATEFULSETS
            || port.is_some_and(|it| DATABASE_PORTS.contains(&it));
        match self.obstacle() {
            Some(Obstacle::OwnDisk) => true,
            Some(Obstacle::MayKeepData) if has_second_sign => true,
            _ => self.is_known_store(),
        }
    }
}
