//! `kubectl config rename-context OLD NEW`. Models kubectl/pkg/cmd/config/rename_context.go.

use super::{KubeConfig, get_or_insert, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::quote;

pub const COMMAND: Subcommand = Subcommand {
    path: "config rename-context",
    usage: "CONTEXT_NAME NEW_NAME",
    about: "Give a context another name",
    flags: &[],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [old, new] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    let file = env.config_files.default_name();
    let mut config: KubeConfig = (*env.config).clone();
    let Some(context) = env.config.context(old) else {
        let old = quote(old);
        return Err(Error::plain(format!("cannot rename the context {old}, it's not in {file}")));
    };
    if env.config.context(new).is_some() {
        return Err(Error::plain(format!(
            "cannot rename the context {}, the context {} already exists in {file}",
            quote(old),
            quote(new)
        )));
    }
    config.contexts.retain(|other| other.name != *old);
    get_or_insert(&mut config.contexts, new).0.fields = context.fields.clone();
    if config.current_context == *old {
        config.current_context = new.as_str().into();
    }
    Ok(Local::save_config(format!("Context {} renamed to {}.", quote(old), quote(new)), config))
}
