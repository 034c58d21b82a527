//! Server-side apply and field ownership (`metadata.managedFields`).
//!
//! Models sigs.k8s.io/structured-merge-diff/merge and apimachinery/pkg/util/managedfields. This
//! module is pure: it maps objects and managers to new managers, or to a conflict.
//!
//! Invariant: a manager that changes a field takes it from all other managers, and an apply prunes
//! only fields that its manager alone owned.

mod cap;
mod conflict;
mod element;
mod merge;
mod scale;
mod set;
mod shape;
mod validate;
mod versions;
mod walk;

pub use element::{Element, Malformed};
pub use merge::overlaid;
pub use set::FieldSet;
pub use versions::Versions;

use super::{Status, Str, Timestamp, Value};
use conflict::Conflict;
use orrery_sim::{SharedSort, Time, VecMap, VecSet};
use walk::Comparison;

/// The field manager of a request.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Manager {
    /// The manager's name, such as `kubectl-client-side-apply`.
    pub name: Str,
    /// Whether the operation is `Apply` rather than `Update`.
    pub applies: bool,
    /// The subresource being written; empty for the main resource.
    pub subresource: &'static str,
}

/// One entry of `metadata.managedFields`.
#[derive(Clone, PartialEq, Debug)]
struct Entry {
    manager: Str,
    applies: bool,
    api_version: Str,
    subresource: Str,
    time: Option<Str>,
    fields: FieldSet,
}

/// The `managedFields` entries of one object.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Managers(Vec<Entry>);

/// The arguments of a server-side apply.
#[derive(Clone, Copy, Debug)]
pub struct Apply<'a> {
    /// The applied configuration.
    pub config: &'a Value,
    /// Whether to take ownership of conflicting fields.
    pub force: bool,
    /// The last configuration from client-side `kubectl apply`. Fields that still match it can be
    /// taken over without `force`.
    pub last_applied: Option<&'a Value>,
}

/// The result of a server-side apply.
#[derive(Clone, Debug)]
pub struct Applied {
    /// The merged object.
    pub object: Value,
    /// The updated field managers.
    pub managers: Managers,
}

/// The fields that never have a manager. Models NewStripMetaManager.
const STRIPPED: [&[&str]; 10] = [
    &["apiVersion"],
    &["kind"],
    &["metadata"],
    &["metadata", "name"],
    &["metadata", "namespace"],
    &["metadata", "creationTimestamp"],
    &["metadata", "selfLink"],
    &["metadata", "uid"],
    &["metadata", "generation"],
    &["metadata", "resourceVersion"],
];

/// Validates an apply configuration against its schema. Returns the error message, or `None` if it
/// is valid.
pub fn validation_error(versions: Versions<'_>, config: &Value) -> Option<String> {
    validate::validation_error(config, versions.shape(&versions.requested())?)
}

impl Managers {
    /// Parses `metadata.managedFields`, or returns `None` if it is malformed. Models
    /// DecodeManagedFields.
    pub fn load(list: &Value) -> Option<Self> {
        let mut managers = Self::default();
        for entry in list.items() {
            let entry = Entry::decode(entry)?;
            let identifier = entry.identifier();
            match managers.0.iter_mut().find(|existing| existing.identifier() == identifier) {
                Some(existing) => *existing = entry,
                None => managers.0.push(entry),
            }
        }
        Some(managers)
    }

