//! A token bucket. Models golang.org/x/time/rate as client-go's flowcontrol uses it.

use orrery_sim::{Duration, Time};

/// A rate limiter that allows bursts of `burst` requests and `qps` per second on average.
#[derive(Clone, Debug)]
pub struct Limiter {
    interval: Duration,
    burst: u32,
    /// The time at which the bucket is full again if no more tokens are taken.
    full_at: Time,
}

impl Limiter {
    /// Creates a full bucket.
    pub fn new(qps: u32, burst: u32) -> Self {
        Self::every(Duration::from_secs(1) / qps.max(1), burst)
    }

    /// Creates a full bucket of `burst` tokens that refills one token per `interval`.
    pub fn every(interval: Duration, burst: u32) -> Self {
        Self { interval, burst: burst.max(1), full_at: Time::default() }
    }

    /// Reserves a token and returns the time to wait for it. Reservations are first come, first
    /// served.
    pub fn reserve(&mut self, now: Time) -> Duration {
        let full_at = self.full_at.max(now) + self.interval;
        self.full_at = full_at;
        (full_at - self.interval * self.burst).since(now)
    }

    /// Takes a token if one is available now, and returns whether it did.
    pub fn take(&mut self, now: Time) -> bool {
        let full_at = self.full_at.max(now) + self.interval;
        let is_available = full_at - self.interval * self.burst <= now;
        if is_available {
            self.full_at = full_at;
        }
        is_available
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn allows_a_burst_then_a_steady_rate() {
        let mut limiter = Limiter::new(20, 30);
        let now = Time::from_secs(100);
        let waits: Vec<_> = (0..33).map(|_| limiter.reserve(now).as_millis()).collect();
        assert!(waits[..30].iter().all(|&wait| wait == 0));
        assert_eq!(waits[30..], [50, 100, 150]);
        assert_eq!(limiter.reserve(now + Duration::from_secs(10)).as_millis(), 0);
    }

    #[test]
    fn take_fails_on_an_empty_bucket() {
        let mut limiter = Limiter::new(1, 2);
        let now = Time::from_secs(100);
        assert_eq!([limiter.take(now), limiter.take(now), limiter.take(now)], [true, true, false]);
        assert!(limiter.take(now + Duration::from_secs(1)));
    }
}
