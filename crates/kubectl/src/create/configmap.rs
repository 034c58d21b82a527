//! `kubectl create configmap NAME [--from-file=…] [--from-literal=…] [--from-env-file=…]`.
//!
//! Models kubectl/pkg/cmd/create/create_configmap.go.

use super::{data, generator, hash};
use crate::command::{Command, Invocation};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Resource, Value};

pub const COMMAND: Command = Command {
    path: "create configmap",
    usage: "NAME [--from-file=[key=]source] [--from-literal=key1=value1] \
            [--dry-run=server|client|none]",
    about: "Create a config map from files or literal values",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        data::FLAGS,
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let data = data::read(flags, env, data::DataKind::ConfigMap(name))?;
    let mut value = Value::map([("metadata", Value::map([("name", name.into())]))]);
    if !data.is_empty() {
        *value.entry("data") = data.into();
    }
    let value = hash::append_if_requested(flags, Resource::CONFIGMAPS, value);
    let error_prefix = Some("failed to create configmap: ");
    generator::create(invocation, env, Resource::CONFIGMAPS, value, error_prefix)
}
