//! `kubectl kustomize DIR` and `-k DIR`: builds objects from a `kustomization.yaml`.
//!
//! Models kustomize v5.8, the version in kubectl v1.36. [`target`] accumulates a kustomization and
//! those it references; [`config`] lists the fields that hold names, labels and images. External
//! programs (helm, functions, plugins), remote resources and third-party schemas are not simulated.
//!
//! Invariant: the output depends only on the input files.

mod config;
mod field_spec;
mod fields;
mod generators;
mod id;
mod images;
mod labels;
mod loader;
mod merge;
mod names;
mod order;
mod patches;
mod plugins;
mod references;
mod replacements;
mod resmap;
mod resource;
mod style;
mod target;
#[cfg(test)]
mod tests;
mod variables;

use loader::Loader;

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::flags::{Flag, FlagKind};
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};
use orrery_api::quote;
use orrery_manifest as manifest;
use orrery_sim::declined;

const ROOT_ONLY: &str = "LoadRestrictionsRootOnly";
const UNRESTRICTED: &str = "LoadRestrictionsNone";

pub const COMMAND: Subcommand = Subcommand {
    path: "kustomize",
    usage: "DIR [flags]",
    about: "Build a kustomization from a directory",
    flags: &[&[
        Flag::switch("as-current-user", "Run functions as the current user."),
        Flag::switch("enable-alpha-plugins", "Enable plugins."),
        Flag::switch("enable-helm", "Enable helm."),
        Flag::text("env", "Variables for functions.").short('e').kind(FlagKind::List),
        Flag::text("helm-api-versions", "API versions passed to helm.").kind(FlagKind::List),
        Flag::text("helm-command", "The helm executable.").default("helm"),
        Flag::switch("helm-debug", "Enable debug output from helm."),
        Flag::text("helm-kube-version", "The Kubernetes version passed to helm."),
        Flag::text("load-restrictor", "Whether to allow files outside DIR.").default(ROOT_ONLY),
        Flag::text("mount", "Storage mounts for functions.").kind(FlagKind::List),
        Flag::switch("network", "Let functions use the network."),
        Flag::text("network-name", "The network for functions.").default("bridge"),
        Flag::text("output", "The output file or directory.").short('o'),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let dir = match &invocation.args[..] {
        [] => ".",
        [dir] => dir,
        _ => return Err(Error::plain("specify one path to kustomization.yaml")),
    };
    let restrictor = flags.text("load-restrictor");
    if !["", ROOT_ONLY, UNRESTRICTED].contains(&restrictor) {
        return Err(Error::plain(format!(
            "illegal flag value --load-restrictor {restrictor}; legal values: [{ROOT_ONLY} {UNRESTRICTED}]"
        )));
    }
    if flags.is_given("output") {
        let dir = quote(dir);
        return Err(Error::plain(declined!(
            "--output is not part of this simulation: write kubectl kustomize {dir} > FILE"
        )));
    }
    let text = build(env, dir, restrictor == UNRESTRICTED)?;
    Ok(Local::print(text, Next::Exit(0)))
}

/// Builds the kustomization in `dir` and returns it as YAML. Deprecation notices become a warning
/// on `env`.
pub fn build(env: &CommandEnv, dir: &str, is_unrestricted: bool) -> Result<String, Error> {
    let loader = Loader::open(&env.files, dir, is_unrestricted).map_err(Error::plain)?;
    let mut warnings = Vec::new();
    let objects = target::build(&loader, &mut warnings);
    if !warnings.is_empty() {
        env.warning.get_or_init(|| warnings.iter().map(|line| format!("{line}\n")).collect());
    }
    let objects = objects.map_err(Error::plain)?;
    Ok(objects.iter().map(manifest::to_yaml).collect::<Vec<_>>().join("---\n"))
}
