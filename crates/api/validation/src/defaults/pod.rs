//! Pod defaults that apply to pods but not to pod templates. Models pkg/apis/core/v1/defaults.go
//! SetDefaults_Pod.

use super::{Value, each, pod_spec, set_if_empty, set_if_unset, sync_singular_with_list, within};
use orrery_api::resources::aggregate_container_requests;
use orrery_api::{Fields, Quantity};

pub(super) fn apply(pod: &mut Value) {
    within(pod, "status", |status| sync_singular_with_list(status, "podIP", "podIPs", Some("ip")));
    let spec = pod.entry("spec");
    pod_spec::apply(spec);
    for containers in ["containers", "initContainers"] {
        each_matching(spec, containers, lacks_requests, requests_from_limits);
    }
    if !spec.at("resources").is_null() {
        pod_level_resources(spec);
    }
    set_if_unset(spec, "enableServiceLinks", true);
    if spec.at("hostNetwork").as_bool() == Some(true) {
        for containers in ["containers", "initContainers"] {
            each(spec, containers, |container| each(container, "ports", host_port));
        }
    }
}

/// Applies `change` like [`each`], but only to items that match `predicate`. Most pods come from
/// fully defaulted templates, so checking first avoids copying shared values.
fn each_matching(
    value: &mut Value,
    key: &str,
    predicate: impl Fn(&Value) -> bool,
    change: impl Fn(&mut Value),
) {
    if value.at(key).items().iter().any(&predicate) {
        each(value, key, |item| {
            if predicate(item) {
                change(item)
            }
        });
    }
}

fn lacks_requests(container: &Value) -> bool {
    let resources = container.at("resources");
    let limits = resources.at("limits").as_map();
    limits.is_some_and(|limits| {
        limits.iter().any(|(name, _)| resources.at("requests").at(name).is_null())
    })
}

fn requests_from_limits(container: &mut Value) {
    let resources = container.entry("resources");
    let limits = resources.at("limits").clone();
    for (name, limit) in limits.as_map().into_iter().flat_map(Fields::iter) {
        if resources.at("requests").at(name).is_null() {
            *resources.entry("requests").entry(name) = limit.clone();
        }
    }
}

/// Defaults pod-level requests to the sum of the container requests, or else to the pod-level
/// limits. Models defaultPodRequests.
fn pod_level_resources(spec: &mut Value) {
    let limits = spec.at_path(&["resources", "limits"]).clone();
    if limits.is_empty() {
        return;
    }
    let sums = aggregate_container_requests(spec);
    let requests = spec.entry_path(&["resources", "requests"]);
    for (name, quantity) in sums.iter() {
        if matches!(name.as_str(), "cpu" | "memory") && requests.at(name).is_null() {
            *requests.entry(name) = Quantity::to_string(&quantity).into();
        }
    }
    for (name, limit) in limits.as_map().into_iter().flat_map(Fields::iter) {
        let supported = matches!(name.as_str(), "cpu" | "memory") || name.starts_with("hugepages-");
        if supported && requests.at(name).is_null() {
            *requests.entry(name) = limit.clone();
        }
    }
}

/// Defaults `hostPort` to `containerPort`, for pods on the host network.
fn host_port(port: &mut Value) {
    let container_port = port.at("containerPort").clone();
    if !container_port.is_null() {
        set_if_empty(port, "hostPort", container_port);
    }
}
