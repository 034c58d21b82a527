//! `kubectl create role NAME` and `kubectl create clusterrole NAME`.
//!
//! Models kubectl/pkg/cmd/create/{create_role,create_clusterrole}.go. Invariant: each rule covers a
//! single API group.

use super::generator;
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::flags::{Flag, Flags, Kind};
use crate::script::Env;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Fields, Resource, Str, Value, quote};
use orrery_sim::VecMap;

pub const ROLE: Command = Command {
    path: "create role",
    usage: "NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    about: "Create a role with one rule",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        RULE,
    ],
    required: &[],
    start: role,
};

pub const CLUSTER_ROLE: Command = Command {
    path: "create clusterrole",
    usage: "NAME --verb=verb --resource=resource.group [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    about: "Create a cluster role",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        RULE,
        &[
            Flag::text("aggregation-rule", "Labels of the cluster roles to aggregate.")
                .kind(Kind::List),
            Flag::text("non-resource-url", "Non-resource URLs to allow.").kind(Kind::List),
        ],
    ],
    required: &[],
    start: cluster_role,
};

const RULE: &[Flag] = &[
    Flag::text("resource", "Resources the rule applies to.").kind(Kind::List),
    Flag::text("resource-name", "Object names the rule applies to.").kind(Kind::Repeated),
    Flag::switch("save-config", "Save the configuration for kubectl apply."),
    Flag::text("verb", "The verbs to allow.").kind(Kind::List),
];

/// The standard verbs for resources.
const VERBS: [&str; 15] = [
    "*",
    "get",
    "delete",
    "list",
    "create",
    "update",
    "patch",
    "watch",
    "proxy",
    "deletecollection",
    "use",
    "bind",
    "approve",
    "escalate",
    "impersonate",
];
/// The valid verbs for non-resource URLs.
const PATH_VERBS: [&str; 8] = ["*", "get", "post", "put", "delete", "patch", "head", "options"];

fn role(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let verbs = verbs(flags)?;
    if flags.list("resource").is_empty() {
        return Err(Error::plain("at least one resource must be specified"));
    }
    let warnings = odd(&verbs);
    let rules = rules(flags, env, &verbs)?;
    let value = Value::map([("metadata", generator::named(name)), ("rules", rules.into())]);
    generator::create_warning(invocation, env, (Resource::ROLES, value), None, warnings)
}

fn cluster_role(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let (resources, paths) = (flags.list("resource"), flags.list("non-resource-url"));
    let resource = Resource::CLUSTERROLES;
    let metadata = generator::named(name);
    let labels = flags.list("aggregation-rule");
    if !labels.is_empty() {
        let others = ["verb", "resource", "resource-name", "non-resource-url"];
        if others.iter().any(|flag| flags.is_given(flag)) {
            return Err(Error::plain(
                "aggregation rule must be specified without nonResourceURLs, verbs, resources or \
                 resourceNames",
            ));
        }
        let labels: Fields = labels
            .iter()
            .filter_map(|label| label.split_once('='))
            .map(|(key, value)| (Str::from(key), Value::from(value)))
            .collect();
        let selector = Value::map([("matchLabels", labels.into())]);
        let rule = Value::map([("clusterRoleSelectors", vec![selector].into())]);
        let value =
            Value::map([("aggregationRule", rule), ("metadata", metadata), ("rules", Value::Null)]);
        return generator::create(invocation, env, resource, value, None);
    }
    let verbs = verbs(flags)?;
    if resources.is_empty() && paths.is_empty() {
        return Err(Error::plain("one of resource or nonResourceURL must be specified"));
    }
    let warnings = if resources.is_empty() { Vec::new() } else { odd(&verbs) };
    let mut rules = rules(flags, env, &verbs)?;
    if !paths.is_empty() {
        check_paths(paths, &verbs)?;
        rules.push(Value::map([
            ("nonResourceURLs", generator::texts(paths)),
            ("verbs", generator::texts(&verbs)),
        ]));
    }
    let value = Value::map([("metadata", metadata), ("rules", rules.into())]);
    generator::create_warning(invocation, env, (resource, value), None, warnings)
}

/// Returns the `--verb` values without duplicates, or only `*` if it is among them.
fn verbs(flags: &Flags) -> Result<Vec<String>, Error> {
    let mut verbs: Vec<String> = Vec::new();
    for verb in flags.list("verb") {
        if verb == "*" {
            return Ok(vec![verb.clone()]);
        }
        if !verbs.contains(verb) {
            verbs.push(verb.clone());
        }
    }
    match verbs.is_empty() {
        true => Err(Error::plain("at least one verb must be specified")),
        false => Ok(verbs),
    }
}

