//! Plugin statuses, and the "0/N nodes are available" message built from them.
//!
//! Models staging/src/k8s.io/kube-scheduler/framework/interface.go Status and
//! pkg/scheduler/framework/types.go FitError. A status is data (a code, reasons and the plugin's
//! name); the user-facing message is formatted in one place.

use std::collections::{BTreeMap, BTreeSet};

use orrery_api::Str;
use orrery_sim::SharedSort;

/// The code of a non-success status.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Code {
    /// An internal error that is not caused by the pod.
    Error,
    /// The pod does not fit; preemption might help.
    Unschedulable,
    /// The pod does not fit, and preemption would not help.
    UnschedulableAndUnresolvable,
}

/// A plugin's rejection or error. It has at least one reason. The usual single reason needs no
/// allocation, because every cycle creates statuses for many nodes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Status {
    pub code: Code,
    /// The plugin's name; empty until the framework sets it.
    pub plugin: &'static str,
    first: Str,
    more: Vec<Str>,
}

impl std::fmt::Display for Status {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.message())
    }
}

impl std::error::Error for Status {}

/// The reasons that nodes were rejected in a cycle.
#[derive(Clone, Debug, Default)]
pub struct Diagnosis {
    /// The number of nodes in the cluster.
    pub nodes: usize,
    /// The status of each rejected node, with its cache slot.
    pub refused: Vec<(u32, Status)>,
    /// The status of all nodes that are not in `refused`.
    pub absent: Option<Status>,
    /// The PreFilter message, if PreFilter rejected all nodes.
    pub pre_filter: Option<Str>,
    /// The names of the plugins that rejected the pod.
    pub plugins: BTreeSet<&'static str>,
    /// The message of the PostFilter plugins.
    pub post_filter: Str,
    /// Whether the pod keeps its nominated node, if it has one.
    pub keeps_nomination: bool,
}

impl Status {
    /// Creates a rejection that preemption might resolve.
    pub fn unschedulable(reason: impl Into<Str>) -> Self {
        Self::new(Code::Unschedulable, reason)
    }

    /// Creates a rejection that preemption cannot resolve.
    pub fn unresolvable(reason: impl Into<Str>) -> Self {
        Self::new(Code::UnschedulableAndUnresolvable, reason)
    }

    /// Creates an internal error.
    pub fn error(reason: impl Into<Str>) -> Self {
        Self::new(Code::Error, reason)
    }

    pub fn new(code: Code, reason: impl Into<Str>) -> Self {
        Self { code, plugin: "", first: reason.into(), more: Vec::new() }
    }

    /// Appends a reason.
    #[must_use]
    pub fn and(mut self, reason: impl Into<Str>) -> Self {
        self.more.push(reason.into());
        self
    }

    /// Sets the plugin's name.
    #[must_use]
    pub fn by(mut self, plugin: &'static str) -> Self {
        self.plugin = plugin;
        self
    }

    pub fn reasons(&self) -> impl Iterator<Item = &Str> {
        std::iter::once(&self.first).chain(&self.more)
    }

    /// Joins the reasons with commas. Models Status.Message.
    pub fn message(&self) -> Str {
        if self.more.is_empty() {
            return self.first.clone();
        }
        self.reasons().map(Str::as_str).collect::<Vec<_>>().join(", ").into()
    }

    /// Returns whether this is a rejection rather than an error.
    pub fn is_rejection(&self) -> bool {
        self.code != Code::Error
    }
}

impl Diagnosis {
    /// Creates an empty diagnosis for a cluster of `nodes` nodes.
    pub fn of(nodes: usize) -> Self {
        Self { nodes, ..Self::default() }
    }

    /// Records the rejection of the node at `slot`.
    pub fn refuse(&mut self, slot: u32, status: Status) {
        if self.refused.last().is_none_or(|(_, last)| !std::ptr::eq(last.plugin, status.plugin)) {
            self.plugins.insert(status.plugin);
        }
        self.refused.push((slot, status));
    }

