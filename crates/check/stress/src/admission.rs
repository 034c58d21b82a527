//! Offers the whole input to an API server once, to find what it refuses.

use orrery_api::{Object, Value};
use orrery_finding_texts::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Line, Notes, make_room};
use orrery_load::words::{Error, Words, in_each};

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
                driver.apply("manifest.yaml", std::slice::from_ref(&item.value), flags)
            };
            let Err(output) = apply(&flags) else { continue };
            let ground = match apply(&format!("{flags} --validate=false")) {
                Ok(_) => Ground::UnknownField,
                Err(output) if is_plainly_invalid(item, &output) => Ground::Invalid,
                Err(_) => Ground::Doubtful,
            };
            all.push(refusal(input, item, &output, ground));
        }
    }
    all
}

fn is_undecodable(output: &str) -> bool {
    output.contains("(BadRequest)") || output.contains("unable to decode")
}

/// Returns the value for which an object is refused, if it has a pipeline's variable.
fn unfilled<'a>(object: &'a Value, output: &'a str) -> Option<&'a str> {
    if is_undecodable(output) {
        // The message lacks the value.
        return first_variable(object);
    }
    let mut values = output.split(" value: \"").skip(1).filter_map(|it| it.split('"').next());
    values.find(|it| it.contains("{{") || it.contains("${") || is_variable(it))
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
fn is_plainly_invalid(item: &Item, output: &str) -> bool {
    let is_patch =
        item.is_workload() && item.spec().at("selector").is_null() && item.pod_labels().is_empty();
    // The range of node ports is a setting of the cluster.
    let is_invalid = output.contains(" is invalid") && !output.contains("range of valid ports");
    (is_invalid || is_undecodable(output))
        && item.place.is_some()
        && item.stands_for.is_none()
        && unfilled(&item.value, output).is_none()
        && !is_patch
}

/// Returns whether a text is a pipeline's variable, such as `$PORT`, `<host>` or `__NAME__`.
fn is_variable(text: &str) -> bool {
    !text.contains('\n') && ["$", "<", "{{", "#{", "%", "__"].iter().any(|it| text.starts_with(it))
}

fn refusal(input: &Input, item: &Item, output: &str, ground: Ground) -> Refusal {
    let mut lines: Vec<&str> = output.lines().filter(|line| !line.starts_with("hint:")).collect();
    if lines.len() > LINES_MAX {
        lines.truncate(LINES_MAX);
        lines.push("…");
    }
    let source = item.place.as_ref().map(|it| &input.sources[it.source]);
    let output = lines.join("\n").replace("manifest.yaml", source.map_or("", |it| &it.name));
    let mut words = output.split([' ', '"', '\n']).map(|it| it.trim_end_matches(':'));
    let field = words.find(|it| it.starts_with("spec.") || it.starts_with("metadata."));
    let field = field.unwrap_or_default();
    let mut refusal = Refusal {
        object: item.value.clone(),
        line: Line::written("", 1),
        ground,
        unfilled: None,
        output: in_each(|_| output.clone()),
        error: Error(in_each(|lang| {
            format!("{} {output}", texts::refused(&item.label()).text(lang))
        })),
    };
    if let Some(value) = unfilled(&item.value, &output).filter(|_| ground == Ground::Doubtful) {
        refusal.unfilled = Some(Error::new(texts::unfilled_variable(&item.label(), value)));
    }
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
