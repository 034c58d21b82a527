//! The CRD controllers: accept a CRD's names, establish it, and delete its objects before it is
//! removed.
//!
//! Models the controllers of apiextensions-apiserver/pkg/controller: status (names), establish and
//! finalizer. Every apiserver runs them; they are idempotent.

use std::sync::Arc;

use super::{DEFINITIONS, is_condition_true};
use crate::cache::WatchCache;
use crate::{Apiserver, Out};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload, Selection, Version};
use orrery_api::{Change, Object, Resource, Timestamp, Value};
use orrery_sim::Time;

/// The finalizer that keeps a CRD until its objects are deleted.
pub(crate) const CLEANUP_FINALIZER: &str = "customresourcecleanup.apiextensions.k8s.io";

impl Apiserver {
    /// Reconciles the CRDs that changed, and those whose objects were deleted.
    pub(crate) fn sync_crds(&mut self, changes: &[Arc<Change>], out: &mut Out) {
        for change in changes {
            let object = change.object();
            let resource = object.resource();
            if resource == DEFINITIONS {
                if let Some(object) = &change.after {
                    self.sync_crd(&object.clone(), out);
                }
            } else if resource.is_custom() && change.after.is_none() {
                let key = orrery_api::Key::new("", &resource.qualified());
                if let Some(object) = self.cache.get(DEFINITIONS, &key).cloned() {
                    self.sync_crd(&object, out);
                }
            }
        }
    }

    /// Reconciles all CRDs.
    pub(crate) fn sync_all_crds(&mut self, out: &mut Out) {
        let all = self.cache.collection(DEFINITIONS).cloned().unwrap_or_default();
        all.iter().for_each(|object| self.sync_crd(object, out));
    }

    fn sync_crd(&mut self, object: &Object, out: &mut Out) {
        let value = object.to_value();
        if object.meta().is_deleting() {
            if object.meta().finalizers.iter().any(|finalizer| finalizer == CLEANUP_FINALIZER) {
                self.finalize_crd(object, value, out);
            }
            return;
        }
        let mut updated = value.clone();
        accept_names(&self.cache, &mut updated, out.now());
        if updated != value {
            self.update_crd(updated, Part::Status, out);
        }
    }

    /// Finalizes a CRD: sets `Terminating`, deletes the remaining objects, and removes the
    /// finalizer once none are left.
    fn finalize_crd(&mut self, object: &Object, mut value: Value, out: &mut Out) {
        let mut updated = value.clone();
        let progress = "CustomResource deletion is in progress";
        set_condition(
            &mut updated,
            "Terminating",
            (true, "InstanceDeletionInProgress", progress),
            out.now(),
        );
        if updated != value {
            // The status update triggers another reconcile.
            return self.update_crd(updated, Part::Status, out);
        }
        let stored = value.at_path(&["spec", "versions"]).items().iter();
        let stored = stored.filter(|version| version.at("storage").as_bool() == Some(true));
        let stored =
            stored.map(|version| Resource::defined(&value, version.at("name").text())).next();
        if let Some(resource) = stored
            && let remaining = self.cache.in_all_versions(resource)
            && !remaining.is_empty()
        {
            // Objects that are already terminating disappear once their finalizers are removed.
            if remaining.iter().all(|object| object.meta().is_deleting()) {
                return;
            }
            let selection = Selection { version: Version::Any, ..Selection::all(resource) };
            let options = DeleteOptions::default();
            return self.loopback_request(Call::DeleteCollection { selection, options }, out);
        }
        let others =
            object.meta().finalizers.iter().filter(|finalizer| *finalizer != CLEANUP_FINALIZER);
        let others: Value = others.map(|finalizer| Value::Str(finalizer.clone())).collect();
        *value.entry_path(&["metadata", "finalizers"]) = others;
        self.update_crd(value, Part::Main, out);
    }

    fn update_crd(&mut self, value: Value, part: Part, out: &mut Out) {
        let key = orrery_api::Key::new("", value.at_path(&["metadata", "name"]).text());
        let body = Payload::Text(value);
        self.loopback_request(Call::Update { resource: DEFINITIONS, key, part, body }, out);
    }
}

