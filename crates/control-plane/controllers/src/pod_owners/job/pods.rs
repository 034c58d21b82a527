//! Job pods: builds new pods, indexed or not, and selects excess pods for deletion.
//!
//! Models manageJob and pkg/controller/job/indexed_job_utils.go.

use super::Job;
use super::back_off::backoff_seconds;
use super::policy::{FailurePolicyAction, match_failure_policy};
use super::tracking::{self, FAILURES, INDEX, TRACKING_FINALIZER, failures_before, index_of};
use crate::pod_owners::{Action, OwnerView, Plan, pod_from_template};
use crate::replicaset::job_pods_to_delete;
use orrery_api::types::ObjectMeta;
use orrery_api::{Object, Str, Timestamp, Value};
use orrery_sim::{Duration, VecMap, VecSet};

/// Maximum length of a generated name before its random suffix. Models MaxGeneratedNameLength.
const NAME_MAX: usize = 58;

/// The environment variable that holds a pod's completion index.
const INDEX_ENV: &str = "JOB_COMPLETION_INDEX";

impl Job<'_> {
    /// Creates up to `count` pods; an Indexed Job uses the lowest free indexes.
    pub(super) fn create(&self, view: &OwnerView<'_>, count: usize, plan: &mut Plan) {
        let template = self.spec.at("template");
        let Some(done) = &self.tally.indexes else {
            let pod = tracked(pod_from_template(view.owner, template, "", &[]));
            plan.actions.extend((0..count).map(|_| Action::Create(pod.clone())));
            return;
        };
        let failed_indexes = self.tally.failed_indexes.as_ref();
        let terminating =
            self.terminating.iter().filter(|_| tracking::replaces_failed_only(self.spec));
        let taken: VecSet<i64> =
            self.active.iter().chain(terminating).filter_map(|pod| index_of(pod)).collect();
        let is_free = |index: &i64| {
            !done.contains(*index)
                && !failed_indexes.is_some_and(|indexes| indexes.contains(*index))
                && !taken.contains(index)
        };
        let template = with_index_env(template);
        let mut soonest: Option<i64> = None;
        for index in (0..self.number("completions").unwrap_or(0)).filter(is_free).take(count) {
            let last = failed_indexes.and_then(|_| last_failed(view, index));
            let remaining = last.map_or(0, |pod| {
                let count = failures_before(pod).iter().sum::<i64>() + 1;
                let at = tracking::finished_at(pod).unwrap_or_default().0;
                at + backoff_seconds(count) - Timestamp::at(view.now).0
            });
            if remaining > 0 {
                soonest = Some(soonest.map_or(remaining, |soonest| soonest.min(remaining)));
                continue;
            }
            let failures =
                failed_indexes.map(|_| last.map_or([0, 0], |pod| failures_after(self.spec, pod)));
            plan.actions.push(Action::Create(indexed(view.owner, &template, index, failures)));
        }
        if let Some(seconds) = soonest.filter(|_| plan.actions.is_empty()) {
            plan.requeue_after = Some(Duration::from_secs(seconds as u64));
            plan.delays_creation = true;
        }
    }
}

impl Job<'_> {
    /// Selects at least `count` active pods to delete, starting with all that have an invalid or
    /// duplicate index. Models activePodsForRemoval.
    pub(super) fn pods_for_removal(&self, view: &OwnerView<'_>, count: usize) -> Vec<Object> {
        let choose = |pods, count| job_pods_to_delete(pods, count, view.now);
        let mut remaining: Vec<Object> = self.active.iter().map(|pod| (*pod).clone()).collect();
        let mut surplus = Vec::new();
        if self.tally.indexes.is_some() {
            let end = self.number("completions").unwrap_or(0);
            let mut by_index: VecMap<Option<i64>, Vec<Object>> = VecMap::new();
            for pod in std::mem::take(&mut remaining) {
                let index = index_of(&pod).filter(|index| *index < end);
                by_index.entry(index).or_default().push(pod);
            }
            surplus = by_index.remove(&None).unwrap_or_default();
            for pods in by_index.into_values() {
                let duplicates = choose(pods.clone(), pods.len() - 1);
                let remains =
                    |pod: &Object| duplicates.iter().all(|duplicate| duplicate.uid() != pod.uid());
                remaining.extend(pods.into_iter().filter(remains));
                surplus.extend(duplicates);
            }
        }
        let missing = count.saturating_sub(surplus.len());
        surplus.extend(choose(remaining, missing));
        surplus
    }
}

