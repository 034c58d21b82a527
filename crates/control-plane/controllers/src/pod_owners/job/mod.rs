//! The Job controller: runs pods until the required number have succeeded or the Job fails.
//!
//! Models pkg/controller/job/job_controller.go.

mod back_off;
mod indexes;
mod pods;
mod policy;
mod tracking;

use self::back_off::BackOff;
use self::tracking::{Tally, is_tracked};
use super::{Action, Owner, OwnerView, Plan, body};
use crate::controller::Profile;
use crate::ownership::metadata_patch;
use orrery_api::rpc::Call;
use orrery_api::types::ObjectMeta;
use orrery_api::{Codec, Fields, Key, Object, Resource, Timestamp, Uid, Value};
use orrery_sim::{Duration, VecSet};

/// The [`Owner`] implementation for Jobs.
#[derive(Clone, Debug)]
pub(crate) enum JobKind {}

/// Maximum number of pods created or deleted per sync. Models MaxPodCreateDeletePerSync.
const BURST_MAX: usize = 500;

/// The reasons of a Job's terminal conditions.
const REASONS: [&str; 8] = [
    "BackoffLimitExceeded",
    "CompletionsReached",
    "DeadlineExceeded",
    "FailedIndexes",
    "MaxFailedIndexesExceeded",
    "PodFailurePolicy",
    "SuccessPolicy",
    "Unknown",
];

/// The in-memory state of a Job.
#[derive(Clone, Debug, Default)]
pub(crate) struct Memory {
    back_off: BackOff,
    /// Pods whose finalizer was removed, until the cache reflects that. Models
    /// uidTrackingExpectations.
    finalizer_removals: Vec<Uid>,
}

impl Owner for JobKind {
    type Memory = Memory;

    /// The requeue delays. Models DefaultJobApiBackOff and MaxJobApiBackOff.
    const PROFILE: Profile = Profile {
        delays: (Duration::from_secs(1), Duration::from_secs(60)),
        awaits: &[Resource::PODS, Resource::JOBS],
        ..Profile::named("job-controller")
    };
    const RESOURCE: Resource = Resource::JOBS;
    const EXTRA_WATCHES: &'static [Resource] = &[];
    /// Models syncJobBatchPeriod.
    const POD_BATCH_PERIOD: Duration = Duration::from_secs(1);
    const EMITS_EVENTS_LAST: bool = true;

    fn plan(view: &OwnerView<'_>, memory: &mut Memory) -> Plan {
        let manager = view.value.at_path(&["spec", "managedBy"]);
        if !manager.is_null() && manager.text() != "kubernetes.io/job-controller" {
            return Plan::default();
        }
        let still_tracked =
            |uid: &Uid| view.pods.iter().any(|pod| pod.uid() == *uid && is_tracked(pod));
        memory.finalizer_removals.retain(still_tracked);
        let job = Job::of(view, &memory.finalizer_removals);
        let plan = match job.finished_condition() {
            Some(_) => job.plan_finished(view),
            None => job.plan(view, &mut memory.back_off),
        };
        let released = job.tally.released.iter().map(|pod| pod.uid());
        let released: Vec<Uid> =
            released.filter(|uid| !memory.finalizer_removals.contains(uid)).collect();
        memory.finalizer_removals.extend(released);
        plan
    }

    fn adopted_meta(mut meta: ObjectMeta) -> ObjectMeta {
        pods::add_tracking_finalizer(&mut meta);
        meta
    }

    fn orphan_cleanup(pod: &Object) -> Option<(Key, Call)> {
        let meta = pod.meta();
        let job = match meta.controller() {
            Some(owner) if owner.kind == "Job" => owner.name.as_str(),
            Some(_) => return None,
            None => meta.label("batch.kubernetes.io/job-name")?,
        };
        is_tracked(pod).then(|| (Key::new(pod.namespace(), job), remove_finalizer(pod)))
    }

