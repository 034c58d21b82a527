//! Service validation. Models pkg/apis/core/validation/validation.go ValidateService.

mod cluster_ips;
mod load_balancer;

use super::errors::Json;
use super::{Errors, Field, Rules, go, ip, meta, pod};
use orrery_api::Value;
use orrery_api::formats as text;
use orrery_sim::VecSet;

pub(super) const RULES: Rules = Rules { create, update, status: load_balancer::status };

const TYPES: [&str; 4] = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];

fn create(service: &Field, errors: &mut Errors) {
    let metadata = service.at("metadata");
    meta::create(&metadata, true, text::name_is_label, errors);
    topology_annotations(&metadata.at("annotations"), errors);
    let spec = service.at("spec");
    let headless = is_headless(spec.value);
    let kind = spec.at("type");
    let list = spec.at("ports");
    if list.is_empty() && !headless && kind.text() != "ExternalName" {
        errors.required(&list, "");
    }
    match kind.text() {
        kind @ ("LoadBalancer" | "NodePort") if headless => {
            let addresses = spec.at("clusterIPs");
            let detail = format!("may not be set to 'None' for {kind} services");
            errors.invalid(&addresses.index(0), "None", detail);
        }
        "ExternalName" => external_name(&spec, errors),
        _ => {}
    }
    ports(&list, errors);
    meta::labels(&spec.at("selector"), errors);
    affinity(&spec, errors);
    cluster_ips::check(&spec, errors);
    for address in spec.at("externalIPs").items() {
        match ip::parse(address.text()) {
            Some(_) => ip::check_not_special(&address, errors),
            None => ip::check(&address, errors),
        }
    }
    if kind.is_empty() {
        errors.required(&kind, "");
    } else if !TYPES.contains(&kind.text()) {
        errors.not_supported(&kind, kind.text(), &TYPES);
    }
    node_ports(&list, kind.text(), errors);
    load_balancer::source_ranges(&spec, &metadata.at("annotations"), errors);
    load_balancer::node_port_allocation(service, &spec, errors);
    load_balancer::class(&spec, errors);
    traffic(&spec, errors);
}

/// Models ValidateServiceUpdate.
fn update(service: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&service.at("metadata"), &old.at("metadata"), errors);
    let spec = service.at("spec");
    let old_spec = old.at("spec");
    cluster_ips::check_update(&spec, &old_spec, errors);
    load_balancer::check_update(&spec, &old_spec, errors);
    create(service, errors);
}

/// Returns whether `clusterIPs` is `["None"]`. Models isHeadlessService.
fn is_headless(spec: &Value) -> bool {
    matches!(spec.at("clusterIPs").items(), [one] if one.text() == "None")
}

fn topology_annotations(annotations: &Field, errors: &mut Errors) {
    let mode = annotations.key("service.kubernetes.io/topology-mode");
    let hints = "service.kubernetes.io/topology-aware-hints";
    let other = annotations.value.at(hints);
    if mode.is_set() && !other.is_null() && mode.value != other {
        let detail = format!("must match annotations[{hints}] when both are specified");
        errors.invalid(&mode, mode.text(), detail);
    }
}

fn external_name(spec: &Field, errors: &mut Errors) {
    for name in ["clusterIPs", "ipFamilies", "ipFamilyPolicy"] {
        let field = spec.at(name);
        if !field.is_empty() {
            errors.forbidden(&field, "may not be set for ExternalName services");
        }
    }
    let name = spec.at("externalName");
    let domain = name.text().strip_suffix('.').unwrap_or(name.text());
    if domain.is_empty() {
        errors.required(&name, "");
    } else {
        errors.each_of(&name, domain, text::dns1123_subdomain(domain));
    }
}

/// Models validateServicePort.
fn ports(ports: &Field, errors: &mut Errors) {
    let mut names = VecSet::new();
    for (index, value) in ports.value.items().iter().enumerate() {
        let port = ports.index(index);
        let field = port.at("name");
        let name = value.at("name").text();
        if name.is_empty() && ports.len() > 1 {
            errors.required(&field, "");
        } else if !name.is_empty() {
            errors.each(&field, text::dns1123_label(name));
            if !names.insert(name) {
                errors.duplicate(&field, name, "");
            }
        }
        let number = port.at("port");
        for message in text::port_number(number.int().unwrap_or(0)) {
            errors.invalid(&number, number.int().unwrap_or(0), message);
        }
        pod::protocol(&port.at("protocol"), errors);
        pod::port_number_or_name(&port.at("targetPort"), errors);
        let app_protocol = port.at("appProtocol");
        if app_protocol.is_set() {
            errors.each(&app_protocol, text::qualified_name(app_protocol.text()));
        }
    }
}

