//! RBAC policy rules formatted for display: one row per resource, with all its allowed verbs.
//!
//! Models pkg/apis/rbac/v1 evaluation_helpers.go and kubectl/pkg/describe BreakdownRule,
//! CompactRules and CombineResourceGroup.

use orrery_api::Value;
use orrery_sim::SharedSort;

/// The verbs allowed on one resource or non-resource URL.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Rule {
    verbs: Vec<String>,
    group: Option<String>,
    resource: Option<String>,
    name: Option<String>,
    path: Option<String>,
}

/// Breaks rules down into one per resource, resource name and URL, merges their verbs, and sorts
/// them for display.
pub fn compacted(rules: &[Value]) -> Vec<Rule> {
    let mut all: Vec<Rule> = Vec::new();
    for rule in rules {
        let texts = |field: &str| -> Vec<String> {
            rule.at(field).items().iter().map(|item| item.text().to_owned()).collect()
        };
        let some = |field: &str| -> Vec<Option<String>> {
            let all: Vec<Option<String>> = texts(field).into_iter().map(Some).collect();
            if all.is_empty() { vec![None] } else { all }
        };
        let verbs = texts("verbs");
        for group in texts("apiGroups") {
            for resource in texts("resources") {
                for name in some("resourceNames") {
                    let (group, resource) = (Some(group.clone()), Some(resource.clone()));
                    add(&mut all, Rule { group, resource, name, ..Rule::default() }, &verbs);
                }
            }
        }
        for path in texts("nonResourceURLs") {
            // Non-resource URLs are never merged.
            let path = Some(path);
            all.push(Rule { path, verbs: verbs.clone(), ..Rule::default() });
        }
    }
    all.shared_sort_by_key(Rule::order);
    all
}

fn add(all: &mut Vec<Rule>, rule: Rule, verbs: &[String]) {
    let same = |other: &&mut Rule| {
        other.path.is_none()
            && (&other.group, &other.resource, &other.name)
                == (&rule.group, &rule.resource, &rule.name)
    };
    match all.iter_mut().find(same) {
        Some(known) => {
            for verb in verbs {
                if !known.verbs.contains(verb) {
                    known.verbs.push(verb.clone());
                }
            }
        }
        None => all.push(Rule { verbs: verbs.to_vec(), ..rule }),
    }
}

impl Rule {
    /// Returns the table cells: resource, non-resource URLs, resource names and verbs.
    pub fn cells(&self) -> [String; 4] {
        let list = |one: &Option<String>| format!("[{}]", one.as_deref().unwrap_or_default());
        [self.what(), list(&self.path), list(&self.name), format!("[{}]", self.verbs.join(" "))]
    }

    /// Formats the resource, such as `deployments.apps/scale`.
    fn what(&self) -> String {
        let Some(resource) = &self.resource else { return String::new() };
        let (plural, part) = resource.split_once('/').unwrap_or((resource, ""));
        let mut what = plural.to_owned();
        if let Some(group) = self.group.as_deref().filter(|group| !group.is_empty()) {
            what += &format!(".{group}");
        }
        if !part.is_empty() {
            what += &format!("/{part}");
        }
        what
    }

    /// Returns the sort key. Upstream sorts by the Go string form of a rule.
    fn order(&self) -> String {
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
    fn a_line_for_each_resource() {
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
