//! `kubectl config unset PROPERTY`. Models kubectl/pkg/cmd/config/unset.go.

use super::set::Property;
use super::{KubeConfig, unexpected_args};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::{Local, Task};
use orrery_api::{Str, quote};

pub const COMMAND: Subcommand = Subcommand {
    path: "config unset",
    usage: "PROPERTY_NAME",
    about: "Unset an individual value in a kubeconfig file",
    flags: &[],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else { return Ok(unexpected_args(invocation)) };
    let mut config: KubeConfig = (*env.config).clone();
    match Property::of(name)? {
        Property::Current => config.current_context = Str::default(),
        Property::All(section) => section.entries_mut(&mut config).clear(),
        Property::Entry(section, entry_name) => {
            section.entries_mut(&mut config).retain(|entry| entry.name != entry_name);
        }
        Property::Field(section, entry_name, field) => {
            let all = section.entries_mut(&mut config).iter_mut();
            all.filter(|entry| entry.name == entry_name)
                .for_each(|entry| _ = entry.fields.remove(field));
        }
    }
    Ok(Local::save_config(format!("Property {} unset.", quote(name)), config))
}
