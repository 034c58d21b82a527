//! The user's keys in etcd, and what travels to and from them.

use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::pod::{OwnerSlot, PodDisplayState};
use crate::subject::Location;

/// The data of the etcd member that is furthest ahead.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Database {
    pub revision: u64,
    pub keys: u32,
    pub bytes: u64,
    /// The part of `bytes` that a defragmentation would keep.
    pub bytes_in_use: u64,
    pub quota: u64,
    pub alarms: Vec<SmolStr>,
    /// What all rows' keys begin with; may be empty.
    pub prefix: SmolStr,
    /// The user's keys that were written last, in the order of their creation.
    pub rows: Vec<KeyRow>,
    /// The latest writes of those, and their watch events, oldest first.
    pub transfers: Vec<Transfer>,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct KeyRow {
    /// The key without the common prefix.
    pub key: SmolStr,
    /// The color of its workload.
    pub slot: Option<OwnerSlot>,
    /// Its value and revision before the first of the transfers, if it existed.
    pub first: Option<(KeyValue, u64)>,
}

/// The gist of a stored object.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum KeyValue {
    Replicas {
        wanted: u32,
        ready: u32,
    },
    /// A pod's node, which may be empty.
    Pod(SmolStr, PodDisplayState),
    Text(SmolStr),
    /// Any other object, by the number of times that it was written.
    Version(u64),
    Deleted,
    /// etcd has compacted the revision.
    Compacted,
}

/// A message between a program and a row.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct Transfer {
    pub record: u64,
    pub revision: u64,
    pub row: usize,
    /// The writer or the watcher. A write may have an unknown one.
    pub program: Option<Location>,
    /// Whether the write reached etcd without an API server.
    pub is_direct: bool,
    pub kind: TransferKind,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum TransferKind {
    Write(KeyValue),
    WatchEvent,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum KeyChange {
    Created,
    Updated,
    Deleted,
}
