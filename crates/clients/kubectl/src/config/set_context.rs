//! `kubectl config set-context [NAME | --current]`: creates or updates a context.
//!
//! Models kubectl/pkg/cmd/config/set_context.go.

use super::{KubeConfig, get_or_insert, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::{Str, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "config set-context",
    usage: "[NAME | --current] [--cluster=cluster_nickname] [--user=user_nickname] \
            [--namespace=namespace]",
    about: "Create or update a context",
    flags: &[&[
        Flag::switch("current", "Change the current context."),
        Flag::text("cluster", "The cluster of the context."),
        Flag::text("namespace", "The namespace of the context.").short('n'),
        Flag::text("user", "The user of the context."),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let current = flags.is_on("current");
    let name = match &invocation.args[..] {
        [] if current => env.config.current_context.clone(),
        [] => {
            let text = "you must specify a non-empty context name or --current";
            return Err(Error::plain(text));
        }
        [name] if !current => Str::from(name.as_str()),
        [_] => {
            let text = "you cannot specify both a context name and --current";
            return Err(Error::plain(text));
        }
        _ => return Ok(unexpected_args(invocation)),
    };
    if current && name.is_empty() {
        return Err(Error::plain("no current context is set"));
    }
    let mut config: KubeConfig = (*env.config).clone();
    let (context, existed) = get_or_insert(&mut config.contexts, &name);
    for field in ["cluster", "user", "namespace"] {
        if flags.is_given(field) {
            context.fields.insert(field, flags.text(field).into());
        }
    }
    for field in ["cluster", "user"] {
        if context.text(field).is_empty() {
            context.fields.insert(field, "".into());
        }
    }
    let operation = if existed { "modified" } else { "created" };
    Ok(Local::save_config(format!("Context {} {operation}.", quote(&name)), config))
}
