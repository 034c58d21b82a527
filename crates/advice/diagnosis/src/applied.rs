//! The terminal's commands that were refused, and the documents that they did not create.

use orrery_api::{Key, Object, Resource, Str, TypedCause, Value};
use orrery_terminal::results::{Cause, Failure};
use orrery_terminal::{Run, RunStart, RunState};

use super::placeholders::Placeholders;
use super::{Context, shell, texts};

/// Number of the latest commands that are read.
const COMMANDS_MAX: usize = 50;
/// Maximum number of refused commands that are reported.
const REFUSALS_MAX: usize = 4;
/// Maximum number of a file's documents, and of a command's errors, that are read.
const DOCUMENTS_MAX: usize = 200;
/// Seconds for which a running command is expected to create more objects.
const CREATION_SECONDS: u64 = 10;

/// A command that failed to create objects.
pub(crate) struct Refusal {
    /// The line that repeats it.
    pub line: String,
    /// The file that it applied, if that is all it did.
    pub file: Option<Str>,
    pub errors: Vec<Failure>,
    /// The file's documents that the cluster does not have, each with its namespace.
    pub absent: Vec<Value>,
}

/// The documents of the last manifests read, kept because a large one takes long to parse.
#[derive(Default)]
pub struct Manifests(Vec<(Str, Vec<Value>)>);

impl Manifests {
    /// Returns the files whose last apply failed, and the last command if it failed to create.
    pub(crate) fn refusals(&mut self, ctx: Context<'_>) -> Vec<Refusal> {
        let terminal = ctx.cluster.terminal();
        let mut refusals = Vec::new();
        let mut later: Vec<&Run> = Vec::new();
        for run in started_runs(ctx) {
            let typed = run.line.as_str();
            let file = applied_file(run);
            let is_current = match file {
                Some(file) => !later.iter().any(|it| supersedes(it, file)),
                // A here-document spans several lines, which a button cannot type.
                None => later.is_empty() && run.results.creates_objects() && !typed.contains('\n'),
            };
            if is_current && matches!(run.state, RunState::Exited(1..)) {
                let text = file.and_then(|file| terminal.file(file));
                let absent = text.map(|text| self.absent(ctx, text)).unwrap_or_default();
                if !absent.is_empty() || !later.iter().any(|it| it.results.creates_objects()) {
                    let errors = run.results.failures().iter().take(DOCUMENTS_MAX);
                    refusals.push(Refusal {
                        line: file.map_or_else(|| typed.to_owned(), apply_line),
                        file: text.and(file).map(Str::from),
                        errors: errors.cloned().collect(),
                        absent,
                    });
                }
            }
            if refusals.len() == REFUSALS_MAX {
                break;
            }
            later.push(run);
        }
        refusals
    }

    fn absent(&mut self, ctx: Context<'_>, text: &Str) -> Vec<Value> {
        let mut absent = Vec::new();
        for document in self.read(text).iter().filter(|it| stored(ctx, it).is_none()) {
            let mut placed = document.clone();
            if let Some(namespace) = namespace(ctx, document)
                && document.at("metadata").as_map().is_some()
            {
                *placed.entry("metadata").entry("namespace") = namespace.into();
            }
            absent.push(placed);
        }
        absent
    }

    fn read(&mut self, text: &Str) -> &[Value] {
        if let Some(at) = self.0.iter().position(|(known, _)| known == text) {
            return &self.0[at].1;
        }
        let documents = orrery_manifest::read(text).0.into_iter().filter(|it| !it.is_profile());
        let objects = documents.flat_map(|document| match document.value.at("items").items() {
            [] => vec![document.value.clone()],
            items => items.to_vec(),
        });
        self.0.truncate(REFUSALS_MAX);
        self.0.insert(0, (text.clone(), objects.take(DOCUMENTS_MAX).collect()));
        &self.0[0].1
    }
}

/// Returns whether a command that creates objects has just started, and still runs.
pub(crate) fn is_creating(ctx: Context<'_>) -> bool {
    let is_recent =
        |start: RunStart| ctx.cluster.now().since(start.time).as_secs() < CREATION_SECONDS;
    started_runs(ctx).any(|run| {
        run.state == RunState::Running
            && run.start.is_some_and(is_recent)
            && run.results.creates_objects()
    })
}

/// Returns the latest commands of all shells, newest first.
fn started_runs(ctx: Context<'_>) -> impl Iterator<Item = &Run> {
    let runs = ctx.cluster.terminal().runs().newest_first();
    runs.filter(|run| run.start.is_some()).take(COMMANDS_MAX)
}

/// Returns the file that a line applies in its only command, or in the last one of a remedy.
fn applied_file(run: &Run) -> Option<&str> {
    let file = run.results.files().last().filter(|it| it.command == "apply" && it.is_plain)?;
    // A remedy patches the objects after it has applied them.
    let last = run.line.rsplit(" && ").find(|it| !it.starts_with("kubectl patch "))?;
    (run.applied_file().is_some() || last == apply_line(&file.name)).then_some(&file.name)
}

