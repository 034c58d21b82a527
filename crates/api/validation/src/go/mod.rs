//! JSON rendering of the API server's internal Go types.
//!
//! Some validation errors print a whole struct. The internal types differ from the wire format:
//! fields are named and ordered as in pkg/apis/core/types.go, and unset fields are printed too. The
//! tables in this module describe those types.
//!
//! Invariant: each table lists every field of its type, in Go's order.

use std::fmt::Write;

use orrery_api::{Fields, Value};

mod cluster;
mod pod;
mod storage;

pub(crate) use cluster::{
    DISTINGUISHER, FLOW_SCHEMA, JSON_SCHEMA, PRIORITY_LEVEL, RESOURCE_VERSION, VALIDATION_RULE,
};
pub(crate) use pod::{
    CLUSTER_TRUST_BUNDLE, NODE_SELECTOR, NODE_SELECTOR_TERM, POD_RESOURCE_CLAIM, SECCOMP_PROFILE,
    SECURITY_CONTEXT, TOLERATION,
};
use pod::{EPHEMERAL_CONTAINER, POD_SPEC};
pub(crate) use storage::{
    ATTACHMENT_SPEC, CLAIM_SPEC, EVENT_SOURCE, NODE_DRIVER, OBJECT_REFERENCE, VOLUME_NODE_AFFINITY,
    VOLUME_SOURCE,
};

