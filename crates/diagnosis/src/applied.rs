//! The outcome of what the user applied: the first fault among its objects, or why it was refused.

use orrery_api::{Object, Resource, Str, Value};
use orrery_terminal::Screen;

use super::placeholders::Placeholders;
use super::{Context, Diagnosis, ObjectRef, creation, is_drill_unsolved, shell, unsimulated};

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
        let missing = needs(ctx, documents);
        let mut then: Vec<String> =
            live.iter().filter_map(|it| creation::retry_command(ctx, it)).collect();
        if let Some(found) = missing.refusal().filter(|_| code != 0 && live.len() < documents.len())
        {
            then.insert(0, apply);
            return Some(Outcome::Missing(missing.offer(found, &then)));
        }
        // A Service usually only repeats the fault of its workload, so Services come last.
        let of_kind = |is_service: bool| {
            live.iter().filter(move |it| {
                is_diagnosed(it) && (it.resource() == Resource::SERVICES) == is_service
            })
        };
        let fault = of_kind(false).chain(of_kind(true)).take(OBJECTS_MAX).find_map(|it| {
            Some((ObjectRef::of(it), super::diagnose(ctx, it).filter(Diagnosis::is_fault)?))
        });
        if let Some((object, found)) = fault {
            return Some(Outcome::Fault(object, missing.offer(found, &then)));
        }
        if let Some(found) = missing.warning().filter(|_| !live.is_empty()) {
            return Some(Outcome::Missing(missing.offer(found, &then)));
        }
        let mut notes = live.iter().take(OBJECTS_MAX).flat_map(|it| unsimulated::notes(ctx, it));
        notes.next().map(Outcome::NotSimulated)
    }

    fn read(&mut self, text: &Str) -> &[Value] {
        if self.text != *text {
            let documents = orrery_manifest::read(text).0.into_iter();
            let objects = documents.flat_map(|document| match document.value.at("items").items() {
                [] => vec![document.value.clone()],
                items => items.to_vec(),
            });
            self.documents = objects.filter(|it| resource(it).is_some()).collect();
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

/// Returns what the documents need and lack, their Namespaces first.
fn needs<'a>(ctx: Context<'a>, documents: &'a [Value]) -> Placeholders<'a> {
    let mut missing = Placeholders::new(ctx, documents);
    let namespaced = || documents.iter().filter_map(|it| Some((it, namespace(it)?)));
    namespaced().for_each(|(_, name)| missing.add_empty(Resource::NAMESPACES, "", name));
    namespaced().for_each(|(document, name)| missing.add_needs_of(document, name));
    missing
}

fn is_diagnosed(object: &Object) -> bool {
    use Resource as R;
    let others = [R::PODS, R::CRONJOBS, R::SERVICES, R::PERSISTENTVOLUMECLAIMS];
    super::workload::KINDS.iter().chain(&others).any(|kind| *kind == object.resource())
}

fn resource(document: &Value) -> Option<Resource> {
    Resource::of_kind(document.at("apiVersion").text(), document.at("kind").text())
}

/// Returns the namespace that a document goes into; `None` for a cluster-scoped kind.
fn namespace(document: &Value) -> Option<&str> {
    let named = document.at("metadata").at("namespace").as_str().filter(|it| !it.is_empty());
    resource(document)?.info().namespaced.then(|| named.unwrap_or("default"))
}

fn stored<'a>(ctx: Context<'a>, document: &Value) -> Option<&'a Object> {
    let name = document.at("metadata").at("name").text();
    ctx.get(resource(document)?, namespace(document).unwrap_or_default(), name)
}
