//! The controller runner: drives one controller's work queue, workers, client and event
//! broadcaster.
//!
//! Invariant: at most one worker holds a key, from when it is dequeued until [`Next`] reports it
//! done. A worker keeps its key while it waits for responses.

use std::collections::VecDeque;
use std::sync::Arc;

use super::Name;
use super::caches::Caches;
use super::config::Config;
use super::controller::{Ctx, Emitted, Keys, Next, Profile, Replies};
use super::dyn_controller::DynController;
use super::manager::{Out, Timer, Wake};
use super::own_writes::{OwnWrites, is_write};
use super::record::{Failure, Record, Subject};
use orrery_api::rpc::{Call, Response, ToClient};
use orrery_api::{Resource, Status, Str};
use orrery_client::{Client, Delta, EventSpec, Identity, Inbound, Recorder, Source, WorkQueue};
use orrery_sim::{Address, Causes, RecordId, Rng};

/// Maximum number of queued events; further ones are dropped. Models client-go/tools/record
/// maxQueuedEvents.
const MAX_QUEUED_EVENTS: usize = 1000;

/// The parts of the manager process that a runner needs.
pub(super) struct RunnerEnv<'a> {
    pub(super) caches: &'a Caches,
    pub(super) config: &'a Config,
    pub(super) life: u32,
    pub(super) out: &'a mut Out,
}

