//! Keeps a block that shows only the changed fields of a manifest from replacing the whole file.

use orrery_api::Resource;
use orrery_api::patch::apply_strategic;
use orrery_manifest::{Severity, diagnose, read, to_pretty_yaml};

use crate::kind::{API_VERSION, KIND, METADATA, is_manifest};

/// Returns whether `text` is only a part of the manifest `file`.
pub(super) fn is_excerpt(text: &str, file: &str) -> bool {
    let headers = [&API_VERSION, &KIND, &METADATA].into_iter().filter(|it| it.is_match(text));
    headers.count() < 2 && is_manifest(file) && !file.contains("kind: Kustomization")
}

fn count_errors(text: &str) -> usize {
    diagnose(text).iter().filter(|it| it.severity == Severity::Error).count()
}

/// Returns the manifest with the excerpt's fields, if it has one object and they fit at its top.
pub(super) fn merge(excerpt: &str, file: &str) -> Option<String> {
    let (objects, None) = read(file) else { return None };
    let (patches, None) = read(excerpt) else { return None };
    let [object] = objects.as_slice() else { return None };
    let [patch] = patches.as_slice() else { return None };
    let object = &object.value;
    let resource = Resource::of_kind(object.at("apiVersion").text(), object.at("kind").text())?;
    let merged = to_pretty_yaml(&apply_strategic(resource, object, &patch.value).ok()?);
    (count_errors(&merged) == 0).then_some(merged)
}
