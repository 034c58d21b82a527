//! The RBAC authorizer: resolves a user's bindings to the current rules of their roles.
//!
//! Models plugin/pkg/auth/authorizer/rbac and pkg/registry/rbac/validation/rule.go. Invariant: the
//! cost of a decision grows with the user's bindings, not with the cluster's.

use super::cache::WatchCache;
use orrery_api::rpc::{Access, Subject};
use orrery_api::{Change, Key, Object, Resource, Str, Value, quote};
use orrery_sim::{Set, SharedSort};

/// An index of bindings by subject: (subject, binding namespace, binding name).
#[derive(Clone, Debug, Default)]
pub(crate) struct BindingIndex(Set<(Str, Str, Str)>);

impl BindingIndex {
    /// Builds the index from all bindings in the cache.
    pub(crate) fn of(cache: &WatchCache) -> Self {
        let mut bindings = Self::default();
        for resource in [Resource::CLUSTERROLEBINDINGS, Resource::ROLEBINDINGS] {
            let all = cache.collection(resource).into_iter().flat_map(|all| all.iter());
            all.for_each(|binding| bindings.add(binding));
        }
        bindings
    }

    /// Applies a change to the index, ignoring other resources.
    pub(crate) fn apply_change(&mut self, change: &Change) {
        let resource = change.object().resource();
        if matches!(resource, Resource::CLUSTERROLEBINDINGS | Resource::ROLEBINDINGS) {
            for entry in change.before.iter().flat_map(entries) {
                self.0.remove(&entry);
            }
            change.after.iter().for_each(|binding| self.add(binding));
        }
    }

    fn add(&mut self, binding: &Object) {
        entries(binding).for_each(|entry| _ = self.0.add(entry));
    }

    /// Returns the names of the bindings in `namespace` (empty for ClusterRoleBindings) that
    /// include one of `subjects`.
    fn names_for(&self, subjects: &[Str], namespace: &str) -> Vec<Str> {
        let mut names: Vec<Str> = Vec::new();
        for subject in subjects {
            let first = (subject.clone(), Str::from(namespace), Str::default());
            let found = self.0.range(first..).map(|(entry, ())| entry);
            let found = found.take_while(|(entry_subject, entry_namespace, _)| {
                entry_subject == subject && entry_namespace == namespace
            });
            names.extend(found.map(|(_, _, name)| name.clone()));
        }
        names.shared_sort();
        names.dedup();
        names
    }
}

/// Returns the index entries of a binding, one per subject.
fn entries(binding: &Object) -> impl Iterator<Item = (Str, Str, Str)> {
    let meta = binding.meta();
    binding.part("subjects").items().iter().filter_map(|subject| {
        let key = subject_key(subject, &meta.namespace)?;
        Some((key, meta.namespace.clone(), meta.name.clone()))
    })
}

/// Returns the index key of a subject in a binding in `namespace`: the user name for users and
/// service accounts, and for groups the name behind a prefix that no user has. Models
/// appliesToUser.
fn subject_key(subject: &Value, namespace: &str) -> Option<Str> {
    let name = subject.at("name").text();
    match subject.at("kind").text() {
        "User" => Some(name.into()),
        "Group" => Some(group(name)),
        "ServiceAccount" => {
            let subject_namespace = subject.at("namespace").text();
            let namespace =
                if subject_namespace.is_empty() { namespace } else { subject_namespace };
            let is_complete = !namespace.is_empty();
            is_complete.then(|| ["system:serviceaccount:", namespace, ":", name].concat().into())
        }
        _ => None,
    }
}

fn group(name: &str) -> Str {
    ["\n", name].concat().into()
}

/// A binding and its role, or the error if the role is missing.
struct Grant<'a> {
    binding: &'a Object,
    role: Result<&'a Object, String>,
}

/// Returns a user's grants in a namespace, ClusterRoleBindings first. Models VisitRulesFor.
fn grants<'a>(
    cache: &'a WatchCache,
    user: &Subject,
    namespace: &str,
) -> impl Iterator<Item = Grant<'a>> {
    let mut subjects = vec![user.user.clone()];
    subjects.extend(user.groups.iter().map(|name| group(name)));
    let in_namespace = (!namespace.is_empty()).then_some((Resource::ROLEBINDINGS, namespace));
    let scopes = [(Resource::CLUSTERROLEBINDINGS, "")].into_iter().chain(in_namespace);
    let bindings = scopes.flat_map(move |(resource, namespace)| {
        let names = cache.bindings().names_for(&subjects, namespace).into_iter();
        names.filter_map(move |name| cache.get(resource, &Key::new(namespace, &name)))
    });
    bindings.map(|binding| Grant { binding, role: role(cache, binding) })
}

