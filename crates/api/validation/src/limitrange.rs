//! Validation of LimitRanges. Models pkg/apis/core/validation/validation.go ValidateLimitRange.

use super::common::distinct;
use super::{Errors, Field, Rules, meta, quantity};
use orrery_api::formats as text;
use orrery_api::{Quantity, Str};
use orrery_sim::{SharedSort, VecSet};

pub(super) const RULES: Rules = Rules { create, update, status: update };

fn create(range: &Field, errors: &mut Errors) {
    meta::create(&range.at("metadata"), true, text::name_is_subdomain, errors);
    let spec = range.at("spec");
    let limits = spec.at("limits");
    let mut seen = VecSet::new();
    for item in limits.items() {
        let kind = item.at("type");
        type_name(&kind, errors);
        distinct(&kind, &mut seen, errors);
        self::item(&item, kind.text(), errors);
    }
}

fn update(range: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&range.at("metadata"), &old.at("metadata"), errors);
    create(range, errors);
}

/// Models validateLimitRangeTypeName.
fn type_name(kind: &Field, errors: &mut Errors) {
    let name = kind.text();
    let messages = text::qualified_name(name);
    if !messages.is_empty() {
        return errors.each(kind, messages);
    }
    let standard = ["Pod", "Container", "PersistentVolumeClaim"];
    if !name.contains('/') && !standard.contains(&name) {
        errors.invalid(kind, name, "must be a standard limit type or fully qualified");
    }
}

fn item(item: &Field, kind: &str, errors: &mut Errors) {
    let mut names: Vec<Str> = Vec::new();
    for list in ["max", "min", "default", "defaultRequest", "maxLimitRequestRatio"] {
        let amounts = item.at(list);
        if kind == "Pod" && list.starts_with("default") {
            if !amounts.is_empty() {
                errors.forbidden(&amounts, "may not be specified when `type` is 'Pod'");
            }
            continue;
        }
        for (name, field) in amounts.entries() {
            if matches!(kind, "Pod" | "Container") {
                quantity::container_resource_name(&field, name, errors);
            } else {
                quantity::resource_name(&field, name, errors);
            }
            names.push(name.clone());
        }
        let has = |list: &str| item.at(list).at("storage").is_set();
        if list == "defaultRequest" && kind == "PersistentVolumeClaim" && !has("min") && !has("max")
        {
            let detail = "either minimum or maximum storage value is required, but neither was \
                          provided";
            errors.required(&item.at("limits"), detail);
        }
    }
    names.shared_sort();
    names.dedup();
    names.iter().for_each(|name| check_bounds(item, name, errors));
}

/// Validates that one resource's min, max, defaults and ratio agree.
fn check_bounds(item: &Field, name: &str, errors: &mut Errors) {
    // The defaults of a `Pod` item are already forbidden.
    let is_pod = item.at("type").text() == "Pod";
    let amount = |list: &str| match list {
        "default" | "defaultRequest" if is_pod => None,
        _ => Quantity::parse(item.value.at(list).at(name).text()),
    };
    let [min, max, default, request, ratio] =
        ["min", "max", "default", "defaultRequest", "maxLimitRequestRatio"].map(amount);
    // Each rule has the list to report on, two named quantities of which the first must not exceed
    // the second, and whether the error prints the first or the second.
    let rules = [
        ("min", (min, "min value"), (max, "max value"), true),
        ("defaultRequest", (min, "min value"), (request, "default request value"), false),
        ("defaultRequest", (request, "default request value"), (max, "max value"), true),
        (
            "defaultRequest",
            (request, "default request value"),
            (default, "default limit value"),
            true,
        ),
        ("default", (min, "min value"), (default, "default value"), true),
        ("default", (default, "default value"), (max, "max value"), false),
    ];
    for (list, (lower, lower_name), (upper, upper_name), report_lower) in rules {
        let (Some(lower), Some(upper)) = (lower, upper) else { continue };
        if lower > upper {
            let detail = format!("{lower_name} {lower} is greater than {upper_name} {upper}");
            let bad_value = if report_lower { lower } else { upper };
            errors.invalid(&item.at(list).key(name), bad_value, detail);
        }
    }
    if let Some(ratio) = ratio {
        check_ratio(&item.at("maxLimitRequestRatio").key(name), ratio, min.zip(max), errors);
    }
    if let (Some(default), Some(request)) = (default, request)
        && default != request
        && !quantity::is_overcommit_allowed(name)
    {
        let detail = format!(
            "default value {default} must equal to defaultRequest value {request} in {name}"
        );
        errors.invalid(&item.at("defaultRequest").key(name), request, detail);
    }
}

/// Requires a ratio of at least 1, and of at most what the `bounds`, min and max, allow.
fn check_ratio(
    field: &Field,
    ratio: Quantity,
    bounds: Option<(Quantity, Quantity)>,
    errors: &mut Errors,
) {
    if ratio < Quantity::milli(1000) {
        errors.invalid(field, ratio, format!("ratio {ratio} is less than 1"));
    }
    let Some((min, max)) = bounds else { return };
    let [thousandths, min, max] = [ratio, min, max].map(|it| i128::from(it.milli_value()));
    if min > 0 && thousandths * min > max * 1000 {
        let millionths = (max * 2_000_000 / min + 1) / 2;
        let integer = millionths / 1_000_000;
        let fraction = millionths.abs() % 1_000_000;
        let detail = format!("ratio {ratio} is greater than max/min = {integer}.{fraction:06}");
        errors.invalid(field, ratio, detail);
    }
}
