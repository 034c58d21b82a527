//! Database snapshots, as written by `etcdctl snapshot save` and restored by `etcdutl`.
//!
//! Models etcd's etcdutl/snapshot. Invariant: a truncated or corrupted snapshot fails its hash
//! check and is never restored.

use std::fmt;
use std::sync::Arc;

use super::command::State;
use super::membership::Membership;
use super::mvcc::{KeyRange, StoredValue};
use orrery_sim::Fingerprint;

/// A database snapshot. Clones in constant time.
#[derive(Clone, Debug)]
pub struct Backup<V: StoredValue> {
    state: State<V>,
    hash: u32,
    bytes: u64,
}

/// A summary of a snapshot's contents.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BackupStatus {
    pub hash: u32,
    /// The store revision.
    pub revision: u64,
    /// The number of keys, counting every revision.
    pub keys: u64,
    /// The size in bytes.
    pub bytes: u64,
}

/// An error restoring a snapshot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum BackupError {
    /// The contents do not match the stored hash.
    HashMismatch {
        /// The hash stored when the snapshot was taken.
        expected: u32,
        /// The hash of the current contents.
        found: u32,
    },
}

impl<V: StoredValue> Backup<V> {
    /// Snapshots `state`; `bytes` is the member's database size.
    pub(super) fn new(state: State<V>, bytes: u64) -> Self {
        Self { hash: hash_of(&state), state, bytes }
    }

    /// Returns a copy with simulated disk corruption.
    #[must_use]
    pub fn corrupted(&self) -> Self {
        let mut state = self.state.clone();
        if !state.store.corrupt() {
            // The store has no key to corrupt, so the hash is corrupted instead.
            return Self { hash: !self.hash, ..self.clone() };
        }
        Self { state, ..self.clone() }
    }

    /// Returns a copy whose revision is higher by `count`, and which has no history. Models
    /// `--bump-revision` with `--mark-compacted`.
    #[doc(hidden)]
    #[must_use]
    pub fn bumped(&self, count: u64) -> Self {
        let mut state = self.state.clone();
        state.store.bump_revision(count);
        Self::new(state, self.bytes)
    }

    /// Returns the size of the database.
    #[doc(hidden)]
    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    pub fn status(&self) -> BackupStatus {
        let store = &self.state.store;
        let live = store.range(&KeyRange::prefix(""), store.compacted().max(1), 1);
        let kept = live.map_or(0, |found| found.count as u64);
        BackupStatus {
            hash: self.hash,
            revision: store.revision(),
            keys: kept + store.events().count() as u64,
            bytes: self.bytes,
        }
    }

    /// Returns the initial state of a restored member: the keys and leases, without the old
    /// cluster's membership and alarms.
    pub fn restore(&self) -> Result<State<V>, BackupError> {
        let found = hash_of(&self.state);
        if found != self.hash {
            return Err(BackupError::HashMismatch { expected: self.hash, found });
        }
        let membership = Arc::new(Membership::default());
        let alarms = Arc::default();
        Ok(State { membership, alarms, applied: 0, ..self.state.clone() })
    }
}

fn hash_of<V: StoredValue>(state: &State<V>) -> u32 {
    let mut hash = Fingerprint::new();
    hash.u64(u64::from(state.store.hash_kv(0).map_or(0, |hash| hash.hash)));
    // This hashes the current keys; their history was hashed above.
    hash.u64(state.store.hash());
    for id in state.lessor.ids() {
        hash.u64(id as u64);
    }
    hash.finish() as u32
}

/// Expands a hash to 32 bytes, formatted like a Go byte slice.
fn digest(hash: u32) -> String {
    let byte = |n: u32| {
        let mut one = Fingerprint::new();
        one.u64(u64::from(hash) << 8 | u64::from(n));
        (one.finish() as u8).to_string()
    };
    (0..32).map(byte).collect::<Vec<_>>().join(" ")
}

impl fmt::Display for BackupError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::HashMismatch { expected, found } => {
                let expected = digest(*expected);
                let found = digest(*found);
                write!(f, "expected sha256 [{expected}], got [{found}]")
            }
        }
    }
}

impl std::error::Error for BackupError {}
