//! A container's `cpu.stat`: its CPU time, and how much its CPU limit has held it back.
//!
//! Departure: all CPU time is user time, and the periods without throttling are estimated.

use super::container::ContainerInstance;
use super::usage::CFS_PERIOD;
use orrery_sim::{Duration, Time};

pub(crate) const CPU_STAT: &str = "/sys/fs/cgroup/cpu.stat";

/// The throttling of a container so far.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Throttling {
    /// The CPU limit in millicores.
    pub limit: Option<u64>,
    /// The total length of the periods in which the quota ran out.
    pub periods: Duration,
    /// The microseconds for which processes have waited for the next period.
    waited: u64,
}

impl Throttling {
    /// Adds a time in which the container asked for `demand` millicores and could get `rate`.
    /// A rate below the limit comes from a crowded node, which does not count as throttling.
    #[must_use]
    pub(crate) fn after(mut self, time: Duration, demand: u64, rate: Option<u64>) -> Self {
        if let Some(limit) = self.limit.filter(|it| Some(*it) == rate && *it < demand) {
            let waited = (time.as_micros() as u64).saturating_mul(demand - limit) / 1000;
            self.periods = self.periods.saturating_add(time);
            self.waited = self.waited.saturating_add(waited);
        }
        self
    }
}

/// Returns the content of a container's `cpu.stat`.
pub(crate) fn cpu_stat(container: &ContainerInstance, now: Time) -> String {
    let count = |time: Duration| time.as_micros() / CFS_PERIOD.as_micros();
    let rate = container.cpu_rate();
    let usage = container.meter.spent(rate, now).as_micros();
    let Throttling { limit, periods, waited } = container.meter.throttling_at(rate, now);
    let elapsed = count(now.since(container.config.started));
    let throttled = count(periods).min(elapsed);
    // The kernel counts a period only if the container has a limit and runs in it.
    let active = limit.map_or(0, |_| (usage / 1000).clamp(throttled, elapsed));
    format!(
        "usage_usec {usage}\nuser_usec {usage}\nsystem_usec 0\nnr_periods {active}\n\
         nr_throttled {throttled}\nthrottled_usec {waited}\nnr_bursts 0\nburst_usec 0\n"
    )
}
