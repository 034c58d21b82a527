//! Service defaults. Models pkg/apis/core/v1/defaults.go SetDefaults_Service.

use super::{Value, each, set_if_empty, set_if_unset, within};

/// Default timeout of `ClientIP` session affinity, in seconds.
const AFFINITY_SECONDS: i64 = 10_800;

pub(super) fn apply(service: &mut Value) {
    let spec = service.entry("spec");
    affinity(spec);
    set_if_empty(spec, "type", "ClusterIP");
    each(spec, "ports", port);
    if is_externally_accessible(spec) {
        set_if_empty(spec, "externalTrafficPolicy", "Cluster");
    }
    let kind = spec.at("type").text();
    let is_load_balancer = kind == "LoadBalancer";
    if is_load_balancer || kind == "NodePort" || kind == "ClusterIP" {
        set_if_unset(spec, "internalTrafficPolicy", "Cluster");
    }
    if is_load_balancer {
        set_if_unset(spec, "allocateLoadBalancerNodePorts", true);
        within(service, "status", |status| within(status, "loadBalancer", ingress));
    }
}

/// Returns whether the Service accepts traffic from outside the cluster. Models
/// pkg/api/service/util.go ExternallyAccessible.
pub(crate) fn is_externally_accessible(spec: &Value) -> bool {
    match spec.at("type").text() {
        "LoadBalancer" | "NodePort" => true,
        "ClusterIP" => !spec.at("externalIPs").items().is_empty(),
        _ => false,
    }
}

fn affinity(spec: &mut Value) {
    set_if_empty(spec, "sessionAffinity", "None");
    const TIMEOUT: [&str; 3] = ["sessionAffinityConfig", "clientIP", "timeoutSeconds"];
    match spec.at("sessionAffinity").text() {
        "None" if !spec.at(TIMEOUT[0]).is_null() => _ = spec.make_map().remove(TIMEOUT[0]),
        "ClientIP" if spec.at_path(&TIMEOUT).is_null() => {
            *spec.entry_path(&TIMEOUT) = AFFINITY_SECONDS.into();
        }
        _ => {}
    }
}

fn port(port: &mut Value) {
    set_if_empty(port, "protocol", "TCP");
    let service_port = port.at("port").clone();
    set_if_empty(
        port,
        "targetPort",
        if service_port.is_null() { Value::Int(0) } else { service_port },
    );
}

fn ingress(status: &mut Value) {
    each(status, "ingress", |ingress| {
        if !ingress.at("ip").is_empty() {
            set_if_unset(ingress, "ipMode", "VIP");
        }
    });
}