    fn discount_uncreated(status: &mut Value, count: i64) {
        match status.at("active").as_int().unwrap_or(0) - count {
            left if left > 0 => *status.entry("active") = left.into(),
            _ => _ = status.make_map().remove("active"),
        }
    }
}

/// A Job and its pods during one sync.
struct Job<'a> {
    spec: &'a Value,
    status: &'a Value,
    active: Vec<&'a Object>,
    /// The pods that are being deleted but are not yet terminal.
    terminating: Vec<&'a Object>,
    tally: Tally<'a>,
}

/// The outcome of a Job: success or failure, with the condition's reason and message.
#[derive(Clone, PartialEq, Eq, Debug)]
struct JobOutcome {
    is_success: bool,
    reason: &'static str,
    message: String,
}

impl JobOutcome {
    fn new(is_success: bool, reason: &'static str, message: &str) -> Self {
        Self { is_success, reason, message: message.into() }
    }

    fn failure(reason: &'static str, message: &str) -> Self {
        Self::new(false, reason, message)
    }

    /// Returns the interim and the terminal condition type.
    fn kinds(&self) -> [&'static str; 2] {
        if self.is_success {
            ["SuccessCriteriaMet", "Complete"]
        } else {
            ["FailureTarget", "Failed"]
        }
    }
}

impl<'a> Job<'a> {
    fn of(view: &OwnerView<'a>, finalizer_removals: &'a [Uid]) -> Self {
        let spec = view.value.at("spec");
        let status = view.value.at("status");
        let alive = view.pods.iter().filter(|pod| !body(pod).is_terminal());
        let (terminating, active): (Vec<&Object>, Vec<&Object>) =
            alive.partition(|pod| pod.meta().is_deleting());
        let indexes: VecSet<i64> =
            active.iter().filter_map(|pod| tracking::index_of(pod)).collect();
        let tally = Tally::of(view, finalizer_removals, |index| indexes.contains(&index));
        Self { spec, status, active, terminating, tally }
    }

    fn number(&self, field: &str) -> Option<i64> {
        self.spec.at(field).as_int()
    }

