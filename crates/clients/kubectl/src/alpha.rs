//! `kubectl alpha`, which has no subcommands in this version. Models kubectl/pkg/cmd/alpha.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};

pub const COMMAND: Subcommand = Subcommand {
    path: "alpha",
    usage: "[flags]",
    about: "Commands that may still change",
    flags: &[],
    required: &[],
    start: |_: &Invocation, _: &CommandEnv| -> Result<Task, Error> {
        let text = "No alpha commands are available in this version of kubectl";
        Ok(Local::println(text, Next::Exit(0)))
    },
};
