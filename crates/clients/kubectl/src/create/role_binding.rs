//! `kubectl create rolebinding NAME` and `kubectl create clusterrolebinding NAME`.
//!
//! Models kubectl/pkg/cmd/create/{create_rolebinding,create_clusterrolebinding}.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind, Flags};
use crate::step::CommandEnv;
use crate::subjects::{self, GROUP};
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Resource, Value};

pub const ROLE_BINDING: Subcommand = Subcommand {
    path: "create rolebinding",
    usage: "NAME --clusterrole=NAME|--role=NAME [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    about: "Give a role to users, groups and service accounts",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        BINDING_FLAGS,
        &[Flag::text("role", "The role.")],
    ],
    required: &[],
    start: role_binding,
};

pub const CLUSTER_ROLE_BINDING: Subcommand = Subcommand {
    path: "create clusterrolebinding",
    usage: "NAME --clusterrole=NAME [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    about: "Give a cluster role to users, groups and service accounts",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        BINDING_FLAGS,
    ],
    required: &["clusterrole"],
    start: cluster_role_binding,
};

const BINDING_FLAGS: &[Flag] = &[
    Flag::text("clusterrole", "The cluster role."),
    Flag::text("group", "Groups that get the role.").kind(FlagKind::Repeated),
    Flag::switch("save-config", "Save the configuration for kubectl apply."),
    Flag::text("serviceaccount", "Service accounts, as namespace:name.").kind(FlagKind::Repeated),
    Flag::text("user", "Users that get the role.").kind(FlagKind::Repeated),
];

fn role_binding(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let cluster_role = flags.text("clusterrole");
    let role = flags.text("role");
    let (kind, role) = match (cluster_role, role) {
        ("", role) if !role.is_empty() => ("Role", role),
        (role, "") if !role.is_empty() => ("ClusterRole", role),
        _ => return Err(Error::plain("exactly one of clusterrole or role must be specified")),
    };
    let value = binding(name, (kind, role), flags)?;
    let error_prefix = Some("failed to create rolebinding: ");
    generator::create(invocation, env, Resource::ROLEBINDINGS, value, error_prefix)
}

fn cluster_role_binding(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let value = binding(name, ("ClusterRole", flags.text("clusterrole")), flags)?;
    let error_prefix = Some("failed to create clusterrolebinding: ");
    generator::create(invocation, env, Resource::CLUSTERROLEBINDINGS, value, error_prefix)
}

fn binding(name: &str, (kind, role): (&str, &str), flags: &Flags) -> Result<Value, Error> {
    // There is no default namespace here, so service accounts must include one.
    let subjects = subjects::from_flags(flags, "")?;
    let role = [("apiGroup", GROUP.into()), ("kind", kind.into()), ("name", role.into())];
    let mut value = Value::map([
        ("metadata", generator::metadata_with_name(name)),
        ("roleRef", Value::map(role)),
    ]);
    if !subjects.is_empty() {
        *value.entry("subjects") = subjects.into();
    }
    Ok(value)
}
