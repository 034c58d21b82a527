//! What a node's kernel adds to the rules: memory of clients, luck, and the verdict on a packet.
//!
//! Models netfilter as far as kube-proxy's rules need it. Only the first packet of a connection is
//! looked at; those that follow go where it went.

use std::net::Ipv4Addr;

use super::Endpoint;
use orrery_api::Str;
use orrery_network::Flow;
use orrery_sim::{Duration, Map, Rng, Time};

/// How many clients are remembered. Models the size of an affinity set.
const CLIENTS_MAX: usize = 65_535;

/// What the kernel remembers from one connection to the next.
#[derive(Clone, Debug)]
pub struct Kernel {
    /// Which clients were last led to an endpoint, and when, by the list that says so.
    clients: Map<(Str, Ipv4Addr), Time>,
    rng: Rng,
    now: Time,
}

impl Kernel {
    /// A kernel that has seen nothing yet.
    pub fn new(rng: Rng) -> Self {
        Self { clients: Map::new(), rng, now: Time::default() }
    }

    /// Sets its clock.
    pub fn at(&mut self, now: Time) -> &mut Self {
        self.now = now;
        self
    }

    /// A number below `n`.
    pub(super) fn below(&mut self, n: u64) -> u64 {
        self.rng.below(n)
    }

    /// Whether `client` is on `list` and has been for no longer than `seconds`.
    pub(super) fn remembers(&self, list: &Str, client: Ipv4Addr, seconds: u32) -> bool {
        let since = self.clients.get(&(list.clone(), client));
        since.is_some_and(|since| self.now < *since + Duration::from_secs(seconds.into()))
    }

    /// Puts `client` on `list`, or says that it is still there.
    pub(super) fn remember(&mut self, list: &Str, client: Ipv4Addr) {
        let key = (list.clone(), client);
        if self.clients.len() < CLIENTS_MAX || self.clients.contains_key(&key) {
            self.clients.insert(key, self.now);
        }
    }
}

/// What becomes of a packet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// It goes on, to this address and port.
    Passed(Ipv4Addr, u16),
    /// Its sender is told that nobody is there.
    Refused,
    /// It vanishes; its sender waits in vain.
    Dropped,
}

/// A rule that a packet met and that did something.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hit {
    /// The table it stands in.
    pub table: &'static str,
    /// The chain.
    pub chain: Str,
    /// The rule as it is printed.
    pub rule: Str,
}

/// The way of a packet through the rules of a node.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Passage {
    /// Where it came out.
    pub fate: Fate,
    /// Whether it leaves with the address of the node instead of its sender's.
    pub is_masqueraded: bool,
    /// The rules that did something, in order.
    pub hits: Vec<Hit>,
}

/// A packet between the hooks of the kernel.
#[derive(Clone, Copy, Debug)]
pub(super) struct Packet {
    pub(super) flow: Flow,
    pub(super) is_marked: bool,
    /// Whether it was sent on to an endpoint.
    pub(super) is_translated: bool,
}

impl Packet {
    pub(super) fn new(flow: Flow) -> Self {
        Self { flow, is_marked: false, is_translated: false }
    }

    pub(super) fn send_to(&mut self, endpoint: &Endpoint) {
        (self.flow.to, self.flow.port, self.is_translated) = (endpoint.ip, endpoint.port, true);
    }
}
