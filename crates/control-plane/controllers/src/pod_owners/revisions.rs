//! ControllerRevisions: the pod template history of a DaemonSet or StatefulSet.
//!
//! Models pkg/controller/history and its use by DaemonSets and StatefulSets.
//!
//! Invariant: the newest revision holds the current template.

use crate::ownership::{adopt_patch, controller_ref};
use orrery_api::names::{pod_template_hash, revision_hash};
use orrery_api::rpc::{Call, DeleteOptions, Part, Payload};
use orrery_api::types::{ObjectMeta, PodTemplateSpec};
use orrery_api::{Codec, Object, Resource, Str, Value};

use super::{OwnerView, selector};
use orrery_sim::SharedSort;

/// The label that identifies a pod's revision.
pub(super) const HASH_LABEL: &str = "controller-revision-hash";

/// The revisions of an owner, oldest first.
pub(super) struct Revisions {
    all: Vec<(i64, Object, Value)>,
    /// An orphaned revision that matches the owner's selector.
    orphan: Option<Object>,
}

impl Revisions {
    /// Reads the owner's revisions from the cache.
    pub(super) fn of(view: &OwnerView<'_>) -> Self {
        let owned = view.caches.controlled_by(Resource::CONTROLLERREVISIONS, view.owner.uid());
        let entry = |object: &Object| {
            let value = object.to_value();
            (value.at("revision").as_int().unwrap_or(0), object.clone(), value)
        };
        let mut all: Vec<_> = owned.map(entry).collect();
        all.shared_sort_by_key(|(number, ..)| *number);
        let selector = selector(view.owner);
        let is_adoptable = |object: &&Object| {
            let labels = &object.meta().labels;
            object.meta().controller().is_none()
                && selector.as_ref().is_some_and(|selector| selector.matches(labels))
        };
        let existing = view.caches.of(Resource::CONTROLLERREVISIONS).objects();
        let orphan = existing.in_namespace(view.owner.namespace()).find(is_adoptable).cloned();
        Self { all, orphan }
    }

    /// Returns whether the owner has a revision with this name.
    pub(super) fn has(&self, name: &str) -> bool {
        self.all.iter().any(|(_, object, _)| object.name() == name)
    }

    /// Returns the newest revision if it holds the current template; otherwise the request that
    /// must be sent first.
    pub(super) fn newest<'a>(&'a self, view: &OwnerView<'a>) -> Result<&'a Object, Box<Call>> {
        if let Some(orphan) = &self.orphan {
            return Err(Box::new(adopt_patch(view.owner, orphan)));
        }
        let mut template = view.value.at_path(&["spec", "template"]).clone();
        *template.entry("$patch") = "replace".into();
        let data = Value::map([("spec", Value::map([("template", template)]))]);
        let next = self.all.last().map_or(0, |(number, ..)| *number) + 1;
        match self.all.iter().rposition(|(_, _, value)| *value.at("data") == data) {
            Some(at) if at + 1 == self.all.len() => Ok(&self.all[at].1),
            // On a rollback, the old revision gets the next revision number.
            Some(at) => {
                let (_, object, value) = &self.all[at];
                let mut value = value.clone();
                *value.entry("revision") = next.into();
                let resource = Resource::CONTROLLERREVISIONS;
                let body = Object::load(resource, &value).at_revision(object.revision);
                let key = object.key();
                let body = Payload::Object(body);
                Err(Box::new(Call::Update { resource, key, part: Part::Main, body }))
            }
            None => find_or_create(view, data, next),
        }
    }

    /// Returns a revision's template, or the current template if the revision is unknown.
    pub(super) fn template<'a>(&'a self, name: &str, view: &OwnerView<'a>) -> &'a Value {
        let found = self.all.iter().find(|(_, object, _)| object.name() == name);
        match found {
            Some((_, _, value)) => value.at_path(&["data", "spec", "template"]),
            None => view.value.at_path(&["spec", "template"]),
        }
    }

