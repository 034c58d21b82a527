//! Job pods: builds new pods, indexed or not, and selects excess pods for deletion.
//!
//! Models manageJob and pkg/controller/job/indexed_job_utils.go.

use super::Job;
use super::back_off::pause;
use super::policy::{Verdict, verdict};
use super::tally::{self, FAILURES, INDEX, TRACKED, failures_before, index_of};
use crate::pod_owners::{Action, Plan, Sight, pod_of};
use crate::replicaset::pods_to_delete;
use orrery_api::types::ObjectMeta;
use orrery_api::{Object, Str, Timestamp, Value};
use orrery_sim::{Duration, VecMap, VecSet};

/// Maximum length of a generated name before its random suffix. Models MaxGeneratedNameLength.
const NAME_MAX: usize = 58;

/// The environment variable that holds a pod's completion index.
const VARIABLE: &str = "JOB_COMPLETION_INDEX";

impl Job<'_> {
    /// Creates up to `count` pods; an Indexed Job uses the lowest free indexes.
    pub(super) fn create(&self, sight: &Sight<'_>, count: usize, plan: &mut Plan) {
        let template = self.spec.at("template");
        let Some(done) = &self.tally.indexes else {
            let pod = tracked(pod_of(sight.owner, template, "", &[]));
            plan.actions.extend((0..count).map(|_| Action::Create(pod.clone())));
            return;
        };
        let given_up = self.tally.given_up.as_ref();
        let leaving = self.leaving.iter().filter(|_| tally::replaces_failed_only(self.spec));
        let taken: VecSet<i64> =
            self.active.iter().chain(leaving).filter_map(|pod| index_of(pod)).collect();
        let is_free = |index: &i64| {
            !done.contains(*index)
                && !given_up.is_some_and(|indexes| indexes.contains(*index))
                && !taken.contains(index)
        };
        let template = with_variable(template);
        let mut soonest: Option<i64> = None;
        for index in (0..self.number("completions").unwrap_or(0)).filter(is_free).take(count) {
            let last = given_up.and_then(|_| last_failed(sight, index));
            let left = last.map_or(0, |pod| {
                let count = failures_before(pod).iter().sum::<i64>() + 1;
                let at = tally::ended_at(pod).unwrap_or_default().0;
                at + pause(count) - Timestamp::at(sight.now).0
            });
            if left > 0 {
                soonest = Some(soonest.map_or(left, |soonest| soonest.min(left)));
                continue;
            }
            let failures =
                given_up.map(|_| last.map_or([0, 0], |pod| failures_after(self.spec, pod)));
            plan.actions.push(Action::Create(indexed(sight.owner, &template, index, failures)));
        }
        if let Some(seconds) = soonest.filter(|_| plan.actions.is_empty()) {
            plan.again = Some(Duration::from_secs(seconds as u64));
            plan.waits = true;
        }
    }
}

impl Job<'_> {
    /// Selects at least `count` active pods to delete, starting with all that have an invalid or
    /// duplicate index. Models activePodsForRemoval.
    pub(super) fn surplus(&self, sight: &Sight<'_>, count: usize) -> Vec<Object> {
        let choose = |pods, count| pods_to_delete(pods, [].iter(), count, sight.now);
        let mut left: Vec<Object> = self.active.iter().map(|pod| (*pod).clone()).collect();
        let mut surplus = Vec::new();
        if self.tally.indexes.is_some() {
            let end = self.number("completions").unwrap_or(0);
            let mut by_index: VecMap<Option<i64>, Vec<Object>> = VecMap::new();
            for pod in std::mem::take(&mut left) {
                let index = index_of(&pod).filter(|index| *index < end);
                by_index.entry(index).or_default().push(pod);
            }
            surplus = by_index.remove(&None).unwrap_or_default();
            for pods in by_index.into_values() {
                let twins = choose(pods.clone(), pods.len() - 1);
                let is_left = |pod: &Object| twins.iter().all(|twin| twin.uid() != pod.uid());
                left.extend(pods.into_iter().filter(is_left));
                surplus.extend(twins);
            }
        }
        let missing = count.saturating_sub(surplus.len());
        surplus.extend(choose(left, missing));
        surplus
    }
}

/// Returns the latest failed pod of an index.
fn last_failed<'a>(sight: &Sight<'a>, index: i64) -> Option<&'a Object> {
    let spec = sight.value.at("spec");
    let of_index = sight.pods.iter().filter(|pod| index_of(pod) == Some(index));
    let failed = of_index.filter(|pod| tally::has_failed(pod, spec));
    failed.max_by_key(|pod| (failures_before(pod).iter().sum::<i64>(), tally::ended_at(pod)))
}

/// Returns an index's counted and ignored failures, including this pod's. Models
/// getNewIndexFailureCounts.
fn failures_after(spec: &Value, pod: &Object) -> [i64; 2] {
    let mut failures = failures_before(pod);
    failures[usize::from(verdict(spec, pod) == Verdict::Ignore)] += 1;
    failures
}

/// Returns the template with the completion index variable added to every container.
fn with_variable(template: &Value) -> Value {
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
            if !variables.iter().any(|variable| variable.at("name").text() == VARIABLE) {
                let name = Value::from(VARIABLE);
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
    let pod = pod_of(job, &template, "", &[(INDEX, index.as_str().into())]);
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
    pod.with_meta(track)
}

/// Adds the tracking finalizer, which keeps a pod until it is counted.
pub fn track(meta: &mut ObjectMeta) {
    let own = meta.finalizers.iter().filter(|finalizer| **finalizer != TRACKED);
    meta.finalizers = own.cloned().chain([Str::new_static(TRACKED)]).collect();
}
