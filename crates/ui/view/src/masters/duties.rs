//! Who held each duty of the control plane over time.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

/// The lanes around the latest failover. All times count from the cluster's start.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Duties {
    pub from: Duration,
    pub to: Duration,
    /// The first loss of a duty, from which the axis counts; `None` if there was none.
    pub origin: Option<Duration>,
    pub lanes: Vec<Lane>,
    /// The periods in which users sent requests.
    pub requests: Vec<Requests>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Duty {
    EtcdLeader,
    /// Being the API server to which this worker's kubelet is connected.
    ApiserverFor(SmolStr),
    Scheduler,
    Controllers,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Lane {
    pub duty: Duty,
    pub spans: Vec<Span>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Span {
    pub from: Duration,
    pub to: Duration,
    /// `None` in a gap.
    pub holder: Option<SmolStr>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Requests {
    pub from: Duration,
    pub to: Duration,
    pub failed: u32,
}

impl Lane {
    /// Returns the time for which nobody held the duty.
    pub fn gap(&self) -> Duration {
        self.spans.iter().filter(|it| it.holder.is_none()).map(|it| it.to - it.from).sum()
    }
}
