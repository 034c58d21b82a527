//! The simulated network between hosts: latency, packet loss and partitions.
//!
//! Models no particular network, only what applications observe: delay, in-order delivery per
//! connection, refused connections, loss and cut links. The network has no clock or event queue.
//! The caller consults it once when a packet is sent and once when it arrives, and acts on the
//! verdict.
//!
//! Invariant: the packets of one stream arrive in the order they were sent, or not at all.

mod flow;
mod interface;
mod packet;
mod released;
mod rule;

use std::sync::Arc;

use interface::{Interface, StreamKey};
use orrery_sim::{Address, Duration, HostId, Rng, Shared, SharedSort, Time, unshared};

pub use flow::{Flow, Protocol};
pub use orrery_cidr::Cidr;
pub use packet::{Packet, Transport};
pub use rule::{Action, Ends, Rule, RuleId};

/// Baseline latencies and timeouts, before fault rules apply.
#[derive(Clone, PartialEq, Debug)]
pub struct Costs {
    /// The latency between processes on one host.
    pub loopback: Duration,
    /// The one-way latency between hosts: typically 0.1 to 0.2 ms within a rack, and up to about 1
    /// ms between zones of a cloud region.
    pub link: Duration,
    /// The maximum random delay added to `link`.
    pub link_jitter: Duration,
    /// The delay before a lost stream packet is retransmitted (the minimum TCP RTO on Linux).
    pub retransmission: Duration,
    /// The time a stream may stall before both ends drop it. Approximates client-go's HTTP/2 read
    /// idle timeout (30 s) and ping timeout (15 s).
    pub stream_timeout: Duration,
}

impl Default for Costs {
    fn default() -> Self {
        Self {
            loopback: Duration::from_micros(30),
            link: Duration::from_micros(250),
            link_jitter: Duration::from_micros(50),
            retransmission: Duration::from_millis(200),
            stream_timeout: Duration::from_secs(30),
        }
    }
}

/// The outcome of sending a packet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// The packet arrives at the given time.
    Deliver(Time),
    /// The port is closed or the peer has restarted. The sender gets a reset at the given time.
    Refused(Time),
    Lost,
    /// The stream is stalled, and both ends time out at the given time. Only the first stalled
    /// packet gets `Some`.
    Stuck(Option<Time>),
}

/// The outcome of a packet's arrival.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Arrival {
    /// A process is listening on the port.
    Accepted,
    /// No process is listening on the port. The sender must be notified.
    Refused,
    /// The host is down, or the link was cut while the packet was in flight.
    Lost,
    /// The stream is stalled, as in [`Verdict::Stuck`].
    Stuck(Option<Time>),
}

/// A notification that a stream has broken.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Broken {
    /// The endpoint to notify.
    pub end: Address,
    /// The other endpoint of the stream.
    pub peer: Address,
}

/// The way an endpoint learns that its peer has closed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Closed {
    /// The endpoint is notified explicitly, as by a FIN or RST.
    Told(Broken),
    /// The first endpoint receives nothing more from the second, and times out unless the stream is
    /// replaced first.
    Silent(Address, Address),
}

/// The hosts, the links between them, and stalled packets with payload `P`.
#[derive(Clone, Debug)]
pub struct Network<P> {
    costs: Arc<Costs>,
    hosts: Vec<Shared<Interface>>,
    rules: Vec<(RuleId, Rule)>,
    next_rule: u32,
    stuck: Vec<Packet<P>>,
    /// Half-open streams, as (surviving endpoint, endpoint that vanished without closing).
    half_open: Vec<(Address, Address)>,
}

impl<P> Network<P> {
    /// Creates a network without hosts.
    pub fn new(costs: Costs) -> Self {
        let costs = Arc::new(costs);
        let hosts = Vec::new();
        let rules = Vec::new();
        Self { costs, hosts, rules, next_rule: 1, stuck: Vec::new(), half_open: Vec::new() }
    }

