//! Offers the whole input to an API server once, to find what it refuses.

use orrery_api::{Object, Path, Reason, Status, Value};
use orrery_apiserver::NODE_PORTS;
use orrery_edit::value_at;
use orrery_finding_texts::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Line, Notes, make_room};
use orrery_load::words::{Error, Words, in_each};
use orrery_rules::references::find_text;

/// The most lines of kubectl's output that an error repeats.
const LINES_MAX: usize = 12;

/// Returns the first refusal, or else notes the options that are not simulated.
pub(crate) fn check(input: &Input, booted: &Driver, notes: &mut Notes) -> Result<(), Error> {
    let mut driver = booted.clone();
    let all: Vec<Value> = input.items.iter().map(|it| it.value.clone()).collect();
    for object in make_room(&mut driver, &all) {
        notes.add(texts::supply::replaces_system(&object));
    }
    if let Some(first) = refusals(input, &mut driver).into_iter().next() {
        return Err(first.error);
    }
    for item in &input.items {
        let object = Object::load(item.resource, &item.value);
        let [english, korean] = in_each(|it| orrery_diagnosis::notes(driver.context(it), &object));
        english.into_iter().zip(korean).for_each(|it| notes.leave_out_words(Words::from(it)));
    }
    Ok(())
}

/// Why an object is refused.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Ground {
    Invalid,
    /// Only strict field validation refuses it.
    UnknownField,
    /// Its kind, its version or its name is missing or unknown.
    Unidentified,
    /// The object may never reach a cluster as it is written, or another cluster may accept it.
    Doubtful,
}

pub(crate) struct Refusal {
    /// The object as it is written.
    pub object: Value,
    pub line: Line,
    pub ground: Ground,
    /// The API server's answer; `None` if kubectl has not sent the object.
    pub status: Option<Status>,
    /// What the API server or kubectl says.
    pub output: Words,
    /// The same, with the place.
    pub error: Error,
    /// A shorter error, if the cause is a variable that a pipeline may fill in.
    pub unfilled: Option<Error>,
}

/// Returns each object that a cluster refuses.
pub(crate) fn refusals(input: &Input, driver: &mut Driver) -> Vec<Refusal> {
    let mut all = Vec::new();
    // A bare pod is refused until its ServiceAccount has a placeholder, and no test depends on it.
    let checked = input.items.iter().filter(|it| it.kind() != "Pod");
    let (with_pods, setup): (Vec<&Item>, Vec<&Item>) = checked.partition(|it| it.has_pods());
    for (items, dry_run) in [(setup, ""), (with_pods, " --dry-run=server")] {
        let flags = format!("{}{dry_run}", input.apply_flags());
        let checkpoint = driver.clone();
        let values: Vec<Value> = items.iter().map(|it| it.value.clone()).collect();
        if driver.apply("manifest.yaml", &values, &flags).is_ok() {
            continue;
        }
        // One by one, to find each object and its place.
        *driver = checkpoint;
        for item in items {
            let mut apply = |flags: &str| {
                let result =
                    driver.apply("manifest.yaml", std::slice::from_ref(&item.value), flags);
                let status = driver.failures().iter().find_map(|it| it.status()).cloned();
                result.err().map(|output| (output, status))
            };
            let Some((output, status)) = apply(&flags) else { continue };
            let ground = match apply(&format!("{flags} --validate=false")) {
                None => Ground::UnknownField,
                Some((_, status)) if is_plainly_invalid(item, status.as_ref()) => Ground::Invalid,
                Some(_) => Ground::Doubtful,
            };
            all.push(refusal(input, item, (&output, status), ground));
        }
    }
    all
}

/// Returns whether the server cannot decode an object, or kubectl cannot and has not sent it.
fn is_undecodable(status: Option<&Status>) -> bool {
    status.is_none_or(|it| it.reason == Reason::BadRequest)
}

/// Returns the value of the field that the server refuses.
pub(crate) fn refused_value<'a>(object: &'a Value, cause: &orrery_api::Cause) -> &'a Value {
    // The server names a template's labels and annotations without their `metadata`.
    let field = cause.field.replace("template.labels", "template.metadata.labels");
    let field = field.replace("template.annotations", "template.metadata.annotations");
    value_at(object, &Path::parse(&field).0)
}

