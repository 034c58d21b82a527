//! Offers the whole input to an API server once, so that what it refuses ends the test at once.

use orrery_api::{Object, Value};
use orrery_i18n::stress as texts;
use orrery_load::driver::Driver;
use orrery_load::input::{Input, Item, Notes, make_room};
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
    // A bare pod is refused until its ServiceAccount has a placeholder, and no test depends on it.
    let checked = input.items.iter().filter(|it| it.kind() != "Pod");
    let (with_pods, setup): (Vec<&Item>, Vec<&Item>) = checked.partition(|it| it.has_pods());
    for (items, dry_run) in [(&setup, ""), (&with_pods, " --dry-run=server")] {
        let flags = format!("{}{dry_run}", input.apply_flags());
        let mut retry = driver.clone();
        let values: Vec<Value> = items.iter().map(|it| it.value.clone()).collect();
        let Err(output) = driver.apply("manifest.yaml", &values, &flags) else { continue };
        // One by one, to find the object and its place.
        let mut alone = |item: &Item| {
            retry.apply("manifest.yaml", std::slice::from_ref(&item.value), &flags).err()
        };
        let refused = items.iter().find_map(|item| Some(refusal(input, item, &alone(item)?)));
        return Err(refused.unwrap_or_else(|| Error::verbatim(&output)));
    }
    for item in &input.items {
        let object = Object::load(item.resource, &item.value);
        let [english, korean] = in_each(|it| orrery_diagnosis::notes(driver.context(it), &object));
        english.into_iter().zip(korean).for_each(|it| notes.leave_out_words(Words::from(it)));
    }
    Ok(())
}

fn refusal(input: &Input, item: &Item, output: &str) -> Error {
    let mut lines: Vec<&str> = output.lines().filter(|line| !line.starts_with("hint:")).collect();
    if lines.len() > LINES_MAX {
        lines.truncate(LINES_MAX);
        lines.push("…");
    }
    let output = lines.join("\n");
    let error = Error::new(texts::refused(&item.label()));
    let Some(place) = &item.place else {
        return Error(in_each(|lang| format!("{} {output}", error.message(lang))));
    };
    let source = &input.sources[place.source];
    if let Some(error) = orrery_load::input::paste_error(source) {
        return error;
    }
    let output = output.replace("manifest.yaml", &source.name);
    let mut words = output.split([' ', '"', '\n']).map(|it| it.trim_end_matches(':'));
    let field = words.find(|it| it.starts_with("spec.") || it.starts_with("metadata."));
    let field = field.unwrap_or_default();
    Error(in_each(|lang| format!("{} {output}", error.message(lang))))
        .at(&input.locate(place, field))
}
