//! What a kubelet asks to be reminded of.

use orrery_api::types::Uid;

/// What a kubelet asks to be reminded of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// To renew the lease.
    Heartbeat,
    /// To register again.
    Register,
    /// That the pod network works now.
    Network,
    /// To list or watch pods again.
    Pods,
    /// To list or watch the node again.
    Node,
    /// To look after a pod.
    Pod(Uid),
    /// To tell more of what somebody follows.
    Stream(u32),
    /// That a program learns what came of its call.
    Heard(u32),
}
