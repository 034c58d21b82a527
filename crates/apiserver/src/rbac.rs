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
pub struct Bindings(Set<(Str, Str, Str)>);

impl Bindings {
    /// Builds the index from all bindings in the cache.
    pub fn of(cache: &WatchCache) -> Self {
        let mut bindings = Self::default();
        for resource in [Resource::CLUSTERROLEBINDINGS, Resource::ROLEBINDINGS] {
            let all = cache.collection(resource).into_iter().flat_map(|all| all.iter());
            all.for_each(|binding| bindings.add(binding));
        }
        bindings
    }

    /// Applies a change to the index, ignoring other resources.
    pub fn follow(&mut self, change: &Change) {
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
    fn naming(&self, subjects: &[Str], namespace: &str) -> Vec<Str> {
        let mut names: Vec<Str> = Vec::new();
        for subject in subjects {
            let first = (subject.clone(), Str::from(namespace), Str::default());
            let found = self.0.range(first..).map(|(entry, ())| entry);
            let found = found.take_while(|(who, place, _)| who == subject && place == namespace);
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
        let who = subject_of(subject, &meta.namespace)?;
        Some((who, meta.namespace.clone(), meta.name.clone()))
    })
}

/// Returns the index key of a subject in a binding in `namespace`: the user name for users and
/// service accounts, and for groups the name behind a prefix that no user has. Models
/// appliesToUser.
fn subject_of(subject: &Value, namespace: &str) -> Option<Str> {
    let name = subject.at("name").text();
    match subject.at("kind").text() {
        "User" => Some(name.into()),
        "Group" => Some(group(name)),
        "ServiceAccount" => {
            let own = subject.at("namespace").text();
            let namespace = if own.is_empty() { namespace } else { own };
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
fn grants<'a>(cache: &'a WatchCache, who: &Subject, namespace: &str) -> Vec<Grant<'a>> {
    let mut subjects = vec![who.user.clone()];
    subjects.extend(who.groups.iter().map(|name| group(name)));
    let mut grants = Vec::new();
    for (resource, namespace) in
        [(Resource::CLUSTERROLEBINDINGS, ""), (Resource::ROLEBINDINGS, namespace)]
    {
        if resource == Resource::ROLEBINDINGS && namespace.is_empty() {
            continue;
        }
        for name in cache.bindings().naming(&subjects, namespace) {
            let binding = cache.get(resource, &Key::new(namespace, &name));
            grants.extend(binding.map(|binding| Grant { binding, role: role(cache, binding) }));
        }
    }
    grants
}

/// Returns the role that a binding references. Models GetRoleReferenceRules.
fn role<'a>(cache: &'a WatchCache, binding: &Object) -> Result<&'a Object, String> {
    let (resource, key) = role_named(binding.part("roleRef"), binding.namespace());
    let info = resource.info();
    let missing = || format!("{}.{} {} not found", info.singular, info.group, quote(key.name()));
    cache.get(resource, &key).ok_or_else(missing)
}

/// Resolves the `roleRef` of a binding in `namespace` to a resource and key.
pub fn role_named(reference: &Value, namespace: &str) -> (Resource, Key) {
    let name = reference.at("name").text();
    match reference.at("kind").text() {
        "Role" => (Resource::ROLES, Key::new(namespace, name)),
        _ => (Resource::CLUSTERROLES, Key::new("", name)),
    }
}

/// Returns the rules that apply to a user in a namespace.
pub fn rules(cache: &WatchCache, who: &Subject, namespace: &str) -> Vec<Value> {
    let roles = grants(cache, who, namespace).into_iter().filter_map(|grant| grant.role.ok());
    roles.flat_map(|role| role.part("rules").items()).cloned().collect()
}

/// Authorizes a request. `Ok` names the allowing binding; `Err` lists the missing roles, if any.
/// Models RBACAuthorizer Authorize.
pub fn decide(cache: &WatchCache, who: &Subject, access: &Access) -> Result<String, String> {
    let mut missing = Vec::new();
    for grant in grants(cache, who, &access.namespace) {
        match grant.role {
            Ok(role) if role.part("rules").items().iter().any(|rule| allows(rule, access)) => {
                return Ok(format!("RBAC: allowed by {}", describe(grant.binding, who)));
            }
            Ok(_) => {}
            Err(why) if missing.contains(&why) => {}
            Err(why) => missing.push(why),
        }
    }
    Err(match &missing[..] {
        [] => String::new(),
        [why] => format!("RBAC: {why}"),
        all => format!("RBAC: [{}]", all.join(", ")),
    })
}

