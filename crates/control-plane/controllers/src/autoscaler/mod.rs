//! The HorizontalPodAutoscaler controller: scales workloads according to their pods' metrics.
//!
//! Models pkg/controller/podautoscaler/horizontal.go. Invariants: a workload scaled to zero is not
//! autoscaled; with several metrics, the highest proposed replica count wins.

mod behavior;
mod calculate;
mod metrics;
mod target;

pub use target::unsimulated_hpa_options;

use std::sync::Arc;

use self::behavior::ScaleHistory;
use self::metrics::{MetricError, Proposal};
use crate::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use crate::disruption::desired_scale;
use crate::record::Subject;
use crate::{Caches, Config};
use orrery_api::labels::Selector;
use orrery_api::rpc::{Call, Part, Payload, ResponseBody};
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, HttpRequest, Key, Object, Resource, StrMap, Timestamp, Value};
use orrery_client::Delta;
use orrery_manifest as manifest;
use orrery_sim::{Duration, Map, Rng};

/// The HorizontalPodAutoscaler controller.
#[derive(Clone, Debug)]
pub(crate) struct Autoscalers {
    /// State per HPA.
    states: Map<Key, HpaState>,
}

#[derive(Clone, Default, Debug)]
struct HpaState {
    history: ScaleHistory,
    /// The target's pod selector; `None` until the HPA first lists its pods.
    selector: Option<Selector>,
}

/// The request in flight.
#[derive(Clone, Debug)]
pub(crate) enum Progress {
    /// Fetching pod metrics for the target.
    FetchingMetrics(Box<MetricsFetch>),
    /// Updating the target's scale; the status update follows.
    Scaling(Box<Rescale>),
    /// Updating the HPA's status.
    UpdatingStatus,
}

/// The state of a sync that is waiting for metrics.
#[derive(Clone, Debug)]
pub(crate) struct MetricsFetch {
    hpa: Object,
    status: Value,
    workload: Object,
    pods: Vec<Object>,
}

/// The state of a sync that is waiting for a scale update.
#[derive(Clone, Debug)]
pub(crate) struct Rescale {
    hpa: Object,
    status: Value,
    from: i64,
    to: i64,
    cause: String,
}

const HPAS: Resource = Resource::HORIZONTALPODAUTOSCALERS;
/// The supported scale targets.
const WORKLOADS: [Resource; 4] = [
    Resource::DEPLOYMENTS,
    Resource::REPLICASETS,
    Resource::REPLICATIONCONTROLLERS,
    Resource::STATEFULSETS,
];
/// Interval between syncs of each HPA. Models --horizontal-pod-autoscaler-sync-period.
const SYNC_PERIOD: Duration = Duration::from_secs(15);

impl Controller for Autoscalers {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile {
        source: "horizontal-pod-autoscaler",
        ..Profile::named("horizontal-pod-autoscaler")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self { states: Map::new() }
    }

