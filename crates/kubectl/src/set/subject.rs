//! `kubectl set subject`: adds subjects to a RoleBinding or ClusterRoleBinding.
//!
//! Models kubectl/pkg/cmd/set/set_subject.go.

use super::{ALL, COMMON, Set, begin, named};
use crate::change::Edited;
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::flags::{Flag, Kind};
use crate::options;
use crate::resources;
use crate::script::Env;
use crate::subjects;
use crate::task::Task;
use orrery_api::rpc::Patch;
use orrery_api::{Resource, Value, patch};

pub const COMMAND: Command = Command {
    path: "set subject",
    usage: "(-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] \
            [--serviceaccount=namespace:serviceaccountname] [--dry-run=server|client|none]",
    about: "Update the user, group, or service account in a role binding or cluster role binding",
    flags: &[
        COMMON[0],
        COMMON[1],
        COMMON[2],
        COMMON[3],
        COMMON[4],
        &[
            ALL,
            options::LOCAL,
            Flag::text("user", "Users to bind to the role.").kind(Kind::List),
            Flag::text("group", "Groups to bind to the role.").kind(Kind::List),
            Flag::text("serviceaccount", "Service accounts to bind, as namespace:name.")
                .kind(Kind::List),
        ],
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    if invocation.args.is_empty() && !options::are_described(flags) {
        return Err(Error::plain(resources::NOTHING_GIVEN));
    }
    let subjects = subjects::named(flags, &env.globals.namespace)?;
    if subjects.is_empty() {
        let text = "you must specify at least one value of user, group or serviceaccount";
        return Err(Error::plain(text));
    }
    begin(invocation, env, invocation.args.clone(), Set::Subjects(subjects))
}

/// Computes the patch that appends the subjects in `added` that the binding lacks.
pub fn edit(resource: Resource, before: &Value, added: &[Value]) -> Result<Edited, Error> {
    if !matches!(resource.info().kind, "RoleBinding" | "ClusterRoleBinding") {
        return Err(Error::plain(format!(
            "{} setting subjects is only supported for RoleBinding/ClusterRoleBinding",
            named(resource, before)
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
        return Ok(Edited::default());
    }
    let mut after = before.clone();
    *after.entry("subjects") = subjects.into();
    let patch = Some(Patch::Merge(patch::create_merge(before, &after)));
    Ok(Edited { patch, verb: "subjects updated".to_owned(), ..Edited::default() })
}
