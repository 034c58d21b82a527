//! Validation of a Job's pod failure policy and success policy. Models
//! pkg/apis/batch/validation/validation.go validatePodFailurePolicy, validateSuccessPolicy.

use super::super::common::one_of;
use super::super::errors::Json;
use super::super::meta::not_negative;
use super::super::{Errors, Field, go};
use orrery_api::formats as text;
use orrery_api::quote;
use orrery_sim::VecSet;

/// Maximum number of rules per policy, and of pod conditions per rule.
const RULES_MAX: usize = 20;
/// Maximum number of exit codes per rule.
const EXIT_CODES_MAX: usize = 255;
/// Maximum length of `succeededIndexes`.
const INDEXES_BYTES_MAX: usize = 64 * 1024;

/// Validates `podFailurePolicy`.
pub(super) fn failure(spec: &Field, errors: &mut Errors) {
    let policy = spec.at("podFailurePolicy");
    let rules = policy.at("rules");
    if rules.len() > RULES_MAX {
        errors.too_many(&rules, rules.len(), RULES_MAX);
    }
    for rule in rules.items() {
        failure_rule(&rule, spec, errors);
    }
}

fn failure_rule(rule: &Field, spec: &Field, errors: &mut Errors) {
    let action = rule.at("action");
    match action.text() {
        "FailIndex" if !spec.at("backoffLimitPerIndex").is_set() => {
            errors.invalid(&action, "FailIndex", "requires the backoffLimitPerIndex to be set");
        }
        _ => required_one_of(&action, &["Count", "FailIndex", "FailJob", "Ignore"], errors),
    }
    let codes = rule.at("onExitCodes");
    let conditions = rule.at("onPodConditions");
    if codes.is_set() {
        exit_codes(&codes, spec, errors);
    }
    if conditions.len() > RULES_MAX {
        errors.too_many(&conditions, conditions.len(), RULES_MAX);
    }
    for pattern in conditions.items() {
        let kind = pattern.at("type");
        errors.each(&kind, text::qualified_name(kind.text()));
        required_one_of(&pattern.at("status"), &["False", "True", "Unknown"], errors);
    }
    let detail = match (codes.is_set(), !conditions.is_empty()) {
        (true, true) => "specifying both OnExitCodes and OnPodConditions is not supported",
        (false, false) => "specifying one of OnExitCodes and OnPodConditions is required",
        _ => return,
    };
    errors.omitted(rule, detail);
}

/// Requires one of `values`. The error for a missing value lists them too.
fn required_one_of(field: &Field, values: &[&str], errors: &mut Errors) {
    if field.is_empty() {
        let quoted: Vec<String> = values.iter().map(|value| quote(value)).collect();
        return errors.required(field, &format!("valid values: [{}]", quoted.join(" ")));
    }
    one_of(field, values, errors);
}

fn exit_codes(codes: &Field, spec: &Field, errors: &mut Errors) {
    let operator = codes.at("operator");
    required_one_of(&operator, &["In", "NotIn"], errors);
    let container = codes.at("containerName");
    if container.is_set() {
        let template = spec.value.at_path(&["template", "spec"]);
        let lists = ["containers", "initContainers"].map(|list| template.at(list).items());
        let mut names = lists.into_iter().flatten().map(|container| container.at("name").text());
        if names.all(|name| name != container.text()) {
            let detail = "must be one of the container or initContainer names in the pod template";
            errors.invalid(&container, container.text(), detail);
        }
    }
    let values = codes.at("values");
    if values.is_empty() {
        errors.invalid(&values, &values, "at least one value is required");
    } else if values.len() > EXIT_CODES_MAX {
        errors.too_many(&values, values.len(), EXIT_CODES_MAX);
    }
    let mut seen = VecSet::new();
    for value in values.items() {
        let code = value.int().unwrap_or(0);
        if operator.text() == "In" && code == 0 {
            errors.invalid(&value, code, "must not be 0 for the In operator");
        }
        if !seen.insert(code) {
            errors.duplicate(&value, code, "");
        }
    }
    if !values.value.items().is_sorted_by_key(|value| value.as_int()) {
        errors.invalid(&values, &values, "must be ordered");
    }
}

