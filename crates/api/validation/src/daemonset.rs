//! Validation of DaemonSets. Models pkg/apis/apps/validation/validation.go ValidateDaemonSet.

use super::common::{at_most_100_percent, int_or_percent, int_or_percent_value};
use super::errors::Json;
use super::meta::not_negative;
use super::{Errors, Field, Rules, go, meta, pod, replicaset, selector};
use orrery_api::formats as text;

pub(super) const RULES: Rules = Rules { create, update, status };

fn create(set: &Field, errors: &mut Errors) {
    meta::create(&set.at("metadata"), true, text::name_is_subdomain, errors);
    spec(&set.at("spec"), errors);
}

fn update(set: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
    replicaset::immutable_selector(set, old, errors);
    spec(&set.at("spec"), errors);
}

/// Models ValidateDaemonSetStatusUpdate.
fn status(set: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&set.at("metadata"), &old.at("metadata"), errors);
    let status = set.at("status");
    const COUNTS: [&str; 9] = [
        "currentNumberScheduled",
        "numberMisscheduled",
        "desiredNumberScheduled",
        "numberReady",
        "observedGeneration",
        "updatedNumberScheduled",
        "numberAvailable",
        "numberUnavailable",
        "collisionCount",
    ];
    COUNTS.iter().for_each(|name| not_negative(&status.at(name), errors));
}

/// Models ValidateDaemonSetSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    let selector = spec.at("selector");
    let template = spec.at("template");
    let before = errors.len();
    selector::label_selector(&selector, errors);
    // An invalid selector gets no additional error for not matching the template.
    if errors.len() == before {
        selector::matches_template(&selector, &template, errors);
    }
    selector::not_empty(&selector, "empty selector is invalid for daemonset", errors);
    pod::template(&template, errors);
    replicaset::long_running_pod_spec(&template.at("spec"), "DaemonSet", errors);
    not_negative(&spec.at("minReadySeconds"), errors);
    strategy(&spec.at("updateStrategy"), errors);
    not_negative(&spec.at("revisionHistoryLimit"), errors);
}

/// Models ValidateDaemonSetUpdateStrategy.
fn strategy(strategy: &Field, errors: &mut Errors) {
    let rolling = strategy.at("rollingUpdate");
    match strategy.at("type").text() {
        "OnDelete" => {}
        "RollingUpdate" if !rolling.is_set() => errors.required(&rolling, ""),
        "RollingUpdate" => rolling_update(&rolling, errors),
        _ => {
            let bad_value = Json(go::compact(&go::DAEMON_SET_STRATEGY, strategy.value));
            errors.not_supported(strategy, bad_value, &["RollingUpdate", "OnDelete"]);
        }
    }
}

/// Models ValidateRollingUpdateDaemonSet.
fn rolling_update(rolling: &Field, errors: &mut Errors) {
    let unavailable = rolling.at("maxUnavailable");
    let surge = rolling.at("maxSurge");
    for field in [&unavailable, &surge] {
        int_or_percent(field, errors);
    }
    for field in [&unavailable, &surge] {
        at_most_100_percent(field, errors);
    }
    match (int_or_percent_value(unavailable.value) != 0, int_or_percent_value(surge.value) != 0) {
        (true, true) => {
            errors.invalid(&surge, &surge, "may not be set when maxUnavailable is non-zero");
        }
        (false, false) => errors.required(&unavailable, "cannot be 0 when maxSurge is 0"),
        _ => {}
    }
}
