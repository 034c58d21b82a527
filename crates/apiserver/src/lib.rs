//! kube-apiserver: the one door to the store, and the only one who talks to etcd.
//!
//! A request passes, in order, through decoding and defaulting, mutating admission, preparation,
//! validation, and storage with optimistic concurrency. Lists and watches are answered from a watch
//! cache that follows the store. Models staging/src/k8s.io/apiserver and pkg/registry.
//!
//! Invariant: a write is answered only when the store has it; what is read lags, and is never made
//! up.

mod admission;
mod aggregation;
mod allocation;
mod answers;
mod audit;
mod authentication;
mod authorization;
mod bootstrap;
mod bootstrap_tokens;
mod cache;
mod compaction;
mod components;
mod connect;
mod custom;
mod escalation;
mod event_lease;
mod fairness;
mod http;
mod jobs;
mod lists;
mod node_authorizer;
mod options;
mod plan;
pub mod printers;
mod rbac;
mod read;
mod record;
mod stages;
mod storage;
#[cfg(test)]
mod testkit;
#[cfg(test)]
mod tests;
mod tokens;
mod watch;
mod watchers;
mod write;

use std::sync::Arc;

use admission::webhook_calls::Pending;
use authorization::Known;
use bootstrap::Identity;
use cache::WatchCache;
use compaction::Compactor;
use components::Checkup;
use connect::Reach;
use fairness::Fairness;
use http::{Counts, Form, Meant};
use jobs::Job;
use orrery_api::rpc::{
    BEARER, Call, FromNode, Request, Response, Subject, ToClient, ToNode, ToServer,
};
use orrery_api::{Collection, List, Object, Reason, Resource, Status, Str, Value};
use orrery_etcd::rpc as etcd;
use orrery_sim::{Address, Duration, Outbox, Rng, Time, VecMap};
use watchers::{WatchId, Watchers};

pub use options::{Options, Range};
pub use record::{Answered, Record, What};
pub use stages::{Stage, Stages};
pub use storage::{PREFIX, Stored, key_of, range_of};

/// How long an apiserver's work takes.
#[derive(Clone, PartialEq, Debug)]
pub struct Costs {
    /// Admission, validation and encoding of a write, beside what the store takes. Upstream's own
    /// share of a small write is around a millisecond.
    pub write: Duration,
    /// Looking up and encoding what is read.
    pub read: Duration,
    /// Telling a watcher of a change.
    pub notify: Duration,
}

impl Default for Costs {
    fn default() -> Self {
        Self {
            write: Duration::from_micros(1000),
            read: Duration::from_micros(500),
            notify: Duration::from_micros(50),
        }
    }
}

/// How an apiserver is set up.
#[derive(Clone, PartialEq, Debug)]
pub struct Settings {
    /// The member of etcd it uses, which is on its own host.
    pub etcd: Address,
    /// The other components of that host, and where they tell how they are.
    pub neighbours: Arc<[(Str, Address)]>,
    /// The name of that host and its IP address.
    pub host: (Str, Str),
    /// Where the kubelets of nodes are, by their IP addresses.
    pub nodes: Arc<[(Str, Address)]>,
    /// The addresses under which the cluster's apiservers can be reached from pods.
    pub advertised: Arc<[Str]>,
    /// Requests that may be under way at once: readers, writers. The levels of priority share
    /// what they are together. Models --max-requests-inflight and --max-mutating-requests-inflight.
    pub inflight_max: (usize, usize),
    /// How often history is compacted. Models --etcd-compaction-interval.
    pub compaction_interval: Duration,
    /// How long events are kept. Models --event-ttl.
    pub event_ttl: Duration,
    /// What the cluster begins with beside what every cluster has, as manifests.
    pub addons: List<Value>,
    /// The version of the program, such as `1.36.2`.
    pub version: Str,
    /// Whether its store was restored from a copy: who knows of more than it does remembers another
    /// history, and has to begin anew.
    pub is_restored: bool,
    /// The flags that change what it answers.
    pub options: Arc<Options>,
    /// How long the work takes.
    pub costs: Costs,
}

impl Settings {
    /// The defaults of v1.36, for an apiserver beside the member at `etcd`.
    pub fn new(etcd: Address, advertised: Arc<[Str]>) -> Self {
        Self {
            etcd,
            neighbours: Arc::default(),
            host: (Str::new_static("localhost"), Str::new_static("127.0.0.1")),
            nodes: Arc::default(),
            advertised,
            inflight_max: (400, 200),
            compaction_interval: Duration::from_secs(5 * 60),
            event_ttl: Duration::from_secs(60 * 60),
            addons: List::default(),
            version: Str::new_static("1.36.2"),
            is_restored: false,
            options: Arc::default(),
            costs: Costs::default(),
        }
    }
}

