//! The simulation component that runs the add-ons of one machine.
//!
//! It is notified when containers start and stop, dispatches messages and requests to the right
//! program, and collects the programs' effects on the network.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::cloud::{self, Candidate};
use super::installed::Installed;
use super::program::{Handshake, HttpReply, ProgramContext, Upstream, WorkItem};
use super::record::Record;
use super::response::ResponseFilter;
use super::runner::ProgramRunner;
use orrery_api::rpc::{FromNode, Message, ToClient, ToNode};
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpRequest, HttpResponse, Key, ProxyOptions, Str, volumes};
use orrery_client::{Client, ElectorStep};
use orrery_cloud::{CloudReply, CloudRequest};
use orrery_sim::{Address, Outbox, RecordId, Rng, VecMap};
use orrery_userland::net::NetResult;

/// The component's outbox.
pub type Out = Outbox<Message, Timer, Record>;

/// An input to the add-ons of a machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// A container started.
    ContainerStarted(ProgramContext),
    /// A container stopped: pod UID and container name.
    ContainerStopped(Uid, Str),
    /// A message from an apiserver.
    Message(ToClient),
    /// The connection to the apiserver was lost.
    Disconnected,
    /// A request to a port of a pod, with its sender.
    Request(Address, ToNode),
    /// A timer fired.
    Timer(Timer),
}

/// A timer of the add-ons component.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// Wakes the program with this ID.
    Wake(u8, Wake),
    /// The proxied request with this number has completed.
    ProxyResponse(u32),
    /// The cloud response with this number is due.
    CloudResponse(u32),
}

/// The part of a program that a timer wakes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wake {
    /// The informer at this index.
    Cache(usize),
    /// The work queue, or a candidate's next attempt at its Lease.
    Tasks,
}

/// An effect of a program on the network, its machine or the cloud, applied by the cluster.
#[derive(Clone, Debug)]
pub enum AddonEffect {
    /// Starts (`true`) or stops announcing an address on the node network from this machine.
    Claim(Ipv4Addr, bool),
    /// The containers of a pod exit with this code.
    Exit(Key, i32),
    /// Requests to `/readyz` of this pod fail.
    Unready(Uid),
    /// Registers (`true`) or deregisters a CSI driver on the node.
    Driver(volumes::Driver, bool),
    /// Ships the machine's container logs to the log store on this node.
    ShipLogs(Str),
    /// A container prints a log line.
    Print(Arc<ProgramContext>, Str),
    /// A cloud request: program ID, the work item it is for, the request, and the record that
    /// caused it.
    CloudRequest(u8, WorkItem, CloudRequest, RecordId),
    /// A proxied HTTP request: its number, the sending pod, the destination, the request, and the
    /// record that caused it.
    Fetch(u32, Key, Upstream, HttpRequest, RecordId),
}

/// A request that a program is serving.
#[derive(Clone, Debug)]
struct Exchange {
    /// The client and its number for the request.
    client: (Address, u32),
    ctx: Arc<ProgramContext>,
    filter: ResponseFilter,
    /// The backend and its request, if it is proxied.
    backend: Option<(Upstream, HttpRequest)>,
    /// The addresses of the backends that were tried.
    tried: Vec<String>,
    /// The backend's result once known.
    result: Option<NetResult>,
}

/// The first number used for proxied requests. Kubelets number theirs from 1.
pub const FIRST_PROXY_REQUEST: u32 = 1 << 31;

/// The add-on programs of one machine. A clone serves as a checkpoint.
#[derive(Clone, Debug)]
pub struct Addons {
    server: Address,
    rng: Rng,
    /// Programs by ID, which also distinguishes their API requests.
    running: VecMap<u8, ProgramRunner>,
    /// The containers whose programs run only while they hold a Lease, by an ID of the same range.
    candidates: VecMap<u8, Candidate>,
    next: u8,
    /// Proxied requests in flight, by number.
    proxied: VecMap<u32, Exchange>,
    next_fetch: u32,
    /// Pending cloud responses, by number: program ID, work item and result.
    cloud_results: VecMap<u32, (u8, WorkItem, Result<CloudReply, Str>)>,
    next_cloud_result: u32,
    effects: Vec<AddonEffect>,
}

impl Addons {
    /// Creates the component with no programs running. Programs will connect to the apiserver at
    /// `server`.
    pub fn new(server: Address, rng: Rng) -> Self {
        Self {
            server,
            rng,
            running: VecMap::new(),
            candidates: VecMap::new(),
            next: 0,
            proxied: VecMap::new(),
            next_fetch: 0,
            cloud_results: VecMap::new(),
            next_cloud_result: 0,
            effects: Vec::new(),
        }
    }

    /// Returns whether a cloud-controller-manager runs, whether or not it leads.
    #[doc(hidden)]
    pub fn has_cloud_manager(&self) -> bool {
        let running = self.running.values().map(|runner| &runner.ctx);
        let waiting = self.candidates.values().map(|candidate| &candidate.ctx);
        running.chain(waiting).any(|ctx| cloud::is_manager(ctx))
    }

