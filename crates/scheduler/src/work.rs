//! The leader's scheduling loop: scheduling cycles run one at a time, and binding cycles overlap
//! with them.
//!
//! Models pkg/scheduler/schedule_one.go ScheduleOne, schedulingCycle and bindingCycle.
//!
//! Invariant: at most one pod is in a scheduling cycle, and a pod in a binding cycle is assumed on
//! its node in the cache.

use std::collections::VecDeque;
use std::sync::Arc;

use super::cache::Cache;
use super::caches::Watched;
use super::cycle::{Algorithm, Outcome, Verdict};
use super::explain::{Decision, Recent};
use super::failure::{Failure, Nomination};
use super::framework::{Ctx, Diagnosis, Event, Preemption, Status};
use super::metrics::Counts;
use super::nominations::Nominations;
use super::pod::PodInfo;
use super::queue::{Place, Queue, Queued};
use super::record::{Binding, Move};
use super::{Caches, Costs, Out, Record, Timer, Token, Wake, plugins};
use orrery_api::rpc::Call;
use orrery_api::types::{Node, Pod};
use orrery_api::{Key, Str, Typed, Uid};
use orrery_client::{Client, Recorder};
use orrery_sim::{Causes, Map, RecordId, Rng, Time};

/// The scheduling state of the leader.
#[derive(Clone, Debug)]
pub struct Work {
    pub cache: Cache,
    pub queue: Queue,
    pub nominations: Nominations,
    /// The metrics of scheduling attempts.
    pub counts: Counts,
    algorithm: Algorithm,
    recent: Recent,
    cycle: Option<Cycle>,
    /// The pods in a binding cycle.
    bindings: Map<Uid, Pending>,
    flush_armed: Option<Time>,
    sweep_armed: Option<Time>,
}

/// The parts of the scheduler that [`Work`] borrows while handling an input.
pub struct Desk<'a> {
    pub(super) api: &'a mut Client<Token>,
    pub(super) events: &'a mut Client<()>,
    pub(super) recorder: &'a mut Recorder,
    pub(super) caches: &'a Caches,
    pub(super) rng: &'a mut Rng,
    pub(super) costs: &'a Costs,
    pub(super) life: u32,
    pub(super) out: &'a mut Out,
}

/// A scheduling cycle that is decided but whose simulated duration has not elapsed.
#[derive(Clone, Debug)]
struct Cycle {
    queued: Queued,
    plan: Plan,
    decision: Arc<Decision>,
}

/// The action to take at the end of a scheduling cycle.
#[derive(Clone, Debug)]
enum Plan {
    Bind(Str),
    Refuse(Box<Failure>, Option<Preemption>),
}

/// The state of one pod's binding cycle.
#[derive(Clone, Debug)]
struct Pending {
    queued: Queued,
    node: Str,
    /// The plugin whose request is in flight.
    plugin: &'static str,
    /// Whether the Bind request is blocked on a PreBind plugin.
    waits: bool,
    /// The requests still to send.
    left: VecDeque<(&'static str, Call)>,
    decided: RecordId,
}

impl Work {
    /// Builds the cache and the queue from `informers`, for a newly elected leader.
    pub(super) fn new(caches: &Caches, percentage: u8, out: &Out) -> Self {
        let mut work = Self {
            cache: Cache::default(),
            queue: Queue::new(plugins::DEFAULT),
            nominations: Nominations::default(),
            algorithm: Algorithm::new(plugins::DEFAULT, percentage),
            counts: Counts::default(),
            recent: Recent::default(),
            cycle: None,
            bindings: Map::new(),
            flush_armed: None,
            sweep_armed: None,
        };
        for node in caches.objects(Watched::Nodes).iter().filter_map(|o| o.typed::<Node>()) {
            work.cache.set_node(node);
        }
        for pod in caches.objects(Watched::Pods).iter().filter_map(|o| o.typed::<Pod>()) {
            work.take_up(&pod, out);
        }
        work
    }

    /// Returns the pod in the current scheduling cycle.
    pub fn current(&self) -> Option<&PodInfo> {
        self.cycle.as_ref().map(|cycle| &cycle.queued.pod)
    }

    /// Returns the pods in a binding cycle, with their nodes.
    pub fn binding(&self) -> impl Iterator<Item = (&PodInfo, &Str)> {
        self.bindings.values().map(|pending| (&pending.queued.pod, &pending.node))
    }

    /// Returns the queued pods.
    pub fn waiting(&self) -> impl Iterator<Item = &Queued> {
        self.queue.iter()
    }

    /// Starts a scheduling cycle for the next pod, unless one is running.
    pub(super) fn schedule(&mut self, desk: &mut Desk<'_>) {
        while self.cycle.is_none() {
            let Some(queued) = self.queue.pop() else { return };
            if queued.pod.meta().is_deleting() {
                let words = format!("skip schedule deleting pod: {}", queued.pod.key);
                desk.tell_failure(&queued.pod, words.into());
                self.queue.done();
            } else if self.cache.assumed(queued.pod.uid()).is_some() {
                self.queue.done();
            } else {
                self.begin_cycle(queued, desk);
            }
        }
    }