/// Returns the role that a binding references. Models GetRoleReferenceRules.
fn role<'a>(cache: &'a WatchCache, binding: &Object) -> Result<&'a Object, String> {
    let (resource, key) = resolve_role_ref(binding.part("roleRef"), binding.namespace());
    let info = resource.info();
    let missing = || format!("{}.{} {} not found", info.singular, info.group, quote(key.name()));
    cache.get(resource, &key).ok_or_else(missing)
}

/// Resolves the `roleRef` of a binding in `namespace` to a resource and key.
pub(crate) fn resolve_role_ref(reference: &Value, namespace: &str) -> (Resource, Key) {
    let name = reference.at("name").text();
    match reference.at("kind").text() {
        "Role" => (Resource::ROLES, Key::new(namespace, name)),
        _ => (Resource::CLUSTERROLES, Key::new("", name)),
    }
}

/// Returns the rules that apply to a user in a namespace.
pub(crate) fn rules(cache: &WatchCache, user: &Subject, namespace: &str) -> Vec<Value> {
    let roles = grants(cache, user, namespace).filter_map(|grant| grant.role.ok());
    roles.flat_map(|role| role.part("rules").items()).cloned().collect()
}

/// Returns the names of the roles that a user is bound to in a namespace, but that do not exist.
pub(crate) fn missing_roles(cache: &WatchCache, user: &Subject, namespace: &str) -> Vec<Str> {
    let dangling = grants(cache, user, namespace).filter(|grant| grant.role.is_err());
    dangling.map(|grant| grant.binding.part("roleRef").at("name").text().into()).collect()
}

/// Authorizes a request. `Ok` is the allowing binding; `Err` lists the missing roles, if any.
/// Models RBACAuthorizer Authorize.
pub(crate) fn authorize<'a>(
    cache: &'a WatchCache,
    user: &Subject,
    access: &Access,
) -> Result<&'a Object, String> {
    let mut missing = Vec::new();
    for grant in grants(cache, user, &access.namespace) {
        match grant.role {
            Ok(role) if role.part("rules").items().iter().any(|rule| rule_allows(rule, access)) => {
                return Ok(grant.binding);
            }
            Ok(_) => {}
            Err(reason) if missing.contains(&reason) => {}
            Err(reason) => missing.push(reason),
        }
    }
    Err(match &missing[..] {
        [] => String::new(),
        [reason] => format!("RBAC: {reason}"),
        all => format!("RBAC: [{}]", all.join(", ")),
    })
}

/// Returns the reason of an access review that `binding` allowed.
pub(crate) fn allow_reason(binding: &Object, user: &Subject) -> String {
    format!("RBAC: allowed by {}", describe(binding, user))
}

/// Describes the binding that allowed a request. Models clusterRoleBindingDescriber and
/// roleBindingDescriber.
fn describe(binding: &Object, user: &Subject) -> String {
    let name = binding.name();
    let namespace = binding.namespace();
    let suffix = if namespace.is_empty() { String::new() } else { format!("/{namespace}") };
    let role = binding.part("roleRef");
    let applies = |subject: &&Value| {
        let named = subject_key(subject, namespace);
        named.is_some_and(|named| match named.strip_prefix('\n') {
            Some(group) => user.groups.iter().any(|value| value == group),
            None => user.user == named,
        })
    };
    let subject = binding.part("subjects").items().iter().find(applies);
    let subject = subject.map_or_else(String::new, |subject| {
        let kind = subject.at("kind").text();
        let name = subject.at("name").text();
        let value = subject.at("namespace").text();
        match kind {
            "ServiceAccount" => {
                let account_namespace = if value.is_empty() { namespace } else { value };
                format!("{kind} {}", quote(&format!("{name}/{account_namespace}")))
            }
            _ => format!("{kind} {}", quote(name)),
        }
    });
    format!(
        "{} {} of {} {} to {subject}",
        binding.resource().info().kind,
        quote(&format!("{name}{suffix}")),
        role.at("kind").text(),
        quote(role.at("name").text())
    )
}

/// Returns whether a rule allows `access`. Models RuleAllows.
pub(crate) fn rule_allows(rule: &Value, access: &Access) -> bool {
    let contains = |field: &str, value: &str| {
        rule.at(field).items().iter().any(|item| item.text() == "*" || item.text() == value)
    };
    if !contains("verbs", &access.verb) {
        return false;
    }
    if !access.path.is_empty() {
        return rule.at("nonResourceURLs").items().iter().any(|path| match path.text() {
            "*" => true,
            path => match path.strip_suffix('*') {
                Some(prefix) => access.path.starts_with(prefix),
                None => access.path == path,
            },
        });
    }
    contains("apiGroups", &access.group)
        && resource_matches(rule, access)
        && resource_name_matches(rule, access)
}

