//! kube-scheduler: assigns pods to nodes.
//!
//! Models pkg/scheduler and cmd/kube-scheduler of Kubernetes v1.36 with the default profile:
//!
//! ```text
//!  apiserver ─▶ informers ─▶ handlers ──▶ cache (nodes, pods on them) ──┐
//!                              │                                        ▼
//!                              └──────▶ queue ── a pod ──▶ cycle (framework, plugins)
//!                                         ▲                           │ decision
//!                                         └──── requeue ─────── work ─┴──▶ bind, event, condition
//! ```
//!
//! See [`framework`] for the extension points, [`plugins`] for the plugins, [`cycle`] for the
//! scheduling cycle, [`queue`] for the scheduling queue, [`cache`] for the scheduler cache, and
//! [`explain`] for the record of a decision.
//!
//! Only the elected leader schedules. Standbys keep their informers synced, which is cheap because
//! informers share their objects, and build no scheduler cache until they are elected.
//!
//! The cache counts the pods of each label set by zone and by node, so placing a replica does not
//! read the others. A hard spread by hostname visits every node, and matching a claim visits every
//! volume once.
//!
//! Invariant: the scheduler talks only to the apiserver, and decides from informer caches that may
//! be stale.

mod blocked;
pub mod cache;
pub mod conform;
pub mod cycle;
pub mod explain;
mod failure;
#[cfg(test)]
mod fake;
pub mod framework;
mod handlers;
mod informers;
pub mod metrics;
pub mod node_info;
pub mod nominations;
pub mod plugins;
pub mod pod;
mod pod_counts;
pub mod queue;
pub mod reasons;
mod record;
mod released;
pub mod resources;
mod services;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod unfit;
mod work;

pub use informers::Watched;
pub use record::{Binding, Move, Record};
pub use unfit::{Obstacle, Unfit};
pub use work::Work;

use std::sync::Arc;

use orrery_api::rpc::{Response, ToClient, ToServer};
use orrery_api::{Str, Uid};
use orrery_client::{
    Client, Delta, Election, Elector, ElectorStep, Identity, Inbound, Progress, Recorder, Source,
};
use orrery_sim::{Address, Duration, Outbox, Rng, Time};

use informers::Informers;
use work::SchedulerEnv;

/// The name of the leader election Lease in kube-system.
pub const LEASE: &str = "kube-scheduler";

/// The `spec.schedulerName` of the pods that this scheduler handles. Models api/core/v1/types.go
/// DefaultSchedulerName.
pub const NAME: &str = "default-scheduler";

/// The number of API clients. As in kube-scheduler, scheduling, events and leader election each
/// have their own, so that they do not throttle each other.
const CLIENT_COUNT: u8 = 3;

/// The number of restarts after which request IDs are reused.
const INCARNATION_WRAP: u32 = 80;

/// The configuration of a scheduler.
#[derive(Clone, PartialEq, Debug)]
pub struct Config {
    /// The host name, which is part of the scheduler's identity.
    pub host: Str,
    /// The percentage of nodes that must be feasible before filtering stops; 0 derives it from the
    /// cluster size.
    pub percentage_of_nodes_to_score: u8,
    /// The leader election settings.
    pub election: Election,
    pub costs: Costs,
}

/// The simulated durations and rate limits of a scheduler.
#[derive(Clone, PartialEq, Debug)]
pub struct Costs {
    /// The fixed cost of a scheduling cycle.
    pub cycle: Duration,
    /// The additional cost of each evaluated node.
    pub per_node: Duration,
    /// The delay between process exit and restart.
    pub restart: Duration,
    /// The client rate limit: QPS and burst.
    pub rate: (u32, u32),
}

/// An input to the scheduler's state machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// The process starts.
    Start,
    /// A message from the apiserver.
    Message(ToClient),
    /// The connection to the apiserver was lost.
    Disconnected,
    /// A timer fired.
    Timer(Timer),
    /// A request to shut down gracefully; the scheduler releases its Lease.
    Terminate,
}

/// A timer token.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer {
    /// The incarnation that set the timer; later incarnations ignore it.
    incarnation: u32,
    /// The purpose of the timer.
    pub wake: Wake,
}

/// The purpose of a [`Timer`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wake {
    /// Acquire or renew the Lease.
    Elect,
    /// The simulated duration of the scheduling cycle has elapsed.
    CycleDone,
    /// Activate the pods whose backoff has expired.
    Flush,
    /// Retry the pods that have been unschedulable for too long.
    Sweep,
    /// Restart an informer after its backoff.
    Relist(Watched),
    /// Restart the process.
    Restart,
}

/// The purpose of a request, used to route its response.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Token {
    /// The list or watch of an informer.
    Watch(Watched),
    /// A PreBind or Bind request for a pod.
    Bind(Uid),
    /// A request whose response is ignored.
    Ignored,
}

type Out = Outbox<ToServer, Timer, Record>;

