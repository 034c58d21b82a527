//! The Deployment controller: rolls out pod template changes by scaling ReplicaSets.
//!
//! Invariant: a Deployment affects pods only through its ReplicaSets. A rollback is an ordinary
//! update to an earlier template; the controller has no rollback logic.
//!
//! Models pkg/controller/deployment.

mod create;
mod handlers;
mod revision;
mod rollout;
mod status;
mod sync;
#[cfg(test)]
mod tests;

pub(crate) use self::sync::Progress;

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::{Key, Resource};
use orrery_client::Delta;
use orrery_sim::Rng;

/// The Deployment controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct Deployments;

impl Controller for Deployments {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile { retries_max: 15, ..Profile::named("deployment-controller") };

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![Resource::DEPLOYMENTS, Resource::REPLICASETS, Resource::PODS]
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, Key>) {
        match delta.object().resource() {
            Resource::DEPLOYMENTS => queue.add(delta.object().key()),
            Resource::REPLICASETS => handlers::on_replica_set(delta, caches, queue),
            Resource::PODS => handlers::on_pod(delta, caches, queue),
            _ => {}
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        match resume {
            None => sync::begin(ctx, key),
            Some((progress, replies)) => sync::resume(ctx, progress, &replies),
        }
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(Resource::DEPLOYMENTS, key.clone())
    }
}