    /// Adds a powered-on host with no open ports. Host IDs are assigned sequentially.
    pub fn add_host(&mut self, rng: Rng) -> HostId {
        self.hosts.push(Shared::new(Interface::new(rng)));
        HostId(u16::try_from(self.hosts.len() - 1).expect("there are fewer than 65,536 hosts"))
    }

    /// Starts listening on `address`.
    pub fn open(&mut self, address: Address) {
        let port = self.host_mut(address.host).port_mut(address.port);
        port.open = true;
        port.incarnation = port.incarnation.wrapping_add(1);
    }

    /// Closes `address` and its streams, as the kernel does when a process exits. Returns when and
    /// how each peer finds out; unreachable peers time out.
    pub fn close(&mut self, now: Time, address: Address) -> Vec<(Time, Closed)> {
        self.host_mut(address.host).port_mut(address.port).open = false;
        let is_up = self.is_up(address.host);
        let mut peers = self.drop_streams(address);
        peers.retain(|peer| self.is_up(peer.host));
        let closed = peers.into_iter().map(|peer| {
            if is_up && self.passes(address.host, peer.host) {
                let at = now + self.base_latency(address.host, peer.host);
                return (at, Closed::Told(Broken { end: peer, peer: address }));
            }
            // The peer was not notified, so its side of the stream stays half-open.
            let incarnation =
                self.hosts[usize::from(address.host.0)].port(address.port).incarnation;
            self.host_mut(peer.host).stream_mut(peer.port, address, incarnation);
            self.half_open.push((peer, address));
            (now + self.costs.stream_timeout, Closed::Silent(peer, address))
        });
        closed.collect()
    }

    /// Returns whether a process is listening on `address`.
    pub fn is_open(&self, address: Address) -> bool {
        let host = &self.hosts[usize::from(address.host.0)];
        host.up && host.port(address.port).open
    }

    /// Returns whether a stream from `from` to `to` exists.
    pub fn is_connected(&self, from: Address, to: Address) -> bool {
        self.hosts[usize::from(from.host.0)].search_stream(from.port, to).is_ok()
    }

    /// Returns whether `end` still has a stream to a `peer` that has vanished since.
    pub fn is_half_open(&self, end: Address, peer: Address) -> bool {
        self.half_open.contains(&(end, peer))
    }

    /// Returns whether `host` is powered on.
    pub fn is_up(&self, host: HostId) -> bool {
        self.hosts[usize::from(host.0)].up
    }

    /// Powers a host on or off. The caller must close the host's ports separately.
    pub fn set_up(&mut self, host: HostId, up: bool) {
        self.host_mut(host).up = up;
    }

    /// Activates a fault rule.
    pub fn add_rule(&mut self, rule: Rule) -> RuleId {
        let id = RuleId(self.next_rule);
        self.next_rule += 1;
        self.rules.push((id, rule));
        id
    }

    /// Removes the rules that match `lift`. Returns the stalled packets that now have a path, for
    /// the caller to resend.
    pub fn lift_rules(&mut self, lift: impl Fn(RuleId, &Rule) -> bool) -> Vec<Packet<P>> {
        self.rules.retain(|(id, rule)| !lift(*id, rule));
        let stuck = std::mem::take(&mut self.stuck);
        let reachable = |p: &Packet<P>| self.is_reachable(p.from.host, p.through, p.to.host);
        let (released, stuck) = stuck.into_iter().partition(reachable);
        self.stuck = stuck;
        released
    }

    /// Returns the active rules.
    pub fn rules(&self) -> &[(RuleId, Rule)] {
        &self.rules
    }

    /// Returns whether `to` is reachable from `from` via `through`, considering only cut links and
    /// power.
    #[inline]
    pub fn is_reachable(&self, from: HostId, through: Option<HostId>, to: HostId) -> bool {
        let hop = |from, to| self.is_up(to) && (self.rules.is_empty() || self.passes(from, to));
        match through {
            Some(middle) => hop(from, middle) && hop(middle, to),
            None => hop(from, to),
        }
    }

