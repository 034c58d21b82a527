//! Turns roles and bindings into `kubectl auth can-i` goals: what a subject may do, and the nearest
//! things that it may not.

use super::{Comparison, all, listed, word};
use crate::task::outcomes::{Change, DraftGoal, key};
use orrery_api::{Resource, Value};
use orrery_cluster::Session;

const VERBS: [&str; 7] = ["get", "list", "watch", "create", "update", "patch", "delete"];
/// A role that the solution leaves as it is counts as large from this many resources on. Only a
/// sample of its verbs and resources is asked for.
const LARGE_ROLE: usize = 6;
const SAMPLE_VERBS: [&str; 3] = ["list", "create", "delete"];
const SAMPLE_RESOURCES: [&str; 3] = ["pods", "deployments.apps", "secrets"];
/// The resources that a role grants by mistake if it has a wildcard, or is a built-in one.
const OTHER_RESOURCES: [&str; 4] = ["secrets", "configmaps", "pods", "deployments.apps"];
/// Maximum number of subjects, and of resources for each, that are asked about.
const ASKED_MAX: usize = 12;

/// A subject with a role.
#[derive(PartialEq)]
struct Grant {
    /// The subject's name in a sentence.
    label: [String; 2],
    /// kubectl's flags for the subject, and for one that is like it.
    flags: String,
    stranger: String,
    /// The commands that bind a role which has no binding, each followed by `&&`.
    preparation: String,
    /// The namespace in which the role applies; empty for all.
    namespace: String,
    role: (String, String),
}

/// A resource as `kubectl auth can-i` takes it, with the verbs that a rule names for it.
struct Target {
    /// `pods`, `deployments.apps` or `/healthz`.
    resource: String,
    subresource: String,
    name: String,
    verbs: Vec<String>,
}

pub(super) fn is_about(change: &Change) -> bool {
    is_role(change) || matches!(change.kind(), "RoleBinding" | "ClusterRoleBinding")
}

fn is_role(change: &Change) -> bool {
    matches!(change.kind(), "Role" | "ClusterRole")
}

fn owned_key(object: &Value) -> (String, String) {
    let (namespace, name) = key(object);
    (namespace.to_owned(), name.to_owned())
}

/// Returns the namespace and the name of a binding's role.
fn role_of(binding: &Value) -> (String, String) {
    let role = binding.at("roleRef");
    let namespace = if role.at("kind").text() == "Role" { key(binding).0 } else { "" };
    (namespace.to_owned(), role.at("name").text().to_owned())
}

