//! Frame pacing: the simulated time due in each frame, and the speed actually reached.
//!
//! Models the accumulator of a game loop: each frame adds the time due, and slices simulate it
//! while the frame budget lasts. The rest of a burst carries over to the next frames, which keeps
//! frames short. A larger backlog is dropped, so a slow machine runs slower instead of falling ever
//! further behind.

use std::time::Duration;

use crate::host::{Host, Slice};
use orrery_view::clock::Speed;

/// The main-thread time per frame for simulation; the rest is for rendering.
const BUDGET: Duration = Duration::from_millis(2);
/// The budget while the user waits on the engine: fast playback, stepping or seeking.
const BUDGET_MAX: Duration = Duration::from_millis(8);
/// The budget while the cluster boots and there is nothing to show.
const BUDGET_LOADING: Duration = Duration::from_millis(80);

/// The speed from which a large cluster gets the budget of loading.
const RUSHING_SPEED: Speed = Speed { thousandths: 100_000 };

/// Maximum real time to catch up on, after a hidden tab or on a slow machine.
const OWED_MAX: Duration = Duration::from_millis(100);
/// The same for a long frame. A browser fires the timers of a hidden embed once a second.
const LONG_OWED_MAX: Duration = Duration::from_secs(1);

/// The real time over which the reached speed is measured.
const MEASURE_INTERVAL: Duration = Duration::from_millis(500);

/// The accumulator.
#[derive(Clone, Debug, Default)]
pub struct Pace {
    owed: Duration,
    /// Whether the user is waiting on the engine.
    is_urgent: bool,
    /// Whether frames are as long as while loading.
    is_rushing: bool,
    measured_real: Duration,
    measured_simulated: Duration,
    reached: Option<Speed>,
}

impl Pace {
    /// Starts a frame, `elapsed` after the previous one. `speed` is `None` while paused.
    pub fn begin(&mut self, elapsed: Duration, speed: Option<Speed>) {
        self.begin_with_limit(elapsed, speed, OWED_MAX);
    }

    /// Starts a frame that keeps up with the clock at the cost of smoothness: out of view, or just
    /// after loading, when the browser still compiles each function at its first call.
    #[doc(hidden)]
    pub fn begin_long(&mut self, elapsed: Duration, speed: Option<Speed>) {
        self.begin_with_limit(elapsed, speed, LONG_OWED_MAX);
        self.is_rushing = true;
    }

    fn begin_with_limit(&mut self, elapsed: Duration, speed: Option<Speed>, owed_max: Duration) {
        let elapsed = elapsed.min(owed_max);
        match speed {
            Some(speed) => {
                let owed = self.owed + speed.simulated(elapsed);
                self.owed = owed.min(speed.simulated(owed_max));
                self.measured_real += elapsed;
            }
            None => *self = Self::default(),
        }
        self.is_urgent = speed.is_none_or(|speed| speed > Speed::REAL);
        self.is_rushing = false;
    }

    /// Gives this frame the budget of a large cluster that has no worker. A
    /// seek or a very high `speed` asks for the result more than for smooth frames.
    pub fn hurry(&mut self, speed: Option<Speed>) {
        self.is_urgent = true;
        self.is_rushing = speed.is_none_or(|speed| speed >= RUSHING_SPEED);
    }

    /// Returns this frame's main-thread budget. `is_loading` means that there is no cluster to show
    /// yet.
    pub const fn share(&self, is_loading: bool) -> Duration {
        match (is_loading || self.is_rushing, self.is_urgent) {
            (true, _) => BUDGET_LOADING,
            (false, true) => BUDGET_MAX,
            (false, false) => BUDGET,
        }
    }

