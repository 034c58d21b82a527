//! The kube-controller-manager process: takes part in leader election and, as the leader, runs all
//! controllers.
//!
//! Models cmd/kube-controller-manager/app/controllermanager.go.

use std::sync::Arc;

use super::caches::Caches;
use super::config::Config;
use super::record::Record;
use super::runner::RunnerEnv;
use super::{Controllers, Name};
use orrery_api::rpc::{ToClient, ToServer};
use orrery_api::types::Uid;
use orrery_api::{Resource, Str};
use orrery_client::{Client, Elector, ElectorStep, Identity, Inbound};
use orrery_sim::{Address, Duration, Outbox, Rng, Time};

/// The outbox for the process's requests, timers and records.
pub type Out = Outbox<ToServer, Timer, Record>;

/// An input to the process.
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
}

/// A timer set by the process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timer {
    /// The process incarnation that set the timer. Timers of earlier incarnations are ignored.
    pub(super) life: u32,
    /// The action to take when the timer fires.
    pub wake: Wake,
}

/// The action of a timer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wake {
    /// Acquires or renews the leader lease.
    Elect,
    /// Retries an informer's list or watch.
    Informer(Resource),
    /// Processes a controller's delayed keys that are now due.
    Queue(Name),
    /// Restarts the process after it exited.
    Restart,
}

/// The kube-controller-manager process. A clone is a checkpoint.
#[derive(Clone, Debug)]
pub struct Manager {
    config: Arc<Config>,
    server: Address,
    host: Str,
    /// The current incarnation: the number of restarts so far.
    life: u32,
    rng: Rng,
    lease: Client<()>,
    elector: Elector,
    caches: Caches,
    controllers: Controllers,
}

/// Request ID spaces: one for the lease, one for the caches, then one per controller.
const LEASE_SPACE: u8 = 0;
const CACHES_SPACE: u8 = 1;
const CONTROLLERS_SPACE: u8 = 2;

impl Manager {
    /// Creates the process on `host` as a client of the apiserver at `server`. It is idle until
    /// [`Input::Start`].
    pub fn new(config: Arc<Config>, host: &str, server: Address, rng: Rng) -> Self {
        let identity = Identity::component("kube-controller-manager");
        let lease = Client::new(server, identity, (20, 30), LEASE_SPACE);
        let controllers = Controllers::new(server, CONTROLLERS_SPACE, &config, &rng);
        let watches = Controllers::watches();
        let caches = Caches::new(server, CACHES_SPACE, &watches, rng.split("caches"));
        let elector = elector(&config, host, &mut rng.split("holder"));
        let host = host.into();
        Self { config, server, host, life: 0, rng, lease, elector, caches, controllers }
    }

    /// Returns whether this process is the leader.
    pub fn is_leading(&self) -> bool {
        self.elector.is_leading()
    }

    /// Returns the settings that its flags give it.
    pub fn config(&self) -> &Config {
        &self.config
    }

    /// Returns the last observed leader.
    pub fn leader(&self) -> Option<&Str> {
        self.elector.leader()
    }

    /// Returns how many times the process has exited after losing its lease.
    pub fn life(&self) -> u32 {
        self.life
    }

    /// Returns the shared informer caches.
    pub fn caches(&self) -> &Caches {
        &self.caches
    }

    /// Returns each controller with its queue depth and the number of keys being processed.
    pub fn queues(&self) -> impl Iterator<Item = (Name, usize, usize)> {
        self.controllers.all().into_iter().map(|controller| controller.queue_stats())
    }

    /// Handles one input.
    pub fn handle(&mut self, _now: Time, input: Input, out: &mut Out) {
        match input {
            Input::Start => self.elect(out),
            Input::Message(message) => self.receive(message, out),
            Input::Disconnected => self.disconnected(out),
            Input::Timer(Timer { life, wake }) if life == self.life => self.wake(wake, out),
            Input::Timer(_) => {}
        }
    }

    fn wake(&mut self, wake: Wake, out: &mut Out) {
        match wake {
            Wake::Elect | Wake::Restart => self.elect(out),
            Wake::Informer(resource) => self.caches.start_one(resource, out),
            Wake::Queue(name) => {
                let (controllers, mut env) = self.controllers_and_env(out);
                let controller = controllers.at(name);
                controller.wake(&mut env);
                controller.work(&mut env);
            }
        }
    }

