//! The fields with which Argo CD and Flux change what they render. Each is followed or leaves a
//! gap.

use std::path::Path;

use crate::files::name;
use crate::{Declared, kustomization};
use orrery_api::Value;
use orrery_finding_texts::stress as texts;
use orrery_load::{Gap, GapKind};
use orrery_manifest::to_yaml;

/// The fields that both tools write into the kustomization.
const OVERRIDES: [&str; 5] = ["images", "patches", "replicas", "namePrefix", "nameSuffix"];
/// The fields without which the test still has every object, so that only a change to them counts.
const DISPENSABLE: [&str; 5] =
    ["postBuild", "valuesFrom", "helm.fileParameters", "directory.exclude", "directory.include"];
const NOT_FOLLOWED: [&str; 9] = [
    "components",
    "commonMetadata",
    "postRenderers",
    "patchesStrategicMerge",
    "patchesJson6902",
    "plugin",
    "kustomize.components",
    "kustomize.commonLabels",
    "kustomize.commonAnnotations",
];

/// Returns a unit with the fields of an Application's source, or of the spec of Flux's object.
pub(super) fn add(mut unit: Declared, spec: &Value, file: &Path) -> Declared {
    let gap = |field: &str, value: &Value| Gap {
        reason: texts::unsimulated_part(field, &name(file)),
        inputs: format!("{field} {}", value.to_json()),
        kind: if DISPENSABLE.contains(&field) { GapKind::Data } else { GapKind::Edits },
    };
    for field in DISPENSABLE.into_iter().chain(NOT_FOLLOWED) {
        let value = spec.at_path(&Vec::from_iter(field.split('.')));
        unit.gaps.extend((!value.is_empty()).then(|| gap(field, value)));
    }
    let written = Some(spec.at("kustomize")).filter(|it| !it.is_null()).unwrap_or(spec);
    for field in OVERRIDES.into_iter().filter(|it| !written.at(it).is_empty()) {
        let mut value = written.at(field).clone();
        if field == "images" {
            value.make_list().iter_mut().for_each(expand_image);
        }
        match kustomization::indexes(&unit.path).next() {
            Some(_) => unit.overrides += &to_yaml(&Value::map([(field, value)])),
            None => unit.gaps.push(gap(field, &value)),
        }
    }
    unit
}

/// Turns Argo CD's `[OLD=]NEW[:TAG][@DIGEST]` into an entry of `images`.
fn expand_image(image: &mut Value) {
    let Some(text) = image.as_str() else { return };
    let new = text.rsplit('=').next().unwrap_or(text);
    let (new, digest) = new.split_once('@').unwrap_or((new, ""));
    let (new, tag) = new.rsplit_once(':').filter(|it| !it.1.contains('/')).unwrap_or((new, ""));
    let old = text.split_once('=').map_or(new, |it| it.0);
    let fields = [("name", old), ("newName", new), ("newTag", tag), ("digest", digest)];
    *image = Value::map(fields.map(|(key, it)| (key, it.into())));
    image.make_map().retain(|_, it| !it.text().is_empty());
}
