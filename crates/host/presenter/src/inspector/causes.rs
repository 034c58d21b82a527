//! Cause chains: traces a record back to the user command behind it.
//!
//! Each record has its trigger, message by message, and each write permanently keeps the notable
//! record that led to it. Two cases need more. A kubelet advances a pod on timers, so the chain
//! goes to its previous action on that pod. Controllers also act on timers, for which
//! `periodic` finds the cause.

use smol_str::SmolStr;

use crate::events::{self, describe_in_hindsight};
use crate::names::{custom_id, id_from_store_key, object_id, store_key};
use orrery_api::{Key, Resource};
use orrery_apiserver as apiserver;
use orrery_cluster::{Cluster, Command, Component, Record, led_to};
use orrery_etcd as etcd;
use orrery_i18n::diagnosis as texts;
use orrery_kubelet::{self as kubelet, PodRecord};
use orrery_scheduler as scheduler;
use orrery_sim::{RecordId, SharedSort};
use orrery_terminal::{Run, RunState};
use orrery_timeline::Payload;
use orrery_view::Bilingual;
use orrery_view::story::{ActivityEvent, Actor};
use orrery_view::subject::{Location, ObjectId};
use orrery_view::walkthrough::Step;

use super::periodic::Earlier;
use super::{InspectContext, updates};
use crate::records::{self, Entry, step_after, written_key};

/// Maximum number of cause links followed.
const HOPS_MAX: usize = 600;
/// Maximum number of records scanned in one search.
const SEARCH_MAX: usize = 20_000;
/// Maximum number of causes shown; a longer chain loses its middle.
const CAUSES_MAX: usize = 16;
/// Maximum length of a list of commands that is shown in full.
const LINE_MAX: usize = 160;

/// Returns `end` and the records that led to it, back to a command.
fn links(ctx: InspectContext<'_>, end: RecordId) -> impl Iterator<Item = (RecordId, &Entry)> {
    let get = move |id| Some((id, ctx.session.timeline().get(id)?));
    let earlier = move |(id, record): &(RecordId, &Entry)| {
        if is_command(record) { None } else { get(cause_of(*id, record, ctx)) }
    };
    std::iter::successors(get(end), earlier).take(HOPS_MAX)
}

fn is_command(record: &Entry) -> bool {
    matches!(record.payload, Record::Command(_))
}

/// Returns the causes that led to `end`, oldest first.
pub(super) fn chain(ctx: InspectContext<'_>, end: RecordId) -> Vec<Step> {
    let step = |(_, record)| Some(step_after(ctx.session, record, notable_event(record, ctx)?));
    let mut causes: Vec<Step> = links(ctx, end).filter_map(step).collect();
    causes.dedup_by(|one, other| one.content == other.content);
    causes.reverse();
    if causes.len() > CAUSES_MAX {
        let count = causes.len() - CAUSES_MAX + 1;
        causes[4] = omission(&causes[4], texts::causes_omitted(count).brief_in_both());
        causes.drain(5..4 + count);
    }
    causes
}

/// Returns the record of the command that led to `end`, if one did.
pub(crate) fn command_behind(ctx: InspectContext<'_>, end: RecordId) -> Option<RecordId> {
    links(ctx, end).find(|(_, record)| is_command(record)).map(|(id, _)| id)
}

/// Returns the step that says what is left out from the moment of `first` on.
fn omission(first: &Step, text: Bilingual<SmolStr>) -> Step {
    Step::from_event(first.at, first.position, ActivityEvent::Explained(None, text))
}

/// Adds the steps that `steps` lacks, in the order of time.
pub(super) fn merge(steps: &mut Vec<Step>, more: impl IntoIterator<Item = Step>) {
    for step in more {
        if !steps.contains(&step) && steps.last().is_none_or(|last| last.content != step.content) {
            steps.push(step);
        }
    }
    steps.shared_sort_by_key(|step| step.position);
}

/// Returns the causes of an object's creation, and of the latest changes that the user or an
/// autoscaler has made to it.
pub(super) fn history(ctx: InspectContext<'_>, id: &ObjectId, creation: RecordId) -> Vec<Step> {
    const CHANGES_MAX: usize = 5;
    let records = ctx.session.timeline();
    let key = store_key(ctx.pictures.keys(), id).unwrap_or_default();
    let by_autoscaler = |record: &Entry| {
        let writer = events::writer(record, ctx.session);
        id.kind != "HorizontalPodAutoscaler"
            && matches!(writer, Actor::Controller(name) if name.starts_with("horizontal"))
    };
    let writes = records.writes_before(ctx.session.cluster().next_record()).take(SEARCH_MAX);
    let changes = writes.take_while(|write| write.record > creation).filter_map(|write| {
        let record = records.get(write.record).filter(|it| written_key(it) == Some(&key))?;
        match is_by_terminal(record, ctx) {
            true => Some(chain(ctx, write.record)),
            // An autoscaler acts on its timer, whatever came before.
            false => by_autoscaler(record).then(|| Vec::from_iter(chain(ctx, write.record).pop())),
        }
    });
    let mut changes: Vec<Vec<Step>> = changes.take(CHANGES_MAX + 1).collect();
    if let Some(older) = changes.get_mut(CHANGES_MAX) {
        let text = texts::changes_omitted(CHANGES_MAX).brief_in_both();
        *older = Vec::from_iter(older.last().map(|step| omission(step, text)));
    }
    let mut steps = chain(ctx, creation);
    merge(&mut steps, changes.into_iter().rev().flatten());
    steps
}

