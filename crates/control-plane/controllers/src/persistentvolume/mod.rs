//! The PersistentVolume controller: binds claims to volumes and reclaims released volumes according
//! to their policy.
//!
//! Each sync makes at most one write. The resulting informer event requeues the key, and the next
//! sync continues from the stored state. This controller provisions nothing: for a class with a
//! provisioner it only reports that the claim is waiting.
//!
//! Models pkg/controller/volume/persistentvolume/pv_controller.go.

mod claim;
mod recycler;
#[cfg(test)]
mod tests;
mod volume;

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, Part, Payload};
use orrery_api::{Key, Object, Resource, Value, volumes};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng};

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;
const VOLUMES: Resource = Resource::PERSISTENTVOLUMES;
/// The resync period for pending claims and volumes. Models --pvclaimbinder-sync-period.
const SYNC_PERIOD: Duration = Duration::from_secs(15);

/// The PersistentVolume controller, which is stateless.
#[derive(Clone, Debug)]
pub(crate) struct VolumeBinder;

/// A work queue item.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) enum Work {
    Volume(Key),
    Claim(Key),
}

/// The state of a sync that is waiting for the response to its write.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingBinderWrite;

impl Controller for VolumeBinder {
    type Key = Work;
    type Progress = PendingBinderWrite;

    const PROFILE: Profile = Profile {
        workers: 1,
        source: "persistentvolume-controller",
        ..Profile::named("persistentvolume-binder-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![CLAIMS, VOLUMES, Resource::STORAGECLASSES, Resource::PODS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Work>) {
        let object = delta.object();
        match object.resource() {
            CLAIMS => {
                queue.add(Work::Claim(object.key()));
                volumes::bound_volume(object)
                    .into_iter()
                    .for_each(|it| queue.add(Work::Volume(it)));
            }
            VOLUMES => {
                queue.add(Work::Volume(object.key()));
                // Claims that are waiting for any volume requeue themselves periodically.
                if let Some(claim) = volumes::claimed_by(object) {
                    queue.add(Work::Claim(claim));
                }
            }
            Resource::PODS => {
                recycler::volume_of(object).into_iter().for_each(|it| queue.add(Work::Volume(it)));
            }
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Work>,
        key: &Work,
        resume: Option<(PendingBinderWrite, Replies)>,
    ) -> Next<PendingBinderWrite> {
        if let Some((PendingBinderWrite, replies)) = resume {
            return match replies.object() {
                Err(status) if !status.is_not_found() => Next::refused(status),
                _ => Next::Done,
            };
        }
        match key {
            Work::Claim(key) => claim::sync(ctx, key),
            Work::Volume(key) => volume::sync(ctx, key),
        }
    }

    fn subject(&self, key: &Work) -> Subject {
        match key {
            Work::Claim(key) => Subject(CLAIMS, key.clone()),
            Work::Volume(key) => Subject(VOLUMES, key.clone()),
        }
    }
}

/// Returns whether a claim has the bind-completed annotation.
fn is_bound(claim: &Object) -> bool {
    claim.meta().annotation(volumes::BIND_COMPLETED).is_some()
}

/// Updates `part` of an object to `value`.
fn write(object: &Object, part: Part, value: &Value) -> Next<PendingBinderWrite> {
    let resource = object.resource();
    let body = Payload::Object(Object::load(resource, value).at_revision(object.revision));
    Next::Call(vec![Call::Update { resource, key: object.key(), part, body }], PendingBinderWrite)
}

/// Updates an object's phase and message; `None` if both are unchanged.
fn write_phase(object: &Object, phase: &str, message: &str) -> Option<Next<PendingBinderWrite>> {
    let mut value = object.to_value();
    let status = value.entry("status");
    if status.at("phase").text() == phase && status.at("message").text() == message {
        return None;
    }
    *status.entry("phase") = phase.into();
    match message {
        "" => _ = status.make_map().remove("message"),
        message => *status.entry("message") = message.into(),
    }
    Some(write(object, Part::Status, &value))
}

/// Returns the pods that use a claim, directly or as a generic ephemeral volume.
pub(super) fn pods_using<'a>(
    caches: &'a Caches,
    claim: &Object,
) -> impl Iterator<Item = &'a Object> + use<'a> {
    caches.of(Resource::PODS).of_claim(&claim.key())
}
