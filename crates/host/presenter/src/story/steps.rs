//! Builds the steps of a story: each one's sentence, components, message and line of the manifest.

use smol_str::{SmolStr, format_smolstr};

use orrery_api::{self as api, Object, Resource};
use orrery_cluster::{Cluster, Session};
use orrery_diagnosis::{Context, Diagnosis, Severity};
use orrery_i18n::{Lang, Message, Texts, caption as texts, in_each, story};
use orrery_view::flight::FlightKind;
use orrery_view::geometry::label;
use orrery_view::source_line::SourceLine;
use orrery_view::story::{Actor, StoryStep};
use orrery_view::subject::{Location, MessageId, ObjectId, Part};
use orrery_view::walkthrough::{Step, StepContent, StepMessage};

use super::lookahead::stored;
use crate::inspector::trace::TracedWrite;
use crate::map::pods::has_generated_name;
use crate::names::{id_of, instant};
use crate::source_line;

/// The most characters of a name in a message's label.
const NAME_MAX: usize = 8;

pub(super) fn content(
    label: Texts,
    object: &ObjectId,
    text: impl Fn(Lang) -> Message,
) -> StoryStep {
    StoryStep {
        label: label.map(SmolStr::new_static),
        text: in_each(|lang| text(lang).brief(lang).into()),
        object: object.clone(),
        is_failure: false,
        chosen_node: None,
        line: None,
    }
}

/// Returns a step at the session's position.
pub(super) fn now(session: &Session, content: StoryStep) -> Step {
    let cluster = session.cluster();
    let content = StepContent::Story(Box::new(content));
    Step::new(instant(cluster, cluster.now()), cluster.moment().position, content)
}

/// Returns a step just after a write was stored or refused.
fn after(session: &Session, write: &TracedWrite, content: StoryStep) -> Option<Step> {
    let record = session.timeline().get(write.outcome)?;
    let content = StepContent::Story(Box::new(content));
    Some(Step::new(instant(session.cluster(), record.time), record.position + 1, content))
}

/// Gives a step its one message, whose sender acts in it.
fn with_message(step: Step, message: StepMessage) -> Step {
    let locations = vec![message.from.clone()];
    Step { locations, messages: vec![message], messages_total: 1, ..step }
}

/// Gives a step the sender of `request`, and the apiserver's write to its etcd member.
pub(super) fn with_write(step: Step, request: Option<StepMessage>, label: &str) -> Step {
    let Some(request) = request else { return step };
    let Location::Part(master, _) = &request.to else { return step };
    let etcd = Location::part(master, Part::Etcd);
    let locations = match &request.from {
        Location::Terminal => vec![request.to.clone(), etcd.clone()],
        writer => vec![writer.clone()],
    };
    let write = StepMessage { from: request.to.clone(), to: etcd, label: label.into(), ..request };
    Step { locations, ..with_message(step, write) }
}

/// Returns the step in which the command's request is on its way.
pub(super) fn sent(write: &TracedWrite, program: &str) -> Step {
    let TracedWrite { object, request, .. } = write;
    let text = if write.is_creation { texts::sends } else { texts::sends_change };
    let content = content(texts::SEND, object, |lang| {
        text(program, story::kind_name(&object.kind, lang), &object.name)
    });
    let step = Step::new(request.at, request.position, StepContent::Story(Box::new(content)));
    with_message(step, StepMessage { label: object.kind.clone(), ..request.clone() })
}

pub(super) fn refused(session: &Session, write: &TracedWrite, reason: &str) -> Option<Step> {
    let TracedWrite { object, request, .. } = write;
    let text =
        |lang: Lang| texts::refused(story::kind_name(&object.kind, lang), &object.name, reason);
    let content = StoryStep { is_failure: true, ..content(texts::REFUSED, object, text) };
    let response = StepMessage {
        id: MessageId::Arrived(write.outcome.0),
        from: request.to.clone(),
        to: request.from.clone(),
        label: format_smolstr!("✕ {}", object.kind),
        kind: FlightKind::Response,
        ..request.clone()
    };
    Some(with_message(after(session, write, content)?, response))
}

