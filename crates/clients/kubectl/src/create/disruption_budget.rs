//! `kubectl create poddisruptionbudget NAME --selector=SELECTOR --min-available=N`.
//!
//! Models kubectl/pkg/cmd/create/create_pdb.go.

use super::generator;
use crate::command::{Invocation, Subcommand};
use crate::error::Error;
use crate::flags::Flag;
use crate::step::CommandEnv;
use crate::task::Task;
use crate::{label_selector, options, output};
use orrery_api::{Resource, Value};

pub const COMMAND: Subcommand = Subcommand {
    path: "create poddisruptionbudget",
    usage: "NAME --selector=SELECTOR --min-available=N [--dry-run=server|client|none]",
    about: "Create a pod disruption budget",
    flags: &[
        options::DRY_RUN,
        options::VALIDATE,
        &[options::field_manager("kubectl-create")],
        output::FLAGS,
        &[
            Flag::text("max-unavailable", "Maximum number or percentage of unavailable pods."),
            Flag::text("min-available", "Minimum number or percentage of available pods."),
            Flag::switch("save-config", "Save the configuration for kubectl apply."),
            Flag::text("selector", "The label selector for its pods."),
        ],
    ],
    required: &[],
    start,
};

fn start(invocation: &Invocation, env: &CommandEnv) -> Result<Task, Error> {
    let flags = &invocation.flags;
    let name = generator::name(invocation)?;
    let labels = flags.text("selector");
    if labels.is_empty() {
        return Err(Error::plain("a selector must be specified"));
    }
    let min = flags.text("min-available");
    let max = flags.text("max-unavailable");
    let (flag, field, amount) = match (min, max) {
        ("", "") => {
            return Err(Error::plain("one of min-available or max-unavailable must be specified"));
        }
        (min, "") => ("min-available", "minAvailable", min),
        ("", max) => ("max-unavailable", "maxUnavailable", max),
        _ => {
            return Err(Error::plain("min-available and max-unavailable cannot be both specified"));
        }
    };
    let digits = amount.strip_suffix('%').unwrap_or(amount);
    if digits.is_empty() || !digits.bytes().all(|b| b.is_ascii_digit()) {
        return Err(Error::plain(format!("invalid format specified for {flag}")));
    }
    let selector = label_selector::parse(labels)?;
    let amount = match amount.parse() {
        Ok(number) => Value::Int(number),
        Err(_) => amount.into(),
    };
    let counts = ["currentHealthy", "desiredHealthy", "disruptionsAllowed", "expectedPods"];
    let value = Value::map([
        ("metadata", generator::metadata_with_name(name)),
        ("spec", Value::map([(field, amount), ("selector", selector)])),
        ("status", Value::map(counts.map(|count| (count, Value::Int(0))))),
    ]);
    let error_prefix = Some("failed to create poddisruptionbudgets: ");
    generator::create(invocation, env, Resource::PODDISRUPTIONBUDGETS, value, error_prefix)
}