/// What comes to an apiserver.
#[derive(Clone, Debug)]
pub enum Input {
    /// The process starts.
    Start,
    /// A client asks.
    Client(Address, ToServer),
    /// The load balancer asks whether it is ready.
    Probe(Address),
    /// Another component of its host is well.
    Well(Address),
    /// A kubelet answers.
    Node(FromNode),
    /// The store answers.
    Response(u32, Box<etcd::Response<Stored>>),
    /// The store tells of changes.
    Events(Result<etcd::Events<Stored>, etcd::Cancelled>),
    /// The connection to someone broke.
    Disconnected(Address),
    /// A timer went off.
    Timer(Timer),
}

/// What an apiserver waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// To try the store again.
    Reconnect,
    /// To try a request again.
    Retry(u32),
    /// To give up waiting for a revision.
    TooLarge(u32),
    /// To turn a request away that has waited for its turn long enough.
    GiveUpTurn(u32),
    /// To tell watchers how far the store has come.
    Bookmarks,
    /// To tell a watcher how far the store has come before its watch ends.
    LastBookmark(WatchId),
    /// To end a watch that has been open for long.
    EndWatch(WatchId),
    /// To compact the store's history.
    Compact,
    /// To wait no longer for a webhook.
    Webhook(u32),
    /// To see whether what every cluster has is still there.
    Bootstrap,
}

/// What an apiserver sends.
#[derive(Clone, Debug)]
pub enum Message {
    /// To its store.
    Store(u32, Arc<etcd::Request<Stored>>),
    /// To a client.
    Client(ToClient),
    /// To a kubelet.
    Node(ToNode),
    /// To another component of its host: how it is.
    Probe,
    /// To a load balancer: whether it is ready.
    Probed(bool),
}

/// Where an apiserver's effects go.
pub type Out = Outbox<Message, Timer, Record>;

/// One apiserver.
#[derive(Clone, Debug)]
pub struct Apiserver {
    settings: Arc<Settings>,
    rng: Rng,
    phase: Phase,
    cache: WatchCache,
    watchers: Watchers,
    /// Who waits for a turn.
    fairness: Fairness,
    /// Requests that wait for the store, by the number under which it was asked.
    jobs: VecMap<u32, Job>,
    next: u32,
    /// Requests that have been handed to nodes, by number.
    reaches: VecMap<u32, Reach>,
    /// Webhooks that have been called, by number.
    asked: VecMap<u32, Pending>,
    /// Requests that wait for what other components say of themselves.
    checkups: Vec<Checkup>,
    /// Requests that wait for the cache to reach a revision.
    waiting: Vec<(u64, u32)>,
    /// The lease that new events hang on, and until when it serves.
    event_lease: Option<(i64, Time)>,
    compactor: Compactor,
    /// What was written last of each resource, by the verb and whether it was new: the next is
    /// often much like it, and shares what is.
    last_written: VecMap<(Resource, &'static str, bool), Object>,
    /// What has been answered how often.
    counts: Counts,
    /// The latest lines of the audit log.
    audited: orrery_sim::Log<Str>,
    /// Whether it has seen to what is made once a start.
    has_begun: bool,
    identity: Identity,
    rights: Known,
    aggregated: aggregation::Aggregated,
}

/// How far an apiserver is with its cache.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Phase {
    /// It asks for everything there is.
    Loading,
    /// It follows the store.
    Following,
    /// It has lost the store, and what it knows grows old.
    Lost,
}

/// Numbers of requests to the store that are nobody's.
const LOAD: u32 = 1;
const FOLLOW: u32 = 2;
const LEASE: u32 = 3;
const COMPACT: u32 = 4;
const HEALTH: u32 = 5;
const FIRST_JOB: u32 = 16;

/// How long to wait before trying a lost store again.
const RECONNECT: Duration = Duration::from_secs(1);

impl Apiserver {
    /// An apiserver that knows nothing yet.
    pub fn new(settings: Settings, rng: Rng) -> Self {
        Self {
            identity: Identity::new(&settings.host.0, &rng),
            settings: Arc::new(settings),
            rng,
            phase: Phase::Loading,
            cache: WatchCache::default(),
            audited: orrery_sim::Log::default(),
            watchers: Watchers::default(),
            fairness: Fairness::default(),
            jobs: VecMap::new(),
            next: FIRST_JOB,
            reaches: VecMap::new(),
            asked: VecMap::new(),
            checkups: Vec::new(),
            waiting: Vec::new(),
            event_lease: None,
            compactor: Compactor::default(),
            last_written: VecMap::new(),
            counts: Counts::default(),
            has_begun: false,
            rights: Known::default(),
            aggregated: aggregation::Aggregated::default(),
        }
    }

