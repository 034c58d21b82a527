//! One host's network interface: its ports and its outgoing streams.

use super::Costs;
use orrery_sim::{Address, HostId, Rng, Time};

#[derive(Clone, Debug)]
pub(crate) struct Interface {
    pub up: bool,
    pub rng: Rng,
    /// Port states, sorted by port number.
    ports: Vec<(u16, Port)>,
    /// Outgoing streams, sorted by key.
    pub streams: Vec<(StreamKey, Stream)>,
    /// Where recently used streams were found, by the hash of their key. An entry may be outdated.
    hints: [u16; 16],
}

/// A stream's local port and its peer, in one number because every packet searches for it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct StreamKey(u64);

impl StreamKey {
    fn new(port: u16, peer: Address) -> Self {
        Self(u64::from(port) << 32 | u64::from(peer.host.0) << 16 | u64::from(peer.port))
    }

    pub(crate) fn port(self) -> u16 {
        (self.0 >> 32) as u16
    }

    pub(crate) fn peer(self) -> Address {
        Address::new(HostId((self.0 >> 16) as u16), self.0 as u16)
    }
}

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Port {
    pub open: bool,
    pub incarnation: u16,
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Stream {
    pub last_arrival: Time,
    /// The peer port's incarnation (the number of times it was opened) when the stream was
    /// established.
    pub peer_incarnation: u16,
    /// True while the stream has stalled packets.
    pub stuck: bool,
}

impl Interface {
    /// Creates the interface of a powered-on host with no open ports.
    pub(crate) fn new(rng: Rng) -> Self {
        Self { up: true, rng, ports: Vec::new(), streams: Vec::new(), hints: [0; 16] }
    }

    #[inline]
    pub(crate) fn port(&self, port: u16) -> Port {
        // Most packets go to etcd, whose ports are the lowest.
        let found = self.ports.iter().find(|(other, _)| *other == port);
        found.map(|(_, state)| *state).unwrap_or_default()
    }

    pub(crate) fn port_mut(&mut self, port: u16) -> &mut Port {
        let at = self.ports.binary_search_by_key(&port, |(p, _)| *p).unwrap_or_else(|at| {
            self.ports.insert(at, (port, Port::default()));
            at
        });
        &mut self.ports[at].1
    }

    /// Samples the arrival of a packet that leaves at `now` for another host.
    #[inline]
    pub(crate) fn link_arrival(&mut self, now: Time, costs: &Costs) -> Time {
        // A `Duration` would be divided into seconds and multiplied back.
        let jitter = self.rng.at(now).below(costs.link_jitter.as_micros() as u64 + 1);
        Time::from_micros((now + costs.link).as_micros().saturating_add(jitter))
    }

    #[inline]
    pub(crate) fn stream_mut(
        &mut self,
        port: u16,
        peer: Address,
        peer_incarnation: u16,
    ) -> &mut Stream {
        let key = StreamKey::new(port, peer);
        let hint = (key.0.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 60) as usize;
        let at = usize::from(self.hints[hint]);
        if self.streams.get(at).is_some_and(|(other, _)| *other == key) {
            return &mut self.streams[at].1;
        }
        let at = self.open_stream(key, peer_incarnation);
        self.hints[hint] = at as u16;
        &mut self.streams[at].1
    }

    /// Returns the index of a stream, after adding it if it is new.
    #[inline(never)]
    fn open_stream(&mut self, key: StreamKey, peer_incarnation: u16) -> usize {
        self.search_stream(key.port(), key.peer()).unwrap_or_else(|at| {
            let stream = Stream { last_arrival: Time::default(), peer_incarnation, stuck: false };
            self.streams.insert(at, (key, stream));
            at
        })
    }

    pub(crate) fn find_stream(&mut self, port: u16, peer: Address) -> Option<&mut Stream> {
        let at = self.search_stream(port, peer).ok()?;
        Some(&mut self.streams[at].1)
    }

    pub(crate) fn search_stream(&self, port: u16, peer: Address) -> Result<usize, usize> {
        self.streams.binary_search_by_key(&StreamKey::new(port, peer), |(key, _)| *key)
    }

    pub(crate) fn remove_stream(&mut self, port: u16, peer: Address) {
        self.streams.retain(|(key, _)| *key != StreamKey::new(port, peer));
    }
}
