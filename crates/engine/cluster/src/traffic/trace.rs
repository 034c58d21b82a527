//! The trace of a call: the hops that it has recorded, the time that they took, and its failure.

use std::net::Ipv4Addr;
use std::sync::Arc;

use super::routing::Translation;
use super::{CONNECT_TIMEOUT, CallError, DataPlane, Hop};
use crate::Record;
use orrery_sim::{Causes, Duration, HostId, RecordId};
use orrery_userland::net::{NetRequest, NetResult};

/// The hops of a call in progress; each is caused by the previous one.
#[derive(Clone, Debug)]
pub(super) struct CallTrace {
    pub host: HostId,
    pub last: RecordId,
    /// The time that the hops so far take beyond the present.
    pub elapsed: Duration,
    /// False if the hops leave no records.
    pub is_recorded: bool,
    /// The latest failure.
    pub error: Option<CallError>,
    /// The destination that the rules gave the connection, which its later packets keep.
    pub translation: Option<Translation>,
}

impl CallTrace {
    pub(super) fn new(host: HostId, last: RecordId, elapsed: Duration) -> Self {
        Self { host, last, elapsed, is_recorded: true, error: None, translation: None }
    }

    /// Returns a trace whose hops leave no records.
    pub(super) fn unrecorded(host: HostId) -> Self {
        Self { is_recorded: false, ..Self::new(host, RecordId::NONE, Duration::ZERO) }
    }

    /// Times out a call that gets no response, after the program's own timeout or the default.
    pub(super) fn time_out(&mut self, intent: &NetRequest, ip: Ipv4Addr) -> NetResult {
        let timeout = intent.timeout().unwrap_or(CONNECT_TIMEOUT);
        self.elapsed += timeout;
        NetResult::TimedOut(ip, timeout)
    }
}

impl DataPlane<'_> {
    /// Adds a hop to a call's trace.
    pub(super) fn record_hop(&mut self, trace: &mut CallTrace, hop: Hop) {
        if let Hop::Failed(error) = &hop {
            trace.error = Some(error.clone());
        }
        if trace.is_recorded {
            let record = Record::Hop(trace.host, Arc::new(hop));
            trace.last = self.sim.record(Causes::one(trace.last), record, &mut self.sink);
        }
    }
}
