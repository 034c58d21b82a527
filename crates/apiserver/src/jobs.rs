//! In-flight requests: the state machine that drives each request through etcd.
//!
//! Models the flow of apiserver/pkg/registry/generic/registry/store.go and GuaranteedUpdate of
//! storage/etcd3/store.go: a write is planned against the cached object, guarded by that object's
//! revision, and replanned against etcd's copy on a conflict.

use std::sync::Arc;

use super::answers::{already_exists, answer_of, store_error};
use super::http::Form;
use super::plan::Answered as WebhookAnswered;
use super::plan::{Ctx, Extra, Found, Plan, Refusal};
use super::stages::{Stage as Reached, Stages};
use super::storage::{Stored, guarded, key_of, object_at, put};
use super::write::plan;
use super::{Apiserver, Out, Timer, authorization, storage, tokens};
use orrery_api::rpc::{Answer, Call, ListMeta, Request};
use orrery_api::{Clock, Collection, Key, Object, Reason, Resource, Status, Str};
use orrery_etcd::mvcc::{KeyRange, Op, OpResult};
use orrery_etcd::rpc as etcd;
use orrery_sim::{Address, Duration, Time};

/// An in-flight request.
#[derive(Clone, Debug)]
pub struct Job {
    /// The client's address and request ID; `None` if no client waits for the response.
    pub client: Option<(Address, u32)>,
    /// The original request.
    pub request: Arc<Request>,
    /// The current operation: the request itself, or one delete of a DeleteCollection.
    pub call: Call,
    pub(super) stage: Stage,
    /// Objects read from etcd because the cache missed or was stale.
    found: Vec<Found>,
    /// The results of the webhooks called so far.
    pub(super) answered: Vec<WebhookAnswered>,
    pub(super) warnings: Vec<Str>,
    /// The trace of the request through the handler chain.
    pub(super) stages: Stages,
    attempts: u32,
    /// Whether an earlier write attempt failed on a conflict.
    overtaken: bool,
    pub(super) came: Time,
    /// When the last etcd request was sent.
    since: Time,
    /// The keys that a DeleteCollection has yet to delete.
    pub(super) remaining: Vec<Key>,
    /// The list that a DeleteCollection returns.
    pub(super) listed: Option<(Collection, ListMeta)>,
    /// The response format, for an HTTP request.
    form: Option<Arc<Form>>,
    /// Whether the request creates an object.
    pub(super) creates: bool,
    /// The priority level, set once the request has been classified.
    pub(super) level: Option<Str>,
}

/// The step that a request is waiting on.
#[derive(Clone, Debug)]
pub(super) enum Stage {
    /// Nothing has been sent to etcd yet.
    New,
    /// Reading the object.
    Get,
    /// Reading etcd's current revision.
    Revision,
    /// Waiting for the watch cache to reach a revision.
    Fresh,
    /// Listing from etcd at a past revision.
    Past(u64),
    /// Reading an object that admission needs.
    Lookup(Resource, Key, Option<Object>),
    /// Rereading the object to be changed, because the cached copy may be stale.
    Reread,
    /// Waiting for webhooks.
    Asked(Option<Object>),
    /// Waiting for the Event lease.
    Lease,
    /// Writing the object, or deleting it if the flag is set.
    Write(Object, bool),
    /// Checking whether the key exists, for a dry-run create.
    Taken(Object),
    /// Fetching the discovery document of an APIService's server.
    Discovering(Key),
    /// Proxying to an aggregated API server.
    HandedOn,
}

/// Maximum number of attempts when a generated name is taken. Models apiserver/pkg/registry/generic
/// maxNameGenerationCreateAttempts.
const NAME_ATTEMPTS: u32 = 8;
/// Maximum number of retries to find a default service account that is still being created, and the
/// delay between them. Models plugin/pkg/admission/serviceaccount getServiceAccount.
const ACCOUNT_ATTEMPTS: u32 = 10;
const ACCOUNT_PAUSE: Duration = Duration::from_millis(100);

impl Job {
    /// Creates the job for a request received at `now`.
    pub fn new(client: Option<(Address, u32)>, request: Arc<Request>, now: Time) -> Self {
        Self {
            client,
            call: request.call.clone().on_stored(),
            request,
            stage: Stage::New,
            found: Vec::new(),
            answered: Vec::new(),
            warnings: Vec::new(),
            stages: Stages::default(),
            attempts: 0,
            overtaken: false,
            came: now,
            since: now,
            remaining: Vec::new(),
            listed: None,
            form: None,
            creates: false,
            level: None,
        }
    }

    /// Creates the job for an HTTP request whose response is encoded as `form`.
    pub fn over_http(client: (Address, u32), request: Arc<Request>, form: Form, now: Time) -> Self {
        Self { form: Some(Arc::new(form)), ..Self::new(Some(client), request, now) }
    }

