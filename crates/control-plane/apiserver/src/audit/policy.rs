//! The audit policy: which rule applies to a request, and what it has logged.
//!
//! Models apiserver/pkg/audit/policy/checker.go.

use orrery_api::Value;
use orrery_api::rpc::Access;

/// A rule of a policy.
#[derive(Clone, Copy)]
pub(super) struct Rule<'a> {
    policy: &'a Value,
    rule: &'a Value,
}

impl<'a> Rule<'a> {
    /// Returns the first rule that matches a request of `user`, unless its level is `None`.
    pub(super) fn find(policy: &'a Value, user: &Value, access: &Access) -> Option<Self> {
        let rule = policy.at("rules").items().iter().find(|rule| matches(rule, user, access))?;
        Some(Self { policy, rule }).filter(|it| it.level() != "None")
    }

    pub(super) fn level(self) -> &'a str {
        self.rule.at("level").text()
    }

    pub(super) fn logs_request(self) -> bool {
        self.level().starts_with("Request")
    }

    pub(super) fn logs_response(self) -> bool {
        self.level() == "RequestResponse"
    }

    pub(super) fn omits(self, stage: &str) -> bool {
        [self.policy, self.rule]
            .iter()
            .any(|it| it.at("omitStages").items().contains(&stage.into()))
    }

    /// Applies `omitManagedFields` to an object or a list.
    pub(super) fn trimmed(self, mut object: Value) -> Value {
        let setting = |of: &Value| of.at("omitManagedFields").as_bool();
        if setting(self.rule).or(setting(self.policy)) != Some(true) {
            return object;
        }
        if !object.at_path(&["metadata", "managedFields"]).is_null() {
            object.entry("metadata").make_map().remove("managedFields");
        }
        if !object.at("items").is_empty() {
            let items = object.at("items").items().iter().map(|it| self.trimmed(it.clone()));
            *object.entry("items") = items.collect();
        }
        object
    }
}

/// Models ruleMatches. Only resources and URLs have wildcards.
fn matches(rule: &Value, user: &Value, access: &Access) -> bool {
    let any = |list: &Value, test: &dyn Fn(&str) -> bool| {
        list.is_empty() || list.items().iter().any(|it| test(it.text()))
    };
    let is_member = |group: &str| user.at("groups").items().contains(&group.into());
    let matches_user_and_verb = any(rule.at("users"), &|it| it == user.at("username").text())
        && any(rule.at("userGroups"), &is_member)
        && any(rule.at("verbs"), &|it| access.verb == it);
    let groups = rule.at("resources");
    let namespaces = rule.at("namespaces");
    if groups.is_empty() && namespaces.is_empty() {
        let matches_path = |pattern: &str| match pattern.strip_suffix('*') {
            Some(prefix) => !access.path.is_empty() && access.path.starts_with(prefix),
            None => access.path == pattern,
        };
        return matches_user_and_verb && any(rule.at("nonResourceURLs"), &matches_path);
    }
    let matches_resource = |pattern: &str| match pattern.split_once('/') {
        None => pattern == "*" || access.resource == pattern && access.subresource.is_empty(),
        Some((resource, "*")) => access.resource == resource,
        Some((resource, subresource)) => {
            (resource == "*" || access.resource == resource) && access.subresource == subresource
        }
    };
    let matches_group = |group: &Value| {
        ["*", access.group.as_str()].contains(&group.at("group").text())
            && any(group.at("resources"), &matches_resource)
            && any(group.at("resourceNames"), &|it| access.name == it)
    };
    matches_user_and_verb
        && access.path.is_empty()
        && any(namespaces, &|it| access.namespace == it)
        && (groups.is_empty() || groups.items().iter().any(matches_group))
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::document;

    #[test]
    fn only_resources_and_urls_have_wildcards() {
        let user = document("{username: 'system:kube-proxy', groups: [a]}");
        let access =
            Access { resource: "pods".into(), subresource: "log".into(), ..Access::default() };
        let check = |rule: &str| matches(&document(rule), &user, &access);
        for resource in ["*", "*/log", "pods/*", "pods/log"] {
            assert!(check(&format!("resources: [{{group: '*', resources: ['{resource}']}}]")));
        }
        assert!(!check("resources: [{resources: [pods, 'po*']}]"));
        assert!(!check("users: ['system:*']") && !check("nonResourceURLs: ['*']"));
        assert!(check("userGroups: [a, b]"));
    }
}
