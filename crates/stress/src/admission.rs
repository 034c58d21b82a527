//! Offers the whole input to an API server once, to find what it refuses.

use orrery_api::{Object, Value};
use orrery_i18n::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Line, Notes, make_room};
use orrery_load::words::{Error, Words, in_each};
use orrery_rules::references::has_field;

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

/// Returns whether any cluster refuses an object, and no pipeline plainly completes it first.
fn is_plainly_invalid(item: &Item, output: &str) -> bool {
    let has_variable = |text: &str| text.contains("{{") || text.contains("${") || is_variable(text);
    let mut values = output.split(" value: \"").skip(1).filter_map(|it| it.split('"').next());
    let is_undecodable = output.contains("(BadRequest)") || output.contains("unable to decode");
    let is_filled_in = match is_undecodable {
        // The message lacks the value. A variable of a container is always a string.
        true => has_field(&item.value, &|key, it| key != "value" && is_variable(it.text())),
        false => values.any(has_variable),
    };
    let is_patch =
        item.is_workload() && item.spec().at("selector").is_null() && item.pod_labels().is_empty();
    // The range of node ports is a setting of the cluster.
    let is_invalid = output.contains(" is invalid") && !output.contains("range of valid ports");
    (is_invalid || is_undecodable)
        && item.place.is_some()
        && item.stands_for.is_none()
        && !is_filled_in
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
        output: in_each(|_| output.clone()),
        error: Error(in_each(|lang| {
            format!("{} {output}", texts::refused(&item.label()).text(lang))
        })),
    };
    if let Some(place) = &item.place {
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