/// Returns the latest failed pod of an index.
fn last_failed<'a>(view: &OwnerView<'a>, index: i64) -> Option<&'a Object> {
    let spec = view.value.at("spec");
    let of_index = view.pods.iter().filter(|pod| index_of(pod) == Some(index));
    let failed = of_index.filter(|pod| tracking::has_failed(pod, spec));
    failed.max_by_key(|pod| (failures_before(pod).iter().sum::<i64>(), tracking::finished_at(pod)))
}

/// Returns an index's counted and ignored failures, including this pod's. Models
/// getNewIndexFailureCounts.
fn failures_after(spec: &Value, pod: &Object) -> [i64; 2] {
    let mut failures = failures_before(pod);
    failures[usize::from(match_failure_policy(spec, pod) == FailurePolicyAction::Ignore)] += 1;
    failures
}

/// Returns the template with the completion index variable added to every container.
fn with_index_env(template: &Value) -> Value {
    let mut template = template.clone();
    let path = format!("metadata.labels['{INDEX}']");
    let field = Value::map([("apiVersion", Value::from("v1")), ("fieldPath", path.into())]);
    let from = Value::map([("fieldRef", field)]);
    for list in ["initContainers", "containers"] {
        if template.at_path(&["spec", list]).is_null() {
            continue;
        }
        for container in template.entry_path(&["spec", list]).make_list() {
            let variables = container.entry("env").make_list();
            if !variables.iter().any(|variable| variable.at("name").text() == INDEX_ENV) {
                let name = Value::from(INDEX_ENV);
                variables.push(Value::map([("name", name), ("valueFrom", from.clone())]));
            }
        }
    }
    template
}

/// Builds the pod for an index. `failures` holds its counted and ignored failures, if the Job has
/// `backoffLimitPerIndex`.
fn indexed(job: &Object, template: &Value, index: i64, failures: Option<[i64; 2]>) -> Object {
    let mut template = template.clone();
    *template.entry_path(&["spec", "hostname"]) = format!("{}-{index}", job.name()).into();
    let index = index.to_string();
    let pod = pod_from_template(job, &template, "", &[(INDEX, index.as_str().into())]);
    tracked(pod).with_meta(|meta| {
        meta.annotations = meta.annotations.with(INDEX, Str::from(index.as_str()));
        for (at, count) in failures.into_iter().flatten().enumerate() {
            // The ignored-failure annotation is omitted when it is zero.
            if at == 0 || count > 0 {
                meta.annotations = meta.annotations.with(FAILURES[at], count.to_string());
            }
        }
        let end = format!("-{index}-");
        // The Job name is truncated so that the index is preserved.
        let kept = job.name().len().min(NAME_MAX - end.len());
        meta.generate_name = format!("{}{end}", &job.name()[..kept]).into();
    })
}

/// Returns the pod with the tracking finalizer.
fn tracked(pod: Object) -> Object {
    pod.with_meta(add_tracking_finalizer)
}

/// Adds the tracking finalizer, which keeps a pod until it is counted.
pub(super) fn add_tracking_finalizer(meta: &mut ObjectMeta) {
    let others = meta.finalizers.iter().filter(|finalizer| **finalizer != TRACKING_FINALIZER);
    meta.finalizers = others.cloned().chain([Str::new_static(TRACKING_FINALIZER)]).collect();
}