    /// Returns the response format, for an HTTP request.
    pub fn form(&self) -> Option<&Arc<Form>> {
        self.form.as_ref()
    }

    /// Returns the clock in which the client reads timestamps.
    pub fn clock(&self) -> Clock {
        self.form.as_ref().map(|form| form.clock).unwrap_or_default()
    }

    /// Returns since when the request has been waiting for etcd, if it is.
    pub fn asked_since(&self) -> Option<Time> {
        (!matches!(self.stage, Stage::New | Stage::Fresh | Stage::Asked(_))).then_some(self.since)
    }

    /// Returns whether this is a watch that is waiting for its initial state.
    pub fn waits_to_watch(&self) -> bool {
        matches!(self.call, Call::Watch { .. }) && !matches!(self.stage, Stage::New)
    }

    pub fn is_of(&self, client: Address) -> bool {
        self.client.is_some_and(|(address, _)| address == client)
    }
}

impl Apiserver {
    /// Starts executing a request.
    pub(super) fn begin(&mut self, mut job: Job, out: &mut Out) {
        match &job.call {
            Call::Get { resource, key, .. } => {
                let range = KeyRange::one(key_of(*resource, key));
                job.stage = Stage::Get;
                self.ask(job, read_one(range), self.settings.costs.read, out);
            }
            Call::List(_) | Call::DeleteCollection { .. } => self.begin_list(job, out),
            Call::Watch { .. } if job.form().is_some_and(|form| form.is_over()) => {
                let text = "context deadline exceeded";
                self.refuse_watch(&job, Status::new(500, Reason::InternalError, text), out);
            }
            Call::Watch { .. } if job.form().is_some_and(|form| form.begins_with_all()) => {
                self.begin_list(job, out);
            }
            Call::Watch { .. } => self.open_watch(&job, out),
            Call::Create { .. } => self.write(job, None, true, out),
            Call::Http(http) => {
                let form = job.form.clone().unwrap_or_default();
                let page = self.page(http, &form, out.now());
                self.finish(job, page.map(|page| Answer::Http(Arc::new(page))), out);
            }
            Call::Token { key, asked } => {
                let answer = tokens::answer(&self.cache, key, asked, out.now(), &mut self.rng);
                self.finish(job, answer.map(Answer::Value), out);
            }
            Call::Discover => {
                self.finish(job, Ok(Answer::Served(self.served(), self.stale())), out);
            }
            Call::Connect { .. } => self.connect(job, out),
            Call::Review(review) => {
                let answer = authorization::review(&self.cache, review, out.now());
                self.finish(job, Ok(Answer::Value(answer)), out);
            }
            Call::Bind { key, .. } => {
                self.write_cached(job.clone(), Resource::PODS, &key.clone(), out)
            }
            Call::Update { resource, key, .. }
            | Call::Patch { resource, key, .. }
            | Call::Delete { resource, key, .. } => {
                let (resource, key) = (*resource, key.clone());
                self.write_cached(job, resource, &key, out);
            }
        }
    }

    /// Issues a request as the apiserver itself, like upstream's loopback client.
    pub(super) fn ask_oneself(&mut self, call: Call, out: &mut Out) {
        let (user, agent) = ("system:apiserver", "kube-apiserver");
        let request = Request::new(Str::new_static(user), Str::new_static(agent), call);
        self.begin(Job::new(None, Arc::new(request), out.now()), out);
    }

    /// Resumes a request with etcd's response.
    pub(super) fn resume(&mut self, mut job: Job, response: etcd::Response<Stored>, out: &mut Out) {
        if let Stage::Past(revision) = job.stage {
            return self.listed_past(job, revision, response.result, out);
        }
        let reply = match response.result {
            Ok(reply) => reply,
            Err(error) => return self.finish(job, Err(store_error(error)), out),
        };
        match std::mem::replace(&mut job.stage, Stage::New) {
            Stage::Get => {
                let result = self.got(&job, single(&reply), out.now());
                self.finish(job, result, out);
            }
            Stage::Revision => _ = self.wait_for(response.revision, job, out),
            Stage::Lookup(resource, key, current) => {
                let object = single(&reply);
                let again = object.is_none()
                    && resource == Resource::SERVICEACCOUNTS
                    && key.name() == "default"
                    && job.attempts < ACCOUNT_ATTEMPTS;
                if again {
                    job.attempts += 1;
                    job.stage = Stage::Lookup(resource, key, current);
                    let pause = ACCOUNT_PAUSE + self.rng.up_to(ACCOUNT_PAUSE);
                    let id = self.keep(job);
                    return out.timer(pause, Timer::Retry(id));
                }
                job.found.push(Found { resource, key, object });
                self.write(job, current, false, out);
            }
            Stage::Reread => self.write(job, single(&reply), true, out),
            Stage::Write(object, removed) => {
                self.written(job, object, removed, response.revision, &reply, out);
            }
            Stage::Taken(object) => {
                let there = single(&reply);
                let taken = there.map(|it| already_exists(it.resource(), it.name(), Some(&it)));
                let answer = answer_of(&self.cache, &job.call, object);
                self.finish(job, taken.map_or(Ok(answer), Err), out);
            }
            Stage::New | Stage::Fresh | Stage::Asked(_) | Stage::Lease | Stage::Past(_) => {}
            Stage::Discovering(_) | Stage::HandedOn => {}
        }
    }

