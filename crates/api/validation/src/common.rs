//! Validation helpers shared by many kinds: enums, required and immutable fields, path segments and
//! percentages.

use super::errors::Json;
use super::meta::not_negative;
use super::{Errors, Field, go};
use orrery_api::formats as text;
use orrery_api::{Quantity, Value};
use orrery_sim::VecSet;

/// Requires the field to be one of `values`.
pub(crate) fn one_of(field: &Field, values: &[&str], errors: &mut Errors) {
    if !values.contains(&field.text()) {
        errors.not_supported(field, field.text(), values);
    }
}

/// Like [`one_of`], but accepts an unset field.
pub(crate) fn one_of_if_set(field: &Field, values: &[&str], errors: &mut Errors) {
    if field.is_set() {
        one_of(field, values, errors);
    }
}

/// Requires each named field of `parent` to be non-empty.
pub(crate) fn require_fields(parent: &Field, names: &[&str], errors: &mut Errors) {
    for name in names {
        let field = parent.at(name);
        if field.is_empty() {
            errors.required(&field, "");
        }
    }
}

/// Requires a non-empty name that is a valid URL path segment. Models IsPathSegmentName.
pub(crate) fn path_segment(field: &Field, errors: &mut Errors) {
    if field.is_empty() {
        return errors.required(field, "");
    }
    errors.each(field, text::name_is_path_segment(field.text(), false));
}

/// Requires each named field to equal its value in `old`. Models ValidateImmutableField.
pub(crate) fn require_immutable(parent: &Field, old: &Field, names: &[&str], errors: &mut Errors) {
    for name in names {
        let field = parent.at(name);
        let before = old.at(name);
        if !super::semantically_equal(field.value, before.value) {
            errors.invalid(&field, &field, super::meta::IMMUTABLE);
        }
    }
}

/// Requires a non-negative integer or a percentage. Models ValidatePositiveIntOrPercent.
pub(crate) fn int_or_percent(field: &Field, errors: &mut Errors) {
    match field.value {
        Value::Str(percent) => errors.each(field, text::percent(percent)),
        _ => not_negative(field, errors),
    }
}

/// Models IsNotMoreThan100Percent.
pub(crate) fn at_most_100_percent(field: &Field, errors: &mut Errors) {
    if field.text().ends_with('%') && int_or_percent_value(field.value) > 100 {
        errors.invalid(field, field, "must not be greater than 100%");
    }
}

/// Returns the integer or percentage, or 0 if it does not parse. Models getIntOrPercentValue.
pub(crate) fn int_or_percent_value(value: &Value) -> i64 {
    match value {
        Value::Str(percent) if text::percent(percent).is_empty() => {
            percent.trim_end_matches('%').parse().unwrap_or(i64::MAX)
        }
        Value::Str(number) => number.parse().unwrap_or(0),
        other => other.as_int().unwrap_or(0),
    }
}

/// Requires a quantity, if set, to be greater than zero. Models ValidatePositiveQuantityValue.
pub(crate) fn positive_quantity(field: &Field, detail: &str, errors: &mut Errors) {
    let Some(amount) = Quantity::parse(field.text()) else { return };
    if amount.is_zero() || amount.is_negative() {
        errors.invalid(field, amount, detail);
    }
}

/// Like [`require_immutable`] for one struct field, which the error prints as the Go struct
/// `go_type`.
pub(crate) fn require_immutable_struct(
    parent: &Field,
    old: &Field,
    (name, go_type): (&str, &'static go::Struct),
    errors: &mut Errors,
) {
    let field = parent.at(name);
    let before = old.at(name);
    if !super::semantically_equal(field.value, before.value) {
        errors.invalid(&field, Json(go::compact(go_type, field.value)), super::meta::IMMUTABLE);
    }
}

/// Models ValidateCSIDriverName.
pub(crate) fn csi_driver_name(field: &Field, errors: &mut Errors) {
    const BYTES_MAX: usize = 63;
    if field.is_empty() {
        return errors.required(field, "");
    }
    if field.text().len() > BYTES_MAX {
        errors.too_long(field, BYTES_MAX);
    }
    errors.each(field, text::dns1123_subdomain(&field.text().to_lowercase()));
}

/// Requires the form `<domain>/<path>`. Models IsDomainPrefixedPath.
pub(crate) fn domain_prefixed_path(field: &Field, errors: &mut Errors) {
    let text = field.text();
    if text.is_empty() {
        return errors.required(field, "");
    }
    let (domain, path) = match text.split_once('/') {
        Some((domain, path)) if !domain.is_empty() && !path.is_empty() => (domain, path),
        _ => {
            let detail = "must be a domain-prefixed path (such as \"acme.io/foo\")";
            return errors.invalid(field, text, detail);
        }
    };
    for message in text::dns1123_subdomain(domain) {
        errors.invalid(field, domain, message);
    }
    let allowed = |b: u8| b.is_ascii_alphanumeric() || b"/-._~%!$&'()*+,;=:".contains(&b);
    if !path.bytes().all(allowed) {
        const DETAIL: &str = "Invalid path (regex used for validation is \
                              '[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')";
        errors.invalid(field, path, DETAIL);
    }
}

/// Adds the field's string to `seen` and reports a duplicate if it was already there.
pub(crate) fn distinct(field: &Field, seen: &mut VecSet<String>, errors: &mut Errors) {
    if !seen.insert(field.text().to_owned()) {
        errors.duplicate(field, field.text(), "");
    }
}

/// Requires `*`, if present, to be the only item in `list`. Returns whether it is present.
pub(crate) fn exclusive_wildcard(list: &Field, nouns: &str, errors: &mut Errors) -> bool {
    let has_wildcard = list.value.items().iter().any(|item| item.text() == "*");
    if has_wildcard && list.len() > 1 {
        let detail = format!("if '*' is present, must not specify other {nouns}");
        errors.invalid(list, list, detail);
    }
    has_wildcard
}
