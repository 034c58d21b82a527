//! The kernel state that rules depend on (session affinity lists, random numbers), and packet
//! verdicts.
//!
//! Models netfilter as far as kube-proxy's rules need it. Only the first packet of a connection is
//! evaluated; later packets follow it.

use std::net::Ipv4Addr;

use super::Endpoint;
use orrery_api::Str;
use orrery_network::Flow;
use orrery_sim::{Duration, Map, Rng, Time};

/// The maximum number of session affinity entries. Models the size of an affinity set.
const CLIENTS_MAX: usize = 65_535;

/// The kernel state that persists across connections.
#[derive(Clone, Debug)]
pub struct Kernel {
    /// The time each client was last sent to an endpoint, keyed by affinity list and client IP.
    clients: Map<(Str, Ipv4Addr), Time>,
    rng: Rng,
    now: Time,
    /// False while the rules that match a packet are not listed.
    pub(super) is_tracing: bool,
}

impl Kernel {
    /// Creates a kernel without affinity entries.
    pub fn new(rng: Rng) -> Self {
        Self { clients: Map::new(), rng, now: Time::default(), is_tracing: true }
    }

    /// Sets the current time.
    pub fn at(&mut self, now: Time) -> &mut Self {
        self.now = now;
        self
    }

    /// Returns a random number in `0..n`.
    pub(super) fn random_below(&mut self, n: u64) -> u64 {
        self.rng.at(self.now).below(n)
    }

    /// Returns whether `client` was added to `list` or refreshed within the last `seconds`.
    pub(super) fn has_affinity(&self, list: &Str, client: Ipv4Addr, seconds: u32) -> bool {
        let since = self.clients.get(&(list.clone(), client));
        since.is_some_and(|since| self.now < *since + Duration::from_secs(seconds.into()))
    }

    /// Adds `client` to `list`, or refreshes its timestamp.
    pub(super) fn update_affinity(&mut self, list: &Str, client: Ipv4Addr) {
        let key = (list.clone(), client);
        if self.clients.len() < CLIENTS_MAX || self.clients.contains_key(&key) {
            self.clients.insert(key, self.now);
        }
    }
}

/// The final verdict on a packet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Fate {
    /// Accepted, with the destination address and port after any DNAT.
    Passed(Ipv4Addr, u16),
    /// Rejected: the sender gets "connection refused".
    Refused,
    /// Silently dropped: the sender times out.
    Dropped,
}

/// A rule that matched a packet and had an effect.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Hit {
    /// The table that holds the rule.
    pub table: &'static str,
    /// The chain that holds the rule.
    pub chain: Str,
    /// The printed form of the rule.
    pub rule: Str,
}

/// The trace of a packet through a node's rules.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Passage {
    /// The final verdict.
    pub fate: Fate,
    /// Whether the source address is replaced with the node's (SNAT).
    pub is_masqueraded: bool,
    /// The rules that had an effect, in order.
    pub hits: Vec<Hit>,
}

/// A packet's state between netfilter hooks.
#[derive(Clone, Copy, Debug)]
pub(super) struct Packet {
    pub(super) flow: Flow,
    pub(super) is_marked: bool,
    /// Whether DNAT has redirected the packet to an endpoint.
    pub(super) is_translated: bool,
}

impl Packet {
    pub(super) fn new(flow: Flow) -> Self {
        Self { flow, is_marked: false, is_translated: false }
    }

    pub(super) fn dnat_to(&mut self, endpoint: &Endpoint) {
        (self.flow.to, self.flow.port, self.is_translated) = (endpoint.ip, endpoint.port, true);
    }
}
