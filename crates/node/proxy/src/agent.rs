//! The kube-proxy process: watches Services, EndpointSlices and its own Node, and syncs iptables or
//! nftables rules.
//!
//! Models cmd/kube-proxy, pkg/proxy/config and pkg/proxy/runner. Rules are generated lazily from
//! the snapshot taken at the last sync, and only those that a packet can match. A node that sends
//! no traffic therefore generates none.
//!
//! The annotation `orrery.sim/endpoint-delay` delays the rules of a Service by up to 60 s. Changes
//! to other Services wait behind them.

use std::collections::VecDeque;
use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;

use super::index::{ServiceIndex, service_key};
use super::{Kernel, Mode, Node, Passage, Portal, Reachable, Rules, health};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Selection, ToClient, ToServer};
use orrery_api::{Collection, HttpResponse, Key, Object, Resource, Str};
use orrery_client::{Client, Delta, Identity, Inbound, Informer, Progress};
use orrery_network::Flow;
use orrery_sim::{Address, Duration, Outbox, Rng, SharedSort, Time};

/// The time that a rule sync takes.
const SYNC_DURATION: Duration = Duration::from_millis(30);
/// The default of `minSyncPeriod`.
const MIN_SYNC_PERIOD: Duration = Duration::from_secs(1);
/// The annotation that makes every node's rules follow a Service late, as a slow data plane does.
/// It exists only in the simulation.
pub const DELAY_ANNOTATION: &str = "orrery.sim/endpoint-delay";
/// The longest delay. It bounds the number of syncs that wait.
pub const DELAY_MAX: Duration = Duration::from_secs(60);
/// The maximum number of destinations whose rules are cached.
const RULE_CACHE_MAX: usize = 16;

/// The outbox for the process's requests, timers and records.
pub type Out = Outbox<ToServer, Timer, Record>;

/// An input to the process.
#[derive(Clone, Debug)]
pub enum Input {
    /// The start of the process.
    Start,
    /// A message from an apiserver.
    Message(ToClient),
    /// The loss of the connection to the apiserver.
    Disconnected,
    /// An expired timer.
    Timer(Timer),
}

/// A timer of the process.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// A retry of the list or watch of a resource.
    Informer(Resource),
    /// The end of a rule sync, or of the wait before the next.
    Write,
    /// The end of the delay of the oldest late sync.
    Delay,
}

/// An activity record of the process.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Record {
    /// A completed rule sync, with the Services that changed.
    Wrote(Vec<Key>),
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Wrote(services) = self;
        match &services[..] {
            [] => f.write_str("synced no Service rules"),
            [one] => write!(f, "synced the rules of {one}"),
            many => write!(f, "synced the rules of {} Services", many.len()),
        }
    }
}

/// kube-proxy on one node. A clone is a checkpoint.
#[derive(Clone, Debug)]
pub struct Agent {
    mode: Mode,
    node: Node,
    client: Client<Resource>,
    rng: Rng,
    informers: [Informer; 3],
    /// The changes since the last sync.
    pending_changes: Vec<Delta>,
    /// The end of the last sync.
    last_sync: Option<Time>,
    /// The least time from the end of one sync to the start of the next.
    min_sync_period: Duration,
    is_sync_scheduled: bool,
    sync_in_progress: Option<RuleSync>,
    /// The finished syncs that are not in effect yet, each with the time at which it will be.
    late_syncs: VecDeque<(Time, RuleSync)>,
    synced: SyncedState,
    kernel: Kernel,
}

/// The state that a sync read when it started. Later changes wait for the next sync.
#[derive(Clone, Debug)]
struct RuleSync {
    services: Collection,
    slices: Collection,
    changes: Vec<Delta>,
}

/// The snapshot of Services and EndpointSlices taken at the last sync.
#[derive(Clone, Default, Debug)]
struct SyncedState {
    services: Collection,
    slices: Collection,
    /// The index of Services by destination and of EndpointSlices by Service, built on first use.
    index: Option<ServiceIndex>,
    rule_cache: Vec<(Flow, Arc<Rules>)>,
}

