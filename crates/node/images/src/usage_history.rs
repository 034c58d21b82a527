//! The last minute of a container's CPU and memory usage.
//!
//! Nothing samples on a timer. Between two changes of its load, a container's usage is a function
//! of time, so the seconds that have passed are written down just before a change, or on a copy for
//! a reader. A container whose load never changes stores nothing.

use std::collections::VecDeque;
use std::sync::Arc;

use super::container::ContainerInstance;
use super::usage::memory_of;
use orrery_sim::{Duration, Time};

/// The number of samples kept: both ends of a minute.
const SAMPLES_MAX: u64 = 61;

/// The CPU used in one second, and the memory at its end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Sample {
    pub cpu_milli: u64,
    pub memory: u64,
}

/// A running container's usage up to a given time.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct RecentUsage {
    /// One sample for each second. The last is that of the last whole second.
    pub samples: Vec<Sample>,
    /// The present memory in bytes.
    pub memory: u64,
    /// The start of the unbroken seconds in which the CPU limit has held the container back.
    pub throttled_since: Option<Time>,
}

impl RecentUsage {
    /// Returns the usage of a container that has been idle since it started.
    pub fn idle(image: &str, started: Time, now: Time) -> Self {
        let memory = memory_of(image);
        let count = now.as_secs().saturating_sub(started.as_secs()).min(SAMPLES_MAX);
        let samples = vec![Sample { cpu_milli: 0, memory }; count as usize];
        Self { samples, memory, throttled_since: None }
    }

    /// Sets the present memory, and moves the samples by the same amount.
    pub fn shift_memory_to(&mut self, memory: u64) {
        for sample in &mut self.samples {
            sample.memory = sample.memory.saturating_add(memory).saturating_sub(self.memory);
        }
        self.memory = memory;
    }
}

/// The samples up to the start of `second`, and the meter's totals at that time.
#[derive(Clone, Default, Debug)]
pub(crate) struct UsageHistory {
    samples: VecDeque<Sample>,
    second: u64,
    spent: Duration,
    throttled: Duration,
    throttled_since: Option<Time>,
}

impl UsageHistory {
    /// Adds the seconds up to `now`, in which the container's load has not changed.
    fn catch_up(&mut self, container: &ContainerInstance, now: Time) {
        let idle = container.config.image.memory;
        let first_kept = now.as_secs().saturating_sub(SAMPLES_MAX);
        self.second = self.second.max(container.config.started.as_secs());
        let mut second = self.second + 1;
        while second <= now.as_secs() {
            self.push(container, second, idle);
            // The sample that spans a longer gap is pushed out by those after it.
            second = first_kept.max(second + 1);
        }
    }

    fn push(&mut self, container: &ContainerInstance, second: u64, idle: u64) {
        let at = Time::from_secs(second);
        let rate = container.cpu_rate();
        let spent = container.meter.spent(rate, at);
        let throttled = container.meter.throttling_at(rate, at).periods;
        if throttled > self.throttled || container.meter.waits_for_quota(at) {
            let since = Time::from_secs(self.second).max(container.config.started);
            self.throttled_since.get_or_insert(since);
        } else {
            self.throttled_since = None;
        }
        // A request is charged at once, although a part of it may run in the next second.
        let limit = container.config.cpu.filter(|limit| *limit > 0).unwrap_or(u64::MAX);
        let cpu_milli = limit.min(spent.saturating_sub(self.spent).as_millis() as u64);
        let (overrides, since) = &container.overrides;
        let memory = overrides.memory_after(idle, at.since(*since));
        let memory = memory.saturating_add(container.tmpfs_bytes);
        if self.samples.len() as u64 == SAMPLES_MAX {
            self.samples.pop_front();
        }
        self.samples.push_back(Sample { cpu_milli, memory });
        self.second = second;
        self.spent = spent;
        self.throttled = throttled;
    }
}

impl ContainerInstance {
    /// Writes down the usage up to `now`. It must precede every change of the load or the limits.
    pub(super) fn record_usage(&mut self, now: Time) {
        let started = self.config.started.as_secs();
        if now.as_secs() > self.usage_history.as_ref().map_or(started, |it| it.second) {
            let mut history = self.usage_history.take().unwrap_or_default();
            Arc::make_mut(&mut history).catch_up(self, now);
            self.usage_history = Some(history);
        }
    }

    /// Returns the usage of its processes and of the files that they wrote to memory.
    pub(super) fn recent_usage(&self, now: Time) -> RecentUsage {
        let mut history = self.usage_history.as_deref().cloned().unwrap_or_default();
        history.catch_up(self, now);
        RecentUsage {
            samples: history.samples.into(),
            memory: self.process_memory(now).saturating_add(self.tmpfs_bytes),
            throttled_since: history.throttled_since,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ContainerConfig;

    fn at(secs: u64) -> Time {
        Time::from_secs(1000 + secs)
    }

    fn limited() -> ContainerInstance {
        let image = crate::images::ResolvedImage::new("app:1");
        let config =
            ContainerConfig { image, started: at(0), cpu: Some(500), ..Default::default() };
        let mut container = ContainerInstance::new(0, config, None);
        container.meter.throttling.limit = Some(500);
        container
    }

    fn cpu(usage: &RecentUsage) -> Vec<u64> {
        usage.samples.iter().map(|it| it.cpu_milli).collect()
    }

    #[test]
    fn an_idle_container_stores_nothing() {
        let container = limited();
        let expected = RecentUsage::idle(&container.config.image, at(0), at(5000));
        assert_eq!(container.recent_usage(at(5000)), expected);
        assert!(container.usage_history.is_none());
    }

    #[test]
    fn the_samples_keep_each_load_for_a_minute() {
        let mut container = limited();
        container.record_usage(at(2));
        container.meter.note(1, Some(500), at(2));
        assert_eq!(cpu(&container.recent_usage(at(4))), [0, 0, 500, 500]);
        let later = container.recent_usage(at(90_000));
        assert_eq!(cpu(&later), [500; 61]);
        assert_eq!(later.throttled_since, Some(at(2)));

        container.record_usage(at(5));
        container.meter.note(0, Some(500), at(5));
        let after = container.recent_usage(at(6));
        assert_eq!(cpu(&after), [0, 0, 500, 500, 500, 0]);
        assert_eq!(after.throttled_since, None);
    }
}
