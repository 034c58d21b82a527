//! Zone disruption states and the per-zone rate limit on node eviction.
//!
//! When many nodes of a zone fail at once, a network failure is the more likely cause. Eviction
//! therefore slows down in an unhealthy zone, and stops when no node in any zone is ready.
//!
//! Models pkg/controller/nodelifecycle/node_lifecycle_controller.go handleDisruption and
//! scheduler/rate_limited_queue.go.

use std::collections::VecDeque;

use crate::Config;
use orrery_api::{Object, Str};
use orrery_sim::{Duration, Time, VecMap};

/// The health of a zone. Models ZoneState.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum ZoneState {
    /// The zone has not been assessed yet.
    Initial,
    /// Too few nodes are unready to count as a disruption.
    Normal,
    /// No node is ready.
    FullDisruption,
    /// At least three nodes, and at least the unhealthy zone threshold, are not ready.
    PartialDisruption,
}

/// A zone and its queue of nodes waiting for the NoExecute taint.
#[derive(Clone, Debug)]
pub(super) struct Zone {
    pub(super) state: ZoneState,
    pub(super) waiting: VecDeque<Str>,
    /// The minimum time between two taints; `None` while eviction is stopped.
    interval: Option<Duration>,
    /// The earliest time at which the next node may be tainted.
    ready_at: Time,
}

/// The numbers of ready and unready nodes in a zone.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) struct ReadyCounts {
    pub(super) ready: usize,
    pub(super) unready: usize,
}

/// A change in cluster-wide ("master") disruption mode.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Disruption {
    /// No change.
    None,
    /// No node in any zone is ready anymore.
    Entered,
    /// Some node is ready again.
    Exited,
}

/// All zones by name.
#[derive(Clone, Debug, Default)]
pub(super) struct Zones(VecMap<Str, Zone>);

impl Zones {
    /// Returns the zone `name`, creating it if needed.
    pub(super) fn zone(&mut self, name: &Str, config: &Config) -> &mut Zone {
        self.0.entry(name.clone()).or_insert_with(|| Zone {
            state: ZoneState::Initial,
            waiting: VecDeque::new(),
            interval: Some(config.eviction_interval),
            ready_at: Time::default(),
        })
    }

    pub(super) fn get_mut(&mut self, name: &str) -> Option<&mut Zone> {
        self.0.get_mut(name)
    }

    /// Returns each zone and its state.
    pub(super) fn states(&self) -> Vec<(Str, ZoneState)> {
        self.0.iter().map(|(name, zone)| (name.clone(), zone.state)).collect()
    }

    pub(super) fn names(&self) -> Vec<Str> {
        self.0.keys().cloned().collect()
    }

    /// Returns the zones that have queued nodes and whose eviction is not stopped.
    pub(super) fn resumable(&self) -> Vec<Str> {
        let all = self.0.iter().filter(|(_, it)| it.interval.is_some() && !it.waiting.is_empty());
        all.map(|(name, _)| name.clone()).collect()
    }

    /// Updates each zone's state and rate limit from its node counts. Models handleDisruption.
    pub(super) fn assess(
        &mut self,
        counts: &VecMap<Str, ReadyCounts>,
        config: &Config,
        now: Time,
    ) -> Disruption {
        self.0.retain(|name, _| counts.contains_key(name));
        let states: VecMap<&Str, ZoneState> =
            counts.iter().map(|(name, count)| (name, count.state(config))).collect();
        counts.keys().for_each(|name| _ = self.zone(name, config));
        let is_full = |state: ZoneState| state == ZoneState::FullDisruption;
        let all_are_full = states.values().all(|state| is_full(*state));
        let all_were_full = self.0.values().all(|zone| is_full(zone.state));
        if all_are_full && all_were_full {
            return Disruption::None;
        }
        for (name, zone) in self.0.iter_mut() {
            let state = states.get(name).copied().unwrap_or(ZoneState::Normal);
            let size = counts.get(name).map_or(0, |count| count.ready + count.unready);
            if all_are_full {
                zone.swap_limiter(None, now);
            } else if all_were_full || zone.state != state {
                zone.swap_limiter(state.interval(size, config), now);
            }
            zone.state = state;
        }
        match (all_are_full, all_were_full) {
            (true, _) => Disruption::Entered,
            (_, true) => Disruption::Exited,
            _ => Disruption::None,
        }
    }
}

impl ZoneState {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Initial => "Initial",
            Self::Normal => "Normal",
            Self::FullDisruption => "FullDisruption",
            Self::PartialDisruption => "PartialDisruption",
        }
    }
}

