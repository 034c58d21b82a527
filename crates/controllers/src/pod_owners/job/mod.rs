//! The Job controller: runs pods until the required number have succeeded or the Job fails.
//!
//! Models pkg/controller/job/job_controller.go.

mod back_off;
mod indexes;
mod pods;
mod policy;
mod tally;

use self::back_off::BackOff;
use self::tally::{Tally, is_tracked};
use super::{Action, Owner, Plan, Sight, body};
use crate::controller::Profile;
use crate::ownership::metadata_patch;
use orrery_api::rpc::Call;
use orrery_api::types::ObjectMeta;
use orrery_api::{Codec, Fields, Key, Object, Resource, Timestamp, Uid, Value};
use orrery_sim::{Duration, VecSet};

/// The [`Owner`] implementation for Jobs.
#[derive(Clone, Debug)]
pub enum JobKind {}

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
pub struct Memory {
    back_off: BackOff,
    /// Pods whose finalizer was removed, until the cache reflects that. Models
    /// uidTrackingExpectations.
    gone: Vec<Uid>,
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
    const LOOKS_AT: &'static [Resource] = &[];
    /// Models syncJobBatchPeriod.
    const PATIENCE: Duration = Duration::from_secs(1);
    const TELLS_LAST: bool = true;

    fn plan(sight: &Sight<'_>, memory: &mut Memory) -> Plan {
        let manager = sight.value.at_path(&["spec", "managedBy"]);
        if !manager.is_null() && manager.text() != "kubernetes.io/job-controller" {
            return Plan::default();
        }
        let shows = |uid: &Uid| sight.pods.iter().any(|pod| pod.uid() == *uid && is_tracked(pod));
        memory.gone.retain(shows);
        let job = Job::of(sight, &memory.gone);
        let plan = match job.ended() {
            Some(_) => job.after_end(sight),
            None => job.plan(sight, &mut memory.back_off),
        };
        let released = job.tally.released.iter().map(|pod| pod.uid());
        let released: Vec<Uid> = released.filter(|uid| !memory.gone.contains(uid)).collect();
        memory.gone.extend(released);
        plan
    }

    fn adopts(mut meta: ObjectMeta) -> ObjectMeta {
        pods::track(&mut meta);
        meta
    }

    fn left_by(pod: &Object) -> Option<(Key, Call)> {
        let meta = pod.meta();
        let job = match meta.controller() {
            Some(owner) if owner.kind == "Job" => owner.name.as_str(),
            Some(_) => return None,
            None => meta.label("batch.kubernetes.io/job-name")?,
        };
        is_tracked(pod).then(|| (Key::new(pod.namespace(), job), release(pod)))
    }

    fn not_made(status: &mut Value, count: i64) {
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
    leaving: Vec<&'a Object>,
    tally: Tally<'a>,
}

/// The outcome of a Job: success or failure, with the condition's reason and message.
#[derive(Clone, PartialEq, Eq, Debug)]
struct Ending {
    is_success: bool,
    reason: &'static str,
    message: String,
}

impl Ending {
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
    fn of(sight: &Sight<'a>, gone: &'a [Uid]) -> Self {
        let (spec, status) = (sight.value.at("spec"), sight.value.at("status"));
        let alive = sight.pods.iter().filter(|pod| !body(pod).is_terminal());
        let (leaving, active): (Vec<&Object>, Vec<&Object>) =
            alive.partition(|pod| pod.meta().is_deleting());
        let indexes: VecSet<i64> = active.iter().filter_map(|pod| tally::index_of(pod)).collect();
        let tally = Tally::of(sight, gone, |index| indexes.contains(&index));
        Self { spec, status, active, leaving, tally }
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
    fn ended(&self) -> Option<&'a Value> {
        self.condition("Complete").or_else(|| self.condition("Failed"))
    }

    /// Plans the sync of an unfinished Job. Models syncJob after the pods have been counted.
    fn plan(&self, sight: &Sight<'_>, back_off: &mut BackOff) -> Plan {
        let now = Timestamp::at(sight.now);
        let suspended = self.spec.at("suspend").as_bool() == Some(true);
        back_off.note(&self.tally);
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
        let mut ending =
            self.foreseen().or_else(|| self.ending(left.is_some_and(|left| left <= 0)));
        if ending.is_some() {
            self.end_pods(&ending, &mut plan);
        } else {
            if sight.settled && !sight.owner.meta().is_deleting() {
                self.scale(sight, suspended, back_off, &mut plan);
            }
            let active = self.active_after(&plan);
            let wanted = self.number("completions").unwrap_or(1);
            if self.tally.succeeded >= wanted && active == 0 {
                let message = "Reached expected number of succeeded pods";
                ending = Some(Ending::new(true, "CompletionsReached", message));
            } else if sight.settled {
                self.note_suspension(suspended, now, &mut status, &mut plan);
            }
            if let Some(left) = left {
                let left = Duration::from_secs(left as u64);
                plan.again = Some(plan.again.map_or(left, |again| again.min(left)));
            }
        }
        self.tell(&mut status, &plan);
        if let Some(ending) = ending {
            self.end(sight, &ending, now, &mut status, &mut plan);
        }
        self.release(sight, &mut plan);
        plan.status = status;
        plan
    }

