//! Packets and streams: sends a packet over the network, and reports the streams that break.

use super::Simulator;
use crate::balancer::Attempt;
use crate::event::{Event, Payload};
use crate::hosts::Hosts;
use crate::topology::port;
use crate::{AnySink, Component, PayloadSummary, Record, Summary, Topology};
use orrery_network::{Broken, Closed, Packet, Verdict};
use orrery_sim::{Address, Causes, Duration, HostId, RecordId, Time, unshared};

impl Simulator {
    /// Sends a packet, through the load balancer if it is addressed there.
    pub(crate) fn transmit(
        &mut self,
        mut sent: Time,
        mut packet: Box<Packet<Payload>>,
        topology: &Topology,
        hosts: &Hosts,
        sink: &mut AnySink,
    ) {
        if packet.from.port == port::TERMINAL && packet.to.port == port::APISERVER {
            self.terminal_server = Some(packet.to);
        }
        if packet.to == self.balancer_address {
            match self.route(packet.from, topology.balancer()) {
                Ok((backend, after)) => {
                    packet.to = backend;
                    if packet.from.port == port::TERMINAL {
                        self.terminal_backend = Some(backend);
                    }
                    sent += after;
                }
                Err(after) => {
                    self.terminal_backend.take_if(|_| packet.from.port == port::TERMINAL);
                    let broken = Broken { end: packet.from, peer: packet.to };
                    return self.break_stream(sent + after, broken, packet.cause);
                }
            }
        }
        let is_early = self.is_coming_up && self.is_too_early(&packet, topology);
        if is_early || self.fails_handshake(&packet, topology, hosts) {
            let broken = Broken { end: packet.from, peer: packet.to };
            return self.break_stream(sent, broken, packet.cause);
        }
        packet.through = topology.between(packet.from, packet.to);
        match self.network.send(sent, &packet) {
            Verdict::Deliver(at) => _ = self.queue.push(at, Event::Packet(packet)),
            Verdict::Refused(at) => {
                let broken = Broken { end: packet.from, peer: packet.to };
                self.break_stream(at, broken, packet.cause);
            }
            Verdict::Lost => {
                let content = PayloadSummary::of(&packet.payload);
                let summary = Summary { from: packet.from, to: packet.to, said: content };
                self.record(Causes::one(packet.cause), Record::Lost(summary), sink);
            }
            Verdict::Stuck(timeout_at) => self.buffer_stalled(*packet, timeout_at),
        }
    }

    /// Returns whether a node calls an apiserver before the new control plane is healthy. A real
    /// one takes seconds to open its port. The nodes' retries then decide the order in which they
    /// register, and so the pod addresses that stored sessions use.
    #[cold]
    fn is_too_early(&mut self, packet: &Packet<Payload>, topology: &Topology) -> bool {
        self.is_coming_up = !self.balancer.backends().any(|(_, is_up)| is_up);
        let is_leader = [port::SCHEDULER, port::CONTROLLER_MANAGER].contains(&packet.from.port);
        self.is_coming_up
            && matches!(packet.payload, Payload::ToServer(_))
            && !is_leader
            && packet.from.host != topology.user_host()
    }

    /// Returns whether a component is opening a connection to an apiserver whose certificate it
    /// rejects. Open connections are unaffected, and the user's clients verify certificates
    /// themselves.
    fn fails_handshake(
        &self,
        packet: &Packet<Payload>,
        topology: &Topology,
        hosts: &Hosts,
    ) -> bool {
        let is_user_client = |it| matches!(it, Component::Terminal | Component::Outside);
        matches!(packet.payload, Payload::ToServer(_))
            && (hosts.has_invalid_certificate(packet.to.host, self.now)
                || topology.former_members.contains(&packet.from.host))
            && !topology.component(packet.from).is_some_and(is_user_client)
            && !self.network.is_connected(packet.from, packet.to)
    }

    /// Returns the load balancer backend for a client's packets; see
    /// [`crate::balancer::LoadBalancer::route`].
    fn route(
        &mut self,
        client: Address,
        balancer_host: HostId,
    ) -> Result<(Address, Duration), Duration> {
        let network = &self.network;
        unshared(&mut self.balancer).route(client, |backend| {
            if !network.is_reachable(balancer_host, None, backend.host) {
                Attempt::TimedOut
            } else if network.is_open(backend) {
                Attempt::Connected
            } else {
                Attempt::Refused
            }
        })
    }

    /// Buffers a packet whose stream is stalled.
    pub(crate) fn buffer_stalled(&mut self, packet: Packet<Payload>, timeout_at: Option<Time>) {
        if let Some(at) = timeout_at {
            self.queue.push(at, Event::StreamTimeout(packet.from, packet.to));
        }
        self.network.keep(packet);
    }

    /// Schedules a broken-stream notification for one end at `at`, unless one is already pending.
    pub(crate) fn break_stream(&mut self, at: Time, broken: Broken, cause: RecordId) {
        if !self.pending_breaks.contains(&broken) {
            self.pending_breaks.push(broken);
            self.queue.push(at, Event::Broken(broken, cause));
        }
    }

    /// Closes a port, if it is open, and notifies the peers of its streams.
    pub(crate) fn close_port(&mut self, end: Address, cause: RecordId) {
        if !self.network.is_open(end) {
            return;
        }
        for (at, closed) in self.network.close(self.now, end) {
            match closed {
                Closed::Told(broken) => self.break_stream(at, broken, cause),
                Closed::Silent(end, peer) => {
                    _ = self.queue.push(at, Event::StreamTimeout(end, peer))
                }
            }
        }
    }
}