impl Agent {
    /// Creates the process for `node`, as a client of the apiserver at `server`.
    pub fn new(mode: Mode, node: Node, server: Address, rng: Rng) -> Self {
        let identity = Identity {
            user: Str::new_static("system:serviceaccount:kube-system:kube-proxy"),
            agent: Str::new_static("kube-proxy"),
        };
        let node_selection = FieldSelector::equal("metadata.name", node.name.clone());
        let node_selection =
            Selection { fields: node_selection, ..Selection::all(Resource::NODES) };
        let all = |resource| Informer::new(Selection::all(resource), &[]);
        let informers = [
            all(Resource::SERVICES),
            all(Resource::ENDPOINTSLICES),
            Informer::new(node_selection, &[]),
        ];
        Self {
            mode,
            node,
            client: Client::new(server, identity, (5, 10), 0),
            kernel: Kernel::new(rng.split("choices")),
            rng,
            informers,
            pending_changes: Vec::new(),
            last_sync: None,
            min_sync_period: MIN_SYNC_PERIOD,
            is_sync_scheduled: false,
            sync_in_progress: None,
            late_syncs: VecDeque::new(),
            synced: SyncedState::default(),
        }
    }

    /// Sets `minSyncPeriod`. Zero selects the default.
    pub fn set_min_sync_period(&mut self, period: Duration) {
        self.min_sync_period = if period.is_zero() { MIN_SYNC_PERIOD } else { period };
    }

    /// Returns kube-proxy's view of its node.
    pub fn node(&self) -> &Node {
        &self.node
    }

    /// Returns whether the first sync has completed.
    pub fn is_ready(&self) -> bool {
        self.last_sync.is_some()
    }

    /// Returns all rules as of the last sync.
    pub fn rules(&self) -> Rules {
        Rules::new(self.mode, &self.node, &self.portals())
    }

    /// Returns the response to a load balancer's health check, or `None` if `port` is not the
    /// `healthCheckNodePort` of any Service.
    pub fn health(&self, port: u16) -> Option<HttpResponse> {
        health::respond(port, &self.portals())
    }

    /// Counts the LoadBalancer Services with `externalTrafficPolicy: Local` that have no ready
    /// endpoint on this node.
    pub fn without_local_endpoints(&self) -> usize {
        let portals = self.portals();
        let port = |service: &Object| {
            service
                .get::<orrery_api::types::Service>()?
                .spec
                .other("healthCheckNodePort")?
                .as_int()?
                .try_into()
                .ok()
        };
        let responses = self
            .synced
            .services
            .iter()
            .filter_map(port)
            .filter_map(|port| health::respond(port, &portals));
        responses.filter(|response| response.code != 200).count()
    }

    fn portals(&self) -> Vec<Portal> {
        let SyncedState { services, slices, .. } = &self.synced;
        let index = ServiceIndex::of(&Collection::default(), slices);
        let portals = services.iter().flat_map(|service| {
            Portal::all_of(service, &index.slices_of(&service.key(), slices), &self.node)
        });
        portals.collect()
    }

    /// Returns the Service at the destination of `flow`, as of the last sync.
    pub fn service_at(&mut self, flow: Flow) -> Option<&Object> {
        let node_port = self.node.owns(flow.to).then_some(flow.port);
        let key = self.synced.index().services_at(flow.to, node_port).into_iter().next()?;
        self.synced.services.get(&key)
    }

    /// Evaluates the node's rules on the first packet of a connection.
    pub fn pass(&mut self, now: Time, flow: Flow) -> Passage {
        let rules = self.synced.rules(flow, self.mode, &self.node);
        rules.pass(flow, &self.node, self.kernel.at(now))
    }

    /// Evaluates the rules like [`Self::pass`], without listing those that matched.
    pub fn pass_untraced(&mut self, now: Time, flow: Flow) -> Passage {
        self.kernel.is_tracing = false;
        let passage = self.pass(now, flow);
        self.kernel.is_tracing = true;
        passage
    }

    /// Handles one input.
    pub fn handle(&mut self, input: Input, out: &mut Out) {
        match input {
            Input::Start => {
                for informer in &mut self.informers {
                    informer.start(&mut self.client, out, informer.resource());
                }
            }
            Input::Message(message) => self.receive(message, out),
            Input::Disconnected => {
                for resource in self.client.disconnected(out.now()) {
                    let (informer, _, rng) = self.informer(resource);
                    let progress = informer.on_failure(None, rng);
                    self.progress(resource, progress, out);
                }
            }
            Input::Timer(Timer::Informer(resource)) => {
                let (informer, client, _) = self.informer(resource);
                informer.start(client, out, resource);
            }
            Input::Timer(Timer::Write) => match self.sync_in_progress.take() {
                Some(sync) => self.finish_sync(sync, out),
                None => self.start_sync(out),
            },
            Input::Timer(Timer::Delay) => {
                if let Some((_, sync)) = self.late_syncs.pop_front() {
                    self.put_into_effect(sync, out);
                }
            }
        }
    }

