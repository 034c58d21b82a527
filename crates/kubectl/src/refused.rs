//! Commands that need what a page does not have, such as the person's own shell. Their arguments
//! are read as kubectl reads them; then they are refused with a sentence.
//!
//! Models the argument checks of kubectl/pkg/cmd/{completion,kuberc}. Invariant:
//! nothing is sent.

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::output;
use super::script::Env;
use super::task::Task;
use orrery_api::quote;

/// `completion`.
pub const COMPLETION: Command = Command {
    path: "completion",
    usage: "SHELL",
    about: "Print the completion of kubectl for a shell",
    flags: &[],
    required: &[],
    start: completion,
};

/// `kuberc set`.
pub const KUBERC_SET: Command = Command {
    path: "kuberc set",
    usage: "--section (defaults|aliases) --command COMMAND",
    about: "Set values of the preferences",
    flags: &[&[
        Flag::text("allowlist-entry", "A plugin that may run.").kind(Kind::Repeated),
        Flag::text("appendarg", "Arguments that come last.").kind(Kind::Repeated),
        Flag::text("command", "The command that is meant."),
        Flag::text("name", "The name of the alias."),
        Flag::text("option", "Flags with their defaults.").kind(Kind::Repeated),
        Flag::switch("overwrite", "Replace what is there."),
        Flag::text("policy", "Which plugins may run."),
        Flag::text("prependarg", "Arguments that come first.").kind(Kind::Repeated),
        Flag::text("section", "defaults or aliases."),
    ]],
    required: &["section"],
    start: |_, _| Err(preferences()),
};

/// `kuberc view`.
pub const KUBERC_VIEW: Command = Command {
    path: "kuberc view",
    usage: "",
    about: "Show the preferences",
    flags: &[output::FLAGS],
    required: &[],
    start: |_, _| Err(preferences()),
};

/// Why `what` is not done, and what helps.
fn refusal(what: &str, hint: &str) -> Error {
    Error::plain(format!("kubectl {what} is not part of this simulation; {hint}"))
}

fn preferences() -> Error {
    refusal("kuberc", "there is no file of preferences here")
}

fn completion(invocation: &Invocation, _: &Env) -> Result<Task, Error> {
    match &invocation.args[..] {
        [] => Err(invocation.usage("Shell not specified.")),
        [shell] if ["bash", "zsh", "fish", "powershell"].contains(&shell.as_str()) => {
            Err(refusal("completion", "this terminal completes with Tab by itself"))
        }
        [shell] => Err(invocation.usage(format!("Unsupported shell type {}.", quote(shell)))),
        _ => Err(invocation.usage("Too many arguments. Expected only the shell type.")),
    }
}
