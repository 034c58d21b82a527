//! `kubectl create priorityclass NAME --value=VALUE`.
//!
//! Models kubectl/pkg/cmd/create/create_priorityclass.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{options, output};
use orrery_api::{Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create priorityclass",
    usage: "NAME --value=VALUE --global-default=BOOL [--dry-run=server|client|none]",
    about: "Create a priority class",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("description", "When to use it."),
            Flag::switch("global-default", "Use it for pods without a priority class."),
            Flag::text("preemption-policy", "Whether its pods preempt others.")
                .default("PreemptLowerPriority"),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
            Flag::int("value", "0", "The priority of its pods."),
        ],
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let mut value = Value::map([
        ("metadata", generator::metadata_with_name(name)),
        ("preemptionPolicy", flags.text("preemption-policy").into()),
        ("value", flags.int("value").into()),
    ]);
    if !flags.text("description").is_empty() {
        *value.entry("description") = flags.text("description").into();
    }
    if flags.is_on("global-default") {
        *value.entry("globalDefault") = true.into();
    }
    let error_prefix = Some("failed to create priorityclass: ");
    generator::create(invocation, env, Resource::PRIORITYCLASSES, value, error_prefix)
}
