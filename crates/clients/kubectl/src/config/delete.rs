//! `kubectl config delete-context`, `delete-cluster` and `delete-user NAME`.
//!
//! Models kubectl/pkg/cmd/config/delete_{context,cluster,user}.go.

use super::KubeConfig;
use super::set::Section;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::help;
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};

pub const CLUSTER: Subcommand = Subcommand {
    path: "config delete-cluster",
    usage: "NAME",
    about: "Delete a cluster from the kubeconfig",
    flags: &[],
    required: &[],
    start: |invocation, env| start(invocation, env, Section::Clusters),
};

pub const CONTEXT: Subcommand = Subcommand {
    path: "config delete-context",
    about: "Delete a context from the kubeconfig",
    start: |invocation, env| start(invocation, env, Section::Contexts),
    ..CLUSTER
};

pub const USER: Subcommand = Subcommand {
    path: "config delete-user",
    about: "Delete a user from the kubeconfig",
    start: |invocation, env| start(invocation, env, Section::Users),
    ..CLUSTER
};

fn start(invocation: &Invocation, env: &CommandEnv, section: Section) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else {
        return match section {
            Section::Users => Err(invocation.usage("user to delete is required")),
            _ => Ok(Local::print(help::of(invocation.command), Next::Exit(0))),
        };
    };
    let file = env.config_files.default_name();
    let mut config: KubeConfig = (*env.config).clone();
    let noun = match section {
        Section::Clusters => "cluster",
        Section::Contexts => "context",
        Section::Users => "user",
    };
    let all = section.entries_mut(&mut config);
    let before = all.len();
    all.retain(|entry| entry.name != *name);
    if all.len() == before {
        return Err(Error::plain(format!("cannot delete {noun} {name}, not in {file}")));
    }
    let line = format!("deleted {noun} {name} from {file}");
    if section == Section::Contexts && config.current_context == *name {
        let warning = "warning: this removed your active context, use \"kubectl config \
                       use-context\" to select a different one";
        return Ok(Local::save_config_with_warning(warning, line, config));
    }
    Ok(Local::save_config(line, config))
}