/// Returns the command that typed the line which was running at the time of a write.
fn typed_line(id: RecordId, write: &Entry, ctx: InspectContext<'_>) -> Option<RecordId> {
    let terminal = ctx.session.cluster().terminal();
    let shell = super::shells::shell_behind(id, ctx.session);
    let was_running = |run: &&Run| {
        let Some(start) = run.start.filter(|it| it.time < write.time) else { return false };
        // A line in an SSH session has no end of its own, and lasts until the next one.
        let command = terminal.shell(start.shell).and_then(|it| it.screen().command(start.command));
        let lasted = match command.filter(|_| run.state == RunState::HandedOn) {
            Some(command) => command.ended.is_none_or(|(end, _)| end >= write.time),
            None => run.ended_by.is_none_or(|end| end > id),
        };
        lasted && shell.is_none_or(|shell| shell == start.shell)
    };
    if let Some(run) = terminal.runs().newest_first().find(was_running) {
        return Some(run.entered);
    }
    // A background job has no line on the screen, so its triggers are followed.
    let records = ctx.session.timeline();
    let earlier = |at: &RecordId| {
        let record = records.get(*at)?;
        let revision = record.payload.written_revision();
        let write = revision.and_then(|it| records.writes(it).find(|it| it.record == *at));
        Some(write.map_or(record.causes.trigger, |it| it.origin.after))
    };
    let mut triggers = std::iter::successors(Some(id), earlier).take(HOPS_MAX);
    triggers.find(|at| records.get(*at).is_some_and(is_command))
}

/// Returns the record of the last command before record `id` that satisfies `predicate`.
pub(super) fn last_command(
    ctx: InspectContext<'_>,
    id: RecordId,
    predicate: &dyn Fn(&Command) -> bool,
) -> Option<RecordId> {
    let records = ctx.session.timeline();
    let is_match = |at: &RecordId| {
        let record = records.get(*at).map(|it| &it.payload);
        matches!(record, Some(Record::Command(it)) if predicate(it))
    };
    ctx.history.commands(ctx.session).iter().rev().copied().filter(|at| *at < id).find(is_match)
}

fn is_by_terminal(record: &Entry, ctx: InspectContext<'_>) -> bool {
    written_key(record).is_some()
        && events::writer(record, ctx.session) == events::actor_at(Some(&Location::Terminal))
}

/// Returns the user action that starts a chain, if there is one.
pub(super) fn user_action(causes: &[Step]) -> Option<&ActivityEvent> {
    use ActivityEvent::{Applied, Did, Fault, Ran};
    causes.first()?.event().filter(|it| matches!(it, Applied(_) | Ran(_) | Fault(_) | Did(_)))
}

/// Returns the record that led to `record`.
fn cause_of(id: RecordId, record: &Entry, ctx: InspectContext<'_>) -> RecordId {
    let records = ctx.session.timeline();
    let earlier = Earlier { ctx, before: id };
    let trigger = records.get(record.causes.trigger);
    // Neither the terminal's previous write nor the line that this one waited for is its cause.
    if is_by_terminal(record, ctx) {
        return typed_line(id, record, ctx).unwrap_or(RecordId::NONE);
    }
    let found = match &record.payload {
        Record::Etcd(_, etcd::Record::Written { key, revision, .. }) => {
            status_write_cause(id, record, key, ctx).or_else(|| {
                let after = records.writes(*revision).find(|it| it.record == id)?.origin.after;
                let object = id_from_store_key(key);
                Some(object.map_or(after, |object| earlier.write_cause(record, &object, after)))
            })
        }
        Record::Kubelet(..) if trigger.is_some_and(is_command) => None,
        Record::Kubelet(_, record) => previous_pod_action(id, record, ctx),
        Record::Scheduler(_, scheduler::Record::Decided(decision)) => earlier
            .decision_cause(record, decision)
            .or_else(|| last_write(id, Resource::PODS, &decision.pod, ctx)),
        _ => None,
    };
    found.unwrap_or_else(|| led_to(record, records))
}

/// Returns the last record before `id` that satisfies `predicate`.
fn find_last(
    id: RecordId,
    ctx: InspectContext<'_>,
    predicate: impl Fn(&Entry) -> bool,
) -> Option<RecordId> {
    let mut earlier = records::before(ctx.session, id).take(SEARCH_MAX);
    earlier.find(|(_, record)| predicate(record)).map(|(id, _)| id)
}

