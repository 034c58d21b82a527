//! How much simulated time a frame owes, and how fast time really ran.
//!
//! Models the accumulator of a game loop: a frame adds what is owed and slices pay it off while the
//! budget lasts. What is left of a burst is paid in the next frames, so that none of them is long;
//! what would take longer than that is dropped, so that a slow machine runs slower instead of
//! falling ever further behind.

use std::time::Duration;

use super::clock::Speed;

/// The main-thread time that the cluster may use of a frame; the rest is for what is drawn.
const SHARE: Duration = Duration::from_millis(2);
/// The same when a person waits for the cluster: it runs fast, steps or seeks.
const SHARE_MAX: Duration = Duration::from_millis(8);
/// The same when there is nothing to look at before the cluster has come up.
const SHARE_LOADING: Duration = Duration::from_millis(80);

/// More real time than this is not made up for: the tab was hidden, or the machine is too slow.
const OWED_MAX: Duration = Duration::from_millis(100);

/// Over how much real time the reached speed is measured.
const MEASURE: Duration = Duration::from_millis(500);

/// The accumulator.
#[derive(Clone, Debug, Default)]
pub struct Pace {
    owed: Duration,
    /// Whether a person waits for the cluster.
    hurries: bool,
    measured_real: Duration,
    measured_simulated: Duration,
    reached: Option<Speed>,
}

impl Pace {
    /// A frame begins, `elapsed` after the last one; `speed` is none while time is held.
    pub fn begin(&mut self, elapsed: Duration, speed: Option<Speed>) {
        let elapsed = elapsed.min(OWED_MAX);
        match speed {
            Some(speed) => {
                let owed = self.owed + speed.simulated(elapsed);
                self.owed = owed.min(speed.simulated(OWED_MAX));
                self.measured_real += elapsed;
            }
            None => *self = Self::default(),
        }
        self.hurries = speed.is_none_or(|speed| speed > Speed::REAL);
    }

    /// The main-thread time that this frame may spend on it; `loads` says that there is no cluster
    /// to look at before that.
    pub const fn share(&self, loads: bool) -> Duration {
        match (loads, self.hurries) {
            (true, _) => SHARE_LOADING,
            (false, true) => SHARE_MAX,
            (false, false) => SHARE,
        }
    }

    /// What is still to be simulated in this frame.
    pub const fn owed(&self) -> Duration {
        self.owed
    }

    /// A slice simulated so much.
    pub fn pay(&mut self, simulated: Duration) {
        self.owed = self.owed.saturating_sub(simulated);
        self.measured_simulated += simulated;
    }

    /// The frame ends.
    pub fn end(&mut self) {
        if self.measured_real >= MEASURE {
            self.reached = Some(Speed::measured(self.measured_simulated, self.measured_real));
            self.measured_real = Duration::ZERO;
            self.measured_simulated = Duration::ZERO;
        }
    }

    /// The speed really reached, when it has been measured and falls short of `asked` by a tenth
    /// or more.
    pub fn shortfall(&self, asked: Speed) -> Option<Speed> {
        self.reached.filter(|reached| {
            u64::from(reached.thousandths) * 10 < u64::from(asked.thousandths) * 9
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRAME: Duration = Duration::from_millis(16);

    #[test]
    fn frames_owe_by_speed_and_slices_pay() {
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
        assert_eq!((pace.owed(), pace.share(false)), (FRAME * 2, SHARE));
        pace.begin(Duration::from_secs(60), Some(Speed::REAL));
        assert_eq!((pace.owed(), pace.share(false)), (OWED_MAX, SHARE));
        pace.begin(FRAME, None);
        assert_eq!((pace.owed(), pace.share(false)), (Duration::ZERO, SHARE_MAX));
        assert_eq!(pace.share(true), SHARE_LOADING);
    }

    #[test]
    fn the_speed_reached_is_told_when_it_falls_short() {
        let asked = Speed { thousandths: 1_000_000 };
        let mut pace = Pace::default();
        for _ in 0..40 {
            pace.begin(FRAME, Some(asked));
            pace.pay(Duration::from_millis(16 * 412));
            pace.end();
        }
        let reached = pace.shortfall(asked).map(|speed| speed.to_string());
        assert_eq!(reached.as_deref(), Some("412×"));
        assert_eq!(pace.shortfall(Speed::REAL), None);
    }
}
