//! `kubectl config get-clusters`. Models kubectl/pkg/cmd/config/get_clusters.go.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};

pub const COMMAND: Subcommand = Subcommand {
    path: "config get-clusters",
    usage: "[flags]",
    about: "List the clusters in the kubeconfig",
    flags: &[],
    required: &[],
    start,
};

fn start(_: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let names = env.config.clusters.iter().map(|cluster| format!("{}\n", cluster.name));
    Ok(Local::print("NAME\n".to_owned() + &names.collect::<String>(), Next::Exit(0)))
}
