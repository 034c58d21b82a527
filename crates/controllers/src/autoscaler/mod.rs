//! The HorizontalPodAutoscaler controller: scales workloads according to their pods' metrics.
//!
//! Models pkg/controller/podautoscaler/horizontal.go. Invariants: a workload scaled to zero is not
//! autoscaled; with several metrics, the highest proposed replica count wins.

mod calculate;
mod metrics;
mod rate;

use std::sync::Arc;

use self::metrics::Proposal;
use self::rate::Past;
use crate::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use crate::disruption::size;
use crate::record::Subject;
use crate::{Caches, Config};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Answer, Call, Part, Payload};
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, HttpRequest, Key, Object, Resource, StrMap, Timestamp, Value};
use orrery_client::Delta;
use orrery_manifest as manifest;
use orrery_sim::{Duration, Map, Rng};

/// The HorizontalPodAutoscaler controller.
#[derive(Clone, Debug)]
pub struct Autoscalers {
    /// State per HPA.
    known: Map<Key, Known>,
}

#[derive(Clone, Default, Debug)]
struct Known {
    past: Past,
    /// The target's pod selector; `None` until the HPA first lists its pods.
    selector: Option<Selector>,
}

/// The request in flight.
#[derive(Clone, Debug)]
pub enum Progress {
    /// Fetching pod metrics for the target.
    Measuring(Box<Measuring>),
    /// Updating the target's scale; the status update follows.
    Scaling(Box<Scaling>),
    /// Updating the HPA's status.
    Writing,
}

/// The state of a sync that is waiting for metrics.
#[derive(Clone, Debug)]
pub struct Measuring {
    scaler: Object,
    status: Value,
    workload: Object,
    pods: Vec<Object>,
}

/// The state of a sync that is waiting for a scale update.
#[derive(Clone, Debug)]
pub struct Scaling {
    scaler: Object,
    status: Value,
    from: i64,
    to: i64,
    why: String,
}

const SCALERS: Resource = Resource::HORIZONTALPODAUTOSCALERS;
/// The supported scale targets.
const WORKLOADS: [Resource; 4] = [
    Resource::DEPLOYMENTS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::STATEFULSETS,
];
/// Interval between syncs of each HPA. Models --horizontal-pod-autoscaler-sync-period.
const PERIOD: Duration = Duration::from_secs(15);

impl Controller for Autoscalers {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile {
        source: "horizontal-pod-autoscaler",
        ..Profile::named("horizontal-pod-autoscaler")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { known: Map::new() }
    }

