//! etcd: the Raft-replicated key-value store behind the apiservers.
//!
//! [`raft`] is the pure consensus core and [`mvcc`] the multi-version store. A [`Member`] drives
//! both: it asynchronously persists, sends and applies the core's output, and serves client
//! requests. Models etcd v3.6's server/etcdserver.
//!
//! The store's `history` keeps old revisions in a compact encoding, and decodes a block of them
//! when a read or a watch needs it. A write computes only its object's size and no hash, so
//! `Store::hash` reads every object. Two common cases bypass the general code: a Raft node that has
//! only messages to send (`take_only_messages`), and a transaction that compares and writes the
//! same key (`mvcc::txn`).
//!
//! Invariant: anything a member has acknowledged is persisted on a quorum of disks.

mod alarm;
mod command;
#[doc(hidden)]
pub mod initial_cluster;
mod lease;
mod member;
mod membership;
pub mod mvcc;
mod record;
mod released;
pub mod rpc;
mod snapshot;
mod tuning;
mod watch;

pub use alarm::{Alarm, AlarmKind};
pub use command::{Command, Proposal, State};
pub use lease::Lessor;
pub use member::{
    Costs, Disk, Exit, Fault, Identity, Input, Member, Message, Peer, Settings, Timer,
};
#[doc(hidden)]
pub use member::{ProposalId, WriteReport};
pub use membership::{MemberChange, MemberInfo, Membership};
pub use orrery_raft as raft;
pub use record::{KeyChange, Record, RecordWatermark};
pub use snapshot::{Backup, BackupError, BackupStatus};
pub use tuning::{Tuning, TuningError};
