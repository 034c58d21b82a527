//! `kubectl config unset PROPERTY`. Models kubectl/pkg/cmd/config/unset.go.

use super::set::Property;
use super::{KubeConfig, misused};
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::script::Env;
use crate::task::{Local, Task};
use orrery_api::{Str, quote};

pub const COMMAND: Command = Command {
    path: "config unset",
    usage: "PROPERTY_NAME",
    about: "Unset an individual value in a kubeconfig file",
    flags: &[],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &Env) -> Result<Task, Error> {
    let [name] = &invocation.args[..] else { return Ok(misused(invocation)) };
    let mut config: KubeConfig = (*env.config).clone();
    match Property::of(name)? {
        Property::Current => config.current = Str::default(),
        Property::All(section) => section.of(&mut config).clear(),
        Property::Entry(section, of) => {
            section.of(&mut config).retain(|entry| entry.name != of);
        }
        Property::Field(section, of, field) => {
            let all = section.of(&mut config).iter_mut();
            all.filter(|entry| entry.name == of).for_each(|entry| _ = entry.fields.remove(field));
        }
    }
    Ok(Local::configure(format!("Property {} unset.", quote(name)), config))
}