    /// Returns the seconds left until `activeDeadlineSeconds`.
    fn time_left(&self, start: Option<Timestamp>, now: Timestamp) -> Option<i64> {
        let limit = self.number("activeDeadlineSeconds")?;
        Some(start?.0.saturating_add(limit) - now.0)
    }

    /// Returns the outcome that an earlier sync recorded in an interim condition.
    fn foreseen(&self) -> Option<Ending> {
        let one = |kind, is_success| {
            let condition = self.condition(kind)?;
            let known = |reason: &&&str| **reason == condition.at("reason").text();
            let reason = REASONS.iter().find(known).copied().unwrap_or("Unknown");
            Some(Ending::new(is_success, reason, condition.at("message").text()))
        };
        one("SuccessCriteriaMet", true).or_else(|| one("FailureTarget", false))
    }

    /// Returns the outcome if the Job must finish for a reason other than reaching its completions.
    fn ending(&self, is_late: bool) -> Option<Ending> {
        let tally = &self.tally;
        if let Some(why) = &tally.failure {
            return Some(Ending::failure("PodFailurePolicy", why));
        }
        if tally.failed > self.number("backoffLimit").unwrap_or(6) || self.restarts_too_often() {
            let message = "Job has reached the specified backoff limit";
            return Some(Ending::failure("BackoffLimitExceeded", message));
        }
        if is_late {
            let message = "Job was active longer than specified deadline";
            return Some(Ending::failure("DeadlineExceeded", message));
        }
        let given_up = tally.given_up.as_ref().map_or(0, |indexes| indexes.total());
        if self.number("maxFailedIndexes").is_some_and(|max| given_up > max) {
            let message = "Job has exceeded the specified maximal number of failed indexes";
            return Some(Ending::failure("MaxFailedIndexesExceeded", message));
        }
        let all = self.number("completions").unwrap_or(0);
        if given_up > 0 && given_up + tally.succeeded >= all {
            return Some(Ending::failure("FailedIndexes", "Job has failed indexes"));
        }
        let rule = policy::success(self.spec, tally.indexes.as_ref()?)?;
        Some(Ending::new(true, "SuccessPolicy", &rule))
    }

    /// Returns whether container restarts under `OnFailure` have reached the backoff limit. Models
    /// pastBackoffLimitOnFailure.
    fn restarts_too_often(&self) -> bool {
        let limit = self.number("backoffLimit").unwrap_or(6);
        let policy = self.spec.at_path(&["template", "spec", "restartPolicy"]).text();
        let restarts = |pod: &&Object| {
            let status = &body(pod).status;
            let all = status.init_container_statuses.iter().chain(status.container_statuses.iter());
            all.map(|container| i64::from(container.restart_count)).sum::<i64>()
        };
        let restarts: i64 = self.active.iter().chain(&self.leaving).map(restarts).sum();
        policy == "OnFailure" && restarts > 0 && restarts >= limit
    }

