//! Pods of old templates are replaced, as few at a time as the strategy says.
//!
//! Models pkg/controller/daemon/update.go.

use super::Daemons;
use crate::pod_owners::Action;
use orrery_api::{Codec, IntOrString, Object, Value};

impl<'a> Daemons<'a> {
    /// A bound of the strategy for so many pods; zero where it is not said.
    fn bound(&self, field: &str, wanted: i32) -> i32 {
        let strategy = self.sight.value.at_path(&["spec", "updateStrategy"]);
        match strategy.at_path(&["rollingUpdate", field]) {
            _ if strategy.at("type").text() == "OnDelete" => 0,
            Value::Null => 0,
            bound => IntOrString::load(bound).scaled(wanted, true).unwrap_or(0),
        }
    }

    /// How many pods may run beside those that they are to replace. Models SurgeCount.
    pub(super) fn surge_max(&self, wanted: i32) -> i32 {
        self.bound("maxSurge", wanted)
    }

    /// The next pods to be replaced. Models rollingUpdate.
    pub(super) fn roll(&self) -> Vec<Action> {
        if self.sight.value.at_path(&["spec", "updateStrategy", "type"]).text() == "OnDelete" {
            return Vec::new();
        }
        let wanted = self.nodes.values().filter(|(_, should_run, _)| *should_run).count() as i32;
        match self.surge_max(wanted) {
            0 => self.replace(self.bound("maxUnavailable", wanted).max(1)),
            surge_max => self.surge(wanted, surge_max),
        }
    }

    /// The new and the old pod of a node; `None` if there are several of either.
    /// Models findUpdatedPodsOnNode.
    fn pair(&self, pods: &[&'a Object]) -> Option<(Option<&'a Object>, Option<&'a Object>)> {
        let staying = pods.iter().copied().filter(|pod| !pod.meta().is_deleting());
        let (new, old): (Vec<&Object>, Vec<&Object>) = staying.partition(|pod| self.is_new(pod));
        let is_plain = new.len() <= 1 && old.len() <= 1;
        is_plain.then(|| (new.first().copied(), old.first().copied()))
    }

    /// Deletes old pods, those that do not work first: no more than may be missing altogether, but
    /// of what is broken anyway all.
    fn replace(&self, unavailable_max: i32) -> Vec<Action> {
        let (mut missing, mut broken, mut candidates) = (0, Vec::new(), Vec::new());
        for pods in self.pods.values() {
            match self.pair(pods) {
                Some((Some(new), None)) => missing += i32::from(!self.is_available(new)),
                Some((None, Some(old))) if self.is_available(old) => candidates.push(old),
                Some((None, Some(old))) => {
                    missing += 1;
                    broken.push(old);
                }
                _ => missing += 1,
            }
        }
        let free = (unavailable_max - missing).max(0) as usize;
        self.act(broken.into_iter().chain(candidates.into_iter().take(free)).collect(), Vec::new())
    }

    /// Makes new pods beside old ones, as many as may be, and deletes the old ones that the new
    /// ones have replaced. Where the old one does not work anyway, a new one is made at once.
    fn surge(&self, wanted: i32, surge_max: i32) -> Vec<Action> {
        let (mut surging, mut available) = (0, 0);
        let (mut replaced, mut unwanted) = (Vec::new(), Vec::new());
        let (mut broken, mut candidates) = (Vec::new(), Vec::new());
        for (name, pods) in &self.pods {
            let Some((new, old)) = self.pair(pods) else {
                surging += 1;
                continue;
            };
            available += i32::from(old.or(new).is_some_and(|pod| self.is_available(pod)));
            let Some(old) = old else { continue };
            let node = self.nodes.get(name.as_str()).filter(|(_, should_run, _)| *should_run);
            match (new, node) {
                (Some(new), _) if !self.is_available(new) => surging += 1,
                (Some(_), _) => replaced.push(old),
                (None, None) if self.is_available(old) => unwanted.push(old),
                (None, None) => replaced.push(old),
                (None, Some((node, ..))) if self.is_available(old) => candidates.push(*node),
                (None, Some((node, ..))) => broken.push(*node),
            }
        }
        // Where no pod is wanted any longer, one goes when another does its work.
        let spare = (available - wanted).max(0) as usize;
        replaced.extend(unwanted.into_iter().take(spare));
        let free = (surge_max - surging).max(0) as usize;
        broken.extend(candidates.into_iter().take(free));
        self.act(replaced, broken)
    }
}