/// Returns the step in which `workload`, or an object that it owns, has just been stored.
pub(super) fn written(session: &Session, write: &TracedWrite, workload: &Object) -> Option<Step> {
    let TracedWrite { object, writer, .. } = write;
    let ObjectId { kind, name, .. } = object;
    let (content, path) = if matches!(writer, Actor::Client(_)) {
        let text = |lang: Lang| texts::stored(story::kind_name(kind, lang), name);
        (content(texts::STORE, object, text), &["metadata"][..])
    } else if kind == "Pod" {
        let text = |lang: Lang| texts::created_pod(&story::actor(writer, lang), name);
        (content(texts::PODS, object, text), &["spec", "template"][..])
    } else {
        let text = if write.is_creation { texts::created } else { texts::updated };
        let text =
            |lang: Lang| text(&story::actor(writer, lang), story::kind_name(kind, lang), name);
        let label = in_each(|lang| story::kind_name(kind, lang).into());
        (StoryStep { label, ..content(texts::STORE, object, text) }, &["spec", "replicas"][..])
    };
    let line = source_line::find(session, workload, &keys(path));
    let step = after(session, write, StoryStep { line, ..content })?;
    let pod = stored(session.cluster(), object).filter(|_| kind == "Pod");
    let label = pod.map_or(kind.to_string(), |pod| format!("Pod {}", short_name(&pod)));
    Some(with_write(step, Some(write.request.clone()), &label))
}

fn diagnose(session: &Session, object: &Object, lang: Lang) -> Option<Diagnosis> {
    let ctx = Context { cluster: session.cluster(), session: Some(session), lang, is_brief: true };
    orrery_diagnosis::diagnose(ctx, object)
}

/// Returns how bad an object's present fault is; `None` if it has none.
pub(super) fn severity(session: &Session, object: &Object) -> Option<Severity> {
    diagnose(session, object, Lang::En).filter(Diagnosis::is_fault).map(|it| it.state)
}

/// Returns the step that says what holds a pod or a workload up, as *Why* does.
pub(super) fn fault(session: &Session, object: &Object, location: Option<Location>) -> Step {
    let id = id_of(object);
    let mut content = content(texts::PROBLEM, &id, |lang| match object.resource() {
        Resource::PODS => texts::not_ready(&id.name),
        _ => texts::is_stuck(story::kind_name(&id.kind, lang), &id.name),
    });
    content.is_failure = true;
    for (text, lang) in content.text.iter_mut().zip([Lang::En, Lang::Ko]) {
        if let Some(Diagnosis { cause, .. }) = diagnose(session, object, lang) {
            *text = format_smolstr!("{text} {}.", cause.trim_end_matches('.'));
        }
    }
    Step { locations: Vec::from_iter(location), ..now(session, content) }
}

/// Returns the scheduler or the controller manager that holds the lease.
pub(super) fn leader(cluster: &Cluster, part: Part) -> Option<Location> {
    let topology = cluster.topology();
    let master = (0..topology.masters()).find(|at| match part {
        Part::Scheduler => cluster.scheduler(*at).is_some_and(|it| it.is_leading()),
        _ => cluster.controller_manager(*at).is_some_and(|it| it.is_leading()),
    })?;
    Some(Location::part(topology.name(topology.master(master)), part))
}

/// Returns the line that sets a field of the container at `index` of a list.
pub(super) fn container_line(
    session: &Session,
    workload: &Object,
    (list, index): (&str, usize),
    field: &str,
) -> Option<SourceLine> {
    let mut path = match workload.resource() {
        Resource::PODS => keys(&["spec", list]),
        _ => keys(&["spec", "template", "spec", list]),
    };
    path.extend([api::Step::Index(index), api::Step::Key(field.into())]);
    source_line::find(session, workload, &path)
}

fn keys(path: &[&str]) -> Vec<api::Step> {
    path.iter().map(|key| api::Step::Key((*key).into())).collect()
}

/// Returns the part of a pod's name that sets it apart.
pub(super) fn short_name(pod: &Object) -> String {
    let name = pod.name();
    match has_generated_name(pod) {
        true => name[name.len() - 5..].to_owned(),
        false => label::short_name(name, NAME_MAX),
    }
}
