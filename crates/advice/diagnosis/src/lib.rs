//! Diagnosis of an object's present fault: its cause, the evidence, and what would fix it.
//!
//! There is one module per kind of object. `application` gathers all problems, and `applied` finds
//! refused commands. `lacks` lists what the cluster lacks: objects (`placeholders`), add-ons
//! (`needs`), images (`missing_images`), Services (`callees`) and labels (`node_labels`, `zones`).
//! `upstream` follows a probe through proxies, and `trial` tries a remedy. `outlook` counts down
//! for a silent node. `orrery_finding_texts` holds every sentence.
//!
//! - `container`, `exit` and `probe` match on the causes that the kubelet and the programs state.
//! - `spread` measures topology spread constraints.
//! - `lacks` reads specs, so its list is whole before anything fails.
//! - `trial` runs on a copy of the cluster, in slices, before the remedy's button is shown.
//! - `request` explains a failed request by replaying the moments around it on a copy of the
//!   session, and edits the manifest. `advice` has the fixes that it shares with the stress test.
//! - `fields` finds the fields that are not simulated. A test compares its support tables with the
//!   API's field table.
//! - `hints` explains a command's slips, the assumptions behind its result, and what its lab
//!   expects of a cluster.
//!
//! Invariant: a diagnosis is data, derived from the state at one moment. It changes nothing, and
//! names no panel, button or other part of the page.

pub mod advice;
pub mod application;
pub mod applied;
#[doc(hidden)]
pub mod assumed_probes;
mod callees;
mod calls;
mod claim;
mod container;
mod context;
mod crash;
pub mod creation;
mod entry;
mod exit;
mod fields;
mod file_edit;
pub mod hints;
mod lacks;
pub mod local_image;
pub mod machine;
mod missing_images;
mod needs;
mod node;
mod node_labels;
pub mod outlook;
mod placeholders;
mod pod;
mod probe;
mod probe_remedies;
mod references;
pub mod request;
mod rules;
mod scheduling;
mod service;
pub mod shell;
pub mod spread;
mod stand_ins;
pub mod trial;
mod unsimulated;
mod upstream;
mod workload;
mod zones;

use orrery_api::{Object, Resource, Str};
use orrery_app::Breakage;
use orrery_cluster::Cluster;
use orrery_finding_texts::diagnosis as texts;
use orrery_lang::shorten;
use orrery_machines::diagnosis::ProblemKind;
use placeholders::Placeholders;

pub use calls::{CallNote, call_notes};
pub use context::Context;
pub use file_edit::{FieldEdit, FileEdit};
pub use missing_images::{is_assumed_image, meant_image};
pub use node::is_cut_off;
pub use orrery_app::ObjectRef;
pub use orrery_finding_texts::diagnosis::State;
pub use orrery_kubelet::failure;
pub use orrery_rules::pairs;
pub use placeholders::is_placeholder_secret;
pub use scheduling::{Shortage, taint};
pub use service::{LabelComparison, LabelRow, near_matches};
pub use unsimulated::notes;
pub use upstream::failing_upstream;
pub use zones::ZONE;

/// The most characters shown of a program's message or log line.
const EVIDENCE_MAX: usize = 400;

/// Something that the user can do about a fault.
#[derive(Clone, Debug)]
pub enum Remedy {
    /// Runs a command line in the terminal.
    Run(String),
    /// Runs a command line that applies these manifests of the example library, or that makes
    /// the changes that the user's files then get.
    Install { examples: Vec<&'static str>, line: String, edits: Vec<FileEdit> },
    /// Turns to the object that the diagnosed one waits for.
    Examine(ObjectRef),
    /// Turns to one of the user's files.
    EditFile(Str),
    /// Powers a machine on.
    StartHost(Str),
    /// Starts the kubelet of a machine.
    StartKubelet(Str),
    /// Restores every link.
    HealAll,
    /// Opens a machine's file, `MACHINE:PATH`, at the offending line.
    OpenFile { name: String, text: String, line: usize },
}

/// What a pod's fault turns on, for the faults that several fields can cause.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, serde::Serialize, serde::Deserialize)]
pub enum Topic {
    #[default]
    Other,
    /// No node, or no quota, has room for its requests.
    Room,
    OutOfMemory,
    /// No node has the name or the labels that it asks for, or a taint that it tolerates.
    NodeChoice,
    PodAntiAffinity,
    /// Pod Security or the kubelet refuses its user or its privileges.
    Security,
    /// Another node has its volume attached.
    AttachedElsewhere,
    /// What it lacked is there, and the kubelet has yet to try again.
    Retry,
}

/// An object's present fault, in the language of its [`Context`].
#[derive(Clone, Debug, Default)]
pub struct Diagnosis {
    pub state: State,
    /// The headline. Names and commands are between backticks.
    pub cause: String,
    /// The objects, keys, images and programs that the headline is about.
    pub names: Vec<String>,
    /// The effect on the diagnosed object, if the fault is another object's.
    pub effect: String,
    /// The verbatim message or log line that shows the fault.
    pub evidence: String,
    /// For a Service: the pods that its selector nearly matches.
    pub near_matches: Vec<LabelComparison>,
    pub fix: String,
    /// The remedies, each with its label.
    pub remedies: Vec<(String, Remedy)>,
    /// What *Provide what is missing* adds to the cluster.
    pub placeholders: Vec<String>,
    /// The object that has the fault.
    pub origin: Option<ObjectRef>,
    /// Whether the cause is something that Orrery does not simulate.
    pub is_limit: bool,
    /// Whether the evidence is from a log, to which the fix refers.
    pub quotes_log: bool,
    /// The object or the key that is missing, by which a rule's finding is known to be the same.
    pub lack: Option<Breakage>,
    pub topic: Topic,
}

impl Diagnosis {
    /// Returns whether the state lasts until the user acts.
    pub fn is_fault(&self) -> bool {
        !matches!(self.state, State::Waiting | State::Terminating)
    }