/// Returns the value for which an object is refused, if it has a pipeline's variable.
fn unfilled(object: &Value, status: Option<&Status>) -> Option<String> {
    let Some(status) = status.filter(|it| !is_undecodable(Some(it))) else {
        // The error names no field.
        return first_variable(object).map(str::to_owned);
    };
    let is_unfilled = |text: &str| {
        let has_variable = text.contains("{{") || text.contains("${") || is_variable(text);
        has_variable && !text.contains('\n')
    };
    let mut refused = status.causes.iter().map(|it| refused_value(object, it));
    refused.find_map(|it| find_text(it, &is_unfilled)).map(str::to_owned)
}

/// Returns the path of the first field that the server refuses, or does not know.
fn first_field(status: &Status) -> Option<String> {
    match status.cause() {
        Some(orrery_api::TypedCause::UnknownFields(paths)) => Some(paths.first()?.to_string()),
        _ => Some(status.causes.first()?.field.to_string()),
    }
}

fn first_variable(value: &Value) -> Option<&str> {
    let fields = value.as_map().into_iter().flat_map(|it| it.iter());
    // The `value` of an environment variable is always a string, and so never undecodable.
    let mut fields = fields.filter(|(key, _)| *key != "value").map(|(_, it)| it);
    let inner =
        |it| Some(Value::text(it)).filter(|it| is_variable(it)).or_else(|| first_variable(it));
    fields.find_map(inner).or_else(|| value.items().iter().find_map(first_variable))
}

/// Returns whether any cluster refuses an object, and no pipeline plainly completes it first.
fn is_plainly_invalid(item: &Item, status: Option<&Status>) -> bool {
    let is_patch =
        item.is_workload() && item.spec().at("selector").is_null() && item.pod_labels().is_empty();
    // The range of node ports is a setting of the cluster.
    let is_of_range = |it: &orrery_api::Cause| {
        let port = refused_value(&item.value, it).as_int().unwrap_or(0);
        it.field.ends_with("odePort") && (1..=65535).contains(&port) && !NODE_PORTS.contains(&port)
    };
    let is_invalid =
        status.is_some_and(|it| it.reason == Reason::Invalid && !it.causes.iter().any(is_of_range));
    (is_invalid || is_undecodable(status))
        && item.place.is_some()
        && item.stands_for.is_none()
        && unfilled(&item.value, status).is_none()
        && !is_patch
}

/// Returns whether a text is a pipeline's variable, such as `$PORT`, `<host>` or `__NAME__`.
fn is_variable(text: &str) -> bool {
    !text.contains('\n') && ["$", "<", "{{", "#{", "%", "__"].iter().any(|it| text.starts_with(it))
}

fn refusal(input: &Input, item: &Item, error: (&str, Option<Status>), ground: Ground) -> Refusal {
    let (output, status) = error;
    let mut lines: Vec<&str> = output.lines().collect();
    if lines.len() > LINES_MAX {
        lines.truncate(LINES_MAX);
        lines.push("…");
    }
    let source = item.place.as_ref().map(|it| &input.sources[it.source]);
    let output = lines.join("\n").replace("manifest.yaml", source.map_or("", |it| &it.name));
    let field = &status.as_ref().and_then(first_field).unwrap_or_default();
    let variable = unfilled(&item.value, status.as_ref()).filter(|_| ground == Ground::Doubtful);
    let mut refusal = Refusal {
        object: item.value.clone(),
        line: Line::written("", 1),
        ground,
        status,
        unfilled: variable.map(|it| Error::new(texts::unfilled_variable(&item.label(), &it))),
        output: in_each(|_| output.clone()),
        error: Error::from(in_each(|lang| {
            format!("{} {output}", texts::refused(&item.label()).text(lang))
        })),
    };

    if let Some(place) = &item.place {
        refusal.unfilled = refusal.unfilled.map(|it| it.at(&input.locate(place, field)));
        refusal.object = input.written(place).clone();
        refusal.line = input.written_at(place, field);
        refusal.error = refusal.error.at(&input.locate(place, field));
    }
    if let Some(error) = source.and_then(orrery_load::input::paste_error) {
        refusal.output.clone_from(&error.0);
        refusal.error = error;
    }
    refusal
}