    /// Encodes `metadata.managedFields`: appliers before updaters, each oldest first.
    pub fn to_value(&self) -> Value {
        let mut sorted: Vec<&Entry> = self.0.iter().collect();
        sorted.shared_sort_by(|a, b| a.sort_key().cmp(&b.sort_key()));
        sorted.into_iter().map(Entry::encode).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records that `manager` updated the object from `old` to `new`. Models the Update of
    /// managedFieldsUpdater.
    pub fn update(
        &mut self,
        versions: Versions<'_>,
        manager: &Manager,
        (old, new): (&Value, &Value),
        now: Time,
    ) {
        self.reconcile(versions);
        let mut changes = Changes { versions, manager, old, new, cache: VecMap::new() };
        self.release_changed_fields(&mut changes, None);
        let request_version = versions.requested();
        let changed = changes
            .in_version(&request_version)
            .map(|comparison| comparison.modified.union(&comparison.added));
        let changed = strip_meta(changed.unwrap_or_default());
        if !changed.is_empty() {
            let entry = self.entry(manager, &request_version);
            entry.fields = entry.fields.union(&changed);
            entry.time = Some(Timestamp::at(now).to_string().into());
        }
        self.cap();
    }

    /// Applies a configuration to `live` as `manager`.
    ///
    /// # Errors
    ///
    /// Returns a conflict if the apply would change fields that other managers own.
    pub fn apply(
        &self,
        versions: Versions<'_>,
        manager: &Manager,
        live: &Value,
        apply: Apply<'_>,
        now: Time,
    ) -> Result<Applied, Status> {
        let applied = |force| self.try_apply(versions, manager, live, (apply.config, force), now);
        let conflicts = match applied(apply.force) {
            Ok(applied) => return Ok(applied),
            Err(conflicts) => conflicts,
        };
        let Some(allowed) =
            apply.last_applied.and_then(|last| allowed_conflicts(versions, last, live))
        else {
            return Err(conflict::conflict_error(conflicts));
        };
        let remaining = conflicts.into_iter().filter_map(|conflict| conflict.without(&allowed));
        let remaining: Vec<Conflict> = remaining.collect();
        if !remaining.is_empty() {
            return Err(conflict::conflict_error(remaining));
        }
        applied(true).map_err(conflict::conflict_error)
    }

    /// Models Updater.Apply.
    fn try_apply(
        &self,
        versions: Versions<'_>,
        manager: &Manager,
        live: &Value,
        (config, force): (&Value, bool),
        now: Time,
    ) -> Result<Applied, Vec<Conflict>> {
        let request_version = versions.requested();
        let shape = versions.shape(&request_version).unwrap_or(shape::Shape::Deduced);
        let mut managers = self.clone();
        managers.reconcile(versions);
        let mut set = walk::to_field_set(config, shape);
        versions.reset(&mut set, manager.subresource);
        let entry = managers.entry(manager, &request_version);
        let last = std::mem::replace(&mut entry.fields, set);
        let last_version = std::mem::replace(&mut entry.api_version, request_version.clone());
        let merged = merge::merged(live, config, shape);
        let object = managers.prune(versions, merged, (&last, &last_version));
        let mut changes =
            Changes { versions, manager, old: live, new: &object, cache: VecMap::new() };
        let conflicts = managers.release_changed_fields(&mut changes, Some(manager));
        if !force && !conflicts.is_empty() {
            return Err(conflicts);
        }
        let entry = managers.entry(manager, &request_version);
        entry.fields = strip_meta(std::mem::take(&mut entry.fields));
        if object != *live {
            entry.time = Some(Timestamp::at(now).to_string().into());
        }
        managers.0.retain(|entry| !entry.fields.is_empty());
        Ok(Applied { object, managers })
    }

    /// Removes the changed fields from every entry but the Apply entry of `manager`, and returns
    /// the conflicts.
    fn release_changed_fields(
        &mut self,
        changes: &mut Changes<'_>,
        manager: Option<&Manager>,
    ) -> Vec<Conflict> {
        let mut conflicts = Vec::new();
        for entry in self
            .0
            .iter_mut()
            .filter(|entry| !manager.is_some_and(|manager| entry.is_applier(manager)))
        {
            // An entry for a version that is no longer served loses its fields.
            let Some(comparison) = changes.in_version(&entry.api_version) else {
                entry.fields = FieldSet::default();
                continue;
            };
            let conflicting =
                entry.fields.intersection(&comparison.modified.union(&comparison.added));
            if !conflicting.is_empty() {
                conflicts.push(Conflict::new(entry, &conflicting));
            }
            entry.fields = entry.fields.without(&conflicting).without(&comparison.removed);
        }
        self.0.retain(|entry| !entry.fields.is_empty());
        conflicts
    }

    /// Drops entries for versions that no longer exist, and collapses ownership of fields that have
    /// become atomic. Models reconcileManagedFieldsWithSchemaChanges.
    fn reconcile(&mut self, versions: Versions<'_>) {
        self.0.retain_mut(|entry| {
            let shape = versions.shape(&entry.api_version);
            if let Some(shape) = shape {
                entry.fields = entry.fields.reconciled(shape);
            }
            shape.is_some()
        });
    }

    /// Removes from `merged` the fields that the applier last applied and that no manager owns now.
    /// Models Updater.prune.
    fn prune(
        &self,
        versions: Versions<'_>,
        merged: Value,
        (last, last_version): (&FieldSet, &str),
    ) -> Value {
        let Some(shape) = versions.shape(last_version).filter(|_| !last.is_empty()) else {
            return merged;
        };
        let request_version = versions.requested();
        let full = versions.convert(merged, last_version);
        let last = last.with_parents(shape);
        let mut remaining = walk::remove_items(&full, &last, shape);
        let others = self.0.iter().map(|entry| &*entry.api_version);
        let mut seen = VecSet::new();
        for version in std::iter::once(last_version).chain(others) {
            let Some(shape) = versions.shape(version).filter(|_| seen.insert(version)) else {
                continue;
            };
            let managed = self.0.iter().filter(|entry| entry.api_version == version);
            let managed = managed.fold(FieldSet::default(), |all, entry| all.union(&entry.fields));
            let full = versions.convert(full.clone(), version);
            let kept = walk::to_field_set(&versions.convert(remaining, version), shape)
                .with_parents(shape);
            let kept = kept.union(&managed.with_parents(shape));
            let unowned = walk::to_field_set(&full, shape).with_parents(shape).without(&kept);
            remaining = walk::remove_items(&full, &unowned, shape);
        }
        // Only fields that the applier previously owned may be pruned.
        let kept = walk::to_field_set(&versions.convert(remaining, last_version), shape)
            .with_parents(shape);
        let unowned = walk::to_field_set(&full, shape).with_parents(shape).without(&kept);
        versions.convert(
            walk::remove_items(&full, &unowned.intersection(&last), shape),
            &request_version,
        )
    }

    /// Returns the entry of `manager`, creating it if needed. Updaters have one entry per API
    /// version.
    fn entry(&mut self, manager: &Manager, api_version: &Str) -> &mut Entry {
        let is_match = |entry: &Entry| match manager.applies {
            true => entry.is_applier(manager),
            false => {
                !entry.applies
                    && entry.manager == manager.name
                    && entry.subresource == manager.subresource
                    && entry.api_version == *api_version
            }
        };
        let at = self.0.iter().position(is_match).unwrap_or_else(|| {
            self.0.push(Entry {
                manager: manager.name.clone(),
                applies: manager.applies,
                api_version: api_version.clone(),
                subresource: Str::new_static(manager.subresource),
                time: None,
                fields: FieldSet::default(),
            });
            self.0.len() - 1
        });
        &mut self.0[at]
    }
}

/// The diff between two states of an object, computed lazily per API version.
struct Changes<'a> {
    versions: Versions<'a>,
    manager: &'a Manager,
    old: &'a Value,
    new: &'a Value,
    cache: VecMap<Str, Option<Comparison>>,
}