    /// Returns whether a program serves a port of a pod.
    pub fn serves_port(&self, pod: &Key, port: u16) -> bool {
        self.program_at(pod, port).is_some()
    }

    /// Returns what a pod's port does when a client asks for a host name; `None` if no program
    /// serves it.
    pub fn handshake(&self, pod: &Key, port: u16, host: &str) -> Option<Handshake> {
        Some(self.running.get(&self.program_at(pod, port)?)?.handshake(host, port))
    }

    /// Takes the effects accumulated since the last call.
    pub fn take_effects(&mut self) -> Vec<AddonEffect> {
        let mut effects = std::mem::take(&mut self.effects);
        // While a speaker is being replaced, the old one must not withdraw an address that the new
        // one announces.
        effects.retain(|effect| match effect {
            AddonEffect::Claim(ip, false) => {
                !self.running.values().any(|runner| runner.claims(*ip))
            }
            _ => true,
        });
        effects
    }

    /// Stores the result of a proxied request. It is relayed when [`Timer::ProxyResponse`] fires
    /// with the same number.
    pub fn set_proxy_result(&mut self, number: u32, result: NetResult) {
        if let Some(exchange) = self.proxied.get_mut(&number) {
            exchange.result = Some(result);
        }
    }

    /// Stores the result of a program's cloud request. The program receives it when
    /// [`Timer::CloudResponse`] fires with the returned number.
    pub fn set_cloud_result(
        &mut self,
        program: u8,
        item: WorkItem,
        result: Result<CloudReply, Str>,
    ) -> u32 {
        self.next_cloud_result = self.next_cloud_result.wrapping_add(1);
        self.cloud_results.insert(self.next_cloud_result, (program, item, result));
        self.next_cloud_result
    }

    pub fn handle(&mut self, input: Input, out: &mut Out) {
        match input {
            Input::ContainerStarted(ctx) => self.start_container(ctx, out),
            Input::ContainerStopped(pod, container) => self.stop_container(pod, &container, out),
            Input::Message(message) => {
                let id = Client::<()>::space_of(&message);
                match self.candidates.contains_key(&id) {
                    true => self.elect(id, out, |candidate, out| candidate.receive(message, out)),
                    false => self.run(id, |runner| runner.receive(message, out)),
                }
            }
            Input::Disconnected => {
                for candidate in self.candidates.values_mut() {
                    candidate.disconnected(out.now());
                }
                for id in self.running.keys().copied().collect::<Vec<_>>() {
                    self.run(id, |runner| runner.disconnected(out));
                }
            }
            Input::Request(from, ToNode::Ask(number, request)) => {
                if let Connect::Proxy(options) = &*request.how {
                    self.reply((from, number), &request.pod, options, out);
                }
            }
            Input::Request(..) => {}
            Input::Timer(Timer::Wake(id, _)) if self.candidates.contains_key(&id) => {
                self.elect(id, out, Candidate::attempt);
            }
            Input::Timer(Timer::Wake(id, wake)) => {
                self.run(id, |runner| runner.wake(wake, out));
            }
            Input::Timer(Timer::ProxyResponse(number)) => self.on_proxy_response(number, out),
            Input::Timer(Timer::CloudResponse(number)) => {
                if let Some((program, item, result)) = self.cloud_results.remove(&number) {
                    self.run(program, |runner| runner.on_cloud_result(item, result, out));
                }
            }
        }
    }

    fn start_container(&mut self, ctx: ProgramContext, out: &mut Out) {
        let ctx = Arc::new(ctx);
        self.effects.extend(cloud::flag_warning(&ctx, out.now()));
        if !cloud::needs_lease(&ctx) {
            return self.start_programs(&ctx, out);
        }
        let Some(id) = self.take_id() else { return };
        let candidate = Candidate::new(ctx, (self.server, id), &self.rng, out.now());
        self.candidates.insert(id, candidate);
        self.elect(id, out, Candidate::start);
    }

    /// Returns a free ID. They are assigned round-robin, so one is free long before it is reused.
    fn take_id(&mut self) -> Option<u8> {
        let is_free = |id: &u8| !self.running.contains_key(id) && !self.candidates.contains_key(id);
        let id = (0..=u8::MAX).map(|n| self.next.wrapping_add(n)).find(is_free)?;
        self.next = id.wrapping_add(1);
        Some(id)
    }

    /// Runs `act` on a candidate, and starts or stops its programs if it has won or lost.
    fn elect(
        &mut self,
        id: u8,
        out: &mut Out,
        act: impl FnOnce(&mut Candidate, &mut Out) -> ElectorStep,
    ) {
        let Some(candidate) = self.candidates.get_mut(&id) else { return };
        let step = act(candidate, out);
        self.effects.append(&mut candidate.effects);
        let ctx = candidate.ctx.clone();
        match step {
            ElectorStep::Won => self.start_programs(&ctx, out),
            ElectorStep::Lost => self.stop_programs(ctx.pod.uid(), &ctx.container, out),
            ElectorStep::Unchanged => {}
        }
    }

