//! Server-side apply and field ownership (`metadata.managedFields`).
//!
//! Models sigs.k8s.io/structured-merge-diff/merge and apimachinery/pkg/util/managedfields. This
//! module is pure: it maps objects and managers to new managers, or to a conflict.
//!
//! Invariant: a manager that changes a field takes it from all other managers, and an apply prunes
//! only fields that its manager alone owned.

mod cap;
mod check;
mod conflict;
mod element;
mod merge;
mod scale;
mod set;
mod shape;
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
pub fn mistakes(versions: Versions<'_>, config: &Value) -> Option<String> {
    check::mistakes(config, versions.shape(&versions.asked())?)
}

impl Managers {
    /// Parses `metadata.managedFields`, or returns `None` if it is malformed. Models
    /// DecodeManagedFields.
    pub fn load(list: &Value) -> Option<Self> {
        let mut managers = Self::default();
        for entry in list.items() {
            let entry = Entry::load(entry)?;
            let identity = entry.identity();
            match managers.0.iter_mut().find(|known| known.identity() == identity) {
                Some(known) => *known = entry,
                None => managers.0.push(entry),
            }
        }
        Some(managers)
    }

    /// Encodes `metadata.managedFields`: appliers before updaters, each oldest first.
    pub fn to_value(&self) -> Value {
        let mut sorted: Vec<&Entry> = self.0.iter().collect();
        sorted.shared_sort_by(|a, b| a.order().cmp(&b.order()));
        sorted.into_iter().map(Entry::dump).collect()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records that `manager` updated the object from `old` to `new`. Models the Update of
    /// managedFieldsUpdater.
    pub fn update(
        &mut self,
        versions: Versions<'_>,
        by: &Manager,
        (old, new): (&Value, &Value),
        now: Time,
    ) {
        self.reconcile(versions);
        let mut changes = Changes { versions, by, old, new, known: VecMap::new() };
        self.take(&mut changes, None);
        let asked = versions.asked();
        let own = changes.seen_in(&asked).map(|found| found.modified.union(&found.added));
        let own = stripped(own.unwrap_or_default());
        if !own.is_empty() {
            let entry = self.entry(by, &asked);
            entry.fields = entry.fields.union(&own);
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
        by: &Manager,
        live: &Value,
        apply: Apply<'_>,
        now: Time,
    ) -> Result<Applied, Status> {
        let applied = |force| self.applied(versions, by, live, (apply.config, force), now);
        let conflicts = match applied(apply.force) {
            Ok(applied) => return Ok(applied),
            Err(conflicts) => conflicts,
        };
        let Some(allowed) = apply.last_applied.and_then(|last| unchanged(versions, last, live))
        else {
            return Err(conflict::refusal(conflicts));
        };
        let left = conflicts.into_iter().filter_map(|conflict| conflict.without(&allowed));
        let left: Vec<Conflict> = left.collect();
        if !left.is_empty() {
            return Err(conflict::refusal(left));
        }
        applied(true).map_err(conflict::refusal)
    }

    /// Models Updater.Apply.
    fn applied(
        &self,
        versions: Versions<'_>,
        by: &Manager,
        live: &Value,
        (config, force): (&Value, bool),
        now: Time,
    ) -> Result<Applied, Vec<Conflict>> {
        let asked = versions.asked();
        let shape = versions.shape(&asked).unwrap_or(shape::Shape::Free);
        let mut managers = self.clone();
        managers.reconcile(versions);
        let mut set = walk::set_of(config, shape);
        versions.reset(&mut set, by.subresource);
        let entry = managers.entry(by, &asked);
        let last = std::mem::replace(&mut entry.fields, set);
        let last_version = std::mem::replace(&mut entry.api_version, asked.clone());
        let merged = merge::merged(live, config, shape);
        let object = managers.pruned(versions, merged, (&last, &last_version));
        let mut changes = Changes { versions, by, old: live, new: &object, known: VecMap::new() };
        let conflicts = managers.take(&mut changes, Some(by));
        if !force && !conflicts.is_empty() {
            return Err(conflicts);
        }
        let entry = managers.entry(by, &asked);
        entry.fields = stripped(std::mem::take(&mut entry.fields));
        if object != *live {
            entry.time = Some(Timestamp::at(now).to_string().into());
        }
        managers.0.retain(|entry| !entry.fields.is_empty());
        Ok(Applied { object, managers })
    }

    /// Removes the changed fields from every entry but the Apply entry of `manager`, and returns
    /// the conflicts.
    fn take(&mut self, changes: &mut Changes<'_>, by: Option<&Manager>) -> Vec<Conflict> {
        let mut conflicts = Vec::new();
        for entry in self.0.iter_mut().filter(|entry| !by.is_some_and(|by| entry.is_applier(by))) {
            // An entry for a version that is no longer served loses its fields.
            let Some(found) = changes.seen_in(&entry.api_version) else {
                entry.fields = FieldSet::default();
                continue;
            };
            let clash = entry.fields.intersection(&found.modified.union(&found.added));
            if !clash.is_empty() {
                conflicts.push(Conflict::new(entry, &clash));
            }
            entry.fields = entry.fields.without(&clash).without(&found.removed);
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
    fn pruned(
        &self,
        versions: Versions<'_>,
        merged: Value,
        (last, last_version): (&FieldSet, &str),
    ) -> Value {
        let Some(shape) = versions.shape(last_version).filter(|_| !last.is_empty()) else {
            return merged;
        };
        let asked = versions.asked();
        let whole = versions.shown(merged, last_version);
        let last = last.with_parents(shape);
        let mut left = walk::removed(&whole, &last, shape);
        let others = self.0.iter().map(|entry| &*entry.api_version);
        let mut seen = VecSet::new();
        for version in std::iter::once(last_version).chain(others) {
            let Some(shape) = versions.shape(version).filter(|_| seen.insert(version)) else {
                continue;
            };
            let managed = self.0.iter().filter(|entry| entry.api_version == version);
            let managed = managed.fold(FieldSet::default(), |all, entry| all.union(&entry.fields));
            let whole = versions.shown(whole.clone(), version);
            let kept = walk::set_of(&versions.shown(left, version), shape).with_parents(shape);
            let kept = kept.union(&managed.with_parents(shape));
            let gone = walk::set_of(&whole, shape).with_parents(shape).without(&kept);
            left = walk::removed(&whole, &gone, shape);
        }
        // Only fields that the applier previously owned may be pruned.
        let kept = walk::set_of(&versions.shown(left, last_version), shape).with_parents(shape);
        let gone = walk::set_of(&whole, shape).with_parents(shape).without(&kept);
        versions.shown(walk::removed(&whole, &gone.intersection(&last), shape), &asked)
    }

    /// Returns the entry of `manager`, creating it if needed. Updaters have one entry per API
    /// version.
    fn entry(&mut self, by: &Manager, api_version: &Str) -> &mut Entry {
        let is_it = |entry: &Entry| match by.applies {
            true => entry.is_applier(by),
            false => {
                !entry.applies
                    && entry.manager == by.name
                    && entry.subresource == by.subresource
                    && entry.api_version == *api_version
            }
        };
        let at = self.0.iter().position(is_it).unwrap_or_else(|| {
            self.0.push(Entry {
                manager: by.name.clone(),
                applies: by.applies,
                api_version: api_version.clone(),
                subresource: Str::new_static(by.subresource),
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
    by: &'a Manager,
    old: &'a Value,
    new: &'a Value,
    known: VecMap<Str, Option<Comparison>>,
}

impl Changes<'_> {
    /// Returns the diff in `version`, or `None` if that version does not exist.
    fn seen_in(&mut self, version: &Str) -> Option<&Comparison> {
        let known = self.known.entry(version.clone()).or_insert_with(|| {
            let shape = self.versions.shape(version)?;
            let shown = |object: &Value| self.versions.shown(object.clone(), version);
            let mut found = walk::compare(&shown(self.old), &shown(self.new), shape);
            for set in [&mut found.added, &mut found.modified, &mut found.removed] {
                self.versions.reset(set, self.by.subresource);
            }
            Some(found)
        });
        known.as_ref()
    }
}

impl Entry {
    fn load(value: &Value) -> Option<Self> {
        let text = |field: &str| Str::from(value.at(field).text());
        let operation = value.at("operation").text();
        let is_known = matches!(operation, "Apply" | "Update")
            && value.at("fieldsType").text() == "FieldsV1"
            && !value.at("apiVersion").text().is_empty();
        let fields = match value.at("fieldsV1") {
            Value::Null => FieldSet::default(),
            fields => FieldSet::load(fields).ok()?,
        };
        is_known.then(|| Self {
            manager: text("manager"),
            applies: operation == "Apply",
            api_version: text("apiVersion"),
            subresource: text("subresource"),
            time: value.at("time").as_str().map(Str::from),
            fields,
        })
    }

    fn dump(&self) -> Value {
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
    fn order(&self) -> (bool, &Option<Str>, &str, &str, &str) {
        (!self.applies, &self.time, &self.manager, &self.api_version, &self.subresource)
    }

    fn is_applier(&self, by: &Manager) -> bool {
        by.applies && self.applies && self.manager == by.name && self.subresource == by.subresource
    }

    /// Models BuildManagerIdentifier.
    fn identity(&self) -> String {
        conflict::identity(self)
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

fn stripped(mut set: FieldSet) -> FieldSet {
    STRIPPED.iter().for_each(|path| set.dismiss(path));
    set
}

/// Returns the paths of the last-applied fields that are unchanged in `live`, or `None` if
/// `applied` is invalid or has another API version. Models allowedConflictsFromLastApplied.
fn unchanged(versions: Versions<'_>, applied: &Value, live: &Value) -> Option<VecSet<String>> {
    let asked = versions.asked();
    let shape = versions.shape(&asked).filter(|_| applied.at("apiVersion").text() == asked)?;
    if check::mistakes(applied, shape).is_some() {
        return None;
    }
    let changes = walk::compare(applied, live, shape);
    let set = walk::set_of(applied, shape).without(&changes.modified).without(&changes.removed);
    Some(set.without(&changes.added).paths().into_iter().collect())
}

/// The annotation in which client-side apply stores the last applied configuration.
pub const LAST_APPLIED: &str = "kubectl.kubernetes.io/last-applied-configuration";

#[cfg(test)]
mod tests;
