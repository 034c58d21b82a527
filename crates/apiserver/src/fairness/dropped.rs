//! The dropped requests tracker: computes `Retry-After` for rejected requests.
//!
//! Models apiserver/pkg/util/flowcontrol/dropped_requests_tracker.go.

use std::collections::VecDeque;

/// Maximum `Retry-After`, in seconds.
const SECS_MAX: u64 = 32;

/// Recent rejections at one priority level.
#[derive(Clone, Debug)]
pub struct Dropped {
    /// The current `Retry-After`, in seconds.
    secs: u64,
    /// The second in which `secs` was last doubled.
    doubled: u64,
    /// `(second, rejections)` pairs, newest last.
    history: VecDeque<(u64, u64)>,
}

impl Default for Dropped {
    fn default() -> Self {
        Self { secs: 1, doubled: 0, history: VecDeque::new() }
    }
}

impl Dropped {
    /// Records a rejection in second `now` and returns its `Retry-After` in seconds.
    pub fn count(&mut self, now: u64) -> u32 {
        match self.history.back_mut() {
            Some((second, count)) if *second == now => *count += 1,
            _ => {
                self.judge(now);
                self.history.push_back((now, 1));
            }
        }
        u32::try_from(self.secs).unwrap_or(1)
    }

    /// Doubles `Retry-After` while rejections are frequent, and lowers it by one when they are
    /// rare.
    fn judge(&mut self, now: u64) {
        self.history.retain(|(second, _)| now - second <= (2 * self.secs).min(SECS_MAX));
        let lately = self.history.iter().filter(|(second, _)| now - second <= self.secs);
        let lately: u64 = lately.map(|(_, count)| count).sum();
        if now - self.doubled >= self.secs && lately >= 3 * self.secs {
            self.secs = (2 * self.secs).min(SECS_MAX);
            self.doubled = now;
        } else if lately < self.secs {
            self.secs = (self.secs - 1).max(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_doubles_while_many_come_and_sinks_when_few_do() {
        let mut dropped = Dropped::default();
        let mut told = |now, count| (0..count).map(|_| dropped.count(now)).last().unwrap();
        assert_eq!([told(100, 10), told(101, 10), told(102, 10), told(103, 10)], [1, 2, 2, 4]);
        assert_eq!([told(200, 1), told(210, 1), told(220, 1), told(230, 1)], [3, 2, 1, 1]);
    }
}