impl Comparison<'_> {
    pub(super) fn access(self, changes: &[Change]) -> Vec<DraftGoal> {
        let roles = changes.iter().filter(|it| is_role(it));
        let roles: Vec<(String, String)> = roles.map(|it| owned_key(it.object())).collect();
        let mut goals: Vec<DraftGoal> = Vec::new();
        for grant in self.grants(changes, &roles).iter().take(ASKED_MAX) {
            for goal in self.goals_of(grant, roles.contains(&grant.role)) {
                if goals.iter().all(|it| it.condition != goal.condition) {
                    goals.push(goal);
                }
            }
        }
        goals
    }

    /// Returns the grants that the solution has made, changed or taken away.
    fn grants(self, changes: &[Change], roles: &[(String, String)]) -> Vec<Grant> {
        let kinds = [Resource::ROLEBINDINGS, Resource::CLUSTERROLEBINDINGS];
        let present = kinds.into_iter().flat_map(|it| all(self.solved, it));
        let mut bindings: Vec<Value> = present.filter(|it| roles.contains(&role_of(it))).collect();
        let changed = changes.iter().filter(|it| is_about(it) && !is_role(it));
        bindings.extend(changed.flat_map(|it| it.new.iter().chain(&it.old)).cloned());
        let mut grants: Vec<Grant> = Vec::new();
        for binding in &bindings {
            for subject in binding.at("subjects").items() {
                let grant = Grant::of(binding, subject);
                grants.extend((!grants.contains(&grant)).then_some(grant));
            }
        }
        let written = changes.iter().filter(|it| is_role(it)).filter_map(|it| it.new.as_ref());
        for role in written.map(owned_key) {
            if grants.iter().all(|it| it.role != role) {
                grants.push(Grant::to_anybody(role));
            }
        }
        grants
    }

    fn goals_of(self, grant: &Grant, is_role_changed: bool) -> Vec<DraftGoal> {
        let mut targets: Vec<Target> = Vec::new();
        for session in [self.solved, self.start] {
            add_targets(&rules(session, &grant.role), &mut targets);
        }
        let is_sample = !is_role_changed && targets.len() >= LARGE_ROLE;
        if is_sample {
            targets = SAMPLE_RESOURCES.map(|it| Target::of(it, "")).into();
        }
        let mut goals = Vec::new();
        let mut allowed: Option<(&str, &Target)> = None;
        let mut refusals: Vec<(Vec<&str>, &Target)> = Vec::new();
        for target in targets.iter().take(ASKED_MAX) {
            let verbs = if is_sample { SAMPLE_VERBS.into() } else { target.asked_verbs() };
            let mut refused = Vec::new();
            for verb in verbs {
                let goal = self.may(grant, verb, target);
                match goal.is_some() {
                    true => allowed = allowed.or(Some((verb, target))),
                    false => refused.push(verb),
                }
                goals.extend(goal);
            }
            refusals.push((refused, target));
        }
        let proof = allowed.map(|(verb, target)| grant.question(verb, target, &grant.namespace));
        let denial = Denial { comparison: self, grant, proof };
        goals.extend(refusals.iter().filter_map(|(verbs, target)| denial.of_verbs(verbs, target)));
        if let Some((verb, target)) = allowed {
            goals.extend(denial.of_other_resources(verb, &targets));
            goals.extend(denial.of_other_names(verb, target));
            goals.extend(denial.of_other_namespaces(verb, target));
            goals.extend(denial.of_strangers(verb, target));
        }
        goals
    }

    fn may(self, grant: &Grant, verb: &str, target: &Target) -> Option<DraftGoal> {
        let question = grant.question(verb, target, &grant.namespace);
        let [subject, subject_ko] = &grant.label;
        let [place, place_ko] = grant.place(target);
        let name = target.label();
        self.tried(
            format!("{}kubectl auth can-i {question}", grant.preparation),
            [
                format!("{subject} can {verb} {name}{place}."),
                format!("{subject_ko}: {place_ko}{name} {verb} 권한 있음"),
            ],
        )
    }
}

/// Makes the goals that a subject may not do something.
struct Denial<'a> {
    comparison: Comparison<'a>,
    grant: &'a Grant,
    /// A question whose answer is yes. Without it, a role that grants nothing would earn credit.
    proof: Option<String>,
}

