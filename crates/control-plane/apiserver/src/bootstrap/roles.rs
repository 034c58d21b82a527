//! The RBAC bootstrap policy: the default roles and bindings.
//!
//! Models plugin/pkg/auth/authorizer/rbac/bootstrappolicy. They are parsed once and shared by all
//! clusters in the process.

use std::sync::LazyLock;

use super::{comma_list, split_name};
use crate::{Apiserver, Out};
use orrery_api::rbac::{self, Operation};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::{Fields, Object, Resource, Str, Value};

const GROUP: &str = "rbac.authorization.k8s.io";

static ALL: LazyLock<Vec<Object>> = LazyLock::new(|| parse_table(include_str!("roles.txt")));

/// Returns the default objects, roles before the bindings that reference them.
pub(super) fn all() -> &'static [Object] {
    &ALL
}

/// Returns the rules that apply to every kubelet. Models NodeRules.
pub(crate) fn node_rules() -> &'static [Value] {
    static RULES: LazyLock<&[Value]> = LazyLock::new(|| {
        let role = ALL.iter().find(|role| role.name() == "system:node");
        role.map(|role| role.part("rules").items()).unwrap_or_default()
    });
    &RULES
}

impl Apiserver {
    /// Reconciles a role or binding with its default, unless auto-update is disabled on it. Returns
    /// whether a write was needed. Models EnsureRBACPolicy.
    pub(super) fn reconcile_role(&mut self, desired: &Object, out: &mut Out) -> bool {
        let resource = desired.resource();
        let key = desired.key();
        let Some(existing) = self.cache.get(resource, &key) else {
            return self.ensure_object(desired, out);
        };
        let is_role = matches!(resource, Resource::CLUSTERROLES | Resource::ROLES);
        let part = if is_role { "rules" } else { "subjects" };
        // This fast path covers the usual unchanged case without comparing individual permissions.
        let desired_meta = desired.meta();
        let existing_meta = existing.meta();
        if desired_meta.labels == existing_meta.labels
            && desired_meta.annotations == existing_meta.annotations
            && (desired.part(part).is_null() || desired.body() == existing.body())
        {
            return false;
        }
        let existing = existing.to_value();
        let plan = rbac::plan(&desired.to_value(), Some(&existing), part, false);
        let call = match plan.operation {
            _ if rbac::is_protected(&existing) => return false,
            Operation::Nothing | Operation::Create => return false,
            Operation::Update => {
                let body = Payload::Object(Object::load(resource, &plan.object));
                Call::Update { resource, key, part: Part::Main, body }
            }
            // The next bootstrap run finds the object missing and recreates it.
            Operation::Recreate => {
                Call::Delete { resource, key, options: DeleteOptions::default() }
            }
        };
        self.loopback_request(call, out);
        true
    }
}

/// Parses `roles.txt`, whose header documents the format.
fn parse_table(text: &str) -> Vec<Object> {
    let mut all: Vec<(Resource, Value)> = Vec::new();
    // `at` is the index of the role that the following rules and bindings belong to.
    let mut at = 0;
    for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (token, rest) = line.split_once(' ').unwrap_or((line, ""));
        match token {
            "role" => {
                at = all.len();
                all.push(role(rest));
            }
            "controller" => {
                at = all.len();
                let name = format!("system:controller:{rest}");
                all.push(role(&name));
                let account = format!("{name} ServiceAccount:kube-system/{rest}");
                all.push(binding(&account, &all[at]));
            }
            "bind" => all.push(binding(rest, &all[at])),
            _ => all[at].1.entry("rules").make_list().push(rule(line)),
        }
    }
    let (roles, bindings): (Vec<_>, Vec<_>) = all
        .into_iter()
        .partition(|(resource, _)| matches!(*resource, Resource::CLUSTERROLES | Resource::ROLES));
    let all = roles.into_iter().chain(bindings);
    all.map(|(resource, value)| Object::load(resource, &value)).collect()
}

/// Builds the metadata common to all bootstrap roles and bindings.
fn metadata(namespace: &str, name: &str) -> Value {
    let autoupdate = ("rbac.authorization.kubernetes.io/autoupdate", Value::from("true"));
    let defaults = ("kubernetes.io/bootstrapping", Value::from("rbac-defaults"));
    let mut metadata = Value::map([
        ("annotations", Value::map([autoupdate])),
        ("labels", Value::map([defaults])),
        ("name", name.into()),
    ]);
    if !namespace.is_empty() {
        *metadata.entry("namespace") = namespace.into();
    }
    metadata
}

fn role(tokens: &str) -> (Resource, Value) {
    let mut tokens = tokens.split(' ');
    let (namespace, name) = split_name(tokens.next().unwrap_or_default());
    let mut role = Value::map([("metadata", metadata(namespace, name))]);
    while let Some(token) = tokens.next() {
        let label = |token: &str| format!("{GROUP}/{token}");
        if token != "<" {
            *role.entry_path(&["metadata", "labels", &label(token)]) = "true".into();
            continue;
        }
        let label = label(tokens.next().unwrap_or_default());
        let labels = Value::map([(label, Value::from("true"))]);
        let selectors = vec![Value::map([("matchLabels", labels)])];
        *role.entry("aggregationRule") = Value::map([("clusterRoleSelectors", selectors.into())]);
    }
    (if namespace.is_empty() { Resource::CLUSTERROLES } else { Resource::ROLES }, role)
}

fn rule(line: &str) -> Value {
    let parts: Vec<&str> = line.split('|').collect();
    let fields: &[&str] = match parts.len() {
        2 => &["verbs", "nonResourceURLs"],
        _ => &["verbs", "apiGroups", "resources", "resourceNames"],
    };
    let fields = fields.iter().zip(parts).map(|(field, list)| (Str::new(field), comma_list(list)));
    fields.collect::<Fields>().into()
}

fn binding(tokens: &str, (resource, role): &(Resource, Value)) -> (Resource, Value) {
    let mut tokens = tokens.split(' ');
    let metadata_of_role = role.at("metadata");
    let namespace = metadata_of_role.at("namespace").text();
    let binding_name = tokens.next().unwrap_or_default();
    let reference = |kind: &str, name: &str| {
        Value::map([("apiGroup", Value::from(GROUP)), ("kind", kind.into()), ("name", name.into())])
    };
    let subjects: Vec<Value> = tokens
        .filter_map(|token| token.split_once(':'))
        .map(|(kind, name)| match split_name(name) {
            ("", name) => reference(kind, name),
            (namespace, name) => Value::map([
                ("kind", Value::from(kind)),
                ("name", name.into()),
                ("namespace", namespace.into()),
            ]),
        })
        .collect();
    let mut binding = Value::map([
        ("metadata", metadata(namespace, binding_name)),
        ("roleRef", reference(resource.info().kind, metadata_of_role.at("name").text())),
    ]);
    if !subjects.is_empty() {
        *binding.entry("subjects") = subjects.into();
    }
    let is_cluster_wide = *resource == Resource::CLUSTERROLES;
    let kinds = [Resource::ROLEBINDINGS, Resource::CLUSTERROLEBINDINGS];
    (kinds[usize::from(is_cluster_wide)], binding)
}
