//! `kubectl create quota NAME --hard=pods=10,…`. Models kubectl/pkg/cmd/create/create_quota.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Fields, Quantity, Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create quota",
    usage: "NAME [--hard=key1=value1,key2=value2] [--scopes=Scope1,Scope2] \
            [--dry-run=server|client|none]",
    about: "Create a quota",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("hard", "The hard limits, such as pods=10,requests.cpu=4."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
            Flag::text("scopes", "Comma-separated quota scopes."),
        ],
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let mut hard = Fields::new();
    for part in flags.text("hard").split(',').filter(|part| !part.is_empty()) {
        let Some((key, amount)) = part.split_once('=') else {
            return Err(Error::plain(format!(
                "Invalid argument syntax {part}, expected <resource>=<value>"
            )));
        };
        let Some(amount) = Quantity::parse(amount) else {
            return Err(Error::plain(
                "quantities must match the regular expression \
                 '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
            ));
        };
        hard.insert(key, amount.to_string().into());
    }
    let mut spec = Value::from(Fields::new());
    if !hard.is_empty() {
        *spec.entry("hard") = hard.into();
    }
    let scopes = flags.text("scopes");
    if !scopes.is_empty() {
        *spec.entry("scopes") = scopes.split(',').map(Value::from).collect();
    }
    let value = Value::map([
        ("metadata", Value::map([("name", name.into())])),
        ("spec", spec),
        ("status", Fields::new().into()),
    ]);
    let error_prefix = Some("failed to create quota: ");
    generator::create(invocation, env, Resource::RESOURCEQUOTAS, value, error_prefix)
}