    /// Returns whether no rule cuts the link from `from` to `to`.
    #[inline(never)]
    pub fn passes(&self, from: HostId, to: HostId) -> bool {
        !self.rules.iter().any(|(_, rule)| rule.action == Action::Cut && rule.ends.covers(from, to))
    }

    /// Samples the time of a TCP segment from one host to another and of its answer. Returns `None`
    /// if either way is cut.
    pub fn round_trip(&mut self, now: Time, from: HostId, to: HostId) -> Option<Duration> {
        let mut one_way = |from, to| {
            let is_reachable = self.is_reachable(from, None, to);
            let resent = self.base_latency(from, to) + self.costs.retransmission;
            is_reachable.then(|| self.hop(now, from, to).unwrap_or(resent))
        };
        Some(one_way(from, to)? + one_way(to, from)?)
    }

    /// Decides the outcome of sending `packet` at `depart`.
    pub fn send(&mut self, depart: Time, packet: &Packet<P>) -> Verdict {
        let from = packet.from;
        let to = packet.to;
        let through = packet.through;
        let lossy = packet.via == Transport::Messages;
        let peer = &self.hosts[usize::from(to.host.0)];
        let port = peer.port(to.port);
        // Most packets cross one healthy link, and so change only their sender's interface.
        let is_direct = peer.up && through.is_none() && self.rules.is_empty();
        let routed = match is_direct {
            true => None,
            false => match self.route(depart, packet) {
                Ok(latency) => Some(latency),
                Err(verdict) => return verdict,
            },
        };
        let host = unshared(&mut self.hosts[usize::from(from.host.0)]);
        let arrival = match routed {
            Some(latency) => depart + latency,
            None if from.host == to.host => depart + self.costs.loopback,
            None => host.link_arrival(depart, &self.costs),
        };
        let refused = || Verdict::Refused(arrival + arrival.since(depart));
        if !port.open {
            return refused();
        }
        let stream = host.stream_mut(from.port, to, port.incarnation);
        if stream.peer_incarnation != port.incarnation {
            // The peer has restarted since the stream was opened, so it responds with a reset.
            stream.peer_incarnation = port.incarnation;
            self.half_open.retain(|pair| *pair != (from, to));
            if !lossy {
                return refused();
            }
        }
        stream.last_arrival = arrival.max(stream.last_arrival);
        Verdict::Deliver(stream.last_arrival)
    }

    /// Samples a packet's latency over its hops and under the rules. Fails with the outcome of a
    /// packet that does not arrive.
    #[inline(never)]
    fn route(&mut self, depart: Time, packet: &Packet<P>) -> Result<Duration, Verdict> {
        let from = packet.from;
        let to = packet.to;
        let through = packet.through;
        let lossy = packet.via == Transport::Messages;
        if !self.is_reachable(from.host, through, to.host) {
            return Err(match lossy {
                true => Verdict::Lost,
                false => Verdict::Stuck(self.mark_stuck(depart, from, to)),
            });
        }
        match self.latency(depart, from.host, through, to.host) {
            Some(latency) => Ok(latency),
            None if lossy => Err(Verdict::Lost),
            None => Ok(self.base_latency(from.host, to.host) + self.costs.retransmission),
        }
    }

    /// Drops the receiver's half-open stream when the vanished sender reconnects with `packet`.
    /// Returns whether there was such a stream.
    pub fn supersede(&mut self, packet: &Packet<P>) -> bool {
        let end = packet.to;
        let sender = packet.from;
        let half_open = self.half_open.iter().position(|pair| *pair == (end, sender));
        // The packet may have been sent before its sender vanished.
        let is_new = |_: &usize| packet.via == Transport::Stream && self.is_open(sender);
        let Some(at) = half_open.filter(is_new) else { return false };
        self.half_open.remove(at);
        self.host_mut(end.host).remove_stream(end.port, sender);
        self.stuck.retain(|packet| (packet.from, packet.to) != (end, sender));
        true
    }

