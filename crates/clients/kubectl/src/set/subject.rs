//! `kubectl set subject`: adds subjects to a RoleBinding or ClusterRoleBinding.
//!
//! Models kubectl/pkg/cmd/set/set_subject.go.

use super::{ALL, COMMON_FLAGS, SetEdit, object_name, start_edit};
use crate::change::EditResult;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::{Flag, FlagKind};
use crate::options;
use crate::resources;
use crate::step::CommandEnv;
use crate::subjects;
use crate::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Resource, Value, patch};

pub const COMMAND: Subcommand = Subcommand {
    path: "set subject",
    usage: "(-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    about: "Update the user, group, or service account in a role binding or cluster role binding",
    flags: &[
        COMMON_FLAGS[0],
        COMMON_FLAGS[1],
        COMMON_FLAGS[2],
        COMMON_FLAGS[3],
        COMMON_FLAGS[4],
        &[
            ALL,
            options::LOCAL,
            Flag::text("user", "Users to bind to the role.").kind(FlagKind::List),
            Flag::text("group", "Groups to bind to the role.").kind(FlagKind::List),
            Flag::text("serviceaccount", "Service accounts to bind, as namespace:name.")
                .kind(FlagKind::List),
        ],
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if invocation.args.is_empty() && !options::has_file_input(flags) {
        return Err(Error::plain(resources::NO_RESOURCES_MESSAGE));
    }
    let subjects = subjects::from_flags(flags, &env.globals.namespace)?;
    if subjects.is_empty() {
        let text = "you must specify at least one value of user, group or serviceaccount";
        return Err(Error::plain(text));
    }
    start_edit(invocation, env, invocation.args.clone(), SetEdit::Subjects(subjects))
}

/// Computes the patch that appends the subjects in `added` that the binding lacks.
pub fn edit(resource: Resource, before: &Value, added: &[Value]) -> Result<EditResult, Error> {
    if !matches!(resource.info().kind, "RoleBinding" | "ClusterRoleBinding") {
        return Err(Error::plain(format!(
            "{} setting subjects is only supported for RoleBinding/ClusterRoleBinding",
            object_name(resource, before)
        )));
    }
    let mut subjects = before.at("subjects").items().to_vec();
    let len = subjects.len();
    for subject in added {
        if !subjects.contains(subject) {
            subjects.push(subject.clone());
        }
    }
    if subjects.len() == len {
        return Ok(EditResult::default());
    }
    let mut after = before.clone();
    *after.entry("subjects") = subjects.into();
    let patch = Some(Patch::Merge(patch::create_merge(before, &after)));
    Ok(EditResult { patch, verb: "subjects updated".to_owned(), ..EditResult::default() })
}
