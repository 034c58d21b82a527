//! `kubectl describe` for PodDisruptionBudgets.
//!
//! Models kubectl/pkg/describe describePodDisruptionBudget.

use super::prefix_writer::{PrefixWriter, scalar};
use super::template;
use crate::step::{Ctx, Flow};
use orrery_api::Object;

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    let spec = value.at("spec");
    let status = value.at("status");
    writer.heading(&value);
    match scalar(spec.at("minAvailable")) {
        min_available if min_available.is_empty() => {
            writer.field_if_set(0, "Max unavailable", &scalar(spec.at("maxUnavailable")));
        }
        min_available => writer.field(0, "Min available", min_available),
    }
    match spec.at("selector").is_null() {
        true => writer.field(0, "Selector", "<unset>"),
        false => writer.field(0, "Selector", template::selector(spec.at("selector"))),
    }
    writer.line(0, "Status:");
    let counts = [
        ("Allowed disruptions", "disruptionsAllowed"),
        ("Current", "currentHealthy"),
        ("Desired", "desiredHealthy"),
        ("Total", "expectedPods"),
    ];
    for (title, field) in counts {
        writer.field(2, title, status.at(field).as_int().unwrap_or(0));
    }
    Ok(())
}
