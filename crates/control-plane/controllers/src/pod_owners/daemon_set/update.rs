//! DaemonSet rolling update: replaces outdated pods within `maxUnavailable` or `maxSurge`.
//!
//! Models pkg/controller/daemon/update.go.

use super::{DaemonPod, DaemonSetSync};
use crate::pod_owners::Action;
use orrery_api::{Codec, IntOrString, Value};

impl<'a> DaemonSetSync<'a> {
    /// Resolves a `rollingUpdate` limit against `desired` pods; zero if unset.
    fn bound(&self, field: &str, desired: i32) -> i32 {
        let strategy = self.view.value.at_path(&["spec", "updateStrategy"]);
        match strategy.at_path(&["rollingUpdate", field]) {
            _ if strategy.at("type").text() == "OnDelete" => 0,
            Value::Null => 0,
            bound => IntOrString::load(bound).scaled(desired, true).unwrap_or(0),
        }
    }

    /// Returns the maximum number of new pods that may run next to old ones. Models SurgeCount.
    pub(super) fn surge_max(&self, desired: i32) -> i32 {
        self.bound("maxSurge", desired)
    }

    /// Returns the next actions of the rolling update. Models rollingUpdate.
    pub(super) fn rolling_update(&self) -> Vec<Action> {
        if self.view.value.at_path(&["spec", "updateStrategy", "type"]).text() == "OnDelete" {
            return Vec::new();
        }
        let desired = self.targets.iter().filter(|it| it.should_run).count() as i32;
        match self.surge_max(desired) {
            0 => self.replace(self.bound("maxUnavailable", desired).max(1)),
            surge_max => self.surge(desired, surge_max),
        }
    }

    /// Returns a node's new and old pod; `None` if there are several of either. Models
    /// findUpdatedPodsOnNode.
    fn pair(pods: &[DaemonPod<'a>]) -> Option<(Option<DaemonPod<'a>>, Option<DaemonPod<'a>>)> {
        let mut new = None;
        let mut old = None;
        for &pod in pods.iter().filter(|pod| !pod.meta().is_deleting()) {
            if (if pod.is_new { &mut new } else { &mut old }).replace(pod).is_some() {
                return None;
            }
        }
        Some((new, old))
    }

    /// Deletes all unavailable old pods, then available ones as far as `unavailable_max` allows.
    fn replace(&self, unavailable_max: i32) -> Vec<Action> {
        let mut missing = 0;
        let mut broken = Vec::new();
        let mut candidates = Vec::new();
        for target in self.targets.iter().filter(|it| !it.pods.is_empty()) {
            match Self::pair(&target.pods) {
                Some((Some(new), None)) => missing += i32::from(!new.is_available),
                Some((None, Some(old))) if old.is_available => candidates.push(old),
                Some((None, Some(old))) => {
                    missing += 1;
                    broken.push(old);
                }
                _ => missing += 1,
            }
        }
        let free = (unavailable_max - missing).max(0) as usize;
        self.sync_nodes(
            broken.into_iter().chain(candidates.into_iter().take(free)).collect(),
            Vec::new(),
        )
    }

    /// Creates new pods next to old ones, up to `surge_max`, and deletes old pods whose replacement
    /// is available. An unavailable old pod gets its replacement regardless of the limit.
    fn surge(&self, desired: i32, surge_max: i32) -> Vec<Action> {
        let mut surging = 0;
        let mut available = 0;
        let mut replaced = Vec::new();
        let mut unwanted = Vec::new();
        let mut broken = Vec::new();
        let mut candidates = Vec::new();
        for target in &self.targets {
            let Some((new, old)) = Self::pair(&target.pods) else {
                surging += 1;
                continue;
            };
            available += i32::from(old.or(new).is_some_and(|pod| pod.is_available));
            let Some(old) = old else { continue };
            match (new, target.node.filter(|_| target.should_run)) {
                (Some(new), _) if !new.is_available => surging += 1,
                (Some(_), _) => replaced.push(old),
                (None, None) if old.is_available => unwanted.push(old),
                (None, None) => replaced.push(old),
                (None, Some(node)) if old.is_available => candidates.push(node),
                (None, Some(node)) => broken.push(node),
            }
        }
        // Available pods on nodes that are no longer eligible are deleted only while more than the
        // desired number are available.
        let spare = (available - desired).max(0) as usize;
        replaced.extend(unwanted.into_iter().take(spare));
        let free = (surge_max - surging).max(0) as usize;
        broken.extend(candidates.into_iter().take(free));
        self.sync_nodes(replaced, broken)
    }
}
