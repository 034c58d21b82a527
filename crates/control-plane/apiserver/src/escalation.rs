//! RBAC privilege escalation prevention: writing or binding a role requires holding its
//! permissions.
//!
//! Models pkg/registry/rbac/*/policybased and escalation_check.go.

use super::authorization::{is_allowed, is_superuser, with_implied_groups};
use super::plan::{PlanError, WriteContext};
use super::rbac;
use orrery_api::rbac::uncovered;
use orrery_api::rpc::{Access, Request, Subject};
use orrery_api::{Key, Reason, Resource, Status, Str, Value, quote};
use orrery_sim::{SharedSort, VecMap};

/// Rejects a role or binding that grants more than the caller may grant. `old` is the object being
/// replaced.
pub(crate) fn check(
    resource: Resource,
    value: &Value,
    old: Option<&Value>,
    request: &Request,
    ctx: &WriteContext<'_>,
) -> Result<(), PlanError> {
    use Resource as R;
    let is_role = matches!(resource, R::ROLES | R::CLUSTERROLES);
    if !is_role && !matches!(resource, R::ROLEBINDINGS | R::CLUSTERROLEBINDINGS) {
        return Ok(());
    }
    let subject = with_implied_groups(&Subject {
        user: request.user.clone(),
        groups: request.groups.clone(),
    });
    if is_superuser(&subject, request) || old.is_some_and(|old| only_mutates_gc_fields(value, old))
    {
        return Ok(());
    }
    let meta = value.at("metadata");
    let name = meta.at("name").text();
    let namespace = meta.at("namespace").text();
    let (role_resource, key) = match is_role {
        true => (resource, Key::new(namespace, name)),
        false => rbac::resolve_role_ref(value.at("roleRef"), namespace),
    };
    let kind = value.at_path(&["roleRef", "kind"]).text();
    if !is_role && !matches!(kind, "Role" | "ClusterRole") {
        let message = format!("unsupported role reference kind: {}", quote(kind));
        return Err(Status::new(500, Reason::Unknown, message).into());
    }
    // A create request has no object name in its attributes.
    let is_new_role = is_role && old.is_none();
    let access = Access {
        verb: Str::new_static(if is_role { "escalate" } else { "bind" }),
        group: Str::new_static(role_resource.info().group),
        resource: Str::new_static(role_resource.info().plural),
        name: if is_new_role { "" } else { key.name() }.into(),
        namespace: namespace.into(),
        ..Access::default()
    };
    if is_allowed(ctx.cache, &subject, &access) {
        return Ok(());
    }
    let held = rbac::rules(ctx.cache, &subject, namespace);
    let granted = if is_role {
        value.at("rules").clone()
    } else {
        // Upstream's storage names the resource of the request, not that of the missing role.
        let role = ctx.find(role_resource, &key)?;
        role.ok_or_else(|| Status::not_found(resource, key.name()))?.part("rules").clone()
    };
    let missing = uncovered(&held, granted.items());
    if !missing.is_empty() {
        let absent = rbac::missing_roles(ctx.cache, &subject, namespace);
        let mut message = escalation_message(&subject, &missing);
        message.push_str(&resolution_errors(resource, &absent));
        return Err(Status::forbidden(resource, name, &message).into());
    }
    let aggregates = |role: &Value| {
        !role.at_path(&["aggregationRule", "clusterRoleSelectors"]).items().is_empty()
    };
    let is_aggregated = aggregates(value) || old.is_some_and(aggregates);
    if is_aggregated && !uncovered(&held, &full_authority()).is_empty() {
        let message = "must have cluster-admin privileges to use the aggregationRule";
        return Err(Status::forbidden(resource, name, message).into());
    }
    Ok(())
}

/// Returns whether only finalizers, owner references and bookkeeping fields change, as during
/// deletion. Models IsOnlyMutatingGCFields.
fn only_mutates_gc_fields(new: &Value, old: &Value) -> bool {
    let stripped = |value: &Value| {
        let mut value = value.clone();
        let meta = value.entry("metadata").make_map();
        for field in ["finalizers", "ownerReferences", "managedFields", "resourceVersion"] {
            meta.remove(field);
        }
        value
    };
    stripped(new) == stripped(old)
}

/// Returns rules that grant every permission.
fn full_authority() -> [Value; 2] {
    let all = || Value::from(vec!["*".into()]);
    let of_resources = Value::map([("apiGroups", all()), ("resources", all()), ("verbs", all())]);
    [of_resources, Value::map([("nonResourceURLs", all()), ("verbs", all())])]
}

/// Formats the message that lists the missing permissions. Models PrivilegeEscalationError.
fn escalation_message(subject: &Subject, missing: &[Value]) -> String {
    let groups: Vec<String> = subject.groups.iter().map(|group| quote(group)).collect();
    let mut lines: Vec<String> = compact_rules(missing).iter().map(describe).collect();
    lines.shared_sort();
    lines.dedup();
    format!(
        "user {} (groups=[{}]) is attempting to grant RBAC permissions not currently held:\n{}",
        quote(&subject.user),
        groups.join(" "),
        lines.join("\n")
    )
}

/// Formats the end of that message, about the roles that the user is bound to but that are absent.
fn resolution_errors(resource: Resource, roles: &[Str]) -> String {
    let mut errors: Vec<String> = Vec::new();
    for role in roles {
        let error = Status::not_found(resource, role).message.to_string();
        if !errors.contains(&error) {
            errors.push(error);
        }
    }
    match errors.as_slice() {
        [] => String::new(),
        [one] => format!("; resolution errors: [{one}]"),
        many => format!("; resolution errors: [[{}]]", many.join(", ")),
    }
}

/// Merges single-verb rules for the same resource. Models CompactRules.
fn compact_rules(rules: &[Value]) -> Vec<Value> {
    let mut all: Vec<Value> = Vec::new();
    let mut indexes: VecMap<String, usize> = VecMap::new();
    for rule in rules {
        let mut target = rule.clone();
        let verbs = target.make_map().remove("verbs").unwrap_or_default();
        let is_of_resource = !rule.at("resources").is_null();
        let target = target.to_json();
        match indexes.get(&target) {
            Some(index) if is_of_resource => {
                let merged = all[*index].entry("verbs").make_list();
                merged.extend(verbs.items().iter().cloned());
            }
            _ => {
                indexes.insert(target, all.len());
                all.push(rule.clone());
            }
        }
    }
    all
}

/// Formats a rule. Models CompactString.
fn describe(rule: &Value) -> String {
    const FIELDS: [(&str, &str); 5] = [
        ("APIGroups", "apiGroups"),
        ("Resources", "resources"),
        ("NonResourceURLs", "nonResourceURLs"),
        ("ResourceNames", "resourceNames"),
        ("Verbs", "verbs"),
    ];
    let present = FIELDS.iter().filter(|(_, field)| !rule.at(field).items().is_empty());
    let parts = present.map(|(name, field)| {
        let items: Vec<String> =
            rule.at(field).items().iter().map(|item| quote(item.text())).collect();
        format!("{name}:[{}]", items.join(" "))
    });
    format!("{{{}}}", parts.collect::<Vec<_>>().join(", "))
}
