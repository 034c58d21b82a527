//! RBAC rule coverage, and reconciliation of roles and bindings.
//!
//! Models component-helpers/auth/rbac/{validation,reconciliation}. Invariant: no permission is
//! removed unless the caller requests it.

use super::{Fields, Value};

/// The path of the annotation that, when `false`, protects an object from reconciliation.
const AUTOUPDATE: [&str; 3] =
    ["metadata", "annotations", "rbac.authorization.kubernetes.io/autoupdate"];

/// The operation that reconciles an object.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Operation {
    /// The object is already up to date.
    Nothing,
    Create,
    Update,
    /// The object must be deleted and created again, because `roleRef` differs.
    Recreate,
}

/// The result of reconciling a role or binding.
#[derive(Clone, PartialEq, Debug)]
pub struct Plan {
    /// The reconciled object.
    pub object: Value,
    pub operation: Operation,
    /// Expected rules or subjects that the existing object lacks.
    pub missing: Vec<Value>,
    /// Existing rules or subjects that are not expected.
    pub extra: Vec<Value>,
}

/// The maximum number of single permissions expanded per check, since the lists of a rule multiply.
const MAX_PERMISSIONS: usize = 10_000;

/// Returns each single permission in `wanted` that `rules` do not grant. Models Covers. Unlike
/// upstream, a rule that expands to too many permissions is returned whole as not granted.
pub fn uncovered(rules: &[Value], wanted: &[Value]) -> Vec<Value> {
    let mut remaining = MAX_PERMISSIONS;
    let mut missing = Vec::new();
    for rule in wanted {
        match remaining.checked_sub(count(rule)) {
            Some(rest) => {
                remaining = rest;
                let single = break_down_rule(rule).into_iter();
                missing.extend(
                    single.filter(|permission| {
                        !rules.iter().any(|granted| covers(granted, permission))
                    }),
                );
            }
            None => missing.push(rule.clone()),
        }
    }
    missing
}

/// Returns the number of single permissions that a rule expands to.
fn count(rule: &Value) -> usize {
    let [groups, resources, names, paths, verbs] =
        ["apiGroups", "resources", "resourceNames", "nonResourceURLs", "verbs"]
            .map(|field| rule.at(field).items().len());
    let objects = groups.saturating_mul(resources).saturating_mul(names.max(1));
    objects.saturating_add(paths).saturating_mul(verbs)
}

/// Expands a rule into single permissions. Models BreakdownRule.
fn break_down_rule(rule: &Value) -> Vec<Value> {
    let one = |value: &Value| Value::from(vec![value.clone()]);
    let mut permissions = Vec::new();
    for group in rule.at("apiGroups").items() {
        for resource in rule.at("resources").items() {
            for verb in rule.at("verbs").items() {
                let permission = Value::map([
                    ("apiGroups", one(group)),
                    ("resources", one(resource)),
                    ("verbs", one(verb)),
                ]);
                let names = rule.at("resourceNames").items();
                permissions.extend(names.is_empty().then(|| permission.clone()));
                permissions.extend(names.iter().map(|name| {
                    let mut permission = permission.clone();
                    *permission.entry("resourceNames") = one(name);
                    permission
                }));
            }
        }
    }
    for path in rule.at("nonResourceURLs").items() {
        for verb in rule.at("verbs").items() {
            permissions.push(Value::map([("nonResourceURLs", one(path)), ("verbs", one(verb))]));
        }
    }
    permissions
}

/// Returns whether `rule` grants a single permission. Models ruleCovers.
fn covers(rule: &Value, permission: &Value) -> bool {
    let wanted = |field: &str| permission.at(field).items().first().map_or("", Value::text);
    let has = |field: &str, text: &str| {
        rule.at(field).items().iter().any(|item| item.text() == text || item.text() == "*")
    };
    if !has("verbs", wanted("verbs")) {
        return false;
    }
    let path = wanted("nonResourceURLs");
    if !path.is_empty() {
        let starts = |item: &Value| {
            item.text().strip_suffix('*').is_some_and(|start| path.starts_with(start))
        };
        return has("nonResourceURLs", path)
            || rule.at("nonResourceURLs").items().iter().any(starts);
    }
    let resource = wanted("resources");
    let subresource = resource.split_once('/').map(|(_, subresource)| format!("*/{subresource}"));
    let names = rule.at("resourceNames").items();
    let name = wanted("resourceNames");
    has("apiGroups", wanted("apiGroups"))
        && (has("resources", resource)
            || subresource.is_some_and(|subresource| has("resources", &subresource)))
        && (names.is_empty() || !name.is_empty() && names.iter().any(|item| item.text() == name))
}