    /// Returns the status of the node at `slot`.
    pub fn status(&self, slot: u32) -> Option<&Status> {
        let found = self.refused.iter().find(|(refused, _)| *refused == slot);
        found.map(|(_, status)| status).or(self.absent.as_ref())
    }

    /// Returns those of `slots` whose rejection preemption might resolve.
    pub(crate) fn resolvable(&self, slots: &[u32]) -> Vec<u32> {
        let may_help = |status: &Status| status.code == Code::Unschedulable;
        let len = slots.iter().max().map_or(0, |last| *last as usize + 1);
        let mut by_slot = vec![self.absent.as_ref().is_some_and(may_help); len];
        for (slot, status) in &self.refused {
            by_slot.get_mut(*slot as usize).into_iter().for_each(|it| *it = may_help(status));
        }
        slots.iter().copied().filter(|slot| by_slot[*slot as usize]).collect()
    }

    /// Counts the rejected nodes by reason.
    pub fn histogram(&self) -> BTreeMap<&str, usize> {
        // Thousands of nodes have a handful of reasons, and equal ones are usually one constant.
        let mut found: Vec<(&Str, usize)> = Vec::new();
        for reason in self.refused.iter().flat_map(|(_, status)| status.reasons()) {
            match found.iter_mut().find(|(other, _)| *other == reason) {
                Some((_, count)) => *count += 1,
                None => found.push((reason, 1)),
            }
        }
        let mut counts = BTreeMap::new();
        counts.extend(found.into_iter().map(|(reason, count)| (reason.as_str(), count)));
        let absent_count = self.nodes - self.refused.len();
        for reason in self.absent.iter().flat_map(Status::reasons).filter(|_| absent_count > 0) {
            *counts.entry(reason.as_str()).or_default() += absent_count;
        }
        counts
    }

    /// Formats the message for the pod's condition and events. Models
    /// pkg/scheduler/framework/types.go FitError.Error.
    pub fn message(&self) -> String {
        let mut text = format!("0/{}{}", self.nodes, crate::reasons::AVAILABLE);
        if let Some(message) = &self.pre_filter {
            text.push_str(&format!(" {message}."));
        } else {
            // Upstream sorts the formatted strings, so 10 comes before 2.
            let counts = self.histogram();
            let mut parts: Vec<_> =
                counts.iter().map(|(reason, n)| format!("{n} {reason}")).collect();
            parts.shared_sort();
            if !parts.is_empty() {
                text.push_str(&format!(" {}.", parts.join(", ")));
            }
        }
        if !self.post_filter.is_empty() {
            text.push_str(&format!(" {}", self.post_filter));
        }
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_sorted_as_text() {
        let mut diagnosis = Diagnosis::of(13);
        for slot in 0..2 {
            let status = Status::unschedulable("Insufficient cpu").and("Insufficient memory");
            diagnosis.refuse(slot, status.by("NodeResourcesFit"));
        }
        for slot in 2..12 {
            diagnosis.refuse(slot, Status::unresolvable("node(s) were unschedulable").by("N"));
        }
        diagnosis.absent = Some(Status::unresolvable("node(s) are away"));
        diagnosis.post_filter = "no new claims to deallocate".into();
        assert_eq!(
            diagnosis.message(),
            "0/13 nodes are available: 1 node(s) are away, 10 node(s) were unschedulable, \
             2 Insufficient cpu, 2 Insufficient memory. no new claims to deallocate",
        );
        assert_eq!(diagnosis.plugins.into_iter().collect::<Vec<_>>(), ["N", "NodeResourcesFit"]);
    }

    #[test]
    fn pre_filter_message_replaces_the_counts() {
        let mut diagnosis = Diagnosis::of(3);
        diagnosis.absent = Some(Status::unresolvable("pod affinity terms conflict"));
        diagnosis.pre_filter = Some("pod affinity terms conflict".into());
        diagnosis.post_filter = "not found".into();
        assert_eq!(
            diagnosis.message(),
            "0/3 nodes are available: pod affinity terms conflict. not found",
        );
    }
}
