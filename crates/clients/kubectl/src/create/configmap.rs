//! `kubectl create configmap NAME [--from-file=…] [--from-literal=…] [--from-env-file=…]`.
//!
//! Models kubectl/pkg/cmd/create/create_configmap.go.

use super::{data, generator, hash};
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::bytes::from_text;
use orrery_api::{Resource, Value, base64};

pub const COMMAND: Subcommand = Subcommand {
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
    for (key, text) in data.iter() {
        let bytes = from_text(text.text());
        match std::str::from_utf8(&bytes) {
            Ok(text) => *value.entry_path(&["data", key]) = text.into(),
            Err(_) => *value.entry_path(&["binaryData", key]) = base64::encode(&bytes).into(),
        }
    }
    let value = hash::append_if_requested(flags, Resource::CONFIGMAPS, value);
    let error_prefix = Some("failed to create configmap: ");
    generator::create(invocation, env, Resource::CONFIGMAPS, value, error_prefix)
}
