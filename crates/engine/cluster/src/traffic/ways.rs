//! The addresses of the latest traced connections, which their hops do not name.
//!
//! Invariant: nothing in the simulation reads them.

use std::collections::VecDeque;
use std::net::SocketAddrV4;
use std::sync::Arc;

use orrery_sim::{HostId, RecordId};

/// The most connections that are remembered.
const WAYS_MAX: usize = 64;

/// The way of a connection's first packet.
#[derive(Clone, Copy, Debug)]
pub struct Way {
    /// The last hop that the packet recorded.
    pub hop: RecordId,
    pub dialed: SocketAddrV4,
    /// The node whose rules it met.
    pub node: HostId,
    /// Its destination after those rules, unless they stopped it.
    pub destination: Option<SocketAddrV4>,
}

#[derive(Clone, Default, Debug)]
pub(super) struct Ways(Arc<VecDeque<Way>>);

impl Ways {
    pub(super) fn add(&mut self, way: Way) {
        let all = Arc::make_mut(&mut self.0);
        if all.len() == WAYS_MAX {
            all.pop_front();
        }
        all.push_back(way);
    }

    pub(super) fn ending_with(&self, hop: RecordId) -> Option<Way> {
        self.0.iter().rfind(|it| it.hop == hop).copied()
    }
}
