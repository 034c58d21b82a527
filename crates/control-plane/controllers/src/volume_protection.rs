//! PVC and PV protection: blocks the deletion of claims used by a pod and of bound volumes.
//!
//! Models pkg/controller/volume/pvcprotection and pkg/controller/volume/pvprotection.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::ownership::metadata_update;
use super::persistentvolume::pods_using;
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::types::Pod;
use orrery_api::{Key, Object, Resource, Value, volumes};
use orrery_client::Delta;
use orrery_sim::Rng;

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;

/// The PVC protection controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct ClaimProtection;

/// The PV protection controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct VolumeProtection;

/// The update that removes the finalizer is in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RemovingFinalizer;

impl Controller for ClaimProtection {
    type Key = Key;
    type Progress = RemovingFinalizer;

    const PROFILE: Profile =
        Profile { workers: 1, ..Profile::named("persistentvolumeclaim-protection-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![CLAIMS, Resource::PODS]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        let object = delta.object();
        let Some(pod) = object.get::<Pod>() else { return queue.add(object.key()) };
        // Only a pod's deletion can free a claim.
        if delta.after.is_some() {
            return;
        }
        for volume in pod.spec.volumes.iter() {
            let Some(name) = volumes::claim_of(object.name(), volume) else { continue };
            let claim = Key::new(object.namespace(), &name);
            if caches.of(CLAIMS).get(&claim).is_some_and(|claim| claim.meta().is_deleting()) {
                queue.add(claim);
            }
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(RemovingFinalizer, Replies)>,
    ) -> Next<RemovingFinalizer> {
        let claim = ctx.caches.of(CLAIMS).get(key).cloned();
        let in_use = |claim: &Object| {
            pods_using(ctx.caches, claim).any(|pod| pod.get::<Pod>().is_some_and(Pod::is_assigned))
        };
        remove_finalizer(claim, "kubernetes.io/pvc-protection", in_use, resume)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(CLAIMS, key.clone())
    }
}

impl Controller for VolumeProtection {
    type Key = Key;
    type Progress = RemovingFinalizer;

    const PROFILE: Profile =
        Profile { workers: 1, ..Profile::named("persistentvolume-protection-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![VOLUMES]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        queue.add(delta.object().key());
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(RemovingFinalizer, Replies)>,
    ) -> Next<RemovingFinalizer> {
        let volume = ctx.caches.of(VOLUMES).get(key).cloned();
        let is_bound = |volume: &Value| volume.at_path(&["status", "phase"]).text() == "Bound";
        let in_use = |volume: &Object| is_bound(&volume.body_value());
        remove_finalizer(volume, "kubernetes.io/pv-protection", in_use, resume)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(VOLUMES, key.clone())
    }
}

/// Removes `finalizer` from an object that is being deleted and is not in use.
fn remove_finalizer(
    object: Option<Object>,
    finalizer: &str,
    in_use: impl Fn(&Object) -> bool,
    resume: Option<(RemovingFinalizer, Replies)>,
) -> Next<RemovingFinalizer> {
    if let Some((RemovingFinalizer, replies)) = resume {
        return match replies.object() {
            Err(status) if !status.is_not_found() => Next::refused(status),
            _ => Next::Done,
        };
    }
    let has_finalizer = |object: &Object| object.meta().finalizers.iter().any(|f| *f == finalizer);
    match object
        .filter(|object| object.meta().is_deleting() && has_finalizer(object) && !in_use(object))
    {
        None => Next::Done,
        Some(object) => {
            let call = metadata_update(&object, |meta| {
                let others = meta.finalizers.iter().filter(|other| **other != finalizer);
                meta.finalizers = others.cloned().collect();
            });
            Next::Call(vec![call], RemovingFinalizer)
        }
    }
}