/// Sets the `Terminating` condition on a deleted CRD. Models customresourcedefinition/etcd.go
/// Delete.
pub(crate) fn mark_deleted(definition: &mut Value, now: Time) {
    let message =
        "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
    set_condition(definition, "Terminating", (true, "InstanceDeletionPending", message), now);
}

/// Accepts a CRD's names and establishes it, unless a name conflicts. Models
/// NamingConditionController calculateNamesAndConditions.
fn accept_names(cache: &WatchCache, definition: &mut Value, now: Time) {
    let names = definition.at_path(&["spec", "names"]).clone();
    let conflict = conflict(cache, definition, &names);
    match &conflict {
        None => {
            *definition.entry_path(&["status", "acceptedNames"]) = names;
            let accepted = (true, "NoConflicts", "no conflicts found");
            set_condition(definition, "NamesAccepted", accepted, now);
            let established =
                (true, "InitialNamesAccepted", "the initial names have been accepted");
            set_condition(definition, "Established", established, now);
        }
        Some((reason, message)) => {
            set_condition(definition, "NamesAccepted", (false, reason, message), now);
            if !is_condition_true(definition, "Established") {
                let not_accepted = (false, "NotAccepted", "not all names are accepted");
                set_condition(definition, "Established", not_accepted, now);
            }
        }
    }
}

/// Returns the reason and message for the first name that another CRD in the group already uses.
fn conflict(
    cache: &WatchCache,
    definition: &Value,
    names: &Value,
) -> Option<(&'static str, String)> {
    let crd_name = definition.at_path(&["metadata", "name"]).text();
    let group = definition.at_path(&["spec", "group"]);
    let all = cache.collection(DEFINITIONS).into_iter().flat_map(|all| all.iter());
    let others = all.filter(|other| other.name() != crd_name).map(Object::to_value);
    let others = others.filter(|other| other.at_path(&["spec", "group"]) == group);
    let taken: Vec<Value> =
        others.map(|other| other.at_path(&["status", "acceptedNames"]).clone()).collect();
    let is_taken = |name: &str| {
        taken.iter().any(|names| {
            names.at("plural").text() == name
                || names.at("singular").text() == name
                || names.at("shortNames").items().iter().any(|short| short.text() == name)
        })
    };
    let is_kind_taken = |name: &str| {
        taken.iter().any(|n| n.at("kind").text() == name || n.at("listKind").text() == name)
    };
    let name_fields = [("plural", "PluralConflict"), ("singular", "SingularConflict")];
    for (field, reason) in name_fields {
        let name = names.at(field).text();
        if is_taken(name) {
            return Some((reason, in_use(name)));
        }
    }
    let short = names.at("shortNames").items().iter().find(|name| is_taken(name.text()));
    if let Some(name) = short {
        return Some(("ShortNamesConflict", in_use(name.text())));
    }
    for (field, reason) in [("kind", "KindConflict"), ("listKind", "ListKindConflict")] {
        let name = names.at(field).text();
        if is_kind_taken(name) {
            return Some((reason, in_use(name)));
        }
    }
    None
}

fn in_use(name: &str) -> String {
    format!("{} is already in use", orrery_api::quote(name))
}

/// Sets a condition, keeping `lastTransitionTime` if the status is unchanged. Models
/// SetCRDCondition.
fn set_condition(
    definition: &mut Value,
    kind: &str,
    (is_true, reason, message): (bool, &str, &str),
    now: Time,
) {
    let status = if is_true { "True" } else { "False" };
    let conditions = definition.entry_path(&["status", "conditions"]).make_list();
    let at = conditions.iter().position(|existing| existing.at("type").text() == kind);
    let since =
        at.map(|at| &conditions[at]).filter(|existing| existing.at("status").text() == status);
    let since = since.map(|existing| existing.at("lastTransitionTime").clone());
    let new_condition = Value::map([
        ("lastTransitionTime", since.unwrap_or_else(|| Timestamp::at(now).to_string().into())),
        ("message", message.into()),
        ("reason", reason.into()),
        ("status", status.into()),
        ("type", kind.into()),
    ]);
    match at {
        Some(at) => conditions[at] = new_condition,
        None => conditions.push(new_condition),
    }
}
