//! The state and event loop of one randomized etcd fault-injection run: hosts and their members,
//! the network, and fault scheduling.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use orrery_etcd::mvcc::{EventList, KeyRange, StoredValue};
use orrery_etcd::raft::invariants::History;
use orrery_etcd::rpc::{Cancelled, Events, Request, Response};
use orrery_etcd::{
    Disk, Fault, Identity, Member, MemberInfo, Message, Record, RecordWatermark, Settings, Timer,
};
use orrery_sim::{Address, Effect, Fingerprint, HostId, Outbox, Queue, RecordId, Rng, Time};

use super::clients::{Client, ClientHistory, REQUEST_TIMEOUT};
use super::operator::{address, initial_member};
use super::watchers::Watcher;

pub(super) const PEER_PORT: u16 = 2380;
/// The first host IDs of the clients, the membership operator and the watchers.
const CLIENTS: u16 = 100;
const OPERATOR: u16 = 200;
const WATCHERS: u16 = 300;
/// Duration of the fault injection phase. `SETTLE_TIMEOUT` is the time allowed to converge
/// afterward.
const FAULT_PHASE: Duration = Duration::from_secs(14);
const SETTLE_TIMEOUT: Duration = Duration::from_secs(40);

/// A numeric stored value.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct NumericValue(pub u64);

impl StoredValue for NumericValue {
    type Derived = ();

    fn encoded_len(&self) -> usize {
        8
    }

    fn hash(&self) -> u64 {
        let mut hash = Fingerprint::new();
        hash.u64(self.0);
        hash.finish()
    }

    fn text(&self) -> String {
        self.0.to_string()
    }

    fn from_text(text: &str) -> Self {
        Self(text.parse().unwrap_or(0))
    }
}

pub(super) type Input = orrery_etcd::Input<NumericValue>;

type Running = Member<NumericValue>;

pub(super) struct Host {
    pub state: Result<Running, Box<Disk<NumericValue>>>,
    incarnation: u32,
}

pub(super) enum Event {
    Input(usize, u32, Input),
    ClientResponse(HostId, u32, Box<Response<NumericValue>>),
    WatchEvents(HostId, u32, Result<Events<NumericValue>, Cancelled>),
    ClientRequest(usize),
    Timeout(usize, u32),
    ResumeWatch(usize),
    InjectFault,
    Start(usize),
    ReconcileMembers,
}

pub(super) struct World {
    pub hosts: Vec<Host>,
    /// The disks of removed members. Members unaware of the removal still count them toward quorum.
    pub removed_disks: Vec<Disk<NumericValue>>,
    pub rng: Rng,
    pub initial_cluster: Arc<[Arc<MemberInfo>]>,
    pub now: Time,
    settings: Settings,
    queue: Queue<Event>,
    out: Outbox<Message<NumericValue>, Timer, Record>,
    reported: RecordWatermark,
    pub cut: BTreeSet<(u16, u16)>,
    /// Arrival time of the last message on each ordered stream, by (sender, receiver).
    pub streams: BTreeMap<(u16, u16), Time>,
    pub is_faulty: bool,
    clients: Vec<Client>,
    client_history: ClientHistory,
    watchers: Vec<Watcher>,
    pub history: History,
    pub raft_states: Vec<(u64, bool, u64, u64, u64)>,
    /// The events of each revision, taken from the first member to apply it.
    pub canonical_events: BTreeMap<u64, EventList<NumericValue>>,
    next_operation: u32,
    pub log: Vec<String>,
}

pub(super) type CheckResult = Result<(), String>;

impl Host {
    pub(super) fn member(&self) -> Option<&Running> {
        self.state.as_ref().ok()
    }

    pub(super) fn disk(&self) -> Option<&Disk<NumericValue>> {
        self.state.as_ref().err().map(|disk| &**disk)
    }
}