/// Describes the binding that allowed a request. Models clusterRoleBindingDescriber and
/// roleBindingDescriber.
fn describe(binding: &Object, who: &Subject) -> String {
    let (name, namespace) = (binding.name(), binding.namespace());
    let place = if namespace.is_empty() { String::new() } else { format!("/{namespace}") };
    let role = binding.part("roleRef");
    let is_meant = |subject: &&Value| {
        let named = subject_of(subject, namespace);
        named.is_some_and(|named| match named.strip_prefix('\n') {
            Some(group) => who.groups.iter().any(|own| own == group),
            None => who.user == named,
        })
    };
    let subject = binding.part("subjects").items().iter().find(is_meant);
    let subject = subject.map_or_else(String::new, |subject| {
        let (kind, name) = (subject.at("kind").text(), subject.at("name").text());
        let own = subject.at("namespace").text();
        match kind {
            "ServiceAccount" => {
                let home = if own.is_empty() { namespace } else { own };
                format!("{kind} {}", quote(&format!("{name}/{home}")))
            }
            _ => format!("{kind} {}", quote(name)),
        }
    });
    format!(
        "{} {} of {} {} to {subject}",
        binding.resource().info().kind,
        quote(&format!("{name}{place}")),
        role.at("kind").text(),
        quote(role.at("name").text())
    )
}

/// Returns whether a rule allows `access`. Models RuleAllows.
pub fn allows(rule: &Value, access: &Access) -> bool {
    let holds = |field: &str, wanted: &str| {
        rule.at(field).items().iter().any(|item| item.text() == "*" || item.text() == wanted)
    };
    if !holds("verbs", &access.verb) {
        return false;
    }
    if !access.path.is_empty() {
        return rule.at("nonResourceURLs").items().iter().any(|path| match path.text() {
            "*" => true,
            path => match path.strip_suffix('*') {
                Some(start) => access.path.starts_with(start),
                None => access.path == path,
            },
        });
    }
    holds("apiGroups", &access.group) && names_resource(rule, access) && names_object(rule, access)
}

/// Models ResourceMatches.
fn names_resource(rule: &Value, access: &Access) -> bool {
    let (resource, part) = (access.resource.as_str(), access.subresource.as_str());
    rule.at("resources").items().iter().any(|item| match item.text().split_once('/') {
        None => item.text() == "*" || part.is_empty() && item.text() == resource,
        Some((of, named)) => !part.is_empty() && named == part && (of == "*" || of == resource),
    })
}

/// Models ResourceNameMatches.
fn names_object(rule: &Value, access: &Access) -> bool {
    let names = rule.at("resourceNames").items();
    names.is_empty() || names.iter().any(|name| name.text() == access.name)
}

#[cfg(test)]
mod tests {
    use super::*;
    use orrery_testkit::json;

    #[test]
    fn rules_allow_what_they_name() {
        let check = |rule: &str, access: &Access, expected: bool| {
            assert_eq!(allows(&json(rule), access), expected, "{rule} {access:?}");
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
    fn roles_and_bindings_count_as_they_are_now() {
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
        cache.hold(before.clone());
        let missing = r#"RBAC: clusterrole.rbac.authorization.k8s.io "look" not found"#;
        assert_eq!(decide(&cache, &jane, &in_dev("get")), Err(missing.into()));
        let role = r#"{"metadata":{"name":"look"},
            "rules":[{"verbs":["get"],"apiGroups":[""],"resources":["pods"]}]}"#;
        cache.hold(Object::load(Resource::CLUSTERROLES, &json(role)));
        let why =
            r#"RBAC: allowed by RoleBinding "users/dev" of ClusterRole "look" to User "jane""#;
        assert_eq!(decide(&cache, &jane, &in_dev("get")), Ok(why.into()));
        assert_eq!(decide(&cache, &jane, &in_dev("list")), Err(String::new()));

        let mut known = cache.bindings().clone();
        let after = binding(r#"{"kind":"ServiceAccount","name":"robot"}"#);
        known.follow(&Change::new(2, Some(before), Some(after.clone())));
        assert!(known.naming(&["jane".into()], "dev").is_empty());
        assert_eq!(known.naming(&[robot.into()], "dev"), ["users"]);
        assert!(known.naming(&[robot.into()], "de").is_empty());
        known.follow(&Change::new(3, Some(after), None));
        assert!(known.0.is_empty());
    }
}