/// Returns the last write of an object before record `id`.
pub(super) fn last_write(
    id: RecordId,
    resource: Resource,
    key: &Key,
    ctx: InspectContext<'_>,
) -> Option<RecordId> {
    let records = ctx.session.timeline();
    let key = apiserver::key_of(resource, key);
    let is_match = |id: &RecordId| records.get(*id).is_some_and(|it| written_key(it) == Some(&key));
    records.writes_before(id).take(SEARCH_MAX).map(|write| write.record).find(is_match)
}

/// Returns the record of an object's write at `revision`.
pub(super) fn write_at(revision: u64, id: &ObjectId, ctx: InspectContext<'_>) -> Option<RecordId> {
    let records = ctx.session.timeline();
    let key = store_key(ctx.pictures.keys(), id)?;
    let is_match = |id: &RecordId| records.get(*id).is_some_and(|it| written_key(it) == Some(&key));
    records.writes(revision).map(|write| write.record).find(is_match)
}

/// Returns the kubelet's previous action on the same pod, or else the pod's last write. The actual
/// trigger is usually an uninformative timer.
fn previous_pod_action(
    id: RecordId,
    record: &kubelet::Record,
    ctx: InspectContext<'_>,
) -> Option<RecordId> {
    let (about, is_from_watch) = match record {
        kubelet::Record::Node(..) => return None,
        // These come from a watch event, so the cause is the write.
        kubelet::Record::Pod(about, PodRecord::Added | PodRecord::Deleting) => (about, true),
        kubelet::Record::Pod(about, _) | kubelet::Record::Container(about, ..) => (about, false),
    };
    let is_same_pod = |record: &Entry| match &record.payload {
        Record::Kubelet(
            _,
            kubelet::Record::Pod(other, _) | kubelet::Record::Container(other, ..),
        ) => other.uid == about.uid,
        _ => false,
    };
    let earlier = if is_from_watch { None } else { find_last(id, ctx, is_same_pod) };
    earlier.or_else(|| last_write(id, Resource::PODS, &about.pod, ctx))
}

/// Returns the kubelet action behind a pod status write.
fn status_write_cause(
    id: RecordId,
    record: &Entry,
    key: &str,
    ctx: InspectContext<'_>,
) -> Option<RecordId> {
    let pod = id_from_store_key(key).filter(|id| id.kind == "Pod")?;
    let Actor::Kubelet(node) = events::writer(record, ctx.session) else { return None };
    if node.is_empty() {
        // The stand-ins share one watch, so the trigger may be a change to another pod.
        return last_write(id, Resource::PODS, &Key::new(&pod.namespace, &pod.name), ctx);
    }
    find_last(id, ctx, |record| {
        let Record::Kubelet(..) = &record.payload else { return false };
        let about = record.payload.subject();
        about.is_some_and(|(resource, key)| object_id(resource, &key) == pod)
    })
}

/// Returns whether `command` can stop the heartbeats of `node`.
pub(super) fn disconnects_node(command: &Command, node: &str, cluster: &Cluster) -> bool {
    let topology = cluster.topology();
    match command {
        Command::PowerOff { host } | Command::Isolate { host } => {
            cluster.hosts_named(host).into_iter().any(|host| topology.name(host) == node)
        }
        Command::Stop { component: Component::Kubelet(host) } => topology.name(*host) == node,
        Command::Cut { a, b } | Command::CutOneWay { from: a, to: b } => a == node || b == node,
        Command::Partition { groups } => groups.iter().flatten().any(|host| host == node),
        _ => false,
    }
}

/// Returns the event to show for a record; `None` for an intermediate record.
fn notable_event(record: &Entry, ctx: InspectContext<'_>) -> Option<ActivityEvent> {
    let is_role = matches!(&record.payload, Record::Etcd(_, etcd::Record::Role { .. }));
    let is_intermediate = matches!(&record.payload, Record::Kubelet(_, kubelet::Record::Pod(..)));
    if is_intermediate || !(is_role || record.payload.is_of_story()) {
        return None;
    }
    if let Record::Etcd(_, etcd::Record::Written { key, change, .. }) = &record.payload
        && id_from_store_key(key).is_none()
        && let Some(id) = custom_id(ctx.pictures.keys(), key)
    {
        return Some(events::write_event(events::writer(record, ctx.session), id, *change));
    }
    match describe_in_hindsight(record, ctx.session).event {
        // The chain already has the decision or action that this write stores.
        ActivityEvent::Updated(Actor::Scheduler, _) => None,
        ActivityEvent::Updated(Actor::Kubelet(node), _) if !node.is_empty() => None,
        ActivityEvent::Updated(actor, id) => {
            Some(updates::event(&record.payload, actor, id, ctx.session.cluster()))
        }
        // A long list of commands would fill the panel, and its last one usually matters.
        ActivityEvent::Ran(line) if line.len() > LINE_MAX => {
            let last = line.rsplit_once(" && ").map(|(_, last)| format!("… && {last}").into());
            Some(ActivityEvent::Ran(last.unwrap_or(line)))
        }
        event => Some(event),
    }
}
