//! The Raft consensus algorithm, which replicates etcd's log.
//!
//! Models etcd-io/raft v3.7 and keeps its names, message types and log output. [`conform`] replays
//! upstream's data-driven tests byte for byte.
//!
//! # Usage
//!
//! A member is a [`RawNode`], created from a [`Config`], its [`Storage`] and a random number
//! generator. It does no I/O and reads no clock. The application advances time with
//! [`RawNode::tick`], delivers messages with [`RawNode::step`], submits requests with
//! [`RawNode::propose`] and related methods, and then processes each [`Ready`]:
//!
//! ```text
//! while node.has_ready() {
//!     let ready = node.ready();
//!     // 1. Persist the snapshot, entries and hard state to node.storage_mut(), durably if
//!     //    ready.must_sync. Only persisted state survives a restart.
//!     // 2. Send ready.messages. They assume that step 1 has completed.
//!     // 3. Apply the snapshot, then ready.committed_entries. Pass configuration changes to
//!     //    node.apply_conf_change.
//!     node.advance();
//! }
//! ```
//!
//! Each of the three steps may take simulated time, during which the node still accepts ticks and
//! messages. To stop a node between steps, keep only [`RawNode::into_storage`] and create a new
//! node from it.
//!
//! After sending a snapshot, the application must report the result with
//! [`RawNode::report_snapshot`]. Until then, the leader pauses replication to that follower.
//!
//! With [`Config::async_storage_writes`] there is no `advance`. Instead, `Ready` carries messages
//! to [`APPEND_THREAD`] and [`APPLY_THREAD`], each with responses to deliver once its work is done.
//! Each thread processes its messages in order. The two threads may overlap, and so may several
//! `Ready` batches. Entries superseded by a snapshot while waiting to be applied must be skipped.
//!
//! [`MessageType`] documents each message. [`RawNode::drain_lines`] returns the node's log output,
//! and the methods in `status.rs` expose its state.
//!
//! # Invariants
//!
//! * The node is deterministic: the same calls in the same order give the same state on every
//!   platform. Randomness is injected.
//! * A node is plain data and cheap to clone, because the log and its entries are shared.
//! * No incoming message causes a panic. If a leader's message contradicts the persisted state,
//!   where etcd would exit, the node halts: see [`RawNode::halted`].
//! * [`invariants`] checks the safety properties of the Raft paper and the TLA+ specification.
//! * The crate depends only on `sim`. Entries carry any [`EntryData`].
//!
//! # Differences from etcd-io/raft
//!
//! * Read requests are identified by a number in the message context. etcd sends bytes in an entry.
//! * A leader that is the only voter serves reads only after committing an entry in its term, and a
//!   leader that is not a voter never serves them on its own. etcd may return stale reads in both
//!   cases.
//! * Configuration changes superseded by a snapshot while waiting to be applied are ignored.
//! * The leader sends the newer of the offered and the stored snapshot, and the stored commit index
//!   never falls behind the stored snapshot.
//! * Invalid configuration changes return errors and contradictions halt the node, instead of
//!   panicking.

mod bytes;
mod candidate;
mod confchange;
mod config;
pub mod conform;
mod describe;
mod election;
mod entry;
mod follower;
mod inflights;
pub mod invariants;
mod leader;
mod log;
pub mod log_line;
mod machine;
mod manual;
mod message;
mod node;
mod progress;
mod quorum;
mod read_only;
mod ready;
mod reconfigure;
mod released;
mod replication;
mod status;
mod storage;
mod tracker;
mod unstable;

pub use bytes::Bytes;
pub use confchange::{
    ChangeError, ConfChange, ConfChangeSingle, ConfChangeTransition, ConfChangeType, ConfChangeV2,
    ConfState,
};
pub use config::{Config, ConfigError, UNLIMITED};
pub use entry::{Entries, Entry, EntryData, EntryId, Payload};
pub use log::SnapshotSource;
pub use log_line::{Level, Line};
pub use machine::{Role, StepError};
pub use message::{APPEND_THREAD, APPLY_THREAD, Context, Message, MessageType, NONE, is_storage};
pub use node::RawNode;
pub use progress::{ProgressState, ProgressView};
pub use quorum::{JointConfig, MajorityConfig, VoteResult};
pub use read_only::{PendingRead, ReadOnlyOption, ReadState};
pub use ready::{Ready, SoftState};
pub use storage::{HardState, Snapshot, Storage, StorageError};
pub use tracker::{Config as Members, Limits};

#[cfg(test)]
mod tests;
