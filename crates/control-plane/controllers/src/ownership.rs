//! Controller references: adopts matching orphans and releases objects that no longer match.
//!
//! Models pkg/controller/controller_ref_manager.go.

use orrery_api::labels::{Matcher, Selector};
use orrery_api::rpc::{Call, Part, Patch, Payload, ResponseBody};
use orrery_api::types::{ObjectMeta, OwnerReference};
use orrery_api::{Object, Status, Str};

use super::controller::Replies;

/// An owner's candidate objects, classified by controller reference and selector.
#[derive(Clone, Debug, Default)]
pub(super) struct Claims {
    /// Objects that the owner controls and selects.
    pub(super) owned: Vec<Object>,
    /// Orphans that the owner selects.
    pub(super) adoptable: Vec<Object>,
    /// Objects that the owner controls but no longer selects.
    pub(super) to_release: Vec<Object>,
}

impl Claims {
    /// Classifies the objects that `owner` controls and the orphans. Models
    /// BaseControllerRefManager.ClaimObject.
    pub(super) fn of<'a>(
        owner: &Object,
        selector: &Selector,
        controlled: impl Iterator<Item = &'a Object>,
        orphans: impl Iterator<Item = &'a Object>,
    ) -> Self {
        let mut claims = Self::default();
        let is_deleting = owner.meta().is_deleting();
        let mut matcher = Matcher::new(selector);
        for object in controlled {
            if matcher.matches(&object.meta().labels) {
                claims.owned.push(object.clone());
            } else if !is_deleting {
                claims.to_release.push(object.clone());
            }
        }
        let adoptable = |object: &&Object| {
            !is_deleting && !object.meta().is_deleting() && selector.matches(&object.meta().labels)
        };
        claims.adoptable.extend(orphans.filter(adoptable).cloned());
        claims
    }

    /// Returns the adopt and release patches.
    pub(super) fn calls(&self, owner: &Object) -> Vec<Call> {
        let adopt = self.adoptable.iter().map(|object| adopt_patch(owner, object));
        adopt.chain(self.to_release.iter().map(|object| release_patch(owner, object))).collect()
    }
}

/// Returns a controller reference to `owner`. Models apimachinery/pkg/apis/meta/v1
/// NewControllerRef.
pub(super) fn controller_ref(owner: &Object) -> OwnerReference {
    OwnerReference {
        api_version: owner.resource().api_version().into(),
        kind: Str::new_static(owner.resource().info().kind),
        name: owner.meta().name.clone(),
        uid: owner.uid(),
        controller: Some(true),
        block_owner_deletion: Some(true),
        ..OwnerReference::default()
    }
}

/// Returns a patch that applies `change` to the metadata of `object`.
pub(super) fn metadata_patch(object: &Object, change: impl FnOnce(&mut ObjectMeta)) -> Call {
    let from = object.meta().clone();
    let mut to = from.clone();
    change(&mut to);
    Call::Patch {
        resource: object.resource(),
        key: object.key(),
        part: Part::Main,
        patch: Patch::Metadata { from: from.into(), to: to.into() },
    }
}

/// Returns an update that applies `change` to the metadata, for controllers that lack the RBAC
/// permission to patch.
pub(super) fn metadata_update(object: &Object, change: impl FnOnce(&mut ObjectMeta)) -> Call {
    Call::Update {
        resource: object.resource(),
        key: object.key(),
        part: Part::Main,
        body: Payload::Object(object.with_meta(change)),
    }
}

/// Returns the uncached read of the owner that precedes any adoption. The cache may not show yet
/// that the owner is being deleted.
pub(super) fn recheck(owner: &Object) -> Call {
    Call::Get { resource: owner.resource(), key: owner.key(), part: Part::Main }
}

/// Checks that the live owner from [`recheck`] has the same UID and is not being deleted. Models
/// pkg/controller/controller_ref_manager.go RecheckDeletionTimestamp.
pub(super) fn can_adopt(owner: &Object, replies: &Replies) -> Result<(), Str> {
    let live = match replies.object() {
        Ok(Some(live)) => live,
        Ok(None) => return Err(Str::new_static("no object in the answer")),
        Err(status) => return Err(status.message.clone()),
    };
    let kind = owner.resource().info().kind;
    let key = owner.key();
    if live.uid() != owner.uid() {
        let got = live.uid();
        let wanted = owner.uid();
        let error = format!("original {kind} {key} is gone: got uid {got}, wanted {wanted}");
        return Err(error.into());
    }
    match live.meta().deletion_timestamp {
        Some(at) => Err(format!("{key} has just been deleted at {at}").into()),
        None => Ok(()),
    }
}

/// Returns the adopted objects from the patch responses, or the first error other than NotFound or
/// Invalid (422), both of which mean that the object is gone.
pub(super) fn adopted(owner: &Object, replies: &Replies) -> Result<Vec<Object>, Str> {
    let is_failure = |status: &Status| !status.is_not_found() && status.code != 422;
    if let Some(status) = replies.first_error(is_failure) {
        return Err(status.message.clone());
    }
    let is_ours = |object: &&Object| {
        object.meta().controller().is_some_and(|controller| controller.uid == owner.uid())
    };
    let objects = replies.iter().filter_map(|reply| match reply {
        Ok(ResponseBody::Object(object)) => Some(object),
        _ => None,
    });
    Ok(objects.filter(is_ours).cloned().collect())
}

/// Merges newly adopted objects, which the cache may not show yet, into `owned`.
pub(super) fn with_adopted(mut owned: Vec<Object>, adopted: Vec<Object>) -> Vec<Object> {
    owned.retain(|object| adopted.iter().all(|other| other.uid() != object.uid()));
    owned.extend(adopted);
    owned
}

/// Returns the patch that makes `owner` the controller of `object`.
pub(super) fn adopt_patch(owner: &Object, object: &Object) -> Call {
    metadata_patch(object, |meta| {
        let owners = meta.owner_references.iter().cloned();
        meta.owner_references = owners.chain([controller_ref(owner)]).collect();
    })
}

fn release_patch(owner: &Object, object: &Object) -> Call {
    metadata_patch(object, |meta| {
        let others = meta.owner_references.iter().filter(|o| o.uid != owner.uid()).cloned();
        meta.owner_references = others.collect();
    })
}