/// Returns whether a run has used a file, or is a remedy that is about to apply it.
fn supersedes(run: &Run, file: &str) -> bool {
    run.results.files().iter().any(|it| it.name == file)
        || run.line.split(" && ").any(|it| it == apply_line(file))
}

/// Returns the object for lack of which a write was refused.
pub(crate) fn missing_object(error: &Failure) -> Option<(Resource, &Key)> {
    match error.status()?.cause()? {
        TypedCause::Missing(resource, key) => Some((*resource, key)),
        _ => None,
    }
}

impl Refusal {
    /// Adds the Namespaces and ServiceAccounts that the errors name.
    pub(crate) fn add_missing(&self, missing: &mut Placeholders<'_>) {
        for (resource, key) in self.errors.iter().filter_map(missing_object) {
            if matches!(resource, Resource::NAMESPACES | Resource::SERVICEACCOUNTS) {
                missing.add_empty(resource, key.namespace(), key.name());
            }
        }
    }

    /// Returns the errors, one on each line.
    pub(crate) fn evidence(&self) -> String {
        self.errors.iter().map(|it| it.text.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// Returns whether every error is about a Namespace that exists by now.
    pub(crate) fn was_too_early(&self, ctx: Context<'_>) -> bool {
        let exists = |error: &Failure| {
            missing_object(error).is_some_and(|(resource, key)| {
                resource == Resource::NAMESPACES && ctx.get(resource, "", key.name()).is_some()
            })
        };
        !self.absent.is_empty() && !self.errors.is_empty() && self.errors.iter().all(exists)
    }

    /// Replaces the errors about kinds of other projects by notes, which it returns.
    pub(crate) fn take_undefined_kinds(&mut self, ctx: Context<'_>) -> Vec<String> {
        let mut notes = Vec::new();
        for document in self.absent.iter().filter(|it| is_third_party(it)) {
            let kind = document.at("kind").text();
            let is_about = |error: &Failure| match &error.cause {
                Cause::UnknownKind { kind: unknown, .. } => unknown == kind,
                _ => false,
            };
            if !has_definition(ctx, document) && self.errors.iter().any(is_about) {
                self.errors.retain(|it| !is_about(it));
                notes.push(ctx.format(texts::no_definition(kind)));
            }
        }
        notes
    }
}

/// Returns the command that applies one of the editor's files.
pub fn apply_line(file: &str) -> String {
    format!("kubectl apply -f {}", shell::word(file))
}

/// Returns a placeholder for each object that the documents need and lack: its kind and name, and
/// the command that creates it.
pub fn placeholders(ctx: Context<'_>, documents: &[Value]) -> Vec<(String, String)> {
    let mut missing = Placeholders::new(ctx, documents);
    add_needs(ctx, documents, &mut missing);
    missing.commands().collect()
}

/// Adds what the documents need and lack, their Namespaces first.
pub(crate) fn add_needs(ctx: Context<'_>, documents: &[Value], missing: &mut Placeholders<'_>) {
    let namespaced = || documents.iter().filter_map(|it| Some((it, namespace(ctx, it)?)));
    namespaced().for_each(|(_, name)| missing.add_empty(Resource::NAMESPACES, "", name));
    namespaced().for_each(|(document, name)| missing.add_needs_of(document, name));
}

/// Returns whether a document's API group belongs to a project other than Kubernetes.
fn is_third_party(document: &Value) -> bool {
    let group = document.at("apiVersion").text().split_once('/');
    group.is_some_and(|(group, _)| group.contains('.') && !group.ends_with(".k8s.io"))
}

/// Returns whether any CRD belongs to a document's group, so that only its kind can be wrong.
fn has_definition(ctx: Context<'_>, document: &Value) -> bool {
    let group = document.at("apiVersion").text().split('/').next();
    let mut definitions = ctx.list(Resource::CUSTOMRESOURCEDEFINITIONS, "");
    definitions.any(|it| it.part("spec").at("group").as_str() == group)
}

fn resource(ctx: Context<'_>, document: &Value) -> Option<Resource> {
    ctx.resource(document.at("apiVersion").text(), document.at("kind").text())
}

/// Returns the namespace that a document goes into; `None` for a cluster-scoped kind.
pub(crate) fn namespace<'a>(ctx: Context<'a>, document: &'a Value) -> Option<&'a str> {
    let named = document.at("metadata").at("namespace").as_str().filter(|it| !it.is_empty());
    let config = ctx.cluster.terminal().kubeconfig();
    let context = config.and_then(|it| it.context(&it.current_context));
    let current = context.map(|it| it.text("namespace")).filter(|it| !it.is_empty());
    resource(ctx, document)?.info().namespaced.then(|| named.or(current).unwrap_or("default"))
}

fn stored<'a>(ctx: Context<'a>, document: &Value) -> Option<&'a Object> {
    let name = document.at("metadata").at("name").text();
    ctx.get(resource(ctx, document)?, namespace(ctx, document).unwrap_or_default(), name)
}
