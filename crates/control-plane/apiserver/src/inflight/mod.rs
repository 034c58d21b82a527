//! In-flight requests: the state machine that drives each request through etcd.
//!
//! Models the flow of apiserver/pkg/registry/generic/registry/store.go and GuaranteedUpdate of
//! storage/etcd3/store.go: a write is planned against the cached object, guarded by that object's
//! revision, and replanned against etcd's copy on a conflict.

mod guaranteed_update;

use std::sync::Arc;

use super::custom::Converter;
use super::http::ResponseFormat;
use super::plan::LookupResult;
use super::plan::WebhookResult as WebhookAnswered;
use super::responses::{already_exists, write_result};
use super::stages::Stages;
use super::storage::{Stored, key_of};
use super::webhooks::Resume;
use super::{Apiserver, Out, Timer, authorization, storage, tokens};
use crate::authentication;
use orrery_api::rpc::{Call, ListMeta, Request, ResponseBody, Review};
use orrery_api::{Clock, Collection, Key, Object, Reason, Resource, Status, Str};
use orrery_etcd::mvcc::KeyRange;
use orrery_etcd::rpc as etcd;
use orrery_sim::{Address, Duration, Rng, Time};

/// An in-flight request. It is large and passes through many functions, so it stays in a box.
#[derive(Clone, Debug)]
pub(crate) struct RequestJob {
    /// The client's address and request ID; `None` if no client waits for the response.
    pub client: Option<(Address, u32)>,
    /// The request as it arrived, with its credentials.
    pub received: Arc<Request>,
    /// The decoded and authenticated request.
    pub request: Arc<Request>,
    /// The current operation: the request itself, or one delete of a DeleteCollection.
    pub call: Call,
    pub(super) state: JobState,
    /// Objects read from etcd because the cache missed or was stale.
    lookups: Vec<LookupResult>,
    /// The results of the webhooks called so far.
    pub(super) webhook_results: Vec<WebhookAnswered>,
    pub(super) warnings: Vec<Str>,
    /// The trace of the request through the handler chain.
    pub(super) stages: Stages,
    attempts: u32,
    /// Whether an earlier write attempt failed on a conflict.
    conflicted: bool,
    /// Whether the stored value is encrypted differently from a new one, so that even an update
    /// without changes is written.
    is_stale: bool,
    pub(super) received_at: Time,
    /// When the last etcd request was sent.
    pub(super) sent_at: Time,
    /// The etcd request that is under way or held back, if it may be sent later.
    pub(super) store_request: Option<Arc<etcd::Request<Stored>>>,
    /// Whether the request waits for the end of an outage.
    pub(super) is_held: bool,
    /// The keys that a DeleteCollection has yet to delete.
    pub(super) remaining: Vec<Key>,
    /// The list that a DeleteCollection returns.
    pub(super) listed: Option<(Collection, ListMeta)>,
    /// The response format, for an HTTP request.
    form: Option<Arc<ResponseFormat>>,
    /// Whether the request creates an object.
    pub(super) creates: bool,
    /// The priority level, set once the request has been classified.
    pub(super) priority_level: Option<Str>,
    /// The generator of a create, kept so that a retry gets the same name.
    creation_rng: Option<Rng>,
}

/// The step that a request is waiting on.
#[derive(Clone, Debug)]
pub(super) enum JobState {
    /// Nothing has been sent to etcd yet.
    New,
    /// Reading the object.
    Get,
    /// Reading etcd's current revision.
    Revision,
    /// Waiting for the watch cache to reach a revision.
    WaitForCache,
    /// Listing from etcd at a past revision.
    ListAtRevision(u64),
    /// Reading an object that admission needs.
    Lookup(Resource, Key, Option<Object>),
    /// Rereading the object to be changed, because the cached copy may be stale.
    Reread,
    /// Waiting for webhooks.
    Webhooks(Resume),
    /// Waiting for the Event lease.
    Lease,
    /// Writing the object, or deleting it if the flag is set.
    Write(Object, bool),
    /// Checking whether the key exists, for a dry-run create.
    DryRunCreate(Object),
    /// Fetching the discovery document of an APIService's server.
    Discovering(Key),
    /// Proxying to an aggregated API server.
    Proxying,
}

/// Maximum number of retries to find a default service account that is still being created, and the
/// delay between them. Models plugin/pkg/admission/serviceaccount getServiceAccount.
const ACCOUNT_ATTEMPTS: u32 = 10;
const ACCOUNT_RETRY_DELAY: Duration = Duration::from_millis(100);

impl RequestJob {
    /// Creates the job for a request received at `now`.
    pub(crate) fn new(
        client: Option<(Address, u32)>,
        request: Arc<Request>,
        now: Time,
    ) -> Box<Self> {
        Box::new(Self {
            client,
            call: request.call.clone().on_stored(),
            received: request.clone(),
            request,
            state: JobState::New,
            lookups: Vec::new(),
            webhook_results: Vec::new(),
            warnings: Vec::new(),
            stages: Stages::default(),
            attempts: 0,
            conflicted: false,
            is_stale: false,
            received_at: now,
            sent_at: now,
            store_request: None,
            is_held: false,
            remaining: Vec::new(),
            listed: None,
            form: None,
            creates: false,
            priority_level: None,
            creation_rng: None,
        })
    }

