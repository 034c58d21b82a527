//! Diagnosis of an object's present fault: its cause, the evidence, and what would fix it.
//!
//! There is one module per kind of object. `placeholders` creates the objects that a manifest
//! lacks, `applied` reports on what the user applied, and `texts` holds every sentence.
//!
//! Invariant: a diagnosis is derived from the state at the moment shown, and changes nothing.

pub mod applied;
mod blocks;
mod claim;
mod container;
mod context;
pub mod creation;
mod node;
mod placeholders;
mod pod;
mod probe;
mod references;
mod scheduling;
pub mod service;
pub mod shell;
#[cfg(test)]
mod tests;
pub mod texts;
mod unsimulated;
mod workload;

use orrery_api::{Object, Resource};
use orrery_cluster::Cluster;
use orrery_machines::diagnosis::ProblemKind;
use orrery_view::pod::PodDisplayState;
use orrery_view::subject::{ObjectId, Subject};
use orrery_widgets::panel::{Block, ButtonAction, Headline};

use crate::names::{object_id, resource_of};
pub use context::Context;
use placeholders::Placeholders;

/// An object's present fault, in the language of its [`Context`].
#[derive(Clone, Debug)]
pub struct Diagnosis {
    /// The icon. `Waiting` and `Terminating` mark a state that ends without the user's help.
    state: PodDisplayState,
    /// The headline. Names and commands are between backticks.
    cause: String,
    /// The effect on the selected object, if the fault is another object's.
    effect: String,
    /// The verbatim message or log line that shows the fault.
    evidence: String,
    tables: Vec<Block>,
    fix: String,
    buttons: Vec<(String, ButtonAction)>,
    /// The kinds and names of the placeholders that the first button creates.
    placeholders: Vec<String>,
    /// The object that has the fault.
    origin: Option<ObjectId>,
}

impl Diagnosis {
    /// Returns whether the state lasts until the user acts.
    fn is_fault(&self) -> bool {
        !matches!(self.state, PodDisplayState::Waiting | PodDisplayState::Terminating)
    }

    fn evidence(self, evidence: &str) -> Self {
        Self { evidence: format!("{:.400}", evidence.trim()), ..self }
    }

    fn effect(self, effect: String) -> Self {
        Self { effect, ..self }
    }

    fn fix(self, fix: &str) -> Self {
        Self { fix: fix.to_owned(), ..self }
    }

    fn button(mut self, button: Option<(String, ButtonAction)>) -> Self {
        self.buttons.extend(button);
        self
    }
}

/// Returns the blocks that lead the Why tab: the subject's fault, and notes on its options that are
/// not simulated.
pub fn blocks(ctx: Context<'_>, subject: &Subject) -> Vec<Block> {
    let object = match subject {
        Subject::Object(id) => {
            resource_of(&id.kind).and_then(|kind| ctx.get(kind, &id.namespace, &id.name))
        }
        _ => None,
    };
    let found = object.and_then(|object| Some((object, diagnose(ctx, object)?)));
    if is_drill_unsolved(ctx.cluster) {
        let headline = found.and_then(|(object, _)| symptom(ctx, object));
        return headline.into_iter().chain([Block::Note(ctx.format(texts::DRILL, &[]))]).collect();
    }
    let fault = found
        .map(|(object, found)| blocks::full(ctx, object, with_placeholders(ctx, object, found)));
    let notes = object.map(|object| unsimulated::notes(ctx, object));
    fault.into_iter().chain(notes).flatten().collect()
}

/// Returns whether a drill's fault is neither fixed nor revealed, so that causes must stay hidden.
pub fn is_drill_unsolved(cluster: &Cluster) -> bool {
    cluster.exercise().is_some_and(|drill| {
        !drill.is_revealed
            && cluster.findings(drill.host).iter().any(|it| it.kind != ProblemKind::IgnoredFlag)
    })
}

/// Returns the present fault of an object; `None` if it is healthy or making normal progress.
fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let mut found = match object.resource() {
        Resource::PODS => pod::diagnose(ctx, object),
        _ if object.meta().deletion_timestamp.is_some() => finalizers(ctx, object),
        Resource::NODES => node::diagnose(ctx, object),
        Resource::SERVICES => service::diagnose(ctx, object),
        Resource::PERSISTENTVOLUMECLAIMS => claim::diagnose(ctx, object),
        _ => workload::diagnose(ctx, object),
    }?;
    found.origin.get_or_insert_with(|| id_of(object));
    Some(found)
}

/// Returns the diagnosis of a deleted object that finalizers keep.
fn finalizers(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let finalizer = object.meta().finalizers.first()?;
    if let Some(user) = claim::user(ctx, object) {
        return Some(ctx.diagnosis(&texts::CLAIM_IN_USE, &[object.name(), user.name()]));
    }
    if matches!(finalizer.as_str(), "foregroundDeletion" | "orphan") {
        return Some(ctx.diagnosis(&texts::DELETING_DEPENDENTS, &[]));
    }
    let patch = r#"--type=merge -p '{"metadata":{"finalizers":null}}'"#;
    let remove = ctx.run(texts::REMOVE_FINALIZERS, shell::kubectl("patch", object, patch));
    Some(ctx.diagnosis(&texts::FINALIZER, &[finalizer]).button(remove))
}

/// Returns what `kubectl get` shows of a faulty object; `None` while that still looks healthy.
fn symptom(ctx: Context<'_>, object: &Object) -> Option<Block> {
    let row = orrery_apiserver::printers::row(object, ctx.cluster.now());
    let status = match object.resource() {
        Resource::PODS => row.cells.get(2),
        Resource::NODES | Resource::PERSISTENTVOLUMECLAIMS => row.cells.get(1),
        _ => None,
    };
    let name = object.name();
    let title = match status.map(|status| status.as_str()) {
        Some("Ready") => return None,
        Some("Running") if pod::is_ready(object) => return None,
        Some("Running") | None => ctx.format(texts::SYMPTOM_NOT_READY, &[name]),
        Some(status) => ctx.format(texts::SYMPTOM, &[name, status]),
    };
    let state = Some(PodDisplayState::Unknown);
    Some(Block::Headline(Headline { state, title, ..Headline::default() }))
}

/// Adds the offer to create the objects that `object` refers to and that do not exist.
fn with_placeholders(ctx: Context<'_>, object: &Object, found: Diagnosis) -> Diagnosis {
    let origin = found.origin.as_ref();
    let origin = origin.and_then(|id| ctx.get(resource_of(&id.kind)?, &id.namespace, &id.name));
    let mut missing = Placeholders::new(ctx, &[]);
    for object in origin.into_iter().chain([object]) {
        missing.add_needs_of(&object.to_value(), object.namespace());
    }
    let top = ctx.top_owner(origin.unwrap_or(object));
    missing.offer(found, creation::retry_command(ctx, top).as_slice())
}

fn id_of(object: &Object) -> ObjectId {
    object_id(object.resource(), &object.key())
}
