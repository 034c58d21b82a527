//! LimitRange defaults: rounds quantities up to thousandths, and fills in the default limits and
//! requests of `Container` items. Models pkg/apis/core/v1/defaults.go SetDefaults_LimitRangeItem.

use super::{Value, each, round_up};
use orrery_api::Fields;

pub(super) fn apply(range: &mut Value) {
    each(range.entry("spec"), "limits", |item| {
        for list in ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] {
            round_up(item, list);
        }
        if item.at("type").text() == "Container" {
            // The default limit falls back to `max`; the default request falls back to the default
            // limit, then to `min`.
            copy_missing(item, "default", "max");
            copy_missing(item, "defaultRequest", "default");
            copy_missing(item, "defaultRequest", "min");
        }
    });
}

/// Copies the entries that the resource list `into` lacks from the list `from`.
fn copy_missing(item: &mut Value, into: &str, from: &str) {
    let source = item.at(from).clone();
    for (name, amount) in source.as_map().into_iter().flat_map(Fields::iter) {
        if item.at(into).at(name).is_null() {
            *item.entry(into).entry(name) = amount.clone();
        }
    }
}
