//! Job validation, including the job templates of CronJobs. Models
//! pkg/apis/batch/validation/validation.go ValidateJob.

mod policy;

use super::common::{
    domain_prefixed_path, one_of_if_set, require_immutable, require_immutable_struct,
};
use super::errors::Json;
use super::meta::not_negative;
use super::{Errors, Field, Rules, go, meta, pod, selector, semantically_equal};
use crate::defaults::JOB_LABELS;
use orrery_api::Value;
use orrery_api::codec::{Codec, StrMap};
use orrery_api::formats as text;
use orrery_api::labels::Selector;
use orrery_api::types::LabelSelector;

pub(super) const RULES: Rules = Rules { create, update, status };

/// Maximum `parallelism` of an Indexed Job.
const INDEXED_PARALLELISM_MAX: i64 = 100_000;
/// Upper limit of `maxFailedIndexes`.
const FAILED_INDEXES_MAX: i64 = 100_000;
/// Number of completions above which [`HIGH_COMPLETIONS_LIMIT`] applies.
const HIGH_COMPLETIONS: i64 = 100_000;
/// Upper limit of `parallelism` and `maxFailedIndexes` for a Job with `backoffLimitPerIndex` and
/// more than [`HIGH_COMPLETIONS`] completions.
const HIGH_COMPLETIONS_LIMIT: i64 = 10_000;
/// Maximum length of `managedBy`.
const MANAGED_BY_BYTES_MAX: usize = 63;

fn create(job: &Field, errors: &mut Errors) {
    let metadata = job.at("metadata");
    meta::create(&metadata, true, text::name_is_subdomain, errors);
    generated_selector(job, errors);
    job_spec(&job.at("spec"), errors);
    name_allows_completions(job, errors);
}

/// Checks that the pod hostname of the highest index is a DNS label. Models
/// validateNameAllowsCompletions.
fn name_allows_completions(job: &Field, errors: &mut Errors) {
    let metadata = job.at("metadata");
    let spec = job.at("spec");
    let completions = spec.at("completions").int().unwrap_or(0);
    if spec.at("completionMode").text() == "Indexed" && completions > 0 {
        let name = metadata.at("name");
        let hostname = format!("{}-{}", name.text(), completions - 1);
        if !text::dns1123_label(&hostname).is_empty() {
            let detail = format!("will not able to create pod with invalid DNS label: {hostname}");
            errors.invalid(&name, name.text(), detail);
        }
    }
}

/// Models ValidateJobUpdate.
fn update(job: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&job.at("metadata"), &old.at("metadata"), errors);
    let spec = job.at("spec");
    let old_spec = old.at("spec");
    job_spec(&spec, errors);
    completions_update(&spec, &old_spec, errors);
    let selector = spec.at("selector");
    if !semantically_equal(selector.value, old_spec.value.at("selector")) {
        errors.invalid(&selector, selector::to_json(&selector), meta::IMMUTABLE);
    }
    template_update(&spec.at("template"), old, errors);
    require_immutable(&spec, &old_spec, &["completionMode"], errors);
    require_immutable_struct(
        &spec,
        &old_spec,
        ("podFailurePolicy", &go::POD_FAILURE_POLICY),
        errors,
    );
    require_immutable(&spec, &old_spec, &["backoffLimitPerIndex", "managedBy"], errors);
    require_immutable_struct(&spec, &old_spec, ("successPolicy", &go::SUCCESS_POLICY), errors);
    name_allows_completions(job, errors);
}

/// Allows `completions` to change only on an Indexed Job, in tandem with `parallelism`. Models
/// validateCompletions.
fn completions_update(spec: &Field, old: &Field, errors: &mut Errors) {
    if spec.at("completionMode").text() != "Indexed" {
        return require_immutable(spec, old, &["completions"], errors);
    }
    let completions = spec.at("completions");
    let new_count = completions.int();
    let old_count = old.at("completions").int();
    if new_count.is_some() && new_count != old_count && new_count != spec.at("parallelism").int() {
        let detail = "can only be modified in tandem with spec.parallelism";
        errors.invalid(&completions, &completions, detail);
    }
}

