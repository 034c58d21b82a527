//! The wait for starting pods and rollouts, which a reader who types never notices, and the
//! faults that remain after it.

use std::time::Duration;

use orrery_api::types::{Deployment, Pod};
use orrery_api::{Object, Resource};
use orrery_cluster::{Cluster, Session, Time};
use orrery_diagnosis::Context;
use orrery_i18n::{Lang, in_each, lab as texts};
use orrery_view::Bilingual;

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

/// Returns a sentence that names an object and its fault, if it has one.
pub(super) fn fault_of(object: &Object, session: &Session) -> Option<Bilingual> {
    let cluster = session.cluster();
    let fault = |lang: Lang| {
        let context = Context { cluster, session: Some(session), lang, is_brief: true };
        orrery_diagnosis::diagnose(context, object).filter(|it| it.is_fault())
    };
    fault(Lang::En)?;
    let name = format!("{}/{}", object.resource().info().singular, object.name());
    Some(in_each(|lang| {
        let cause = fault(lang).map_or_default(|it| it.cause.replace('`', ""));
        texts::about_object(&name, &cause).text(lang)
    }))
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
