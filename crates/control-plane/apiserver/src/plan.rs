//! The inputs and results of planning a write, shared by `write`, `admission`, `allocation` and
//! `escalation`.

use super::cache::WatchCache;
use super::stages::Stages;
use super::storage::Stored;
use orrery_api::{Key, Object, Resource, Status, Str, Value};
use orrery_etcd::mvcc::{self, Op};
use orrery_sim::{Duration, Rng, Time};

/// The planned storage operation for an object.
#[derive(Clone, Debug)]
pub(crate) enum WritePlan {
    /// Write this object.
    Store(Object, TxnExtras),
    /// Delete the object; holds its final state.
    Remove(Object, TxnExtras),
    /// No-op: the object is unchanged.
    Unchanged(Object),
}

/// Additional guards and operations for the transaction that writes an object.
#[derive(Clone, Debug, Default)]
pub(crate) struct TxnExtras {
    /// Keys and their expected mod revisions; 0 means that the key must not exist.
    pub guards: Vec<(mvcc::Key, u64)>,
    /// Operations in addition to the object's write.
    pub ops: Vec<Op<Stored>>,
}

/// The reason that planning stopped.
#[derive(Clone, Debug)]
pub(crate) enum PlanError {
    /// The request is rejected.
    Status(Status),
    /// An object must be read from etcd first.
    NeedsLookup(Resource, Key),
    /// Webhooks must be called first.
    NeedsWebhooks(Vec<WebhookCall>),
}

impl From<Status> for PlanError {
    fn from(status: Status) -> Self {
        Self::Status(status)
    }
}

/// The result of reading an object from etcd.
#[derive(Clone, Debug)]
pub(crate) struct LookupResult {
    pub resource: Resource,
    pub key: Key,
    /// `None` if the object does not exist.
    pub object: Option<Object>,
}

/// The context for planning a write.
pub(crate) struct WriteContext<'a> {
    pub now: Time,
    /// Derives the generator for this object, which most updates do not need. Each purpose splits
    /// off its own.
    pub rng: &'a dyn Fn() -> Rng,
    pub cache: &'a WatchCache,
    /// The request as it arrived, with its credentials.
    pub received: &'a std::sync::Arc<orrery_api::rpc::Request>,
    /// Objects read from etcd because the cache missed or was stale.
    pub lookups: &'a [LookupResult],
    /// The results of the webhooks called so far.
    pub webhook_results: &'a [WebhookResult],
    /// Whether an earlier attempt failed on a conflict, so the cache is known to be stale.
    pub conflicted: bool,
    /// Whether this is a dry run, which stores and allocates nothing.
    pub dry_run: bool,
    /// Warnings to return to the client.
    pub warnings: Vec<Str>,
    /// The trace of the request through the handler chain so far.
    pub stages: Stages,
}

impl WriteContext<'_> {
    /// Returns an object that the plan depends on. A cache miss requests an etcd lookup, because
    /// the object may have just been created.
    pub(crate) fn find(&self, resource: Resource, key: &Key) -> Result<Option<Object>, PlanError> {
        if let Some(lookup) = self.lookups.iter().find(|f| f.resource == resource && f.key == *key)
        {
            return Ok(lookup.object.clone());
        }
        match self.cache.get(resource, key) {
            Some(object) => Ok(Some(object.clone())),
            None => Err(PlanError::NeedsLookup(resource, key.clone())),
        }
    }

    /// Returns an object that the same transaction will update: from the cache at first, and from
    /// etcd after a conflict.
    pub(crate) fn find_for_update(
        &self,
        resource: Resource,
        key: &Key,
    ) -> Result<Option<Object>, PlanError> {
        let is_fetched = self.lookups.iter().any(|f| f.resource == resource && f.key == *key);
        match self.conflicted && !is_fetched {
            true => Err(PlanError::NeedsLookup(resource, key.clone())),
            false => self.find(resource, key),
        }
    }
}

/// A webhook call that must complete before a request can continue.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct WebhookCall {
    /// The ID of the call, which names the webhook and what it reviews.
    pub id: Str,
    pub backend: WebhookBackend,
    /// The dialed address, as shown in errors.
    pub host: String,
    /// The URL path.
    pub path: String,
    /// The `caBundle`, in base64.
    pub ca_bundle: Str,
    /// The AdmissionReview or ConversionReview.
    pub body: String,
    pub timeout: Duration,
}

/// The backend of a webhook.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum WebhookBackend {
    /// Any endpoint of a Service, at the named port.
    Service(Key, Str),
    /// A pod, at the given port.
    Pod(Key, Str),
}

/// The ID of a call, and the `response` of the returned review or the reason that the call failed.
/// The response is null if the program behind the webhook is not simulated.
pub(crate) type WebhookResult = (Str, Result<Value, String>);
