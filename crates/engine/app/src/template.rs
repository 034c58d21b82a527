//! The pod template of a workload of any kind.

use std::sync::Arc;

use orrery_api::types::{ObjectMeta, PodSpec, PodTemplateSpec, Service};
use orrery_api::{Body, Codec, Object, Resource, StrMap, Value};

use crate::objects::owner;
use crate::{Location, Objects};

/// The kinds that have a pod template.
pub(crate) const KINDS: [Resource; 7] = [
    Resource::DEPLOYMENTS,
    Resource::STATEFULSETS,
    Resource::DAEMONSETS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::CRONJOBS,
    Resource::JOBS,
];

/// What a workload's pods are made from. A bare pod is its own template.
#[derive(Clone, Debug)]
pub struct Template<'a> {
    pub workload: &'a Object,
    /// The pods' metadata, with the workload's namespace.
    pub meta: ObjectMeta,
    pub spec: Arc<PodSpec>,
}

impl<'a> Template<'a> {
    pub fn of(workload: &'a Object) -> Option<Self> {
        let template = match workload.body() {
            Body::Pod(pod) => {
                return Some(Self {
                    workload,
                    meta: workload.meta().clone(),
                    spec: pod.spec.clone(),
                });
            }
            Body::Deployment(deployment) => deployment.spec.template.clone(),
            _ if KINDS.contains(&workload.resource()) => {
                let body = workload.body_value();
                PodTemplateSpec::load(prefix(workload).split_terminator('.').fold(&body, Value::at))
            }
            _ => return None,
        };
        let mut meta = template.metadata;
        meta.namespace = workload.namespace().into();
        Some(Self { workload, meta, spec: template.spec })
    }

    /// Returns the address within the workload of a pod's field, such as `spec.volumes[0]`.
    pub fn location(&self, field: &str) -> Location {
        Location::new(self.workload, &[prefix(self.workload), field].concat())
    }

    /// Returns the number of pods wanted; `None` for a DaemonSet, a Job and a CronJob.
    pub fn replicas(&self) -> Option<i64> {
        if let Body::Deployment(deployment) = self.workload.body() {
            return Some(deployment.spec.replicas.unwrap_or(1).into());
        }
        match self.workload.resource() {
            Resource::DAEMONSETS | Resource::JOBS | Resource::CRONJOBS => None,
            Resource::PODS => Some(1),
            _ => Some(self.workload.body_value().at("spec").at("replicas").as_int().unwrap_or(1)),
        }
    }

    /// Returns whether a Service's selector matches any pod that is made from this template.
    pub fn is_selected_by(&self, selector: &StrMap) -> bool {
        !selector.is_empty()
            && selector.iter().all(|(key, value)| {
                self.meta.labels.get(key) == Some(value) || self.controller_adds(key, value)
            })
    }

    fn controller_adds(&self, key: &str, value: &str) -> bool {
        let name = self.workload.name();
        let spec = self.workload.part("spec");
        let is_ordinal = |text: &str| {
            let start = spec.at("ordinals").at("start").as_int().unwrap_or(0);
            // A set that is scaled to zero keeps the Service of its first pod.
            let end = start.saturating_add(self.replicas().unwrap_or(1).max(1));
            text.parse::<i64>().is_ok_and(|it| (start..end).contains(&it))
        };
        match (self.workload.resource(), key) {
            (Resource::STATEFULSETS, "statefulset.kubernetes.io/pod-name") => {
                value.rsplit_once('-').is_some_and(|(set, index)| set == name && is_ordinal(index))
            }
            (Resource::STATEFULSETS, "apps.kubernetes.io/pod-index") => is_ordinal(value),
            (Resource::JOBS, "job-name" | "batch.kubernetes.io/job-name") => value == name,
            (Resource::JOBS, "batch.kubernetes.io/job-completion-index") => {
                spec.at("completionMode").text() == "Indexed"
            }
            _ => false,
        }
    }
}

/// Returns the keys that lead from an object of a kind to its pod template. A pod is its own.
pub fn template_path(kind: &str) -> &'static [&'static str] {
    match kind {
        "Pod" => &[],
        "CronJob" => &["spec", "jobTemplate", "spec", "template"],
        _ => &["spec", "template"],
    }
}

/// Returns the path of a workload's pod template, with a final dot.
fn prefix(workload: &Object) -> &'static str {
    match workload.resource() {
        Resource::PODS => "",
        Resource::CRONJOBS => "spec.jobTemplate.spec.template.",
        _ => "spec.template.",
    }
}

/// Returns the controllers whose pods a Service selects, whether or not they have any.
pub fn workloads_behind<'a>(objects: &'a dyn Objects, service: &Object) -> Vec<Template<'a>> {
    let Some(body) = service.get::<Service>() else { return Vec::new() };
    let all = KINDS.iter().flat_map(|kind| objects.list(*kind, service.namespace()));
    let templates = all.filter(|it| owner(objects, it).is_none()).filter_map(Template::of);
    templates.filter(|it| it.is_selected_by(&body.spec.selector)).collect()
}