/// The fields of a Go struct, in declaration order.
pub(crate) struct Struct(&'static [Part]);

/// A struct field: Go name, wire name and type.
struct Part(&'static str, &'static str, FieldType);

/// The Go type of a field, which determines how it prints when unset.
#[derive(Clone, Copy)]
enum FieldType {
    /// A pointer, map or list of plain values: `null`.
    Plain,
    /// A string: `""`.
    Text,
    /// A number: `0`.
    Number,
    /// A boolean: `false`.
    Bool,
    /// A `resource.Quantity`: `"0"`.
    Amount,
    /// A struct by value: all its fields.
    Of(&'static Struct),
    /// A pointer to a struct: `null`.
    Maybe(&'static Struct),
    /// A slice of structs: `null`.
    Many(&'static Struct),
    /// A map of structs: `null`.
    Each(&'static Struct),
    /// A pointer to a struct whose wire value may be a non-object, which prints as `null`.
    IfMap(&'static Struct),
    /// A boolean that is true unless the wire value is `false`.
    NotFalse,
    /// An embedded struct, printed inline. An empty wire name means that it is inline on the wire
    /// too.
    Open(&'static Struct),
    /// A plain `omitempty` field.
    OmitPlain,
    /// An `omitempty` slice of structs.
    OmitMany(&'static Struct),
}

use FieldType::{
    Each, IfMap, Many, Maybe, NotFalse, Number as N, Of, OmitMany, OmitPlain as O, Open,
    Plain as P, Text as T,
};

/// Renders a struct on one line.
pub(crate) fn compact(layout: &'static Struct, value: &Value) -> String {
    let mut out = String::new();
    write(&mut out, &struct_node(layout, value), None);
    out
}

/// Renders a slice of structs on one line.
pub(crate) fn list(layout: &'static Struct, value: &Value) -> String {
    let mut out = String::new();
    write(&mut out, &slice_node(layout, value), None);
    out
}

/// Renders a struct on multiple lines, indented by one space per level.
pub(crate) fn indented(layout: &'static Struct, value: &Value) -> String {
    let mut out = String::new();
    write(&mut out, &struct_node(layout, value), Some(0));
    out
}

/// Renders a pod spec on multiple lines.
pub(crate) fn indented_pod_spec(spec: &Value) -> String {
    indented(&POD_SPEC, &internal_pod_spec(spec))
}

/// Renders an ephemeral container on multiple lines.
pub(crate) fn indented_ephemeral_container(container: &Value) -> String {
    indented(&EPHEMERAL_CONTAINER, container)
}

/// Renders a pod spec on one line.
pub(crate) fn compact_pod_spec(spec: &Value) -> String {
    compact(&POD_SPEC, &internal_pod_spec(spec))
}

/// Renders a pod template on one line.
pub(crate) fn compact_template(template: &Value) -> String {
    let mut template = template.clone();
    let spec = internal_pod_spec(template.at("spec"));
    *template.entry("spec") = spec;
    compact(&POD_TEMPLATE, &template)
}

/// Copies the host namespace fields into the security context, where the internal type has them.
/// Models pkg/apis/core/v1/conversion.go Convert_v1_PodSpec_To_core_PodSpec.
fn internal_pod_spec(spec: &Value) -> Value {
    let mut spec = spec.clone();
    let moved = ["hostNetwork", "hostPID", "hostIPC", "shareProcessNamespace", "hostUsers"];
    for name in moved {
        let value = spec.at(name).clone();
        if !value.is_null() {
            *spec.entry_path(&["securityContext", name]) = value;
        }
    }
    spec
}

/// A JSON tree that preserves field order.
enum Node {
    Raw(String),
    List(Vec<Node>),
    Map(Vec<(String, Node)>),
}

fn struct_node(layout: &'static Struct, value: &Value) -> Node {
    let mut fields = Vec::with_capacity(layout.0.len());
    collect_fields(layout, value, &mut fields);
    Node::Map(fields)
}

fn collect_fields(layout: &'static Struct, value: &Value, fields: &mut Vec<(String, Node)>) {
    for Part(name, wire, field_type) in layout.0 {
        let inner = if wire.is_empty() { value } else { value.at(wire) };
        let node = match *field_type {
            Open(layout) => {
                collect_fields(layout, inner, fields);
                continue;
            }
            FieldType::OmitPlain | OmitMany(_) if inner.is_empty() => continue,
            Of(layout) => struct_node(layout, inner),
            Maybe(layout) if !inner.is_null() => struct_node(layout, inner),
            Many(layout) | OmitMany(layout) if !inner.is_null() => slice_node(layout, inner),
            Each(layout) if inner.as_map().is_some() => {
                let entries = inner.as_map().into_iter().flat_map(Fields::iter);
                Node::Map(entries.map(|(k, v)| (k.to_string(), struct_node(layout, v))).collect())
            }
            IfMap(layout) if inner.as_map().is_some() => struct_node(layout, inner),
            IfMap(_) => Node::Raw("null".into()),
            NotFalse => Node::Raw((inner.as_bool() != Some(false)).to_string()),
            FieldType::Text if inner.is_null() => Node::Raw("\"\"".into()),
            FieldType::Number if inner.is_null() => Node::Raw("0".into()),
            FieldType::Bool if inner.is_null() => Node::Raw("false".into()),
            FieldType::Amount if inner.is_null() => Node::Raw("\"0\"".into()),
            _ => plain_node(inner),
        };
        fields.push(((*name).to_owned(), node));
    }
}

fn slice_node(layout: &'static Struct, value: &Value) -> Node {
    if value.is_null() {
        return Node::Raw("null".into());
    }
    Node::List(value.items().iter().map(|item| struct_node(layout, item)).collect())
}

fn plain_node(value: &Value) -> Node {
    match value {
        Value::List(items) => Node::List(items.iter().map(plain_node).collect()),
        Value::Map(fields) => {
            let entry =
                |(key, value): (&orrery_api::Str, &Value)| (key.to_string(), plain_node(value));
            Node::Map(Fields::iter(fields).map(entry).collect())
        }
        scalar => Node::Raw(scalar.to_json()),
    }
}

fn write(out: &mut String, node: &Node, depth: Option<usize>) {
    let line = |out: &mut String, at: usize, depth: Option<usize>| {
        if at > 0 {
            out.push(',');
        }
        break_line(out, depth.map(|depth| depth + 1));
    };
    match node {
        Node::Raw(text) => out.push_str(text),
        Node::List(items) if items.is_empty() => out.push_str("[]"),
        Node::Map(fields) if fields.is_empty() => out.push_str("{}"),
        Node::List(items) => {
            out.push('[');
            for (at, item) in items.iter().enumerate() {
                line(out, at, depth);
                write(out, item, depth.map(|depth| depth + 1));
            }
            break_line(out, depth);
            out.push(']');
        }
        Node::Map(fields) => {
            out.push('{');
            for (at, (name, item)) in fields.iter().enumerate() {
                line(out, at, depth);
                let space = if depth.is_some() { " " } else { "" };
                let name = Value::from(name.as_str()).to_json();
                write!(out, "{name}:{space}").expect("writing to a string cannot fail");
                write(out, item, depth.map(|depth| depth + 1));
            }
            break_line(out, depth);
            out.push('}');
        }
    }
}

fn break_line(out: &mut String, depth: Option<usize>) {
    if let Some(depth) = depth {
        out.push('\n');
        out.extend(std::iter::repeat_n(' ', depth));
    }
}

macro_rules! structs {
    ($(
        $(#[$meta:meta])*
        $vis:vis $name:ident { $($go:ident $wire:tt $holds:expr),* $(,)? }
    )*) => {$(
        $(#[$meta])*
        $vis static $name: Struct =
            Struct(&[$(Part(stringify!($go), structs!(@wire $wire), $holds)),*]);
    )*};
    (@wire _) => { "" };
    (@wire $wire:literal) => { $wire };
    (@wire $wire:ident) => { stringify!($wire) };
}
use structs;

structs! {
    /// `metav1.LabelSelector`.
    pub(crate) LABEL_SELECTOR {
        matchLabels matchLabels O,
        matchExpressions matchExpressions OmitMany(&SELECTOR_REQUIREMENT),
    }
    SELECTOR_REQUIREMENT { key key T, operator operator T, values values O }
    /// `metav1.OwnerReference`.
    pub(crate) OWNER_REFERENCE {
        apiVersion apiVersion T, kind kind T, name name T, uid uid T, controller controller O,
        blockOwnerDeletion blockOwnerDeletion O,
    }
    /// `apps.DeploymentStrategy`.
    pub(crate) DEPLOYMENT_STRATEGY { Type "type" T, RollingUpdate rollingUpdate Maybe(&ROLLING_UPDATE) }
    ROLLING_UPDATE { MaxUnavailable maxUnavailable N, MaxSurge maxSurge N }
    /// `apps.DaemonSetUpdateStrategy`.
    pub(crate) DAEMON_SET_STRATEGY { Type "type" T, RollingUpdate rollingUpdate Maybe(&ROLLING_UPDATE) }
    /// `apps.StatefulSetUpdateStrategy`.
    pub(crate) STATEFUL_SET_STRATEGY {
        Type "type" T, RollingUpdate rollingUpdate Maybe(&ROLLING_STATEFUL_SET),
    }
    /// `apps.RollingUpdateStatefulSetStrategy`.
    pub(crate) ROLLING_STATEFUL_SET { Partition partition N, MaxUnavailable maxUnavailable P }
    /// `batch.PodFailurePolicy`.
    pub(crate) POD_FAILURE_POLICY { Rules rules Many(&FAILURE_RULE) }
    FAILURE_RULE {
        Action action T, OnExitCodes onExitCodes Maybe(&EXIT_CODES),
        OnPodConditions onPodConditions Many(&POD_CONDITION_PATTERN),
    }
    EXIT_CODES { ContainerName containerName P, Operator operator T, Values values P }
    POD_CONDITION_PATTERN { Type "type" T, Status status T }
    /// `batch.SuccessPolicy`.
    pub(crate) SUCCESS_POLICY { Rules rules Many(&SUCCESS_RULE) }
    SUCCESS_RULE { SucceededIndexes succeededIndexes P, SucceededCount succeededCount P }
    /// `policy.PodDisruptionBudgetSpec`.
    pub(crate) DISRUPTION_BUDGET {
        MinAvailable minAvailable P, Selector selector Maybe(&LABEL_SELECTOR),
        MaxUnavailable maxUnavailable P, UnhealthyPodEvictionPolicy unhealthyPodEvictionPolicy P,
    }
    /// `networking.ParentReference`.
    pub(crate) PARENT_REFERENCE {
        Group group T, Resource resource T, Namespace namespace T, Name name T
    }
    /// `rbac.RoleRef`.
    pub(crate) ROLE_REF { APIGroup apiGroup T, Kind kind T, Name name T }
    /// `core.TypedLocalObjectReference`.
    pub(crate) TYPED_REFERENCE { APIGroup apiGroup P, Kind kind T, Name name T }
    /// `core.PodTemplateSpec`.
    POD_TEMPLATE { ObjectMeta metadata Open(&TEMPLATE_META), Spec spec Of(&POD_SPEC) }
    TEMPLATE_META {
        name name O, generateName generateName O, namespace namespace O, labels labels O,
        annotations annotations O, finalizers finalizers O,
    }
    /// `core.ServicePort`.
    pub(crate) SERVICE_PORT {
        Name name T, Protocol protocol T, AppProtocol appProtocol P, Port port N,
        TargetPort targetPort N, NodePort nodePort N,
    }
    /// `core.Taint`.
    pub(crate) TAINT { Key key T, Value value T, Effect effect T, TimeAdded timeAdded P }
    /// `core.NodeAddress`.
    pub(crate) NODE_ADDRESS { Type "type" T, Address address T }
    /// `core.PodIP` and `core.HostIP`.
    pub(crate) IP { IP ip T }
    /// `core.ScopeSelector`.
    pub(crate) SCOPE_SELECTOR { MatchExpressions matchExpressions Many(&SCOPE_REQUIREMENT) }
    SCOPE_REQUIREMENT { ScopeName scopeName T, Operator operator T, Values values P }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prints_unset_fields() {
        let port = Value::map([("port", Value::Int(80)), ("protocol", "TCP".into())]);
        assert_eq!(
            compact(&SERVICE_PORT, &port),
            concat!(
                r#"{"Name":"","Protocol":"TCP","AppProtocol":null,"Port":80,"#,
                r#""TargetPort":0,"NodePort":0}"#
            )
        );
        assert_eq!(compact(&LABEL_SELECTOR, &Value::map::<&str, 0>([])), "{}");
        assert_eq!(indented(&IP, &Value::Null), "{\n \"IP\": \"\"\n}");
    }

    #[test]
    fn moves_host_network_into_the_security_context() {
        let spec = Value::map([("hostNetwork", Value::Bool(true))]);
        let text = indented_pod_spec(&spec);
        assert!(text.contains("\n \"SecurityContext\": {\n  \"HostNetwork\": true,\n"), "{text}");
        assert!(text.starts_with("{\n \"Volumes\": null,\n"), "{text}");
    }
}
