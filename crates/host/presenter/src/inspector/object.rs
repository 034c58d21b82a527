//! The inspector view of an API object.

use std::sync::Arc;

use crate::map::nodes;
use crate::map::pods;
use crate::names::{key, resource_in};
use orrery_api::{Body, Object, Resource};
use orrery_apiserver::Stored;
use orrery_cluster::Record;
use orrery_etcd::mvcc::KeyValue;
use orrery_manifest as manifest;
use orrery_scheduler::{self as scheduler, explain};
use orrery_sim::{Duration, RecordId, SharedSort};
use orrery_view::inspector::{EventView, InspectorView};
use orrery_view::node::{NodeCondition, Power};
use orrery_view::story::{ActivityEvent, Actor, Explanation};
use orrery_view::subject::ObjectId;
use orrery_view::walkthrough::Step;

use super::{InspectContext, causes, decision, empty_view, summary, write};

pub(super) fn view(ctx: InspectContext<'_>, id: &ObjectId) -> InspectorView {
    let cluster = ctx.session.cluster();
    let Some((kv, object)) = ctx.pictures.stored(id) else { return absent_view(ctx, id) };
    let explained = match object.body() {
        Body::Pod(_) => scheduling_decision(ctx, &object),
        _ => None,
    };
    let causes = causes_of(ctx, id, kv, &object);
    let view = empty_view(id.clone().into(), &id.name, &id.kind, &id.namespace);
    InspectorView {
        state: state(ctx, id, &object),
        answer: explanation(ctx, id, &object, explained, &causes),
        decision: explained.map(decision::table),
        causes,
        write: write::of(ctx, kv, &object).filter(|_| !is_off(ctx, id)),
        summary: summary::sections(&object, cluster),
        yaml: yaml(&object),
        events: events(ctx, id),
        ..view
    }
}

/// Returns the object's YAML as kubectl prints it, without `managedFields`.
pub(super) fn yaml(object: &Object) -> String {
    let mut value = object.to_value();
    value.entry("metadata").make_map().remove("managedFields");
    manifest::to_yaml(&value)
}

/// Returns the view of an absent object: the causes of its deletion, and its Events.
fn absent_view(ctx: InspectContext<'_>, id: &ObjectId) -> InspectorView {
    let view = empty_view(id.clone().into(), &id.name, &id.kind, &id.namespace);
    let now = ctx.session.cluster().next_record();
    let end = resource_in(ctx.pictures.keys(), &id.kind)
        .and_then(|kind| causes::last_write(now, kind, &key(id), ctx));
    let causes = end.map(|end| causes::chain(ctx, end)).unwrap_or_default();
    InspectorView { gone: true, causes, events: events(ctx, id), ..view }
}

/// Returns the causes of the latest write for pods and NotReady nodes, whose current state matters,
/// and of the creation and the changes for other objects. A workload's include a node's outage.
fn causes_of(
    ctx: InspectContext<'_>,
    id: &ObjectId,
    kv: &Arc<KeyValue<Stored>>,
    object: &Object,
) -> Vec<Step> {
    let lost = matches!(object.body(), Body::Node(node) if !node.is_ready());
    let cluster = ctx.session.cluster();
    if !lost && is_off(ctx, id) {
        // The Node has not changed yet, so no write leads to the fault.
        let fault = causes::last_command(ctx, cluster.next_record(), &|it| {
            causes::disconnects_node(it, &id.name, cluster)
        });
        return causes::chain(ctx, fault.unwrap_or(RecordId::NONE));
    }
    let latest = matches!(object.body(), Body::Pod(_)) || lost;
    let revision = if latest { kv.mod_revision } else { kv.create_revision };
    let write = causes::write_at(revision, id, ctx).unwrap_or(RecordId::NONE);
    if latest {
        return causes::chain(ctx, write);
    }
    let mut steps = causes::history(ctx, id, write);
    causes::merge(&mut steps, outage_causes(ctx, id).unwrap_or_default());
    steps
}

/// Returns the causes of the first lost node that has a pod of a workload, continued to that pod
/// once the outage has reached it.
fn outage_causes(ctx: InspectContext<'_>, workload: &ObjectId) -> Option<Vec<Step>> {
    let picture = ctx.pictures.current();
    let mut pods = picture.pods.values().filter(|pod| pod.owner.id == *workload);
    let affected = pods.find_map(|pod| {
        let node = picture.workers.get(pod.node.as_ref()?)?;
        let is_lost = node.condition == NodeCondition::Unreachable || node.power == Power::Off;
        is_lost.then(|| [ObjectId::node(&node.name), pod.object()])
    })?;
    let [of_node, of_pod] = affected
        .map(|id| ctx.pictures.stored(&id).map(|(kv, object)| causes_of(ctx, &id, kv, &object)));
    let of_node = of_node?;
    Some(of_pod.filter(|it| it.first() == of_node.first()).unwrap_or(of_node))
}