    fn watches() -> Vec<Resource> {
        [HPAS, Resource::PODS].into_iter().chain(WORKLOADS).collect()
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        if object.resource() != HPAS {
            return;
        }
        // Only new HPAs are enqueued; after that each one requeues itself.
        if delta.before.is_none() {
            queue.add_after(object.key(), SYNC_PERIOD);
        }
        if delta.after.is_none() {
            self.states.remove(&object.key());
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
            Some((Progress::FetchingMetrics(fetch), replies)) => {
                self.compute_replicas(ctx, *fetch, &pod_metrics_of(&replies))
            }
            Some((Progress::Scaling(rescale), replies)) => self.on_scaled(ctx, *rescale, &replies),
            Some((Progress::UpdatingStatus, _)) => Next::Requeue(SYNC_PERIOD),
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(HPAS, key.clone())
    }
}

impl Autoscalers {
    /// Starts the sync of one HPA. Models reconcileAutoscaler.
    fn begin(&mut self, ctx: &mut Ctx<'_, Key>, key: &Key) -> Next<Progress> {
        let Some(hpa) = ctx.caches.of(HPAS).get(key).cloned() else { return Next::Done };
        let value = hpa.to_value();
        let target = value.at_path(&["spec", "scaleTargetRef"]);
        let at = Key::new(hpa.namespace(), target.at("name").text());
        let workload = target::resource_of(target).and_then(|resource| {
            let missing =
                || format!("{} {} not found", resource.qualified(), orrery_api::quote(at.name()));
            ctx.caches.of(resource).get(&at).cloned().ok_or_else(missing)
        });
        let workload = match workload {
            Ok(workload) => workload,
            Err(error) => return report_missing_target(ctx, &hpa, error),
        };
        let message = "the HPA controller was able to get the target's current scale";
        let able = ("True", "SucceededGetScale", message);
        let mut status = with_condition(value.at("status"), "AbleToScale", able, ctx);
        let spec = value.at("spec");
        let min_replicas = spec.at("minReplicas").as_int().unwrap_or(1);
        let max_replicas = spec.at("maxReplicas").as_int().unwrap_or(i64::MAX);
        let current = desired_scale(&workload);
        self.states
            .entry_or(key.clone(), HpaState::default)
            .history
            .record_initial(current, ctx.now);
        let (to, cause) = match current {
            0 => {
                let message = "scaling is disabled since the replica count of the target is zero";
                let inactive = ("False", "ScalingDisabled", message);
                *status.entry("currentReplicas") = 0.into();
                *status.entry("desiredReplicas") = 0.into();
                status.make_map().remove("currentMetrics");
                return update_status(
                    &hpa,
                    with_condition(&status, "ScalingActive", inactive, ctx),
                );
            }
            _ if current > max_replicas => {
                (max_replicas, "Current number of replicas above Spec.MaxReplicas")
            }
            _ if current < min_replicas => {
                (min_replicas, "Current number of replicas below Spec.MinReplicas")
            }
            _ => return self.fetch_metrics(ctx, hpa, status, workload),
        };
        status.make_map().remove("currentMetrics");
        scale(&workload, Rescale { hpa, status, from: current, to, cause: cause.into() })
    }

    /// Rejects an ambiguous selector, then fetches pod metrics if any metric needs them. Models
    /// validateAndParseSelector.
    fn fetch_metrics(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        hpa: Object,
        mut status: Value,
        workload: Object,
    ) -> Next<Progress> {
        let selector = selector_of(&workload);
        let all = ctx.caches.of(Resource::PODS).objects().in_namespace(hpa.namespace());
        let pods: Vec<Object> =
            all.filter(|pod| selector.matches(&pod.meta().labels)).cloned().collect();
        let text = selector.to_string();
        if let Some(state) = self.states.get_mut(&hpa.key()) {
            state.selector = Some(selector);
        }
        let overlaps = |(key, state): &(&Key, &HpaState)| {
            key.namespace() == hpa.namespace()
                && state.selector.as_ref().is_some_and(|selector| {
                    pods.iter().any(|pod| selector.matches(&pod.meta().labels))
                })
        };
        let overlapping: Vec<String> = self
            .states
            .iter()
            .filter(overlaps)
            .map(|(key, _)| format!("{}/{}", key.namespace(), key.name()))
            .collect();
        if overlapping.len() > 1 {
            let overlapping = overlapping.join(" ");
            let cause =
                format!("pods by selector {text} are controlled by multiple HPAs: [{overlapping}]");
            ctx.warning(&hpa, "AmbiguousSelector", cause.clone());
            ctx.warning(&hpa, "FailedComputeMetricsReplicas", cause.clone());
            *status.entry("currentReplicas") = desired_scale(&workload).into();
            status.make_map().remove("currentMetrics");
            let inactive = ("False", "AmbiguousSelector", cause.as_str());
            return update_status(&hpa, with_condition(&status, "ScalingActive", inactive, ctx));
        }
        let value = hpa.to_value();
        let metrics = value.at_path(&["spec", "metrics"]).items();
        let needs_pod_metrics = metrics.iter().any(|it| it.at("type").text().ends_with("Resource"));
        let fetch = MetricsFetch { hpa, status, workload, pods };
        if !needs_pod_metrics {
            return self.compute_replicas(ctx, fetch, &Ok(Value::Null));
        }
        let namespace = fetch.hpa.namespace();
        let text = text.replace(' ', "+");
        let path = format!(
            "/apis/metrics.k8s.io/v1beta1/namespaces/{namespace}/pods?labelSelector={text}"
        );
        let call = Call::Http(Arc::new(HttpRequest::get(&path)));
        Next::Call(vec![call], Progress::FetchingMetrics(Box::new(fetch)))
    }