fn odd(verbs: &[String]) -> Vec<String> {
    let odd = verbs.iter().filter(|verb| !VERBS.contains(&verb.as_str()));
    odd.map(|verb| format!("'{verb}' is not a standard resource verb")).collect()
}

/// Verbs that apply only to the listed (group, resource) pairs. Some of these, such as `users`, are
/// not API resources. Models specialVerbs.
const SPECIAL: [(&str, &[(&str, &str)]); 4] = {
    const RBAC: &str = "rbac.authorization.k8s.io";
    const ROLES: &[(&str, &str)] = &[(RBAC, "roles"), (RBAC, "clusterroles")];
    const USERS: &[(&str, &str)] = &[
        ("", "users"),
        ("", "serviceaccounts"),
        ("", "groups"),
        ("authentication.k8s.io", "userextras"),
    ];
    [("bind", ROLES), ("escalate", ROLES), ("impersonate", USERS), ("use", &[])]
};

/// Resolves `name`, which may be a wildcard such as `*.apps`, to a group and plural. Models
/// validateResource.
fn resource<'a>(env: &Env, name: &'a str, verbs: &[String]) -> Result<(&'a str, &'a str), Error> {
    let (word, group) = name.split_once('.').unwrap_or((name, ""));
    if word.is_empty() {
        let text = "resource must be specified if apiGroup/subresource specified";
        return Err(Error::plain(text));
    }
    if word == "*" {
        return Ok((group, word));
    }
    // The name has no version, but its group may be abbreviated to a prefix.
    let known = env.resource(word).map(Resource::info);
    let known = known.ok().filter(|info| info.group.starts_with(group));
    let (group, plural) = known.map_or((group, word), |info| (info.group, info.plural));
    let mut is_special = false;
    for (verb, about) in SPECIAL.iter().filter(|(verb, _)| verbs.iter().any(|own| own == verb)) {
        is_special = about.contains(&(group, plural));
        if !is_special {
            let text = format!("can not perform '{verb}' on '{plural}' in group '{group}'");
            return Err(Error::plain(text));
        }
    }
    if known.is_none() && !is_special {
        let group =
            if group.is_empty() { String::new() } else { format!(" in group {}", quote(group)) };
        let text = format!("the server doesn't have a resource type {}{group}", quote(word));
        return Err(env.unknown(Error::Bare(text)));
    }
    Ok((group, plural))
}

/// Builds one rule per API group. Models generateResourcePolicyRules.
fn rules(flags: &Flags, env: &Env, verbs: &[String]) -> Result<Vec<Value>, Error> {
    let names = flags.list("resource-name");
    let words = flags.list("resource");
    // A bare `*` supersedes all other resources.
    let all = words.iter().position(|word| word == "*").map_or(words, |at| &words[at..=at]);
    let mut groups: VecMap<&str, Vec<String>> = VecMap::new();
    for word in all {
        let (name, part) = word.split_once('/').unwrap_or((word, ""));
        let (group, plural) = resource(env, name, verbs)?;
        let slash = if part.is_empty() { "" } else { "/" };
        let plural = format!("{plural}{slash}{part}");
        let known = groups.entry(group).or_default();
        if !known.contains(&plural) {
            known.push(plural);
        }
    }
    let rule = |(group, resources): (&str, Vec<String>)| {
        let mut rule = Value::map([
            ("apiGroups", generator::texts(&[group])),
            ("resources", generator::texts(&resources)),
            ("verbs", generator::texts(verbs)),
        ]);
        if !names.is_empty() {
            *rule.entry("resourceNames") = generator::texts(names);
        }
        rule
    };
    Ok(groups.into_iter().map(rule).collect())
}

fn check_paths(paths: &[String], verbs: &[String]) -> Result<(), Error> {
    if let Some(verb) = verbs.iter().find(|verb| !PATH_VERBS.contains(&verb.as_str())) {
        return Err(Error::plain(format!("invalid verb: '{verb}' for nonResourceURL")));
    }
    for path in paths.iter().filter(|path| *path != "*") {
        if !path.starts_with('/') {
            return Err(Error::plain("nonResourceURL should start with /"));
        }
        if path[..path.len() - 1].contains('*') {
            return Err(Error::plain(
                "nonResourceURL only supports wildcard matches when '*' is at the end",
            ));
        }
    }
    Ok(())
}
