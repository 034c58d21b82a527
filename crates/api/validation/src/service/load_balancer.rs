//! Validation of a Service's load balancer and external traffic fields. Models
//! pkg/apis/core/validation/validation.go validateLoadBalancerClassField,
//! validateServiceExternalTrafficPolicy and ValidateLoadBalancerStatus.

use super::super::{Errors, Field, ip, meta};
use crate::defaults::{is_externally_accessible, needs_health_check};
use orrery_api::formats as text;

const LOAD_BALANCER_ONLY: &str = "may only be used when `type` is 'LoadBalancer'";

fn is_load_balancer(spec: &Field) -> bool {
    spec.at("type").text() == "LoadBalancer"
}

/// Validates `loadBalancerSourceRanges`, or else its annotation, under upstream's field path.
pub(super) fn source_ranges(spec: &Field, annotations: &Field, errors: &mut Errors) {
    let ranges = spec.called("LoadBalancerSourceRanges", spec.value.at("loadBalancerSourceRanges"));
    let annotation = annotations.key("service.beta.kubernetes.io/load-balancer-source-ranges");
    if !ranges.is_empty() {
        if !is_load_balancer(spec) {
            errors.forbidden(&ranges, LOAD_BALANCER_ONLY);
        }
        for range in ranges.items() {
            ip::check_cidr(&range, range.text().trim(), errors);
        }
    } else if annotation.is_set() {
        if !is_load_balancer(spec) {
            errors.forbidden(&annotation, LOAD_BALANCER_ONLY);
        }
        for range in annotation.text().split(',').filter(|_| !annotation.text().trim().is_empty()) {
            ip::check_cidr(&annotation, range.trim(), errors);
        }
    }
}

/// Validates `allocateLoadBalancerNodePorts`, under upstream's field path.
pub(super) fn node_port_allocation(service: &Field, spec: &Field, errors: &mut Errors) {
    let allocate = spec.at("allocateLoadBalancerNodePorts");
    if allocate.is_set() && !is_load_balancer(spec) {
        errors.forbidden(&allocate, LOAD_BALANCER_ONLY);
    }
    if !allocate.is_set() && is_load_balancer(spec) {
        errors.required(&service.called("allocateLoadBalancerNodePorts", allocate.value), "");
    }
}

/// Validates `loadBalancerClass`.
pub(super) fn class(spec: &Field, errors: &mut Errors) {
    let class = spec.at("loadBalancerClass");
    if !class.is_set() {
        return;
    }
    if is_load_balancer(spec) {
        errors.each(&class, text::qualified_name(class.text()));
    } else {
        errors.forbidden(&class, LOAD_BALANCER_ONLY);
    }
}

/// Forbids changes to `loadBalancerClass` and `healthCheckNodePort` while they are in use.
pub(super) fn check_update(spec: &Field, old: &Field, errors: &mut Errors) {
    let new_class = spec.at("loadBalancerClass");
    let old_class = old.at("loadBalancerClass");
    if is_load_balancer(spec) && is_load_balancer(old) && new_class.value != old_class.value {
        errors.invalid(&new_class, &new_class, "may not change once set");
    }
    class(spec, errors);
    let port = spec.at("healthCheckNodePort");
    let old_port = old.at("healthCheckNodePort");
    let has_health_check = needs_health_check(spec.value) && needs_health_check(old.value);
    if has_health_check && port.int().unwrap_or(0) != old_port.int().unwrap_or(0) {
        errors.forbidden(&port, meta::IMMUTABLE);
    }
}

/// Validates `externalTrafficPolicy` and `healthCheckNodePort`.
pub(super) fn external_traffic(spec: &Field, errors: &mut Errors) {
    let policy = spec.at("externalTrafficPolicy");
    if !is_externally_accessible(spec.value) {
        if !policy.is_empty() {
            let detail = "may only be set for externally-accessible services";
            errors.invalid(&policy, policy.text(), detail);
        }
    } else if policy.is_empty() {
        errors.required(&policy, "");
    } else if !matches!(policy.text(), "Cluster" | "Local") {
        errors.not_supported(&policy, policy.text(), &["Cluster", "Local"]);
    }
    let port = spec.at("healthCheckNodePort");
    let number = port.int().unwrap_or(0);
    match (needs_health_check(spec.value), number) {
        (false, 0) => {}
        (false, _) => {
            let detail = "may only be set when `type` is 'LoadBalancer' and \
                          `externalTrafficPolicy` is 'Local'";
            errors.invalid(&port, number, detail);
        }
        (true, 0) => errors.required(&port, ""),
        (true, _) => {
            for message in text::port_number(number) {
                errors.invalid(&port, number, message);
            }
        }
    }
}

/// Validates the load balancer status. Models ValidateServiceStatusUpdate.
pub(super) fn status(service: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&service.at("metadata"), &old.at("metadata"), errors);
    let status = service.at("status");
    let balancer = status.at("loadBalancer");
    let list = balancer.at("ingress");
    if !list.is_empty() && !is_load_balancer(&service.at("spec")) {
        let detail = "may only be used when `spec.type` is 'LoadBalancer'";
        return errors.forbidden(&list, detail);
    }
    for ingress in list.items() {
        self::ingress(&ingress, errors);
    }
}

fn ingress(ingress: &Field, errors: &mut Errors) {
    let address = ingress.at("ip");
    let mode = ingress.at("ipMode");
    if !address.is_empty() {
        ip::check(&address, errors);
    }
    match (mode.is_set(), address.is_empty()) {
        (false, false) => errors.required(&mode, "must be specified when `ip` is set"),
        (false, true) => {}
        (true, true) => errors.forbidden(&mode, "may not be specified when `ip` is not set"),
        (true, false) if !matches!(mode.text(), "Proxy" | "VIP") => {
            errors.not_supported(&mode, mode.text(), &["Proxy", "VIP"]);
        }
        (true, false) => {}
    }
    let hostname = ingress.at("hostname");
    if !hostname.is_empty() {
        errors.each(&hostname, text::dns1123_subdomain(hostname.text()));
        if ip::parse(hostname.text()).is_some() {
            let detail = "must be a DNS name, not an IP address";
            errors.invalid(&hostname, hostname.text(), detail);
        }
    }
}