impl Zone {
    /// Returns when the next node may be tainted; `None` while eviction is stopped.
    pub(super) fn ready_at(&self) -> Option<Time> {
        self.interval.map(|_| self.ready_at)
    }

    /// Pops the next node to taint, if the rate limit allows.
    pub(super) fn take(&mut self, now: Time) -> Option<Str> {
        let interval = self.interval.filter(|_| now >= self.ready_at)?;
        let node = self.waiting.pop_front()?;
        self.ready_at = now + interval;
        Some(node)
    }

    /// Queues a node for tainting, unless it is already queued.
    pub(super) fn push(&mut self, node: &Str) {
        if !self.waiting.contains(node) {
            self.waiting.push_back(node.clone());
        }
    }

    /// Removes a node from the queue.
    pub(super) fn remove(&mut self, node: &Str) {
        self.waiting.retain(|waiting| waiting != node);
    }

    /// Changes the rate limit. If the limiter was blocking, the wait restarts. Models SwapLimiter.
    fn swap_limiter(&mut self, interval: Option<Duration>, now: Time) {
        if interval == self.interval {
            return;
        }
        let had_to_wait = self.interval.is_none() || now < self.ready_at;
        self.ready_at = now + interval.filter(|_| had_to_wait).unwrap_or_default();
        self.interval = interval;
    }
}

impl ReadyCounts {
    /// Computes the zone's state. Models ComputeZoneState.
    fn state(self, config: &Config) -> ZoneState {
        let Self { ready, unready } = self;
        let many = unready * 100 >= config.unhealthy_zone_percent * (ready + unready);
        match (ready, unready) {
            (0, 1..) => ZoneState::FullDisruption,
            (_, 3..) if many => ZoneState::PartialDisruption,
            _ => ZoneState::Normal,
        }
    }
}

impl ZoneState {
    /// Returns the eviction interval for a zone of `size` nodes; `None` stops eviction. Models
    /// setLimiterInZone.
    fn interval(self, size: usize, config: &Config) -> Option<Duration> {
        match self {
            Self::PartialDisruption if size > config.large_zone => {
                Some(config.secondary_eviction_interval)
            }
            Self::PartialDisruption => None,
            _ => Some(config.eviction_interval),
        }
    }
}

/// Returns a node's zone key, which includes the region. Models component-helpers/node/topology
/// GetZoneKey.
pub(super) fn zone_of(node: &Object) -> Str {
    let label = |key| node.meta().label(key).unwrap_or_default();
    let region = label("topology.kubernetes.io/region");
    let zone = label("topology.kubernetes.io/zone");
    if region.is_empty() && zone.is_empty() {
        return Str::default();
    }
    format!("{region}:\0:{zone}").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW: Time = Time::from_secs(1000);

    #[test]
    fn computes_zone_states() {
        let check = |ready, unready, state| {
            assert_eq!(ReadyCounts { ready, unready }.state(&Config::default()), state);
        };
        check(3, 0, ZoneState::Normal);
        check(1, 2, ZoneState::Normal);
        check(0, 1, ZoneState::FullDisruption);
        check(2, 3, ZoneState::PartialDisruption);
        check(3, 3, ZoneState::Normal);
        check(9, 11, ZoneState::PartialDisruption);
    }

    #[test]
    fn eviction_rate_depends_on_zone_health() {
        let mut zones = Zones::default();
        let config = Config::default();
        let name = Str::from("a");
        let count = |ready, unready| VecMap::from([(name.clone(), ReadyCounts { ready, unready })]);
        assert_eq!(zones.assess(&count(5, 1), &config, NOW), Disruption::None);
        let zone = zones.zone(&name, &config);
        ["x", "y"].iter().for_each(|node| zone.push(&Str::from(*node)));
        assert_eq!(zone.take(NOW), Some("x".into()));
        assert_eq!((zone.take(NOW), zone.ready_at()), (None, Some(Time::from_secs(1010))));
        // Eviction stops in a small zone where most nodes are down.
        zones.assess(&count(2, 4), &config, NOW);
        assert_eq!(zones.zone(&name, &config).ready_at(), None);
        assert_eq!(zones.assess(&count(0, 6), &config, NOW), Disruption::Entered);
        assert_eq!(zones.assess(&count(0, 6), &config, NOW), Disruption::None);
        assert_eq!(zones.assess(&count(6, 0), &config, NOW), Disruption::Exited);
        assert_eq!(zones.zone(&name, &config).take(NOW), None);
        let later = NOW + config.eviction_interval;
        assert_eq!(zones.zone(&name, &config).take(later), Some("y".into()));
    }
}
