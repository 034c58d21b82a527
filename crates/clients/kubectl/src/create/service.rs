//! `kubectl create service clusterip|nodeport|loadbalancer|externalname NAME`.
//!
//! Models kubectl/pkg/cmd/create/create_service.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind, FlagTables};
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Fields, Resource, Value, quote};

pub const CLUSTER_IP: Subcommand = Subcommand {
    path: "create service clusterip",
    usage: "NAME [--tcp=<port>:<targetPort>] [--dry-run=server|client|none]",
    about: "Create a ClusterIP service",
    flags: &[COMMON[0], COMMON[1], COMMON[2], COMMON[3], &[SAVE_CONFIG_FLAG, TCP, CLUSTER_IP_FLAG]],
    required: &[],
    start: |invocation, env| start(invocation, env, "ClusterIP"),
};

pub const NODE_PORT: Subcommand = Subcommand {
    path: "create service nodeport",
    usage: "NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    about: "Create a NodePort service",
    flags: &[COMMON[0], COMMON[1], COMMON[2], COMMON[3], &[SAVE_CONFIG_FLAG, TCP, NODE_PORT_FLAG]],
    start: |invocation, env| start(invocation, env, "NodePort"),
    ..CLUSTER_IP
};

pub const LOAD_BALANCER: Subcommand = Subcommand {
    path: "create service loadbalancer",
    usage: "NAME [--tcp=port:targetPort] [--dry-run=server|client|none]",
    about: "Create a LoadBalancer service",
    flags: &[COMMON[0], COMMON[1], COMMON[2], COMMON[3], &[SAVE_CONFIG_FLAG, TCP]],
    start: |invocation, env| start(invocation, env, "LoadBalancer"),
    ..CLUSTER_IP
};

pub const EXTERNAL_NAME: Subcommand = Subcommand {
    path: "create service externalname",
    usage: "NAME --external-name external.name [--dry-run=server|client|none]",
    about: "Create an ExternalName service",
    flags: &[
        COMMON[0],
        COMMON[1],
        COMMON[2],
        COMMON[3],
        &[SAVE_CONFIG_FLAG, TCP, EXTERNAL_NAME_FLAG],
    ],
    required: &["external-name"],
    start: |invocation, env| start(invocation, env, "ExternalName"),
};

const COMMON: FlagTables = &[
    options::DRY_RUN,
    options::VALIDATE,
    &[options::field_manager("kubectl-create")],
    output::FLAGS,
];
const SAVE_CONFIG_FLAG: Flag =
    Flag::switch("save-config", "Save the configuration for kubectl apply.");
const TCP: Flag = Flag::text("tcp", "Ports, as port or port:targetPort.").kind(FlagKind::List);
const CLUSTER_IP_FLAG: Flag = Flag::text("clusterip", "The cluster IP; None for headless.");
const EXTERNAL_NAME_FLAG: Flag = Flag::text("external-name", "The DNS name it resolves to.");
const NODE_PORT_FLAG: Flag = Flag::int("node-port", "0", "The port to expose on each node.");

fn start(invocation: &Invocation, env: &CommandEnv, kind: &'static str) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let mut ports = Vec::new();
    for spec in flags.list("tcp") {
        ports.push(port(spec, flags.int("node-port"))?);
    }
    let is_headless = flags.text("clusterip") == "None";
    if ports.is_empty() && !is_headless && kind != "ExternalName" {
        return Err(Error::plain("at least one tcp port specifier must be provided"));
    }
    let external = flags.text("external-name");
    if kind == "ExternalName" && !is_dns1123_subdomain(external) {
        return Err(Error::plain(format!("invalid service external name {external}")));
    }
    let labels = || Value::map([("app", name.into())]);
    let mut spec = Value::map([("type", kind.into()), ("selector", labels())]);
    if !ports.is_empty() {
        *spec.entry("ports") = ports.into();
    }
    for (flag, field) in [("clusterip", "clusterIP"), ("external-name", "externalName")] {
        if !flags.text(flag).is_empty() {
            *spec.entry(field) = flags.text(flag).into();
        }
    }
    let value = Value::map([
        ("metadata", Value::map([("name", name.into()), ("labels", labels())])),
        ("spec", spec),
        ("status", Value::map([("loadBalancer", Fields::new().into())])),
    ]);
    let error_prefix = match kind {
        "NodePort" => "failed to create NodePort service: ",
        "LoadBalancer" => "failed to create LoadBalancer service: ",
        "ExternalName" => "failed to create ExternalName service: ",
        _ => "failed to create ClusterIP service: ",
    };
    generator::create(invocation, env, Resource::SERVICES, value, Some(error_prefix))
}

/// Returns whether `name` is a valid DNS subdomain. Models IsDNS1123Subdomain.
fn is_dns1123_subdomain(name: &str) -> bool {
    let is_edge = |b: Option<u8>| b.is_some_and(|b| b.is_ascii_lowercase() || b.is_ascii_digit());
    let allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let is_label = |label: &str| {
        is_edge(label.bytes().next()) && is_edge(label.bytes().last()) && label.bytes().all(allowed)
    };
    name.len() <= 253 && name.split('.').all(is_label)
}

/// Returns the validation errors for a port name. Models IsValidPortName.
fn port_name_errors(name: &str) -> Vec<&'static str> {
    let allowed = |b: u8| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-';
    let mut errors = Vec::new();
    if name.len() > 15 {
        errors.push("must be no more than 15 characters");
    }
    if name.is_empty() || !name.bytes().all(allowed) {
        errors.push("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
    }
    if !name.bytes().any(|b| b.is_ascii_lowercase()) {
        errors.push("must contain at least one letter (a-z)");
    }
    if name.contains("--") {
        errors.push("must not contain consecutive hyphens");
    }
    if name.starts_with('-') || name.ends_with('-') {
        errors.push("must not begin or end with a hyphen");
    }
    errors
}

/// Parses `port` or `port:targetPort`. Models parsePorts.
fn port(spec: &str, node_port: i64) -> Result<Value, Error> {
    let number = |text: &str| {
        text.parse::<u16>().map(i64::from).map_err(|_| {
            let is_number = !text.is_empty() && text.bytes().all(|b| b.is_ascii_digit());
            let reason = if is_number { "value out of range" } else { "invalid syntax" };
            Error::plain(format!("strconv.ParseUint: parsing {}: {reason}", quote(text)))
        })
    };
    let (service_port, target) = spec.split_once(':').unwrap_or((spec, spec));
    let port_number = number(service_port)?;
    let target = match target.parse() {
        _ if target == service_port => Value::Int(port_number),
        Ok(1..=65535) => Value::Int(target.parse().unwrap_or_default()),
        Ok(_) => return Err(Error::plain("must be between 1 and 65535, inclusive")),
        Err(_) => match port_name_errors(target) {
            reason if reason.is_empty() => target.into(),
            reason => return Err(Error::plain(reason.join(","))),
        },
    };
    let mut port = Value::map([
        ("name", spec.replace(':', "-").into()),
        ("port", Value::Int(port_number)),
        ("protocol", "TCP".into()),
        ("targetPort", target),
    ]);
    if node_port != 0 {
        *port.entry("nodePort") = Value::Int(node_port);
    }
    Ok(port)
}
