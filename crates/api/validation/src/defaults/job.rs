//! Job and CronJob defaults. Models pkg/apis/batch/v1/defaults.go.

use super::{Value, each, pod_spec, set_if_empty, set_if_unset, within};

/// Applies SetDefaults_Job.
pub(super) fn apply(job: &mut Value) {
    // For a Job without a selector, `generate_selector` defaults the labels later, so that they
    // include the generated ones.
    if !job.at_path(&["spec", "selector"]).is_null() {
        labels(job);
    }
    let spec = job.entry("spec");
    if spec.at("completions").is_null() && spec.at("parallelism").is_null() {
        *spec.entry("completions") = 1.into();
    }
    set_if_unset(spec, "parallelism", 1);
    let per_index = !spec.at("backoffLimitPerIndex").is_null();
    set_if_unset(spec, "backoffLimit", if per_index { i32::MAX } else { 6 });
    set_if_unset(spec, "completionMode", "NonIndexed");
    set_if_unset(spec, "suspend", false);
    let with_policy = !spec.at("podFailurePolicy").is_null();
    let replacement_policy = if with_policy { "Failed" } else { "TerminatingOrFailed" };
    set_if_unset(spec, "podReplacementPolicy", replacement_policy);
    set_if_unset(spec, "manualSelector", false);
    apply_common(spec);
}

/// Copies the pod template's labels to a Job that has none.
fn labels(job: &mut Value) {
    let labels = job.at_path(&["spec", "template", "metadata", "labels"]).clone();
    if !labels.is_empty() {
        set_if_empty(job.entry("metadata"), "labels", labels);
    }
}

/// Applies SetDefaults_CronJob. Job defaults are applied only when each Job is created.
pub(super) fn cron(cron: &mut Value) {
    let spec = cron.entry("spec");
    set_if_empty(spec, "concurrencyPolicy", "Allow");
    set_if_unset(spec, "suspend", false);
    set_if_unset(spec, "successfulJobsHistoryLimit", 3);
    set_if_unset(spec, "failedJobsHistoryLimit", 1);
    apply_common(spec.entry_path(&["jobTemplate", "spec"]));
}

/// Labels that a Job adds to its pods, each with the metadata field that supplies the value. The
/// generated selector uses the first.
pub(crate) const LABELS: [(&str, &str); 4] = [
    ("batch.kubernetes.io/controller-uid", "uid"),
    ("controller-uid", "uid"),
    ("batch.kubernetes.io/job-name", "name"),
    ("job-name", "name"),
];

/// Generates the selector and the pod template labels of a new Job. Models
/// pkg/registry/batch/job/strategy.go generateSelector.
pub(super) fn generate_selector(job: &mut Value) {
    let metadata = job.at("metadata").clone();
    let spec = job.entry("spec");
    if spec.at("manualSelector").as_bool() == Some(true) {
        return;
    }
    let has_labels = !spec.at_path(&["template", "metadata", "labels"]).is_empty();
    for (label, source) in LABELS {
        let labels = spec.entry_path(&["template", "metadata", "labels"]);
        *labels.entry(label) = metadata.at(source).clone();
    }
    let (label, source) = LABELS[0];
    *spec.entry_path(&["selector", "matchLabels", label]) = metadata.at(source).clone();
    // Upstream, the Job and its template share one label map, unless the map was only just
    // allocated for the template.
    if has_labels {
        labels(job);
    }
}

/// Applies the defaults shared by Jobs and job templates.
fn apply_common(spec: &mut Value) {
    within(spec, "podFailurePolicy", |policy| {
        each(policy, "rules", |rule| {
            each(rule, "onPodConditions", |pattern| set_if_empty(pattern, "status", "True"));
        });
    });
    pod_spec::template(spec.entry("template"));
}
