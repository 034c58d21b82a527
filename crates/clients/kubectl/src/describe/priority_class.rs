//! `kubectl describe` for PriorityClasses. Models kubectl/pkg/describe describePriorityClass.

use super::prefix_writer::{PrefixWriter, is_true, or_none, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::Object;

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.field(0, "Name", object.name());
    writer.field(0, "Value", scalar(value.at("value")));
    writer.field(0, "GlobalDefault", is_true(value.at("globalDefault")));
    writer.field(0, "PreemptionPolicy", value.at("preemptionPolicy").text());
    writer.field(0, "Description", value.at("description").text());
    let annotations = object.meta().annotations.iter();
    let pairs: Vec<String> = annotations.map(|(key, value)| format!("{key}={value}")).collect();
    writer.field(0, "Annotations", or_none(&pairs.join(",")));
    Ok(())
}
