//! HPA scaling behavior: stabilization windows and scaling rate policies.
//!
//! Models pkg/controller/podautoscaler/horizontal.go normalizeDesiredReplicasWithBehaviors.

use orrery_api::Value;
use orrery_sim::{Duration, Time};

/// The direction in which a scaling policy applies.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Direction {
    Up,
    Down,
}

/// Default scale-down stabilization window.
const DOWNSCALE_STABILIZATION_SECS: i64 = 300;

/// One HPA's recent recommendations and scale events.
#[derive(Clone, Default, Debug)]
pub(super) struct ScaleHistory {
    /// Timestamped replica recommendations.
    recommendations: Vec<(Time, i64)>,
    /// Timestamped replica changes; negative for a scale-down.
    scale_events: Vec<(Time, i64)>,
}

/// A replica count after stabilization and rate limiting, with the resulting conditions.
#[derive(Clone, PartialEq, Debug)]
pub(super) struct NormalizedReplicas {
    pub replicas: i64,
    /// The `AbleToScale` reason and message, if stabilization changed the recommendation.
    pub stabilized: Option<(&'static str, &'static str)>,
    /// The status, reason and message of the `ScalingLimited` condition.
    pub limited: (&'static str, &'static str, &'static str),
}

fn seconds(value: &Value, default: i64) -> Duration {
    Duration::from_secs(value.as_int().unwrap_or(default).clamp(0, 3600) as u64)
}

impl ScaleHistory {
    /// Records the current replica count as the first recommendation, if there is none yet.
    pub(super) fn record_initial(&mut self, current: i64, now: Time) {
        if self.recommendations.is_empty() {
            self.recommendations.push((now, current));
        }
    }

    /// Records a scale event.
    pub(super) fn record_scale_event(&mut self, change: i64, now: Time) {
        self.scale_events.retain(|(at, _)| *at + Duration::from_secs(1800) > now);
        self.scale_events.push((now, change));
    }

    /// Records the recommendation `desired`, then applies stabilization and limits to it.
    pub(super) fn normalize(
        &mut self,
        spec: &Value,
        (desired, current): (i64, i64),
        now: Time,
    ) -> NormalizedReplicas {
        let rules = |direction: &str| spec.at_path(&["behavior", direction]).clone();
        let up = rules("scaleUp");
        let down = rules("scaleDown");
        let up_window = seconds(up.at("stabilizationWindowSeconds"), 0);
        let down_window =
            seconds(down.at("stabilizationWindowSeconds"), DOWNSCALE_STABILIZATION_SECS);
        let within = |window: Duration| {
            self.recommendations.iter().filter(move |(at, _)| *at + window > now).map(|(_, it)| *it)
        };
        let up_recommendation = within(up_window).fold(desired, i64::min);
        let down_recommendation = within(down_window).fold(desired, i64::max);
        let has_behavior = !spec.at("behavior").is_null();
        let stabilized = match current {
            // Without `behavior`, the highest recent recommendation always counts.
            _ if !has_behavior => down_recommendation,
            current if current < up_recommendation => up_recommendation,
            current if current > down_recommendation => down_recommendation,
            current => current,
        };
        self.recommendations.retain(|(at, _)| *at + up_window.max(down_window) > now);
        self.recommendations.push((now, desired));
        let stabilization = match stabilized == desired {
            true => None,
            false if has_behavior && desired > current => Some((
                "ScaleUpStabilized",
                "recent recommendations were lower than current one, applying the lowest recent \
                 recommendation",
            )),
            false => Some((
                "ScaleDownStabilized",
                "recent recommendations were higher than current one, applying the highest recent \
                 recommendation",
            )),
        };
        let (replicas, limited) = self.limit(spec, (&up, &down), (stabilized, current), now);
        NormalizedReplicas { replicas, stabilized: stabilization, limited }
    }

