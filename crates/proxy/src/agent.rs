//! The process kube-proxy: what it hears of Services, and when it writes its rules.
//!
//! Models cmd/kube-proxy, pkg/proxy/config and pkg/proxy/runner. Rules are not kept but worked out
//! from what was known when they were last written, and only those that a packet can meet: so a
//! node that nobody sends anything from does nothing for a Service but remember it.

use std::fmt;
use std::sync::Arc;

use super::directory::{Directory, owner};
use super::{Kernel, Mode, Node, Passage, Portal, Rules, health};
use orrery_api::labels::FieldSelector;
use orrery_api::rpc::{Selection, ToClient, ToServer};
use orrery_api::{Collection, HttpResponse, Key, Object, Resource, Str};
use orrery_client::{Client, Delta, Identity, Inbound, Informer, Progress};
use orrery_network::Flow;
use orrery_sim::{Address, Duration, Outbox, Rng, SharedSort, Time};

/// How long it takes to write rules.
const WRITING: Duration = Duration::from_millis(30);
/// How long it waits at least between two times. Models iptables.minSyncPeriod.
const PAUSE: Duration = Duration::from_secs(1);
/// For how many destinations the rules are kept that packets to them meet.
const MET_MAX: usize = 16;

/// Where the process puts what it wants done.
pub type Out = Outbox<ToServer, Timer, Record>;

/// What can happen to the process.
#[derive(Clone, Debug)]
pub enum Input {
    /// It starts.
    Start,
    /// An apiserver says something.
    Message(ToClient),
    /// The connection to the apiserver is gone.
    Disconnected,
    /// A timer went off.
    Timer(Timer),
}

/// What it waits for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// To list or watch a resource again.
    Informer(Resource),
    /// To write its rules.
    Write,
}

/// What it tells.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Record {
    /// It has written the rules of these Services.
    Wrote(Vec<Key>),
}

impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Wrote(services) = self;
        match &services[..] {
            [] => f.write_str("wrote the rules of no Service"),
            [one] => write!(f, "wrote the rules of {one}"),
            many => write!(f, "wrote the rules of {} Services", many.len()),
        }
    }
}

/// kube-proxy on one node. Its clone is a checkpoint of it.
#[derive(Clone, Debug)]
pub struct Agent {
    mode: Mode,
    node: Node,
    client: Client<Resource>,
    rng: Rng,
    informers: [Informer; 3],
    /// What has changed since the rules were written; when that was; whether it is about to happen.
    changed: Vec<Delta>,
    written_at: Option<Time>,
    is_due: bool,
    written: Written,
    kernel: Kernel,
}

/// What the rules were written from.
#[derive(Clone, Default, Debug)]
struct Written {
    services: Collection,
    slices: Collection,
    /// Nobody has asked as long as there is none.
    directory: Option<Directory>,
    met: Vec<(Flow, Arc<Rules>)>,
}

impl Agent {
    /// The process on `node`, a client of the apiserver at `server`.
    pub fn new(mode: Mode, node: Node, server: Address, rng: Rng) -> Self {
        let identity = Identity {
            user: Str::new_static("system:serviceaccount:kube-system:kube-proxy"),
            agent: Str::new_static("kube-proxy"),
        };
        let own = FieldSelector::equal("metadata.name", node.name.clone());
        let own = Selection { fields: own, ..Selection::all(Resource::NODES) };
        let all = |resource| Informer::new(Selection::all(resource), &[]);
        let informers =
            [all(Resource::SERVICES), all(Resource::ENDPOINTSLICES), Informer::new(own, &[])];
        Self {
            mode,
            node,
            client: Client::new(server, identity, (5, 10), 0),
            kernel: Kernel::new(rng.split("choices")),
            rng,
            informers,
            changed: Vec::new(),
            written_at: None,
            is_due: false,
            written: Written::default(),
        }
    }

    /// What it knows of its node.
    pub fn node(&self) -> &Node {
        &self.node
    }

    /// Whether it has written rules at all.
    pub fn is_ready(&self) -> bool {
        self.written_at.is_some()
    }

    /// All rules as they are written.
    pub fn rules(&self) -> Rules {
        Rules::new(self.mode, &self.node, &self.portals())
    }

    /// What it answers to a load balancer that asks whether the node has endpoints of a Service;
    /// `None` at a port that no Service has for this.
    pub fn health(&self, port: u16) -> Option<HttpResponse> {
        health::answer(port, &self.portals())
    }