/// Returns whether `id` is a Node whose machine is off.
pub(super) fn is_off(ctx: InspectContext<'_>, id: &ObjectId) -> bool {
    let cluster = ctx.session.cluster();
    id.kind == "Node"
        && cluster.topology().host(&id.name).is_some_and(|host| !cluster.is_powered(host))
}

/// Returns the last scheduling decision for a pod as of the displayed time.
fn scheduling_decision<'a>(
    ctx: InspectContext<'a>,
    object: &Object,
) -> Option<&'a explain::Decision> {
    let session = ctx.session;
    let record = ctx.history.decision(session, object.uid())?;
    match &session.timeline().get(record)?.payload {
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => Some(decision),
        _ => None,
    }
}

fn state(
    ctx: InspectContext<'_>,
    id: &ObjectId,
    object: &Object,
) -> Option<(orrery_view::pod::PodDisplayState, smol_str::SmolStr)> {
    let picture = ctx.pictures.current();
    match object.body() {
        Body::Pod(pod) => Some(pods::status(object, pod)),
        Body::Node(node) => {
            let condition = nodes::condition(node);
            let status = picture.workers.get(&id.name).map_or(condition.label(), |it| it.status());
            Some((condition.display_state(), status.into()))
        }
        _ => None,
    }
}

fn explanation(
    ctx: InspectContext<'_>,
    id: &ObjectId,
    object: &Object,
    explained: Option<&explain::Decision>,
    causes: &[Step],
) -> Option<Explanation> {
    let picture = ctx.pictures.current();
    match (object.body(), explained) {
        (Body::Pod(_), Some(explained)) => Some(decision::explanation(explained)),
        (Body::Pod(pod), None) if pod.is_assigned() => {
            Some(Explanation::Named(pod.spec.node_name.clone()))
        }
        (Body::Node(_), _) if is_off(ctx, id) => Some(Explanation::StoppedByYou),
        (Body::Node(_), _) => {
            let pods = ctx.pictures.pods_on(&id.name) as u32;
            let here = picture.pods.values().filter(|pod| pod.node.as_ref() == Some(&id.name));
            Some(match here.filter(|pod| pod.is_system()).count() as u32 {
                0 => Explanation::Serving(pods),
                system => Explanation::ServingWithSystem(pods.saturating_sub(system), system),
            })
        }
        _ => match picture.objects.get(id).and_then(|object| object.ready) {
            Some((ready, desired)) => Some(match updated_pods(object) {
                Some(updated) => Explanation::RollingOut(updated, desired, ready),
                None => Explanation::Progress(ready, desired),
            }),
            None => explain_by_cause(causes),
        },
    }
}

/// Returns how many of a workload's pods have its present template, if others do not.
fn updated_pods(workload: &Object) -> Option<u32> {
    let fields = match workload.resource() {
        Resource::DEPLOYMENTS | Resource::STATEFULSETS => ["updatedReplicas", "replicas"],
        Resource::DAEMONSETS => ["updatedNumberScheduled", "currentNumberScheduled"],
        _ => return None,
    };
    let value = workload.to_value();
    let [updated, all] = fields.map(|field| value.at("status").at(field).as_int().unwrap_or(0));
    updated.try_into().ok().filter(|_| updated < all)
}

/// Explains an object by the user action behind it, or else by the component that created it.
fn explain_by_cause(causes: &[Step]) -> Option<Explanation> {
    let creation = || {
        let creation = causes.last().and_then(Step::event);
        creation.filter(|event| !matches!(event, ActivityEvent::Created(Actor::Client(_), ..)))
    };
    let event = causes::user_action(causes).or_else(creation)?;
    Some(Explanation::Because(Box::new(event.clone())))
}

/// Returns the Events that involve an object, newest first.
pub(super) fn events(ctx: InspectContext<'_>, id: &ObjectId) -> Vec<EventView> {
    let start = ctx.session.cluster().config().start;
    let mut events = ctx.pictures.events_of(id);
    // Most timestamps have one-second precision, so revisions give the better order.
    events.shared_sort_by_key(|event| std::cmp::Reverse(event.revision));
    let view = |object: &Object| {
        let Body::Event(event) = object.body() else { return None };
        let event = &event.body;
        let series = event.series.as_ref();
        let last = series.and_then(|series| series.last_observed_time).or(event.event_time);
        let last = last.map(|time| time.time()).or(event.last_timestamp.map(|t| t.time()));
        let from = match event.source.component.as_str() {
            "" => &event.reporting_component,
            _ => &event.source.component,
        };
        Some(EventView {
            warning: event.kind == "Warning",
            reason: event.reason.clone(),
            message: event.message.clone(),
            from: from.clone(),
            at: last.map_or(Duration::ZERO, |time| time.since(start)),
            count: series.map_or(event.count.max(1), |series| series.count).cast_unsigned(),
        })
    };
    events.iter().filter_map(view).collect()
}