    fn condition(&self, kind: &str) -> Option<&'a Value> {
        let conditions = self.status.at("conditions").items();
        conditions.iter().find(|condition| {
            condition.at("type").text() == kind && condition.at("status").text() == "True"
        })
    }

    /// Returns the `Complete` or `Failed` condition, if the Job has finished.
    fn finished_condition(&self) -> Option<&'a Value> {
        self.condition("Complete").or_else(|| self.condition("Failed"))
    }

    /// Plans the sync of an unfinished Job. Models syncJob after the pods have been counted.
    fn plan(&self, view: &OwnerView<'_>, back_off: &mut BackOff) -> Plan {
        let now = Timestamp::at(view.now);
        let suspended = self.spec.at("suspend").as_bool() == Some(true);
        back_off.record(&self.tally);
        let start = match self.status.at("startTime") {
            Value::Null => (!suspended).then_some(now),
            start => Some(Timestamp::load(start)),
        };
        let mut plan = Plan::default();
        let mut status = self.status.clone();
        if let Some(start) = start {
            *status.entry("startTime") = start.to_string().into();
        }
        let left = self.time_left(start, now).filter(|_| !suspended);
        let mut outcome =
            self.recorded_outcome().or_else(|| self.outcome(left.is_some_and(|left| left <= 0)));
        if outcome.is_some() {
            self.delete_active_pods(&outcome, &mut plan);
        } else {
            if view.expectations_met && !view.owner.meta().is_deleting() {
                self.scale(view, suspended, back_off, &mut plan);
            }
            let active = self.active_after(&plan);
            let desired = self.number("completions").unwrap_or(1);
            if self.tally.succeeded >= desired && active == 0 {
                let message = "Reached expected number of succeeded pods";
                outcome = Some(JobOutcome::new(true, "CompletionsReached", message));
            } else if view.expectations_met {
                self.sync_suspension(suspended, now, &mut status, &mut plan);
            }
            if let Some(left) = left {
                let left = Duration::from_secs(left as u64);
                plan.requeue_after = Some(plan.requeue_after.map_or(left, |again| again.min(left)));
            }
        }
        self.write_counts(&mut status, &plan);
        if let Some(outcome) = outcome {
            self.enact_finished(view, &outcome, now, &mut status, &mut plan);
        }
        self.remove_finalizers(view, &mut plan);
        plan.status = status;
        plan
    }

    /// Returns the seconds left until `activeDeadlineSeconds`.
    fn time_left(&self, start: Option<Timestamp>, now: Timestamp) -> Option<i64> {
        let limit = self.number("activeDeadlineSeconds")?;
        Some(start?.0.saturating_add(limit) - now.0)
    }

    /// Returns the outcome that an earlier sync recorded in an interim condition.
    fn recorded_outcome(&self) -> Option<JobOutcome> {
        let from_condition = |kind, is_success| {
            let condition = self.condition(kind)?;
            let matches_reason = |reason: &&&str| **reason == condition.at("reason").text();
            let reason = REASONS.iter().find(matches_reason).copied().unwrap_or("Unknown");
            Some(JobOutcome::new(is_success, reason, condition.at("message").text()))
        };
        from_condition("SuccessCriteriaMet", true)
            .or_else(|| from_condition("FailureTarget", false))
    }

    /// Returns the outcome if the Job must finish for a reason other than reaching its completions.
    fn outcome(&self, past_deadline: bool) -> Option<JobOutcome> {
        let tally = &self.tally;
        if let Some(message) = &tally.failure {
            return Some(JobOutcome::failure("PodFailurePolicy", message));
        }
        if tally.failed > self.number("backoffLimit").unwrap_or(6)
            || self.past_backoff_limit_on_failure()
        {
            let message = "Job has reached the specified backoff limit";
            return Some(JobOutcome::failure("BackoffLimitExceeded", message));
        }
        if past_deadline {
            let message = "Job was active longer than specified deadline";
            return Some(JobOutcome::failure("DeadlineExceeded", message));
        }
        let failed_indexes = tally.failed_indexes.as_ref().map_or(0, |indexes| indexes.total());
        if self.number("maxFailedIndexes").is_some_and(|max| failed_indexes > max) {
            let message = "Job has exceeded the specified maximal number of failed indexes";
            return Some(JobOutcome::failure("MaxFailedIndexesExceeded", message));
        }
        let all = self.number("completions").unwrap_or(0);
        if failed_indexes > 0 && failed_indexes + tally.succeeded >= all {
            return Some(JobOutcome::failure("FailedIndexes", "Job has failed indexes"));
        }
        let rule = policy::match_success_policy(self.spec, tally.indexes.as_ref()?)?;
        Some(JobOutcome::new(true, "SuccessPolicy", &rule))
    }

    /// Returns whether container restarts under `OnFailure` have reached the backoff limit. Models
    /// pastBackoffLimitOnFailure.
    fn past_backoff_limit_on_failure(&self) -> bool {
        let limit = self.number("backoffLimit").unwrap_or(6);
        let policy = self.spec.at_path(&["template", "spec", "restartPolicy"]).text();
        let restarts = |pod: &&Object| {
            let status = &body(pod).status;
            let all = status.init_container_statuses.iter().chain(status.container_statuses.iter());
            all.map(|container| i64::from(container.restart_count)).sum::<i64>()
        };
        let restarts: i64 = self.active.iter().chain(&self.terminating).map(restarts).sum();
        policy == "OnFailure" && restarts > 0 && restarts >= limit
    }

    /// Deletes the active pods of a finishing Job. They count as failed if the Job fails.
    fn delete_active_pods(&self, outcome: &Option<JobOutcome>, plan: &mut Plan) {
        let is_success = outcome.as_ref().is_some_and(|outcome| outcome.is_success);
        for pod in &self.active {
            match is_success {
                true => delete_uncounted(pod, plan),
                false => plan.actions.push(Action::Delete((*pod).clone())),
            }
        }
    }

    /// Returns the number of active pods after the plan is executed.
    fn active_after(&self, plan: &Plan) -> i64 {
        let change = |action: &Action| if matches!(action, Action::Create(_)) { 1 } else { -1 };
        self.active.len() as i64 + plan.actions.iter().map(change).sum::<i64>()
    }

    /// Writes the pod counts, indexes and uncounted pods into `status`.
    fn write_counts(&self, status: &mut Value, plan: &Plan) {
        let is_deleted = |pod: &Object| {
            let deletes_pod =
                |action: &Action| matches!(action, Action::Delete(o) if o.uid() == pod.uid());
            plan.actions.iter().any(deletes_pod)
        };
        let (deleted, remaining): (Vec<&Object>, Vec<&Object>) =
            self.active.iter().partition(|pod| is_deleted(pod));
        let ready = remaining.iter().filter(|pod| body(pod).is_ready()).count() as i64;
        let [succeeded, failed] = self.tally.counted;
        // No active pods are reported during a failure backoff.
        let active = if plan.delays_creation { 0 } else { self.active_after(plan) };
        for (field, count) in [("active", active), ("failed", failed), ("succeeded", succeeded)] {
            match count {
                0 => _ = status.make_map().remove(field),
                count => *status.entry(field) = count.into(),
            }
        }
        *status.entry("ready") = ready.into();
        *status.entry("terminating") = ((self.terminating.len() + deleted.len()) as i64).into();
        let sets = [
            ("completedIndexes", &self.tally.indexes),
            ("failedIndexes", &self.tally.failed_indexes),
        ];
        for (field, indexes) in sets {
            let Some(indexes) = indexes else { continue };
            let text = indexes.to_string();
            if field == "failedIndexes" || !text.is_empty() {
                *status.entry(field) = text.into();
            }
        }
        let mut uncounted = Fields::new();
        for (field, pods) in
            ["failed", "succeeded"].into_iter().zip(self.tally.uncounted.iter().rev())
        {
            if !pods.is_empty() {
                uncounted.insert(field, pods.clone().into());
            }
        }
        *status.entry("uncountedTerminatedPods") = uncounted.into();
    }

    /// Adds the interim condition and, once all pods are terminal and counted, the terminal one.
    /// Models enactJobFinished.
    fn enact_finished(
        &self,
        view: &OwnerView<'_>,
        outcome: &JobOutcome,
        now: Timestamp,
        status: &mut Value,
        plan: &mut Plan,
    ) {
        let [first, last] = outcome.kinds();
        let new_condition = |kind| condition(kind, "True", (outcome.reason, &outcome.message), now);
        if self.condition(first).is_none() {
            status.entry("conditions").make_list().push(new_condition(first));
        }
        // The sync after `FailureTarget` counts the pods that awaited a replacement.
        let is_counted = self.tally.uncounted.iter().all(Vec::is_empty)
            && (outcome.is_success || self.tally.awaiting == 0);
        let is_over = self.active.is_empty()
            && self.terminating.is_empty()
            && is_counted
            && view.expectations_met;
        if !is_over {
            return;
        }
        status.entry("conditions").make_list().push(new_condition(last));
        if outcome.is_success {
            *status.entry("completionTime") = now.to_string().into();
            if self.number("completions").is_some_and(|desired| self.tally.succeeded > desired) {
                let message = "Too many succeeded pods running after completion count reached";
                plan.events.push((true, "TooManySucceededPods", message.into()));
            }
            plan.events.push((false, "Completed", "Job completed".into()));
        } else {
            plan.events.push((true, outcome.reason, outcome.message.as_str().into()));
        }
    }

    /// Updates the `Suspended` condition and `startTime` when the Job is suspended or resumed.
    fn sync_suspension(
        &self,
        suspended: bool,
        now: Timestamp,
        status: &mut Value,
        plan: &mut Plan,
    ) {
        if self.condition("Suspended").is_some() == suspended {
            return;
        }
        let (condition_status, reason, event, message) = match suspended {
            true => ("True", "JobSuspended", "Suspended", "Job suspended"),
            false => ("False", "JobResumed", "Resumed", "Job resumed"),
        };
        let updated = condition("Suspended", condition_status, (reason, message), now);
        let conditions = status.entry("conditions").make_list();
        match conditions.iter_mut().find(|existing| existing.at("type").text() == "Suspended") {
            Some(existing) => *existing = updated,
            None => conditions.push(updated),
        }
        match suspended {
            true => _ = status.make_map().remove("startTime"),
            false => *status.entry("startTime") = now.to_string().into(),
        }
        plan.events.push((false, event, message.into()));
    }

    /// Creates missing pods, subject to the failure backoff, and deletes excess ones. Models
    /// manageJob.
    fn scale(&self, view: &OwnerView<'_>, suspended: bool, back_off: &BackOff, plan: &mut Plan) {
        let parallelism = self.number("parallelism").unwrap_or(1);
        let active = self.active.len() as i64;
        let desired = match self.number("completions") {
            _ if suspended => 0,
            Some(desired) => parallelism.min(desired - self.tally.succeeded).max(0),
            None if self.tally.succeeded > 0 => active,
            None => parallelism,
        };
        let mut surplus = self.pods_for_removal(view, (active - desired).max(0) as usize);
        if !surplus.is_empty() {
            surplus.truncate(if suspended { usize::MAX } else { BURST_MAX });
            surplus.iter().for_each(|pod| delete_uncounted(pod, plan));
            return;
        }
        let kept =
            if tracking::replaces_failed_only(self.spec) { self.terminating.len() } else { 0 };
        let missing = desired - active - kept as i64;
        if missing <= 0 {
            return;
        }
        let has_per_index_backoff = self.tally.failed_indexes.is_some();
        let delay = if has_per_index_backoff { 0 } else { back_off.remaining_seconds(view) };
        if delay > 0 {
            plan.requeue_after = Some(Duration::from_secs(delay as u64));
            plan.delays_creation = true;
            return;
        }
        self.create(view, BURST_MAX.min(missing as usize), plan);
    }

    /// Plans the cleanup for a finished Job.
    fn plan_finished(&self, view: &OwnerView<'_>) -> Plan {
        let mut plan = Plan::default();
        self.remove_finalizers(view, &mut plan);
        plan
    }

    /// Removes the tracking finalizer from counted pods, or from all pods if the Job is terminating
    /// or finished.
    fn remove_finalizers(&self, view: &OwnerView<'_>, plan: &mut Plan) {
        let is_over = view.owner.meta().is_deleting() || self.finished_condition().is_some();
        let all = view.pods.iter().filter(|pod| is_over && is_tracked(pod));
        let released = self.tally.released.iter().copied().filter(|_| !is_over);
        plan.calls.extend(released.chain(all).map(remove_finalizer));
    }
}

/// Deletes a pod and removes its tracking finalizer, so that it does not count as failed.
fn delete_uncounted(pod: &Object, plan: &mut Plan) {
    if is_tracked(pod) {
        plan.calls.push(remove_finalizer(pod));
    }
    plan.actions.push(Action::Delete(pod.clone()));
}

/// Builds the patch that removes a pod's tracking finalizer.
fn remove_finalizer(pod: &Object) -> Call {
    metadata_patch(pod, |meta| {
        let others =
            meta.finalizers.iter().filter(|finalizer| **finalizer != tracking::TRACKING_FINALIZER);
        meta.finalizers = others.cloned().collect();
    })
}

fn condition(
    kind: &str,
    condition_status: &str,
    (reason, message): (&str, &str),
    now: Timestamp,
) -> Value {
    Value::map([
        ("lastProbeTime", Value::from(now.to_string())),
        ("lastTransitionTime", now.to_string().into()),
        ("message", message.into()),
        ("reason", reason.into()),
        ("status", condition_status.into()),
        ("type", kind.into()),
    ])
}
