//! GuaranteedUpdate: plans a write, sends it to etcd in a guarded transaction and replans it on a
//! conflict.
//!
//! Models GuaranteedUpdate of apiserver/pkg/storage/etcd3/store.go.

use super::{JobState, RequestJob, read_one};
use crate::creations::rng_for;
use crate::custom::Converter;
use crate::plan::{PlanError, TxnExtras, WriteContext, WritePlan};
use crate::responses::{already_exists, write_result};
use crate::stages::{Stage as Reached, Stages};
use crate::storage::{Stored, guarded_txn, key_of, object_at, put_encrypted};
use crate::webhooks::Resume;
use crate::write::{AdmittedPod, plan};
use crate::{Apiserver, Out};
use orrery_api::rpc::Call;
use orrery_api::{Key, Object, Resource};
use orrery_etcd::mvcc::{self, KeyRange, Op, OpResult};
use orrery_etcd::rpc as etcd;
use orrery_sim::Duration;

/// Maximum number of attempts when a generated name is taken. Models apiserver/pkg/registry/generic
/// maxNameGenerationCreateAttempts.
const NAME_ATTEMPTS: u32 = 8;

impl Apiserver {
    pub(super) fn write_cached(
        &mut self,
        job: Box<RequestJob>,
        resource: Resource,
        key: &Key,
        out: &mut Out,
    ) {
        let current = self.cache.in_any_version(resource, key).cloned();
        self.write(job, current, false, out);
    }

    /// Plans a write against `current` and sends it to etcd. `fresh` means that `current` came from
    /// etcd, not from the cache.
    // long: one arm for each outcome of a plan.
    pub(crate) fn write(
        &mut self,
        mut job: Box<RequestJob>,
        current: Option<Object>,
        fresh: bool,
        out: &mut Out,
    ) {
        let Some(lease) = self.lease_for(&job.call, out) else {
            job.state = JobState::Lease;
            job.is_held = self.store.outage.is_some();
            self.park(job);
            return;
        };
        if current.is_none() && job.creation_rng.is_none() {
            job.creation_rng = Some(self.creations.count(&job.call, &self.rng));
        }
        let of_creation = job.creation_rng.as_ref().filter(|_| current.is_none());
        let rng = || of_creation.cloned().unwrap_or_else(|| rng_for(&job.call, &self.rng));
        let mut ctx = WriteContext {
            now: out.now(),
            rng: &rng,
            cache: &self.cache,
            received: &job.received,
            lookups: &job.lookups,
            webhook_results: &job.webhook_results,
            conflicted: job.conflicted,
            dry_run: job.request.dry_run,
            warnings: Vec::new(),
            stages: Stages::default(),
        };
        let resource = job.call.resource();
        // The object to store, if its version is not the requested one.
        let mut converted = None;
        let replica = self.last_pod.as_ref().and_then(|it| it.plan_replica(&job.request, &mut ctx));
        let is_replica = replica.is_some();
        let planned = match (replica, Converter::of(resource, ctx.cache, ctx.webhook_results)) {
            (Some(replica), _) => Ok(replica),
            (None, Some(converter)) => {
                plan_custom(&job, current.as_ref(), &converter, &mut converted, &mut ctx)
            }
            (None, None) => plan(&job.call, &job.request, current.as_ref(), &mut ctx),
        };
        (job.warnings, job.stages) = (ctx.warnings, ctx.stages);
        job.creates = current.is_none();
        let is_rewritten =
            job.is_stale && matches!(job.call, Call::Update { .. } | Call::Patch { .. });
        let planned = planned.map(|plan| match plan {
            WritePlan::Unchanged(object) if is_rewritten => {
                WritePlan::Store(object, TxnExtras::default())
            }
            plan => plan,
        });
        match planned {
            Err(PlanError::NeedsLookup(resource, key)) => {
                let range = KeyRange::one(key_of(resource, &key));
                job.state = JobState::Lookup(resource, key, current);
                self.send_for_job(job, read_one(range), Duration::ZERO, out);
            }
            Err(PlanError::NeedsWebhooks(calls)) => {
                self.call_webhooks(job, Resume::Write(current), calls, out)
            }
            // The cached object may be stale, so a rejection or no-op is confirmed against etcd.
            Err(PlanError::Status(_)) | Ok(WritePlan::Unchanged(_)) if !fresh => {
                let range = KeyRange::one(key_of(resource, &job.call.key()));
                job.state = JobState::Reread;
                self.send_for_job(job, read_one(range), Duration::ZERO, out);
            }
            Err(PlanError::Status(status)) => self.finish(job, Err(status), out),
            Ok(WritePlan::Unchanged(object)) => {
                let body = write_result(&self.cache, &job.call, object);
                self.finish(job, Ok(body), out);
            }
            Ok(WritePlan::Store(object, _))
                if job.request.dry_run && matches!(job.call, Call::Create { .. }) =>
            {
                let range = KeyRange::one(key_of(resource, &object.key()));
                job.state = JobState::DryRunCreate(object);
                self.send_for_job(job, read_one(range), Duration::ZERO, out);
            }
            Ok(WritePlan::Store(object, _)) | Ok(WritePlan::Remove(object, _))
                if job.request.dry_run =>
            {
                let body = write_result(&self.cache, &job.call, object);
                self.finish(job, Ok(body), out);
            }
            Ok(WritePlan::Store(mut object, extra)) => {
                self.last_written.share(&job.call, job.creates, &mut object);
                if !is_replica {
                    self.remember_pod(&job, &object, &extra);
                }
                let stored = converted.as_ref().unwrap_or(&object);
                let prefix = self.settings.options.encryption_of(resource);
                let key = key_of(resource, &object.key());
                let put = put_encrypted(key.clone(), stored, lease, prefix);
                self.send_write(job, current.as_ref(), (object, false), extra, (key, put), out);
            }
            Ok(WritePlan::Remove(object, extra)) => {
                let key = key_of(resource, &object.key());
                let delete = Op::Delete { range: KeyRange::one(key.clone()) };
                self.send_write(job, current.as_ref(), (object, true), extra, (key, delete), out);
            }
        }
    }

