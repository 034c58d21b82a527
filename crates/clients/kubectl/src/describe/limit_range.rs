//! `kubectl describe` for LimitRanges.
//!
//! Models kubectl/pkg/describe LimitRangeDescriber and describeLimitRangeSpec.

use super::prefix_writer::{PrefixWriter, scalar};
use crate::step::{Ctx, Flow};
use orrery_api::{Object, Str, Value};
use orrery_sim::VecSet;

/// The fields of a LimitRangeItem, in column order.
const COLUMN_FIELDS: [&str; 5] =
    ["min", "max", "defaultRequest", "default", "maxLimitRequestRatio"];
const HEADER: &str =
    "Type\tResource\tMin\tMax\tDefault Request\tDefault Limit\tMax Limit/Request Ratio";
const UNDERLINE: &str = "----\t--------\t---\t---\t---------------\t-------------\t\
                     -----------------------";

pub(super) fn describe(_: &mut Ctx<'_>, object: &Object, writer: &mut PrefixWriter) -> Flow<()> {
    let value = object.to_value();
    writer.heading(&value);
    table(&[value], "", writer);
    Ok(())
}

/// Writes the limits of all `ranges` as one table, indented by `space`.
pub(super) fn table(ranges: &[Value], space: &str, writer: &mut PrefixWriter) {
    writer.line(0, format!("{space}{HEADER}"));
    writer.line(0, format!("{space}{UNDERLINE}"));
    let limits = ranges.iter().flat_map(|range| range.at_path(&["spec", "limits"]).items());
    for limit in limits {
        let maps = COLUMN_FIELDS.iter().filter_map(|field| limit.at(field).as_map());
        let names: VecSet<&Str> = maps.flat_map(|map| map.iter().map(|(name, _)| name)).collect();
        for name in names {
            let cell = |field: &str| match limit.at_path(&[field, name]) {
                Value::Null => "-".to_owned(),
                amount => scalar(amount),
            };
            let cells = COLUMN_FIELDS.map(cell).join("\t");
            writer.line(0, format!("{space}{}\t{name}\t{cells}", limit.at("type").text()));
        }
    }
}