    fn start_programs(&mut self, ctx: &Arc<ProgramContext>, out: &mut Out) {
        let rng = self.rng.split(&format!("{} {}", ctx.pod.uid(), ctx.container));
        for program in Installed::begin(ctx, &rng) {
            let Some(id) = self.take_id() else { return };
            let server = (self.server, id);
            self.running.insert(id, ProgramRunner::new(program, ctx.clone(), server, rng.clone()));
            self.run(id, |runner| runner.start(out));
        }
    }

    /// Runs `act` on a program and collects the resulting effects.
    fn run(&mut self, id: u8, act: impl FnOnce(&mut ProgramRunner)) {
        if let Some(runner) = self.running.get_mut(&id) {
            act(runner);
            self.effects.append(&mut runner.effects);
        }
    }

    fn stop_container(&mut self, pod: Uid, container: &str, out: &mut Out) {
        self.candidates.retain(|_, candidate| !candidate.ctx.is(pod, container));
        self.stop_programs(pod, container, out);
    }

    fn stop_programs(&mut self, pod: Uid, container: &str, out: &mut Out) {
        let is_match = |runner: &ProgramRunner| runner.ctx.is(pod, container);
        while let Some((&number, _)) = self.running.iter().find(|(_, runner)| is_match(runner))
            && let Some(runner) = self.running.remove(&number)
        {
            self.effects.extend(runner.stop(out));
        }
    }

    fn program_at(&self, pod: &Key, port: u16) -> Option<u8> {
        let is_match =
            |runner: &ProgramRunner| runner.serves_port(port) && runner.ctx.pod.key() == *pod;
        self.running.iter().find(|(_, runner)| is_match(runner)).map(|(id, _)| *id)
    }

    /// Responds to a request to a port of a pod, or proxies it.
    fn reply(&mut self, client: (Address, u32), pod: &Key, options: &ProxyOptions, out: &mut Out) {
        let port = options.port.parse().unwrap_or_default();
        let runner = self.program_at(pod, port).and_then(|id| self.running.get_mut(&id));
        let Some(runner) = runner else {
            return out.send(client.0, Message::Answer(FromNode::Refused(client.1)));
        };
        let before = out.current();
        // A forwarded port has no source address and arrives on the loopback interface.
        let from = options.from.parse().unwrap_or(Ipv4Addr::LOCALHOST);
        let (reply, filter) = runner.serve((from, port), &options.request, out);
        let ctx = runner.ctx.clone();
        let exchange =
            Exchange { client, ctx, filter, backend: None, tried: Vec::new(), result: None };
        match reply {
            HttpReply::Respond(response, _) => self.respond(exchange, response, out),
            HttpReply::Proxy(to, request, _) => self.forward(exchange, to, request, out),
        }
        out.resume(before);
    }

    fn forward(
        &mut self,
        mut exchange: Exchange,
        to: Upstream,
        request: HttpRequest,
        out: &mut Out,
    ) {
        let number = FIRST_PROXY_REQUEST | self.next_fetch;
        let pod = exchange.ctx.pod.key();
        self.next_fetch = (self.next_fetch + 1) % FIRST_PROXY_REQUEST;
        exchange.tried.push(to.address());
        exchange.backend = Some((to.clone(), request.clone()));
        self.proxied.insert(number, exchange);
        self.effects.push(AddonEffect::Fetch(number, pod, to, request, out.current()));
    }

    /// Relays the backend's response to the client, or tries the next backend. Without one, the
    /// response is 504 after a timeout and 502 after any other failure.
    fn on_proxy_response(&mut self, number: u32, out: &mut Out) {
        let Some(mut exchange) = self.proxied.remove(&number) else { return };
        let (code, was_sent) = match exchange.result.take() {
            Some(NetResult::Response(_, response)) => {
                return self.respond(exchange, Arc::unwrap_or_clone(response), out);
            }
            Some(NetResult::TimedOut(..)) => (504, false),
            Some(NetResult::NoResponse(..)) => (504, true),
            result => (502, matches!(result, Some(NetResult::Closed(_)))),
        };
        let can_retry = |(to, request): &(Upstream, HttpRequest)| {
            let is_idempotent = !matches!(request.method.as_str(), "POST" | "LOCK" | "PATCH");
            !to.fallbacks.is_empty() && (is_idempotent || !was_sent)
        };
        match exchange.backend.take().filter(can_retry) {
            Some((mut to, request)) => {
                (to.host, to.port) = to.fallbacks.remove(0);
                self.forward(exchange, to, request, out);
            }
            None => self.respond(exchange, super::http::page(code), out),
        }
    }

    fn respond(&mut self, exchange: Exchange, mut response: HttpResponse, out: &mut Out) {
        let Exchange { client: (to, number), mut ctx, filter, tried, .. } = exchange;
        filter.apply(&mut response);
        if let Some(log) = filter.log {
            let backends = (!tried.is_empty()).then(|| tried.join(", "));
            let line = log.line(&response, backends.as_deref(), out.now());
            if let Some(container) = log.container {
                Arc::make_mut(&mut ctx).container = container;
            }
            self.effects.push(AddonEffect::Print(ctx, line));
        }
        out.send(to, Message::Answer(FromNode::Answer(number, response.into())));
    }
}
