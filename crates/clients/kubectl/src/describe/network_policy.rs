//! `kubectl describe` for NetworkPolicies. Models kubectl/pkg/describe describeNetworkPolicy.

use super::prefix_writer::{PrefixWriter, joined, scalar};
use super::template;
use crate::step::{Ctx, Flow};
use orrery_api::{Codec, Object, Timestamp, Value};

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    writer.heading(&value);
    let created = Timestamp::load(value.at_path(&["metadata", "creationTimestamp"])).to_string();
    let created = created.replace('T', " ").replace('Z', " +0000 UTC");
    writer.field(0, "Created on", created);
    writer.labels_and_annotations(&value);
    writer.line(0, "Spec:");
    match template::selector(spec.at("podSelector")).as_str() {
        "<none>" => writer.line(
            1,
            "PodSelector:     <none> (Allowing the specific traffic to all pods in this namespace)",
        ),
        selector => writer.line(1, format!("PodSelector:     {selector}")),
    }
    let has = |kind: &str| spec.at("policyTypes").items().iter().any(|t| t.text() == kind);
    if has("Ingress") {
        writer.line(1, "Allowing ingress traffic:");
        rules(spec.at("ingress").items(), "ingress", "from", writer);
    } else {
        writer.line(1, "Not affecting ingress traffic");
    }
    if has("Egress") {
        writer.line(1, "Allowing egress traffic:");
        rules(spec.at("egress").items(), "egress", "to", writer);
    } else {
        writer.line(1, "Not affecting egress traffic");
    }
    writer.line(1, format!("Policy Types: {}", joined(spec.at("policyTypes"), ", ")));
    Ok(())
}

/// Writes ingress or egress rules. Models printNetworkPolicySpecIngressFrom and
/// printNetworkPolicySpecEgressTo.
fn rules(rules: &[Value], direction: &str, field: &str, writer: &mut PrefixWriter) {
    if rules.is_empty() {
        let text = format!("<none> (Selected pods are isolated for {direction} connectivity)");
        return writer.line(2, text);
    }
    let title = if field == "from" { "From" } else { "To" };
    for (at, rule) in rules.iter().enumerate() {
        ports(rule.at("ports").items(), writer);
        let peers = rule.at(field).items();
        if peers.is_empty() {
            writer.line(
                2,
                format!(
                    "{title}: <any> (traffic not restricted by {})",
                    match field {
                        "from" => "source",
                        _ => "destination",
                    }
                ),
            );
        }
        for peer in peers {
            writer.line(2, format!("{title}:"));
            describe_peer(peer, writer);
        }
        if at + 1 < rules.len() {
            writer.line(2, "----------");
        }
    }
}

fn ports(ports: &[Value], writer: &mut PrefixWriter) {
    if ports.is_empty() {
        writer.line(2, "To Port: <any> (traffic allowed to all ports)");
    }
    for port in ports {
        let protocol = match port.at("protocol").text() {
            "" => "TCP",
            protocol => protocol,
        };
        let number = match port.at("port") {
            Value::Null => "<any>".to_owned(),
            number => scalar(number),
        };
        writer.line(
            2,
            match port.at("endPort").as_int() {
                Some(end) => format!("To Port Range: {number}-{end}/{protocol}"),
                None => format!("To Port: {number}/{protocol}"),
            },
        );
    }
}

fn describe_peer(peer: &Value, writer: &mut PrefixWriter) {
    let block = peer.at("ipBlock");
    if !block.is_null() {
        writer.line(3, "IPBlock:");
        writer.line(4, format!("CIDR: {}", block.at("cidr").text()));
        return writer.line(4, format!("Except: {}", joined(block.at("except"), ", ")));
    }
    let parts = [("NamespaceSelector", "namespaceSelector"), ("PodSelector", "podSelector")];
    for (title, field) in parts.into_iter().filter(|(_, field)| !peer.at(field).is_null()) {
        writer.line(3, format!("{title}: {}", template::selector(peer.at(field))));
    }
}
