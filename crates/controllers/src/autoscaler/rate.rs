//! HPA scaling behavior: stabilization windows and scaling rate policies.
//!
//! Models pkg/controller/podautoscaler/horizontal.go normalizeDesiredReplicasWithBehaviors.

use orrery_api::Value;
use orrery_sim::{Duration, Time};

/// Default scale-down stabilization window.
const STEADY: i64 = 300;

/// One HPA's recent recommendations and scale events.
#[derive(Clone, Default, Debug)]
pub struct Past {
    /// Timestamped replica recommendations.
    wanted: Vec<(Time, i64)>,
    /// Timestamped replica changes; negative for a scale-down.
    changes: Vec<(Time, i64)>,
}

/// A replica count after stabilization and rate limiting, with the resulting conditions.
#[derive(Clone, PartialEq, Debug)]
pub struct Allowed {
    pub replicas: i64,
    /// The `AbleToScale` reason and message, if stabilization changed the recommendation.
    pub steady: Option<(&'static str, &'static str)>,
    /// The status, reason and message of the `ScalingLimited` condition.
    pub limited: (&'static str, &'static str, &'static str),
}

fn seconds(value: &Value, otherwise: i64) -> Duration {
    Duration::from_secs(value.as_int().unwrap_or(otherwise).clamp(0, 3600) as u64)
}

impl Past {
    /// Records the current replica count as the first recommendation, if there is none yet.
    pub fn begin(&mut self, current: i64, now: Time) {
        if self.wanted.is_empty() {
            self.wanted.push((now, current));
        }
    }

    /// Records a scale event.
    pub fn note(&mut self, change: i64, now: Time) {
        self.changes.retain(|(at, _)| *at + Duration::from_secs(1800) > now);
        self.changes.push((now, change));
    }

    /// Records the recommendation `desired`, then applies stabilization and limits to it.
    pub fn allow(&mut self, spec: &Value, (wanted, current): (i64, i64), now: Time) -> Allowed {
        let rules = |way: &str| spec.at_path(&["behavior", way]).clone();
        let (up, down) = (rules("scaleUp"), rules("scaleDown"));
        let (up_for, down_for) = (
            seconds(up.at("stabilizationWindowSeconds"), 0),
            seconds(down.at("stabilizationWindowSeconds"), STEADY),
        );
        let within = |window: Duration| {
            self.wanted.iter().filter(move |(at, _)| *at + window > now).map(|(_, it)| *it)
        };
        let least = within(up_for).fold(wanted, i64::min);
        let most = within(down_for).fold(wanted, i64::max);
        let steady = match current {
            current if current < least => least,
            current if current > most => most,
            // Without `behavior`, the highest recent recommendation is used instead of `current`.
            _ if spec.at("behavior").is_null() => most,
            current => current,
        };
        self.wanted.retain(|(at, _)| *at + up_for.max(down_for) > now);
        self.wanted.push((now, wanted));
        let why = match steady == wanted {
            true => None,
            false if wanted > current => Some((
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
        let (replicas, limited) = self.limit(spec, (&up, &down), (steady, current), now);
        Allowed { replicas, steady: why, limited }
    }

    /// Applies the rate policies and replica bounds. Models convertDesiredReplicasWithBehaviorRate.
    fn limit(
        &self,
        spec: &Value,
        (up, down): (&Value, &Value),
        (wanted, current): (i64, i64),
        now: Time,
    ) -> (i64, (&'static str, &'static str, &'static str)) {
        const FINE: (&str, &str, &str) =
            ("False", "DesiredWithinRange", "the desired count is within the acceptable range");
        let least = spec.at("minReplicas").as_int().unwrap_or(1);
        let most = spec.at("maxReplicas").as_int().unwrap_or(i64::MAX);
        if wanted > current {
            let fastest = match spec.at("behavior") {
                Value::Null => (2 * current).max(4),
                _ => self.bound(up, (current, true), now).max(current),
            };
            return match wanted {
                wanted if wanted <= most.min(fastest) => (wanted, FINE),
                _ if most <= fastest => (
                    most,
                    (
                        "True",
                        "TooManyReplicas",
                        "the desired replica count is more than the maximum replica count",
                    ),
                ),
                _ => (
                    fastest,
                    (
                        "True",
                        "ScaleUpLimit",
                        "the desired replica count is increasing faster than the maximum scale rate",
                    ),
                ),
            };
        }
        let fastest = self.bound(down, (current, false), now).min(current);
        match wanted {
            wanted if wanted >= least.max(fastest) => (wanted, FINE),
            _ if least >= fastest => (
                least,
                (
                    "True",
                    "TooFewReplicas",
                    "the desired replica count is less than the minimum replica count",
                ),
            ),
            _ => (
                fastest,
                (
                    "True",
                    "ScaleDownLimit",
                    "the desired replica count is decreasing faster than the maximum scale rate",
                ),
            ),
        }
    }

    /// Returns the furthest replica count that one direction's policies allow.
    fn bound(&self, rules: &Value, (current, is_up): (i64, bool), now: Time) -> i64 {
        let policy = |kind: &str, value: i64| {
            Value::map([
                ("periodSeconds", Value::Int(15)),
                ("type", kind.into()),
                ("value", Value::Int(value)),
            ])
        };
        let usual = match is_up {
            true => vec![policy("Pods", 4), policy("Percent", 100)],
            false => vec![policy("Percent", 100)],
        };
        let select = rules.at("selectPolicy").text();
        if select == "Disabled" {
            return current;
        }
        let policies = match rules.at("policies").items() {
            [] => usual,
            policies => policies.to_vec(),
        };
        let bounds = policies.iter().map(|policy| {
            let period = seconds(policy.at("periodSeconds"), 15);
            let recent = self.changes.iter().filter(|(at, _)| *at + period > now);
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
    fn workloads_grow_at_once_and_shrink_after_a_while() {
        let spec = Value::map([
            ("behavior", Value::map([("scaleUp", Value::Null)])),
            ("maxReplicas", Value::Int(20)),
            ("minReplicas", Value::Int(2)),
        ]);
        let (mut past, at) = (Past::default(), Time::from_secs);
        let mut allow = |wanted, current, now| {
            let allowed = past.allow(&spec, (wanted, current), at(now));
            if allowed.replicas != current {
                past.note(allowed.replicas - current, at(now));
            }
            (allowed.replicas, allowed.limited.1)
        };
        assert_eq!(allow(18, 2, 1000), (6, "ScaleUpLimit"));
        assert_eq!(allow(18, 6, 1015), (12, "ScaleUpLimit"));
        assert_eq!(allow(30, 12, 1030), (20, "TooManyReplicas"));
        assert_eq!(allow(1, 20, 1045), (20, "DesiredWithinRange"));
        assert_eq!(allow(1, 20, 1200).0, 20);
        assert_eq!(allow(1, 20, 1400), (2, "TooFewReplicas"));
    }
}
