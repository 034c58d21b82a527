//! `etcdctl version`, `etcdutl version`. Models etcdctl/ctlv3/command/version_command.go.

use super::command::Subcommand;
use super::replay::{Flow, Next, StepContext};

/// The etcd version that kubeadm v1.36 installs.
pub const VERSION: &str = "3.6.8";
pub const API_VERSION: &str = "3.6";

/// `etcdctl version`.
pub const CTL: Subcommand = Subcommand {
    program: "etcdctl",
    path: "version",
    flags: &[],
    step: |ctx| print_version(ctx, "etcdctl"),
};

/// `etcdutl version`.
pub const UTL: Subcommand = Subcommand {
    program: "etcdutl",
    path: "version",
    flags: &[],
    step: |ctx| print_version(ctx, "etcdutl"),
};

fn print_version(ctx: &mut StepContext<'_>, program: &str) -> Flow<Next> {
    ctx.println(format!("{program} version: {VERSION}\nAPI version: {API_VERSION}"));
    Ok(Next::Exit(0))
}