/// Rejects changes to the pod spec, except to scheduling directives and resources while the Job is
/// suspended and has no active pods. Models validatePodTemplateUpdate.
fn template_update(template: &Field, old: &Field, errors: &mut Errors) {
    let old_template = old.value.at_path(&["spec", "template"]);
    if !is_template_mutable(old) {
        if !semantically_equal(template.value, old_template) {
            errors.invalid(template, Json(go::compact_template(template.value)), meta::IMMUTABLE);
        }
        return;
    }
    let spec = template.at("spec");
    if !semantically_equal(
        &without_mutable_fields(spec.value),
        &without_mutable_fields(old_template.at("spec")),
    ) {
        errors.invalid(&spec, Json(go::compact_pod_spec(spec.value)), meta::IMMUTABLE);
    }
}

/// Models pkg/registry/batch/job/strategy.go shouldAllowMutablePodTemplate.
fn is_template_mutable(old: &Field) -> bool {
    let status = old.at("status");
    let conditions = status.value.at("conditions").items();
    let is_suspended = |condition: &Value| {
        condition.at("type").text() == "Suspended" && condition.at("status").text() == "True"
    };
    old.at("spec").at("suspend").is_true()
        && status.at("active").int().unwrap_or(0) == 0
        && (!status.at("startTime").is_set() || conditions.iter().any(is_suspended))
}

/// Returns a pod spec without the fields that are mutable on a suspended Job.
fn without_mutable_fields(spec: &Value) -> Value {
    let mut spec = spec.clone();
    let fields = spec.make_map();
    for name in ["nodeSelector", "tolerations", "schedulingGates"] {
        fields.remove(name);
    }
    if fields.entry("affinity").as_map().is_some() {
        fields.entry("affinity").make_map().remove("nodeAffinity");
    }
    for list in ["containers", "initContainers"] {
        if !fields.entry(list).is_null() {
            let containers = fields.entry(list).make_list().iter_mut();
            containers.for_each(|container| _ = container.make_map().remove("resources"));
        }
    }
    spec
}

fn status(job: &Field, old: &Field, errors: &mut Errors) {
    meta::update(&job.at("metadata"), &old.at("metadata"), errors);
    let status = job.at("status");
    for name in ["active", "succeeded", "failed", "ready", "terminating"] {
        not_negative(&status.at(name), errors);
    }
}

/// Validates the job template of a CronJob. Models ValidateJobTemplateSpec.
pub(super) fn template(template: &Field, errors: &mut Errors) {
    let spec = template.at("spec");
    common_spec(&spec, errors);
    let selector = spec.at("selector");
    if selector.is_set() {
        let bad_value = selector::to_json(&selector);
        errors.invalid(&selector, bad_value, "`selector` will be auto-generated");
    }
    let manual = spec.at("manualSelector");
    if manual.is_true() {
        errors.not_supported(&manual, true, &["nil", "false"]);
    }
}

/// Checks that the selector matches the generated labels, unless `manualSelector` is set. Models
/// ValidateGeneratedSelector.
fn generated_selector(job: &Field, errors: &mut Errors) {
    let spec = job.at("spec");
    let selector = spec.at("selector");
    if spec.at("manualSelector").is_true() || !selector.is_set() {
        return;
    }
    let mut selector_errors = Errors::default();
    selector::label_selector(&selector, &mut selector_errors);
    if !selector_errors.is_empty() {
        return;
    }
    let metadata = job.value.at("metadata");
    let mut expected = StrMap::default();
    for (label, source) in JOB_LABELS {
        expected = expected.with(label, metadata.at(source).text());
    }
    if !Selector::from(&LabelSelector::load(selector.value)).matches(&expected) {
        errors.invalid(&selector, selector::to_json(&selector), "`selector` not auto-generated");
    }
}

/// Validates a Job spec, including its selector. Models ValidateJobSpec.
fn job_spec(spec: &Field, errors: &mut Errors) {
    common_spec(spec, errors);
    let selector = spec.at("selector");
    if !selector.is_set() {
        errors.required(&selector, "");
    }
    selector::label_selector(&selector, errors);
    selector::matches_template(&selector, &spec.at("template"), errors);
}