    fn elect(&mut self, out: &mut Out) {
        let (step, delay) = self.elector.attempt(&mut self.lease, out, (), &mut self.rng);
        if step == ElectorStep::Lost {
            return self.exit(out);
        }
        out.timer(delay, Timer { life: self.life, wake: Wake::Elect });
    }

    fn receive(&mut self, message: ToClient, out: &mut Out) {
        match Client::<()>::space_of(&message) {
            LEASE_SPACE => self.on_lease(message, out),
            CACHES_SPACE => self.on_cache(message, out),
            space => {
                let Some(name) = Name::at(space - CONTROLLERS_SPACE) else { return };
                let (controllers, mut env) = self.controllers_and_env(out);
                let controller = controllers.at(name);
                controller.receive(&mut env, message);
                controller.work(&mut env);
            }
        }
    }

    fn on_lease(&mut self, message: ToClient, out: &mut Out) {
        let Some(Inbound::Response((), response)) = self.lease.receive(message) else { return };
        match self.elector.on_response(&response, &mut self.lease, out, ()) {
            ElectorStep::Unchanged => {}
            ElectorStep::Won => {
                let before =
                    out.record_now(orrery_sim::Causes::one(out.current()), Record::Leading);
                // Only the leader starts informers; standbys do not need them.
                self.caches.start(out);
                out.resume(before);
            }
            ElectorStep::Lost => self.exit(out),
        }
    }

    fn on_cache(&mut self, message: ToClient, out: &mut Out) {
        let Some(update) = self.caches.receive(message, self.life, out) else { return };
        let (controllers, mut env) = self.controllers_and_env(out);
        for delta in &update.deltas {
            for name in update.watchers.iter() {
                controllers.at(*name).on_change(&mut env, delta);
            }
        }
        for name in update.watchers.iter() {
            let controller = controllers.at(*name);
            if update.synced {
                controller.start_if_synced(&mut env);
            }
            controller.work(&mut env);
        }
    }

    fn disconnected(&mut self, out: &mut Out) {
        self.lease.disconnected(out.now());
        self.caches.disconnected(self.life, out);
        let (controllers, mut env) = self.controllers_and_env(out);
        for name in Name::all() {
            let controller = controllers.at(name);
            controller.disconnected(&mut env);
            controller.work(&mut env);
        }
    }

    /// Exits after losing leadership and schedules a restart with empty state. Upstream exits too,
    /// because a deposed leader that kept running could do harm.
    fn exit(&mut self, out: &mut Out) {
        let before = out.record_now(orrery_sim::Causes::one(out.current()), Record::LeadershipLost);
        self.life += 1;
        let rng = self.rng.split("restart");
        let client = self.caches.shut_down(out);
        let watches = Controllers::watches();
        self.caches = Caches::new(self.server, CACHES_SPACE, &watches, rng.split("caches"));
        self.caches.reuse_client(client);
        for name in Name::all() {
            self.controllers.at(name).restart(&self.config, rng.split(name.as_str()), out);
        }
        self.lease.abandon(out, |()| true);
        self.elector = elector(&self.config, &self.host, &mut rng.split("holder"));
        self.rng = rng;
        let timer = Timer { life: self.life, wake: Wake::Restart };
        out.timer(self.config.costs.restart, timer);
        out.resume(before);
    }

    /// Splits the process into its controllers and the environment they run in.
    fn controllers_and_env<'a>(
        &'a mut self,
        out: &'a mut Out,
    ) -> (&'a mut Controllers, RunnerEnv<'a>) {
        let Self { config, life, caches, controllers, .. } = self;
        (controllers, RunnerEnv { caches, config, life: *life, out })
    }
}

/// Creates a leader elector with a unique holder identity.
fn elector(config: &Config, host: &str, rng: &mut Rng) -> Elector {
    let holder = format!("{host}_{}", Uid::random(rng.next_u64(), rng.next_u64()));
    Elector::new(config.election.clone(), "kube-controller-manager", holder.into())
}

/// Returns the first tick at or after `at` of a loop that began at `start` and runs every `period`.
pub(super) fn next_tick(start: Time, period: Duration, at: Time) -> Time {
    let since_start = Time::from_micros(at.since(start).as_micros() as u64);
    start + since_start.round_up(period).since(Time::default())
}