    fn evidence(self, evidence: impl std::fmt::Display) -> Self {
        Self { evidence: shorten(evidence.to_string().trim(), EVIDENCE_MAX), ..self }
    }

    fn lacking(self, lack: Breakage) -> Self {
        Self { lack: Some(lack), ..self }
    }

    fn about(self, topic: Topic) -> Self {
        Self { topic, ..self }
    }

    fn limit(self) -> Self {
        Self { is_limit: true, ..self }
    }

    fn effect(self, effect: String) -> Self {
        Self { effect, ..self }
    }

    fn fix(self, fix: &str) -> Self {
        Self { fix: fix.to_owned(), ..self }
    }

    fn remedy(mut self, remedy: Option<(String, Remedy)>) -> Self {
        self.remedies.extend(remedy);
        self
    }
}

/// Returns whether a drill's fault is neither fixed nor revealed, so that causes must stay hidden.
pub fn is_drill_unsolved(cluster: &Cluster) -> bool {
    cluster.exercise().is_some_and(|drill| {
        !drill.is_revealed
            && cluster.findings(drill.host).iter().any(|it| it.kind != ProblemKind::IgnoredFlag)
    })
}

/// Returns the present fault of an object; `None` if it is healthy or making normal progress.
pub fn diagnose(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let mut found = match object.resource() {
        Resource::PODS => pod::diagnose(ctx, object),
        _ if object.meta().deletion_timestamp.is_some() => finalizers(ctx, object),
        Resource::NODES => node::diagnose(ctx, object),
        Resource::SERVICES => service::diagnose(ctx, object),
        Resource::PERSISTENTVOLUMECLAIMS => claim::diagnose(ctx, object),
        Resource::HORIZONTALPODAUTOSCALERS => {
            needs::diagnose(ctx, object).or_else(|| rules::autoscaler(ctx, object))
        }
        _ => workload::diagnose(ctx, object)
            .or_else(|| needs::diagnose(ctx, object))
            .or_else(|| entry::diagnose(ctx, object)),
    }?;
    found.origin.get_or_insert_with(|| ObjectRef::of(object));
    Some(found)
}

/// Returns the present fault of an object, or else a spread constraint of it that no longer holds.
pub fn diagnose_with_spread(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    diagnose(ctx, object).or_else(|| spread::diagnose(ctx, object))
}

/// Returns the diagnosis of a deleted object that finalizers keep.
fn finalizers(ctx: Context<'_>, object: &Object) -> Option<Diagnosis> {
    let finalizer = object.meta().finalizers.first()?;
    if let Some(user) = claim::user(ctx, object) {
        return Some(ctx.diagnosis(texts::claim_in_use(object.name(), user.name())));
    }
    if matches!(finalizer.as_str(), "foregroundDeletion" | "orphan") {
        return Some(ctx.diagnosis(texts::deleting_dependents()));
    }
    let patch = r#"--type=merge -p '{"metadata":{"finalizers":null}}'"#;
    let remove = ctx.run(texts::REMOVE_FINALIZERS, shell::kubectl("patch", object, patch));
    Some(ctx.diagnosis(texts::finalizer(finalizer)).remedy(remove))
}

/// Returns what `kubectl get` shows of a faulty object; `None` while that still looks healthy.
pub fn symptom(ctx: Context<'_>, object: &Object) -> Option<String> {
    let row = orrery_apiserver::printers::row(object, ctx.cluster.now());
    let status = match object.resource() {
        Resource::PODS => row.cells.get(2),
        Resource::NODES | Resource::PERSISTENTVOLUMECLAIMS => row.cells.get(1),
        _ => None,
    };
    let name = object.name();
    Some(match status.map(|status| status.as_str()) {
        Some("Ready") => return None,
        Some("Running") if pod::is_ready(object) => return None,
        Some("Running") | None => ctx.format(texts::symptom_not_ready(name)),
        Some(status) => ctx.format(texts::symptom(name, status)),
    })
}

/// Adds the offer to create the objects that `object` refers to and that do not exist.
pub fn with_placeholders(ctx: Context<'_>, object: &Object, found: Diagnosis) -> Diagnosis {
    let origin = found.origin.as_ref().and_then(|id| ctx.stored(id));
    let mut missing = Placeholders::new(ctx, &[]);
    for object in origin.into_iter().chain([object]) {
        missing.add_needs_of(&object.to_value(), object.namespace());
    }
    let top = ctx.top_owner(origin.unwrap_or(object));
    missing.offer(found, creation::retry_command(ctx, top).as_slice())
}

/// Returns the resource for a kind name.
pub fn resource_of(kind: &str) -> Option<Resource> {
    Resource::all().find(|resource| resource.info().kind == kind)
}

/// Adds an item to a list that does not have it yet.
pub fn push_new<T: PartialEq>(list: &mut Vec<T>, item: T) {
    if !list.contains(&item) {
        list.push(item);
    }
}