/// Validates `successPolicy`.
pub(super) fn success(spec: &Field, errors: &mut Errors) {
    let policy = spec.at("successPolicy");
    if !policy.is_set() {
        return;
    }
    if spec.at("completionMode").text() != "Indexed" {
        let bad_value = Json(go::compact(&go::SUCCESS_POLICY, policy.value));
        return errors.invalid(&policy, bad_value, "requires indexed completion mode");
    }
    let rules = policy.at("rules");
    if rules.is_empty() {
        let detail = "at least one rules must be specified when the successPolicy is specified";
        errors.required(&rules, detail);
    }
    if rules.len() > RULES_MAX {
        errors.too_many(&rules, rules.len(), RULES_MAX);
    }
    let completions = spec.at("completions").int().unwrap_or(0);
    for rule in rules.items() {
        success_rule(&rule, completions, errors);
    }
}

fn success_rule(rule: &Field, completions: i64, errors: &mut Errors) {
    let count = rule.at("succeededCount");
    let indexes = rule.at("succeededIndexes");
    if !count.is_set() && !indexes.is_set() {
        let detail = "at least one of succeededCount or succeededIndexes must be specified";
        errors.required(rule, detail);
    }
    if indexes.text().len() > INDEXES_BYTES_MAX {
        errors.too_long(&indexes, INDEXES_BYTES_MAX);
    }
    let total = count_indexes(indexes.text(), completions).unwrap_or_else(|error| {
        let detail = format!("error parsing succeededIndexes: {error}");
        errors.invalid(&indexes, indexes.text(), detail);
        0
    });
    let Some(number) = count.int() else { return };
    not_negative(&count, errors);
    if number > completions {
        let detail = format!(
            "must be less than or equal to {completions} (the number of specified completions)"
        );
        errors.invalid(&count, number, detail);
    }
    if indexes.is_set() && number > total {
        let detail = format!(
            "must be less than or equal to {total} (the number of indexes in the specified \
             succeededIndexes field)"
        );
        errors.invalid(&count, number, detail);
    }
}

/// Counts the indexes in a list such as `1,3-5`. Models validateIndexesFormat.
fn count_indexes(text: &str, completions: i64) -> Result<i64, String> {
    let mut total = 0;
    let mut last = None;
    for interval in text.split(',').filter(|_| !text.is_empty()) {
        let (first, end) = parse_index_interval(interval, completions)?;
        check_increasing(last, first)?;
        total += end - first + 1;
        last = Some(end);
    }
    Ok(total)
}

/// Parses `3` or `3-5` into an inclusive range. Models parseIndexInterval.
fn parse_index_interval(text: &str, completions: i64) -> Result<(i64, i64), String> {
    let bounds: Vec<&str> = text.split('-').collect();
    if bounds.len() > 2 {
        return Err(format!(
            "the fragment {} violates the requirement that an index interval can have at most two \
             parts separated by '-'",
            quote(text)
        ));
    }
    let index = |text: &str| match text.parse::<i64>() {
        Err(_) => Err(format!("cannot convert string to integer for index: {}", quote(text))),
        Ok(index) if index >= completions => Err(format!("too large index: {}", quote(text))),
        Ok(index) => Ok(index),
    };
    let first = index(bounds[0])?;
    let Some(end) = bounds.get(1) else { return Ok((first, first)) };
    let end = index(end)?;
    check_increasing(Some(first), end)?;
    Ok((first, end))
}

fn check_increasing(before: Option<i64>, index: i64) -> Result<(), String> {
    match before {
        Some(before) if before >= index => {
            Err(format!("non-increasing order, previous: {before}, current: {index}"))
        }
        _ => Ok(()),
    }
}
