//! `kubectl create serviceaccount NAME`. Models kubectl/pkg/cmd/create/create_serviceaccount.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::Task;
use orrery_api::{Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create serviceaccount",
    usage: "NAME [--dry-run=server|client|none]",
    about: "Create a service account",
    flags: generator::FLAGS,
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let name = generator::name(invocation)?;
    let value = Value::map([("metadata", Value::map([("name", name.into())]))]);
    let error_prefix = Some("failed to create serviceaccount: ");
    generator::create(invocation, env, Resource::SERVICEACCOUNTS, value, error_prefix)
}