/// A kube-scheduler process.
#[derive(Clone, Debug)]
pub struct Scheduler {
    config: Arc<Config>,
    /// The number of times the process has restarted.
    incarnation: u32,
    rng: Rng,
    /// The `holderIdentity` for leader election.
    holder: Str,
    /// The first of the request ID spaces of the three clients.
    id_space: u8,
    api: Client<Token>,
    events: Client<()>,
    leases: Client<()>,
    recorder: Recorder,
    elector: Elector,
    informers: Informers,
    /// The leader's scheduling state; `None` on a standby.
    work: Option<Work>,
}

impl Default for Costs {
    fn default() -> Self {
        // kube-scheduler's own benchmark expects 810 pods per second on 5,000 nodes, evaluating 500
        // nodes per pod (test/integration/scheduler_perf/misc SchedulingBasic): 1.2 ms per pod.
        Self {
            cycle: Duration::from_micros(200),
            per_node: Duration::from_micros(2),
            // The next kubelet sync restarts the exited container of a static pod.
            restart: Duration::from_secs(1),
            // Models apis/config/v1/defaults.go ClientConnection.
            rate: (50, 100),
        }
    }
}

impl Config {
    /// Returns the default configuration for a scheduler on `host`.
    pub fn on(host: impl Into<Str>) -> Self {
        Self {
            host: host.into(),
            percentage_of_nodes_to_score: 0,
            election: Election::default(),
            costs: Costs::default(),
        }
    }
}

impl Scheduler {
    /// Creates a scheduler that connects to `server` once it is started.
    pub fn new(config: Config, server: Address, rng: Rng) -> Self {
        Self::with_incarnation(0, config.into(), server, rng)
    }

    /// Handles one input at time `now`.
    pub fn handle(&mut self, now: Time, input: Input, out: &mut Out) {
        debug_assert_eq!(now, out.now());
        match input {
            Input::Start => self.start(out),
            Input::Message(message) => self.on_message(message, out),
            Input::Disconnected => self.on_disconnected(out),
            Input::Timer(timer) if timer.incarnation == self.incarnation => {
                self.on_timer(timer.wake, out)
            }
            Input::Timer(_) => {}
            Input::Terminate => self.elector.release(&mut self.leases, out, ()),
        }
        let incarnation = self.incarnation;
        if let Some(work) = &mut self.work {
            work.arm_timers(out, |wake| Timer { incarnation, wake });
        }
    }

    /// Returns how many times the process has exited after losing its Lease.
    pub fn incarnation(&self) -> u32 {
        self.incarnation
    }

    /// Returns whether this scheduler holds the Lease.
    pub fn is_leading(&self) -> bool {
        self.elector.is_leading()
    }

    /// Returns the `holderIdentity` used for leader election.
    pub fn identity(&self) -> &Str {
        &self.holder
    }

    /// Returns the scheduling state; `None` unless this is the leader.
    pub fn work(&self) -> Option<&Work> {
        self.work.as_ref()
    }

    fn with_incarnation(
        incarnation: u32,
        config: Arc<Config>,
        server: Address,
        mut rng: Rng,
    ) -> Self {
        // Each incarnation has its own request IDs, so late responses to an earlier one are
        // ignored.
        let id_space = (incarnation % INCARNATION_WRAP) as u8 * CLIENT_COUNT;
        let identity = Identity::component("kube-scheduler");
        let rate = config.costs.rate;
        let holder = format!("{}_{}", config.host, Uid::random(rng.next_u64(), rng.next_u64()));
        let holder = Str::from(holder);
        let source = Source {
            component: Str::new_static(NAME),
            host: format!("{NAME}-{}", config.host).into(),
            series: true,
        };
        Self {
            incarnation,
            id_space,
            api: Client::new(server, identity.clone(), rate, id_space),
            events: Client::new(server, identity.clone(), rate, id_space + 1),
            leases: Client::new(server, identity, rate, id_space + 2),
            recorder: Recorder::new(source),
            elector: Elector::new(config.election.clone(), LEASE, holder.clone()),
            holder,
            informers: Informers::new(),
            work: None,
            config,
            rng,
        }
    }

    fn start(&mut self, out: &mut Out) {
        for watched in Watched::ALL {
            self.informers.start(watched, &mut self.api, out);
        }
        self.elect(out);
    }

    fn on_message(&mut self, message: ToClient, out: &mut Out) {
        match Client::<()>::space_of(&message).checked_sub(self.id_space) {
            Some(0) => self.on_api_message(message, out),
            Some(1) => {
                if let Some(Inbound::Response((), response)) = self.events.receive(message) {
                    self.recorder.on_response(&response);
                }
            }
            Some(2) => {
                if let Some(Inbound::Response((), response)) = self.leases.receive(message) {
                    let step = self.elector.on_response(&response, &mut self.leases, out, ());
                    self.on_election(step, out);
                }
            }
            _ => {}
        }
    }

    fn on_api_message(&mut self, message: ToClient, out: &mut Out) {
        match self.api.receive(message) {
            Some(Inbound::Response(token, response)) => self.on_response(token, &response, out),
            Some(Inbound::Events(Token::Watch(watched), events)) => {
                let deltas = self.informers.on_events(watched, &events);
                self.on_deltas(watched, &deltas, out);
            }
            Some(Inbound::WatchClosed(Token::Watch(watched), status)) => {
                let status = status.as_deref();
                let progress = self.informers.on_watch_closed(watched, status, &mut self.rng);
                self.on_progress(watched, progress, out);
            }
            _ => {}
        }
    }