impl Denial<'_> {
    fn goal(&self, questions: &[String], [en, ko]: [String; 2]) -> Option<DraftGoal> {
        questions.first()?;
        let proof = self.proof.iter().map(|it| format!("can {it}"));
        let tests: Vec<String> =
            proof.chain(questions.iter().map(|it| format!("! can {it}"))).collect();
        let line = format!(
            "can() {{ kubectl auth can-i -q \"$@\" 2>/dev/null; }}; {}{}",
            self.grant.preparation,
            tests.join(" && ")
        );
        let [subject, subject_ko] = &self.grant.label;
        let name = match self.proof {
            Some(_) => [
                format!("{subject} has that access, but {en}."),
                format!("{subject_ko}: 위 권한은 있고, {ko}"),
            ],
            None => [format!("{subject} {en}."), format!("{subject_ko}: {ko}")],
        };
        self.comparison.tried(line, name)
    }

    fn question(&self, verb: &str, target: &Target) -> String {
        self.grant.question(verb, target, &self.grant.namespace)
    }

    fn of_verbs(&self, verbs: &[&str], target: &Target) -> Option<DraftGoal> {
        let questions: Vec<String> = verbs.iter().map(|verb| self.question(verb, target)).collect();
        let name = target.label();
        let en = format!("cannot {} {name}", listed(verbs, "or"));
        self.goal(&questions, [en, format!("{name} {} 권한은 없음", verbs.join(", "))])
    }

    fn of_other_resources(&self, verb: &str, own: &[Target]) -> Option<DraftGoal> {
        let others =
            OTHER_RESOURCES.into_iter().filter(|it| own.iter().all(|own| own.resource != *it));
        let others = others.map(|it| Target::of(it, ""));
        let is_refused = |it: &Target| self.comparison.may(self.grant, verb, it).is_none();
        let refused: Vec<Target> = others.filter(is_refused).take(2).collect();
        let questions: Vec<String> = refused.iter().map(|it| self.question(verb, it)).collect();
        let names: Vec<String> = refused.iter().map(Target::label).collect();
        let en = format!("cannot {verb} {}", names.join(" or "));
        self.goal(&questions, [en, format!("{} {verb} 권한은 없음", names.join(", "))])
    }

    fn of_other_names(&self, verb: &str, target: &Target) -> Option<DraftGoal> {
        let other = (!target.name.is_empty()).then(|| Target::of(&target.resource, "other"))?;
        let resource = &target.resource;
        self.goal(
            &[self.question(verb, &other)],
            [
                format!("cannot {verb} other `{resource}`"),
                format!("다른 `{resource}`에는 권한 없음"),
            ],
        )
    }

    fn of_other_namespaces(&self, verb: &str, target: &Target) -> Option<DraftGoal> {
        let own = Some(self.grant.namespace.as_str()).filter(|it| !it.is_empty())?;
        let other = if own == "kube-system" { "default" } else { "kube-system" };
        self.goal(
            &[self.grant.question(verb, target, other)],
            ["not in other namespaces".into(), "다른 네임스페이스에서는 권한 없음".into()],
        )
    }

    fn of_strangers(&self, verb: &str, target: &Target) -> Option<DraftGoal> {
        let Grant { flags, stranger, preparation, .. } = self.grant;
        let question = self.question(verb, target).replace(flags, stranger);
        let name = ["others do not".into(), "다른 주체는 권한 없음".into()];
        self.goal(&[question], name).filter(|_| preparation.is_empty())
    }
}

impl Grant {
    fn of(binding: &Value, subject: &Value) -> Self {
        let namespace = key(binding).0;
        let kind = subject.at("kind").text();
        let name = subject.at("name").text();
        let own = Some(subject.at("namespace").text()).filter(|it| !it.is_empty());
        let account = |name: &str| {
            let user = format!("system:serviceaccount:{}:{name}", own.unwrap_or(namespace));
            format!("--as={}", word(&user))
        };
        let (flags, stranger) = match kind {
            "ServiceAccount" => (account(name), account("stranger")),
            "Group" => (format!("--as=member --as-group={}", word(name)), "--as=stranger".into()),
            _ => (format!("--as={}", word(name)), "--as=stranger".into()),
        };
        let label = format!("{kind} `{}`", name.replace(['`', '\n'], " "));
        Self {
            label: [label.clone(), label],
            flags,
            stranger,
            preparation: String::new(),
            namespace: namespace.to_owned(),
            role: role_of(binding),
        }
    }

