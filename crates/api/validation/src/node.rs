//! Validation of Nodes. Models pkg/apis/core/validation/validation.go ValidateNode.

use super::errors::Json;
use super::{Errors, Field, Rules, go, ip, meta, pod, quantity};
use orrery_api::formats as text;
use orrery_sim::VecSet;

pub(super) const RULES: Rules = Rules { create, update, status: update };

fn create(node: &Field, errors: &mut Errors) {
    let metadata = node.at("metadata");
    meta::create(&metadata, false, text::name_is_subdomain, errors);
    let spec = node.at("spec");
    taints(&metadata.called("taints", spec.value.at("taints")), errors);
    resources(&node.at("status"), errors);
    pod_cidrs(&spec.at("podCIDRs"), errors);
}

/// Models ValidateNodeUpdate, which also validates the status.
fn update(node: &Field, old: &Field, errors: &mut Errors) {
    let metadata = node.at("metadata");
    meta::update(&metadata, &old.at("metadata"), errors);
    let spec = node.at("spec");
    let status = node.at("status");
    resources(&status, errors);
    let addresses = status.at("addresses");
    let mut seen = VecSet::new();
    for (index, address) in addresses.value.items().iter().enumerate() {
        if !seen.insert((address.at("type").text(), address.at("address").text())) {
            let bad_value = Json(go::compact(&go::NODE_ADDRESS, address));
            errors.duplicate(&addresses.index(index), bad_value, "");
        }
    }
    let old_spec = old.value.at("spec");
    let cidrs = spec.at("podCIDRs");
    let old_cidrs = old_spec.at("podCIDRs").items();
    if !old_cidrs.is_empty() && cidrs.value.items() != old_cidrs {
        let detail = "node updates may not change podCIDR except from \"\" to valid";
        errors.forbidden(&cidrs, detail);
    }
    let provider = spec.at("providerID");
    let old_provider = old_spec.at("providerID");
    if !old_provider.is_empty() && provider.value != old_provider {
        let detail = "node updates may not change providerID except from \"\" to valid";
        errors.forbidden(&provider, detail);
    }
    taints(&metadata.called("taints", spec.value.at("taints")), errors);
    if spec.at("externalID").text() != old_spec.at("externalID").text() {
        errors.forbidden(&spec.at("externalID"), "may not be updated");
    }
}

/// Models validateNodeTaints. As upstream, errors are reported under `metadata.taints`.
fn taints(taints: &Field, errors: &mut Errors) {
    let mut seen = VecSet::new();
    for (index, value) in taints.value.items().iter().enumerate() {
        let taint = taints.index(index);
        let key = taint.at("key");
        let taint_value = taint.at("value");
        let effect = taint.at("effect");
        errors.each(&key, text::qualified_name(key.text()));
        let messages = text::label_value(taint_value.text());
        if !messages.is_empty() {
            errors.invalid(&taint_value, taint_value.text(), messages.join(";"));
        }
        if effect.is_empty() {
            errors.required(&effect, "");
        } else {
            pod::taint_effect(&effect, errors);
        }
        if !seen.insert((value.at("key").text(), value.at("effect").text())) {
            let bad_value = Json(go::compact(&go::TAINT, value));
            errors.duplicate(&taint, bad_value, "taints must be unique by key and effect pair");
        }
    }
}

/// Models ValidateNodeResources. Error paths append the resource name with a dot, not in brackets.
fn resources(status: &Field, errors: &mut Errors) {
    for list in ["capacity", "allocatable"] {
        let amounts = status.at(list);
        for (name, _) in amounts.entries() {
            quantity::resource_quantity(&amounts.at(name), name, errors);
        }
    }
}

fn pod_cidrs(cidrs: &Field, errors: &mut Errors) {
    for cidr in cidrs.items() {
        ip::check_cidr(&cidr, cidr.text(), errors);
    }
    if cidrs.len() <= 1 {
        return;
    }
    let addresses = cidrs
        .value
        .items()
        .iter()
        .map(|cidr| cidr.text().split_once('/').map_or(cidr.text(), |(address, _)| address));
    if !ip::is_dual_stack(addresses) || cidrs.len() > 2 {
        let detail = "may specify no more than one CIDR for each IP family";
        errors.invalid(cidrs, cidrs, detail);
    }
    let mut seen = VecSet::new();
    for cidr in cidrs.items() {
        if !seen.insert(cidr.value.text()) {
            errors.duplicate(&cidr, cidr.text(), "");
        }
    }
}
