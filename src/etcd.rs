//! etcd's consensus algorithm, [`raft`].

#[doc(hidden)]
pub use crate::compat::etcd::*;

/// Raft as etcd implements it, without a clock, a disk or a network.
pub mod raft {
    #[doc(inline)]
    pub use orrery_etcd::raft::{
        ConfState, Config, Entry, HardState, Message, MessageType, Payload, RawNode, Ready, Role,
        Snapshot, Storage,
    };

    #[doc(hidden)]
    pub use orrery_etcd::raft::*;
}