impl World {
    pub(super) fn new(seed: u64) -> Self {
        let mut rng = Rng::new(seed).split("etcd");
        let initial_members = [1, 3, 3, 3, 5][rng.below(5) as usize];
        let spare = usize::from(initial_members > 1) * 2;
        let host = |_| Host { state: Err(Box::default()), incarnation: 0 };
        let snapshot_count = [20, 100, 10_000][rng.below(3) as usize];
        let settings = Settings {
            snapshot_count,
            catch_up_entries: snapshot_count / 4,
            strict_reconfig: rng.chance(700_000),
            ..Settings::default()
        };
        let mut world = Self {
            hosts: (0..initial_members + spare).map(host).collect(),
            removed_disks: Vec::new(),
            initial_cluster: (0..initial_members).map(initial_member).collect(),
            rng,
            now: Time::from_secs(1),
            settings,
            queue: Queue::new(),
            out: Outbox::new(),
            reported: RecordWatermark::default(),
            cut: BTreeSet::new(),
            streams: BTreeMap::new(),
            is_faulty: true,
            clients: (0..3).map(|_| Client::default()).collect(),
            client_history: ClientHistory::default(),
            watchers: ["k/", "k/0"].map(|prefix| Watcher::new(KeyRange::prefix(prefix))).into(),
            history: History::new(),
            raft_states: Vec::new(),
            canonical_events: BTreeMap::new(),
            next_operation: 1,
            log: Vec::new(),
        };
        (0..initial_members).for_each(|at| world.start(at));
        (0..world.clients.len()).for_each(|n| world.schedule(2000, Event::ClientRequest(n)));
        (0..world.watchers.len()).for_each(|n| world.schedule(3000, Event::ResumeWatch(n)));
        world.schedule(3000, Event::InjectFault);
        world.schedule(2000, Event::ReconcileMembers);
        world
    }

    /// Runs the fault injection phase.
    pub(super) fn run_fault_phase(&mut self) -> CheckResult {
        self.advance(FAULT_PHASE)
    }

    /// Heals all faults, waits for the members to converge, and checks the client and watcher
    /// histories. Returns the number of completed requests.
    pub(super) fn settle(&mut self) -> Result<u64, String> {
        self.is_faulty = false;
        self.cut.clear();
        for at in 0..self.hosts.len() {
            if self.hosts[at].member().is_some_and(Member::is_paused) {
                self.inject_fault(at, Fault::Resume);
            }
            self.restart(at);
        }
        self.free_disks();
        let end = self.now + SETTLE_TIMEOUT;
        while !self.is_settled() {
            if self.now >= end {
                return Err("the cluster did not converge".to_owned());
            }
            self.advance(Duration::from_secs(1))?;
        }
        self.client_history.check()?;
        self.watchers.iter().try_for_each(|watcher| watcher.check(&self.canonical_events))?;
        Ok(self.client_history.completed)
    }

    fn is_settled(&self) -> bool {
        let Some(leader) = self.leader() else { return false };
        let state = self.hosts[leader].member().expect("a running leader").state();
        let is_idle = self.clients.iter().all(|client| client.in_flight.is_none());
        is_idle
            && !self.has_leased_keys(leader)
            && state.membership.iter().all(|member| {
                let running = self.hosts.iter().filter_map(Host::member);
                let mut it = running.filter(|running| running.node().id() == member.id);
                it.next().is_some_and(|running| {
                    running.state().applied == state.applied
                        && running.state().store.hash_kv(0) == state.store.hash_kv(0)
                })
            })
    }

    fn advance(&mut self, span: Duration) -> CheckResult {
        let until = self.now + span;
        while self.queue.next_time().is_some_and(|at| at <= until) {
            let Some((now, _, event)) = self.queue.pop() else { break };
            self.now = now;
            self.dispatch(event)?;
        }
        self.now = until;
        Ok(())
    }

    fn dispatch(&mut self, event: Event) -> CheckResult {
        match event {
            Event::Input(at, incarnation, input) => {
                if self.hosts[at].incarnation == incarnation {
                    self.handle(at, input)?;
                }
            }
            Event::ClientResponse(host, number, response) => {
                if let Some(client) = self.clients.get_mut(usize::from(host.0 - CLIENTS)) {
                    client.handle_response(self.now, number, &response, &mut self.client_history);
                }
            }
            Event::WatchEvents(host, number, events) => {
                self.watchers[usize::from(host.0 - WATCHERS)].handle_events(number, events)?;
            }
            Event::ClientRequest(n) => self.send_client_request(n),
            Event::Timeout(n, number) => self.clients[n].time_out(number),
            Event::ResumeWatch(n) => self.resume_watch(n),
            Event::InjectFault => {
                if self.is_faulty {
                    self.inject_random_fault();
                    let pause = self.rng.below(900);
                    self.schedule(pause, Event::InjectFault);
                }
            }
            Event::Start(at) => self.restart(at),
            Event::ReconcileMembers => {
                self.reconcile_members();
                self.schedule(700, Event::ReconcileMembers);
            }
        }
        Ok(())
    }

