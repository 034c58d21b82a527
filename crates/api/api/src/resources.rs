//! Effective resource requests and limits of a pod.
//!
//! Models component-helpers/resource/helpers.go: init containers run one at a time, app containers
//! run concurrently after them, and sidecars run from their start until the pod ends.

use super::types::{Container, PodSpec, ResourceList};
use super::{Codec, Quantity, Str, Value};

/// Returns the requests that scheduling and quota count: the total of app, init and sidecar
/// containers, overridden by any pod-level requests, plus overhead. Models PodRequests.
pub fn pod_requests(spec: &PodSpec) -> ResourceList {
    let mut sum = aggregate(spec, |container| &container.resources.requests);
    override_with_pod_level(&mut sum, spec.resources.as_ref().map(|pod_level| &pod_level.requests));
    add(&mut sum, &spec.overhead);
    sum.into_iter().collect()
}

/// Returns the pod's effective limits. Models PodLimits.
pub fn pod_limits(spec: &PodSpec) -> ResourceList {
    let mut sum = aggregate(spec, |container| &container.resources.limits);
    override_with_pod_level(&mut sum, spec.resources.as_ref().map(|pod_level| &pod_level.limits));
    for (name, quantity) in spec.overhead.iter() {
        // Overhead is not added to an unlimited resource.
        if let Some((_, limit)) = sum.iter_mut().find(|(n, limit)| n == name && !limit.is_zero()) {
            *limit = limit.plus(quantity);
        }
    }
    sum.into_iter().collect()
}

/// Returns the total container requests of an unstructured pod spec. Models
/// AggregateContainerRequests.
pub fn aggregate_container_requests(spec: &Value) -> ResourceList {
    let spec = PodSpec::load(spec);
    aggregate(&spec, |container| &container.resources.requests).into_iter().collect()
}

/// Returns whether a resource can be set at the pod level. Models IsSupportedPodLevelResource.
pub fn is_pod_level_resource(name: &str) -> bool {
    matches!(name, "cpu" | "memory") || name.starts_with("hugepages-")
}

type Sum = Vec<(Str, Quantity)>;

fn override_with_pod_level(sum: &mut Sum, pod_level: Option<&ResourceList>) {
    for (name, quantity) in pod_level.into_iter().flat_map(ResourceList::iter) {
        if is_pod_level_resource(name) {
            *slot(sum, name) = quantity;
        }
    }
}

fn aggregate(spec: &PodSpec, resources_of: impl Fn(&Container) -> &ResourceList) -> Sum {
    let mut sum = Sum::new();
    spec.containers.iter().for_each(|container| add(&mut sum, resources_of(container)));
    let mut sidecars = Sum::new();
    let mut peak = Sum::new();
    for container in spec.init_containers.iter() {
        let mut while_running = sidecars.clone();
        add(&mut while_running, resources_of(container));
        if container.restart_policy.as_deref() == Some("Always") {
            add(&mut sum, resources_of(container));
            sidecars.clone_from(&while_running);
        }
        raise_to_max(&mut peak, &while_running);
    }
    raise_to_max(&mut sum, &peak);
    sum
}

fn add(sum: &mut Sum, amounts: &ResourceList) {
    for (name, quantity) in amounts.iter() {
        let total = slot(sum, name);
        *total = total.plus(quantity);
    }
}

fn raise_to_max(sum: &mut Sum, floor: &Sum) {
    for (name, quantity) in floor {
        let total = slot(sum, name);
        if *total < *quantity {
            *total = *quantity;
        }
    }
}

fn slot<'a>(sum: &'a mut Sum, name: &Str) -> &'a mut Quantity {
    let at = sum.iter().position(|(n, _)| n == name).unwrap_or_else(|| {
        sum.push((name.clone(), Quantity::default()));
        sum.len() - 1
    });
    &mut sum[at].1
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{ContainerSettings, PodSettings, ResourceRequirements};

    fn container(cpu: &str, policy: Option<&str>) -> Container {
        let amounts = || [("cpu".into(), Quantity::parse(cpu).unwrap())].into_iter().collect();
        let resources = ResourceRequirements {
            requests: amounts(),
            limits: amounts(),
            ..ResourceRequirements::default()
        };
        let restart_policy = policy.map(Str::from);
        let settings =
            ContainerSettings { resources, restart_policy, ..ContainerSettings::default() };
        Container { rest: settings.into(), ..Container::default() }
    }

    #[test]
    fn sidecars_add_to_containers_and_later_init_containers() {
        let check = |init: &[Container], expected: &str| {
            let overhead = [("cpu".into(), Quantity::parse("250m").unwrap())].into_iter().collect();
            let spec = PodSpec {
                containers: [container("1", None), container("500m", None)].into(),
                init_containers: init.to_vec().into(),
                rest: PodSettings { overhead, ..PodSettings::default() }.into(),
                ..PodSpec::default()
            };
            for amounts in [pod_requests(&spec), pod_limits(&spec)] {
                assert_eq!(amounts.get("cpu").map(|q| q.to_string()).as_deref(), Some(expected));
            }
        };
        check(&[], "1750m");
        check(&[container("1", None)], "1750m");
        check(&[container("4", None)], "4250m");
        check(&[container("1", Some("Always"))], "2750m");
        check(&[container("1", Some("Always")), container("2", None)], "3250m");
        check(&[container("2", None), container("1", Some("Always"))], "2750m");
    }

    #[test]
    fn overhead_is_not_added_to_missing_limits() {
        let overhead = [("memory".into(), Quantity::parse("1Mi").unwrap())].into_iter().collect();
        let settings = PodSettings { overhead, ..PodSettings::default() };
        let spec = PodSpec { rest: settings.into(), ..PodSpec::default() };
        assert!(pod_limits(&spec).is_empty());
        assert_eq!(pod_requests(&spec).iter().count(), 1);
    }
}
