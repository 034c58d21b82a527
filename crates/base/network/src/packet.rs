//! Packets and their delivery guarantees.

use orrery_sim::{Address, HostId, RecordId, Time};

/// A typed message in flight between two addresses.
#[derive(Clone, Debug)]
pub struct Packet<P> {
    pub from: Address,
    pub to: Address,
    pub via: Transport,
    /// An intermediate host (a load balancer), which must also be up and reachable.
    pub through: Option<HostId>,
    /// The time at which the packet was sent.
    pub sent: Time,
    /// The record that caused the packet to be sent.
    pub cause: RecordId,
    pub payload: P,
}

/// The delivery guarantees of a packet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Transport {
    /// Ordered and retransmitted on loss, like TCP.
    Stream,
    /// Ordered but never retransmitted, like etcd's peer transport, which drops messages that it
    /// cannot send immediately (`server/etcdserver/api/rafthttp/peer.go`).
    Messages,
}