    /// Runs slices until the simulation has caught up or `has_time` returns false, and ends the
    /// frame. Returns the last slice, with the simulated time of all.
    pub fn run(&mut self, host: &mut dyn Host, has_time: &dyn Fn(&Self, Slice) -> bool) -> Slice {
        let mut simulated = Duration::ZERO;
        loop {
            let slice = host.run(self.owed);
            self.pay(slice.simulated);
            simulated += slice.simulated;
            let is_done = !slice.busy && (slice.simulated.is_zero() || self.owed.is_zero());
            if is_done || host.worker().is_some() || !has_time(self, slice) {
                self.end();
                return Slice { simulated, ..slice };
            }
        }
    }

    /// Returns the simulated time still due in this frame.
    pub const fn owed(&self) -> Duration {
        self.owed
    }

    /// Records the time that a slice simulated.
    pub fn pay(&mut self, simulated: Duration) {
        self.owed = self.owed.saturating_sub(simulated);
        self.measured_simulated += simulated;
    }

    /// Ends the frame, and updates the measured speed if its interval has passed.
    pub fn end(&mut self) {
        if self.measured_real >= MEASURE_INTERVAL {
            self.reached = Some(Speed::measured(self.measured_simulated, self.measured_real));
            self.measured_real = Duration::ZERO;
            self.measured_simulated = Duration::ZERO;
        }
    }

    /// Returns the measured speed if it is more than 10% below `requested`.
    pub fn shortfall(&self, requested: Speed) -> Option<Speed> {
        self.reached.filter(|reached| {
            u64::from(reached.thousandths) * 10 < u64::from(requested.thousandths) * 9
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRAME: Duration = Duration::from_millis(16);

    #[test]
    fn a_long_frame_keeps_up_with_a_throttled_timer() {
        let mut pace = Pace::default();
        pace.begin_long(Duration::from_secs(1), Some(Speed::REAL));
        assert_eq!(pace.owed(), Duration::from_secs(1));
        assert_eq!(pace.share(false), BUDGET_LOADING);
    }

    #[test]
    fn unsimulated_time_carries_over_to_the_next_frame() {
        let mut pace = Pace::default();
        pace.begin(FRAME, Some(Speed { thousandths: 10_000 }));
        assert_eq!(pace.owed(), Duration::from_millis(160));
        pace.pay(Duration::from_millis(150));
        pace.end();
        pace.begin(FRAME, Some(Speed { thousandths: 10_000 }));
        assert_eq!(pace.owed(), Duration::from_millis(170));
    }

    #[test]
    fn a_burst_is_spread_and_a_backlog_dropped() {
        let mut pace = Pace::default();
        pace.begin(FRAME, Some(Speed::REAL));
        pace.end();
        pace.begin(FRAME, Some(Speed::REAL));
        assert_eq!((pace.owed(), pace.share(false)), (FRAME * 2, BUDGET));
        pace.begin(Duration::from_secs(60), Some(Speed::REAL));
        assert_eq!((pace.owed(), pace.share(false)), (OWED_MAX, BUDGET));
        pace.begin(FRAME, None);
        assert_eq!((pace.owed(), pace.share(false)), (Duration::ZERO, BUDGET_MAX));
        assert_eq!(pace.share(true), BUDGET_LOADING);
        for (speed, budget) in [(RUSHING_SPEED, BUDGET_LOADING), (Speed::REAL, BUDGET_MAX)] {
            pace.begin(FRAME, Some(speed));
            pace.hurry(Some(speed));
            assert_eq!(pace.share(false), budget);
        }
    }

    #[test]
    fn reached_speed_is_reported_when_it_falls_short() {
        let requested = Speed { thousandths: 1_000_000 };
        let mut pace = Pace::default();
        for _ in 0..40 {
            pace.begin(FRAME, Some(requested));
            pace.pay(Duration::from_millis(16 * 412));
            pace.end();
        }
        let reached = pace.shortfall(requested).map(|speed| speed.to_string());
        assert_eq!(reached.as_deref(), Some("412×"));
        assert_eq!(pace.shortfall(Speed::REAL), None);
    }
}
