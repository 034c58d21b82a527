//! `kubectl kustomize DIR` and `-k DIR`: objects of files, changed as a `kustomization.yaml` says.
//!
//! Models kustomize v5.8, which kubectl v1.36 brings, one file a concern: [`target`] puts a
//! kustomization together with those it leads to, [`config`] knows where objects have names, labels
//! and images. Left out are programs (helm, functions, plugins), the internet, and schemas of
//! others. Invariant: what comes out depends on the files alone.

mod config;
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
mod place;
mod references;
mod replacements;
mod resource;
mod resources;
mod target;
mod variables;

use loader::Loader;

use super::command::{Command, Invocation};
use super::error::Error;
use super::flags::{Flag, Kind};
use super::script::{Env, Next};
use super::task::{Local, Task};
use orrery_api::quote;
use orrery_manifest as manifest;

const ONLY_INSIDE: &str = "LoadRestrictionsRootOnly";
const FREE: &str = "LoadRestrictionsNone";

/// The command.
pub const COMMAND: Command = Command {
    path: "kustomize",
    usage: "DIR [flags]",
    about: "Build a kustomization of a folder",
    flags: &[&[
        Flag::switch("as-current-user", "Run functions as yourself."),
        Flag::switch("enable-alpha-plugins", "Let plugins run."),
        Flag::switch("enable-helm", "Let helm run."),
        Flag::text("env", "Variables for functions.").short('e').kind(Kind::List),
        Flag::text("helm-api-versions", "What helm is told of the server.").kind(Kind::List),
        Flag::text("helm-command", "The program of helm.").default("helm"),
        Flag::switch("helm-debug", "Let helm say more."),
        Flag::text("helm-kube-version", "The version helm is told."),
        Flag::text("load-restrictor", "Whether files elsewhere may be read.").default(ONLY_INSIDE),
        Flag::text("mount", "What functions may see of the disk.").kind(Kind::List),
        Flag::switch("network", "Let functions use the network."),
        Flag::text("network-name", "Which network.").default("bridge"),
        Flag::text("output", "The file or folder for the result.").short('o'),
    ]],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let folder = match &invocation.args[..] {
        [] => ".",
        [folder] => folder,
        _ => return Err(Error::plain("specify one path to kustomization.yaml")),
    };
    let restrictor = flags.text("load-restrictor");
    if !["", ONLY_INSIDE, FREE].contains(&restrictor) {
        return Err(Error::plain(format!(
            "illegal flag value --load-restrictor {restrictor}; legal values: [{ONLY_INSIDE} {FREE}]"
        )));
    }
    if flags.is_given("output") {
        let folder = quote(folder);
        return Err(Error::plain(format!(
            "--output is not part of this simulation: write kubectl kustomize {folder} > FILE"
        )));
    }
    let text = build(env, folder, restrictor == FREE)?;
    Ok(Local::print(text, Next::Exit(0)))
}

/// What the kustomization in `folder` comes to, as text. What it says of old fields becomes a
/// warning.
pub fn build(env: &Env, folder: &str, is_free: bool) -> Result<String, Error> {
    let loader = Loader::open(&env.files, folder, is_free).map_err(Error::plain)?;
    let mut warnings = Vec::new();
    let objects = target::build(&loader, &mut warnings);
    if !warnings.is_empty() {
        env.warning.get_or_init(|| warnings.iter().map(|line| format!("{line}\n")).collect());
    }
    let objects = objects.map_err(Error::plain)?;
    Ok(objects.iter().map(manifest::to_yaml).collect::<Vec<_>>().join("---\n"))
}
