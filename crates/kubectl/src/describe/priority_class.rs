//! `kubectl describe` for PriorityClasses. Models kubectl/pkg/describe describePriorityClass.

use super::sheet::{Sheet, or_none, scalar, truth};
use crate::script::{Ctx, Flow};
use orrery_api::Object;

pub fn describe(_: &mut Ctx<'_>, object: &Object, sheet: &mut Sheet) -> Flow<()> {
    let value = object.to_value();
    sheet.field(0, "Name", object.name());
    sheet.field(0, "Value", scalar(value.at("value")));
    sheet.field(0, "GlobalDefault", truth(value.at("globalDefault")));
    sheet.field(0, "PreemptionPolicy", value.at("preemptionPolicy").text());
    sheet.field(0, "Description", value.at("description").text());
    let annotations = object.meta().annotations.iter();
    let pairs: Vec<String> = annotations.map(|(key, value)| format!("{key}={value}")).collect();
    sheet.field(0, "Annotations", or_none(&pairs.join(",")));
    Ok(())
}
