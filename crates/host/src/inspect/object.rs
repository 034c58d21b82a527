//! The inspector view of an API object.

use std::sync::Arc;

use crate::names::resource_of;
use crate::nodes;
use crate::pods::pod_id;
use orrery_api::{Body, Key, Object};
use orrery_apiserver::Stored;
use orrery_cluster::Record;
use orrery_etcd::mvcc::KeyValue;
use orrery_manifest as manifest;
use orrery_scheduler::{self as scheduler, explain};
use orrery_sim::{Duration, RecordId, SharedSort, Time};
use orrery_view::inspector::{EventView, InspectorView};
use orrery_view::node::Power;
use orrery_view::story::{Actor, Answer, Deed};
use orrery_view::subject::ObjectId;
use orrery_view::telling::Step;

use super::{Source, bare, decision, summary, why, write};

pub fn view(source: Source<'_>, id: &ObjectId) -> InspectorView {
    let cluster = source.session.cluster();
    let Some((kv, object)) = source.pictures.stored(id) else { return gone(source, id) };
    let explained = match object.body() {
        Body::Pod(_) => decided(source, &object),
        _ => None,
    };
    let causes = why::chain(source, start(source, id, kv, &object));
    let view = bare(id.clone().into(), &id.name, &id.kind, &id.namespace);
    InspectorView {
        state: state(source, id, &object),
        answer: answer(source, id, &object, explained, &causes),
        decision: explained.map(decision::table),
        causes,
        write: write::of(source, kv, &object),
        summary: summary::sections(&object, cluster.now()),
        yaml: yaml(&object),
        events: events(source, id),
        ..view
    }
}

/// Returns the object's YAML as kubectl prints it, without `managedFields`.
pub fn yaml(object: &Object) -> String {
    let mut value = object.to_value();
    value.entry("metadata").make_map().remove("managedFields");
    manifest::to_yaml(&value)
}

/// Returns the view of an absent object: the causes of its deletion, and its Events.
fn gone(source: Source<'_>, id: &ObjectId) -> InspectorView {
    let view = bare(id.clone().into(), &id.name, &id.kind, &id.namespace);
    let now = source.session.cluster().next_record();
    let key = Key::new(&id.namespace, &id.name);
    let end = resource_of(&id.kind).and_then(|kind| why::written(now, kind, &key, source));
    let causes = end.map(|end| why::chain(source, end)).unwrap_or_default();
    InspectorView { gone: true, causes, events: events(source, id), ..view }
}

/// Returns the write that the cause chain ends with: the latest for pods and NotReady nodes, whose
/// current state matters, and the creation for other objects.
fn start(
    source: Source<'_>,
    id: &ObjectId,
    kv: &Arc<KeyValue<Stored>>,
    object: &Object,
) -> RecordId {
    let lost = matches!(object.body(), Body::Node(node) if !node.is_ready());
    let latest = matches!(object.body(), Body::Pod(_)) || lost;
    let revision = if latest { kv.mod_revision } else { kv.create_revision };
    why::written_at(revision, id, source).unwrap_or(RecordId::NONE)
}

/// Returns the last scheduling decision for a pod as of the displayed time.
fn decided<'a>(source: Source<'a>, object: &Object) -> Option<&'a explain::Decision> {
    let session = source.session;
    let record = source.history.decision(session, object.uid())?;
    match &session.timeline().get(record)?.payload {
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => Some(decision),
        _ => None,
    }
}

fn state(
    source: Source<'_>,
    id: &ObjectId,
    object: &Object,
) -> Option<(orrery_view::pod::PodLook, smol_str::SmolStr)> {
    let shown = source.pictures.shown();
    match object.body() {
        Body::Pod(_) => {
            let pod = shown.pods.get(&pod_id(object))?;
            Some((pod.look, pod.status.clone()))
        }
        Body::Node(node) => {
            let condition = nodes::condition(node);
            let status = shown.workers.get(&id.name).map_or(condition.word(), |it| it.status());
            Some((condition.look(), status.into()))
        }
        _ => None,
    }
}

fn answer(
    source: Source<'_>,
    id: &ObjectId,
    object: &Object,
    explained: Option<&explain::Decision>,
    causes: &[Step],
) -> Option<Answer> {
    let shown = source.pictures.shown();
    match (object.body(), explained) {
        (Body::Pod(_), Some(explained)) => Some(decision::answer(explained)),
        (Body::Pod(pod), None) if pod.is_assigned() => {
            Some(Answer::Named(pod.spec.node_name.clone()))
        }
        (Body::Node(_), _) => {
            let worker = shown.workers.get(&id.name).map(|worker| worker.power);
            let master = shown.masters.get(&id.name).map(|master| master.power);
            match worker.or(master) {
                Some(Power::Off) => Some(Answer::StoppedByYou),
                _ => Some(Answer::Serving(source.pictures.pods_on(&id.name) as u32)),
            }
        }
        _ => match shown.objects.get(id).and_then(|object| object.ready) {
            Some((ready, wanted)) => Some(Answer::Progress(ready, wanted)),
            None => because(causes),
        },
    }
}

/// Explains an object by the user action behind it, or else by the component that created it.
fn because(causes: &[Step]) -> Option<Answer> {
    let made = || {
        let made = causes.last().and_then(Step::deed);
        made.filter(|deed| !matches!(deed, Deed::Created(Actor::Client(_), ..)))
    };
    let deed = why::first_deed(causes).or_else(made)?;
    Some(Answer::Because(Box::new(deed.clone())))
}

/// Returns the Events that involve an object, newest first.
pub fn events(source: Source<'_>, id: &ObjectId) -> Vec<EventView> {
    let start = source.session.cluster().config().start;
    let since = |time: Time| time.since(start);
    let mut events: Vec<(u64, EventView)> = source
        .pictures
        .events_of(id)
        .filter_map(|object| {
            let Body::Event(event) = object.body() else { return None };
            let event = &event.body;
            let series = event.series.as_ref();
            let last = series.and_then(|series| series.last_observed_time).or(event.event_time);
            let last = last.map(|time| time.time()).or(event.last_timestamp.map(|t| t.time()));
            let from = match event.source.component.as_str() {
                "" => &event.reporting_component,
                _ => &event.source.component,
            };
            let view = EventView {
                warning: event.kind == "Warning",
                reason: event.reason.clone(),
                message: event.message.clone(),
                from: from.clone(),
                at: last.map_or(Duration::ZERO, since),
                count: series.map_or(event.count.max(1), |series| series.count).cast_unsigned(),
            };
            Some((object.revision, view))
        })
        .collect();
    // Most timestamps have one-second precision, so revisions give the better order.
    events.shared_sort_by_key(|(revision, _)| std::cmp::Reverse(*revision));
    events.into_iter().map(|(_, view)| view).collect()
}
