//! The wait for starting pods and rollouts, which a reader who types never notices.

use std::time::Duration;

use orrery_api::types::{Deployment, Pod};
use orrery_api::{Object, Resource};
use orrery_cluster::{Cluster, Time};

/// The longest wait, and the age from which a pod no longer counts as starting.
const WAIT_MAX: Duration = Duration::from_secs(120);
/// The age from which a pod without a node counts as unschedulable.
const SCHEDULING_MAX: Duration = Duration::from_secs(15);
/// The time without a change after which controllers and kube-proxy have caught up.
pub(super) const QUIET: Duration = Duration::from_secs(2);

#[derive(Clone, Copy)]
pub(super) struct Settling {
    started: Time,
    last_change: Time,
}

impl Settling {
    pub(super) fn new(now: Time) -> Self {
        Self { started: now, last_change: now }
    }

    pub(super) fn is_over(&mut self, cluster: &Cluster) -> bool {
        let now = cluster.now();
        if objects(cluster, Resource::PODS).any(|pod| is_changing(pod, now))
            || objects(cluster, Resource::DEPLOYMENTS).any(awaits_availability)
        {
            self.last_change = now;
        }
        now >= self.last_change + QUIET || now >= self.started + WAIT_MAX
    }
}

pub(super) fn objects(cluster: &Cluster, resource: Resource) -> impl Iterator<Item = &Object> {
    cluster.collection(resource).into_iter().flat_map(|all| all.iter())
}

pub(super) fn has_autoscaler(cluster: &Cluster) -> bool {
    objects(cluster, Resource::HORIZONTALPODAUTOSCALERS).next().is_some()
}

/// Returns whether a watch of this age has yet to show how pods, Jobs and autoscalers turn out.
pub(super) fn is_worth_watching(command: &str, age: Duration, cluster: &Cluster) -> bool {
    let is_active = |job: &Object| {
        let mut conditions = job.part("status").at("conditions").items().iter();
        !conditions.any(|it| {
            matches!(it.at("type").text(), "Complete" | "Failed" | "Suspended")
                && it.at("status").text() == "True"
        })
    };
    age < WAIT_MAX
        && (objects(cluster, Resource::JOBS).any(is_active)
            || command.contains(" hpa") && has_autoscaler(cluster)
            || objects(cluster, Resource::PODS).any(|pod| is_changing(pod, cluster.now())))
}

fn awaits_availability(object: &Object) -> bool {
    let deployment = object.get::<Deployment>();
    deployment.is_some_and(|it| it.status.available_replicas < it.status.ready_replicas)
}

/// Returns whether a pod is on its way up or down, and has not met an error.
fn is_changing(object: &Object, now: Time) -> bool {
    let Some(pod) = object.get::<Pod>() else { return false };
    if let Some(deadline) = object.meta().deletion_timestamp {
        return now < deadline.time() + QUIET;
    }
    let age_max = if pod.spec.node_name.is_empty() { SCHEDULING_MAX } else { WAIT_MAX };
    if pod.is_ready()
        || pod.is_terminal()
        || object.meta().creation_timestamp.is_none_or(|it| now > it.time() + age_max)
    {
        return false;
    }
    let body = object.body_value();
    let status = body.at("status");
    let lists = ["initContainerStatuses", "containerStatuses"];
    let has_error = lists.iter().flat_map(|list| status.at(list).items()).any(|container| {
        let reason = container.at_path(&["state", "waiting", "reason"]).text();
        !matches!(reason, "" | "ContainerCreating" | "PodInitializing")
            || container.at("restartCount").as_int() > Some(0)
    });
    !has_error
}
