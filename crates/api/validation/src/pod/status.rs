//! Validation of pod status updates. Models pkg/apis/core/validation/validation.go
//! ValidatePodStatusUpdate.

use super::super::errors::Json;
use super::super::{go, ip, meta};
use super::{Errors, Field, update};
use orrery_api::formats as text;
use orrery_api::restarts::{could_restart_all, restarts_after};
use orrery_api::types::PodSpec;
use orrery_api::{Codec, Value};
use orrery_sim::VecSet;

pub(super) fn update(pod: &Field, old: &Field, errors: &mut Errors) {
    let metadata = pod.at("metadata");
    let old_metadata = old.at("metadata");
    meta::update(&metadata, &old_metadata, errors);
    update::annotations(&metadata.at("annotations"), &old_metadata.at("annotations"), errors);
    let status = pod.at("status");
    let old_status = old.at("status");
    conditions(&metadata, status.value.at("conditions"), errors);
    if pod.value.at_path(&["spec", "nodeName"]).text()
        != old.value.at_path(&["spec", "nodeName"]).text()
    {
        errors.forbidden(&status.at("nodeName"), "may not be changed directly");
    }
    let nominated = status.at("nominatedNodeName");
    if !nominated.is_empty() && nominated.text() != old_status.at("nominatedNodeName").text() {
        errors.each(&nominated, text::dns1123_subdomain(nominated.text()));
    }
    let class = status.at("qosClass");
    if class.text() != old_status.at("qosClass").text() {
        errors.invalid(&class, class.text(), meta::IMMUTABLE);
    }
    let spec = PodSpec::load(old.value.at("spec"));
    for list in ["containerStatuses", "initContainerStatuses", "ephemeralContainerStatuses"] {
        container_state_transitions(&status.at(list), old_status.value.at(list), &spec, errors);
    }
    let ips = status.at("podIPs");
    addresses(&ips, errors);
    let host_ips = status.at("hostIPs");
    let host_ip = status.at("hostIP").text();
    if !host_ips.is_empty() && host_ips.index(0).at("ip").text() != host_ip {
        let first = host_ips.index(0);
        let field = first.at("ip");
        errors.invalid(&field, field.text(), "must be equal to `hostIP`");
    }
    addresses(&host_ips, errors);
}

/// Validates custom condition types, under upstream's field path. Models validatePodConditions.
fn conditions(metadata: &Field, conditions: &Value, errors: &mut Errors) {
    let field = metadata.called("conditions", conditions);
    for (index, condition) in conditions.items().iter().enumerate() {
        let kind = condition.at("type").text();
        if matches!(kind, "PodScheduled" | "Ready" | "Initialized") {
            continue;
        }
        let item = field.index(index);
        errors.each_of(&item.at("Type"), kind, text::qualified_name(kind));
    }
}

/// Forbids a container to leave the terminated state unless its restart policy allows it. Models
/// ValidateContainerStateTransition and ValidateInitContainerStateTransition.
fn container_state_transitions(new: &Field, old: &Value, spec: &PodSpec, errors: &mut Errors) {
    let path = new.to_string();
    let ephemeral = path.contains("ephemeral");
    if !ephemeral && (old.items().is_empty() || could_restart_all(spec)) {
        return;
    }
    let containers = if path.contains("init") { &spec.init_containers } else { &spec.containers };
    let restarts = |name: &str, code: i32| {
        let container = containers.iter().find(|container| container.name == name);
        !ephemeral && container.is_some_and(|container| restarts_after(spec, container, code))
    };
    for (index, before) in old.items().iter().enumerate() {
        let terminated = before.at_path(&["state", "terminated"]);
        let name = before.at("name").text();
        let code = terminated.at("exitCode").as_int().unwrap_or(0) as i32;
        if terminated.is_null() || restarts(name, code) {
            continue;
        }
        let runs_again = |status: &&Value| {
            status.at("name").text() == name && status.at_path(&["state", "terminated"]).is_null()
        };
        for _ in new.value.items().iter().filter(runs_again) {
            let item = new.index(index);
            let detail = "may not be transitioned to non-terminated state";
            errors.forbidden(&item.at("state"), detail);
        }
    }
}

/// Validates pod or host IPs: at most one per IP family. Models validatePodIPs and validateHostIPs.
fn addresses(list: &Field, errors: &mut Errors) {
    let ips = list.value.items().iter().map(|address| address.at("ip").text());
    for (index, address) in list.value.items().iter().enumerate() {
        let item = list.index(index);
        if ip::parse(address.at("ip").text()).is_none() {
            let detail = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
            errors.invalid(&item, address.at("ip").text(), detail);
        }
    }
    if list.len() <= 1 {
        return;
    }
    if !ip::is_dual_stack(ips.clone()) || list.len() > 2 {
        let bad_value = Json(go::list(&go::IP, list.value));
        errors.invalid(list, bad_value, "may specify no more than one IP for each IP family");
    }
    let mut seen = VecSet::new();
    for (index, text) in ips.enumerate() {
        if !seen.insert(text) {
            let bad_value = Json(go::compact(&go::IP, &list.value.items()[index]));
            errors.duplicate(&list.index(index), bad_value, "");
        }
    }
}
