//! Network fault injection: partitions, packet loss and delay.
//!
//! Faults are data rather than closures, so that a checkpoint can store them.

use serde::{Deserialize, Serialize};

use orrery_sim::{Duration, HostId};

/// The ID of an active rule.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct RuleId(pub u32);

/// A fault applied to packets between certain hosts.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Rule {
    pub ends: Ends,
    pub action: Action,
}

/// The links that a rule applies to.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum Ends {
    /// Traffic from the first host to the second.
    OneWay(HostId, HostId),
    /// Traffic between two hosts, in both directions.
    Between(HostId, HostId),
    /// All traffic between this host and any other.
    Around(HostId),
}

/// The effect of a rule on matching packets.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub enum Action {
    /// A partition, which blocks all packets.
    Cut,
    /// Random packet loss.
    Lose {
        /// The loss probability per packet, in parts per million.
        per_million: u32,
    },
    /// Added latency.
    Delay {
        /// The minimum added delay.
        by: Duration,
        /// The maximum random delay on top of `by`.
        jitter: Duration,
    },
}

impl Ends {
    /// Returns whether packets from `from` to `to` match. Loopback traffic never does.
    pub fn covers(self, from: HostId, to: HostId) -> bool {
        if from == to {
            return false;
        }
        match self {
            Self::OneWay(a, b) => (from, to) == (a, b),
            Self::Between(a, b) => (from, to) == (a, b) || (from, to) == (b, a),
            Self::Around(a) => from == a || to == a,
        }
    }
}
