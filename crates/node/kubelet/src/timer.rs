//! Kubelet timers.

use orrery_api::types::Uid;

/// A kubelet timer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// Renew the Lease and run the periodic checks.
    Heartbeat,
    /// Retry node registration.
    Register,
    /// Update the node status after a change of the pod network or the runtime.
    Network,
    /// Restart the pod informer.
    Pods,
    /// Restart the node informer.
    Node,
    /// Wake a pod worker.
    Pod(Uid),
    /// Poll a log, exec or port-forward stream.
    Stream(u32),
    /// Deliver the result of a program's network call.
    Heard(u32),
}
