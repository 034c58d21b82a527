//! `kubectl create role NAME` and `kubectl create clusterrole NAME`.
//!
//! Models kubectl/pkg/cmd/create/{create_role,create_clusterrole}.go. Invariant: each rule covers a
//! single API group.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind, Flags};
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Fields, Resource, Str, Value, quote};
use orrery_sim::VecMap;

pub const ROLE: Subcommand = Subcommand {
    path: "create role",
    usage: "NAME --verb=verb --resource=resource.group/subresource [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    about: "Create a role with one rule",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        RULE_FLAGS,
    ],
    required: &[],
    start: role,
};

pub const CLUSTER_ROLE: Subcommand = Subcommand {
    path: "create clusterrole",
    usage: "NAME --verb=verb --resource=resource.group [--resource-name=resourcename] \
            [--dry-run=server|client|none]",
    about: "Create a cluster role",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        RULE_FLAGS,
        &[
            Flag::text("aggregation-rule", "Labels of the cluster roles to aggregate.")
                .kind(FlagKind::List),
            Flag::text("non-resource-url", "Non-resource URLs to allow.").kind(FlagKind::List),
        ],
    ],
    required: &[],
    start: cluster_role,
};

const RULE_FLAGS: &[Flag] = &[
    Flag::text("resource", "Resources the rule applies to.").kind(FlagKind::List),
    Flag::text("resource-name", "Object names the rule applies to.").kind(FlagKind::Repeated),
    Flag::switch("save-config", "Save the configuration for kubectl apply."),
    Flag::text("verb", "The verbs to allow.").kind(FlagKind::List),
];

/// The standard verbs for resources.
const RESOURCE_VERBS: [&str; 15] = [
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
const NON_RESOURCE_VERBS: [&str; 8] =
    ["*", "get", "post", "put", "delete", "patch", "head", "options"];

fn role(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let verbs = verbs(flags)?;
    if flags.list("resource").is_empty() {
        return Err(Error::plain("at least one resource must be specified"));
    }
    let warnings = verb_warnings(&verbs);
    let rules = rules(flags, env, &verbs)?;
    let value =
        Value::map([("metadata", generator::metadata_with_name(name)), ("rules", rules.into())]);
    generator::create_with_warnings(invocation, env, (Resource::ROLES, value), None, warnings)
}

fn cluster_role(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let resources = flags.list("resource");
    let paths = flags.list("non-resource-url");
    let resource = Resource::CLUSTERROLES;
    let metadata = generator::metadata_with_name(name);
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
    let warnings = if resources.is_empty() { Vec::new() } else { verb_warnings(&verbs) };
    let mut rules = rules(flags, env, &verbs)?;
    if !paths.is_empty() {
        validate_non_resource_urls(paths, &verbs)?;
        rules.push(Value::map([
            ("nonResourceURLs", generator::string_list(paths)),
            ("verbs", generator::string_list(&verbs)),
        ]));
    }
    let value = Value::map([("metadata", metadata), ("rules", rules.into())]);
    generator::create_with_warnings(invocation, env, (resource, value), None, warnings)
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

fn verb_warnings(verbs: &[String]) -> Vec<String> {
    let nonstandard = verbs.iter().filter(|verb| !RESOURCE_VERBS.contains(&verb.as_str()));
    nonstandard.map(|verb| format!("'{verb}' is not a standard resource verb")).collect()
}

/// Verbs that apply only to the listed (group, resource) pairs. Some of these, such as `users`, are
/// not API resources. Models specialVerbs.
const SPECIAL_VERBS: [(&str, &[(&str, &str)]); 4] = {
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
fn resolve_resource<'a>(
    env: &CommandEnv,
    name: &'a str,
    verbs: &[String],
) -> Result<(&'a str, &'a str), Error> {
    let (resource_name, group) = name.split_once('.').unwrap_or((name, ""));
    if resource_name.is_empty() {
        let text = "resource must be specified if apiGroup/subresource specified";
        return Err(Error::plain(text));
    }
    if resource_name == "*" {
        return Ok((group, resource_name));
    }
    // The name has no version, but its group may be abbreviated to a prefix.
    let resolved = env.resource(resource_name).map(Resource::info);
    let resolved = resolved.ok().filter(|info| info.group.starts_with(group));
    let (group, plural) = resolved.map_or((group, resource_name), |info| (info.group, info.plural));
    let mut is_special = false;
    for (verb, allowed) in
        SPECIAL_VERBS.iter().filter(|(verb, _)| verbs.iter().any(|given| given == verb))
    {
        is_special = allowed.contains(&(group, plural));
        if !is_special {
            let text = format!("can not perform '{verb}' on '{plural}' in group '{group}'");
            return Err(Error::plain(text));
        }
    }
    if resolved.is_none() && !is_special {
        let group =
            if group.is_empty() { String::new() } else { format!(" in group {}", quote(group)) };
        let text =
            format!("the server doesn't have a resource type {}{group}", quote(resource_name));
        return Err(env.needs_discovery(Error::Bare(text.into())));
    }
    Ok((group, plural))
}

/// Builds one rule per API group. Models generateResourcePolicyRules.
fn rules(flags: &Flags, env: &CommandEnv, verbs: &[String]) -> Result<Vec<Value>, Error> {
    let names = flags.list("resource-name");
    let args = flags.list("resource");
    // A bare `*` supersedes all other resources.
    let all = args.iter().position(|arg| arg == "*").map_or(args, |at| &args[at..=at]);
    let mut groups: VecMap<&str, Vec<String>> = VecMap::new();
    for arg in all {
        let (name, subresource) = arg.split_once('/').unwrap_or((arg, ""));
        let (group, plural) = resolve_resource(env, name, verbs)?;
        let slash = if subresource.is_empty() { "" } else { "/" };
        let plural = format!("{plural}{slash}{subresource}");
        let group_resources = groups.entry(group).or_default();
        if !group_resources.contains(&plural) {
            group_resources.push(plural);
        }
    }
    let rule = |(group, resources): (&str, Vec<String>)| {
        let mut rule = Value::map([
            ("apiGroups", generator::string_list(&[group])),
            ("resources", generator::string_list(&resources)),
            ("verbs", generator::string_list(verbs)),
        ]);
        if !names.is_empty() {
            *rule.entry("resourceNames") = generator::string_list(names);
        }
        rule
    };
    Ok(groups.into_iter().map(rule).collect())
}

fn validate_non_resource_urls(paths: &[String], verbs: &[String]) -> Result<(), Error> {
    if let Some(verb) = verbs.iter().find(|verb| !NON_RESOURCE_VERBS.contains(&verb.as_str())) {
        return Err(Error::plain(format!("invalid verb: '{verb}' for nonResourceURL")));
    }
    for path in paths.iter().filter(|path| *path != "*") {
        if !path.starts_with('/') {
            return Err(Error::plain("nonResourceURL should start with /"));
        }
        if path.strip_suffix('*').unwrap_or(path).contains('*') {
            return Err(Error::plain(
                "nonResourceURL only supports wildcard matches when '*' is at the end",
            ));
        }
    }
    Ok(())
}
