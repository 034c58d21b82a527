//! The simulation component that runs the add-ons of one machine.
//!
//! It is notified when containers start and stop, dispatches messages and requests to the right
//! program, and collects the programs' effects on the network.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::installed::Installed;
use super::program::{Place, Reply, Subject};
use super::record::Record;
use super::runner::Runner;
use orrery_api::rpc::{FromNode, Message, ToClient, ToNode};
use orrery_api::types::Uid;
use orrery_api::{Connect, HttpRequest, HttpResponse, Key, Str, volumes};
use orrery_client::Client;
use orrery_cloud::{Delivery, Order};
use orrery_programs::net::Heard;
use orrery_sim::{Address, Outbox, RecordId, Rng, VecMap};

/// The component's outbox.
pub type Out = Outbox<Message, Timer, Record>;

/// An input to the add-ons of a machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// A container started.
    Begun(Place),
    /// A container stopped: pod UID and container name.
    Ended(Uid, Str),
    /// A message from an apiserver.
    Message(ToClient),
    /// The connection to the apiserver was lost.
    Disconnected,
    /// A request to a port of a pod, with its sender.
    Asked(Address, ToNode),
    /// A timer fired.
    Timer(Timer),
}

/// A timer of the add-ons component.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// Wakes the program with this ID.
    Wake(u8, Wake),
    /// The proxied request with this number has completed.
    Heard(u32),
    /// The cloud response with this number is due.
    Delivered(u32),
}

/// The part of a program that a timer wakes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wake {
    /// The informer at this index.
    Cache(usize),
    /// The work queue.
    Tasks,
}

/// An effect of a program on the network, its machine or the cloud, applied by the cluster.
#[derive(Clone, Debug)]
pub enum Ask {
    /// Starts (`true`) or stops announcing an address on the node network from this machine.
    Claim(Ipv4Addr, bool),
    /// The containers of a pod exit with this code.
    End(Key, i32),
    /// Registers (`true`) or deregisters a CSI driver on the node.
    Driver(volumes::Driver, bool),
    /// Ships the machine's container logs to the log store on this node.
    Logs(Str),
    /// A container prints a log line.
    Print(Arc<Place>, Str),
    /// A cloud request: program ID, the work item it is for, the request, and the record that
    /// caused it.
    Order(u8, Subject, Order, RecordId),
    /// A proxied HTTP request: its number, the sending pod, the destination, the request, and the
    /// record that caused it.
    Fetch(u32, Key, (Ipv4Addr, u16), HttpRequest, RecordId),
}

/// The first number used for proxied requests. Kubelets number theirs from 1.
pub const FIRST: u32 = 1 << 31;

/// The add-on programs of one machine. A clone serves as a checkpoint.
#[derive(Clone, Debug)]
pub struct Addons {
    server: Address,
    rng: Rng,
    /// Programs by ID, which also distinguishes their API requests.
    running: VecMap<u8, Runner>,
    next: u8,
    /// Proxied requests in flight, by number: the client, the client's request number, and the
    /// backend's result once known.
    handed_on: VecMap<u32, (Address, u32, Option<Heard>)>,
    next_fetch: u32,
    /// Pending cloud responses, by number: program ID, work item and result.
    delivered: VecMap<u32, (u8, Subject, Result<Delivery, Str>)>,
    next_delivery: u32,
    asks: Vec<Ask>,
}

impl Addons {
    /// Creates the component with no programs running. Programs will connect to the apiserver at
    /// `server`.
    pub fn new(server: Address, rng: Rng) -> Self {
        Self {
            server,
            rng,
            running: VecMap::new(),
            next: 0,
            handed_on: VecMap::new(),
            next_fetch: 0,
            delivered: VecMap::new(),
            next_delivery: 0,
            asks: Vec::new(),
        }
    }

    /// Returns whether a program serves a port of a pod.
    pub fn answers_at(&self, pod: &Key, port: u16) -> bool {
        self.at(pod, port).is_some()
    }

    /// Takes the effects accumulated since the last call.
    pub fn take_asks(&mut self) -> Vec<Ask> {
        let mut asks = std::mem::take(&mut self.asks);
        // While a speaker is being replaced, the old one must not withdraw an address that the new
        // one announces.
        asks.retain(|ask| match ask {
            Ask::Claim(ip, false) => !self.running.values().any(|runner| runner.claims(*ip)),
            _ => true,
        });
        asks
    }

    /// Stores the result of a proxied request. It is relayed when [`Timer::ProxyResponse`] fires
    /// with the same number.
    pub fn hear(&mut self, number: u32, heard: Heard) {
        if let Some((.., known)) = self.handed_on.get_mut(&number) {
            *known = Some(heard);
        }
    }

