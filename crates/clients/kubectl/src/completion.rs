//! `kubectl completion SHELL`: prints a script that is only a comment, because the terminal
//! completes kubectl by itself. Models the argument checks of kubectl/pkg/cmd/completion.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};
use orrery_api::quote;

pub const COMMAND: Subcommand = Subcommand {
    path: "completion",
    usage: "SHELL",
    about: "Print shell completion code",
    flags: &[],
    required: &[],
    start,
};

const SCRIPT: &str = "# This script is empty, because Orrery has Tab completion built in.";

fn start(invocation: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    match &invocation.args[..] {
        [] => Err(invocation.usage("Shell not specified.")),
        [shell] if ["bash", "zsh", "fish", "powershell"].contains(&shell.as_str()) => {
            Ok(Local::println(SCRIPT, Next::Exit(0)))
        }
        [shell] => Err(invocation.usage(format!("Unsupported shell type {}.", quote(shell)))),
        _ => Err(invocation.usage("Too many arguments. Expected only the shell type.")),
    }
}