    /// Deletes the active pods of a finishing Job. They count as failed if the Job fails.
    fn end_pods(&self, ending: &Option<Ending>, plan: &mut Plan) {
        let is_success = ending.as_ref().is_some_and(|ending| ending.is_success);
        for pod in &self.active {
            match is_success {
                true => withdraw(pod, plan),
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
    fn tell(&self, status: &mut Value, plan: &Plan) {
        let gone = |pod: &Object| {
            let is_it =
                |action: &Action| matches!(action, Action::Delete(o) if o.uid() == pod.uid());
            plan.actions.iter().any(is_it)
        };
        let (going, staying): (Vec<&Object>, Vec<&Object>) =
            self.active.iter().partition(|pod| gone(pod));
        let ready = staying.iter().filter(|pod| body(pod).is_ready()).count() as i64;
        let [succeeded, failed] = self.tally.counted;
        // No active pods are reported during a failure backoff.
        let active = if plan.waits { 0 } else { self.active_after(plan) };
        for (field, count) in [("active", active), ("failed", failed), ("succeeded", succeeded)] {
            match count {
                0 => _ = status.make_map().remove(field),
                count => *status.entry(field) = count.into(),
            }
        }
        *status.entry("ready") = ready.into();
        *status.entry("terminating") = ((self.leaving.len() + going.len()) as i64).into();
        let sets =
            [("completedIndexes", &self.tally.indexes), ("failedIndexes", &self.tally.given_up)];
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
    fn end(
        &self,
        sight: &Sight<'_>,
        ending: &Ending,
        now: Timestamp,
        status: &mut Value,
        plan: &mut Plan,
    ) {
        let [first, last] = ending.kinds();
        let said = |kind| condition(kind, "True", (ending.reason, &ending.message), now);
        if self.condition(first).is_none() {
            status.entry("conditions").make_list().push(said(first));
        }
        let is_counted = self.tally.uncounted.iter().all(Vec::is_empty);
        let is_over =
            self.active.is_empty() && self.leaving.is_empty() && is_counted && sight.settled;
        if !is_over {
            return;
        }
        status.entry("conditions").make_list().push(said(last));
        if ending.is_success {
            *status.entry("completionTime") = now.to_string().into();
            if self.number("completions").is_some_and(|wanted| self.tally.succeeded > wanted) {
                let message = "Too many succeeded pods running after completion count reached";
                plan.events.push((true, "TooManySucceededPods", message.into()));
            }
            plan.events.push((false, "Completed", "Job completed".into()));
        } else {
            plan.events.push((true, ending.reason, ending.message.as_str().into()));
        }
    }

    /// Updates the `Suspended` condition and `startTime` when the Job is suspended or resumed.
    fn note_suspension(
        &self,
        suspended: bool,
        now: Timestamp,
        status: &mut Value,
        plan: &mut Plan,
    ) {
        if self.condition("Suspended").is_some() == suspended {
            return;
        }
        let (truth, reason, event, message) = match suspended {
            true => ("True", "JobSuspended", "Suspended", "Job suspended"),
            false => ("False", "JobResumed", "Resumed", "Job resumed"),
        };
        let said = condition("Suspended", truth, (reason, message), now);
        let conditions = status.entry("conditions").make_list();
        match conditions.iter_mut().find(|known| known.at("type").text() == "Suspended") {
            Some(known) => *known = said,
            None => conditions.push(said),
        }
        match suspended {
            true => _ = status.make_map().remove("startTime"),
            false => *status.entry("startTime") = now.to_string().into(),
        }
        plan.events.push((false, event, message.into()));
    }

    /// Creates missing pods, subject to the failure backoff, and deletes excess ones. Models
    /// manageJob.
    fn scale(&self, sight: &Sight<'_>, suspended: bool, back_off: &BackOff, plan: &mut Plan) {
        let parallelism = self.number("parallelism").unwrap_or(1);
        let there = self.active.len() as i64;
        let wanted = match self.number("completions") {
            _ if suspended => 0,
            Some(wanted) => parallelism.min(wanted - self.tally.succeeded).max(0),
            None if self.tally.succeeded > 0 => there,
            None => parallelism,
        };
        let mut surplus = self.surplus(sight, (there - wanted).max(0) as usize);
        if !surplus.is_empty() {
            surplus.truncate(if suspended { usize::MAX } else { BURST_MAX });
            surplus.iter().for_each(|pod| withdraw(pod, plan));
            return;
        }
        let kept = if tally::replaces_failed_only(self.spec) { self.leaving.len() } else { 0 };
        let missing = wanted - there - kept as i64;
        if missing <= 0 {
            return;
        }
        let is_each_for_itself = self.tally.given_up.is_some();
        let pause = if is_each_for_itself { 0 } else { back_off.left(sight) };
        if pause > 0 {
            plan.again = Some(Duration::from_secs(pause as u64));
            plan.waits = true;
            return;
        }
        self.create(sight, BURST_MAX.min(missing as usize), plan);
    }

    /// Plans the cleanup for a finished Job.
    fn after_end(&self, sight: &Sight<'_>) -> Plan {
        let mut plan = Plan::default();
        self.release(sight, &mut plan);
        plan
    }

    /// Removes the tracking finalizer from counted pods, or from all pods if the Job is terminating
    /// or finished.
    fn release(&self, sight: &Sight<'_>, plan: &mut Plan) {
        let is_over = sight.owner.meta().is_deleting() || self.ended().is_some();
        let all = sight.pods.iter().filter(|pod| is_over && is_tracked(pod));
        let released = self.tally.released.iter().copied().filter(|_| !is_over);
        plan.calls.extend(released.chain(all).map(release));
    }
}

/// Deletes a pod and removes its tracking finalizer, so that it does not count as failed.
fn withdraw(pod: &Object, plan: &mut Plan) {
    if is_tracked(pod) {
        plan.calls.push(release(pod));
    }
    plan.actions.push(Action::Delete(pod.clone()));
}

/// Builds the patch that removes a pod's tracking finalizer.
fn release(pod: &Object) -> Call {
    metadata_patch(pod, |meta| {
        let others = meta.finalizers.iter().filter(|finalizer| **finalizer != tally::TRACKED);
        meta.finalizers = others.cloned().collect();
    })
}

fn condition(kind: &str, truth: &str, (reason, message): (&str, &str), now: Timestamp) -> Value {
    Value::map([
        ("lastProbeTime", Value::from(now.to_string())),
        ("lastTransitionTime", now.to_string().into()),
        ("message", message.into()),
        ("reason", reason.into()),
        ("status", truth.into()),
        ("type", kind.into()),
    ])
}