    fn handle(&mut self, at: usize, input: Input) -> CheckResult {
        let Ok(member) = &mut self.hosts[at].state else { return Ok(()) };
        self.out.open(self.now, RecordId(1));
        member.handle(input, &mut self.reported, &mut self.out);
        if let Some(line) = member.node().halted() {
            return Err(format!("member {} halted: {line}", member.node().id()));
        }
        let effects: Vec<_> = self.out.drain().collect();
        effects.into_iter().for_each(|effect| self.deliver(at, effect));
        self.record_revisions(at)?;
        if self.hosts[at].member().is_some_and(|member| member.exit().is_some()) {
            self.stop(at, false);
        }
        self.check_raft()
    }

    /// Adds the member's new revisions to `canonical_events`.
    fn record_revisions(&mut self, at: usize) -> CheckResult {
        let Ok(member) = &self.hosts[at].state else { return Ok(()) };
        let store = &member.state().store;
        let last_recorded = self.canonical_events.keys().last().copied().unwrap_or(1);
        let Ok(since) = store.since(last_recorded.min(store.revision())) else {
            return Err("history was compacted before it was recorded".to_owned());
        };
        for events in since {
            self.canonical_events.insert(events[0].revision, events.clone());
        }
        Ok(())
    }

    fn deliver(&mut self, from: usize, effect: Effect<Message<NumericValue>, Timer, Record>) {
        let (to, after, message) = match effect {
            Effect::Timer { at, token, .. } => {
                let event = Event::Input(from, self.hosts[from].incarnation, Input::Timer(token));
                self.queue.push(at, event);
                return;
            }
            Effect::Record { .. } => return,
            Effect::Send { to, after, message, .. } => (to, after, message),
        };
        let sent = self.now + after;
        match message {
            Message::Peer(peer) => {
                for _ in 0..self.copies(from as u16, to.host.0) {
                    let at = sent + self.latency(true);
                    self.input_at(at, to.host, Input::Peer(peer.clone()));
                }
            }
            Message::Forward(number, request) => {
                let at = self.ordered_arrival(from as u16, to.host.0, sent);
                self.input_at(at, to.host, Input::Request(address(from), number, request));
            }
            Message::Response(number, response) => {
                let at = self.ordered_arrival(from as u16, to.host.0, sent);
                match to.host.0 {
                    OPERATOR => self.handle_admin_response(*response),
                    host if host >= WATCHERS => {}
                    host if host >= CLIENTS => {
                        self.queue.push(at, Event::ClientResponse(to.host, number, response));
                    }
                    _ => self.input_at(at, to.host, Input::Response(number, response)),
                }
            }
            Message::Events(number, events) => {
                let at = self.ordered_arrival(from as u16, to.host.0, sent);
                self.queue.push(at, Event::WatchEvents(to.host, number, events));
            }
        }
    }

    pub(super) fn input_at(&mut self, at: Time, host: HostId, input: Input) {
        if let Some(incarnation) = self.hosts.get(usize::from(host.0)).map(|h| h.incarnation) {
            self.queue.push(at, Event::Input(host.0.into(), incarnation, input));
        }
    }

    pub(super) fn schedule(&mut self, millis: u64, event: Event) {
        self.queue.push(self.now + Duration::from_millis(millis), event);
    }

