//! The TTL-after-finished controller: deletes finished Jobs after `ttlSecondsAfterFinished`.
//!
//! Models pkg/controller/ttlafterfinished/ttlafterfinished_controller.go.

use super::controller::{Controller, Ctx, Keys, Next, Profile, Replies};
use super::record::Subject;
use super::{Caches, Config};
use orrery_api::rpc::{Call, DeleteOptions, Part, Propagation};
use orrery_api::{Codec, Key, Object, Resource, Timestamp};
use orrery_client::Delta;
use orrery_sim::{Duration, Rng, Time};

const JOBS: Resource = Resource::JOBS;

/// The TTL-after-finished controller (stateless).
#[derive(Clone, Debug)]
pub(crate) struct TtlAfterFinished;

/// The request in flight.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Progress {
    /// Getting the live Job, since the cache may be stale.
    Getting,
    /// Deleting the Job.
    Deleting,
}

impl Controller for TtlAfterFinished {
    type Key = Key;
    type Progress = Progress;

    const PROFILE: Profile = Profile::named("ttl-after-finished-controller");

    fn new(_config: &Config, _rng: Rng) -> Self {
        Self
    }

    fn watches() -> Vec<Resource> {
        vec![JOBS]
    }

    fn on_change(&mut self, delta: &Delta, _caches: &Caches, queue: &mut Keys<'_, Key>) {
        if delta.after.as_ref().is_some_and(|job| expires_at(job).is_some()) {
            queue.add(delta.object().key());
        }
    }

    fn reconcile(
        &mut self,
        ctx: &mut Ctx<'_, Key>,
        key: &Key,
        resume: Option<(Progress, Replies)>,
    ) -> Next<Progress> {
        let job = match &resume {
            None => ctx.caches.of(JOBS).get(key),
            Some((progress, replies)) => match (progress, replies.object()) {
                (_, Err(status)) if !status.is_not_found() => return Next::refused(status),
                (Progress::Getting, Ok(job)) => job,
                _ => return Next::Done,
            },
        };
        let Some((job, expiry)) = job.and_then(|job| Some((job, expires_at(job)?))) else {
            return Next::Done;
        };
        let resource = JOBS;
        let key = key.clone();
        if expiry > ctx.now {
            return Next::Requeue(expiry.since(ctx.now));
        }
        if resume.is_none() {
            let call = Call::Get { resource, key, part: Part::Main };
            return Next::Call(vec![call], Progress::Getting);
        }
        let options = DeleteOptions {
            propagation: Some(Propagation::Foreground),
            uid: Some(job.uid()),
            ..DeleteOptions::default()
        };
        Next::Call(vec![Call::Delete { resource, key, options }], Progress::Deleting)
    }

    fn subject(&self, key: &Key) -> Subject {
        Subject(JOBS, key.clone())
    }
}

/// Returns when a Job expires; `None` if it has no TTL, has not finished or is being deleted.
fn expires_at(job: &Object) -> Option<Time> {
    let ttl = job.part("spec").at("ttlSecondsAfterFinished").as_int()?;
    let mut conditions = job.part("status").at("conditions").items().iter();
    let finished = conditions.find(|condition| {
        matches!(condition.at("type").text(), "Complete" | "Failed")
            && condition.at("status").text() == "True"
    })?;
    let finished = Timestamp::load(finished.at("lastTransitionTime")).time();
    let ttl = Duration::from_secs(ttl.max(0).unsigned_abs());
    (!job.meta().is_deleting()).then(|| finished + ttl)
}