    /// Computes the decision, which takes effect when the cycle's simulated duration has elapsed.
    fn begin_cycle(&mut self, queued: Queued, desk: &mut Desk<'_>) {
        self.cache.arrange();
        let listers = desk.caches.listers();
        let ctx = Ctx { pod: &queued.pod, cache: &self.cache, listers };
        let outcome = self.algorithm.schedule(ctx, &self.nominations, desk.rng);
        let message = message(&outcome);
        let (attempt, recent) = (queued.attempts, &mut self.recent);
        let decision = Decision::of(&ctx, &outcome, attempt, message.as_ref(), recent);
        let framework = self.algorithm.framework;
        let plan = match outcome.verdict {
            Verdict::Chosen(node) => Plan::Bind(node),
            verdict => {
                let rejectors = framework.set_of(&outcome.diagnosis.plugins);
                self.queue.foresee(rejectors);
                let nomination = match &verdict {
                    Verdict::Unfit(Some(preemption)) => Nomination::Set(preemption.node.clone()),
                    Verdict::Unfit(None) if outcome.diagnosis.keeps_nomination => Nomination::Keep,
                    _ => Nomination::Clear,
                };
                let message = message.expect("an unschedulable pod has a message");
                let reason = "Unschedulable";
                let failure = Failure { message, reason, rejectors, nomination };
                let preemption = if let Verdict::Unfit(help) = verdict { help } else { None };
                Plan::Refuse(failure.into(), preemption)
            }
        };
        let time = desk.costs.cycle + desk.costs.per_node * decision.evaluated;
        desk.out.timer(time, Timer { life: desk.life, wake: Wake::CycleDone });
        self.cycle = Some(Cycle { queued, plan, decision: decision.into() });
    }

    /// Records and applies the decision, then starts the next cycle.
    pub(super) fn finish_cycle(&mut self, desk: &mut Desk<'_>) {
        let Some(Cycle { queued, plan, decision }) = self.cycle.take() else { return };
        let causes = Causes::with(queued.reason, &[desk.out.current()]);
        let before = desk.out.record_now(causes, Record::Decided(decision));
        match plan {
            Plan::Bind(node) => self.assume_and_bind(queued, node, desk),
            Plan::Refuse(failure, preemption) => {
                if let Some(preemption) = preemption {
                    self.make_room(&queued.pod, &preemption, desk);
                }
                self.fail(queued, *failure, desk);
            }
        }
        desk.out.resume(before);
        self.schedule(desk);
    }

    fn assume_and_bind(&mut self, queued: Queued, node: Str, desk: &mut Desk<'_>) {
        self.cache.assume(&queued.pod, &node);
        self.nominations.remove(&queued.pod.key);
        let listers = desk.caches.listers();
        let ctx = Ctx { pod: &queued.pod, cache: &self.cache, listers };
        let framework = self.algorithm.framework;
        let calls = match self.cache.node(&node) {
            Some(info) => {
                framework.reserve_and_permit(&ctx, info).map(|()| framework.binding(&ctx, info))
            }
            // The node was deleted during the cycle.
            None => Err(Status::error(format!("nodeinfo not found for node name \"{node}\""))),
        };
        let uid = queued.pod.uid();
        match calls {
            Ok(calls) => {
                self.queue.done();
                let decided = desk.out.current();
                let left = calls.into();
                let pending = Pending { queued, node, plugin: "", waits: false, left, decided };
                self.bindings.insert(uid, pending);
                self.bind_on(uid, desk);
            }
            Err(status) => {
                self.cache.forget(uid);
                let failure = self.refused_at_last(status);
                self.fail(queued, failure, desk);
            }
        }
    }

    /// Converts a Reserve or Permit status into a failure.
    fn refused_at_last(&self, status: Status) -> Failure {
        if !status.is_rejection() {
            return Failure::error(status.message());
        }
        let mut diagnosis = Diagnosis::of(1);
        diagnosis.refuse(0, status);
        Failure {
            message: diagnosis.message().into(),
            reason: "Unschedulable",
            rejectors: self.algorithm.framework.set_of(&diagnosis.plugins),
            nomination: Nomination::Clear,
        }
    }

    /// Sends the next request of a binding cycle, or records the pod as bound if none is left.
    fn bind_on(&mut self, uid: Uid, desk: &mut Desk<'_>) {
        let Some(pending) = self.bindings.get_mut(&uid) else { return };
        // The last request is the binding itself, which must wait for the PreBind plugins.
        pending.waits = pending.left.len() == 1
            && self.cache.assumed(uid).is_some()
            && self.algorithm.framework.waits(&pending.queued.pod, desk.caches.listers());
        if pending.waits {
            return;
        }
        if let Some((plugin, call)) = pending.left.pop_front() {
            pending.plugin = plugin;
            desk.api.call(desk.out, call, Token::Bind(uid));
            return;
        }
        let Some(Pending { queued, node, decided, .. }) = self.bindings.remove(&uid) else {
            return;
        };
        let causes = Causes::with(desk.out.current(), &[decided]);
        self.counts.count_bound(queued.attempts);
        let pod = queued.pod.key.clone();
        let bound = Binding { pod, node: node.clone(), error: Str::default() };
        let before = desk.out.record_now(causes, Record::Bound(bound.into()));
        let words = format!("Successfully assigned {} to {node}", queued.pod.key);
        desk.tell(&queued.pod, ("Normal", "Scheduled", "Binding"), words.into());
        desk.out.resume(before);
    }