    /// Computes the desired replica count from the metrics and applies it. Models
    /// computeReplicasForMetrics.
    fn compute_replicas(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        MetricsFetch { hpa, mut status, workload, pods }: MetricsFetch,
        pod_metrics: &Result<Value, String>,
    ) -> Next<Progress> {
        let current = desired_scale(&workload);
        let value = hpa.to_value();
        let spec = value.at("spec");
        let metrics = spec.at("metrics").items();
        let (best, failures, metric_statuses) =
            evaluate_metrics(ctx, &hpa, metrics, pod_metrics, (&pods, current));
        *status.entry("currentReplicas") = current.into();
        *status.entry("currentMetrics") = metric_statuses.into();
        if let Some(first) = failures.first() {
            let count = failures.len();
            let all = metrics.len();
            let summary = format!(
                "invalid metrics ({count} invalid out of {all}), first error is: {}",
                first.error
            );
            // Partial metrics are enough to scale up, but not to scale down.
            if best.as_ref().is_none_or(|best| best.replicas < current) {
                ctx.warning(&hpa, "FailedComputeMetricsReplicas", summary);
                // `desiredReplicas` keeps its last value, which is initially 0.
                let desired = status.at("desiredReplicas").as_int().unwrap_or(0);
                *status.entry("desiredReplicas") = desired.into();
                let message =
                    format!("the HPA was unable to compute the replica count: {}", first.cause);
                let inactive = ("False", first.reason, message.as_str());
                return update_status(
                    &hpa,
                    with_condition(&status, "ScalingActive", inactive, ctx),
                );
            }
        }
        let Some(Proposal { replicas, name, .. }) = best else {
            return update_status(&hpa, status);
        };
        let message =
            format!("the HPA was able to successfully calculate a replica count from {name}");
        status =
            with_condition(&status, "ScalingActive", ("True", "ValidMetricFound", &message), ctx);
        let history = &mut self.states.entry_or(hpa.key(), HpaState::default).history;
        let normalized = history.normalize(spec, (replicas, current), ctx.now);
        let (reason, message) = normalized
            .stabilized
            .unwrap_or(("ReadyForNewScale", "recommended size matches current size"));
        status = with_condition(&status, "AbleToScale", ("True", reason, message), ctx);
        status = with_condition(&status, "ScalingLimited", normalized.limited, ctx);
        let to = normalized.replicas;
        if to == current {
            *status.entry("desiredReplicas") = current.into();
            return update_status(&hpa, status);
        }
        let cause = match replicas.cmp(&current) {
            std::cmp::Ordering::Greater => format!("{name} above target"),
            std::cmp::Ordering::Equal => String::new(),
            std::cmp::Ordering::Less => "All metrics below target".to_owned(),
        };
        scale(&workload, Rescale { hpa, status, from: current, to, cause })
    }