    /// Whether it serves: its store answers, and it has made what components need. Models /readyz.
    pub fn is_ready(&self, now: Time) -> bool {
        self.has_begun && self.is_connected(now)
    }

    /// Whether its cache is filled and its store answers.
    fn is_connected(&self, now: Time) -> bool {
        // Upstream asks the store and waits up to two seconds.
        let patience = Duration::from_secs(2);
        let stuck = |job: &Job| job.asked_since().is_some_and(|since| now.since(since) > patience);
        self.phase == Phase::Following && !self.jobs.values().next().is_some_and(stuck)
    }

    /// All objects of a resource, as its cache has them.
    pub fn collection(&self, resource: Resource) -> Option<&Collection> {
        self.cache.collection(resource)
    }

    /// The revision up to which it knows everything.
    pub fn revision(&self) -> u64 {
        self.cache.revision()
    }

    /// How many watches are open, and how many requests under way.
    pub fn load(&self) -> (usize, usize) {
        (self.watchers.len(), self.jobs.len())
    }

    /// Who shows a bearer token; `None` if it is none of a service account or of who is to join, or
    /// no longer good.
    pub fn subject_of(&self, token: &str, now: Time) -> Option<Subject> {
        let own = tokens::subject(&self.cache, token, now);
        own.or_else(|| bootstrap_tokens::subject(&self.cache, token, now))
    }

    /// Takes an input in.
    pub fn handle(&mut self, input: Input, out: &mut Out) {
        match input {
            Input::Start => {
                self.load_cache(out);
                out.timer(watch::BOOKMARK_INTERVAL, Timer::Bookmarks);
                out.timer(self.settings.compaction_interval, Timer::Compact);
                out.timer(Duration::ZERO, Timer::Bootstrap);
            }
            Input::Client(client, ToServer::Request(id, request)) => {
                self.on_request((client, id), request, out);
            }
            Input::Client(client, ToServer::Cancel(id)) => {
                self.watchers.remove((client, id));
                self.let_go(|known| known == (client, id), out);
                self.fairness.forget(|job| job.client == Some((client, id)));
            }
            Input::Client(client, ToServer::Input(id, text)) => {
                self.pass_input((client, id), text, out);
            }
            Input::Node(message) => {
                if let Some(message) = self.hear_webhook(message, out) {
                    self.on_node(message, out);
                }
            }
            Input::Well(component) => self.heard_of(component, None, out),
            Input::Probe(prober) => {
                let ready = self.is_ready(out.now());
                out.send_after(self.settings.costs.read, prober, Message::Probed(ready));
            }
            Input::Response(id, response) => self.on_response(id, *response, out),
            Input::Events(events) => self.on_events(events, out),
            Input::Disconnected(peer) if peer == self.settings.etcd => self.on_store_lost(out),
            Input::Disconnected(peer) => {
                self.forget_client(peer);
                self.let_go(|(client, _)| client == peer, out);
                self.on_node_lost(peer, out);
                self.lose_webhooks(peer, out);
                self.heard_of(peer, Some("connect: connection refused"), out);
            }
            Input::Timer(timer) => self.on_timer(timer, out),
        }
        if self.fairness.is_waited_on {
            self.give_turns(out);
        }
    }

    fn on_timer(&mut self, timer: Timer, out: &mut Out) {
        match timer {
            Timer::Reconnect if self.phase != Phase::Following => self.reconnect(out),
            Timer::Reconnect => {}
            Timer::Retry(id) => self.retry(id, out),
            Timer::TooLarge(id) => self.give_up_waiting(id, out),
            Timer::GiveUpTurn(id) => self.give_up_turn(id, out),
            Timer::Bookmarks => self.tell_bookmarks(out),
            Timer::LastBookmark(id) => self.tell_last_bookmark(id, out),
            Timer::EndWatch(id) => self.end_watch(id, out),
            Timer::Compact => self.compact(out),
            Timer::Webhook(number) => self.give_up_webhook(number, out),
            Timer::Bootstrap => self.bootstrap(out),
        }
    }

    fn on_request(&mut self, client: (Address, u32), request: Arc<Request>, out: &mut Out) {
        let (job, is_page) = match self.read(client, request, out) {
            Some(read) => read,
            None => return,
        };
        // What the server says of itself it says at any time.
        if self.phase == Phase::Loading && !is_page {
            let status = Status::new(429, Reason::TooManyRequests, "storage is (re)initializing");
            return self.finish(job, Err(Status { retry_after_secs: 1, ..status }), out);
        }
        self.admit(job, out);
    }

