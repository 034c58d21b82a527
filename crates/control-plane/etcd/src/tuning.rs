//! etcd's consensus flags, which users adjust in the Raft sandbox.
//!
//! Models the checks and messages of server/embed/config.go Validate. Invariant: a cluster only
//! runs with flags that pass [`Tuning::check`]. etcd reads its flags at startup; here they can
//! change at run time to show their effect.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::member::Settings;
use orrery_sim::Duration;

/// Maximum election timeout in milliseconds. Models maxElectionMs.
const ELECTION_MS_MAX: u32 = 50_000;
/// Minimum number of heartbeat intervals per election timeout.
const HEARTBEATS_MIN: u32 = 5;

/// Flags shared by all members of a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Tuning {
    /// --heartbeat-interval.
    pub heartbeat_ms: u32,
    /// --election-timeout: the minimum time a follower waits for its leader.
    pub election_ms: u32,
    /// The maximum random addition to the election timeout. In etcd it equals the timeout.
    pub spread_ms: u32,
    /// --pre-vote.
    pub pre_vote: bool,
    /// Raft's CheckQuorum: a leader that loses contact with a quorum steps down, and voters ignore
    /// candidates while their leader is active. Always on in etcd, which has no flag for it.
    pub check_quorum: bool,
    /// Limits each message to one entry. etcd sends up to 1 MiB of entries per message.
    pub single_entries: bool,
    /// --snapshot-count: entries between snapshots. Half that number, capped at etcd's 5,000, stay
    /// in the log for lagging followers.
    pub snapshot_count: u64,
    /// --corrupt-check-time: the interval between the leader's hash checks; 0 disables them.
    pub corrupt_check_ms: u32,
}

/// A flag validation error, displayed with etcd's message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TuningError {
    /// The heartbeat interval is 0.
    NoHeartbeat,
    /// The election timeout is 0.
    NoElection,
    /// The election timeout (first) is less than five heartbeat intervals (second), in ms.
    TooShort(u32, u32),
    /// The election timeout, in ms, exceeds the maximum.
    TooLong(u32),
}

impl Default for Tuning {
    fn default() -> Self {
        Self {
            heartbeat_ms: 100,
            election_ms: 1000,
            spread_ms: 1000,
            pre_vote: true,
            check_quorum: true,
            single_entries: false,
            snapshot_count: 10_000,
            corrupt_check_ms: 0,
        }
    }
}

impl Tuning {
    /// Returns the election timeout in ticks, rounded down as in etcd.
    pub fn election_ticks(&self) -> u64 {
        u64::from(self.election_ms / self.heartbeat_ms.max(1))
    }

    /// Validates the flags.
    pub const fn check(&self) -> Result<(), TuningError> {
        let Self { heartbeat_ms, election_ms, .. } = *self;
        if heartbeat_ms == 0 {
            Err(TuningError::NoHeartbeat)
        } else if election_ms == 0 {
            Err(TuningError::NoElection)
        } else if election_ms < heartbeat_ms.saturating_mul(HEARTBEATS_MIN) {
            Err(TuningError::TooShort(election_ms, heartbeat_ms))
        } else if election_ms > ELECTION_MS_MAX {
            Err(TuningError::TooLong(election_ms))
        } else {
            Ok(())
        }
    }
}

impl Settings {
    /// Returns these settings with the flags of `tuning` applied.
    #[must_use]
    pub fn tuned(self, tuning: &Tuning) -> Self {
        let heartbeat_ms = tuning.heartbeat_ms.max(1);
        let corrupt_check = Duration::from_millis(tuning.corrupt_check_ms.into());
        Self {
            heartbeat: Duration::from_millis(heartbeat_ms.into()),
            election_ticks: tuning.election_ticks(),
            spread_ticks: u64::from(tuning.spread_ms / heartbeat_ms),
            pre_vote: tuning.pre_vote,
            check_quorum: tuning.check_quorum,
            size_per_msg_max: if tuning.single_entries { 0 } else { self.size_per_msg_max },
            snapshot_count: tuning.snapshot_count,
            catch_up_entries: (tuning.snapshot_count / 2).min(5000),
            corrupt_check: Some(corrupt_check).filter(|interval| !interval.is_zero()),
            ..self
        }
    }
}

/// Formats the non-default flags in script syntax, each preceded by a space.
impl fmt::Display for Tuning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let defaults = Self::default();
        let mut millis = |name: &str, value: u32, defaults: u32| {
            if value == defaults { Ok(()) } else { write!(f, " {name}={value}ms") }
        };
        millis("heartbeat", self.heartbeat_ms, defaults.heartbeat_ms)?;
        millis("election", self.election_ms, defaults.election_ms)?;
        millis("spread", self.spread_ms, defaults.spread_ms)?;
        millis("corrupt-check", self.corrupt_check_ms, defaults.corrupt_check_ms)?;
        if !self.pre_vote {
            f.write_str(" pre-vote=false")?;
        }
        if !self.check_quorum {
            f.write_str(" check-quorum=false")?;
        }
        if self.single_entries {
            f.write_str(" single-entries=true")?;
        }
        if self.snapshot_count != defaults.snapshot_count {
            write!(f, " snapshot-count={}", self.snapshot_count)?;
        }
        Ok(())
    }
}

impl fmt::Display for TuningError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoHeartbeat => f.write_str("--heartbeat-interval must be >0 (set to 0ms)"),
            Self::NoElection => f.write_str("--election-timeout must be >0 (set to 0ms)"),
            Self::TooShort(election, heartbeat) => write!(
                f,
                "--election-timeout[{election}ms] should be at least as 5 times as \
                 --heartbeat-interval[{heartbeat}ms]"
            ),
            Self::TooLong(election) => write!(
                f,
                "--election-timeout[{election}ms] is too long, and should be set less than \
                 {ELECTION_MS_MAX}ms"
            ),
        }
    }
}

impl std::error::Error for TuningError {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_flags_are_rejected_with_etcd_messages() {
        let check = |heartbeat_ms, election_ms, expected: &str| {
            let tuning = Tuning { heartbeat_ms, election_ms, ..Tuning::default() };
            let message = tuning.check().err().map(|error| error.to_string()).unwrap_or_default();
            assert_eq!(message, expected);
        };
        check(100, 1000, "");
        check(200, 1000, "");
        check(
            300,
            1000,
            "--election-timeout[1000ms] should be at least as 5 times as \
             --heartbeat-interval[300ms]",
        );
        check(
            100,
            60_000,
            "--election-timeout[60000ms] is too long, and should be set less than 50000ms",
        );
        check(0, 1000, "--heartbeat-interval must be >0 (set to 0ms)");
        check(100, 0, "--election-timeout must be >0 (set to 0ms)");
    }

    #[test]
    fn default_flags_match_default_settings() {
        assert_eq!(Settings::default().tuned(&Tuning::default()), Settings::default());
        assert_eq!(Tuning::default().to_string(), "");
    }
}