    /// Returns deletions for the unused revisions beyond `revisionHistoryLimit`. For DaemonSets,
    /// old revisions still in use count toward the limit. Models truncateHistory and
    /// cleanupHistory.
    pub(super) fn truncate_history(&self, view: &OwnerView<'_>, kept: &[&str]) -> Vec<Call> {
        let limit = view.value.at_path(&["spec", "revisionHistoryLimit"]).as_int().unwrap_or(10);
        let is_used = |object: &Object| {
            kept.contains(&object.name())
                || view.pods.iter().any(|pod| revision_of(pod) == hash_of(object))
        };
        let unused: Vec<&Object> =
            self.all.iter().map(|(_, object, _)| object).filter(|o| !is_used(o)).collect();
        let counted = match view.owner.resource() {
            Resource::DAEMONSETS => self.all.len() - 1,
            _ => unused.len(),
        };
        let count = counted.saturating_sub(limit.max(0) as usize).min(unused.len());
        let delete = |object: &&Object| Call::Delete {
            resource: Resource::CONTROLLERREVISIONS,
            key: object.key(),
            options: DeleteOptions::default(),
        };
        unused[..count].iter().map(delete).collect()
    }
}

/// Returns an existing revision with the same name and data, even if it has another owner.
/// Otherwise returns the request that creates the revision or, on a name collision, increments
/// `collisionCount`. Models CreateControllerRevision and snapshot.
fn find_or_create<'a>(
    view: &OwnerView<'a>,
    data: Value,
    number: i64,
) -> Result<&'a Object, Box<Call>> {
    let revision = revision(view, data, number);
    let existing = view.caches.of(Resource::CONTROLLERREVISIONS).get(&revision.key());
    let data = |object: &Object| object.to_value().at("data").clone();
    let resource = revision.resource();
    let namespace = revision.meta().namespace.clone();
    match existing {
        None => {
            Err(Box::new(Call::Create { resource, namespace, body: Payload::Object(revision) }))
        }
        Some(existing) if data(existing) == data(&revision) => Ok(existing),
        Some(_) => {
            let mut value = view.value.clone();
            let count = value.entry_path(&["status", "collisionCount"]);
            *count = (count.as_int().unwrap_or(0) + 1).into();
            let resource = view.owner.resource();
            let key = view.owner.key();
            let body = Object::load(resource, &value).at_revision(view.owner.revision);
            let part = Part::Status;
            let body = Payload::Object(body);
            Err(Box::new(Call::Update { resource, key, part, body }))
        }
    }
}

/// Builds a revision, copying the owner's annotations (such as the change cause). Models
/// newRevision of StatefulSets and snapshot of DaemonSets.
fn revision(view: &OwnerView<'_>, data: Value, number: i64) -> Object {
    let template = PodTemplateSpec::load(view.value.at_path(&["spec", "template"]));
    let collisions = view.value.at_path(&["status", "collisionCount"]).as_int();
    let (label, hash) = match view.owner.resource() {
        Resource::DAEMONSETS => {
            (HASH_LABEL, pod_template_hash(&template, collisions.map(|count| count as i32)))
        }
        _ => ("controller.kubernetes.io/hash", revision_hash(&data, collisions.unwrap_or(0))),
    };
    let name: Str = format!("{}-{hash}", view.owner.name()).into();
    let meta = ObjectMeta {
        name: name.clone(),
        namespace: view.owner.meta().namespace.clone(),
        owner_references: [controller_ref(view.owner)].into(),
        labels: template.metadata.labels.with(label, hash),
        annotations: view.owner.meta().annotations.clone(),
        ..ObjectMeta::default()
    };
    let resource = Resource::CONTROLLERREVISIONS;
    let mut value =
        Value::map([("data", data), ("metadata", meta.dump()), ("revision", number.into())]);
    *value.entry("apiVersion") = resource.api_version().into();
    *value.entry("kind") = resource.info().kind.into();
    Object::load(resource, &value)
}

/// Returns a revision's hash, the last segment of its name. DaemonSet pods are labeled with it.
pub(super) fn hash_of(revision: &Object) -> &str {
    after_last_dash(revision.name())
}

fn after_last_dash(text: &str) -> &str {
    &text[text.bytes().rposition(|byte| byte == b'-').map_or(0, |at| at + 1)..]
}

/// Returns the hash of a pod's revision. The label holds the hash for DaemonSets and the full
/// revision name for StatefulSets.
pub(super) fn revision_of(pod: &Object) -> &str {
    after_last_dash(pod.meta().label(HASH_LABEL).unwrap_or_default())
}
