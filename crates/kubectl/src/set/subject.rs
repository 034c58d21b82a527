//! `kubectl set subject`: whom a binding is for. Models kubectl/pkg/cmd/set/set_subject.go.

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

/// The command.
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
            Flag::text("user", "The users it is for.").kind(Kind::List),
            Flag::text("group", "The groups it is for.").kind(Kind::List),
            Flag::text("serviceaccount", "The service accounts it is for, as namespace:name.")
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

/// The change of one binding: those of `added` that it does not have yet come behind its own.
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
