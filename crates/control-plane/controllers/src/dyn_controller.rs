//! A [`Controller`] behind a trait object, so that the runner is not compiled once per controller.

use std::fmt::Debug;

use orrery_api::Resource;
use orrery_client::Delta;
use orrery_sim::Rng;

use super::caches::Caches;
use super::config::Config;
use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;

/// The object-safe form of [`Controller`]. It stores each worker's progress itself.
pub(super) trait DynController<K>: Send + Sync {
    fn profile(&self) -> &'static Profile;

    fn watches(&self) -> Vec<Resource>;

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, K>);

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, K>);

    /// Reconciles a key from the start, or resumes the worker's last call with its `replies`.
    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, K>,
        work: (usize, &K),
        replies: Option<Replies>,
    ) -> Next<()>;

    fn subject(&self, key: &K) -> Subject;

    /// Returns a controller of the same type, as a new process creates it.
    fn restarted(&self, config: &Config, rng: Rng) -> Box<dyn DynController<K>>;

    fn clone_box(&self) -> Box<dyn DynController<K>>;
}

// A supertrait would keep the `Debug` code of every implementation in the engine.
impl<K> Debug for dyn DynController<K> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(self.profile().name)
    }
}

impl<K> Clone for Box<dyn DynController<K>> {
    fn clone(&self) -> Self {
        self.clone_box()
    }
}

/// A controller with the saved progress of each worker.
#[derive(Clone)]
struct WithProgress<C: Controller> {
    controller: C,
    progress: Vec<Option<C::Progress>>,
}

/// Creates the controller `C` as a trait object.
pub(super) fn boxed<C>(config: &Config, rng: Rng) -> Box<dyn DynController<C::Key>>
where
    C: Controller<Progress: Send + Sync> + Send + Sync + 'static,
{
    let progress = std::iter::repeat_with(|| None).take(C::PROFILE.workers).collect();
    Box::new(WithProgress { controller: C::new(config, rng), progress })
}

impl<C> DynController<C::Key> for WithProgress<C>
where
    C: Controller<Progress: Send + Sync> + Send + Sync + 'static,
{
    fn profile(&self) -> &'static Profile {
        &const { C::PROFILE }
    }

    fn watches(&self) -> Vec<Resource> {
        C::watches()
    }

    fn on_change(&mut self, delta: &Delta, caches: &Caches, queue: &mut Keys<'_, C::Key>) {
        self.controller.on_change(delta, caches, queue);
    }

    fn on_synced(&mut self, caches: &Caches, queue: &mut Keys<'_, C::Key>) {
        self.controller.on_synced(caches, queue);
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, C::Key>,
        (worker, key): (usize, &C::Key),
        replies: Option<Replies>,
    ) -> Next<()> {
        let resume = self.progress[worker].take().zip(replies);
        match self.controller.reconcile(ctx, key, resume) {
            Next::Call(calls, progress) => {
                self.progress[worker] = Some(progress);
                Next::Call(calls, ())
            }
            Next::Done => Next::Done,
            Next::Requeue(after) => Next::Requeue(after),
            Next::RateLimited => Next::RateLimited,
            Next::Failed(error) => Next::Failed(error),
        }
    }

    fn subject(&self, key: &C::Key) -> Subject {
        self.controller.subject(key)
    }

    fn restarted(&self, config: &Config, rng: Rng) -> Box<dyn DynController<C::Key>> {
        boxed::<C>(config, rng)
    }

    fn clone_box(&self) -> Box<dyn DynController<C::Key>> {
        Box::new(self.clone())
    }
}