    fn watches() -> Vec<Resource> {
        [SCALERS, Resource::PODS].into_iter().chain(WORKLOADS).collect()
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() != SCALERS {
            return;
        }
        // Only new HPAs are enqueued; after that each one requeues itself.
        if delta.before.is_none() {
            queue.add_after(object.key(), PERIOD);
        }
        if delta.after.is_none() {
            self.known.remove(&object.key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match resume {
            None => self.begin(ctx, key),
            Some((Progress::Measuring(asked), replies)) => {
                self.decide(ctx, *asked, &page_of(&replies))
            }
            Some((Progress::Scaling(step), replies)) => self.on_scaled(ctx, *step, &replies),
            Some((Progress::Writing, _)) => Next::Requeue(PERIOD),
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(SCALERS, key.clone())
    }
}

impl Autoscalers {
    /// Starts the sync of one HPA. Models reconcileAutoscaler.
    fn begin(&mut self, ctx: &mut Ctx<'_, Key>, key: &Key) -> Next<Progress> {
        let Some(scaler) = ctx.caches.of(SCALERS).get(key).cloned() else { return Next::Done };
        let value = scaler.to_value();
        let target = value.at_path(&["spec", "scaleTargetRef"]);
        let (version, kind) = (target.at("apiVersion").text(), target.at("kind").text());
        let resource = Resource::of_kind(version, kind);
        let resource = resource.filter(|resource| WORKLOADS.contains(resource));
        let at = Key::new(scaler.namespace(), target.at("name").text());
        let workload = resource.and_then(|resource| ctx.caches.of(resource).get(&at).cloned());
        let Some(workload) = workload else {
            let what = resource.map_or_else(|| kind.to_lowercase(), Resource::qualified);
            let name = orrery_api::quote(at.name());
            let why = format!(
                "the HPA controller was unable to get the target's current scale: {what} {name} not \
                 found"
            );
            ctx.warning(&scaler, "FailedGetScale", format!("{what} {name} not found"));
            let status =
                with(value.at("status"), "AbleToScale", ("False", "FailedGetScale", &why), ctx);
            return write(&scaler, status);
        };
        let message = "the HPA controller was able to get the target's current scale";
        let able = ("True", "SucceededGetScale", message);
        let mut status = with(value.at("status"), "AbleToScale", able, ctx);
        let spec = value.at("spec");
        let least = spec.at("minReplicas").as_int().unwrap_or(1);
        let most = spec.at("maxReplicas").as_int().unwrap_or(i64::MAX);
        let current = size(&workload);
        self.known.entry_or(key.clone(), Known::default).past.begin(current, ctx.now);
        let (to, why) = match current {
            0 => {
                let message = "scaling is disabled since the replica count of the target is zero";
                let off = ("False", "ScalingDisabled", message);
                *status.entry("currentReplicas") = 0.into();
                *status.entry("desiredReplicas") = 0.into();
                status.make_map().remove("currentMetrics");
                return write(&scaler, with(&status, "ScalingActive", off, ctx));
            }
            _ if current > most => (most, "Current number of replicas above Spec.MaxReplicas"),
            _ if current < least => (least, "Current number of replicas below Spec.MinReplicas"),
            _ => return self.measure(ctx, scaler, status, workload),
        };
        status.make_map().remove("currentMetrics");
        scale(&workload, Scaling { scaler, status, from: current, to, why: why.into() })
    }

    /// Rejects an ambiguous selector, then fetches pod metrics if any metric needs them. Models
    /// validateAndParseSelector.
    fn measure(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        scaler: Object,
        mut status: Value,
        workload: Object,
    ) -> Next<Progress> {
        let selector = selector_of(&workload);
        let all = ctx.caches.of(Resource::PODS).objects().in_namespace(scaler.namespace());
        let pods: Vec<Object> =
            all.filter(|pod| selector.matches(&pod.meta().labels)).cloned().collect();
        let text = selector.to_string();
        if let Some(known) = self.known.get_mut(&scaler.key()) {
            known.selector = Some(selector);
        }
        let is_rival = |(key, known): &(&Key, &Known)| {
            key.namespace() == scaler.namespace()
                && known.selector.as_ref().is_some_and(|selector| {
                    pods.iter().any(|pod| selector.matches(&pod.meta().labels))
                })
        };
        let rivals: Vec<String> = self
            .known
            .iter()
            .filter(is_rival)
            .map(|(key, _)| format!("{}/{}", key.namespace(), key.name()))
            .collect();
        if rivals.len() > 1 {
            let rivals = rivals.join(" ");
            let why =
                format!("pods by selector {text} are controlled by multiple HPAs: [{rivals}]");
            ctx.warning(&scaler, "AmbiguousSelector", why.clone());
            ctx.warning(&scaler, "FailedComputeMetricsReplicas", why.clone());
            *status.entry("currentReplicas") = size(&workload).into();
            status.make_map().remove("currentMetrics");
            let off = ("False", "AmbiguousSelector", why.as_str());
            return write(&scaler, with(&status, "ScalingActive", off, ctx));
        }
        let value = scaler.to_value();
        let metrics = value.at_path(&["spec", "metrics"]).items();
        let is_asked = metrics.iter().any(|it| it.at("type").text().ends_with("Resource"));
        let asked = Measuring { scaler, status, workload, pods };
        if !is_asked {
            return self.decide(ctx, asked, &Ok(Value::Null));
        }
        let namespace = asked.scaler.namespace();
        let text = text.replace(' ', "+");
        let path = format!(
            "/apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods?labelSelector={text}"
        );
        let call = Call::Http(Arc::new(HttpRequest::get(&path)));
        Next::Call(vec![call], Progress::Measuring(Box::new(asked)))
    }

    /// Computes the desired replica count from the metrics and applies it. Models
    /// computeReplicasForMetrics.
    fn decide(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        Measuring { scaler, mut status, workload, pods }: Measuring,
        page: &Result<Value, String>,
    ) -> Next<Progress> {
        let current = size(&workload);
        let value = scaler.to_value();
        let spec = value.at("spec");
        let metrics = spec.at("metrics").items();
        let (mut best, mut unknown, mut told) = (None::<Proposal>, Vec::new(), Vec::new());
        for metric in metrics {
            match metrics::propose(&scaler, metric, page, (&pods, current, ctx.now)) {
                Ok(proposal) => {
                    told.push(proposal.status.clone());
                    if best.as_ref().is_none_or(|best| proposal.replicas > best.replicas) {
                        best = Some(proposal);
                    }
                }
                Err(problem) => {
                    // A failed metric keeps an empty entry in the status.
                    told.push(Value::map([("type", "".into())]));
                    ctx.warning(&scaler, problem.reason, problem.why.clone());
                    unknown.push(problem);
                }
            }
        }
        *status.entry("currentReplicas") = current.into();
        *status.entry("currentMetrics") = told.into();
        if let Some(first) = unknown.first() {
            let (count, all) = (unknown.len(), metrics.len());
            let summary = format!(
                "invalid metrics ({count} invalid out of {all}), first error is: {}",
                first.error
            );
            // Partial metrics are enough to scale up, but not to scale down.
            if best.as_ref().is_none_or(|best| best.replicas < current) {
                ctx.warning(&scaler, "FailedComputeMetricsReplicas", summary);
                // `desiredReplicas` keeps its last value, which is initially 0.
                let desired = status.at("desiredReplicas").as_int().unwrap_or(0);
                *status.entry("desiredReplicas") = desired.into();
                let message =
                    format!("the HPA was unable to compute the replica count: {}", first.why);
                let off = ("False", first.reason, message.as_str());
                return write(&scaler, with(&status, "ScalingActive", off, ctx));
            }
        }
        let Some(Proposal { replicas, name, .. }) = best else { return write(&scaler, status) };
        let message =
            format!("the HPA was able to successfully calculate a replica count from {name}");
        status = with(&status, "ScalingActive", ("True", "ValidMetricFound", &message), ctx);
        let past = &mut self.known.entry_or(scaler.key(), Known::default).past;
        let allowed = past.allow(spec, (replicas, current), ctx.now);
        let (reason, message) =
            allowed.steady.unwrap_or(("ReadyForNewScale", "recommended size matches current size"));
        status = with(&status, "AbleToScale", ("True", reason, message), ctx);
        status = with(&status, "ScalingLimited", allowed.limited, ctx);
        let to = allowed.replicas;
        if to == current {
            *status.entry("desiredReplicas") = current.into();
            return write(&scaler, status);
        }
        let why = match replicas > current {
            true => format!("{name} above target"),
            false => "All metrics below target".to_owned(),
        };
        scale(&workload, Scaling { scaler, status, from: current, to, why })
    }

    fn on_scaled(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        Scaling { scaler, mut status, from, to, why }: Scaling,
        replies: &Replies,
    ) -> Next<Progress> {
        *status.entry("currentReplicas") = from.into();
        if let Some(refusal) = replies.refusal(|_| true) {
            let message = &refusal.message;
            let event = format!("New size: {to}; reason: {why}; error: {message}");
            ctx.warning(&scaler, "FailedRescale", event);
            let message =
                format!("the HPA controller was unable to update the target scale: {message}");
            let unable = ("False", "FailedUpdateScale", message.as_str());
            return write(&scaler, with(&status, "AbleToScale", unable, ctx));
        }
        if let Some(known) = self.known.get_mut(&scaler.key()) {
            known.past.note(to - from, ctx.now);
        }
        ctx.normal(&scaler, "SuccessfulRescale", format!("New size: {to}; reason: {why}"));
        let message = format!("the HPA controller was able to update the target scale to {to}");
        let able = ("True", "SucceededRescale", message.as_str());
        let mut status = with(&status, "AbleToScale", able, ctx);
        *status.entry("desiredReplicas") = to.into();
        *status.entry("lastScaleTime") = Timestamp::at(ctx.now).to_string().into();
        write(&scaler, status)
    }
}

/// Returns the pod metrics list from a metrics.k8s.io response, or the error message.
fn page_of(replies: &Replies) -> Result<Value, String> {
    const WHERE: &str = "(get pods.metrics.k8s.io)";
    let answer = match replies.iter().next() {
        Some(Ok(Answer::Http(answer))) => answer,
        Some(Err(status)) => return Err(status.message.to_string()),
        _ => return Err(format!("an error on the server has prevented the request {WHERE}")),
    };
    let body = manifest::parse_json(&answer.body).unwrap_or_default();
    match answer.code {
        200 => Ok(body),
        404 => Err(format!("the server could not find the requested resource {WHERE}")),
        503 => Err(format!("the server is currently unable to handle the request {WHERE}")),
        _ => Err(body.at("message").text().to_owned()),
    }
}

/// Returns a workload's pod selector.
fn selector_of(workload: &Object) -> Selector {
    let value = workload.to_value();
    let selector = value.at_path(&["spec", "selector"]);
    match workload.resource() {
        Resource::REPLICATIONCONTROLLERS => Selector::from_map(&StrMap::load(selector)),
        _ => Selector::from(&LabelSelector::load(selector)),
    }
}

fn scale(workload: &Object, step: Scaling) -> Next<Progress> {
    let at = workload.key();
    let mut scale = Value::map([("spec", Value::map([("replicas", Value::Int(step.to))]))]);
    *scale.entry_path(&["metadata", "name"]) = at.name().into();
    *scale.entry_path(&["metadata", "namespace"]) = at.namespace().into();
    let (resource, body) = (workload.resource(), Payload::Text(scale));
    let call = Call::Update { resource, key: at, part: Part::Scale, body };
    Next::Call(vec![call], Progress::Scaling(Box::new(step)))
}

/// Returns `status` with the condition of type `kind` set.
fn with(
    status: &Value,
    kind: &str,
    (truth, reason, message): (&str, &str, &str),
    ctx: &Ctx<'_, Key>,
) -> Value {
    let mut status = status.clone();
    let conditions = status.entry("conditions").make_list();
    let at = conditions.iter().position(|condition| condition.at("type").text() == kind);
    let at = at.unwrap_or_else(|| {
        conditions.push(Value::map([("type", Value::from(kind))]));
        conditions.len() - 1
    });
    let condition = &mut conditions[at];
    if condition.at("status").text() != truth {
        *condition.entry("lastTransitionTime") = Timestamp::at(ctx.now).to_string().into();
    }
    for (field, text) in [("status", truth), ("reason", reason), ("message", message)] {
        *condition.entry(field) = text.into();
    }
    status
}

fn write(scaler: &Object, status: Value) -> Next<Progress> {
    let mut value = scaler.to_value();
    if *value.at("status") == status {
        return Next::Requeue(PERIOD);
    }
    *value.entry("status") = status;
    let body = Payload::Object(Object::load(SCALERS, &value).at_revision(scaler.revision));
    let key = scaler.key();
    let call = Call::Update { resource: SCALERS, key, part: Part::Status, body };
    Next::Call(vec![call], Progress::Writing)
}