    /// Keeps a new pod as the model for its replicas, if only the cache decided its admission.
    fn remember_pod(&mut self, job: &RequestJob, object: &Object, extra: &TxnExtras) {
        if job.lookups.is_empty()
            && job.warnings.is_empty()
            && extra.ops.is_empty()
            && let Some(pod) = AdmittedPod::new(&job.request, object, &job.stages)
        {
            self.last_pod = Some(pod);
        }
    }

    /// Sends `op` on `key` and the plan's extra operations in a transaction guarded by the revision
    /// of `current`.
    fn send_write(
        &mut self,
        mut job: Box<RequestJob>,
        current: Option<&Object>,
        (object, removed): (Object, bool),
        extra: TxnExtras,
        (key, op): (mvcc::Key, Op<Stored>),
        out: &mut Out,
    ) {
        let revision = current.map_or(0, |current| current.revision);
        let mut ops = extra.ops;
        // The Raft log keeps this vector.
        ops.reserve_exact(1);
        ops.push(op);
        job.state = JobState::Write(object, removed);
        job.stages.reached = Reached::Storage;
        let txn = etcd::Request::Txn(guarded_txn(key, revision, extra.guards, ops));
        self.send_for_job(job, txn, self.settings.costs.write, out);
    }

    /// Handles the result of a write transaction, retrying on a conflict.
    pub(super) fn on_write_result(
        &mut self,
        mut job: Box<RequestJob>,
        object: Object,
        removed: bool,
        revision: u64,
        reply: &etcd::Reply<Stored>,
        out: &mut Out,
    ) {
        let etcd::Reply::Txn(result) = reply else { return };
        if result.succeeded {
            let object = if removed { object } else { object.at_revision(revision) };
            let body = write_result(&self.cache, &job.call, object);
            return self.finish(job, Ok(body), out);
        }
        let existing = result.results.first().and_then(|result| match result {
            OpResult::Ranged(found) => found.kvs.first().and_then(|kv| object_at(kv)),
            _ => None,
        });
        job.conflicted = true;
        let is_charged = |resource| {
            matches!(resource, Resource::RESOURCEQUOTAS | Resource::PODDISRUPTIONBUDGETS)
        };
        job.lookups.retain(|found| !is_charged(found.resource));
        if !matches!(job.call, Call::Create { .. }) {
            return self.write(job, existing, true, out);
        }
        job.attempts += 1;
        // A generated name or an allocation was taken, so another attempt may succeed.
        let can_retry = job.call.name().is_empty() || existing.is_none();
        if can_retry && job.attempts < NAME_ATTEMPTS {
            return self.write(job, None, true, out);
        }
        let status = already_exists(object.resource(), object.name(), existing.as_ref());
        self.finish(job, Err(status), out);
    }
}

/// Plans a write of a custom resource in the requested version, and sets `converted` to the result
/// in the storage version.
fn plan_custom(
    job: &RequestJob,
    current: Option<&Object>,
    converter: &Converter<'_>,
    converted: &mut Option<Object>,
    ctx: &mut WriteContext<'_>,
) -> Result<WritePlan, PlanError> {
    let requested = job.call.resource();
    let storage = converter.storage().unwrap_or(requested);
    let seen = current.map(|current| converter.convert(current, requested)).transpose()?;
    let planned = match plan(&job.call, &job.request, seen.as_ref(), ctx)? {
        // An update that changes nothing still migrates the object to the storage version.
        WritePlan::Unchanged(object) if current.is_some_and(|it| it.resource() != storage) => {
            WritePlan::Store(object, TxnExtras::default())
        }
        planned => planned,
    };
    if let WritePlan::Store(object, _) = &planned
        && requested != storage
    {
        *converted = Some(converter.convert(object, storage)?);
    }
    Ok(planned)
}
