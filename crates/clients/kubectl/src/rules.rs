//! RBAC policy rules formatted for display: one row per resource, with all its allowed verbs.
//!
//! Models pkg/apis/rbac/v1 evaluation_helpers.go and kubectl/pkg/describe BreakdownRule,
//! CompactRules and CombineResourceGroup.

use orrery_api::Value;
use orrery_sim::SharedSort;

/// The verbs allowed on one resource or non-resource URL.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct CompactRule {
    verbs: Vec<String>,
    group: Option<String>,
    resource: Option<String>,
    name: Option<String>,
    path: Option<String>,
}

/// Breaks rules down into one per resource, resource name and URL, merges their verbs, and sorts
/// them for display.
pub fn compacted(rules: &[Value]) -> Vec<CompactRule> {
    let mut all: Vec<CompactRule> = Vec::new();
    for rule in rules {
        let strings = |field: &str| -> Vec<String> {
            rule.at(field).items().iter().map(|item| item.text().to_owned()).collect()
        };
        let strings_or_none = |field: &str| -> Vec<Option<String>> {
            let all: Vec<Option<String>> = strings(field).into_iter().map(Some).collect();
            if all.is_empty() { vec![None] } else { all }
        };
        let verbs = strings("verbs");
        for group in strings("apiGroups") {
            for resource in strings("resources") {
                for name in strings_or_none("resourceNames") {
                    let group = Some(group.clone());
                    let resource = Some(resource.clone());
                    add(
                        &mut all,
                        CompactRule { group, resource, name, ..CompactRule::default() },
                        &verbs,
                    );
                }
            }
        }
        for path in strings("nonResourceURLs") {
            // Non-resource URLs are never merged.
            let path = Some(path);
            all.push(CompactRule { path, verbs: verbs.clone(), ..CompactRule::default() });
        }
    }
    all.shared_sort_by_key(CompactRule::sort_key);
    all
}

fn add(all: &mut Vec<CompactRule>, rule: CompactRule, verbs: &[String]) {
    let same = |other: &&mut CompactRule| {
        other.path.is_none()
            && (&other.group, &other.resource, &other.name)
                == (&rule.group, &rule.resource, &rule.name)
    };
    match all.iter_mut().find(same) {
        Some(existing) => {
            for verb in verbs {
                if !existing.verbs.contains(verb) {
                    existing.verbs.push(verb.clone());
                }
            }
        }
        None => all.push(CompactRule { verbs: verbs.to_vec(), ..rule }),
    }
}

impl CompactRule {
    /// Returns the table cells: resource, non-resource URLs, resource names and verbs.
    pub fn cells(&self) -> [String; 4] {
        let list = |one: &Option<String>| format!("[{}]", one.as_deref().unwrap_or_default());
        [
            self.qualified_resource(),
            list(&self.path),
            list(&self.name),
            format!("[{}]", self.verbs.join(" ")),
        ]
    }

    /// Formats the resource, such as `deployments.apps/scale`.
    fn qualified_resource(&self) -> String {
        let Some(resource) = &self.resource else { return String::new() };
        let (plural, subresource) = resource.split_once('/').unwrap_or((resource, ""));
        let mut qualified = plural.to_owned();
        if let Some(group) = self.group.as_deref().filter(|group| !group.is_empty()) {
            qualified += &format!(".{group}");
        }
        if !subresource.is_empty() {
            qualified += &format!("/{subresource}");
        }
        qualified
    }

    /// Returns the sort key. Upstream sorts by the Go string form of a rule.
    fn sort_key(&self) -> String {
        let list = |one: &Option<String>| one.as_deref().unwrap_or_default().to_owned();
        format!(
            "{}],APIGroups:[{}],Resources:[{}],ResourceNames:[{}],NonResourceURLs:[{}],}}",
            self.verbs.join(" "),
            list(&self.group),
            list(&self.resource),
            list(&self.name),
            list(&self.path)
        )
    }
}

/// Formats a rule as Go's `%+v` does.
pub fn go_rule(rule: &Value) -> String {
    let list = |field: &str| {
        let items: Vec<&str> = rule.at(field).items().iter().map(Value::text).collect();
        items.join(" ")
    };
    format!(
        "{{Verbs:[{}] APIGroups:[{}] Resources:[{}] ResourceNames:[{}] NonResourceURLs:[{}]}}",
        list("verbs"),
        list("apiGroups"),
        list("resources"),
        list("resourceNames"),
        list("nonResourceURLs")
    )
}

/// Formats a subject as Go's `%+v` does.
pub fn go_subject(subject: &Value) -> String {
    let text = |field: &str| subject.at(field).text();
    format!(
        "{{Kind:{} APIGroup:{} Name:{} Namespace:{}}}",
        text("kind"),
        text("apiGroup"),
        text("name"),
        text("namespace")
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_manifest as manifest;

    #[test]
    fn rules_compact_to_one_row_per_resource() {
        let rules = r#"[
            {"apiGroups":[""],"resources":["pods","pods/log"],"verbs":["get","list"]},
            {"apiGroups":[""],"resources":["pods"],"verbs":["watch","get"]},
            {"apiGroups":["apps"],"resources":["deployments/scale"],"verbs":["get"],
             "resourceNames":["web"]},
            {"nonResourceURLs":["/a","/a/*"],"verbs":["get"]}]"#;
        let rules = manifest::parse_json(rules).unwrap();
        let lines: Vec<String> =
            compacted(rules.items()).iter().map(|rule| rule.cells().join("|")).collect();
        assert_eq!(
            lines,
            [
                "pods|[]|[]|[get list watch]",
                "pods/log|[]|[]|[get list]",
                "|[/a/*]|[]|[get]",
                "|[/a]|[]|[get]",
                "deployments.apps/scale|[]|[web]|[get]",
            ]
        );
    }
}
