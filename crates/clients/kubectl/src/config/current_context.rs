//! `kubectl config current-context`. Models kubectl/pkg/cmd/config/current_context.go.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};

pub const COMMAND: Subcommand = Subcommand {
    path: "config current-context",
    usage: "[flags]",
    about: "Print the name of the current context",
    flags: &[],
    required: &[],
    start,
};

fn start(_: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    if env.config.current_context.is_empty() {
        return Err(Error::plain("current-context is not set"));
    }
    Ok(Local::println(env.config.current_context.clone(), Next::Exit(0)))
}