    /// Applies the rate policies and replica bounds. Models convertDesiredReplicasWithBehaviorRate.
    fn limit(
        &self,
        spec: &Value,
        (up, down): (&Value, &Value),
        (desired, current): (i64, i64),
        now: Time,
    ) -> (i64, (&'static str, &'static str, &'static str)) {
        const WITHIN_RANGE: (&str, &str, &str) =
            ("False", "DesiredWithinRange", "the desired count is within the acceptable range");
        let min_replicas = spec.at("minReplicas").as_int().unwrap_or(1);
        let max_replicas = spec.at("maxReplicas").as_int().unwrap_or(i64::MAX);
        if desired > current {
            let rate_limit = match spec.at("behavior") {
                Value::Null => (2 * current).max(4),
                _ => self.policy_limit(up, Direction::Up, current, now).max(current),
            };
            return match desired {
                desired if desired <= max_replicas.min(rate_limit) => (desired, WITHIN_RANGE),
                _ if max_replicas <= rate_limit => (
                    max_replicas,
                    (
                        "True",
                        "TooManyReplicas",
                        "the desired replica count is more than the maximum replica count",
                    ),
                ),
                _ => (
                    rate_limit,
                    (
                        "True",
                        "ScaleUpLimit",
                        "the desired replica count is increasing faster than the maximum scale rate",
                    ),
                ),
            };
        }
        let rate_limit = self.policy_limit(down, Direction::Down, current, now).min(current);
        match desired {
            desired if desired >= min_replicas.max(rate_limit) => (desired, WITHIN_RANGE),
            _ if min_replicas >= rate_limit => (
                min_replicas,
                (
                    "True",
                    "TooFewReplicas",
                    "the desired replica count is less than the minimum replica count",
                ),
            ),
            _ => (
                rate_limit,
                (
                    "True",
                    "ScaleDownLimit",
                    "the desired replica count is decreasing faster than the maximum scale rate",
                ),
            ),
        }
    }

    /// Returns the furthest replica count that one direction's policies allow.
    fn policy_limit(&self, rules: &Value, direction: Direction, current: i64, now: Time) -> i64 {
        let is_up = direction == Direction::Up;
        let policy = |kind: &str, value: i64| {
            Value::map([
                ("periodSeconds", Value::Int(15)),
                ("type", kind.into()),
                ("value", Value::Int(value)),
            ])
        };
        let defaults = match is_up {
            true => vec![policy("Pods", 4), policy("Percent", 100)],
            false => vec![policy("Percent", 100)],
        };
        let select = rules.at("selectPolicy").text();
        if select == "Disabled" {
            return current;
        }
        let policies = match rules.at("policies").items() {
            [] => defaults,
            policies => policies.to_vec(),
        };
        let bounds = policies.iter().map(|policy| {
            let period = seconds(policy.at("periodSeconds"), 15);
            let recent = self.scale_events.iter().filter(|(at, _)| *at + period > now);
            let before = current - recent.map(|(_, change)| change).sum::<i64>();
            let value = policy.at("value").as_int().unwrap_or(0);
            match (policy.at("type").text(), is_up) {
                ("Pods", true) => before + value,
                ("Pods", false) => before - value,
                (_, true) => (before as f64 * (1.0 + value as f64 / 100.0)).ceil() as i64,
                (_, false) => (before as f64 * (1.0 - value as f64 / 100.0)) as i64,
            }
        });
        // The policy that allows the largest change wins, unless `selectPolicy` is `Min`.
        let found = if is_up == (select != "Min") { bounds.max() } else { bounds.min() };
        found.unwrap_or(current)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn scales_up_at_once_and_down_after_stabilization() {
        let spec = Value::map([
            ("behavior", Value::map([("scaleUp", Value::Null)])),
            ("maxReplicas", Value::Int(20)),
            ("minReplicas", Value::Int(2)),
        ]);
        let mut history = ScaleHistory::default();
        let at = Time::from_secs;
        let mut normalize = |desired, current, now| {
            let normalized = history.normalize(&spec, (desired, current), at(now));
            if normalized.replicas != current {
                history.record_scale_event(normalized.replicas - current, at(now));
            }
            (normalized.replicas, normalized.limited.1)
        };
        assert_eq!(normalize(18, 2, 1000), (6, "ScaleUpLimit"));
        assert_eq!(normalize(18, 6, 1015), (12, "ScaleUpLimit"));
        assert_eq!(normalize(30, 12, 1030), (20, "TooManyReplicas"));
        assert_eq!(normalize(1, 20, 1045), (20, "DesiredWithinRange"));
        assert_eq!(normalize(1, 20, 1200).0, 20);
        assert_eq!(normalize(1, 20, 1400), (2, "TooFewReplicas"));
    }
}
