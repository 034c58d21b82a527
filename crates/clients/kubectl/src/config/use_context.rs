//! `kubectl config use-context NAME`. Models kubectl/pkg/cmd/config/use_context.go.

use super::{KubeConfig, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::quote;

pub const COMMAND: Subcommand = Subcommand {
    path: "config use-context",
    usage: "CONTEXT_NAME",
    about: "Make a context the current one",
    flags: &[],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    if env.config.context(name).is_none() {
        return Err(Error::plain(format!("no context exists with the name: {}", quote(name))));
    }
    let config = KubeConfig { current_context: name.as_str().into(), ..(*env.config).clone() };
    Ok(Local::save_config(format!("Switched to context {}.", quote(name)), config))
}
