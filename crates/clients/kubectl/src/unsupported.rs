//! `kubectl kuberc`, which is not simulated. Flags are validated as upstream does; then the command
//! fails with an explanation.
//!
//! Models the argument checks of kubectl/pkg/cmd/kuberc. Invariant: no request is sent.

use super::command::Subcommand;
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::output;
use orrery_sim::declined;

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

fn kuberc_error() -> Error {
    Error::plain(declined!(
        "kubectl kuberc is not part of this simulation; there is no preferences file here"
    ))
}