impl Changes<'_> {
    /// Returns the diff in `version`, or `None` if that version does not exist.
    fn in_version(&mut self, version: &Str) -> Option<&Comparison> {
        let cached = self.cache.entry(version.clone()).or_insert_with(|| {
            let shape = self.versions.shape(version)?;
            let convert = |object: &Value| self.versions.convert(object.clone(), version);
            let mut comparison = walk::compare(&convert(self.old), &convert(self.new), shape);
            for set in [&mut comparison.added, &mut comparison.modified, &mut comparison.removed] {
                self.versions.reset(set, self.manager.subresource);
            }
            Some(comparison)
        });
        cached.as_ref()
    }
}

impl Entry {
    fn decode(value: &Value) -> Option<Self> {
        let text = |field: &str| Str::from(value.at(field).text());
        let operation = value.at("operation").text();
        let is_valid = matches!(operation, "Apply" | "Update")
            && value.at("fieldsType").text() == "FieldsV1"
            && !value.at("apiVersion").text().is_empty();
        let fields = match value.at("fieldsV1") {
            Value::Null => FieldSet::default(),
            fields => FieldSet::load(fields).ok()?,
        };
        is_valid.then(|| Self {
            manager: text("manager"),
            applies: operation == "Apply",
            api_version: text("apiVersion"),
            subresource: text("subresource"),
            time: value.at("time").as_str().map(Str::from),
            fields,
        })
    }

