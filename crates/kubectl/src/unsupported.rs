//! `kubectl completion` and `kubectl kuberc`: unsupported, because they need things that a web page
//! lacks, such as the user's own shell. Arguments are validated as upstream does; then the command
//! fails with an explanation.
//!
//! Models the argument checks of kubectl/pkg/cmd/{completion,kuberc}. Invariant: no request is
//! sent.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::output;
use super::step::CommandEnv;
use super::task::Task;
use orrery_api::quote;
use orrery_sim::format_declined;

pub const COMPLETION: Subcommand = Subcommand {
    path: "completion",
    usage: "SHELL",
    about: "Print shell completion code",
    flags: &[],
    required: &[],
    start: completion,
};

pub const KUBERC_SET: Subcommand = Subcommand {
    path: "kuberc set",
    usage: "--section (defaults|aliases) --command COMMAND",
    about: "Set values in the kuberc preferences file",
    flags: &[&[
        Flag::text("allowlist-entry", "A plugin that may run.").kind(FlagKind::Repeated),
        Flag::text("appendarg", "Arguments that come last.").kind(FlagKind::Repeated),
        Flag::text("command", "The command to configure."),
        Flag::text("name", "The name of the alias."),
        Flag::text("option", "Flags with their defaults.").kind(FlagKind::Repeated),
        Flag::switch("overwrite", "Overwrite existing entries."),
        Flag::text("policy", "Which plugins may run."),
        Flag::text("prependarg", "Arguments that come first.").kind(FlagKind::Repeated),
        Flag::text("section", "defaults or aliases."),
    ]],
    required: &["section"],
    start: |_, _| Err(kuberc_error()),
};

pub const KUBERC_VIEW: Subcommand = Subcommand {
    path: "kuberc view",
    usage: "",
    about: "Show the preferences",
    flags: &[output::FLAGS],
    required: &[],
    start: |_, _| Err(kuberc_error()),
};

/// Returns the error for an unsupported command, with a hint.
fn unsupported_error(command: &str, hint: &str) -> Error {
    Error::plain(format_declined!("kubectl {command} is not part of this simulation; {hint}"))
}

fn kuberc_error() -> Error {
    unsupported_error("kuberc", "there is no preferences file here")
}

fn completion(invocation: &Invocation, _: &CommandEnv) -> Result<Task, Error> {
    match &invocation.args[..] {
        [] => Err(invocation.usage("Shell not specified.")),
        [shell] if ["bash", "zsh", "fish", "powershell"].contains(&shell.as_str()) => {
            Err(unsupported_error("completion", "this terminal has Tab completion built in"))
        }
        [shell] => Err(invocation.usage(format!("Unsupported shell type {}.", quote(shell)))),
        _ => Err(invocation.usage("Too many arguments. Expected only the shell type.")),
    }
}