    /// Retries a request's lookup after a delay.
    pub(super) fn retry(&mut self, id: u32, out: &mut Out) {
        let Some(job) = self.jobs.remove(&id) else { return };
        if let Stage::Lookup(resource, key, _) = &job.stage {
            let range = KeyRange::one(key_of(*resource, key));
            self.ask(job, read_one(range), Duration::ZERO, out);
        }
    }

    /// Fails all in-flight requests after the etcd connection is lost.
    pub(super) fn fail_jobs(&mut self, out: &mut Out) {
        self.waiting.clear();
        let text = "rpc error: code = Unavailable desc = error reading from server: EOF";
        for job in std::mem::take(&mut self.jobs).into_values() {
            self.finish(job, Err(Status::new(500, Reason::Unknown, text)), out);
        }
        self.heard_of(self.settings.etcd, Some(text), out);
    }

    fn write_cached(&mut self, job: Job, resource: Resource, key: &Key, out: &mut Out) {
        let current = self.cache.get(resource, key).cloned();
        self.write(job, current, false, out);
    }

    /// Plans a write against `current` and sends it to etcd. `fresh` means that `current` came from
    /// etcd, not from the cache.
    // long: one arm for each outcome of a plan.
    pub(super) fn write(
        &mut self,
        mut job: Job,
        current: Option<Object>,
        fresh: bool,
        out: &mut Out,
    ) {
        let Some(lease) = self.lease_for(&job.call, out) else {
            job.stage = Stage::Lease;
            self.keep(job);
            return;
        };
        let mut ctx = Ctx {
            now: out.now(),
            rng: &mut self.rng,
            cache: &self.cache,
            found: &job.found,
            answered: &job.answered,
            overtaken: job.overtaken,
            dry_run: job.request.dry_run,
            warnings: Vec::new(),
            stages: Stages::default(),
        };
        let planned = plan(&job.call, &job.request, current.as_ref(), &mut ctx);
        (job.warnings, job.stages) = (ctx.warnings, ctx.stages);
        job.creates = current.is_none();
        let resource = job.call.resource();
        match planned {
            Err(Refusal::Lookup(resource, key)) => {
                let range = KeyRange::one(key_of(resource, &key));
                job.stage = Stage::Lookup(resource, key, current);
                self.ask(job, read_one(range), Duration::ZERO, out);
            }
            Err(Refusal::Ask(questions)) => self.ask_webhooks(job, current, questions, out),
            // The cached object may be stale, so a rejection or no-op is confirmed against etcd.
            Err(Refusal::Status(_)) | Ok(Plan::Keep(_)) if !fresh => {
                let key = Key::new(job.call.namespace(), job.call.name());
                let range = KeyRange::one(key_of(resource, &key));
                job.stage = Stage::Reread;
                self.ask(job, read_one(range), Duration::ZERO, out);
            }
            Err(Refusal::Status(status)) => self.finish(job, Err(status), out),
            Ok(Plan::Keep(object)) => {
                let answer = answer_of(&self.cache, &job.call, object);
                self.finish(job, Ok(answer), out);
            }
            Ok(Plan::Store(object, _))
                if job.request.dry_run && matches!(job.call, Call::Create { .. }) =>
            {
                let range = KeyRange::one(key_of(resource, &object.key()));
                job.stage = Stage::Taken(object);
                self.ask(job, read_one(range), Duration::ZERO, out);
            }
            Ok(Plan::Store(object, _)) | Ok(Plan::Remove(object, _)) if job.request.dry_run => {
                let answer = answer_of(&self.cache, &job.call, object);
                self.finish(job, Ok(answer), out);
            }
            Ok(Plan::Store(mut object, extra)) => {
                let alike = (resource, job.call.verb(), job.creates);
                self.last_written.get(&alike).into_iter().for_each(|last| object.share_with(last));
                self.last_written.insert(alike, object.clone());
                let put = put(key_of(resource, &object.key()), &object, lease);
                self.ask_to_write(job, current.as_ref(), (object, false), extra, put, out);
            }
            Ok(Plan::Remove(object, extra)) => {
                let range = KeyRange::one(key_of(resource, &object.key()));
                let delete = Op::Delete { range };
                self.ask_to_write(job, current.as_ref(), (object, true), extra, delete, out);
            }
        }
    }

