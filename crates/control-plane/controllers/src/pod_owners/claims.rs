//! StatefulSet `volumeClaimTemplates`: per-pod PersistentVolumeClaims and their retention policy.
//!
//! Models pkg/controller/statefulset/{stateful_set_utils,stateful_pod_control}.go.

use super::{OwnerView, body};
use crate::ownership::{controller_ref, metadata_update};
use orrery_api::rpc::Call;
use orrery_api::types::{OwnerReference, Pod};
use orrery_api::{Key, List, Object, Resource, Str, Value};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;

fn templates<'a>(view: &OwnerView<'a>) -> &'a [Value] {
    view.value.at_path(&["spec", "volumeClaimTemplates"]).items()
}

/// Returns a template's name and the name of its claim for `pod`.
fn names(template: &Value, pod: &str) -> (Str, Str) {
    let name = template.at_path(&["metadata", "name"]).text();
    (name.into(), [name, "-", pod].concat().into())
}

/// Returns whether the retention policy `when` (`whenDeleted` or `whenScaled`) is `Delete`.
fn are_deleted(view: &OwnerView<'_>, when: &str) -> bool {
    let policy = view.value.at_path(&["spec", "persistentVolumeClaimRetentionPolicy"]);
    policy.at(when).text() == "Delete"
}

/// Returns a pod's existing claims.
fn existing<'a>(view: &OwnerView<'a>, pod: &str) -> impl Iterator<Item = &'a Object> {
    let namespace = view.owner.namespace();
    let claims = view.caches.of(CLAIMS);
    let claim = move |template| claims.get(&Key::new(namespace, &names(template, pod).1));
    templates(view).iter().filter_map(claim)
}

/// Returns the name of a terminating claim of the pod, which blocks the pod's creation.
pub(super) fn terminating<'a>(view: &OwnerView<'a>, pod: &str) -> Option<&'a str> {
    existing(view, pod).find(|claim| claim.meta().is_deleting()).map(Object::name)
}

/// Returns whether a deleted pod still has claims that are due to be deleted with it. Models
/// PodClaimIsStale.
pub(super) fn are_stale(view: &OwnerView<'_>, pod: &str) -> bool {
    let is_pod = |owner: &OwnerReference| owner.kind == "Pod" && owner.name == pod;
    are_deleted(view, "whenScaled")
        && existing(view, pod).any(|claim| claim.meta().owner_references.iter().any(is_pod))
}

/// Builds the claims of a pod that do not exist yet.
pub(super) fn missing(view: &OwnerView<'_>, pod: &str) -> Vec<Object> {
    let namespace = view.owner.namespace();
    let exists = |name: &Str| view.caches.of(CLAIMS).get(&Key::new(namespace, name)).is_some();
    let named = templates(view).iter().map(|template| (template, names(template, pod).1));
    let claim = |(template, name): (&Value, Str)| {
        let mut claim = template.clone();
        let meta = claim.entry("metadata");
        *meta.entry("name") = name.into();
        *meta.entry("namespace") = namespace.into();
        let labels = view.value.at_path(&["spec", "selector", "matchLabels"]);
        for (key, value) in labels.as_map().into_iter().flat_map(|labels| labels.iter()) {
            *meta.entry("labels").entry(key) = value.clone();
        }
        let claim = Object::load(CLAIMS, &claim);
        if !are_deleted(view, "whenDeleted") {
            return claim;
        }
        claim.with_meta(|meta| meta.owner_references = [controller_ref(view.owner)].into())
    };
    named.filter(|(_, name)| !exists(name)).map(claim).collect()
}

/// Returns the pod with a volume for each of its claims.
pub(super) fn with_claim_volumes(view: &OwnerView<'_>, pod: Object) -> Object {
    if templates(view).is_empty() {
        return pod;
    }
    let volume = |template: &Value| {
        let (name, claim) = names(template, pod.name());
        let claim = Value::map([("claimName", Value::from(claim))]);
        Value::map([("name", name.into()), ("persistentVolumeClaim", claim)])
    };
    let claimed: Vec<Value> = templates(view).iter().map(volume).collect();
    let mut spec = (*body(&pod).spec).clone();
    let is_retained =
        |retained: &&Value| claimed.iter().all(|claim| claim.at("name") != retained.at("name"));
    let retained: Vec<Value> = spec.volumes.iter().filter(is_retained).cloned().collect();
    spec.volumes = claimed.into_iter().chain(retained).collect();
    pod.with_body(Pod { spec: spec.into(), ..Pod::default() })
}

/// Returns the updates that make a pod's claims owned by the pod, the set or neither, according to
/// the retention policy. `is_condemned` means that a scale-down removes the pod. Models
/// updateClaimOwnerRefForSetAndPod.
pub(super) fn owner_ref_updates(
    view: &OwnerView<'_>,
    pod: &Object,
    is_condemned: bool,
) -> Vec<Call> {
    if templates(view).is_empty() {
        return Vec::new();
    }
    let owner = if is_condemned && are_deleted(view, "whenScaled") {
        Some(pod)
    } else if are_deleted(view, "whenDeleted") {
        Some(view.owner)
    } else {
        None
    };
    // A claim owned by an object with the same name but another UID is left to the garbage
    // collector.
    let is_stale = |other: &OwnerReference| {
        [pod, view.owner].iter().any(|candidate| {
            let same_name =
                other.kind == candidate.resource().info().kind && other.name == candidate.name();
            same_name && other.uid != candidate.uid()
        })
    };
    let claims = existing(view, pod.name())
        .filter(|claim| !claim.meta().owner_references.iter().any(is_stale));
    let update = |claim: &Object| {
        let before = &claim.meta().owner_references;
        let is_other =
            |owner: &&OwnerReference| ![pod.uid(), view.owner.uid()].contains(&owner.uid);
        let others = before.iter().filter(is_other).cloned();
        let owners: List<_> = others.chain(owner.map(controller_ref)).collect();
        // An object can have only one controller, so a claim that has another one is not changed.
        let is_valid = owners.iter().filter(|owner| owner.controller == Some(true)).count() < 2;
        let call = || metadata_update(claim, |meta| meta.owner_references = owners.clone());
        (owners != *before && is_valid).then(call)
    };
    claims.filter_map(update).collect()
}

/// Tells cheaply which replicas need no [`owner_ref_updates`].
pub(super) struct ClaimOwners<'a> {
    claims: &'a orrery_client::Informer,
    /// Whether the StatefulSet owns claims, or should.
    is_set_an_owner: bool,
}

impl<'a> ClaimOwners<'a> {
    pub(super) fn of(view: &OwnerView<'a>) -> Self {
        let claims = view.caches.of(CLAIMS);
        let owns_claims = claims.owned_by(view.owner.uid()).next().is_some();
        Self { claims, is_set_an_owner: owns_claims || are_deleted(view, "whenDeleted") }
    }

    /// Returns whether the owners of the claims of `replica`, which is not condemned, may change.
    pub(super) fn may_change(&self, replica: &Object) -> bool {
        self.is_set_an_owner || self.claims.owned_by(replica.uid()).next().is_some()
    }
}