    /// Stores the result of a program's cloud request. The program receives it when
    /// [`Timer::CloudResponse`] fires with the returned number.
    pub fn deliver(
        &mut self,
        program: u8,
        subject: Subject,
        delivered: Result<Delivery, Str>,
    ) -> u32 {
        self.next_delivery = self.next_delivery.wrapping_add(1);
        self.delivered.insert(self.next_delivery, (program, subject, delivered));
        self.next_delivery
    }

    pub fn handle(&mut self, input: Input, out: &mut Out) {
        match input {
            Input::Begun(place) => self.begin(place, out),
            Input::Ended(pod, container) => self.end(pod, &container, out),
            Input::Message(message) => {
                let space = Client::<()>::space_of(&message);
                self.run(space, |runner| runner.receive(message, out));
            }
            Input::Disconnected => {
                for space in self.running.keys().copied().collect::<Vec<_>>() {
                    self.run(space, |runner| runner.disconnected(out));
                }
            }
            Input::Asked(from, ToNode::Ask(number, request)) => {
                if let Connect::Proxy(options) = &*request.how {
                    let port = options.port.parse().unwrap_or_default();
                    self.answer((from, number), &request.pod, (port, &options.request), out);
                }
            }
            Input::Asked(..) => {}
            Input::Timer(Timer::Wake(space, wake)) => {
                self.run(space, |runner| runner.wake(wake, out));
            }
            Input::Timer(Timer::Heard(number)) => self.on_heard(number, out),
            Input::Timer(Timer::Delivered(number)) => {
                if let Some((program, subject, delivered)) = self.delivered.remove(&number) {
                    self.run(program, |runner| runner.deliver(subject, delivered, out));
                }
            }
        }
    }

    fn begin(&mut self, place: Place, out: &mut Out) {
        let rng = self.rng.split(&format!("{} {}", place.pod.uid(), place.container));
        let place = Arc::new(place);
        for program in Installed::begin(&place, &rng) {
            // IDs are assigned round-robin, so an ID is free long before it is reused.
            let Some(space) = (0..=u8::MAX)
                .map(|n| self.next.wrapping_add(n))
                .find(|space| !self.running.contains_key(space))
            else {
                return;
            };
            self.next = space.wrapping_add(1);
            let server = (self.server, space);
            self.running.insert(space, Runner::begin(program, place.clone(), server, rng.clone()));
            self.run(space, |runner| runner.start(out));
        }
    }

    /// Runs `act` on a program and collects the resulting effects.
    fn run(&mut self, space: u8, act: impl FnOnce(&mut Runner)) {
        if let Some(runner) = self.running.get_mut(&space) {
            act(runner);
            self.asks.append(&mut runner.asks);
        }
    }

    fn end(&mut self, pod: Uid, container: &str, out: &mut Out) {
        let is_it = |runner: &Runner| runner.place.is(pod, container);
        while let Some((&number, _)) = self.running.iter().find(|(_, runner)| is_it(runner))
            && let Some(runner) = self.running.remove(&number)
        {
            self.asks.extend(runner.end(out));
        }
    }

    fn at(&self, pod: &Key, port: u16) -> Option<u8> {
        let is_it = |runner: &Runner| runner.answers_at(port) && runner.place.pod.key() == *pod;
        self.running.iter().find(|(_, runner)| is_it(runner)).map(|(space, _)| *space)
    }

    /// Responds to a request to a port of a pod, or proxies it.
    fn answer(
        &mut self,
        (from, asked): (Address, u32),
        pod: &Key,
        (port, request): (u16, &HttpRequest),
        out: &mut Out,
    ) {
        let runner = self.at(pod, port).and_then(|space| self.running.get_mut(&space));
        let Some(runner) = runner else {
            return out.send(from, Message::Answer(FromNode::Refused(asked)));
        };
        let before = out.current();
        match runner.answer(port, request, out) {
            Reply::Answer(answer, _) => answer_with((from, asked), answer.into(), out),
            Reply::HandOn(to, request, _) => {
                let number = FIRST | self.next_fetch;
                self.next_fetch = (self.next_fetch + 1) % FIRST;
                self.handed_on.insert(number, (from, asked, None));
                self.asks.push(Ask::Fetch(number, pod.clone(), to, request, out.current()));
            }
        }
        out.resume(before);
    }

    /// Relays the backend's response to the client: 504 if the backend timed out, 502 on any other
    /// failure.
    fn on_heard(&mut self, number: u32, out: &mut Out) {
        let Some((from, asked, heard)) = self.handed_on.remove(&number) else { return };
        let answer = match heard {
            Some(Heard::Answer(_, answer)) => answer,
            Some(Heard::Silent(..)) => super::http::page(504).into(),
            _ => super::http::page(502).into(),
        };
        answer_with((from, asked), answer, out);
    }
}

fn answer_with((to, number): (Address, u32), answer: Arc<HttpResponse>, out: &mut Out) {
    out.send(to, Message::Answer(FromNode::Answer(number, answer)));
}