/// Returns whether the object opts out of reconciliation.
pub fn is_protected(object: &Value) -> bool {
    object.at_path(&AUTOUPDATE).text() == "false"
}

/// Reconciles `existing` with the manifest `expected`. `part` is `rules` or `subjects`;
/// `remove_extra` drops entries that are not expected. Models computeReconciledRole and
/// computeReconciledRoleBinding.
pub fn plan(
    expected: &Value,
    existing: Option<&Value>,
    part: &'static str,
    remove_extra: bool,
) -> Plan {
    let wanted = expected.at(part).items();
    let from_expected = |operation, missing: &[Value]| Plan {
        object: expected.clone(),
        operation,
        missing: missing.to_vec(),
        extra: Vec::new(),
    };
    let Some(existing) = existing else { return from_expected(Operation::Create, wanted) };
    if expected.at("roleRef") != existing.at("roleRef") {
        return from_expected(Operation::Recreate, &[]);
    }
    let mut object = existing.clone();
    for field in ["annotations", "labels"] {
        let path = ["metadata", field];
        for (key, value) in expected.at_path(&path).as_map().into_iter().flat_map(Fields::iter) {
            // Existing labels and annotations are not overwritten.
            if object.at_path(&path).at(key).is_null() {
                *object.entry_path(&path).entry(key) = value.clone();
            }
        }
    }
    let current = existing.at(part).items();
    let (missing, extra) = match part {
        "rules" => (uncovered(current, wanted), uncovered(wanted, current)),
        _ => {
            let without = |all: &[Value], others: &[Value]| -> Vec<Value> {
                all.iter().filter(|item| !others.contains(item)).cloned().collect()
            };
            (without(wanted, current), without(current, wanted))
        }
    };
    if remove_extra && !(missing.is_empty() && extra.is_empty()) {
        *object.entry(part) = expected.at(part).clone();
    } else if !missing.is_empty() {
        object.entry(part).make_list().extend(missing.iter().cloned());
    }
    let operation = if object == *existing { Operation::Nothing } else { Operation::Update };
    Plan { object, operation, missing, extra }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testkit::document;

    #[test]
    fn permissions_are_added_and_removed_only_on_request() {
        let role = |rules: &str| document(&format!("{{metadata: {{name: r}}, rules: [{rules}]}}"));
        let rule =
            |verbs: &str| format!("{{apiGroups: [''], resources: [pods], verbs: [{verbs}]}}");
        let check = |manifest: &str, current: &str, remove_extra, operation, expected: &str| {
            let plan =
                plan(&role(&rule(manifest)), Some(&role(&rule(current))), "rules", remove_extra);
            let rules =
                format!("{}{expected}", rule(if remove_extra { manifest } else { current }));
            assert_eq!(
                (plan.operation, plan.object),
                (operation, role(&rules)),
                "{manifest} {current}"
            );
        };
        check("get", "get, list", false, Operation::Nothing, "");
        check("get", "'*'", false, Operation::Nothing, "");
        check("get, watch", "get", false, Operation::Update, &format!(", {}", rule("watch")));
        check("get", "get, list", true, Operation::Update, "");
        assert_eq!(plan(&role(""), None, "rules", false).operation, Operation::Create);
    }

    #[test]
    fn oversized_rule_is_not_expanded() {
        let many: Value = (0..5000).map(|at| Value::from(at.to_string())).collect();
        let fields = ["apiGroups", "resources", "resourceNames", "verbs"];
        let rule = Value::map(fields.map(|field| (field, many.clone())));
        assert_eq!(uncovered(std::slice::from_ref(&rule), std::slice::from_ref(&rule)), [rule]);
    }

    #[test]
    fn changed_role_ref_recreates_the_binding() {
        let binding = |role: &str, subjects: &str| {
            document(&format!("{{roleRef: {{name: {role}}}, subjects: [{subjects}]}}"))
        };
        let check = |manifest: Value, current: Value, operation| {
            assert_eq!(plan(&manifest, Some(&current), "subjects", false).operation, operation);
        };
        check(binding("a", ""), binding("b", ""), Operation::Recreate);
        check(binding("a", "{name: x}"), binding("a", "{name: y}"), Operation::Update);
        check(binding("a", "{name: x}"), binding("a", "{name: x}, {name: y}"), Operation::Nothing);
    }
}
