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
const RIGHTS_MAX: usize = 10_000;

/// Returns each single permission in `wanted` that `rules` do not grant. Models Covers. Unlike
/// upstream, a rule that expands to too many permissions is returned whole as not granted.
pub fn uncovered(rules: &[Value], wanted: &[Value]) -> Vec<Value> {
    let mut left = RIGHTS_MAX;
    let mut missing = Vec::new();
    for rule in wanted {
        match left.checked_sub(count(rule)) {
            Some(rest) => {
                left = rest;
                let single = broken_down(rule).into_iter();
                missing.extend(single.filter(|right| !rules.iter().any(|own| covers(own, right))));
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
fn broken_down(rule: &Value) -> Vec<Value> {
    let one = |value: &Value| Value::from(vec![value.clone()]);
    let mut rights = Vec::new();
    for group in rule.at("apiGroups").items() {
        for resource in rule.at("resources").items() {
            for verb in rule.at("verbs").items() {
                let right = Value::map([
                    ("apiGroups", one(group)),
                    ("resources", one(resource)),
                    ("verbs", one(verb)),
                ]);
                let names = rule.at("resourceNames").items();
                rights.extend(names.is_empty().then(|| right.clone()));
                rights.extend(names.iter().map(|name| {
                    let mut right = right.clone();
                    *right.entry("resourceNames") = one(name);
                    right
                }));
            }
        }
    }
    for path in rule.at("nonResourceURLs").items() {
        for verb in rule.at("verbs").items() {
            rights.push(Value::map([("nonResourceURLs", one(path)), ("verbs", one(verb))]));
        }
    }
    rights
}

/// Returns whether `rule` grants a single permission. Models ruleCovers.
fn covers(rule: &Value, right: &Value) -> bool {
    let wanted = |field: &str| right.at(field).items().first().map_or("", Value::text);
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
    let part = resource.split_once('/').map(|(_, part)| format!("*/{part}"));
    let names = rule.at("resourceNames").items();
    let name = wanted("resourceNames");
    has("apiGroups", wanted("apiGroups"))
        && (has("resources", resource) || part.is_some_and(|part| has("resources", &part)))
        && (names.is_empty() || !name.is_empty() && names.iter().any(|item| item.text() == name))
}

/// Returns whether the object opts out of reconciliation.
pub fn is_protected(object: &Value) -> bool {
    object.at_path(&AUTOUPDATE).text() == "false"
}

/// Reconciles `existing` with the manifest `expected`. `part` is `rules` or `subjects`;
/// `remove_extra` drops entries that are not expected. Models computeReconciledRole and
/// computeReconciledRoleBinding.
pub fn plan(expected: &Value, existing: Option<&Value>, part: &'static str, removes: bool) -> Plan {
    let wanted = expected.at(part).items();
    let anew = |operation, missing: &[Value]| Plan {
        object: expected.clone(),
        operation,
        missing: missing.to_vec(),
        extra: Vec::new(),
    };
    let Some(existing) = existing else { return anew(Operation::Create, wanted) };
    if expected.at("roleRef") != existing.at("roleRef") {
        return anew(Operation::Recreate, &[]);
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
    let there = existing.at(part).items();
    let (missing, extra) = match part {
        "rules" => (uncovered(there, wanted), uncovered(wanted, there)),
        _ => {
            let without = |all: &[Value], others: &[Value]| -> Vec<Value> {
                all.iter().filter(|item| !others.contains(item)).cloned().collect()
            };
            (without(wanted, there), without(there, wanted))
        }
    };
    if removes && !(missing.is_empty() && extra.is_empty()) {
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
    fn rights_are_added_and_taken_away_only_when_asked() {
        let role = |rules: &str| document(&format!("{{metadata: {{name: r}}, rules: [{rules}]}}"));
        let rule =
            |verbs: &str| format!("{{apiGroups: [''], resources: [pods], verbs: [{verbs}]}}");
        let check = |file: &str, there: &str, removes, operation, expected: &str| {
            let plan = plan(&role(&rule(file)), Some(&role(&rule(there))), "rules", removes);
            let rules = format!("{}{expected}", rule(if removes { file } else { there }));
            assert_eq!((plan.operation, plan.object), (operation, role(&rules)), "{file} {there}");
        };
        check("get", "get, list", false, Operation::Nothing, "");
        check("get", "'*'", false, Operation::Nothing, "");
        check("get, watch", "get", false, Operation::Update, &format!(", {}", rule("watch")));
        check("get", "get, list", true, Operation::Update, "");
        assert_eq!(plan(&role(""), None, "rules", false).operation, Operation::Create);
    }

    #[test]
    fn a_rule_of_countless_rights_is_not_counted_out() {
        let many: Value = (0..5000).map(|at| Value::from(at.to_string())).collect();
        let fields = ["apiGroups", "resources", "resourceNames", "verbs"];
        let rule = Value::map(fields.map(|field| (field, many.clone())));
        assert_eq!(uncovered(std::slice::from_ref(&rule), std::slice::from_ref(&rule)), [rule]);
    }

    #[test]
    fn another_role_needs_another_binding() {
        let binding = |role: &str, subjects: &str| {
            document(&format!("{{roleRef: {{name: {role}}}, subjects: [{subjects}]}}"))
        };
        let check = |file: Value, there: Value, operation| {
            assert_eq!(plan(&file, Some(&there), "subjects", false).operation, operation);
        };
        check(binding("a", ""), binding("b", ""), Operation::Recreate);
        check(binding("a", "{name: x}"), binding("a", "{name: y}"), Operation::Update);
        check(binding("a", "{name: x}"), binding("a", "{name: x}, {name: y}"), Operation::Nothing);
    }
}
