//! Rollout history: a workload has one revision per pod template it has had. Revisions are
//! ReplicaSets for a Deployment, and ControllerRevisions for a DaemonSet or StatefulSet.
//!
//! Models kubectl/pkg/util/deployment/deployment.go and polymorphichelpers/history.go. Invariant: a
//! revision belongs to its controller owner; matching labels are not enough.

use super::error::Error;
use super::step::{Ctx, Flow};
use orrery_api::labels::Selector;
use orrery_api::rpc::Selection;
use orrery_api::types::LabelSelector;
use orrery_api::{Codec, Object, Resource, Value};

/// The annotation that holds a ReplicaSet's revision number.
pub const REVISION: &str = "deployment.kubernetes.io/revision";
/// The label that distinguishes pods of different templates.
const HASH_LABEL: &str = "pod-template-hash";

/// Lists the revisions of a workload, ordered by name.
pub fn of(ctx: &mut Ctx<'_>, deployment: &Object) -> Flow<Result<Vec<Object>, Error>> {
    let value = deployment.to_value();
    let resource = match deployment.resource() {
        Resource::DEPLOYMENTS => Resource::REPLICASETS,
        _ => Resource::CONTROLLERREVISIONS,
    };
    let selection = Selection {
        namespace: deployment.namespace().into(),
        labels: Selector::from(&LabelSelector::load(value.at_path(&["spec", "selector"]))),
        ..Selection::all(resource)
    };
    let listed = ctx.list(selection)?;
    let is_owned =
        |set: &&Object| set.meta().controller().is_some_and(|owner| owner.uid == deployment.uid());
    Ok(listed.map(|(sets, _)| sets.iter().filter(is_owned).cloned().collect()))
}

/// Returns the oldest revision that matches the workload's current template. Models
/// FindNewReplicaSet.
pub fn current<'a>(deployment: &Object, sets: &'a [Object]) -> Option<&'a Object> {
    let desired = template(deployment);
    let same = sets.iter().filter(|set| template(set) == desired);
    same.min_by_key(|set| (set.meta().creation_timestamp, set.name().to_owned()))
}

/// Returns whether workloads of this resource have revisions.
pub fn has_history(resource: Resource) -> bool {
    matches!(resource, Resource::DEPLOYMENTS | Resource::DAEMONSETS | Resource::STATEFULSETS)
}

/// Returns the pod template of a workload or revision.
pub fn template_with_hash(object: &Object) -> Value {
    let value = object.to_value();
    if object.resource() != Resource::CONTROLLERREVISIONS {
        return value.at_path(&["spec", "template"]).clone();
    }
    let mut template = value.at_path(&["data", "spec", "template"]).clone();
    template.make_map().remove("$patch");
    template
}

/// Returns the pod template without the `pod-template-hash` label.
pub fn template(object: &Object) -> Value {
    let mut template = template_with_hash(object);
    if let Some(labels) = template.entry("metadata").make_map().get_mut("labels") {
        labels.make_map().remove(HASH_LABEL);
    }
    template
}

/// Returns the revision number, or 0 if it is missing.
pub fn number(revision: &Object) -> i64 {
    if revision.resource() == Resource::CONTROLLERREVISIONS {
        return revision.to_value().at("revision").as_int().unwrap_or(0);
    }
    revision.meta().annotation(REVISION).and_then(|text| text.parse().ok()).unwrap_or(0)
}