    /// Rechecks the binding cycles that are blocked on a PreBind plugin.
    pub(super) fn go_on_binding(&mut self, desk: &mut Desk<'_>) {
        let waiting = self.bindings.iter().filter(|(_, pending)| pending.waits);
        let waiting: Vec<Uid> = waiting.map(|(uid, _)| *uid).collect();
        waiting.into_iter().for_each(|uid| self.bind_on(uid, desk));
    }

    /// Handles the response to a PreBind or Bind request. Models handleBindingCycleError.
    pub(super) fn on_binding(&mut self, uid: Uid, result: Result<(), Str>, desk: &mut Desk<'_>) {
        let Err(error) = result else { return self.bind_on(uid, desk) };
        let Some(Pending { queued, node, plugin, decided, .. }) = self.bindings.remove(&uid) else {
            return;
        };
        let point = if plugin == "DefaultBinder" { "Bind" } else { "PreBind" };
        let error = Str::from(format!("running {point} plugin \"{plugin}\": {error}"));
        let causes = Causes::with(desk.out.current(), &[decided]);
        let failed = Binding { pod: queued.pod.key.clone(), node, error: error.clone() };
        let before = desk.out.record_now(causes, Record::BindingFailed(failed.into()));
        self.cache.forget(uid);
        self.on_event(&Event::AssignedPodDeleted(queued.pod.object()), desk);
        self.fail(queued, Failure::error(error), desk);
        desk.out.resume(before);
        self.schedule(desk);
    }

    /// Requeues the pods that a cluster event may have made schedulable.
    pub(super) fn on_event(&mut self, event: &Event<'_>, desk: &mut Desk<'_>) {
        let moved = self.queue.on_event(event, desk.out.now(), desk.out.current());
        desk.tell_of_moves(moved, event.kind().name());
    }

    pub(super) fn flush(&mut self, desk: &mut Desk<'_>) {
        self.flush_armed = None;
        self.queue.flush(desk.out.now());
        self.schedule(desk);
    }

    pub(super) fn sweep(&mut self, desk: &mut Desk<'_>) {
        self.sweep_armed = None;
        let moved = self.queue.sweep(desk.out.now(), desk.out.current());
        desk.tell_of_moves(moved, "UnschedulableTimeout");
        self.schedule(desk);
    }

    /// Sets timers for the queue's next flush and sweep, if any are due.
    pub(super) fn arm(&mut self, out: &mut Out, timer: impl Fn(Wake) -> Timer) {
        for (next, armed, wake) in [
            (self.queue.next_flush(), &mut self.flush_armed, Wake::Flush),
            (self.queue.next_sweep(), &mut self.sweep_armed, Wake::Sweep),
        ] {
            if let Some(at) = next.filter(|at| armed.is_none_or(|armed| *at < armed)) {
                *armed = Some(at);
                out.timer_at(at, timer(wake));
            }
        }
    }
}

impl Desk<'_> {
    /// Returns the informer's version of the pod, if it has the same UID.
    pub(super) fn cached(&self, pod: &PodInfo) -> Option<Typed<Pod>> {
        let object = self.caches.objects(Watched::Pods).get(&pod.key)?;
        object.typed().filter(|cached: &Typed<Pod>| cached.uid() == pod.uid())
    }

    /// Emits an event about a pod; `event` is its type, reason and action.
    pub(super) fn tell(
        &mut self,
        pod: &PodInfo,
        what: (&'static str, &'static str, &'static str),
        words: Str,
    ) {
        let about = pod.object().object().reference();
        self.recorder.action(self.events, self.out, &about, what, words, ());
    }

    /// Records that a pod moved to another sub-queue.
    pub(super) fn tell_of_move(&mut self, pod: Key, place: Place, event: &'static str) {
        let moved = Move { pod, event, queue: place.name() };
        self.out.record(Record::Moved(moved.into()));
    }

    fn tell_of_moves(&mut self, moved: Vec<(Key, Place)>, event: &'static str) {
        moved.into_iter().for_each(|(pod, place)| self.tell_of_move(pod, place, event));
    }
}

/// Returns the unschedulable message; `None` if a node was selected.
fn message(outcome: &Outcome<'_>) -> Option<Str> {
    match outcome.verdict {
        Verdict::Chosen(_) => None,
        Verdict::Unfit(_) => Some(outcome.diagnosis.message().into()),
        Verdict::NoNodes => Some(Str::new_static("no nodes available to schedule pods")),
    }
}