    /// Sends `op` and the plan's extra operations in a transaction guarded by the revision of
    /// `current`.
    fn ask_to_write(
        &mut self,
        mut job: Job,
        current: Option<&Object>,
        (object, removed): (Object, bool),
        extra: Extra,
        op: Op<Stored>,
        out: &mut Out,
    ) {
        let key = key_of(object.resource(), &object.key());
        let revision = current.map_or(0, |current| current.revision);
        let mut ops = extra.ops;
        ops.push(op);
        job.stage = Stage::Write(object, removed);
        job.stages.reached = Reached::Storage;
        let txn = etcd::Request::Txn(guarded(key, revision, extra.unchanged, ops));
        self.ask(job, txn, self.settings.costs.write, out);
    }

    /// Handles the result of a write transaction, retrying on a conflict.
    fn written(
        &mut self,
        mut job: Job,
        object: Object,
        removed: bool,
        revision: u64,
        reply: &etcd::Reply<Stored>,
        out: &mut Out,
    ) {
        let etcd::Reply::Txn(result) = reply else { return };
        if result.succeeded {
            let object = if removed { object } else { object.at_revision(revision) };
            let answer = answer_of(&self.cache, &job.call, object);
            return self.finish(job, Ok(answer), out);
        }
        let there = result.results.first().and_then(|result| match result {
            OpResult::Ranged(found) => found.kvs.first().and_then(|kv| object_at(kv)),
            _ => None,
        });
        job.overtaken = true;
        let is_charged = |resource| {
            matches!(resource, Resource::RESOURCEQUOTAS | Resource::PODDISRUPTIONBUDGETS)
        };
        job.found.retain(|found| !is_charged(found.resource));
        if !matches!(job.call, Call::Create { .. }) {
            return self.write(job, there, true, out);
        }
        job.attempts += 1;
        // A generated name or an allocation was taken, so another attempt may succeed.
        let another = job.call.name().is_empty() || there.is_none();
        if another && job.attempts < NAME_ATTEMPTS {
            return self.write(job, None, true, out);
        }
        let status = already_exists(object.resource(), object.name(), there.as_ref());
        self.finish(job, Err(status), out);
    }

    /// Deletes the next object of a DeleteCollection, or responds if none is left.
    pub(super) fn delete_next(&mut self, mut job: Job, out: &mut Out) {
        let request = job.request.clone();
        let Call::DeleteCollection { selection, options } = &request.call else { return };
        let resource = selection.resource.stored();
        let Some(key) = job.remaining.pop() else {
            let (objects, meta) = job.listed.take().unwrap_or_default();
            return self.finish(job, Ok(Answer::List(resource, objects, meta)), out);
        };
        let options = options.clone();
        job.call = Call::Delete { resource, key: key.clone(), options };
        self.write_cached(job, resource, &key, out);
    }

    /// Parks `job` and sends `request` to etcd on its behalf.
    pub(super) fn ask(
        &mut self,
        mut job: Job,
        request: etcd::Request<Stored>,
        after: Duration,
        out: &mut Out,
    ) {
        job.since = out.now();
        let id = self.keep(job);
        self.ask_store(id, request, after, out);
    }

    /// Stores `job` among the in-flight requests and returns its ID.
    pub(super) fn keep(&mut self, job: Job) -> u32 {
        let id = self.number();
        self.jobs.insert(id, job);
        id
    }

    /// Allocates a request ID.
    pub(super) fn number(&mut self) -> u32 {
        let number = self.next;
        self.next = self.next.wrapping_add(1).max(super::FIRST_JOB);
        number
    }

    fn got(&self, job: &Job, object: Option<Object>, now: Time) -> Result<Answer, Status> {
        let Call::Get { resource, key, part } = &job.call else { return Ok(Answer::Done) };
        match object {
            Some(object) => self.show(job, &object, *part, now),
            None => Err(Status::not_found(*resource, key.name())),
        }
    }
}

/// Builds a linearizable read of one key.
pub(super) fn read_one(range: KeyRange) -> etcd::Request<Stored> {
    etcd::Request::Range { range, revision: 0, limit: 1, serializable: false }
}

fn single(reply: &etcd::Reply<Stored>) -> Option<Object> {
    match reply {
        etcd::Reply::Ranged(found) => found.kvs.first().and_then(|kv| storage::object_at(kv)),
        _ => None,
    }
}