    /// Decides the outcome of `packet` arriving at `now`.
    pub fn arrive(&mut self, now: Time, packet: &Packet<P>) -> Arrival {
        let from = packet.from;
        let to = packet.to;
        if self.rules.is_empty() && self.is_open(to) {
            return Arrival::Accepted;
        }
        if !self.is_reachable(from.host, packet.through, to.host) {
            return match packet.via {
                Transport::Messages => Arrival::Lost,
                Transport::Stream => Arrival::Stuck(self.mark_stuck(now, from, to)),
            };
        }
        if self.is_open(to) { Arrival::Accepted } else { Arrival::Refused }
    }

    /// Buffers a packet of a stalled stream.
    pub fn keep(&mut self, packet: Packet<P>) {
        self.stuck.push(packet);
    }

    /// Returns the stalled packets.
    pub fn stuck(&self) -> &[Packet<P>] {
        &self.stuck
    }

    /// Times out the stream from `from` to `to` if it is still stalled or half-open. Returns the
    /// endpoints to notify.
    pub fn give_up(&mut self, from: Address, to: Address) -> Vec<Broken> {
        let is_stuck = self.stuck.iter().any(|packet| (packet.from, packet.to) == (from, to));
        let is_half_open = self.half_open.contains(&(from, to));
        let stream = self.host_mut(from.host).find_stream(from.port, to);
        if !stream.is_some_and(|stream| stream.stuck && is_stuck || is_half_open) {
            return Vec::new();
        }
        self.half_open.retain(|pair| *pair != (from, to));
        self.host_mut(from.host).remove_stream(from.port, to);
        self.stuck.retain(|p| (p.from, p.to) != (from, to) && (p.to, p.from) != (from, to));
        self.host_mut(to.host).remove_stream(to.port, from);
        vec![Broken { end: from, peer: to }, Broken { end: to, peer: from }]
    }

    /// Marks the stream from `from` to `to` as no longer stalled.
    pub fn unstick(&mut self, from: Address, to: Address) {
        if let Some(stream) = self.host_mut(from.host).find_stream(from.port, to) {
            stream.stuck = false;
        }
    }

    fn mark_stuck(&mut self, now: Time, from: Address, to: Address) -> Option<Time> {
        let incarnation = self.hosts[usize::from(to.host.0)].port(to.port).incarnation;
        let give_up = now + self.costs.stream_timeout;
        let stream = self.host_mut(from.host).stream_mut(from.port, to, incarnation);
        (!std::mem::replace(&mut stream.stuck, true)).then_some(give_up)
    }

    /// Removes every stream from or to `address` and returns the peers.
    fn drop_streams(&mut self, address: Address) -> Vec<Address> {
        let mut peers: Vec<Address> = Vec::new();
        for at in 0..self.hosts.len() {
            let host = HostId(at as u16);
            let is_end = |key: &StreamKey| {
                key.peer() == address || (host == address.host && key.port() == address.port)
            };
            if !self.hosts[at].streams.iter().any(|(key, _)| is_end(key)) {
                continue;
            }
            let host_state = unshared(&mut self.hosts[at]);
            host_state.streams.retain(|(key, _)| {
                let ends = is_end(key);
                if ends {
                    let local = Address::new(host, key.port());
                    peers.push(if local == address { key.peer() } else { local });
                }
                !ends
            });
        }
        self.stuck.retain(|packet| packet.from != address && packet.to != address);
        self.half_open.retain(|(end, _)| *end != address);
        peers.shared_sort();
        peers.dedup();
        peers
    }

    fn base_latency(&self, from: HostId, to: HostId) -> Duration {
        if from == to { self.costs.loopback } else { self.costs.link }
    }

    /// Samples a packet's latency. Returns `None` if a rule drops the packet.
    fn latency(
        &mut self,
        now: Time,
        from: HostId,
        through: Option<HostId>,
        to: HostId,
    ) -> Option<Duration> {
        match through {
            Some(middle) => Some(self.hop(now, from, middle)? + self.hop(now, middle, to)?),
            None => self.hop(now, from, to),
        }
    }

