//! The image profiles of the input, and the behavior that they give to its containers.
//!
//! Invariant: no run has a declared call to another workload, for whose failures the caller would
//! be blamed. The application's graph keeps those calls, and they are tested at rest.

use super::{Item, Notes};
use crate::words::Error;
use orrery_api::types::{ObjectMeta, PodSpec};
use orrery_api::{Codec, Value};
use orrery_app::references::containers;
use orrery_finding_texts::stress as texts;
use orrery_images::behavior::{Behavior, Origin};
use orrery_images::facts::Property;
use orrery_images::profile::Profiles;
use orrery_manifest::{read_with_strict_booleans, to_yaml};
use orrery_report::Source;
use orrery_scenario::user_file;

/// The keys of a profile that make a program depend on other pods.
const DEPENDENCIES: [&str; 4] =
    ["calls", "probes-need-calls", "startup-needs-calls", "needs-majority"];

/// Returns whether a profile or the catalog gives a program a property. The name of a private image
/// only suggests it.
pub fn is_certain(behavior: &Behavior, property: Property) -> bool {
    behavior.has(property).is_some_and(|origin| origin != Origin::Assumption)
}

impl Notes {
    /// Notes each container whose check is left out because its image only has a program's name.
    pub fn guess_namesakes(&mut self, item: &Item, property: Property) {
        for (container, behavior) in item.containers().iter().zip(&item.behaviors) {
            if behavior.has(property) == Some(Origin::Assumption) {
                let image = container.at("image").text();
                self.guess(texts::supply::only_namesake(&item.label(), image, property.key()));
            }
        }
    }
}

fn add(profiles: &mut Profiles, name: &str, text: &str) -> Result<(), Error> {
    let error = user_file::load(profiles, name, text);
    error.map_or(Ok(()), |error| Err(Error::verbatim(&format!("{name}:{error}"))))
}

/// Loads the profiles among the sources.
pub(super) fn load(sources: &[Source]) -> Result<Profiles, Error> {
    let mut profiles = Profiles::default();
    for source in sources {
        if let Some(parts) = user_file::split(&source.text) {
            add(&mut profiles, &source.name, &parts.profile)?;
        }
    }
    Ok(profiles)
}

/// Returns the profiles as the runs get them.
pub(super) fn without_dependencies(profiles: &Profiles) -> Result<Profiles, Error> {
    let strip = |entry: &mut Value| entry.make_map().retain(|key, _| !DEPENDENCIES.contains(&key));
    let mut stripped = Profiles::default();
    for (name, text) in profiles.files() {
        let mut documents = Vec::new();
        for mut document in read_with_strict_booleans(text).0 {
            match document.value.entry("images") {
                list @ Value::List(_) => list.make_list().iter_mut().for_each(strip),
                entry => strip(entry),
            }
            documents.push(to_yaml(&document.value));
        }
        add(&mut stripped, name, &documents.join("---\n"))?;
    }
    Ok(stripped)
}

/// Notes each profile that matches no image, as one with a misspelled name does.
pub(super) fn note_unused(items: &[Item], profiles: &Profiles, notes: &mut Notes) {
    let all = items.iter().flat_map(|it| containers(it.pod_spec()));
    let used: Vec<&str> = all.flat_map(|it| profiles.files_for(it.at("image").text())).collect();
    for (name, _) in profiles.files().filter(|(name, _)| !used.contains(name)) {
        notes.leave_out(texts::profile_unused(name));
    }
}

/// Resolves the behavior of an object's containers, and removes the calls that it declares.
pub(super) fn describe(item: &mut Item, profiles: &Profiles, notes: &mut Notes) {
    let path = user_file::template_path(item.kind());
    let template = item.value.at_path(path);
    let spec = PodSpec::load(template.at("spec"));
    let meta = ObjectMeta::load(template.at("metadata"));
    item.behaviors =
        spec.containers.iter().map(|it| Behavior::of(it, &spec, &meta, profiles)).collect();
    for fact in item.behaviors.iter().flat_map(Behavior::facts) {
        if let Origin::Profile { file, .. } = &fact.origin {
            notes.add(texts::profile_used(file));
        }
        if fact.key.ends_with("-calls") && fact.origin != Origin::Catalog {
            notes.name(texts::at_rest::needs_calls, item.kind(), item.name());
        }
    }
    let is_calls = |key: &str| key.starts_with("orrery.sim/calls");
    if meta.annotations.iter().any(|(key, _)| is_calls(key)) {
        let annotations = item.value.entry_path(path).entry_path(&["metadata", "annotations"]);
        annotations.make_map().retain(|key, _| !is_calls(key));
    }
}