/// The manager's interface to a [`Runner`], independent of its key type.
pub(super) trait DynRunner {
    /// Handles a change in a watched cache.
    fn on_change(&mut self, env: &mut RunnerEnv<'_>, delta: &Delta);

    /// Starts the controller once its caches have synced, unless it is disabled or already started.
    fn start_if_synced(&mut self, env: &mut RunnerEnv<'_>);

    /// Handles a message for the controller's client.
    fn receive(&mut self, env: &mut RunnerEnv<'_>, message: ToClient);

    /// Fails all in-flight requests after the connection was lost.
    fn disconnected(&mut self, env: &mut RunnerEnv<'_>);

    /// Moves delayed keys that are due into the queue.
    fn wake(&mut self, env: &mut RunnerEnv<'_>);

    /// Assigns queued keys to idle workers.
    fn work(&mut self, env: &mut RunnerEnv<'_>);

    /// Returns the controller's name, queue depth and number of keys being processed.
    fn queue_stats(&self) -> (Name, usize, usize);

    /// Resets the controller for a process restart.
    fn restart(&mut self, config: &Config, rng: Rng, out: &mut Out);
}

/// A controller with its queue, workers and client. It is generic only over the key, so all
/// controllers with the same key type share its code.
#[derive(Clone, Debug)]
pub(super) struct Runner<K> {
    name: Name,
    profile: &'static Profile,
    controller: Box<dyn DynController<K>>,
    started: bool,
    queue: WorkQueue<K>,
    client: Client<RequestToken>,
    /// The key each worker holds while it waits for responses; `None` for an idle worker.
    workers: Vec<Option<Work<K>>>,
    own_writes: OwnWrites<K>,
    broadcaster: EventBroadcaster,
}

/// The purpose of a request, used to route its response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum RequestToken {
    /// Request `number` of a worker's batch. If `is_awaited`, the caches must reflect the write
    /// before the key is reconciled again.
    Work { worker: u8, number: u32, is_awaited: bool },
    /// An event write.
    Event,
}

/// A key whose worker is waiting for responses.
#[derive(Clone, Debug)]
struct Work<K> {
    key: K,
    replies: Vec<Option<Arc<Response>>>,
    missing: usize,
    /// The record of the step that sent the requests.
    record: RecordId,
}

/// Sends events one at a time, like a broadcaster's single goroutine, so events never take more
/// than one request at a time from the controller's rate limit. Models
/// client-go/tools/record/event.go StartRecordingToSink. An event whose request is lost is not
/// resent; upstream tries twelve times.
#[derive(Clone, Debug)]
struct EventBroadcaster {
    recorder: Recorder,
    queued: VecDeque<(RecordId, Arc<EventSpec>)>,
    busy: bool,
}

/// Returns the service account that a controller's role is bound to, usually the controller's name.
/// Models the names that cmd/kube-controller-manager/app passes to its client builders.
fn service_account_name(name: &'static str) -> &'static str {
    match name {
        "bootstrap-signer-controller" => "bootstrap-signer",
        "certificatesigningrequest-signing-controller" => "certificate-controller",
        "daemonset-controller" => "daemon-set-controller",
        "endpoints-controller" => "endpoint-controller",
        "endpointslice-mirroring-controller" => "endpointslicemirroring-controller",
        "garbage-collector-controller" => "generic-garbage-collector",
        "horizontal-pod-autoscaler-controller" => "horizontal-pod-autoscaler",
        "node-ipam-controller" | "node-lifecycle-controller" | "taint-eviction-controller" => {
            "node-controller"
        }
        "persistentvolume-attach-detach-controller" => "attachdetach-controller",
        "persistentvolume-expander-controller" => "expand-controller",
        "persistentvolume-binder-controller" => "persistent-volume-binder",
        "persistentvolume-protection-controller" => "pv-protection-controller",
        "persistentvolumeclaim-protection-controller" => "pvc-protection-controller",
        "pod-garbage-collector-controller" => "pod-garbage-collector",
        "replicationcontroller-controller" => "replication-controller",
        "root-ca-certificate-publisher-controller" => "root-ca-cert-publisher",
        "service-cidr-controller" => "service-cidrs-controller",
        "serviceaccount-controller" => "service-account-controller",
        "token-cleaner-controller" => "token-cleaner",
        same => same,
    }
}

impl<K: Ord + Clone> Runner<K> {
    /// Creates a runner at process start. `space` keeps its request IDs distinct from other
    /// clients'.
    pub(super) fn new(
        name: Name,
        controller: Box<dyn DynController<K>>,
        server: Address,
        space: u8,
        config: &Config,
    ) -> Self {
        let profile = controller.profile();
        let user = match profile.name {
            // Service account credentials may depend on this controller, so it runs as the manager.
            "service-account-token-controller" => "system:kube-controller-manager".to_owned(),
            // Upstream, this controller is part of the apiserver.
            "apiservice-availability-controller" => "system:apiserver".to_owned(),
            name => format!("system:serviceaccount:kube-system:{}", service_account_name(name)),
        };
        let agent = Str::new_static("kube-controller-manager");
        let identity = Identity { user: user.into(), agent };
        let factor = config.costs.rate_factor;
        let (qps, burst) = profile.rate;
        let rate = (qps.saturating_mul(factor), burst.saturating_mul(factor));
        let client = Client::new(server, identity, rate, space);
        Self::with_client(name, controller, client)
    }

    fn with_client(
        name: Name,
        controller: Box<dyn DynController<K>>,
        client: Client<RequestToken>,
    ) -> Self {
        let profile = controller.profile();
        Self {
            name,
            profile,
            controller,
            started: false,
            queue: WorkQueue::new(profile.workers, profile.delays),
            client,
            workers: vec![None; profile.workers],
            own_writes: OwnWrites::new(),
            broadcaster: EventBroadcaster::new(profile.source),
        }
    }

    /// Runs one reconcile step for a key: from the start, or with the responses in `resume`.
    fn step(
        &mut self,
        env: &mut RunnerEnv<'_>,
        (worker, key): (usize, K),
        causes: Causes,
        resume: Option<Replies>,
    ) {
        let mut ctx = Ctx::new(env.out.now(), env.caches, env.config);
        let next = self.controller.reconcile(&mut ctx, (worker, &key), resume);
        let Ctx { emitted, keys, .. } = ctx;
        let emitted_nothing = emitted.is_empty() && keys.is_empty();
        if emitted_nothing && matches!(next, Next::Done | Next::Requeue(_) | Next::RateLimited) {
            // A step with no effect is not recorded.
            let reason = causes.trigger;
            return self.finish(env, key, next, reason);
        }
        let Subject(resource, about) = self.controller.subject(&key);
        let record = Record::Synced { controller: self.name, resource, key: about };
        let before = env.out.record_now(causes, record);
        let current = env.out.current();
        for emitted in emitted {
            self.emit(env, emitted);
        }
        for (key, at) in keys {
            if at <= env.out.now() {
                self.queue.add(key, current);
            } else {
                self.queue.add_at(key, at, current);
            }
        }
        match next {
            Next::Call(calls, ()) => self.call(env, (worker, key), calls),
            end => self.finish(env, key, end, current),
        }
        env.out.resume(before);
    }

    fn emit(&mut self, env: &mut RunnerEnv<'_>, emitted: Emitted) {
        match emitted {
            Emitted::Line(line) => _ = env.out.record(Record::Line(Arc::new(line))),
            Emitted::Event(event) => {
                let event = Arc::new(event);
                let record = env.out.record(Record::Event(event.clone()));
                if self.broadcaster.queued.len() < MAX_QUEUED_EVENTS {
                    self.broadcaster.queued.push_back((record, event));
                }
                self.broadcaster.send_next(&mut self.client, env.out);
            }
        }
    }

    fn call(&mut self, env: &mut RunnerEnv<'_>, (worker, key): (usize, K), calls: Vec<Call>) {
        assert!(!calls.is_empty(), "Next::Call needs at least one request");
        let missing = calls.len();
        let replies = vec![None; missing];
        let record = env.out.current();
        self.workers[worker] = Some(Work { key, replies, missing, record });
        for (number, call) in calls.into_iter().enumerate() {
            let is_awaited = !self.profile.awaits.is_empty() && is_write(&call);
            let token =
                RequestToken::Work { worker: worker as u8, number: number as u32, is_awaited };
            self.client.call_after(env.config.costs.reconcile, env.out, call, token);
        }
    }

    fn finish(&mut self, env: &mut RunnerEnv<'_>, key: K, next: Next<()>, reason: RecordId) {
        let now = env.out.now();
        match next {
            Next::Failed(error) => {
                let about = self.controller.subject(&key);
                let dropped = self.queue.failures(&key) >= self.profile.retries_max;
                let failure = Failure { controller: self.name, about, error, dropped };
                env.out.record(Record::Failed(Arc::new(failure)));
                if dropped {
                    self.queue.forget(&key);
                } else {
                    self.queue.retry(key.clone(), now, reason);
                }
            }
            Next::Requeue(after) => {
                self.queue.forget(&key);
                self.queue.add_at(key.clone(), now + after, reason);
            }
            Next::RateLimited => {
                self.queue.retry(key.clone(), now, reason);
                self.queue.forget(&key);
            }
            Next::Done | Next::Call(..) => self.queue.forget(&key),
        }
        self.queue.done(&key);
    }

    fn on_reply(&mut self, env: &mut RunnerEnv<'_>, token: RequestToken, response: Arc<Response>) {
        let RequestToken::Work { worker, number, is_awaited } = token else {
            self.broadcaster.recorder.on_response(&response);
            self.broadcaster.busy = false;
            return self.broadcaster.send_next(&mut self.client, env.out);
        };
        let worker = usize::from(worker);
        let Some(work) = &mut self.workers[worker] else { return };
        if is_awaited {
            self.own_writes.record(&work.key, &response, self.profile.awaits);
        }
        let reply = &mut work.replies[number as usize];
        work.missing -= usize::from(reply.is_none());
        *reply = Some(response);
        if work.missing == 0
            && let Some(work) = self.workers[worker].take()
        {
            let replies = Replies::new(work.replies.into_iter().flatten().collect());
            let causes = Causes::with(env.out.current(), &[work.record]);
            self.step(env, (worker, work.key), causes, Some(replies));
        }
    }
}

impl<K: Ord + Clone> DynRunner for Runner<K> {
    fn on_change(&mut self, env: &mut RunnerEnv<'_>, delta: &Delta) {
        if env.config.disabled.contains(&self.name) {
            return;
        }
        let mut keys = Keys::new(env.out.now(), &mut self.queue, env.out.current());
        self.controller.on_change(delta, env.caches, &mut keys);
    }

    fn start_if_synced(&mut self, env: &mut RunnerEnv<'_>) {
        if self.started
            || env.config.disabled.contains(&self.name)
            || !env.caches.are_synced(&self.controller.watches())
        {
            return;
        }
        self.started = true;
        env.out.record(Record::Started(self.name));
        let mut keys = Keys::new(env.out.now(), &mut self.queue, env.out.current());
        self.controller.on_synced(env.caches, &mut keys);
    }

    fn receive(&mut self, env: &mut RunnerEnv<'_>, message: ToClient) {
        if let Some(Inbound::Response(token, response)) = self.client.receive(message) {
            self.on_reply(env, token, response);
        }
    }

    fn disconnected(&mut self, env: &mut RunnerEnv<'_>) {
        let status = Status::unavailable("the connection to the server was lost");
        let lost = Arc::new(Response::refused(status));
        for token in self.client.disconnected(env.out.now()) {
            self.on_reply(env, token, lost.clone());
        }
    }

    fn queue_stats(&self) -> (Name, usize, usize) {
        (self.name, self.queue.len(), self.queue.processing_len())
    }

    fn wake(&mut self, env: &mut RunnerEnv<'_>) {
        self.queue.wake(env.out.now());
    }

    fn work(&mut self, env: &mut RunnerEnv<'_>) {
        while self.started
            && let Some((key, causes)) = self.queue.take()
        {
            if !self.own_writes.are_observed(&key, env.caches) {
                // Upstream treats a stale cache as a sync error; here the key is retried silently.
                self.queue.retry(key.clone(), env.out.now(), causes.trigger);
                self.queue.done(&key);
                continue;
            }
            let worker = self.workers.iter().position(Option::is_none);
            let worker = worker.expect("the queue yields at most one key per worker");
            self.step(env, (worker, key), causes, None);
        }
        self.queue.arm(env.out, Timer { life: env.life, wake: Wake::Queue(self.name) });
    }

    fn restart(&mut self, config: &Config, rng: Rng, out: &mut Out) {
        self.client.abandon(out, |_| true);
        let controller = self.controller.restarted(config, rng);
        *self = Self::with_client(self.name, controller, self.client.clone());
    }
}

impl EventBroadcaster {
    fn new(source: &'static str) -> Self {
        let component = Str::new_static(source);
        let host = Str::default();
        let recorder = Recorder::new(Source { component, host, series: false });
        Self { recorder, queued: VecDeque::new(), busy: false }
    }

    /// Sends the next queued event unless one is in flight.
    fn send_next(&mut self, client: &mut Client<RequestToken>, out: &mut Out) {
        while !self.busy
            && let Some((record, event)) = self.queued.pop_front()
        {
            let before = out.resume(record);
            let open = client.open_len();
            self.recorder.record(client, out, &event, RequestToken::Event);
            // The recorder's spam filter may drop the event without sending a request.
            self.busy = client.open_len() > open;
            out.resume(before);
        }
    }
}

/// Adds the controller `name` to the watchers of each of `resources`.
pub(super) fn add_watcher(
    name: Name,
    resources: Vec<Resource>,
    watches: &mut Vec<(Resource, Vec<Name>)>,
) {
    for resource in resources {
        match watches.binary_search_by_key(&resource, |(resource, _)| *resource) {
            Ok(at) if watches[at].1.contains(&name) => {}
            Ok(at) => watches[at].1.push(name),
            Err(at) => watches.insert(at, (resource, vec![name])),
        }
    }
}