    fn on_response(&mut self, token: Token, response: &Response, out: &mut Out) {
        match token {
            Token::Watch(watched) => {
                let Self { informers, api, rng, .. } = self;
                let progress = informers.on_response(watched, response, api, out, rng);
                self.on_progress(watched, progress, out);
            }
            Token::Bind(uid) => {
                let result = response.result.as_ref().map(drop).map_err(|s| s.message.clone());
                self.while_leading(out, |work, env| work.on_binding(uid, result, env));
            }
            Token::Ignored => {}
        }
    }

    fn on_progress(&mut self, watched: Watched, progress: Progress, out: &mut Out) {
        match progress {
            Progress::Changed(deltas) => {
                self.on_deltas(watched, &deltas, out);
                self.run_if_ready(out);
            }
            Progress::Retry(after) => self.wake_after(after, Wake::Relist(watched), out),
            Progress::Nothing => {}
        }
    }

    fn on_deltas(&mut self, watched: Watched, deltas: &[Delta], out: &mut Out) {
        self.while_leading(out, |work, env| {
            // The informer already holds the whole batch.
            deltas.iter().for_each(|delta| work.blocked.observe(watched, delta));
            deltas.iter().for_each(|delta| work.on_delta(watched, delta, env));
            work.schedule(env);
        });
    }

    fn on_disconnected(&mut self, out: &mut Out) {
        self.events.disconnected(out.now());
        self.leases.disconnected(out.now());
        for token in self.api.disconnected(out.now()) {
            match token {
                Token::Watch(watched) => {
                    let progress = self.informers.on_failure(watched, &mut self.rng);
                    self.on_progress(watched, progress, out);
                }
                Token::Bind(uid) => {
                    let lost = Err(Str::new_static("http2: client connection lost"));
                    self.while_leading(out, |work, env| work.on_binding(uid, lost, env));
                }
                Token::Ignored => {}
            }
        }
    }

    fn on_timer(&mut self, wake: Wake, out: &mut Out) {
        match wake {
            Wake::Elect => self.elect(out),
            Wake::Relist(watched) => self.informers.start(watched, &mut self.api, out),
            Wake::Restart => {
                out.record(Record::Restarted);
                self.start(out);
            }
            Wake::CycleDone => self.while_leading(out, |work, env| work.finish_cycle(env)),
            Wake::Flush => self.while_leading(out, |work, env| work.flush(env)),
            Wake::Sweep => self.while_leading(out, |work, env| work.sweep(env)),
        }
    }

    fn elect(&mut self, out: &mut Out) {
        let Self { elector, leases, rng, .. } = self;
        let (step, delay) = elector.attempt(leases, out, (), rng);
        self.wake_after(delay, Wake::Elect, out);
        self.on_election(step, out);
    }

    fn on_election(&mut self, step: ElectorStep, out: &mut Out) {
        match step {
            ElectorStep::Unchanged => {}
            ElectorStep::Won => {
                out.record(Record::Leading(self.identity().clone()));
                self.run_if_ready(out);
            }
            ElectorStep::Lost => {
                out.record(Record::Lost(self.identity().clone()));
                self.exit(out);
            }
        }
    }

    /// Starts scheduling once this is the leader and all informers have synced.
    fn run_if_ready(&mut self, out: &mut Out) {
        if self.work.is_some() || !self.is_leading() || !self.informers.are_synced() {
            return;
        }
        let percentage = self.config.percentage_of_nodes_to_score;
        self.work = Some(Work::new(&self.informers, percentage, out));
        self.while_leading(out, |work, env| work.schedule(env));
    }

    /// Exits the process after losing the Lease, because another scheduler may have taken over.
    /// Models cmd/kube-scheduler/app/server.go OnStoppedLeading.
    fn exit(&mut self, out: &mut Out) {
        self.api.abandon(out, |_| true);
        self.events.abandon(out, |()| true);
        self.leases.abandon(out, |()| true);
        let config = self.config.clone();
        let server = self.api.server();
        let restart = config.costs.restart;
        *self = Self::with_incarnation(self.incarnation + 1, config, server, self.rng.clone());
        self.wake_after(restart, Wake::Restart, out);
    }

    fn wake_after(&self, after: Duration, wake: Wake, out: &mut Out) {
        out.timer(after, Timer { incarnation: self.incarnation, wake });
    }

    /// Runs `action` on the scheduling state, if this is the leader.
    fn while_leading(
        &mut self,
        out: &mut Out,
        action: impl FnOnce(&mut Work, &mut SchedulerEnv<'_>),
    ) {
        let Some(work) = &mut self.work else { return };
        let mut env = SchedulerEnv {
            api: &mut self.api,
            events: &mut self.events,
            recorder: &mut self.recorder,
            informers: &self.informers,
            rng: &mut self.rng,
            costs: &self.config.costs,
            incarnation: self.incarnation,
            out,
        };
        action(work, &mut env);
    }
}
