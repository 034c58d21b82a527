//! etcd: the MVCC store, leases, watches and membership, replicated by [`raft`].

pub use orrery_etcd::*;

// Aliases for the names of earlier releases.

#[deprecated(note = "renamed to `RecordWatermark`")]
pub type Told = RecordWatermark;
