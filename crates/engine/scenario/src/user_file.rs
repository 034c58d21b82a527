//! The parts of a user's YAML file that are for Orrery: image profiles, which may stand between
//! manifests, and `orrery.sim/` annotations.
//!
//! Invariant: every part keeps the line numbers of the whole file.

use orrery_api::types::{ObjectMeta, PodSpec};
use orrery_api::{Codec, Step, Value, parse_duration};
pub use orrery_app::template_path;
use orrery_cluster::Command;
use orrery_images::overrides::{self, PREFIX};
use orrery_images::profile;
use orrery_manifest::{Diagnostic, Issue, Severity, read};
use orrery_proxy::DELAY_ANNOTATION;

/// With a cause after it, the annotation of a workload that accepts a finding of the stress test.
pub const ACCEPT_PREFIX: &str = "orrery.sim/accept.";
const MOVE_ACCEPTANCE: &str =
    "to accept a finding, put orrery.sim/accept.CAUSE in the workload's own metadata";

/// A file that has an image profile. Each part has empty lines in place of the other.
pub struct Parts {
    pub profile: String,
    /// `None` if the file has nothing else.
    pub manifests: Option<String>,
}

/// Separates the image profiles of a file from its manifests; `None` if it has no profile.
pub fn split(text: &str) -> Option<Parts> {
    if !text.contains(PREFIX) && !text.contains("ImageProfile") {
        return None;
    }
    let mut profile = String::new();
    let mut manifests = String::new();
    let lines: Vec<&str> = text.split_inclusive('\n').collect();
    for lines in lines.chunk_by(|_, next| !next.starts_with("---")) {
        let document = lines.concat();
        let gap = "\n".repeat(lines.len());
        if profile::is_profile(&document) {
            profile += &document;
            manifests += &gap;
        } else {
            profile += &gap;
            manifests += &document;
        }
    }
    if profile.trim().is_empty() {
        return None;
    }
    Some(match read(&manifests) {
        (documents, None) if documents.is_empty() => {
            Parts { profile: text.to_owned(), manifests: None }
        }
        _ => Parts { profile: format!("{}\n", profile.trim_end()), manifests: Some(manifests) },
    })
}

/// Returns the commands that apply a file once it is written: its profile is loaded, and then
/// `line` applies its manifests.
pub fn apply_commands(name: &str, text: &str, line: String) -> Vec<Command> {
    let Some(Parts { profile, manifests }) = split(text) else {
        return vec![Command::Type { line }];
    };
    let mut commands = vec![Command::Profile { name: name.to_owned(), text: profile }];
    commands.extend(manifests.map(|_| Command::Type { line }));
    commands
}

/// Returns the first reason why a profile cannot be loaded beside `loaded`, or else loads it.
pub fn load(loaded: &mut profile::Profiles, name: &str, text: &str) -> Option<Diagnostic> {
    loaded.load(name, text).err()?.into_iter().next()
}

/// Returns the first reason why the profile of a file cannot be loaded beside `loaded`.
pub fn profile_error(loaded: &profile::Profiles, name: &str, text: &str) -> Option<Diagnostic> {
    load(&mut loaded.clone(), name, &split(text)?.profile)
}

/// Returns the path of each invalid `orrery.sim/` annotation of an object, with what is wrong.
pub fn invalid_annotations(object: &Value) -> Vec<(Vec<Step>, String)> {
    let error = |path: &[&str], key: &str, message: &str| {
        let keys = path.iter().copied().chain(["metadata", "annotations", key]);
        (keys.map(|key| Step::Key(key.into())).collect(), format!("{key}: {message}"))
    };
    let path = template_path(object.at("kind").text());
    let template = object.at_path(path);
    let meta = ObjectMeta::load(template.at("metadata"));
    let invalid = overrides::invalid_annotations(&PodSpec::load(template.at("spec")), &meta);
    let mut found = Vec::new();
    let own = object.at("metadata").at("annotations");
    for it in &invalid {
        if !it.key.starts_with(ACCEPT_PREFIX) {
            found.push(error(path, &it.key, &it.message));
        } else if own.at(&it.key).is_null() {
            // kustomize's `commonAnnotations` writes it in both places.
            found.push(error(path, &it.key, MOVE_ACCEPTANCE));
        }
    }
    let without_cause = ACCEPT_PREFIX.trim_end_matches('.');
    if !own.at(without_cause).is_null() {
        found.push(error(&[], without_cause, MOVE_ACCEPTANCE));
    }
    let delay = object.at_path(&["metadata", "annotations", DELAY_ANNOTATION]).as_str();
    if let Some(Err(message)) = delay.map(parse_duration) {
        found.push(error(&[], DELAY_ANNOTATION, &message));
    }
    found
}

/// Returns the path of each `orrery.sim/` annotation that a workload has in place of its pods.
fn misplaced_annotations(object: &Value) -> Vec<(Vec<Step>, String)> {
    let template = template_path(object.at("kind").text());
    if template.is_empty() || object.at_path(template).is_null() {
        return Vec::new();
    }
    let place = template.join(".");
    let warning = |key: &str| {
        let path = ["metadata", "annotations", key].map(|key| Step::Key(key.into()));
        (path.to_vec(), format!("{key} has no effect here; move it to {place}.metadata"))
    };
    let meta = ObjectMeta::load(object.at("metadata"));
    let keys = meta.annotations.iter().map(|(key, _)| key.as_str());
    let keys = keys.filter(|key| !key.starts_with(ACCEPT_PREFIX.trim_end_matches('.')));
    keys.filter(|key| key.starts_with(PREFIX)).map(warning).collect()
}

/// Reports each invalid or misplaced `orrery.sim/` annotation in a text of manifests.
pub fn diagnose_annotations(text: &str) -> Vec<Diagnostic> {
    let mut found = Vec::new();
    if !text.contains(PREFIX) {
        return found;
    }
    for document in read(text).0 {
        let items = document.value.at("items").items().iter().enumerate();
        let items =
            items.map(|(at, item)| (vec![Step::Key("items".into()), Step::Index(at)], item));
        for (prefix, object) in items.chain([(Vec::new(), &document.value)]) {
            for (severity, problems) in [
                (Severity::Error, invalid_annotations(object)),
                (Severity::Warning, misplaced_annotations(object)),
            ] {
                found.extend(problems.into_iter().map(|(path, message)| Diagnostic {
                    span: document.spot.key_span(&[&prefix[..], &path].concat()),
                    severity,
                    issue: Issue::WrongType(message.into()),
                    hint: None,
                }));
            }
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_annotation_outside_the_pod_template_gets_a_warning() {
        let text = "kind: Deployment\nmetadata:\n  annotations:\n    orrery.sim/calls: db\n\
                    spec: {template: {spec: {}}}\n";
        let found = diagnose_annotations(text);
        assert_eq!(found[0].severity, Severity::Warning);
        assert_eq!(found[0].span.from.line, 4);
        assert_eq!(diagnose_annotations(&text.replace("Deployment", "Pod")), []);
    }
}
