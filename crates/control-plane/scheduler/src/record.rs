//! The records that the scheduler emits, and their log lines.

use std::fmt;
use std::sync::Arc;

use super::explain::Decision;
use orrery_api::{Key, Resource, Str};
use orrery_sim::Fingerprint;

/// An action or state change of the scheduler.
#[derive(Clone, PartialEq, Debug)]
pub enum Record {
    /// A scheduling cycle finished.
    Decided(Arc<Decision>),
    /// A pod was bound to its selected node.
    Bound(Arc<Binding>),
    /// A binding failed; the pod will be retried.
    BindingFailed(Arc<Binding>),
    /// An event requeued an unschedulable pod.
    Moved(Arc<Move>),
    /// The scheduler with this identity acquired the Lease.
    Leading(Str),
    /// The scheduler with this identity lost the Lease and exits.
    Lost(Str),
    /// The process restarted.
    Restarted,
}

/// A completed or failed binding.
#[derive(Clone, PartialEq, Debug)]
pub struct Binding {
    pub pod: Key,
    pub node: Str,
    /// The error message; empty on success.
    pub error: Str,
}

/// The move of an unschedulable pod to another sub-queue.
#[derive(Clone, PartialEq, Debug)]
pub struct Move {
    pub pod: Key,
    /// The name of the cluster event that caused the move.
    pub event: &'static str,
    /// The destination: `Active` or `Backoff`.
    pub queue: &'static str,
}

impl Record {
    /// Adds the record to the record hash.
    pub fn hash_into(&self, hash: &mut Fingerprint) {
        match self {
            Self::Decided(decision) => {
                hash.u64(1);
                decision.hash_into(hash);
            }
            Self::Bound(binding) | Self::BindingFailed(binding) => {
                hash.u64(if matches!(self, Self::Bound(_)) { 2 } else { 3 });
                hash.str(binding.pod.as_str());
                hash.str(&binding.node);
                hash.str(&binding.error);
            }
            Self::Moved(moved) => {
                hash.u64(4);
                hash.str(moved.pod.as_str());
                hash.str(moved.event);
                hash.str(moved.queue);
            }
            Self::Leading(holder) => {
                hash.u64(5);
                hash.str(holder);
            }
            Self::Lost(holder) => {
                hash.u64(6);
                hash.str(holder);
            }
            Self::Restarted => hash.u64(7),
        }
    }

    /// Returns whether stepping by component action stops at this record.
    pub fn is_action(&self) -> bool {
        matches!(self, Self::Decided(_))
    }

    /// Returns the object that the record is about.
    pub fn subject(&self) -> Option<(Resource, Key)> {
        let pod = match self {
            Self::Decided(decision) => &decision.pod,
            Self::Bound(binding) | Self::BindingFailed(binding) => &binding.pod,
            Self::Moved(moved) => &moved.pod,
            Self::Leading(_) | Self::Lost(_) | Self::Restarted => {
                return Some((Resource::LEASES, Key::new("kube-system", super::LEASE)));
            }
        };
        Some((Resource::PODS, pod.clone()))
    }
}

/// Formats the record as a kube-scheduler log line.
impl fmt::Display for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Decided(decision) => decision.fmt(f),
            Self::Bound(binding) => {
                let Binding { pod, node, .. } = &**binding;
                write!(f, "Successfully bound pod to node pod=\"{pod}\" node=\"{node}\"")
            }
            Self::BindingFailed(binding) => {
                let Binding { pod, error, .. } = &**binding;
                write!(f, "Error scheduling pod; retrying pod=\"{pod}\" err=\"{error}\"")
            }
            Self::Moved(moved) => {
                let Move { pod, event, queue } = &**moved;
                write!(
                    f,
                    "Pod moved to an internal scheduling queue pod=\"{pod}\" event=\"{event}\" \
                     queue=\"{queue}\""
                )
            }
            Self::Leading(holder) => {
                let lease = super::LEASE;
                write!(f, "{holder} successfully acquired lease kube-system/{lease}")
            }
            Self::Lost(_) => f.write_str("Leaderelection lost"),
            Self::Restarted => f.write_str("Starting Kubernetes Scheduler"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn record_is_at_most_40_bytes() {
        assert!(size_of::<Record>() <= 40);
    }

    #[test]
    fn displays_as_upstream_log_lines() {
        let binding = |error: &str| {
            Arc::new(Binding { pod: Key::new("d", "p"), node: "n".into(), error: error.into() })
        };
        for (record, text) in [
            (Record::Bound(binding("")), r#"Successfully bound pod to node pod="d/p" node="n""#),
            (
                Record::BindingFailed(binding("gone")),
                r#"Error scheduling pod; retrying pod="d/p" err="gone""#,
            ),
            (
                Record::Leading("m_1".into()),
                "m_1 successfully acquired lease kube-system/kube-scheduler",
            ),
        ] {
            assert_eq!(record.to_string(), text);
        }
    }
}