    fn on_scaled(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        Rescale { hpa, mut status, from, to, cause }: Rescale,
        replies: &Replies,
    ) -> Next<Progress> {
        *status.entry("currentReplicas") = from.into();
        if let Some(error) = replies.first_error(|_| true) {
            let message = &error.message;
            let event = format!("New size: {to}; reason: {cause}; error: {message}");
            ctx.warning(&hpa, "FailedRescale", event);
            let message =
                format!("the HPA controller was unable to update the target scale: {message}");
            let unable = ("False", "FailedUpdateScale", message.as_str());
            return update_status(&hpa, with_condition(&status, "AbleToScale", unable, ctx));
        }
        // Scaling from before an HPA had `behavior` does not count against its policies.
        let has_behavior = !hpa.to_value().at_path(&["spec", "behavior"]).is_null();
        if has_behavior && let Some(state) = self.states.get_mut(&hpa.key()) {
            state.history.record_scale_event(to - from, ctx.now);
        }
        ctx.normal(&hpa, "SuccessfulRescale", format!("New size: {to}; reason: {cause}"));
        let message = format!("the HPA controller was able to update the target scale to {to}");
        let able = ("True", "SucceededRescale", message.as_str());
        let mut status = with_condition(&status, "AbleToScale", able, ctx);
        *status.entry("desiredReplicas") = to.into();
        *status.entry("lastScaleTime") = Timestamp::at(ctx.now).to_string().into();
        update_status(&hpa, status)
    }
}

fn report_missing_target(ctx: &mut Ctx<'_, Key>, hpa: &Object, error: String) -> Next<Progress> {
    let cause = format!("the HPA controller was unable to get the target's current scale: {error}");
    ctx.warning(hpa, "FailedGetScale", error);
    let unable = ("False", "FailedGetScale", cause.as_str());
    update_status(hpa, with_condition(hpa.to_value().at("status"), "AbleToScale", unable, ctx))
}

/// Returns the pod metrics list from a metrics.k8s.io response, or the error message.
fn pod_metrics_of(replies: &Replies) -> Result<Value, String> {
    const REQUEST: &str = "(get pods.metrics.k8s.io)";
    let response = match replies.iter().next() {
        Some(Ok(ResponseBody::Http(response))) => response,
        Some(Err(status)) => return Err(status.message.to_string()),
        _ => return Err(format!("an error on the server has prevented the request {REQUEST}")),
    };
    let body = manifest::parse_json(&response.body).unwrap_or_default();
    match response.code {
        200 => Ok(body),
        404 => Err(format!("the server could not find the requested resource {REQUEST}")),
        503 => Err(format!("the server is currently unable to handle the request {REQUEST}")),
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

fn scale(workload: &Object, rescale: Rescale) -> Next<Progress> {
    let at = workload.key();
    let mut scale = Value::map([("spec", Value::map([("replicas", Value::Int(rescale.to))]))]);
    *scale.entry_path(&["metadata", "name"]) = at.name().into();
    *scale.entry_path(&["metadata", "namespace"]) = at.namespace().into();
    let resource = workload.resource();
    let body = Payload::Text(scale);
    let call = Call::Update { resource, key: at, part: Part::Scale, body };
    Next::Call(vec![call], Progress::Scaling(Box::new(rescale)))
}

/// Evaluates each metric and emits a warning for each failure. Returns the highest proposal, the
/// failures and the entries of `status.currentMetrics`.
fn evaluate_metrics(
    ctx: &mut Ctx<'_, Key>,
    hpa: &Object,
    metrics: &[Value],
    pod_metrics: &Result<Value, String>,
    (pods, current): (&[Object], i64),
) -> (Option<Proposal>, Vec<MetricError>, Vec<Value>) {
    let mut best = None::<Proposal>;
    let mut failures = Vec::new();
    let mut metric_statuses = Vec::new();
    for metric in metrics {
        match metrics::propose(hpa, metric, pod_metrics, (pods, current, ctx.now)) {
            Ok(proposal) => {
                metric_statuses.push(proposal.status.clone());
                let most = best.as_ref().map_or(0, |best| best.replicas);
                if most == 0 || proposal.replicas > most {
                    best = Some(proposal);
                }
            }
            Err(mut failure) => {
                if is_adapter_registered(ctx, metric) {
                    failure.cause =
                        "reading metrics from a metrics adapter is not simulated".into();
                    failure.error.clone_from(&failure.cause);
                }
                // A failed metric keeps an empty entry in the status.
                metric_statuses.push(Value::map([("type", "".into())]));
                ctx.warning(hpa, failure.reason, failure.cause.clone());
                failures.push(failure);
            }
        }
    }
    (best, failures, metric_statuses)
}

/// Returns whether a metric comes from a custom or external metrics API that has an APIService.
fn is_adapter_registered(ctx: &Ctx<'_, Key>, metric: &Value) -> bool {
    let group = match metric.at("type").text() {
        "Pods" | "Object" => ".custom.metrics.k8s.io",
        "External" => ".external.metrics.k8s.io",
        _ => return false,
    };
    let apis = ctx.caches.find(Resource::APISERVICES);
    apis.is_some_and(|apis| apis.objects().iter().any(|api| api.name().ends_with(group)))
}

/// Returns `status` with the condition of type `kind` set.
fn with_condition(
    status: &Value,
    kind: &str,
    (condition_status, reason, message): (&str, &str, &str),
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
    if condition.at("status").text() != condition_status {
        *condition.entry("lastTransitionTime") = Timestamp::at(ctx.now).to_string().into();
    }
    for (field, text) in [("status", condition_status), ("reason", reason), ("message", message)] {
        *condition.entry(field) = text.into();
    }
    status
}

fn update_status(hpa: &Object, status: Value) -> Next<Progress> {
    let mut value = hpa.to_value();
    if *value.at("status") == status {
        return Next::Requeue(SYNC_PERIOD);
    }
    *value.entry("status") = status;
    let body = Payload::Object(Object::load(HPAS, &value).at_revision(hpa.revision));
    let key = hpa.key();
    let call = Call::Update { resource: HPAS, key, part: Part::Status, body };
    Next::Call(vec![call], Progress::UpdatingStatus)
}
