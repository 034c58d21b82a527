//! `kubectl config get-users`. Models kubectl/pkg/cmd/config/get_users.go.

use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::{CommandEnv, Next};
use crate::task::{Local, Task};

pub const COMMAND: Subcommand = Subcommand {
    path: "config get-users",
    usage: "[flags]",
    about: "List the users in the kubeconfig",
    flags: &[],
    required: &[],
    start,
};

fn start(_: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let names = env.config.users.iter().map(|user| format!("{}\n", user.name));
    Ok(Local::print("NAME\n".to_owned() + &names.collect::<String>(), Next::Exit(0)))
}
