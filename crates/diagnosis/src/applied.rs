//! The outcome of what the user applied: the first fault among its objects, or why it was refused.

use orrery_api::{Object, Resource, Str, Value};
use orrery_terminal::Screen;

use super::placeholders::Placeholders;
use super::{
    Context, Diagnosis, ObjectRef, creation, is_drill_unsolved, shell, texts, unsimulated,
};

/// Maximum number of a manifest's objects that are diagnosed.
const OBJECTS_MAX: usize = 40;

/// What the user should know about what was applied.
pub enum Outcome {
    /// The fault of one of the manifest's objects.
    Fault(ObjectRef, Diagnosis),
    /// Objects that the manifest needs and that do not exist.
    Missing(Diagnosis),
    /// A note on an option that is not simulated.
    NotSimulated(String),
}

/// The documents of the last manifest read, kept because a large one takes long to parse.
#[derive(Default)]
pub struct Manifests {
    text: Str,
    documents: Vec<Value>,
}

impl Manifests {
    /// Returns the outcome of applying the editor's file; nothing if all is well.
    pub fn outcome(&mut self, ctx: Context<'_>, file: &str) -> Option<Outcome> {
        let (terminal, apply) = (ctx.cluster.terminal(), apply_line(file));
        let screen = terminal.screen();
        let mut commands = (0..screen.commands_end()).rev().map_while(|at| screen.command(at));
        let ended = commands.find(|it| it.typed.contains(&apply)).and_then(|it| it.ended);
        let ((_, code), text) = (ended?, terminal.file(file)?);
        if is_drill_unsolved(ctx.cluster) {
            return None;
        }
        let documents = self.read(text);
        let live: Vec<&Object> = documents.iter().filter_map(|it| stored(ctx, it)).collect();
        let known = documents.iter().filter_map(|it| resource(ctx, it)).count();
        let missing = needs(ctx, documents);
        let mut then: Vec<String> =
            live.iter().filter_map(|it| creation::retry_command(ctx, it)).collect();
        if let Some(found) = missing.refusal().filter(|_| code != 0 && live.len() < known) {
            then.insert(0, apply);
            return Some(Outcome::Missing(missing.offer(found, &then)));
        }
        if let Some(found) =
            documents.iter().find_map(|it| super::needs::gateway_api(ctx, it, &apply))
        {
            return Some(Outcome::Missing(found));
        }
        // A Service usually only repeats the fault of its workload, so Services come last.
        let of_kind = |is_service: bool| {
            live.iter().filter(move |it| {
                is_diagnosed(it) && (it.resource() == Resource::SERVICES) == is_service
            })
        };
        let faults = of_kind(false).chain(of_kind(true)).take(OBJECTS_MAX).filter_map(|it| {
            Some((ObjectRef::of(it), super::diagnose(ctx, it).filter(Diagnosis::is_fault)?))
        });
        // A fault that stops pods comes before a missing add-on, wherever it is in the file.
        let fault = faults.min_by_key(|(object, _)| !has_pods(object.resource));
        if let Some((object, found)) = fault {
            return Some(Outcome::Fault(object, missing.offer(found, &then)));
        }
        if let Some(found) = missing.warning().filter(|_| !live.is_empty()) {
            return Some(Outcome::Missing(missing.offer(found, &then)));
        }
        let mut notes = live.iter().take(OBJECTS_MAX).flat_map(|it| unsimulated::notes(ctx, it));
        let undefined = || {
            let document =
                documents.iter().find(|it| is_third_party(it) && !has_definition(ctx, it))?;
            Some(ctx.format(texts::no_definition(document.at("kind").text())))
        };
        notes.next().or_else(|| undefined().filter(|_| !live.is_empty())).map(Outcome::NotSimulated)
    }

    fn read(&mut self, text: &Str) -> &[Value] {
        if self.text != *text {
            let documents = orrery_manifest::read(text).0.into_iter();
            let objects = documents.flat_map(|document| match document.value.at("items").items() {
                [] => vec![document.value.clone()],
                items => items.to_vec(),
            });
            self.documents = objects.collect();
            self.text = text.clone();
        }
        &self.documents
    }
}

