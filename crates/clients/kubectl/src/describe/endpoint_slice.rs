//! `kubectl describe` for EndpointSlices. Models kubectl/pkg/describe describeEndpointSliceV1.

use super::prefix_writer::{PrefixWriter, is_true, joined, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Value};

const UNSET: &str = "<unset>";

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    writer.labels_and_annotations(&value);
    writer.field(0, "AddressType", value.at("addressType").text());
    let ports = value.at("ports").items();
    if ports.is_empty() {
        writer.line(0, "Ports: <unset>");
    } else {
        writer.line(0, "Ports:\n  Name\tPort\tProtocol");
        writer.line(1, "----\t----\t--------");
    }
    for port in ports {
        let name = port.at("name").text();
        let number = scalar(port.at("port"));
        let protocol = port.at("protocol").text();
        writer.line(1, format!("{}\t{}\t{protocol}", or_unset(name), or_unset(&number)));
    }
    let endpoints = value.at("endpoints").items();
    if endpoints.is_empty() {
        writer.line(0, "Endpoints: <none>");
        return Ok(());
    }
    writer.line(0, "Endpoints:");
    for endpoint in endpoints {
        describe_endpoint(endpoint, writer);
    }
    Ok(())
}

fn describe_endpoint(endpoint: &Value, writer: &mut PrefixWriter) {
    writer.line(1, format!("- Addresses:\t{}", joined(endpoint.at("addresses"), ",")));
    writer.line(2, "Conditions:");
    let ready = endpoint.at_path(&["conditions", "ready"]);
    let ready = if ready.is_null() { UNSET.to_owned() } else { is_true(ready).to_string() };
    writer.field(3, "Ready", ready);
    writer.field(2, "Hostname", or_unset(endpoint.at("hostname").text()));
    let target = endpoint.at("targetRef");
    if !target.is_null() {
        let kind = target.at("kind").text();
        let name = target.at("name").text();
        writer.field(2, "TargetRef", format!("{kind}/{name}"));
    }
    writer.field(2, "NodeName", or_unset(endpoint.at("nodeName").text()));
    writer.field(2, "Zone", or_unset(endpoint.at("zone").text()));
    let topology = endpoint.at("deprecatedTopology").as_map();
    if let Some(topology) = topology.filter(|map| !map.is_empty()) {
        writer.line(2, "Topology:");
        for (key, value) in topology.iter() {
            writer.field(3, key, value.text());
        }
    }
}

fn or_unset(text: &str) -> &str {
    if text.is_empty() { UNSET } else { text }
}
