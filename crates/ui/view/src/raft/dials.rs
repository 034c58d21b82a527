//! The Raft sandbox's settings: link quality and timeouts.
//!
//! Invariant: timeouts that etcd rejects are rejected here with etcd's error; settings that etcd
//! accepts but that cannot keep a stable leader produce a warning.

use serde::{Deserialize, Serialize};

/// The members' timeouts, in milliseconds.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Timing {
    /// The heartbeat interval.
    pub heartbeat_ms: u32,
    /// The minimum election timeout.
    pub election_ms: u32,
    /// The maximum random jitter added to the election timeout.
    pub spread_ms: u32,
}

impl Default for Timing {
    fn default() -> Self {
        Self { heartbeat_ms: 100, election_ms: 1000, spread_ms: 1000 }
    }
}

impl Timing {
    /// The slider stops for the heartbeat interval.
    pub const HEARTBEAT_STOPS: [u64; 8] = [10, 20, 50, 100, 200, 300, 500, 1000];
    /// The slider stops for the election timeout.
    pub const ELECTION_STOPS: [u64; 8] = [100, 200, 500, 1000, 2000, 5000, 10_000, 50_000];
    /// The slider stops for the timer jitter.
    pub const SPREAD_STOPS: [u64; 8] = [0, 100, 200, 500, 1000, 2000, 5000, 10_000];

    /// Returns etcd's error for these timeouts, if it rejects them. A test in `orrery-presenter`
    /// compares this with etcd's own check, which the page does not contain.
    pub fn refusal(self) -> Option<String> {
        let Self { heartbeat_ms, election_ms, .. } = self;
        Some(match (heartbeat_ms, election_ms) {
            (0, _) => "--heartbeat-interval must be >0 (set to 0ms)".to_owned(),
            (_, 0) => "--election-timeout must be >0 (set to 0ms)".to_owned(),
            _ if election_ms < heartbeat_ms.saturating_mul(5) => format!(
                "--election-timeout[{election_ms}ms] should be at least as 5 times as \
                 --heartbeat-interval[{heartbeat_ms}ms]"
            ),
            (_, 50_001..) => format!(
                "--election-timeout[{election_ms}ms] is too long, and should be set less than \
                 50000ms"
            ),
            _ => return None,
        })
    }
}

/// A reason that the settings may prevent a stable leader.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StabilityWarning {
    /// A round trip takes over half the election timeout; holds both, in milliseconds.
    TooSlow(u64, u32),
    /// A round trip takes longer than the heartbeat interval; holds both, in milliseconds.
    SlowerThanBeats(u64, u32),
    /// This percentage of messages is lost, so followers time out occasionally.
    Lossy(u32),
    /// The jitter is so small that followers time out together and split the vote.
    Alike,
}

/// The quality of the links between members.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Cables {
    /// The added latency.
    pub delay_ms: u64,
    /// The maximum random latency on top of that.
    pub jitter_ms: u64,
    /// The percentage of messages lost.
    pub loss_percent: u32,
}

impl Cables {
    /// The slider stops for delay and jitter, in milliseconds.
    pub const STOPS: [u64; 8] = [0, 1, 5, 20, 50, 100, 200, 500];
    /// The slider stops for loss, in percent.
    pub const LOSS_STOPS: [u64; 8] = [0, 1, 2, 5, 10, 20, 40, 80];

    /// Returns the most serious warning for these links with `timing`, if any.
    pub fn stability_warning(&self, timing: Timing) -> Option<StabilityWarning> {
        let round_trip_ms = 2 * (self.delay_ms + self.jitter_ms);
        let Timing { heartbeat_ms, election_ms, spread_ms } = timing;
        // A follower can miss this many heartbeats before it times out.
        let heartbeats = election_ms / heartbeat_ms.max(1);
        if 2 * round_trip_ms > election_ms.into() {
            Some(StabilityWarning::TooSlow(round_trip_ms, election_ms))
        } else if self.loss_percent >= 40 || self.loss_percent >= 10 && heartbeats <= 5 {
            Some(StabilityWarning::Lossy(self.loss_percent))
        } else if spread_ms < 2 * heartbeat_ms {
            Some(StabilityWarning::Alike)
        } else if round_trip_ms > heartbeat_ms.into() {
            Some(StabilityWarning::SlowerThanBeats(round_trip_ms, heartbeat_ms))
        } else {
            None
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unstable_settings_produce_a_warning() {
        let check = |delay_ms, loss_percent, timing, expected| {
            let links = Cables { delay_ms, jitter_ms: 0, loss_percent };
            assert_eq!(links.stability_warning(timing), expected);
        };
        let timing = Timing::default();
        check(0, 0, timing, None);
        check(100, 0, timing, Some(StabilityWarning::SlowerThanBeats(200, 100)));
        check(300, 0, timing, Some(StabilityWarning::TooSlow(600, 1000)));
        check(0, 40, timing, Some(StabilityWarning::Lossy(40)));
        check(0, 0, Timing { spread_ms: 100, ..timing }, Some(StabilityWarning::Alike));
        check(0, 10, Timing { heartbeat_ms: 200, ..timing }, Some(StabilityWarning::Lossy(10)));
    }
}