    fn informer(&mut self, resource: Resource) -> (&mut Informer, &mut Client<Resource>, &mut Rng) {
        let at = match resource {
            Resource::SERVICES => 0,
            Resource::ENDPOINTSLICES => 1,
            _ => 2,
        };
        (&mut self.informers[at], &mut self.client, &mut self.rng)
    }

    fn receive(&mut self, message: ToClient, out: &mut Out) {
        let (resource, progress) = match self.client.receive(message) {
            Some(Inbound::Response(resource, response)) => {
                let (informer, client, rng) = self.informer(resource);
                (resource, informer.on_response(&response, client, out, resource, rng))
            }
            Some(Inbound::Events(resource, events)) => {
                let deltas = self.informer(resource).0.on_events(&events);
                (resource, Progress::Changed(deltas))
            }
            Some(Inbound::WatchClosed(resource, status)) => {
                let (informer, _, rng) = self.informer(resource);
                (resource, informer.on_watch_closed(status.as_deref(), rng))
            }
            Some(Inbound::Text(..)) | None => return,
        };
        self.progress(resource, progress, out);
    }

    fn progress(&mut self, resource: Resource, progress: Progress, out: &mut Out) {
        match progress {
            Progress::Changed(deltas) if resource == Resource::NODES => self.on_node(&deltas, out),
            Progress::Changed(deltas) => {
                let is_first = self.last_sync.is_none() && self.sync_in_progress.is_none();
                let has_changed = !deltas.is_empty() || is_first;
                self.pending_changes.extend(deltas);
                if has_changed {
                    self.schedule_sync(out);
                }
            }
            Progress::Retry(after) => out.timer(after, Timer::Informer(resource)),
            Progress::Nothing => {}
        }
    }

    /// Tracks the node's zone label, which selects endpoints by their topology hints.
    fn on_node(&mut self, deltas: &[Delta], out: &mut Out) {
        let latest = deltas.iter().filter_map(|delta| delta.after.as_ref()).next_back();
        let zone = latest.and_then(|node| node.meta().labels.get("topology.kubernetes.io/zone"));
        let zone = zone.cloned().unwrap_or_default();
        if latest.is_some() && zone != self.node.zone {
            self.node.zone = zone;
            self.schedule_sync(out);
        }
    }

    /// Asks for a sync, once the Service and EndpointSlice informers have synced. Models
    /// BoundedFrequencyRunner.Run.
    fn schedule_sync(&mut self, out: &mut Out) {
        let informers_synced = self.informers[..2].iter().all(Informer::is_synced);
        if self.is_sync_scheduled || !informers_synced {
            return;
        }
        self.is_sync_scheduled = true;
        match self.last_sync.map(|end| end + self.min_sync_period) {
            _ if self.sync_in_progress.is_some() => {}
            Some(earliest) if earliest > out.now() => out.timer_at(earliest, Timer::Write),
            _ => self.start_sync(out),
        }
    }

    fn start_sync(&mut self, out: &mut Out) {
        let [services, slices, _] = &self.informers;
        self.is_sync_scheduled = false;
        self.sync_in_progress = Some(RuleSync {
            services: services.objects().clone(),
            slices: slices.objects().clone(),
            changes: std::mem::take(&mut self.pending_changes),
        });
        out.timer(SYNC_DURATION, Timer::Write);
    }

    fn finish_sync(&mut self, sync: RuleSync, out: &mut Out) {
        let is_first = self.last_sync.replace(out.now()).is_none();
        if self.is_sync_scheduled {
            out.timer(self.min_sync_period, Timer::Write);
        }
        let due = out.now() + if is_first { Duration::ZERO } else { sync.delay() };
        // A sync holds the rules of every Service, so it cannot overtake an earlier one.
        let due = self.late_syncs.back().map_or(due, |(last, _)| due.max(*last));
        if due == out.now() && self.late_syncs.is_empty() {
            return self.put_into_effect(sync, out);
        }
        self.late_syncs.push_back((due, sync));
        out.timer_at(due, Timer::Delay);
    }

