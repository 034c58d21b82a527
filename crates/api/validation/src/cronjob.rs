//! Validation of CronJobs. Models pkg/apis/batch/validation/validation.go ValidateCronJobCreate.

use super::common::one_of;
use super::meta::not_negative;
use super::{Errors, Field, Rules, job, meta};
use orrery_api::formats as text;
use orrery_cron::{Schedule, Zone};

pub(super) const RULES: Rules = Rules { create, update, status };

/// Maximum name length: Job names add 11 characters and must fit in a 63-character label.
const NAME_MAX: usize = 52;

fn create(cron: &Field, errors: &mut Errors) {
    let metadata = cron.at("metadata");
    meta::create(&metadata, true, text::name_is_subdomain, errors);
    spec(&cron.at("spec"), errors);
    let name = metadata.at("name");
    if name.text().len() > NAME_MAX {
        let detail = format!("must be no more than {NAME_MAX} characters");
        errors.invalid(&name, name.text(), detail);
    }
}

fn update(cron: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&cron.at("metadata"), &old.at("metadata"), errors);
    spec(&cron.at("spec"), errors);
}

fn status(cron: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&cron.at("metadata"), &old.at("metadata"), errors);
}

/// Models validateCronJobSpec.
fn spec(spec: &Field, errors: &mut Errors) {
    schedule(&spec.at("schedule"), errors);
    not_negative(&spec.at("startingDeadlineSeconds"), errors);
    let zone = spec.at("timeZone");
    if zone.is_set() {
        time_zone(&zone, errors);
    }
    let policy = spec.at("concurrencyPolicy");
    match policy.is_empty() {
        true => errors.required(&policy, ""),
        false => one_of(&policy, &["Allow", "Forbid", "Replace"], errors),
    }
    job::template(&spec.at("jobTemplate"), errors);
    not_negative(&spec.at("successfulJobsHistoryLimit"), errors);
    not_negative(&spec.at("failedJobsHistoryLimit"), errors);
}

fn schedule(schedule: &Field, errors: &mut Errors) {
    let text = schedule.text();
    if text.is_empty() {
        return errors.required(schedule, "");
    }
    if let Err(error) = Schedule::parse(text, Zone::default()) {
        errors.invalid(schedule, text, error);
    }
    if text.contains("TZ") {
        let detail = "cannot use TZ or CRON_TZ in schedule, use timeZone field instead";
        errors.invalid(schedule, text, detail);
    }
}

/// Models validateTimeZone.
fn time_zone(zone: &Field, errors: &mut Errors) {
    let name = zone.text();
    if name.is_empty() {
        let detail = "timeZone must be nil or non-empty string";
        return errors.invalid(zone, name, detail);
    }
    let is_valid = |part: &str| {
        let is_allowed = |c: char| c.is_ascii_alphanumeric() || "+-_.".contains(c);
        !matches!(part, "." | "..")
            && !part.starts_with('-')
            && (1..=14).contains(&part.len())
            && part.chars().all(is_allowed)
    };
    if !name.split('/').all(is_valid) {
        return errors.invalid(zone, name, format!("unknown time zone {name}"));
    }
    if name.eq_ignore_ascii_case("local") {
        let detail = "timeZone must be an explicit time zone as defined in \
                      https://www.iana.org/time-zones";
        errors.invalid(zone, name, detail);
    }
    if let Err(error) = Zone::named(name) {
        errors.invalid(zone, name, error);
    }
}