/// Models ResourceMatches.
fn resource_matches(rule: &Value, access: &Access) -> bool {
    let resource = access.resource.as_str();
    let subresource = access.subresource.as_str();
    rule.at("resources").items().iter().any(|item| match item.text().split_once('/') {
        None => item.text() == "*" || subresource.is_empty() && item.text() == resource,
        Some((parent, named)) => {
            !subresource.is_empty() && named == subresource && (parent == "*" || parent == resource)
        }
    })
}

/// Models ResourceNameMatches.
fn resource_name_matches(rule: &Value, access: &Access) -> bool {
    let names = rule.at("resourceNames").items();
    names.is_empty() || names.iter().any(|name| name.text() == access.name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::json;

    #[test]
    fn rules_match_verbs_resources_names_and_urls() {
        let check = |rule: &str, access: &Access, expected: bool| {
            assert_eq!(rule_allows(&json(rule), access), expected, "{rule} {access:?}");
        };
        let pods = Access { verb: "get".into(), resource: "pods".into(), ..Access::default() };
        let log = Access { subresource: "log".into(), ..pods.clone() };
        let rule = r#"{"verbs":["get","list"],"apiGroups":[""],"resources":["pods"]}"#;
        check(rule, &pods, true);
        check(rule, &log, false);
        check(r#"{"verbs":["get"],"apiGroups":[""],"resources":["*/log"]}"#, &log, true);
        check(r#"{"verbs":["get"],"apiGroups":[""],"resources":["*/log"]}"#, &pods, false);
        check(r#"{"verbs":["*"],"apiGroups":["*"],"resources":["*"]}"#, &log, true);
        check(r#"{"verbs":["list"],"apiGroups":[""],"resources":["pods"]}"#, &pods, false);
        check(r#"{"verbs":["get"],"apiGroups":["apps"],"resources":["pods"]}"#, &pods, false);
        let one = r#"{"verbs":["get"],"apiGroups":[""],"resources":["pods"],
            "resourceNames":["web"]}"#;
        check(one, &pods, false);
        check(one, &Access { name: "web".into(), ..pods }, true);
        let path = Access { verb: "get".into(), path: "/api/v1".into(), ..Access::default() };
        check(r#"{"verbs":["get"],"nonResourceURLs":["/api/*"]}"#, &path, true);
        check(r#"{"verbs":["get"],"nonResourceURLs":["/api"]}"#, &path, false);
        check(rule, &path, false);
    }

    /// Returns a RoleBinding in namespace `dev` for the ClusterRole `look`.
    fn binding(subject: &str) -> Object {
        let text = format!(
            r#"{{"metadata":{{"name":"users","namespace":"dev"}},
                "roleRef":{{"kind":"ClusterRole","name":"look"}},"subjects":[{subject}]}}"#
        );
        Object::load(Resource::ROLEBINDINGS, &json(&text))
    }

    #[test]
    fn decisions_track_role_and_binding_changes() {
        let mut cache = WatchCache::default();
        let jane = Subject { user: "jane".into(), ..Subject::default() };
        let robot = "system:serviceaccount:dev:robot";
        let in_dev = |verb: &str| Access {
            verb: verb.into(),
            resource: "pods".into(),
            namespace: "dev".into(),
            ..Access::default()
        };
        let before = binding(r#"{"kind":"User","name":"jane"}"#);
        cache.insert(before.clone());
        let missing = r#"RBAC: clusterrole.rbac.authorization.k8s.io "look" not found"#;
        assert_eq!(authorize(&cache, &jane, &in_dev("get")), Err(missing.into()));
        let role = r#"{"metadata":{"name":"look"},
            "rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}]}"#;
        cache.insert(Object::load(Resource::CLUSTERROLES, &json(role)));
        let allowing = authorize(&cache, &jane, &in_dev("get")).unwrap();
        let reason =
            r#"RBAC: allowed by RoleBinding "users/dev" of ClusterRole "look" to User "jane""#;
        assert_eq!(allow_reason(allowing, &jane), reason);
        assert_eq!(authorize(&cache, &jane, &in_dev("list")), Err(String::new()));

        let mut index = cache.bindings().clone();
        let after = binding(r#"{"kind":"ServiceAccount","name":"robot"}"#);
        index.apply_change(&Change::new(2, Some(before), Some(after.clone())));
        assert!(index.names_for(&["jane".into()], "dev").is_empty());
        assert_eq!(index.names_for(&[robot.into()], "dev"), ["users"]);
        assert!(index.names_for(&[robot.into()], "de").is_empty());
        index.apply_change(&Change::new(3, Some(after), None));
        assert!(index.0.is_empty());
    }
}
