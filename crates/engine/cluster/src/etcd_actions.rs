//! Fault injection actions for one etcd member, or one message between members.
//!
//! Models the standard faults of consensus simulators. Invariant: every action can be logged and
//! replayed; one that does not apply to the current state is a no-op.

use std::fmt;

use serde::{Deserialize, Serialize};

/// An action on an etcd member.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum MemberAction {
    /// Suspends the process.
    Pause,
    /// Resumes a suspended process.
    Resume,
    /// Fires the election timer now.
    TimeOut,
    /// Crashes the machine briefly; unsynced writes are lost.
    Crash,
    /// Adds latency to disk syncs.
    SlowDisk {
        /// The added latency in microseconds; 0 restores normal speed.
        micros: u64,
    },
    /// Fills or frees the disk.
    FullDisk { is_full: bool },
    /// Corrupts a value on disk.
    CorruptData,
    /// Corrupts the snapshot on disk, so the member cannot restart.
    CorruptSnapshot,
    /// Stops the process and empties its data directory.
    Wipe,
    /// Crashes the machine like `Crash`, but the member stays down until it is started.
    CrashStop,
    /// Sets whether the user answers the member's vote requests and entries.
    Manual { is_manual: bool },
    /// Grants or refuses the oldest of those.
    Answer { is_granted: bool },
}

/// An action on a message between etcd members.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum MessageAction {
    /// Delivers the message now.
    Deliver,
    /// Holds the message until it is delivered or dropped.
    Hold,
    Drop,
    /// Delivers the message twice.
    Duplicate,
    /// Postpones delivery.
    Delay {
        /// The added delay in microseconds.
        micros: u64,
    },
}

/// Formats the action in script syntax.
impl fmt::Display for MemberAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pause => "pause",
            Self::Resume => "resume",
            Self::TimeOut => "timeout",
            Self::Crash => "crash",
            Self::CrashStop => "crash-stop",
            Self::SlowDisk { micros } => return write!(f, "slow-disk {}", Micros(*micros)),
            Self::FullDisk { is_full: true } => "full-disk",
            Self::FullDisk { is_full: false } => "free-disk",
            Self::CorruptData => "corrupt-data",
            Self::CorruptSnapshot => "corrupt-snapshot",
            Self::Wipe => "wipe",
            Self::Manual { is_manual: true } => "manual",
            Self::Manual { is_manual: false } => "automatic",
            Self::Answer { is_granted: true } => "grant",
            Self::Answer { is_granted: false } => "refuse",
        })
    }
}

/// Formats the action in script syntax.
impl fmt::Display for MessageAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Deliver => "deliver",
            Self::Hold => "hold",
            Self::Drop => "drop",
            Self::Duplicate => "duplicate",
            Self::Delay { micros } => return write!(f, "delay {}", Micros(*micros)),
        })
    }
}

/// A duration in microseconds, displayed in milliseconds when that is exact.
struct Micros(u64);

impl fmt::Display for Micros {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.is_multiple_of(1000) {
            write!(f, "{}ms", self.0 / 1000)
        } else {
            write!(f, "{}us", self.0)
        }
    }
}