/// Forbids node ports on a ClusterIP Service, and rejects duplicate node ports and service ports.
fn node_ports(ports: &Field, kind: &str, errors: &mut Errors) {
    let node_port = |value: &Value| value.at("nodePort").as_int().filter(|number| *number != 0);
    let items = ports.value.items();
    for (index, value) in items.iter().enumerate() {
        if kind == "ClusterIP" && node_port(value).is_some() {
            let detail = "may not be used when `type` is 'ClusterIP'";
            errors.forbidden(&ports.index(index).at("nodePort"), detail);
        }
    }
    for (index, value) in duplicate_ports(items, "nodePort") {
        if let Some(number) = node_port(value) {
            errors.duplicate(&ports.index(index).at("nodePort"), number, "");
        }
    }
    for (index, value) in duplicate_ports(items, "port") {
        let mut key = Value::map::<&str, 0>([]);
        for part in ["protocol", "port"] {
            *key.entry(part) = value.at(part).clone();
        }
        let bad_value = Json(go::compact(&go::SERVICE_PORT, &key));
        errors.duplicate(&ports.index(index), bad_value, "");
    }
}

/// Returns the ports that repeat an earlier port's protocol and `field`, such as `nodePort`.
fn duplicate_ports<'a>(
    ports: &'a [Value],
    field: &'a str,
) -> impl Iterator<Item = (usize, &'a Value)> {
    let mut seen = VecSet::new();
    let mut is_new =
        move |port: &'a Value| seen.insert((port.at(field).as_int(), port.at("protocol").text()));
    ports.iter().enumerate().filter(move |(_, port)| !is_new(port))
}

/// Validates session affinity. Models validateClientIPAffinityConfig and the checks around it.
fn affinity(spec: &Field, errors: &mut Errors) {
    let affinity = spec.at("sessionAffinity");
    let config = spec.at("sessionAffinityConfig");
    match affinity.text() {
        "" => errors.required(&affinity, ""),
        "None" if config.is_set() => {
            errors.forbidden(&config, "must not be set when session affinity is None");
        }
        "None" => {}
        "ClientIP" => {
            let client = config.at("clientIP");
            let timeout = client.at("timeoutSeconds");
            for field in [&config, &client, &timeout] {
                if !field.is_set() {
                    return errors.required(field, "when session affinity type is ClientIP");
                }
            }
            const SECONDS_MAX: i64 = 86_400;
            let seconds = timeout.int().unwrap_or(0);
            if !(1..=SECONDS_MAX).contains(&seconds) {
                let detail = format!("must be greater than 0 and less than {SECONDS_MAX}");
                errors.invalid(&timeout, seconds, detail);
            }
        }
        other => errors.not_supported(&affinity, other, &["ClientIP", "None"]),
    }
}

/// Validates the traffic policies and traffic distribution. Models
/// validateServiceExternalTrafficPolicy, validateServiceInternalTrafficFieldsValue and
/// validateServiceTrafficDistribution.
fn traffic(spec: &Field, errors: &mut Errors) {
    load_balancer::external_traffic(spec, errors);
    let internal = spec.at("internalTrafficPolicy");
    let kind = spec.at("type").text();
    match internal.text() {
        "" if !internal.is_set() => {
            if TYPES.contains(&kind) && kind != "ExternalName" {
                errors.required(&internal, "");
            }
        }
        "Cluster" | "Local" => {}
        other => errors.not_supported(&internal, other, &["Cluster", "Local"]),
    }
    const DISTRIBUTIONS: [&str; 3] = ["PreferClose", "PreferSameZone", "PreferSameNode"];
    let distribution = spec.at("trafficDistribution");
    if distribution.is_set() && !DISTRIBUTIONS.contains(&distribution.text()) {
        errors.not_supported(&distribution, distribution.text(), &DISTRIBUTIONS);
    }
}
