//! Finds the autoscalers that cannot act.
//!
//! Models the conditions `AbleToScale` and `ScalingActive` of pkg/controller/podautoscaler.

use super::{Fault, Subject};
use crate::cause::Cause;
use crate::driver::Driver;
use crate::input::{Input, Item};
use orrery_api::{Object, Resource, Value};
use orrery_app::name_difference;
use orrery_i18n::stress::at_rest as texts;
use orrery_view::stress::Severity;

/// Returns the workload that an autoscaler without one was meant for.
fn meant_workload<'a>(input: &'a Input, autoscaler: &Item) -> Option<&'a Item> {
    let target = autoscaler.spec().at("scaleTargetRef");
    let name = target.at("name").text();
    let kind = target.at("kind").text().to_ascii_lowercase();
    if !["deployment", "statefulset", "replicaset"].contains(&kind.as_str()) {
        return None;
    }
    let is_free = |it: &Item| input.targeting(autoscaler.resource, it).next().is_none();
    let scored = input.items.iter().filter(|it| it.is_workload() && is_free(it)).filter_map(|it| {
        let difference = match it.namespace() == autoscaler.namespace() {
            true if it.name() == autoscaler.name() => Some(0),
            true => name_difference(name, it.name()),
            false => (it.name() == name).then_some(1),
        };
        Some((difference?, it))
    });
    scored.min_by_key(|it| it.0).map(|it| it.1).or_else(|| {
        // A renamed workload leaves its autoscaler behind in the same file.
        let mut workloads = input.items.iter().filter(|it| it.is_workload());
        let only = workloads.next().filter(|_| workloads.next().is_none())?;
        let is_beside = only.place.as_ref()?.source == autoscaler.place.as_ref()?.source
            && only.namespace() == autoscaler.namespace();
        // An operator may create the target.
        (is_beside && is_free(only) && input.custom.is_empty()).then_some(only)
    })
}

/// Returns each resource whose utilization an autoscaler measures, with the container if only one.
fn utilizations(autoscaler: &Item) -> Vec<(&str, Option<&str>)> {
    let metrics = autoscaler.spec().at("metrics").items();
    if metrics.is_empty() && autoscaler.stands_for.is_none() {
        return vec![("cpu", None)];
    }
    let sources = metrics.iter().flat_map(|it| [it.at("resource"), it.at("containerResource")]);
    let relative = sources.filter(|it| !it.at("target").at("averageUtilization").is_null());
    relative.map(|it| (it.at("name").text(), it.at("container").as_str())).collect()
}

impl Subject {
    pub(super) fn check_autoscalers(&mut self, driver: &Driver) {
        let input = self.input.clone();
        let workload = &input.items[self.index];
        // A pod has the requests that its limits and a LimitRange give it.
        let pod = self.census_of(driver, workload).pods.first().map(Object::to_value);
        for autoscaler in input.all_of(Resource::HORIZONTALPODAUTOSCALERS) {
            let fault = if autoscaler.targets(workload) {
                self.scaling_fault(autoscaler)
                    .or_else(|| self.metric_fault(autoscaler, pod.as_ref()?.at("spec")))
            } else if autoscaler.targets.is_empty() {
                self.target_fault(autoscaler)
            } else {
                None
            };
            fault.into_iter().for_each(|it| self.add_fault(it));
        }
    }

    fn target_fault(&self, autoscaler: &Item) -> Option<Fault> {
        let meant =
            meant_workload(&self.input, autoscaler).filter(|it| it.id() == self.workload().id())?;
        let target = autoscaler.spec().at("scaleTargetRef");
        let name = target.at("name").text();
        let named = format!("{} {}/{name}", target.at("kind").text(), autoscaler.namespace());
        let actual = format!("{} {}", meant.kind(), meant.key());
        let (field, correction) = match () {
            () if meant.namespace() != autoscaler.namespace() => {
                ("metadata.namespace", meant.namespace())
            }
            () if meant.name() != name => ("spec.scaleTargetRef.name", meant.name()),
            () => ("spec.scaleTargetRef.kind", meant.kind()),
        };
        let evidence = texts::names_missing(&autoscaler.label(), &named, &actual);
        let fault = Fault::new(Cause::IdleAutoscaler, &autoscaler.place, field, evidence);
        Some(Fault { correction: Some(correction.into()), ..fault })
    }

    fn scaling_fault(&self, autoscaler: &Item) -> Option<Fault> {
        let workload = self.workload();
        let spec = autoscaler.spec();
        let name = autoscaler.name();
        let fault =
            |field, evidence| Fault::new(Cause::IdleAutoscaler, &autoscaler.place, field, evidence);
        let first = self.input.targeting(autoscaler.resource, workload).next()?;
        let version = spec.at("scaleTargetRef").at("apiVersion").text();
        let replicas = spec.at("minReplicas").as_int().unwrap_or(1);
        if first.id() != autoscaler.id() {
            let evidence = texts::two_autoscalers(first.name(), name, workload.name());
            Some(fault("spec.scaleTargetRef", evidence))
        } else if autoscaler.stands_for.is_some() || workload.stands_for.is_some() {
            None
        } else if workload.resource == Resource::DAEMONSETS {
            Some(fault("spec.scaleTargetRef.kind", texts::scales_daemon_set(name)))
        } else if !version.starts_with("apps/") {
            let evidence = texts::wrong_group(name, version, workload.kind());
            let correction = Some("apps/v1".into());
            Some(Fault { correction, ..fault("spec.scaleTargetRef.apiVersion", evidence) })
        } else if replicas > 1 && spec.at("maxReplicas").as_int() == Some(replicas) {
            let evidence = texts::fixed_replicas(name, replicas);
            Some(Fault { severity: Severity::Info, ..fault("spec.maxReplicas", evidence) })
        } else {
            None
        }
    }

    fn metric_fault(&self, autoscaler: &Item, pod: &Value) -> Option<Fault> {
        let mut lasting = Vec::new();
        for group in ["containers", "initContainers"] {
            for (at, container) in pod.at(group).items().iter().enumerate() {
                if group == "containers" || container.at("restartPolicy").text() == "Always" {
                    lasting
                        .push((container, format!("spec.template.spec.{group}[{at}].resources")));
                }
            }
        }
        let fault = utilizations(autoscaler).into_iter().find_map(|(resource, only)| {
            let lacks = |it: &Value| it.at_path(&["resources", "requests", resource]).is_null();
            let mut measured = lasting
                .iter()
                .filter(|it| only.is_none_or(|name| it.0.at("name").text() == name))
                .peekable();
            if measured.peek().is_none() {
                let evidence = texts::no_container(autoscaler.name(), only?);
                return Some(Fault::new(
                    Cause::IdleAutoscaler,
                    &autoscaler.place,
                    "spec.metrics",
                    evidence,
                ));
            }
            let (container, field) =
                measured.find(|it| lacks(it.0) && (only.is_some() || lacks(pod)))?;
            let evidence =
                texts::no_request(autoscaler.name(), resource, container.at("name").text());
            Some(Fault::new(Cause::IdleAutoscaler, &self.workload().place, field, evidence))
        })?;
        // Another metric can still add replicas, but none is removed while one fails.
        let written = self.input.written(autoscaler.place.as_ref()?).at("spec");
        let has_other = ["metrics", "triggers"].iter().any(|it| written.at(it).items().len() > 1);
        Some(Fault {
            severity: if has_other { Severity::Warning } else { Severity::Error },
            ..fault
        })
    }
}