    /// Goes on with a request whose turn it is.
    fn proceed(&mut self, mut job: Job, out: &mut Out) {
        if let Some(status) = self.rights.refusal(&self.cache, &job.request) {
            if status.code != 401 {
                job.stages.reached = Stage::Authorization;
            }
            return self.finish(job, Err(status), out);
        }
        if self.is_aggregated(job.call.resource()) {
            return self.hand_on(job, out);
        }
        if let Some(status) = custom::refusal(&self.cache, &job.request.call) {
            return self.finish(job, Err(status), out);
        }
        if let Err(status) = http::selectable(&self.cache, &job.request.call) {
            return self.finish(job, Err(status), out);
        }
        custom::ask_of_stored(&self.cache, &mut job.call);
        if job.call.resource() == Resource::COMPONENTSTATUSES {
            return self.check_up(job, out);
        }
        self.begin(job, out);
    }

    /// The job that a request makes, and whether it asks for what is no resource; `None` if it is
    /// answered already, because what HTTP carries cannot be read.
    fn read(
        &mut self,
        client: (Address, u32),
        request: Arc<Request>,
        out: &mut Out,
    ) -> Option<(Job, bool)> {
        let Call::Http(http) = &request.call else {
            let request = self.authenticated(request, out.now());
            return match authentication::impersonated(&self.cache, &request) {
                Ok(request) => Some((Job::new(Some(client), request, out.now()), false)),
                Err(status) => {
                    self.finish(Job::new(Some(client), request, out.now()), Err(status), out);
                    None
                }
            };
        };
        let shown = authentication::shown(&request, http);
        let shown = self.authenticated(shown, out.now());
        let identified = match authentication::identify(&self.cache, &shown, http) {
            Ok(identified) => identified,
            Err(status) => {
                let job = Job::over_http(client, request.clone(), Form::default(), out.now());
                self.finish(job, Err(status), out);
                return None;
            }
        };
        let (form, meant) = http::read(&identified, http, || custom::served(&self.cache));
        let (request, result) = match meant {
            Ok(Meant::Call(call)) => (answers::heard(http.clock, &self.cache, call), Ok(false)),
            Ok(Meant::Page) => match aggregation::handed_on(&self.cache, &identified, http) {
                Some(Ok(handed_on)) => (Arc::new(handed_on), Ok(false)),
                Some(Err(status)) => (Arc::new(identified), Err(status)),
                None => (Arc::new(identified), Ok(true)),
            },
            Err(status) => (Arc::new(identified), Err(status)),
        };
        let job = Job::over_http(client, request, form, out.now());
        match result {
            Ok(is_page) => Some((job, is_page)),
            Err(status) => {
                self.finish(job, Err(status), out);
                None
            }
        }
    }

    /// The request of whoever shows a token: of nobody, if it is not good.
    /// Models WithAuthentication.
    fn authenticated(&self, request: Arc<Request>, now: Time) -> Arc<Request> {
        let Some(token) = request.user.strip_prefix(BEARER) else { return request };
        let who = self.subject_of(token, now).unwrap_or_default();
        Arc::new(authentication::proved(&request, &who))
    }

    fn on_response(&mut self, id: u32, response: etcd::Response<Stored>, out: &mut Out) {
        match id {
            LOAD => self.on_loaded(response, out),
            FOLLOW => {}
            LEASE => self.on_leased(response, out),
            COMPACT => self.on_compacted(&response, out),
            HEALTH => {
                let error = response.result.err().map(|error| error.to_string());
                self.heard_of(self.settings.etcd, error.as_deref(), out);
            }
            job => {
                if let Some(job) = self.jobs.remove(&job) {
                    self.resume(job, response, out);
                }
            }
        }
    }

    fn forget_client(&mut self, client: Address) {
        self.watchers.disconnected(client);
        self.fairness.forget(|job| job.is_of(client));
        // What is under way goes on, as it does upstream once the store has been asked; only the
        // answer finds nobody.
        for job in self.jobs.values_mut().filter(|job| job.is_of(client)) {
            job.client = None;
        }
    }

    fn ask_store(&self, id: u32, request: etcd::Request<Stored>, after: Duration, out: &mut Out) {
        out.send_after(after, self.settings.etcd, Message::Store(id, Arc::new(request)));
    }

    fn reply(&self, client: (Address, u32), response: Response, out: &mut Out) {
        let (client, id) = client;
        let message = Message::Client(ToClient::Response(id, Arc::new(response)));
        out.send_after(self.settings.costs.read, client, message);
    }
}
