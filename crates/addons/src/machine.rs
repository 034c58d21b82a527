//! The programs of one machine, as the rest of the simulation sees them: one component.
//!
//! It is told which containers start and end, hands messages and requests to the program that they
//! are for, and collects what programs want of the network.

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

/// Where the component puts what it wants done.
pub type Out = Outbox<Message, Timer, Record>;

/// What can happen to the programs of a machine.
#[derive(Clone, Debug)]
pub enum Input {
    /// A container has started.
    Begun(Place),
    /// A container of this pod has ended.
    Ended(Uid, Str),
    /// An apiserver says something.
    Message(ToClient),
    /// The connection to the apiserver is gone.
    Disconnected,
    /// Somebody asks something at a port of a pod.
    Asked(Address, ToNode),
    /// A timer went off.
    Timer(Timer),
}

/// What they wait for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// The program with this number is to go on.
    Wake(u8, Wake),
    /// What came of the request with this number that a program has handed on.
    Heard(u32),
    /// What came of the order with this number that a program has placed with the cloud.
    Delivered(u32),
}

/// What a program goes on with.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Wake {
    /// The cache at this place.
    Cache(usize),
    /// What has to be looked after.
    Tasks,
}

/// What they want of the network and of their machine.
#[derive(Clone, Debug)]
pub enum Ask {
    /// An address on the network of the machines is this machine's from now on, or is not any
    /// longer.
    Claim(Ipv4Addr, bool),
    /// The containers of a pod have ended with this code.
    End(Key, i32),
    /// A storage driver is there for the node, or is so no longer.
    Driver(volumes::Driver, bool),
    /// What the containers of the machine have printed goes to the store on this node.
    Logs(Str),
    /// A container prints a line.
    Print(Arc<Place>, Str),
    /// The program with this number orders something from the cloud for an object, because of a
    /// record.
    Order(u8, Subject, Order, RecordId),
    /// A request goes to an address and port, from a pod, because of a record.
    Fetch(u32, Key, (Ipv4Addr, u16), HttpRequest, RecordId),
}

/// The first number of requests that programs hand on. Kubelets count theirs from 1.
pub const FIRST: u32 = 1 << 31;

/// The programs of one machine. Its clone is a checkpoint of them.
#[derive(Clone, Debug)]
pub struct Addons {
    server: Address,
    rng: Rng,
    /// By the number that tells their requests apart.
    running: VecMap<u8, Runner>,
    next: u8,
    /// What waits for an answer from elsewhere, by number: who asked, and what has come.
    handed_on: VecMap<u32, (Address, u32, Option<Heard>)>,
    next_fetch: u32,
    /// What the cloud has done or will not do, by number: for which program and which object.
    delivered: VecMap<u32, (u8, Subject, Result<Delivery, Str>)>,
    next_delivery: u32,
    asks: Vec<Ask>,
}

impl Addons {
    /// A machine on which none runs; they will ask the apiserver at `server`.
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

    /// Whether one of them answers at a port of a pod.
    pub fn answers_at(&self, pod: &Key, port: u16) -> bool {
        self.at(pod, port).is_some()
    }

    /// What they have come to want of the network since this was last taken.
    pub fn take_asks(&mut self) -> Vec<Ask> {
        let mut asks = std::mem::take(&mut self.asks);
        // While a speaker is replaced, the one that goes may claim what the next one has.
        asks.retain(|ask| match ask {
            Ask::Claim(ip, false) => !self.running.values().any(|runner| runner.claims(*ip)),
            _ => true,
        });
        asks
    }

    /// Says what came of a request that was handed on. Its program learns of it with
    /// [`Timer::Heard`] of the same number.
    pub fn hear(&mut self, number: u32, heard: Heard) {
        if let Some((.., known)) = self.handed_on.get_mut(&number) {
            *known = Some(heard);
        }
    }

    /// Says what comes of an order that a program has placed for an object. The program learns of
    /// it with [`Timer::Delivered`] of the number that is returned.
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

    /// Handles one input.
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
            // A number is free again long before its turn comes once more.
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

    /// Lets a program do something, and takes over what it wants by that.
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

    /// Answers a request that has come to a port of a pod, or hands it on.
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

    /// Whoever a request was handed on to has answered, or has not.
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