    fn encode(&self) -> Value {
        let operation = if self.applies { "Apply" } else { "Update" };
        let mut value = Value::map([
            ("apiVersion", Value::from(self.api_version.clone())),
            ("fieldsType", "FieldsV1".into()),
            ("fieldsV1", self.fields.dump()),
            ("operation", operation.into()),
        ]);
        for (name, text) in [("manager", &self.manager), ("subresource", &self.subresource)] {
            if !text.is_empty() {
                *value.entry(name) = text.clone().into();
            }
        }
        if let Some(time) = &self.time {
            *value.entry("time") = time.clone().into();
        }
        value
    }

    /// Models sortEncodedManagedFields.
    fn sort_key(&self) -> (bool, &Option<Str>, &str, &str, &str) {
        (!self.applies, &self.time, &self.manager, &self.api_version, &self.subresource)
    }

    fn is_applier(&self, manager: &Manager) -> bool {
        manager.applies
            && self.applies
            && self.manager == manager.name
            && self.subresource == manager.subresource
    }

    /// Models BuildManagerIdentifier.
    fn identifier(&self) -> String {
        conflict::identifier(self)
    }
}

/// Migrates the fields of updater `from` to applier `to`. Returns `None` if `list` is malformed or
/// has no such updater. Models client-go/util/csaupgrade UpgradeManagedFields.
pub fn upgraded(list: &Value, from: &str, to: &str) -> Option<Value> {
    let mut managers = Managers::load(list)?;
    let is_old = |e: &Entry| e.manager == from && !e.applies && e.subresource.is_empty();
    let first = managers.0.iter().position(is_old)?;
    let is_new = |e: &Entry| e.manager == to && e.applies && e.subresource.is_empty();
    let at = managers.0.iter().position(is_new).unwrap_or(first);
    let version = managers.0[at].api_version.clone();
    let old = managers.0.iter().find(|e| is_old(e) && e.api_version == version);
    let fields = old.map(|old| managers.0[at].fields.union(&old.fields));
    let entry = &mut managers.0[at];
    entry.fields = fields.unwrap_or_else(|| entry.fields.clone());
    (entry.manager, entry.applies) = (to.into(), true);
    managers.0.retain(|entry| !is_old(entry));
    Some(managers.to_value())
}

fn strip_meta(mut set: FieldSet) -> FieldSet {
    STRIPPED.iter().for_each(|path| set.dismiss(path));
    set
}

/// Returns the paths of the last-applied fields that are unchanged in `live`, or `None` if
/// `applied` is invalid or has another API version. Models allowedConflictsFromLastApplied.
fn allowed_conflicts(
    versions: Versions<'_>,
    applied: &Value,
    live: &Value,
) -> Option<VecSet<String>> {
    let request_version = versions.requested();
    let shape = versions
        .shape(&request_version)
        .filter(|_| applied.at("apiVersion").text() == request_version)?;
    if validate::validation_error(applied, shape).is_some() {
        return None;
    }
    let changes = walk::compare(applied, live, shape);
    let set =
        walk::to_field_set(applied, shape).without(&changes.modified).without(&changes.removed);
    Some(set.without(&changes.added).paths().into_iter().collect())
}

/// The annotation in which client-side apply stores the last applied configuration.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

#[cfg(test)]
mod tests;
