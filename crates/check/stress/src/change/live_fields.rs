//! Carries into a version what the cluster or the test has set in the one before.
//!
//! Invariant: an update changes only what the user has changed, so a stand-in is never refused.

use super::revision::Revision;
use super::versions::{is_volatile, written};
use orrery_api::{Key, Quantity, Resource, Value, volumes};
use orrery_finding_texts::stress::transition as texts;
use orrery_load::input::{Input, Item, Notes, is_dumped};

const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";
/// The fields that others set in a cluster, and that an apply without them leaves alone.
const LIVE_FIELDS: [&[&str]; 2] = [
    &["spec", "replicas"],
    &["spec", "template", "metadata", "annotations", "kubectl.kubernetes.io/restartedAt"],
];
const SIZE: [&str; 4] = ["spec", "resources", "requests", "storage"];

pub(super) fn keep(revisions: &mut [Revision], notes: &mut Notes) {
    for at in 1..revisions.len() {
        let (earlier, later) = revisions.split_at_mut(at);
        let from = &earlier[at - 1];
        let Revision { input, objects, .. } = &mut later[0];
        for new in objects {
            let Some(old) = from.version_of(new) else { continue };
            let before = written(&from.input, old);
            let after = written(input, new);
            if before != after && is_run_by_hand(input, new) {
                notes.guess(texts::job_by_hand(&new.label()));
            } else if before != after && may_differ_in_upgrade(input, new) {
                notes.name(texts::volatile, new.kind(), new.name());
            }
            let mut plain = before.at("stringData").as_map().into_iter().flat_map(|it| it.iter());
            if plain.any(|(key, _)| new.entries().all(|it| it.0 != key.as_str())) {
                notes.name(texts::keeps_keys, new.kind(), new.name());
            }
            match new.resource {
                Resource::NAMESPACES => {}
                _ if old.place.is_none() || new.place.is_none() => new.value = old.value.clone(),
                Resource::PERSISTENTVOLUMECLAIMS => {
                    new.value = old.value.clone();
                    update_claim(new, before, after, input, notes);
                }
                Resource::STORAGECLASSES => {
                    new.value = old.value.clone();
                    let fields =
                        ["provisioner", "parameters", "reclaimPolicy", "volumeBindingMode"];
                    update_fields(&mut new.value, before, after, &fields);
                }
                _ if is_dumped(before) => keep_live_fields(&mut new.value, before),
                _ => {}
            }
        }
    }
}

/// Returns whether a real upgrade may keep an object that cannot be updated, or give it a new name.
pub(super) fn may_differ_in_upgrade(input: &Input, item: &Item) -> bool {
    let is_fixed = item.kind() == "Job" || item.value.at("immutable").as_bool() == Some(true);
    is_fixed && item.place.as_ref().is_some_and(|it| is_volatile(input, it))
        || is_run_by_hand(input, item)
}

/// Returns whether nothing shows that a Job is applied together with a workload.
fn is_run_by_hand(input: &Input, item: &Item) -> bool {
    let Some(place) = item.place.as_ref().filter(|_| item.kind() == "Job") else { return false };
    let mut workloads = input.items.iter().filter(|it| it.is_workload()).flat_map(|it| &it.place);
    !input.surroundings.is_synced
        && !input.sources[place.source].is_rendered
        && workloads.all(|it| it.source != place.source)
}

/// Returns what the manifest of an object says, as far as a dump shows that.
pub(super) fn last_applied(written: &Value) -> Value {
    if !is_dumped(written) {
        return written.clone();
    }
    let text = written.at_path(&["metadata", "annotations", LAST_APPLIED]).text();
    orrery_manifest::read(text).0.pop().unwrap_or_default().value
}

fn keep_live_fields(new: &mut Value, live: &Value) {
    let applied = last_applied(live);
    for path in LIVE_FIELDS {
        let is_unmanaged = new.at_path(path).is_null() && applied.at_path(path).is_null();
        if is_unmanaged && !live.at_path(path).is_null() {
            *new.entry_path(path) = live.at_path(path).clone();
        }
    }
}

/// Copies the fields that both versions state differently. A missing one may have that default.
fn update_fields(value: &mut Value, before: &Value, after: &Value, fields: &[&str]) {
    for field in fields {
        let [old, new] = [before, after].map(|it| it.at(field));
        if old != new && !old.is_null() && !new.is_null() {
            *value.entry(field) = new.clone();
        }
    }
}

/// Returns whether a claim asks for more storage than before.
pub(super) fn grows(before: &Value, after: &Value) -> bool {
    let size = |claim: &Value| Quantity::parse(claim.at_path(&SIZE).text()).map(|it| it.value());
    size(before).is_some() && size(after) > size(before)
}

fn update_claim(claim: &mut Item, before: &Value, after: &Value, input: &Input, notes: &mut Notes) {
    let fields = ["accessModes", "storageClassName", "volumeMode", "volumeName", "selector"];
    update_fields(claim.value.entry("spec"), before.at("spec"), after.at("spec"), &fields);
    let class = input.item(Resource::STORAGECLASSES, &Key::new("", volumes::class_of(after)));
    let is_fixed = class.is_some_and(|it| {
        it.place.is_some() && it.value.at("allowVolumeExpansion").as_bool() != Some(true)
    });
    if grows(before, after) && !is_fixed {
        notes.name(texts::assumed_to_grow, claim.kind(), claim.name());
    } else if before.at_path(&SIZE) != after.at_path(&SIZE) {
        *claim.value.entry_path(&SIZE) = after.at_path(&SIZE).clone();
    }
}
