//! `kubectl options`: lists the global flags. Models kubectl/pkg/cmd/options.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::help;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};

pub const COMMAND: Subcommand = Subcommand {
    path: "options",
    usage: "[flags]",
    about: "Print the list of flags inherited by all commands",
    flags: &[],
    required: &[],
    start: |_: &Invocation, _: &CommandEnv| -> Result<Task, Error> {
        Ok(Local::print(help::global_options(), Next::Exit(0)))
    },
};