    #[inline]
    fn hop(&mut self, now: Time, from: HostId, to: HostId) -> Option<Duration> {
        if from == to {
            return Some(self.costs.loopback);
        }
        let host = unshared(&mut self.hosts[usize::from(from.0)]);
        let latency = host.link_arrival(now, &self.costs).since(now);
        if self.rules.is_empty() { Some(latency) } else { self.apply_rules(latency, from, to) }
    }

    /// Adds the delays of the rules to a hop's latency. Returns `None` if one drops the packet.
    #[inline(never)]
    fn apply_rules(&mut self, mut latency: Duration, from: HostId, to: HostId) -> Option<Duration> {
        let host = unshared(&mut self.hosts[usize::from(from.0)]);
        for (_, rule) in self.rules.iter().filter(|(_, rule)| rule.ends.covers(from, to)) {
            match rule.action {
                Action::Cut => {}
                Action::Lose { per_million } if host.rng.chance(per_million) => return None,
                Action::Lose { .. } => {}
                Action::Delay { by, jitter } => latency += by + host.rng.up_to(jitter),
            }
        }
        Some(latency)
    }

    fn host_mut(&mut self, host: HostId) -> &mut Interface {
        unshared(&mut self.hosts[usize::from(host.0)])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn two_hosts() -> (Network<()>, Address, Address) {
        let mut network = Network::new(Costs::default());
        let hosts = [1, 2].map(|seed| network.add_host(Rng::new(seed)));
        let [a, b] = [Address::new(hosts[0], 1), Address::new(hosts[1], 2)];
        network.open(a);
        network.open(b);
        (network, a, b)
    }

    fn packet(from: Address, to: Address, via: Transport) -> Packet<()> {
        let cause = orrery_sim::RecordId::NONE;
        Packet { from, to, via, through: None, sent: Time::default(), cause, payload: () }
    }

    /// Any rule turns off the short path, also one that covers neither host.
    #[test]
    fn a_direct_link_gives_the_verdicts_of_the_general_route() {
        let (mut direct, a, b) = two_hosts();
        let local = Address::new(a.host, 3);
        let closed = Address::new(b.host, 4);
        direct.open(local);
        let bystander = direct.add_host(Rng::new(3));
        let mut general = direct.clone();
        general.add_rule(Rule { ends: Ends::Around(bystander), action: Action::Cut });
        for round in 0..200 {
            let now = Time::from_micros(round * round);
            if round % 50 == 49 {
                for network in [&mut direct, &mut general] {
                    network.close(now, b);
                    network.open(b);
                }
            }
            for (from, to) in [(a, b), (b, a), (a, local), (a, closed)] {
                for via in [Transport::Stream, Transport::Messages] {
                    let packet = packet(from, to, via);
                    assert_eq!(direct.send(now, &packet), general.send(now, &packet));
                    assert_eq!(direct.arrive(now, &packet), general.arrive(now, &packet));
                }
            }
        }
    }

    /// An endpoint that is only waiting for a response also detects a vanished peer.
    #[test]
    fn half_open_stream_times_out() {
        let (mut network, a, b) = two_hosts();
        let send = |network: &mut Network<()>| {
            network.send(Time::default(), &packet(a, b, Transport::Stream))
        };
        assert!(matches!(send(&mut network), Verdict::Deliver(_)));
        network.set_up(b.host, false);
        let closed = network.close(Time::default(), b);
        let after = Time::default() + Costs::default().stream_timeout;
        assert_eq!(closed, [(after, Closed::Silent(a, b))]);
        assert_eq!(network.give_up(a, b).first(), Some(&Broken { end: a, peer: b }));
        assert_eq!(network.give_up(a, b), [], "once");
        // The old timeout does not affect a stream that was reopened in the meantime.
        network.set_up(b.host, true);
        network.open(b);
        assert!(matches!(send(&mut network), Verdict::Deliver(_)));
        assert_eq!(network.give_up(a, b), []);
    }

    /// A peer that restarts before the timeout can send and receive on a new stream.
    #[test]
    fn new_stream_replaces_half_open_stream() {
        let (mut network, a, b) = two_hosts();
        let forward = packet(a, b, Transport::Stream);
        let back = packet(b, a, Transport::Stream);
        network.send(Time::default(), &forward);
        network.set_up(b.host, false);
        network.close(Time::default(), b);
        assert!(!network.supersede(&back), "the packet predates the shutdown");
        network.set_up(b.host, true);
        network.open(b);
        assert!(network.supersede(&back));
        assert!(!network.supersede(&back), "once");
        assert!(matches!(network.send(Time::default(), &forward), Verdict::Deliver(_)));
        assert_eq!(network.give_up(a, b), []);
    }

    #[test]
    fn streams_and_messages_keep_their_order() {
        for via in [Transport::Stream, Transport::Messages] {
            let (mut network, a, b) = two_hosts();
            let mut last = Time::default();
            for micros in 0..1000 {
                let sent = Time::from_micros(micros);
                let Verdict::Deliver(at) = network.send(sent, &packet(a, b, via)) else {
                    panic!("a healthy link delivers packets")
                };
                assert!(at >= last);
                last = at;
            }
        }
    }

    #[test]
    fn closed_port_refuses_until_reopened() {
        let (mut network, a, b) = two_hosts();
        let send = |network: &mut Network<()>| {
            network.send(Time::default(), &packet(a, b, Transport::Stream))
        };
        assert!(matches!(send(&mut network), Verdict::Deliver(_)));
        let notifications = network.close(Time::default(), b);
        let notifications: Vec<_> = notifications.into_iter().map(|(_, closed)| closed).collect();
        assert_eq!(notifications, [Closed::Told(Broken { end: a, peer: b })]);
        assert!(matches!(send(&mut network), Verdict::Refused(_)));
        network.open(b);
        assert!(matches!(send(&mut network), Verdict::Deliver(_)));
    }

    #[test]
    fn partitioned_stream_stalls_until_healed_or_timed_out() {
        let (mut network, a, b) = two_hosts();
        network.add_rule(Rule { ends: Ends::Between(a.host, b.host), action: Action::Cut });
        let send =
            |network: &mut Network<()>, via| network.send(Time::default(), &packet(a, b, via));
        assert_eq!(send(&mut network, Transport::Messages), Verdict::Lost);
        let first = send(&mut network, Transport::Stream);
        assert_eq!(first, Verdict::Stuck(Some(Time::default() + Costs::default().stream_timeout)));
        network.keep(packet(a, b, Transport::Stream));
        assert_eq!(send(&mut network, Transport::Stream), Verdict::Stuck(None));
        let mut healed = network.clone();
        assert_eq!(healed.lift_rules(|_, _| true).len(), 1);
        healed.unstick(a, b);
        assert!(healed.give_up(a, b).is_empty());
        assert_eq!(network.give_up(a, b).len(), 2);
        assert!(network.stuck().is_empty());
    }

    #[test]
    fn loss_delays_streams_and_drops_messages() {
        let (mut network, a, b) = two_hosts();
        let all = Action::Lose { per_million: 1_000_000 };
        network.add_rule(Rule { ends: Ends::OneWay(a.host, b.host), action: all });
        let now = Time::from_secs(1);
        assert_eq!(network.send(now, &packet(a, b, Transport::Messages)), Verdict::Lost);
        let Verdict::Deliver(at) = network.send(now, &packet(a, b, Transport::Stream)) else {
            panic!()
        };
        assert!(at.since(now) >= Costs::default().retransmission);
        assert!(matches!(
            network.send(now, &packet(b, a, Transport::Messages)),
            Verdict::Deliver(_)
        ));
    }
}
