//! The dropped requests tracker: computes `Retry-After` for rejected requests.
//!
//! Models apiserver/pkg/util/flowcontrol/dropped_requests_tracker.go.

use std::collections::VecDeque;

/// Maximum `Retry-After`, in seconds.
const RETRY_AFTER_MAX: u64 = 32;

/// Recent rejections at one priority level.
#[derive(Clone, Debug)]
pub(super) struct DroppedRequestsTracker {
    /// The current `Retry-After`, in seconds.
    secs: u64,
    /// The second in which `secs` was last doubled.
    doubled_at: u64,
    /// `(second, rejections)` pairs, newest last.
    history: VecDeque<(u64, u64)>,
}

impl Default for DroppedRequestsTracker {
    fn default() -> Self {
        Self { secs: 1, doubled_at: 0, history: VecDeque::new() }
    }
}

impl DroppedRequestsTracker {
    /// Records a rejection in second `now` and returns its `Retry-After` in seconds.
    pub(super) fn record(&mut self, now: u64) -> u32 {
        match self.history.back_mut() {
            Some((second, count)) if *second == now => *count += 1,
            _ => {
                self.update_retry_after(now);
                self.history.push_back((now, 1));
            }
        }
        u32::try_from(self.secs).unwrap_or(1)
    }

    /// Doubles `Retry-After` while rejections are frequent, and lowers it by one when they are
    /// rare.
    fn update_retry_after(&mut self, now: u64) {
        self.history.retain(|(second, _)| now - second <= (2 * self.secs).min(RETRY_AFTER_MAX));
        let recent = self.history.iter().filter(|(second, _)| now - second <= self.secs);
        let recent: u64 = recent.map(|(_, count)| count).sum();
        if now - self.doubled_at >= self.secs && recent >= 3 * self.secs {
            self.secs = (2 * self.secs).min(RETRY_AFTER_MAX);
            self.doubled_at = now;
        } else if recent < self.secs {
            self.secs = (self.secs - 1).max(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_doubles_under_load_and_decays_afterwards() {
        let mut dropped = DroppedRequestsTracker::default();
        let mut retry_after = |now, count| (0..count).map(|_| dropped.record(now)).last().unwrap();
        assert_eq!(
            [
                retry_after(100, 10),
                retry_after(101, 10),
                retry_after(102, 10),
                retry_after(103, 10)
            ],
            [1, 2, 2, 4]
        );
        assert_eq!(
            [retry_after(200, 1), retry_after(210, 1), retry_after(220, 1), retry_after(230, 1)],
            [3, 2, 1, 1]
        );
    }
}