/// Validates the spec fields shared by Jobs and job templates. Models validateJobSpec.
fn common_spec(spec: &Field, errors: &mut Errors) {
    const COUNTS: [&str; 6] = [
        "parallelism",
        "completions",
        "activeDeadlineSeconds",
        "backoffLimit",
        "ttlSecondsAfterFinished",
        "backoffLimitPerIndex",
    ];
    COUNTS.iter().for_each(|name| not_negative(&spec.at(name), errors));
    let failed = spec.at("maxFailedIndexes");
    not_negative(&failed, errors);
    if failed.is_set() && !spec.at("backoffLimitPerIndex").is_set() {
        let missing = spec.at("backoffLimitPerIndex");
        errors.required(&missing, "when maxFailedIndexes is specified");
    }
    let managed_by = spec.at("managedBy");
    if managed_by.is_set() {
        domain_prefixed_path(&managed_by, errors);
        if managed_by.text().len() > MANAGED_BY_BYTES_MAX {
            errors.too_long(&managed_by, MANAGED_BY_BYTES_MAX);
        }
    }
    completion_mode(spec, errors);
    policy::failure(spec, errors);
    policy::success(spec, errors);
    let replacement = spec.at("podReplacementPolicy");
    match spec.at("podFailurePolicy").is_set() {
        true => one_of_if_set(&replacement, &["Failed"], errors),
        false => one_of_if_set(&replacement, &["Failed", "TerminatingOrFailed"], errors),
    }
    let template = spec.at("template");
    pod::template(&template, errors);
    let pod_spec = template.at("spec");
    let policy = pod_spec.at("restartPolicy");
    match policy.text() {
        "" | "Always" => errors.required(&policy, "valid values: \"OnFailure\", \"Never\""),
        "Never" => {}
        "OnFailure" if spec.at("podFailurePolicy").is_set() => {
            let detail = "only \"Never\" is supported when podFailurePolicy is specified";
            errors.invalid(&policy, policy.text(), detail);
        }
        "OnFailure" => {}
        other => errors.not_supported(&policy, other, &["OnFailure", "Never"]),
    }
}

/// Validates `completionMode` and the fields that depend on it.
fn completion_mode(spec: &Field, errors: &mut Errors) {
    let mode = spec.at("completionMode");
    one_of_if_set(&mode, &["NonIndexed", "Indexed"], errors);
    if mode.text() == "Indexed" {
        return indexed(spec, errors);
    }
    for name in ["backoffLimitPerIndex", "maxFailedIndexes"] {
        let field = spec.at(name);
        if field.is_set() && matches!(mode.text(), "" | "NonIndexed") {
            errors.invalid(&field, &field, "requires indexed completion mode");
        }
    }
}

/// Validates the limits of an Indexed Job.
fn indexed(spec: &Field, errors: &mut Errors) {
    let completions = spec.at("completions");
    let failed = spec.at("maxFailedIndexes");
    if !completions.is_set() {
        errors.required(&completions, "when completion mode is Indexed");
    }
    let parallelism = spec.at("parallelism");
    at_most(&parallelism, INDEXED_PARALLELISM_MAX, " when completion mode is Indexed", errors);
    if let (Some(count), Some(number)) = (completions.int(), failed.int())
        && number > count
    {
        errors.invalid(&failed, number, "must be less than or equal to completions");
    }
    at_most(&failed, FAILED_INDEXES_MAX, "", errors);
    let has_high_completions = completions.int().is_some_and(|count| count > HIGH_COMPLETIONS);
    if has_high_completions && spec.at("backoffLimitPerIndex").is_set() {
        if !failed.is_set() {
            let detail = format!("must be specified when completions is above {HIGH_COMPLETIONS}");
            errors.required(&failed, &detail);
        }
        let suffix = format!(
            " when completions are above {HIGH_COMPLETIONS} and used with backoff limit per index"
        );
        at_most(&parallelism, HIGH_COMPLETIONS_LIMIT, &suffix, errors);
        at_most(&failed, HIGH_COMPLETIONS_LIMIT, &suffix, errors);
    }
}

/// Rejects a number above `max`. `suffix` ends the message and states when the limit applies.
fn at_most(field: &Field, max: i64, suffix: &str, errors: &mut Errors) {
    if let Some(number) = field.int().filter(|number| *number > max) {
        errors.invalid(field, number, format!("must be less than or equal to {max}{suffix}"));
    }
}