    /// Returns the grant of a role that the solution does not bind, to a user that the goal binds.
    fn to_anybody(role: (String, String)) -> Self {
        let (namespace, name) = &role;
        let (kind, binding) = match namespace.as_str() {
            "" => ("ClusterRole", format!("clusterrolebinding check --clusterrole={}", word(name))),
            _ => ("Role", format!("rolebinding check -n {namespace} --role={}", word(name))),
        };
        Self {
            label: [format!("A user with {kind} `{name}`"), format!("{kind} `{name}`의 사용자")],
            flags: "--as=check".into(),
            stranger: "--as=stranger".into(),
            // Every API server must have seen the binding.
            preparation: format!("kubectl create {binding} --user=check >/dev/null && sleep 1 && "),
            namespace: namespace.clone(),
            role,
        }
    }

    /// Returns the arguments of `kubectl auth can-i`.
    fn question(&self, verb: &str, target: &Target, namespace: &str) -> String {
        let mut words = vec![word(verb), word(&target.argument())];
        if !target.subresource.is_empty() {
            words.push(format!("--subresource={}", word(&target.subresource)));
        }
        if !target.is_url() {
            words.push(if namespace.is_empty() { "-A".into() } else { format!("-n {namespace}") });
        }
        words.push(self.flags.clone());
        words.join(" ")
    }

    fn place(&self, target: &Target) -> [String; 2] {
        match self.namespace.as_str() {
            _ if target.is_url() => Default::default(),
            "" => [" in the whole cluster".into(), "클러스터 전체의 ".into()],
            namespace => [format!(" in `{namespace}`"), format!("`{namespace}`의 ")],
        }
    }
}

impl Target {
    fn of(resource: &str, name: &str) -> Self {
        let resource = resource.to_owned();
        Self { resource, subresource: String::new(), name: name.to_owned(), verbs: Vec::new() }
    }

    fn is_url(&self) -> bool {
        self.resource.starts_with('/')
    }

    fn argument(&self) -> String {
        match self.name.as_str() {
            "" => self.resource.clone(),
            name => format!("{}/{name}", self.resource),
        }
    }

    fn label(&self) -> String {
        match self.subresource.as_str() {
            "" => format!("`{}`", self.argument()),
            subresource => format!("`{}/{subresource}`", self.argument()),
        }
    }

    /// Returns the verbs that a rule names, and the usual ones.
    fn asked_verbs(&self) -> Vec<&str> {
        let usual: &[&str] = if self.is_url() { &["get"] } else { &VERBS };
        let named = self.verbs.iter().map(String::as_str);
        let others = named.filter(|it| *it != "*" && !usual.contains(it));
        usual.iter().copied().chain(others).collect()
    }
}

fn rules(session: &Session, role: &(String, String)) -> Vec<Value> {
    let resource = if role.0.is_empty() { Resource::CLUSTERROLES } else { Resource::ROLES };
    let found = all(session, resource).into_iter().find(|it| owned_key(it) == *role);
    found.map_or_default(|it| it.at("rules").items().to_vec())
}

/// Adds what these rules name, each once.
fn add_targets(rules: &[Value], targets: &mut Vec<Target>) {
    for rule in rules {
        let texts = |field: &str| rule.at(field).items().iter().map(Value::text);
        let mut names: Vec<&str> = texts("resourceNames").collect();
        if names.is_empty() {
            names.push("");
        }
        let mut named: Vec<Target> =
            texts("nonResourceURLs").map(|it| Target::of(it, "")).collect();
        for (group, path) in
            texts("apiGroups").flat_map(|group| texts("resources").map(move |it| (group, it)))
        {
            let (plural, subresource) = path.split_once('/').unwrap_or((path, ""));
            let is_bare = group.is_empty() || group == "*" || plural == "*";
            let resource = if is_bare { plural.to_owned() } else { format!("{plural}.{group}") };
            let target =
                |name| Target { subresource: subresource.into(), ..Target::of(&resource, name) };
            named.extend(names.iter().copied().map(target));
        }
        for target in named {
            let at = targets.iter().position(|it| it.label() == target.label());
            let at = at.unwrap_or_else(|| {
                targets.push(target);
                targets.len() - 1
            });
            targets[at].verbs.extend(texts("verbs").map(str::to_owned));
        }
    }
}
