//! The pods of a workload at one moment.

use orrery_api::labels::Selector;
use orrery_api::types::Pod;
use orrery_api::{Object, Resource};
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item};

/// The annotation with which an update marks its pods, and its value for a broken release.
pub(crate) const RELEASE: &str = "stress-test/release";
pub(crate) const BROKEN: &str = "broken";

#[derive(Clone, Default)]
pub(crate) struct Census {
    /// The workload's pods that have not ended.
    pub pods: Vec<Object>,
    /// Those that are ready, not terminating and on a node that has power.
    pub ready: Vec<Object>,
    /// The pods of other workloads behind the Service.
    pub others: Vec<Object>,
    /// The number of ready pods behind the Service, of any workload, that are not broken.
    pub working: usize,
    /// The number of pods that are terminating on a node that has power.
    pub terminating: usize,
    /// The number of pods that the workload wants; `None` until its controller has said so.
    pub desired: Option<usize>,
    /// The restarts of the containers of `pods`.
    pub restarts: i64,
}

pub(crate) fn node_of(pod: &Object) -> &str {
    pod.get::<Pod>().map_or("", |it| &it.spec.node_name)
}

pub(crate) fn is_ready(pod: &Object) -> bool {
    pod.get().is_some_and(Pod::is_ready)
}

pub(crate) fn is_broken(pod: &Object) -> bool {
    pod.meta().annotation(RELEASE) == Some(BROKEN)
}

pub(crate) fn is_of_job(pod: &Object) -> bool {
    pod.meta().controller().is_some_and(|owner| owner.kind == "Job")
}

pub(crate) fn restarts_of(pod: &Object) -> i64 {
    let statuses = pod.get::<Pod>().into_iter().flat_map(|it| it.status.container_statuses.iter());
    statuses.map(|it| i64::from(it.restart_count)).sum()
}

fn is_pod_of(pod: &Object, workload: &Item) -> bool {
    pod.meta().controller().is_some_and(|owner| match workload.resource {
        Resource::DEPLOYMENTS => {
            owner.kind == "ReplicaSet"
                && owner.name.rsplit_once('-').is_some_and(|it| it.0 == workload.name())
        }
        _ => owner.kind == workload.kind() && owner.name == workload.name(),
    })
}

impl Census {
    /// Counts the pods of a workload, and those that the selector of its Service matches.
    pub(crate) fn take(
        driver: &Driver,
        input: &Input,
        workload: &Item,
        service: Option<&Selector>,
    ) -> Self {
        let cluster = &driver.cluster;
        let mut census = Self::default();
        for pod in driver.list(Resource::PODS, workload.namespace()) {
            let is_own = is_pod_of(pod, workload);
            let serves = service.map_or(is_own, |it| it.matches(&pod.meta().labels));
            if !is_own && !serves || pod.get().is_none_or(Pod::is_terminal) {
                continue;
            }
            let has_power =
                cluster.topology().host(node_of(pod)).is_some_and(|it| cluster.is_powered(it));
            let is_up = has_power && is_ready(pod) && !pod.meta().is_deleting();
            census.working += usize::from(serves && is_up && !is_broken(pod) && !is_of_job(pod));
            if is_own {
                census.terminating += usize::from(has_power && pod.meta().is_deleting());
                census.restarts += restarts_of(pod);
                census.ready.extend(is_up.then(|| pod.clone()));
                census.pods.push(pod.clone());
            } else {
                census.others.push(pod.clone());
            }
        }
        // Without a ready pod, the number is not needed, and reading it costs more than the rest.
        let stored = cluster.collection(workload.resource).filter(|_| !census.ready.is_empty());
        let value = stored.and_then(|it| it.get(&workload.key())).map(Object::to_value);
        let desired = value.and_then(|value| match workload.resource {
            Resource::DAEMONSETS => value.at("status").at("desiredNumberScheduled").as_int(),
            _ => Some(value.at("spec").at("replicas").as_int()?.max(input.replicas(workload))),
        });
        census.desired = desired.and_then(|it| usize::try_from(it).ok()).filter(|it| *it > 0);
        census
    }

    /// Returns whether the workload has all its replicas ready, and no pod is on its way out.
    pub(crate) fn is_complete(&self) -> bool {
        self.terminating == 0 && self.desired.is_some_and(|desired| self.ready.len() >= desired)
    }
}
