//! Whether a workload may have a further pod.

use crate::tested::TestedWorkload;
use orrery_api::Resource;
use orrery_diagnosis::advice::{self, Obstacle};
use orrery_finding_texts::stress::at_rest as texts;
use orrery_images::conventions::{Server, WORKER_NAMES};
use orrery_images::facts::Property;
use orrery_load::input::{Notes, is_certain};

impl TestedWorkload {
    /// Returns whether a profile says that it keeps data, or it is a well-known server that does.
    fn is_known_store(&self) -> bool {
        self.stated(Property::KeepsData).unwrap_or_else(|| {
            self.has_own_protocol()
                && self.behavior().is_some_and(|it| is_certain(it, Property::KeepsData))
        })
    }

    /// Returns why the workload should get no further pod.
    pub(crate) fn obstacle(&self) -> Option<Obstacle> {
        let workload = self.workload();
        let claim =
            |name: &str| self.input.referred(workload, Resource::PERSISTENTVOLUMECLAIMS, name);
        let is_shared = |name: &str| claim(name).is_some_and(|it| advice::is_shared(&it.value));
        // Any node can mount a placeholder, which says nothing about the real claim.
        let has_unknown_disk = workload.claims().filter_map(claim).any(|it| it.place.is_none());
        let autoscaler = self.first(Resource::HORIZONTALPODAUTOSCALERS);
        let most = autoscaler.and_then(|it| self.input.max_replicas(it));
        let most = most.unwrap_or_else(|| self.replicas());
        let elects = advice::elects_leader(workload.pod_spec()) == Some(true);
        let shares_work = elects || WORKER_NAMES.is_in(workload.name());
        let keeps_data =
            self.stated(Property::KeepsData).unwrap_or(self.is_known_store() || has_unknown_disk);
        match Obstacle::of(self.template_owner(), most, &self.input.profiles, &is_shared) {
            None if most > 1 => None,
            None if self.must_run_once() => Some(Obstacle::RunsOnce),
            None if keeps_data => Some(Obstacle::MayKeepData),
            None if !self.serves_users() && !shares_work => Some(Obstacle::MayRunOnce),
            found => found,
        }
    }

    /// Returns whether its program is known to allow a second pod.
    pub(super) fn may_run_twice(&self) -> bool {
        let is_plain_server = self.is_well_known()
            && self.behavior().is_some_and(|it| {
                !it.may_have_unknown_calls() || is_certain(it, Property::Forwards)
            });
        self.workload().had_replicas
            || self.stated(Property::KeepsData) == Some(false)
            || advice::elects_leader(self.workload().pod_spec()) == Some(true)
            || is_plain_server && self.workload().containers().len() == 1
    }

    /// Returns whether the manifest rules out a second pod.
    pub(crate) fn must_run_once(&self) -> bool {
        let workload = self.workload();
        match self.first(Resource::HORIZONTALPODAUTOSCALERS) {
            _ if workload.resource == Resource::DAEMONSETS => false,
            Some(autoscaler) => self.input.max_replicas(autoscaler) == Some(1),
            None => self.replicas() == 1 && advice::runs_once(&workload.value),
        }
    }

    /// Returns whether an update starts a second pod on the disk of the only one. A probe or a
    /// sleep would keep the old pod there for longer.
    pub(crate) fn overlaps_on_disk(&self) -> bool {
        self.workload().resource == Resource::DEPLOYMENTS
            && self.replicas() == 1
            && self.obstacle() == Some(Obstacle::OwnDisk)
            && !advice::runs_once(&self.workload().value)
    }

    /// Notes that a single replica is only info because it looks like a store.
    pub(crate) fn note_own_data(&self, name: &str, notes: &mut Notes) {
        if self.obstacle() == Some(Obstacle::MayKeepData)
            && self.keeps_own_data()
            && !self.is_known_store()
            && self.serves_users()
        {
            notes.guess(texts::seems_to_keep_data(name));
        }
    }

    /// Returns whether further replicas would be copies that do not share their data.
    pub(crate) fn keeps_own_data(&self) -> bool {
        let port = self.service_port().and_then(|it| it.at("port").as_int());
        let server = port.and_then(|it| Server::on_port(it.try_into().ok()?));
        let has_second_sign = self.workload().resource == Resource::STATEFULSETS
            || server.is_some_and(Server::keeps_data);
        match self.obstacle() {
            Some(Obstacle::OwnDisk) => true,
            Some(Obstacle::MayKeepData) if has_second_sign => true,
            _ => self.is_known_store(),
        }
    }
}