    fn put_into_effect(&mut self, sync: RuleSync, out: &mut Out) {
        let RuleSync { services, slices, changes } = sync;
        (self.synced.services, self.synced.slices) = (services, slices);
        self.synced.rule_cache.clear();
        if let Some(index) = &mut self.synced.index {
            changes.iter().for_each(|delta| index.apply(delta));
        }
        let service = |delta: &Delta| match delta.object().resource() {
            Resource::SERVICES => Some(delta.object().key()),
            _ => service_key(delta.object()),
        };
        let mut services: Vec<Key> = changes.iter().filter_map(service).collect();
        services.shared_sort();
        services.dedup();
        out.record(Record::Wrote(services));
    }
}

impl RuleSync {
    /// Returns the longest delay of the Services whose endpoints have changed.
    fn delay(&self) -> Duration {
        let delay = |delta: &Delta| {
            let service = self.services.get(&service_key(delta.object())?)?;
            orrery_api::parse_duration(service.meta().annotation(DELAY_ANNOTATION)?).ok()
        };
        self.changes.iter().filter_map(delay).max().unwrap_or_default().min(DELAY_MAX)
    }
}

impl SyncedState {
    fn index(&mut self) -> &ServiceIndex {
        let Self { services, slices, index, .. } = self;
        index.get_or_insert_with(|| ServiceIndex::of(services, slices))
    }

    /// Returns the rules that a packet can match: the base rules and those of the Services at its
    /// destination.
    fn rules(&mut self, flow: Flow, mode: Mode, node: &Node) -> Arc<Rules> {
        let destination = |flow: &Flow| (flow.to, flow.port);
        if let Some((_, rules)) = self
            .rule_cache
            .iter()
            .find(|(rule_cache, _)| destination(rule_cache) == destination(&flow))
        {
            return rules.clone();
        }
        let node_port = node.owns(flow.to).then_some(flow.port);
        let keys = self.index().services_at(flow.to, node_port);
        let Self { services, slices, index, rule_cache } = self;
        let index = index.as_ref().expect("the index was built above");
        let found = keys.iter().filter_map(|key| services.get(key));
        let portals = found.flat_map(|service| {
            Portal::all_of(service, &index.slices_of(&service.key(), slices), node)
        });
        let rules = Arc::new(Rules::new(mode, node, &portals.collect::<Vec<_>>()));
        if rule_cache.len() == RULE_CACHE_MAX {
            rule_cache.remove(0);
        }
        rule_cache.push((flow, rules.clone()));
        rules
    }
}

/// Read-only queries for observers: a node's rules for given Services, and whether they are
/// current.
impl Agent {
    /// Returns the endpoints to which the rules send a connection to a port of a cluster IP, or
    /// would after a sync of other `slices`.
    pub fn endpoints_of(
        &self,
        key: &Key,
        port: u16,
        slices: Option<&Collection>,
    ) -> Vec<(Ipv4Addr, u16)> {
        let Some(service) = self.synced.services.get(key) else { return Vec::new() };
        let slices = slices.unwrap_or(&self.synced.slices).in_namespace(key.namespace());
        let slices: Vec<&Object> =
            slices.filter(|it| service_key(it).as_ref() == Some(key)).collect();
        let portals = Portal::all_of(service, &slices, &self.node);
        let usable = portals.iter().filter(|it| it.port.port == port).take(1).flat_map(|it| {
            let reachable = Reachable::of(&it.endpoints, &it.port, &self.node);
            if it.port.internal_local { reachable.local } else { reachable.cluster }
        });
        usable.map(|endpoint| (endpoint.ip, endpoint.port)).collect()
    }

    /// Returns the rules of `services` as of the last sync.
    pub fn rules_of(&self, services: &[Key]) -> Rules {
        let SyncedState { services: all, slices, index, .. } = &self.synced;
        let build_index = || ServiceIndex::of(&Collection::default(), slices);
        let index = index.clone().unwrap_or_else(build_index);
        let portals = services.iter().filter_map(|key| all.get(key)).flat_map(|service| {
            Portal::all_of(service, &index.slices_of(&service.key(), slices), &self.node)
        });
        Rules::new(self.mode, &self.node, &portals.collect::<Vec<_>>())
    }

    /// Returns the latest revision in the synced snapshot if it differs from `services` and
    /// `slices`, or `None` if the rules are current.
    pub fn stale_revision(&self, services: &Collection, slices: &Collection) -> Option<u64> {
        let SyncedState { services: synced_services, slices: synced_slices, .. } = &self.synced;
        let is_same = (synced_services.version(), synced_slices.version())
            == (services.version(), slices.version());
        let revisions =
            synced_services.iter().chain(synced_slices.iter()).map(|object| object.revision);
        (!is_same).then(|| revisions.max().unwrap_or(0))
    }
}
