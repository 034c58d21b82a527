//! The counts and the recent rates of the requests on one route or call.

use orrery_sim::Time;

#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Rates {
    /// The requests that ended in one second.
    pub sent: u32,
    /// Those of them that failed.
    pub failed: u32,
}

#[derive(Clone, Default, Debug)]
pub struct Meter {
    pub answered: u64,
    pub failed: u64,
    /// The second that `current` counts.
    second: u64,
    current: Rates,
    /// The second before it.
    previous: Rates,
}

impl Meter {
    /// Returns the requests of the last whole second.
    pub fn rates(&self, now: Time) -> Rates {
        match now.as_secs().saturating_sub(self.second) {
            0 => self.previous,
            1 => self.current,
            _ => Rates::default(),
        }
    }

    pub(super) fn count(&mut self, has_failed: bool, now: Time) {
        if now.as_secs() != self.second {
            self.previous = self.rates(now);
            self.current = Rates::default();
            self.second = now.as_secs();
        }
        self.current.sent += 1;
        self.current.failed += u32::from(has_failed);
        self.answered += u64::from(!has_failed);
        self.failed += u64::from(has_failed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rates_are_those_of_the_last_whole_second() {
        let at = |millis: u64| Time::from_micros(millis * 1000);
        let mut meter = Meter::default();
        for millis in (5000..6500).step_by(100) {
            meter.count(millis >= 5700, at(millis));
        }
        assert_eq!(meter.rates(at(6500)), Rates { sent: 10, failed: 3 });
        assert_eq!(meter.rates(at(7000)), Rates { sent: 5, failed: 5 });
        assert_eq!(meter.rates(at(8000)), Rates::default());
        assert_eq!([meter.answered, meter.failed], [7, 8]);
    }
}