    /// How many Services want traffic from outside on the nodes of their pods, and have none here.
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
        let answers = self
            .written
            .services
            .iter()
            .filter_map(port)
            .filter_map(|port| health::answer(port, &portals));
        answers.filter(|answer| answer.code != 200).count()
    }

    fn portals(&self) -> Vec<Portal> {
        let Written { services, slices, .. } = &self.written;
        let directory = Directory::of(&Collection::default(), slices);
        let portals = services.iter().flat_map(|service| {
            Portal::all_of(service, &directory.slices_of(&service.key(), slices), &self.node)
        });
        portals.collect()
    }

    /// The Service that is reached at an address and port, as the rules have it.
    pub fn service_at(&mut self, flow: Flow) -> Option<&Object> {
        let node_port = self.node.owns(flow.to).then_some(flow.port);
        let key = self.written.directory().services_at(flow.to, node_port).into_iter().next()?;
        self.written.services.get(&key)
    }

    /// What the node does with the first packet of a connection.
    pub fn pass(&mut self, now: Time, flow: Flow) -> Passage {
        let rules = self.written.rules(flow, self.mode, &self.node);
        rules.pass(flow, &self.node, self.kernel.at(now))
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
            Input::Timer(Timer::Write) => self.write(out),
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
                let has_changed = !deltas.is_empty() || self.written_at.is_none();
                self.changed.extend(deltas);
                if has_changed {
                    self.plan(out);
                }
            }
            Progress::Retry(after) => out.timer(after, Timer::Informer(resource)),
            Progress::Nothing => {}
        }
    }

    /// The zone of the node may decide who is meant for it.
    fn on_node(&mut self, deltas: &[Delta], out: &mut Out) {
        let own = deltas.iter().filter_map(|delta| delta.after.as_ref()).next_back();
        let zone = own.and_then(|node| node.meta().labels.get("topology.kubernetes.io/zone"));
        let zone = zone.cloned().unwrap_or_default();
        if own.is_some() && zone != self.node.zone {
            self.node.zone = zone;
            self.plan(out);
        }
    }

    /// Writes soon, but not twice within a second, and not before it knows everything once.
    fn plan(&mut self, out: &mut Out) {
        let knows_all = self.informers[..2].iter().all(Informer::is_synced);
        if !self.is_due && knows_all {
            self.is_due = true;
            let soonest = self.written_at.map_or(Time::default(), |at| at + PAUSE);
            out.timer_at(soonest.max(out.now() + WRITING), Timer::Write);
        }
    }

    fn write(&mut self, out: &mut Out) {
        (self.is_due, self.written_at) = (false, Some(out.now()));
        let changed = std::mem::take(&mut self.changed);
        let [services, slices, _] = &self.informers;
        self.written.services = services.objects().clone();
        self.written.slices = slices.objects().clone();
        self.written.met.clear();
        if let Some(directory) = &mut self.written.directory {
            changed.iter().for_each(|delta| directory.follow(delta));
        }
        let service = |delta: &Delta| match delta.object().resource() {
            Resource::SERVICES => Some(delta.object().key()),
            _ => owner(delta.object()),
        };
        let mut services: Vec<Key> = changed.iter().filter_map(service).collect();
        services.shared_sort();
        services.dedup();
        out.record(Record::Wrote(services));
    }
}

impl Written {
    fn directory(&mut self) -> &Directory {
        let Self { services, slices, directory, .. } = self;
        directory.get_or_insert_with(|| Directory::of(services, slices))
    }

    /// The rules that a packet can meet: those of every node, and of the Services where it goes.
    fn rules(&mut self, flow: Flow, mode: Mode, node: &Node) -> Arc<Rules> {
        let place = |flow: &Flow| (flow.to, flow.port);
        if let Some((_, rules)) = self.met.iter().find(|(met, _)| place(met) == place(&flow)) {
            return rules.clone();
        }
        let node_port = node.owns(flow.to).then_some(flow.port);
        let keys = self.directory().services_at(flow.to, node_port);
        let Self { services, slices, directory, met } = self;
        let directory = directory.as_ref().expect("it was just made");
        let found = keys.iter().filter_map(|key| services.get(key));
        let portals = found.flat_map(|service| {
            Portal::all_of(service, &directory.slices_of(&service.key(), slices), node)
        });
        let rules = Arc::new(Rules::new(mode, node, &portals.collect::<Vec<_>>()));
        if met.len() == MET_MAX {
            met.remove(0);
        }
        met.push((flow, rules.clone()));
        rules
    }
}

/// For those who look on: what a node does about some Services, and whether it is up to date.
impl Agent {
    /// The rules of these Services as they are written.
    pub fn rules_of(&self, services: &[Key]) -> Rules {
        let Written { services: all, slices, directory, .. } = &self.written;
        let own = || Directory::of(&Collection::default(), slices);
        let directory = directory.clone().unwrap_or_else(own);
        let portals = services.iter().filter_map(|key| all.get(key)).flat_map(|service| {
            Portal::all_of(service, &directory.slices_of(&service.key(), slices), &self.node)
        });
        Rules::new(self.mode, &self.node, &portals.collect::<Vec<_>>())
    }

    /// The last revision that its rules know of, if these Services and slices are others by now.
    pub fn is_behind_since(&self, services: &Collection, slices: &Collection) -> Option<u64> {
        let Written { services: known, slices: those, .. } = &self.written;
        let is_same = (known.version(), those.version()) == (services.version(), slices.version());
        let revisions = known.iter().chain(those.iter()).map(|object| object.revision);
        (!is_same).then(|| revisions.max().unwrap_or(0))
    }
}
