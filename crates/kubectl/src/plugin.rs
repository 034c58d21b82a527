//! `kubectl plugin list`: always fails, since the simulation has no plugins. Models
//! kubectl/pkg/cmd/plugin/plugin.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::Flag;
use super::step::CommandEnv;
use super::task::Task;

pub const COMMAND: Subcommand = Subcommand {
    path: "plugin list",
    usage: "[flags]",
    about: "List the plugins that can be found",
    flags: &[&[Flag::switch("name-only", "Leave the paths out.")]],
    required: &[],
    start: |_: &Invocation, _: &CommandEnv| -> Result<Task, Error> {
        Err(Error::plain("unable to find any kubectl plugins in your PATH"))
    },
};