    fn send_client_request(&mut self, n: usize) {
        let pause = self.rng.below(400);
        self.schedule(pause, Event::ClientRequest(n));
        if self.clients[n].in_flight.is_some() || !self.is_faulty {
            return;
        }
        let next = self.clients[n].next_request(self.now, &mut self.client_history, &mut self.rng);
        let Some((number, request)) = next else { return };
        let host = self.rng.below(self.hosts.len() as u64) as usize;
        let client = Address::new(HostId(CLIENTS + n as u16), 1);
        let at = self.ordered_arrival(client.host.0, host as u16, self.now);
        self.input_at(at, HostId(host as u16), Input::Request(client, number, request));
        self.queue.push(self.now + REQUEST_TIMEOUT, Event::Timeout(n, number));
    }

    pub(super) fn send_admin_request(&mut self, host: usize, request: Arc<Request<NumericValue>>) {
        self.log.push(format!("{:?} {request:?}", self.now));
        let operator = Address::new(HostId(OPERATOR), 1);
        self.next_operation += 1;
        let input = Input::Request(operator, self.next_operation, request);
        self.input_at(self.now, HostId(host as u16), input);
    }

    /// Resumes watcher `n` on a random running member, unless its own member is still running.
    fn resume_watch(&mut self, n: usize) {
        let pause = 300 + self.rng.below(500);
        self.schedule(pause, Event::ResumeWatch(n));
        if self.watchers[n].active.is_some_and(|(_, host)| self.hosts[host].member().is_some()) {
            return;
        }
        let running = (0..self.hosts.len()).filter(|at| self.hosts[*at].member().is_some());
        let running: Vec<usize> = running.collect();
        if running.is_empty() {
            return;
        }
        let host = running[self.rng.below(running.len() as u64) as usize];
        let (number, request) = self.watchers[n].resume(host);
        let watcher = Address::new(HostId(WATCHERS + n as u16), 1);
        let at = self.ordered_arrival(watcher.host.0, host as u16, self.now);
        let input = Input::Request(watcher, number, Arc::new(request));
        self.input_at(at, HostId(host as u16), input);
    }

    pub(super) fn start(&mut self, at: usize) {
        let Err(disk) = &self.hosts[at].state else { return };
        let id = if disk.id() == 0 { at as u64 + 1 } else { disk.id() };
        let client_urls = vec![format!("https://10.0.0.{at}:2379").into()];
        let identity = Identity { name: format!("m{at}").into(), client_urls };
        let rng = Rng::new(self.rng.next_u64());
        let disk = (**disk).clone();
        let member = Member::new(
            (id, identity),
            self.settings.clone(),
            self.initial_cluster.clone(),
            disk,
            rng,
        );
        self.log.push(format!("{:?} start {at} as {id}", self.now));
        self.hosts[at].state = Ok(member);
        self.history.restarted(id);
        let incarnation = self.hosts[at].incarnation;
        self.queue.push(self.now, Event::Input(at, incarnation, Input::Start));
    }

    /// Restarts a stopped member. A host with a blank disk stays off.
    fn restart(&mut self, at: usize) {
        if self.hosts[at].disk().is_some_and(|disk| disk.id() != 0) {
            self.start(at);
        }
    }

    pub(super) fn stop(&mut self, at: usize, loses_unsynced: bool) {
        let empty = Err(Box::default());
        match std::mem::replace(&mut self.hosts[at].state, empty) {
            Ok(member) => {
                self.log.push(format!("{:?} stop {at} {loses_unsynced}", self.now));
                self.hosts[at].state = Err(Box::new(member.stop(loses_unsynced)));
                self.hosts[at].incarnation += 1;
            }
            stopped => self.hosts[at].state = stopped,
        }
    }
}

/// Prints the action log and each member's state, for failure reports.
impl fmt::Display for World {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.log.iter().try_for_each(|line| writeln!(f, "  {line}"))?;
        for (at, host) in self.hosts.iter().enumerate() {
            match host.member() {
                Some(member) => {
                    let node = member.node();
                    let state = member.state();
                    let members: Vec<u64> = state.membership.iter().map(|m| m.id).collect();
                    writeln!(
                        f,
                        "host {at}: member {} {} term {} leader {} log {}/{}/{} of {members:?}",
                        node.id(),
                        node.role(),
                        node.term(),
                        node.leader(),
                        state.applied,
                        node.commit_index(),
                        node.last_index()
                    )?;
                }
                None => writeln!(f, "host {at}: stopped")?,
            }
        }
        writeln!(f, "now {:?}", self.now)
    }
}
