//! RBAC privilege escalation prevention: writing or binding a role requires holding its
//! permissions.
//!
//! Models pkg/registry/rbac/*/policybased and escalation_check.go.

use super::authorization::{full, is_allowed, is_almighty};
use super::plan::{Ctx, Refusal};
use super::rbac;
use orrery_api::rights::uncovered;
use orrery_api::rpc::{Access, Request, Subject};
use orrery_api::{Key, Resource, Status, Str, Value, quote};
use orrery_sim::{SharedSort, VecMap};

/// Rejects a role or binding that grants more than the caller may grant. `old` is the object being
/// replaced.
pub fn check(
    resource: Resource,
    value: &Value,
    old: Option<&Value>,
    request: &Request,
    ctx: &Ctx<'_>,
) -> Result<(), Refusal> {
    use Resource as R;
    let is_role = matches!(resource, R::ROLES | R::CLUSTERROLES);
    if !is_role && !matches!(resource, R::ROLEBINDINGS | R::CLUSTERROLEBINDINGS) {
        return Ok(());
    }
    let who = full(&Subject { user: request.user.clone(), groups: request.groups.clone() });
    if is_almighty(&who, request) || old.is_some_and(|old| only_lets_go(value, old)) {
        return Ok(());
    }
    let meta = value.at("metadata");
    let (name, namespace) = (meta.at("name").text(), meta.at("namespace").text());
    let (about, key) = match is_role {
        true => (resource, Key::new(namespace, name)),
        false => rbac::role_named(value.at("roleRef"), namespace),
    };
    // A create request has no object name in its attributes.
    let is_new_role = is_role && old.is_none();
    let access = Access {
        verb: Str::new_static(if is_role { "escalate" } else { "bind" }),
        group: Str::new_static(about.info().group),
        resource: Str::new_static(about.info().plural),
        name: if is_new_role { "" } else { key.name() }.into(),
        namespace: namespace.into(),
        ..Access::default()
    };
    if is_allowed(ctx.cache, &who, &access) {
        return Ok(());
    }
    let held = rbac::rules(ctx.cache, &who, namespace);
    let granted = match (is_role, ctx.cache.get(about, &key)) {
        (true, _) => value.at("rules"),
        (false, Some(role)) => role.part("rules"),
        (false, None) => return Err(Status::not_found(about, key.name()).into()),
    };
    let missing = uncovered(&held, granted.items());
    if !missing.is_empty() {
        return Err(Status::forbidden(resource, name, &reason(&who, &missing)).into());
    }
    let gathers = |role: &Value| {
        !role.at_path(&["aggregationRule", "clusterRoleSelectors"]).items().is_empty()
    };
    let is_sum = gathers(value) || old.is_some_and(gathers);
    if is_sum && !uncovered(&held, &everything()).is_empty() {
        let why = "must have cluster-admin privileges to use the aggregationRule";
        return Err(Status::forbidden(resource, name, why).into());
    }
    Ok(())
}

/// Returns whether only finalizers, owner references and bookkeeping fields change, as during
/// deletion. Models IsOnlyMutatingGCFields.
fn only_lets_go(new: &Value, old: &Value) -> bool {
    let rest = |value: &Value| {
        let mut value = value.clone();
        let meta = value.entry("metadata").make_map();
        for field in ["finalizers", "ownerReferences", "managedFields", "resourceVersion"] {
            meta.remove(field);
        }
        value
    };
    rest(new) == rest(old)
}

/// Returns rules that grant every permission.
fn everything() -> [Value; 2] {
    let all = || Value::from(vec!["*".into()]);
    let of_resources = Value::map([("apiGroups", all()), ("resources", all()), ("verbs", all())]);
    [of_resources, Value::map([("nonResourceURLs", all()), ("verbs", all())])]
}

/// Formats the message that lists the missing permissions. Models PrivilegeEscalationError.
fn reason(who: &Subject, missing: &[Value]) -> String {
    let groups: Vec<String> = who.groups.iter().map(|group| quote(group)).collect();
    let mut lines: Vec<String> = compacted(missing).iter().map(describe).collect();
    lines.shared_sort();
    lines.dedup();
    format!(
        "user {} (groups=[{}]) is attempting to grant RBAC permissions not currently held:\n{}",
        quote(&who.user),
        groups.join(" "),
        lines.join("\n")
    )
}

/// Merges single-verb rules for the same resource. Models CompactRules.
fn compacted(rights: &[Value]) -> Vec<Value> {
    let mut all: Vec<Value> = Vec::new();
    let mut places: VecMap<String, usize> = VecMap::new();
    for right in rights {
        let mut about = right.clone();
        let verbs = about.make_map().remove("verbs").unwrap_or_default();
        let is_of_resource = !right.at("resources").is_null();
        let about = about.to_json();
        match places.get(&about) {
            Some(place) if is_of_resource => {
                let known = all[*place].entry("verbs").make_list();
                known.extend(verbs.items().iter().cloned());
            }
            _ => {
                places.insert(about, all.len());
                all.push(right.clone());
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
    let given = FIELDS.iter().filter(|(_, field)| !rule.at(field).items().is_empty());
    let parts = given.map(|(name, field)| {
        let items: Vec<String> =
            rule.at(field).items().iter().map(|item| quote(item.text())).collect();
        format!("{name}:[{}]", items.join(" "))
    });
    format!("{{{}}}", parts.collect::<Vec<_>>().join(", "))
}
