//! After how many seconds those are to try again who were turned away.
//!
//! Models apiserver/pkg/util/flowcontrol/dropped_requests_tracker.go.

use std::collections::VecDeque;

/// The longest that anyone is told to wait.
const SECS_MAX: u64 = 32;

/// How many were turned away lately.
#[derive(Clone, Debug)]
pub struct Dropped {
    /// What those are told who come now.
    secs: u64,
    /// When it was last doubled.
    doubled: u64,
    /// How many it were in each second, the newest last.
    history: VecDeque<(u64, u64)>,
}

impl Default for Dropped {
    fn default() -> Self {
        Self { secs: 1, doubled: 0, history: VecDeque::new() }
    }
}

impl Dropped {
    /// Counts one more, in the second `now`; after how many seconds it is to try again.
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

    /// Doubles the time while many come, and lets it sink again one by one.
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
