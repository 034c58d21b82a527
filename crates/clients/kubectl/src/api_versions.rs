//! `kubectl api-versions`: lists the API group versions the server serves.
//!
//! Models kubectl/pkg/cmd/apiresources/apiversions.go.

use super::command::{Invocation, Subcommand};
use super::error::Error;
use super::step::{CommandEnv, Next};
use super::task::{Local, Task};
use orrery_api::discovery;
use orrery_sim::SharedSort;

pub const COMMAND: Subcommand = Subcommand {
    path: "api-versions",
    usage: "",
    about: "Show the API versions the server supports",
    flags: &[],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    if !invocation.args.is_empty() {
        return Err(invocation.unexpected_args());
    }
    if env.discovered.is_none() {
        return Err(env.needs_discovery(Error::plain("API discovery has not run")));
    }
    let custom = env.custom_resources().map(|served| served.resource.api_version());
    let mut versions: Vec<String> =
        discovery::all().iter().map(|entry| entry.group_version()).chain(custom).collect();
    versions.shared_sort();
    versions.dedup();
    Ok(Local::println(versions.join("\n"), Next::Exit(0)))
}