/// Returns the offer to create the Namespace or ServiceAccount for lack of which the terminal's
/// last command failed, and to run that command again. The apply of `except` is left out.
pub fn refusal(ctx: Context<'_>, except: Option<&str>) -> Option<Outcome> {
    let is_left_out = |line: &str| except.is_some_and(|file| line.contains(&apply_line(file)));
    let failed = failed_creation(ctx.cluster.terminal().screen());
    let (line, output) = failed.filter(|(line, _)| !is_left_out(line))?;
    let mut missing = Placeholders::new(ctx, &[]);
    for error in output.lines().filter(|line| line.ends_with("\" not found")) {
        let after = |part: &str, end: char| error.rsplit_once(part)?.1.split(end).next();
        if let Some(name) = after(" namespaces \"", '"') {
            missing.add_empty(Resource::NAMESPACES, "", name);
        }
        if let Some((namespace, name)) =
            after(" service account ", ':').and_then(|it| it.split_once('/'))
        {
            missing.add_empty(Resource::SERVICEACCOUNTS, namespace, name);
        }
    }
    Some(Outcome::Missing(missing.offer(missing.refusal()?, &[line.to_owned()])))
}

/// Returns the command that applies one of the editor's files.
pub fn apply_line(file: &str) -> String {
    format!("kubectl apply -f {}", shell::word(file))
}

/// Returns the line and output of the last command, if it failed to create objects.
fn failed_creation(screen: &Screen) -> Option<(&str, String)> {
    let number = screen.commands_end().checked_sub(1)?;
    let command = screen.command(number).filter(|it| it.ended.is_some_and(|end| end.1 != 0))?;
    let creates = |word: &str| matches!(word, "apply" | "create" | "run");
    // A here-document spans several lines, which a button cannot type.
    let is_repeatable = !command.typed.contains('\n') && command.typed.split(' ').any(creates);
    is_repeatable.then(|| (command.typed.as_str(), screen.output(number)))
}

/// Returns a placeholder for each object that the documents need and lack: its kind and name, and
/// the command that creates it.
pub fn placeholders(ctx: Context<'_>, documents: &[Value]) -> Vec<(String, String)> {
    needs(ctx, documents).commands().collect()
}

/// Returns what the documents need and lack, their Namespaces first.
fn needs<'a>(ctx: Context<'a>, documents: &'a [Value]) -> Placeholders<'a> {
    let mut missing = Placeholders::new(ctx, documents);
    let namespaced = || documents.iter().filter_map(|it| Some((it, namespace(ctx, it)?)));
    namespaced().for_each(|(_, name)| missing.add_empty(Resource::NAMESPACES, "", name));
    namespaced().for_each(|(document, name)| missing.add_needs_of(document, name));
    missing
}

fn has_pods(resource: Resource) -> bool {
    super::workload::KINDS.contains(&resource)
        || [Resource::PODS, Resource::CRONJOBS].contains(&resource)
}

fn is_diagnosed(object: &Object) -> bool {
    let others = [
        "Service",
        "PersistentVolumeClaim",
        "Ingress",
        "HorizontalPodAutoscaler",
        "Gateway",
        "HTTPRoute",
    ];
    has_pods(object.resource()) || others.contains(&object.resource().info().kind)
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
fn namespace<'a>(ctx: Context<'_>, document: &'a Value) -> Option<&'a str> {
    let named = document.at("metadata").at("namespace").as_str().filter(|it| !it.is_empty());
    resource(ctx, document)?.info().namespaced.then(|| named.unwrap_or("default"))
}

fn stored<'a>(ctx: Context<'a>, document: &Value) -> Option<&'a Object> {
    let name = document.at("metadata").at("name").text();
    ctx.get(resource(ctx, document)?, namespace(ctx, document).unwrap_or_default(), name)
}