    /// Creates the job for an HTTP request whose response is encoded as `form`.
    pub(crate) fn over_http(
        client: (Address, u32),
        request: Arc<Request>,
        form: ResponseFormat,
        now: Time,
    ) -> Box<Self> {
        let mut job = Self::new(Some(client), request, now);
        job.form = Some(Arc::new(form));
        job
    }

    /// Notes the request that this job was decoded from.
    pub(crate) fn received_as(mut self: Box<Self>, received: &Arc<Request>) -> Box<Self> {
        self.received = received.clone();
        self
    }

    /// Returns the response format, for an HTTP request.
    pub(crate) fn form(&self) -> Option<&Arc<ResponseFormat>> {
        self.form.as_ref()
    }

    /// Returns the clock in which the client reads timestamps.
    pub(crate) fn clock(&self) -> Clock {
        self.form.as_ref().map(|form| form.clock).unwrap_or_default()
    }

    /// Returns since when the request has been waiting for etcd, if it is.
    pub(crate) fn waiting_for_etcd_since(&self) -> Option<Time> {
        let waits_for_other = matches!(
            self.state,
            JobState::New
                | JobState::WaitForCache
                | JobState::Webhooks(_)
                | JobState::Discovering(_)
                | JobState::Proxying
        );
        (!waits_for_other).then_some(self.sent_at)
    }

    /// Returns whether this is a watch that is waiting for its initial state.
    pub(crate) fn is_pending_watch(&self) -> bool {
        matches!(self.call, Call::Watch { .. }) && !matches!(self.state, JobState::New)
    }

    pub(crate) fn is_from(&self, client: Address) -> bool {
        self.client.is_some_and(|(address, _)| address == client)
    }
}

impl Apiserver {
    /// Starts executing a request.
    pub(super) fn begin(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        match &job.call {
            Call::Get { resource, key, .. } => {
                let range = KeyRange::one(key_of(*resource, key));
                job.state = JobState::Get;
                self.send_for_job(job, read_one(range), self.settings.costs.read, out);
            }
            Call::List(_) | Call::DeleteCollection { .. } => self.begin_list(job, out),
            Call::Watch { .. } if job.form().is_some_and(|form| form.has_zero_timeout()) => {
                let text = "context deadline exceeded";
                self.fail_watch(&job, Status::new(500, Reason::InternalError, text), out);
            }
            Call::Watch { .. } if job.form().is_some_and(|form| form.sends_initial_events()) => {
                self.begin_list(job, out);
            }
            Call::Watch { .. } => self.open_watch(&job, out),
            Call::Create { .. } => self.write(job, None, true, out),
            Call::Http(http) => {
                let form = job.form.clone().unwrap_or_default();
                let page = self.serve_non_resource(http, &form);
                self.finish(job, page.map(|page| ResponseBody::Http(Arc::new(page))), out);
            }
            Call::Token { key, asked: token_request } => {
                let rng = self.rng.at(out.now());
                let body = tokens::create_token(&self.cache, key, token_request, out.now(), rng);
                self.finish(job, body.map(ResponseBody::Value), out);
            }
            Call::Discover => {
                self.finish(
                    job,
                    Ok(ResponseBody::Served(self.served(), self.stale_group_versions())),
                    out,
                );
            }
            Call::Connect { .. } => self.connect(job, out),
            Call::Review(Review::Who(_)) => {
                let user = authentication::user_info(
                    &self.cache,
                    (&job.received, &job.request),
                    out.now(),
                );
                self.finish(job, Ok(ResponseBody::Value(user)), out);
            }
            Call::Review(review) => {
                let body = authorization::review(&self.cache, review, out.now());
                self.finish(job, Ok(ResponseBody::Value(body)), out);
            }
            Call::Bind { key, .. } => {
                let key = key.clone();
                self.write_cached(job, Resource::PODS, &key, out);
            }
            Call::Update { resource, key, .. }
            | Call::Patch { resource, key, .. }
            | Call::Delete { resource, key, .. } => {
                let resource = *resource;
                let key = key.clone();
                self.write_cached(job, resource, &key, out);
            }
        }
    }

    /// Issues a request as the apiserver itself, like upstream's loopback client.
    pub(super) fn loopback_request(&mut self, call: Call, out: &mut Out) {
        let user = "system:apiserver";
        let agent = "kube-apiserver";
        let request = Request::new(Str::new_static(user), Str::new_static(agent), call);
        self.begin(RequestJob::new(None, Arc::new(request), out.now()), out);
    }

