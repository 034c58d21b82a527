//! `kubectl describe` for Services. Models kubectl/pkg/describe describeService.

use super::prefix_writer::{PrefixWriter, format_labels, is_true, joined, or_none, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;
use orrery_api::{Object, Resource, Str, StrMap, Value};

/// Maximum number of endpoints listed per port.
const MAX_ENDPOINTS_SHOWN: usize = 3;

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.field(0, "Selector", format_labels(spec.at("selector")));
    writer.field(0, "Type", spec.at("type").text());
    writer.field_if_set(0, "IP Family Policy", spec.at("ipFamilyPolicy").text());
    writer.field(0, "IP Families", or_none(&joined(spec.at("ipFamilies"), ",")));
    writer.field(0, "IP", spec.at("clusterIP").text());
    writer.field(0, "IPs", or_none(&joined(spec.at("clusterIPs"), ",")));
    writer.field_if_set(0, "External IPs", &joined(spec.at("externalIPs"), ","));
    writer.field_if_set(0, "Desired LoadBalancer IP", spec.at("loadBalancerIP").text());
    writer.field_if_set(0, "External Name", spec.at("externalName").text());
    let ingress = value.at_path(&["status", "loadBalancer", "ingress"]).items();
    writer.field_if_set(0, "LoadBalancer Ingress", &format_load_balancer_ingress(ingress));
    let slices = slices(ctx, object)?;
    for port in spec.at("ports").items() {
        describe_port(port, slices.as_deref(), writer);
    }
    writer.field(0, "Session Affinity", spec.at("sessionAffinity").text());
    writer.field_if_set(0, "External Traffic Policy", spec.at("externalTrafficPolicy").text());
    writer.field_if_set(0, "Internal Traffic Policy", spec.at("internalTrafficPolicy").text());
    if let Some(port) = spec.at("healthCheckNodePort").as_int().filter(|&port| port != 0) {
        writer.field(0, "HealthCheck NodePort", port);
    }
    let ranges = joined(spec.at("loadBalancerSourceRanges"), ",");
    writer.field_if_set(0, "LoadBalancer Source Ranges", &ranges);
    writer.field_if_set(0, "Traffic Distribution", spec.at("trafficDistribution").text());
    Ok(())
}

fn format_load_balancer_ingress(ingress: &[Value]) -> String {
    let format_entry = |ingress: &Value| match ingress.at("ip").text() {
        "" => ingress.at("hostname").text().to_owned(),
        ip => match ingress.at("ipMode").text() {
            "" => ip.to_owned(),
            mode => format!("{ip} ({mode})"),
        },
    };
    ingress.iter().map(format_entry).collect::<Vec<_>>().join(", ")
}

fn describe_port(port: &Value, slices: Option<&[Value]>, writer: &mut PrefixWriter) {
    let name = port.at("name").text();
    let port_name = if name.is_empty() { "<unset>" } else { name };
    let protocol = port.at("protocol");
    let number = scalar(port.at("port"));
    let protocol = protocol.text();
    writer.line(0, format!("Port:\t{port_name}\t{number}/{protocol}"));
    let target = scalar(port.at("targetPort"));
    writer.field(0, "TargetPort", format!("{target}/{protocol}"));
    writer.field_if_set(0, "AppProtocol", port.at("appProtocol").text());
    if let Some(node_port) = port.at("nodePort").as_int().filter(|&port| port != 0) {
        writer.line(0, format!("NodePort:\t{port_name}\t{node_port}/{protocol}"));
    }
    if let Some(slices) = slices {
        writer.field(0, "Endpoints", format_endpoints(slices, name));
    }
}

fn slices(ctx: &mut Ctx<'_>, service: &Object) -> Flow<Option<Vec<Value>>> {
    let label: StrMap = [(Str::new_static("kubernetes.io/service-name"), service.name().into())]
        .into_iter()
        .collect();
    let selection = Selection {
        namespace: service.namespace().into(),
        labels: Selector::from_map(&label),
        ..Selection::all(Resource::ENDPOINTSLICES)
    };
    let listed = ctx.list(selection)?.ok();
    Ok(listed.map(|(slices, _)| slices.iter().map(Object::to_value).collect()))
}

/// Fetches a Service's EndpointSlices and formats the endpoints of the named port.
pub(super) fn endpoints_of_port(ctx: &mut Ctx<'_>, service: &Object, port: &str) -> Flow<String> {
    Ok(format_endpoints(&slices(ctx, service)?.unwrap_or_default(), port))
}

/// Formats the ready endpoints of the named port. Models formatEndpointSlices.
fn format_endpoints(slices: &[Value], name: &str) -> String {
    if slices.is_empty() {
        return "<none>".to_owned();
    }
    let mut all = Vec::new();
    for slice in slices {
        let is_ready = |endpoint: &&Value| match endpoint.at_path(&["conditions", "ready"]) {
            Value::Null => true,
            ready => is_true(ready),
        };
        let ready = slice.at("endpoints").items().iter().filter(is_ready);
        let first = |endpoint: &Value| {
            endpoint.at("addresses").items().first().map(|a| a.text().to_owned())
        };
        let addresses: Vec<String> = ready.filter_map(first).collect();
        let ports = slice.at("ports").items();
        if ports.is_empty() {
            all.extend(addresses.iter().cloned());
        }
        for port in ports.iter().filter(|port| port.at("name").text() == name) {
            let number = scalar(port.at("port"));
            all.extend(addresses.iter().map(|address| format!("{address}:{number}")));
        }
    }
    let shown = all[..all.len().min(MAX_ENDPOINTS_SHOWN)].join(",");
    match all.len().checked_sub(MAX_ENDPOINTS_SHOWN) {
        Some(more) if more > 0 => format!("{shown} + {more} more..."),
        _ => shown,
    }
}
