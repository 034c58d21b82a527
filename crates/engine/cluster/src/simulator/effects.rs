//! Effects: turns a component's outbox into records, timers and packets.

use super::Simulator;
use crate::event::{Event, Payload, Process, Timer};
use crate::hosts::Hosts;
use crate::{AnySink, Component, Record, Topology};
use orrery_api::rpc::ToServer;
use orrery_network::{Packet, Transport};
use orrery_sim::{Address, Effect, Outbox};

/// Converts the effects of one kind of component to cluster-level types.
pub(crate) struct EffectAdapter<M, T, R> {
    /// Maps a message to its payload, transport and source port.
    pub packet: fn(M) -> (Payload, Transport, u16),
    pub timer: fn(T) -> Timer,
    pub record: fn(Component, R) -> Record,
}

/// The packets that are about to be sent, and allocations for further ones.
#[derive(Default, Debug)]
pub(crate) struct PacketBuffer {
    /// Packets of the current event, sent after all its records are emitted.
    #[expect(clippy::vec_box, reason = "a packet stays in its box until it is received")]
    outgoing: Vec<Box<Packet<Payload>>>,
    /// The boxes of received packets, for the next ones.
    #[expect(clippy::vec_box, reason = "the allocations are what is kept")]
    spare: Vec<Box<Packet<Payload>>>,
}

/// Maximum number of spare boxes; more than the packets that are usually in flight.
const SPARE_MAX: usize = 64;

impl PacketBuffer {
    /// Adds a packet to those of the current event.
    #[inline]
    fn pack(&mut self, packet: Packet<Payload>) {
        let Some(mut spare) = self.spare.pop() else { return self.outgoing.push(Box::new(packet)) };
        *spare = packet;
        self.outgoing.push(spare);
    }

    /// Takes the payload out of a received packet, and keeps the box.
    #[inline]
    pub(crate) fn unpack(&mut self, mut packet: Box<Packet<Payload>>) -> Payload {
        let payload = std::mem::replace(&mut packet.payload, Payload::Probed(false));
        if self.spare.len() < SPARE_MAX {
            self.spare.push(packet);
        }
        payload
    }
}

/// No packet waits here between events, so a clone is an empty buffer.
impl Clone for PacketBuffer {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl Simulator {
    /// Applies the effects in a component's outbox.
    // Inlining turns the adapter's function pointers into direct calls.
    #[inline]
    pub(crate) fn apply_effects<M, T, R>(
        &mut self,
        process: Process,
        out: &mut Outbox<M, T, R>,
        adapter: &EffectAdapter<M, T, R>,
        topology: &Topology,
        hosts: &Hosts,
        sink: &mut AnySink,
    ) {
        let component = process.component;
        let host = topology.address(component).host;
        for effect in out.drain() {
            match effect {
                Effect::Record { causes, payload } => {
                    self.record(causes, (adapter.record)(component, payload), sink);
                }
                Effect::Timer { at, token, cause } => {
                    let event = Event::Timer(process, (adapter.timer)(token), cause);
                    self.queue.push(at, event);
                }
                Effect::Send { to, after, throttled, message, cause } => {
                    let (payload, via, port) = (adapter.packet)(message);
                    let from = Address::new(host, port);
                    let sent = if after.is_zero() { self.now } else { self.now + after };
                    if let Payload::ToServer(ToServer::Cancel(number)) = payload
                        && self.cancel_throttled(from, number)
                    {
                        continue;
                    }
                    let packet = Packet { from, to, via, through: None, sent, cause, payload };
                    match throttled {
                        true => self.throttle(packet),
                        false => self.packets.pack(packet),
                    }
                }
            }
        }
        self.packets.outgoing.reverse();
        while let Some(packet) = self.packets.outgoing.pop() {
            self.transmit(packet.sent, packet, topology, hosts, sink);
        }
    }
}
