//! `kubectl create namespace NAME`. Models kubectl/pkg/cmd/create/create_namespace.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::Task;
use orrery_api::{Fields, Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create namespace",
    usage: "NAME [--dry-run=server|client|none]",
    about: "Create a namespace",
    flags: generator::FLAGS,
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let name = generator::name(invocation)?;
    let value = Value::map([
        ("metadata", Value::map([("name", name.into())])),
        ("spec", Fields::new().into()),
        ("status", Fields::new().into()),
    ]);
    generator::create(invocation, env, Resource::NAMESPACES, value, None)
}
