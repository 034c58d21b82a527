//! Connections to pods: those that programs keep open, and the limit on ICMP errors for new ones.
//!
//! Invariant: a connection stays with its pod, whatever the rules say later.
//!
//! As in Linux, a Service without endpoints refuses six connections at once and then one a second.
//! The rest time out.

use std::net::Ipv4Addr;

use super::routing::Translation;
use orrery_api::Object;
use orrery_kubelet::ServerId;
use orrery_sim::{Duration, HostId, Map, Time, VecMap};
use orrery_userland::net::ConnectionId;

/// The most idle connections of programs. Those of the oldest program are closed first.
const IDLE_MAX: usize = 20_000;
/// The time after which a server closes an idle connection: nginx's `keepalive_timeout`.
const IDLE_TIMEOUT: Duration = Duration::from_secs(75);
/// Models `net.netfilter.nf_conntrack_udp_timeout`.
const UDP_TIMEOUT: Duration = Duration::from_secs(30);
/// Models `net.ipv4.icmp_ratelimit` and XRLIM_BURST_FACTOR.
const ICMP_INTERVAL: Duration = Duration::from_secs(1);
const ICMP_BURST: u32 = 6;

/// A connection to a port of a pod.
#[derive(Clone, Debug)]
pub(super) struct Connection {
    pub host: HostId,
    pub pod: Object,
    pub port: u16,
    /// The node whose rules chose the pod, through which the packets pass.
    pub via: HostId,
    /// The source address that the pod sees.
    pub client: Ipv4Addr,
    /// The server that accepted it; `None` before that, and for an add-on.
    pub server: Option<ServerId>,
}

/// A program's name for a connection.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct ConnectionKey {
    pub id: ConnectionId,
    pub process: u32,
    pub from: Ipv4Addr,
    pub to: Ipv4Addr,
    pub port: u16,
}

/// The source and the destination of datagrams.
pub(super) type DatagramFlow = [(Ipv4Addr, u16); 2];

#[derive(Clone, Default, Debug)]
pub(super) struct Connections {
    /// The idle connections of programs, each with the end of its last request.
    idle: Map<ConnectionKey, (Connection, Time)>,
    /// The conntrack entries of UDP clients with a fixed port, each with its last packet's time.
    datagram_flows: VecMap<DatagramFlow, (Translation, Time)>,
    /// By node and client, the time at which the whole burst of ICMP errors is available again.
    icmp_limits: VecMap<(HostId, Ipv4Addr), Time>,
}

impl Connections {
    pub(super) fn take(&mut self, key: &ConnectionKey, now: Time) -> Option<Connection> {
        let (connection, since) = self.idle.remove(key)?;
        (now < since + IDLE_TIMEOUT).then_some(connection)
    }

    pub(super) fn keep(&mut self, key: ConnectionKey, connection: Connection, now: Time) {
        self.idle.insert(key, (connection, now));
        while let Some((&oldest, (_, since))) = self.idle.first()
            && (self.idle.len() > IDLE_MAX || now >= *since + IDLE_TIMEOUT)
        {
            self.idle.remove(&oldest);
        }
    }

    pub(super) fn tracked(&self, flow: &DatagramFlow, now: Time) -> Option<Translation> {
        self.datagram_flows.get(flow).filter(|(_, last)| now < *last + UDP_TIMEOUT).map(|it| it.0)
    }

    pub(super) fn track(&mut self, flow: DatagramFlow, translation: Translation, now: Time) {
        self.datagram_flows.retain(|_, (_, last)| now < *last + UDP_TIMEOUT);
        if self.datagram_flows.len() < IDLE_MAX {
            self.datagram_flows.insert(flow, (translation, now));
        }
    }

    /// Returns whether a node sends an ICMP error to a client now, and counts it.
    pub(super) fn allows_icmp(&mut self, node: HostId, client: Ipv4Addr, now: Time) -> bool {
        self.icmp_limits.retain(|_, until| *until > now);
        let until = self.icmp_limits.entry((node, client)).or_insert(now);
        let is_allowed = *until <= now + ICMP_INTERVAL * (ICMP_BURST - 1);
        if is_allowed {
            *until += ICMP_INTERVAL;
        }
        is_allowed
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn six_errors_are_sent_at_once_and_then_one_a_second() {
        let mut connections = Connections::default();
        let mut allows = |n: &u64| {
            connections.allows_icmp(HostId(1), Ipv4Addr::LOCALHOST, Time::from_micros(n * 40_000))
        };
        let allowed: Vec<u64> = (0..80).filter(&mut allows).collect();
        assert_eq!(allowed, [0, 1, 2, 3, 4, 5, 25, 50, 75]);
    }
}
