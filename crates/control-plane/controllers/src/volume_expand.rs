//! The volume expand controller: emits `ExternalExpanding` for claims that request more storage.
//!
//! Models pkg/controller/volume/expand. The in-tree drivers are gone, so it only emits the event.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::{Key, Object, Quantity, Resource, volumes};
use orrery_client::Delta;
use orrery_sim::Rng;

const CLAIMS: Resource = Resource::PERSISTENTVOLUMECLAIMS;

/// The volume expand controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct VolumeExpand;

/// Returns a claim's request and capacity, if it is bound and requests more than it has.
fn shortfall(claim: &Object) -> Option<(Quantity, Quantity)> {
    let status = claim.part("status");
    let capacity = Quantity::parse(status.at_path(&["capacity", "storage"]).text())?;
    let request = volumes::request(claim);
    (status.at("phase").text() == "Bound" && request > capacity).then_some((request, capacity))
}

impl Controller for VolumeExpand {
    type Key = Key;
    type Progress = ();

    const PROFILE: Profile = Profile {
        source: "volume_expand",
        ..Profile::named("persistentvolume-expander-controller")
    };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![CLAIMS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        let (Some(before), Some(after)) = (&delta.before, &delta.after) else { return };
        let Some((request, capacity)) = shortfall(after) else { return };
        if shortfall(before).is_none_or(|old| request > old.0 || capacity > old.1) {
            queue.add(after.key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        _resume: Option<((), Replies)>,
    ) -> Next<()> {
        if let Some(claim) = ctx.caches.of(CLAIMS).get(key).cloned() {
            let message = "waiting for an external controller to expand this PVC";
            ctx.normal(&claim, "ExternalExpanding", message);
        }
        Next::Done
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(CLAIMS, key.clone())
    }
}
