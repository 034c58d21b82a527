//! The fields that name an object, and the object that takes the place of a removed one.

use super::diff::{self, id, item_of};
use super::versions::written;
use orrery_api::{Path, Step, Value};
use orrery_load::input::{Input, Item, Place};

/// Each kind, with the last keys of the fields that name one.
const FIELDS: [(&str, &[&str]); 5] = [
    ("ConfigMap", &[".configMap.name", ".configMapRef.name", ".configMapKeyRef.name"]),
    (
        "Secret",
        &[
            ".secretName",
            ".secret.name",
            ".secretRef.name",
            ".secretKeyRef.name",
            ".imagePullSecrets.name",
        ],
    ),
    ("ServiceAccount", &[".serviceAccountName"]),
    ("PersistentVolumeClaim", &[".claimName"]),
    ("Service", &[".service.name", ".backendRefs.name"]),
];

pub(super) struct Reference<'a> {
    pub place: &'a Place,
    pub path: Path,
}

/// Returns the keys of a path without its indexes, such as `.spec.ports.port`.
pub(super) fn keys(path: &Path) -> String {
    let keys = path.0.iter().filter_map(|step| match step {
        Step::Key(key) => Some([".", key.as_str()]),
        Step::Index(_) => None,
    });
    keys.flatten().collect()
}

/// Returns the fields of a version that name an object, which that version need not have.
pub(super) fn to<'a>(version: &'a Input, target: &Value) -> Vec<Reference<'a>> {
    let [_, kind, namespace, name] = id(target);
    let Some((_, endings)) = FIELDS.iter().find(|it| it.0 == kind) else { return Vec::new() };
    let mut all = Vec::new();
    for object in diff::objects(version).filter(|it| id(it.value)[2] == namespace) {
        let mut left = vec![(Path::parse("spec"), version.written(object.place).at("spec"))];
        while let Some((path, value)) = left.pop() {
            let fields = value.as_map().into_iter().flat_map(|it| it.iter());
            left.extend(fields.map(|(key, it)| (path.key(key.clone()), it)));
            left.extend(value.items().iter().enumerate().map(|(at, it)| (item_of(&path, at), it)));
            if value.text() == name && endings.iter().any(|it| keys(&path).ends_with(it)) {
                all.push(Reference { place: object.place, path });
            }
        }
    }
    all
}

/// Returns the only added object that has the kind and the content of a removed one.
pub(super) fn successor<'a>(old: &Input, new: &'a Input, removed: &Item) -> Option<&'a Item> {
    let mut alike = new.all_of(removed.resource).filter(|added| {
        let is_same = |key: &&str| {
            // The test gives each claim a volume of its own.
            added.value.at(key) == removed.value.at(key)
                || written(new, added).at(key) == written(old, removed).at(key)
        };
        added.place.is_some()
            && old.item(added.resource, &added.key()).is_none_or(|it| it.place.is_none())
            && ["spec", "data", "stringData", "binaryData"].iter().all(is_same)
    });
    alike.next().filter(|_| alike.next().is_none())
}
