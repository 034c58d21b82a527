//! Playback state: the position in the history, the speed and the step size.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use super::walkthrough::StepCursor;
use crate::Bilingual;

/// A playback speed, relative to real time.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct Speed {
    /// Simulated milliseconds per real second.
    pub thousandths: u32,
}

impl Speed {
    /// The selectable speeds, slowest first.
    pub const STOPS: [Self; 12] = [
        Self { thousandths: 10 },
        Self { thousandths: 40 },
        Self { thousandths: 125 },
        Self { thousandths: 250 },
        Self { thousandths: 500 },
        Self { thousandths: 1000 },
        Self { thousandths: 2000 },
        Self { thousandths: 5000 },
        Self { thousandths: 10_000 },
        Self { thousandths: 50_000 },
        Self { thousandths: 100_000 },
        Self { thousandths: 1_000_000 },
    ];

    pub const REAL: Self = Self { thousandths: 1000 };

    /// Returns the index in [`Speed::STOPS`] of the first stop at or above this speed, or the last.
    pub fn stop(self) -> usize {
        let above = Self::STOPS.iter().position(|stop| *stop >= self);
        above.unwrap_or(Self::STOPS.len() - 1)
    }

    /// Returns the next faster or slower stop.
    pub fn shifted(self, faster: bool) -> Self {
        let last = Self::STOPS.len() - 1;
        let stop = self.stop();
        let next = if faster { (stop + 1).min(last) } else { stop.saturating_sub(1) };
        Self::STOPS[next]
    }

    /// Returns the simulated time that passes in `real`.
    pub fn simulated(self, real: Duration) -> Duration {
        real * self.thousandths / 1000
    }

    /// Returns the speed at which `simulated` passed in `real`.
    pub fn measured(simulated: Duration, real: Duration) -> Self {
        let thousandths = (simulated * 1000).as_micros() / real.as_micros().max(1);
        Self { thousandths: u32::try_from(thousandths).unwrap_or(u32::MAX) }
    }
}

impl Default for Speed {
    fn default() -> Self {
        Self::REAL
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.thousandths {
            0..=4 => f.write_str("0×"),
            hundredths @ 5..=99 => write!(f, "0.0{}×", (hundredths + 5).min(94) / 10),
            100..=187 => f.write_str("⅛×"),
            188..=374 => f.write_str("¼×"),
            375..=749 => f.write_str("½×"),
            thousandths => write!(f, "{}×", (thousandths + 500) / 1000),
        }
    }
}

/// The unit that the step buttons move by.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub enum StepSize {
    /// One message delivered or one timer fired.
    #[default]
    Message,
    /// One write: a new etcd revision.
    Write,
    /// One action of a controller, the scheduler or a kubelet.
    Action,
    /// One Raft tick of an etcd member.
    Tick,
    /// One change of an etcd member's log, disk or role.
    Phase,
    /// One Raft log entry, committed and applied.
    Commit,
    /// One change of a member's role or term.
    Term,
    /// One step of the current lesson or command trace.
    Walkthrough,
}

impl StepSize {
    /// All step sizes, indexed by discriminant.
    pub const ALL: [Self; 8] = [
        Self::Message,
        Self::Write,
        Self::Action,
        Self::Tick,
        Self::Phase,
        Self::Commit,
        Self::Term,
        Self::Walkthrough,
    ];
    /// The step sizes of the cluster views, finest first.
    pub const CLUSTER: [Self; 3] = [Self::Message, Self::Write, Self::Action];
    /// The step sizes of the cluster views during a walkthrough.
    pub const WALKTHROUGH: [Self; 4] =
        [Self::Walkthrough, Self::Message, Self::Write, Self::Action];
    /// The step sizes of the Raft sandbox.
    pub const RAFT: [Self; 5] = [Self::Message, Self::Tick, Self::Phase, Self::Commit, Self::Term];
    /// The step sizes of the Raft sandbox during a walkthrough.
    pub const RAFT_WALKTHROUGH: [Self; 4] =
        [Self::Walkthrough, Self::Message, Self::Commit, Self::Term];
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct BranchId(pub u32);

/// A branch of the history.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct BranchView {
    pub id: BranchId,
    /// The first command of its own, if it has one.
    pub name: SmolStr,
    /// What that command changed, in a few words of English and Korean.
    pub change: Bilingual<SmolStr>,
    /// The time at which the branch forked from its parent.
    pub from: Duration,
}

/// The playback state. All times count from the start of the simulation.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct ClockView {
    /// The number of events handled so far.
    pub position: u64,
    /// The number of events recorded on this branch.
    pub position_end: u64,
    /// The walkthrough step that the user went to; several steps can share a position.
    pub step: Option<usize>,
    /// The time shown.
    pub time: Duration,
    /// The last recorded time.
    pub time_end: Duration,
    pub playing: bool,
    /// The requested speed.
    pub speed: Speed,
    /// The step size.
    pub grain: StepSize,
    pub branch: BranchId,
    /// The progress of a long seek, while one runs.
    pub seeking_percent: Option<u8>,
    /// Whether the cluster is still booting.
    pub booting: bool,
}

impl ClockView {
    /// Returns the cursor for moving through walkthrough steps.
    pub const fn cursor(&self) -> StepCursor {
        StepCursor { position: self.position, step: self.step }
    }

    /// Returns whether the position shown is before the last recorded event.
    pub const fn is_rewound(&self) -> bool {
        self.position < self.position_end
    }
}

/// The target of a seek.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum SeekTo {
    /// Before the first event.
    Start,
    /// After the last recorded event.
    Now,
    /// After this many events.
    Position(u64),
    /// After the last event at or before this time.
    Time(Duration),
    /// After this many events of another branch.
    OnBranch(BranchId, u64),
    /// This step of the current walkthrough, counted from 0.
    Step(usize),
    /// The moment at which the request with this failure number went wrong.
    Failure(u64),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speeds_display_as_fractions() {
        let text: Vec<String> = Speed::STOPS.iter().map(Speed::to_string).collect();
        let expected =
            ["0.01×", "0.04×", "⅛×", "¼×", "½×", "1×", "2×", "5×", "10×", "50×", "100×", "1000×"];
        assert_eq!(text, expected);
    }

    #[test]
    fn speeds_shift_by_stops_and_stay_in_range() {
        assert_eq!(Speed::REAL.shifted(true), Speed { thousandths: 2000 });
        assert_eq!(Speed::STOPS[0].shifted(false), Speed::STOPS[0]);
        assert_eq!(Speed::STOPS[11].shifted(true), Speed::STOPS[11]);
        assert_eq!(Speed { thousandths: 412_000 }.stop(), 11);
    }

    #[test]
    fn speed_times_real_is_simulated() {
        let frame = Duration::from_millis(16);
        assert_eq!(Speed { thousandths: 125 }.simulated(frame), Duration::from_millis(2));
        let second = Duration::from_secs(1);
        let fast = Speed::measured(Duration::from_secs(412), second);
        assert_eq!(fast.to_string(), "412×");
    }
}