    /// Resumes a request with etcd's response.
    pub(super) fn resume(
        &mut self,
        mut job: Box<RequestJob>,
        response: etcd::Response<Stored>,
        out: &mut Out,
    ) {
        if let JobState::ListAtRevision(revision) = job.state {
            return self.on_past_list(job, revision, response.result, out);
        }
        let reply = match response.result {
            Ok(reply) => reply,
            Err(error) => return self.on_store_error(job, error, out),
        };
        job.store_request = None;
        match std::mem::replace(&mut job.state, JobState::New) {
            JobState::Get => self.finish_get(job, single_object(&reply), out),
            JobState::Revision => _ = self.wait_for_revision(response.revision, job, out),
            JobState::Lookup(resource, key, current) => {
                let object = single_object(&reply);
                let should_retry = object.is_none()
                    && resource == Resource::SERVICEACCOUNTS
                    && key.name() == "default"
                    && job.attempts < ACCOUNT_ATTEMPTS;
                if should_retry {
                    job.attempts += 1;
                    job.state = JobState::Lookup(resource, key, current);
                    let delay =
                        ACCOUNT_RETRY_DELAY + self.rng.at(out.now()).up_to(ACCOUNT_RETRY_DELAY);
                    let id = self.park(job);
                    return out.timer(delay, Timer::Retry(id));
                }
                job.lookups.push(LookupResult { resource, key, object });
                self.write(job, current, false, out);
            }
            JobState::Reread => {
                let wanted = self.settings.options.encryption_of(job.call.resource());
                job.is_stale = matches!(&reply, etcd::Reply::Ranged(found)
                    if found.kvs.iter().any(|kv| storage::encryption_of(kv) != wanted));
                self.write(job, single_object(&reply), true, out)
            }
            JobState::Write(object, removed) => {
                self.on_write_result(job, object, removed, response.revision, &reply, out);
            }
            JobState::DryRunCreate(object) => {
                let existing = single_object(&reply);
                let conflict =
                    existing.map(|it| already_exists(it.resource(), it.name(), Some(&it)));
                let body = write_result(&self.cache, &job.call, object);
                self.finish(job, conflict.map_or(Ok(body), Err), out);
            }
            JobState::New
            | JobState::WaitForCache
            | JobState::Webhooks(_)
            | JobState::Lease
            | JobState::ListAtRevision(_) => {}
            JobState::Discovering(_) | JobState::Proxying => {}
        }
    }

    /// Retries a request's lookup after a delay.
    pub(super) fn retry(&mut self, id: u32, out: &mut Out) {
        let Some(job) = self.unpark(id) else { return };
        if let JobState::Lookup(resource, key, _) = &job.state {
            let range = KeyRange::one(key_of(*resource, key));
            self.send_for_job(job, read_one(range), Duration::ZERO, out);
        }
    }

    /// Deletes the next object of a DeleteCollection, or responds if none is left.
    pub(super) fn delete_next(&mut self, mut job: Box<RequestJob>, out: &mut Out) {
        let request = job.request.clone();
        let Call::DeleteCollection { selection, options } = &request.call else { return };
        let resource = selection.resource.stored();
        let Some(key) = job.remaining.pop() else {
            let (objects, meta) = job.listed.take().unwrap_or_default();
            return self.finish(job, Ok(ResponseBody::List(resource, objects, meta)), out);
        };
        let options = options.clone();
        job.call = Call::Delete { resource, key: key.clone(), options };
        self.write_cached(job, resource, &key, out);
    }

    /// Stores `job` among the in-flight requests and returns its ID.
    pub(super) fn park(&mut self, job: Box<RequestJob>) -> u32 {
        let id = self.next_request_id();
        self.inflight.insert(id, job);
        id
    }

    /// Takes back a request that [`Self::park`] stored.
    pub(super) fn unpark(&mut self, id: u32) -> Option<Box<RequestJob>> {
        self.inflight.remove(&id)
    }

    /// Allocates a request ID.
    pub(super) fn next_request_id(&mut self) -> u32 {
        let id = self.next_id;
        self.next_id = self.next_id.wrapping_add(1).max(super::FIRST_REQUEST_ID);
        id
    }

    /// Responds to a get with the stored object.
    pub(super) fn finish_get(
        &mut self,
        job: Box<RequestJob>,
        stored: Option<Object>,
        out: &mut Out,
    ) {
        let Call::Get { resource, ref key, part } = job.call else { return };
        let Some(stored) = stored else {
            let status = Status::not_found(resource, key.name());
            return self.finish(job, Err(status), out);
        };
        let converted = match Converter::of(resource, &self.cache, &job.webhook_results) {
            Some(converter) => converter.convert(&stored, resource),
            None => Ok(stored.clone()),
        };
        match converted {
            Ok(object) => {
                let result = self.object_body(&job, &object, part, out.now());
                self.finish(job, result, out);
            }
            Err(error) => self.suspend_or_fail(job, error, Resume::Get(stored), out),
        }
    }
}

/// Builds a linearizable read of one key.
pub(super) fn read_one(range: KeyRange) -> etcd::Request<Stored> {
    etcd::Request::Range { range, revision: 0, limit: 1, serializable: false }
}

fn single_object(reply: &etcd::Reply<Stored>) -> Option<Object> {
    match reply {
        etcd::Reply::Ranged(found) => found.kvs.first().and_then(|kv| storage::object_at(kv)),
        _ => None,
    }
}
