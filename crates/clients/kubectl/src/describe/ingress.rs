//! `kubectl describe` for Ingresses and IngressClasses.
//!
//! Models kubectl/pkg/describe describeIngressV1.

use super::prefix_writer::{PrefixWriter, joined, or_none, scalar};
use super::service::endpoints_of_port;
use crate::step::{Ctx, Flow};
use orrery_api::{Key, Object, Resource, Value};

pub(super) fn describe_ingress_class(
    _: &mut Ctx<'_>,
    object: &Object,
    writer: &mut PrefixWriter,
) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.labels_and_annotations(&value);
    writer.field(0, "Controller", value.at_path(&["spec", "controller"]).text());
    let parameters = value.at_path(&["spec", "parameters"]);
    if !parameters.is_null() {
        writer.line(0, "Parameters:");
        if let Some(group) = parameters.at("apiGroup").as_str() {
            writer.field(1, "APIGroup", group);
        }
        writer.field(1, "Kind", parameters.at("kind").text());
        writer.field(1, "Name", parameters.at("name").text());
    }
    Ok(())
}

pub(super) fn describe(ctx: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let namespace = object.namespace();
    writer.field(0, "Name", object.name());
    writer.pairs("Labels", value.at_path(&["metadata", "labels"]));
    writer.field(0, "Namespace", namespace);
    let address = |ingress: &Value| match ingress.at("ip").text() {
        "" => ingress.at("hostname").text().to_owned(),
        ip => ip.to_owned(),
    };
    let addresses = value.at_path(&["status", "loadBalancer", "ingress"]).items().iter();
    writer.field(0, "Address", addresses.map(address).collect::<Vec<_>>().join(","));
    writer.field(0, "Ingress Class", or_none(spec.at("ingressClassName").text()));
    let default = match spec.at("defaultBackend") {
        Value::Null => None,
        default_backend => Some(backend(ctx, namespace, default_backend)?),
    };
    writer.field(0, "Default backend", default.as_deref().unwrap_or("<default>"));
    let tls = spec.at("tls").items();
    if !tls.is_empty() {
        writer.line(0, "TLS:");
    }
    for tls in tls {
        let hosts = joined(tls.at("hosts"), ",");
        writer.line(
            1,
            match tls.at("secretName").text() {
                "" => format!("SNI routes {hosts}"),
                secret => format!("{secret} terminates {hosts}"),
            },
        );
    }
    writer.line(0, "Rules:\n  Host\tPath\tBackends");
    writer.line(1, "----\t----\t--------");
    let rules = spec.at("rules").items();
    for rule in rules {
        let host = rule.at("host").text();
        writer.line(1, format!("{}\t", if host.is_empty() { "*" } else { host }));
        for path in rule.at_path(&["http", "paths"]).items() {
            let backend = backend(ctx, namespace, path.at("backend"))?;
            writer.line(2, format!("\t{} \t{backend}", path.at("path").text()));
        }
    }
    if rules.is_empty() {
        let default = default.as_deref().unwrap_or("<default>");
        writer.line(1, format!("*\t*\t{default}"));
    }
    writer.annotations("Annotations", value.at_path(&["metadata", "annotations"]));
    Ok(())
}

/// Formats a backend as `service:port (endpoints)`. Models describeBackendV1.
fn backend(ctx: &mut Ctx<'_>, namespace: &str, backend: &Value) -> Flow<String> {
    let service = backend.at("service");
    if service.is_null() {
        let resource = backend.at("resource");
        let [group, kind, name] = ["apiGroup", "kind", "name"].map(|f| resource.at(f).text());
        return Ok(format!("APIGroup: {group}, Kind: {kind}, Name: {name}"));
    }
    let name = service.at("name").text();
    let backend_port = service.at("port");
    let port = match backend_port.at("name").text() {
        "" => scalar(backend_port.at("number")),
        name => name.to_owned(),
    };
    let object = match ctx.get(Resource::SERVICES, &Key::new(namespace, name))? {
        Ok(object) => object,
        Err(error) => return Ok(format!("{name}:{port} (<error: {}>)", error.message().as_str())),
    };
    let ports = object.to_value();
    let is_backend_port = |port: &&Value| {
        port.at("port") == backend_port.at("number")
            || !backend_port.at("name").is_null() && port.at("name") == backend_port.at("name")
    };
    let found = ports.at_path(&["spec", "ports"]).items().iter().find(is_backend_port);
    let port_name = found.map_or("", |port| port.at("name").text());
    let endpoints = endpoints_of_port(ctx, &object, port_name)?;
    Ok(format!("{name}:{port} ({endpoints})"))
}
