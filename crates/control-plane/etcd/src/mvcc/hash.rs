//! HashKV: the hash that members use to compare their stores.
//!
//! Models etcd's server/storage/mvcc/hash.go. Invariant: members with the same revisions and
//! compact revision have the same hash, however they obtained the data.

use super::{KeyRange, RangeError, Store, StoredValue};
use orrery_sim::Fingerprint;

/// A hash of a store and its history.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct KeyHash {
    pub hash: u32,
    /// The last revision hashed.
    pub revision: u64,
    /// The compact revision at which the hashed history starts.
    pub compacted: u64,
}

impl<V: StoredValue> Store<V> {
    /// Hashes the keys as of `revision` (0: the latest) and their history since the last
    /// compaction.
    pub fn hash_kv(&self, revision: u64) -> Result<KeyHash, RangeError> {
        let revision = if revision == 0 { self.revision() } else { revision };
        if revision > self.revision() {
            return Err(RangeError::Future);
        }
        let compacted = self.compacted();
        if revision < compacted {
            return Err(RangeError::Compacted);
        }
        let mut hash = Fingerprint::new();
        for kv in &self.range(&KeyRange::prefix(""), revision, 0)?.kvs {
            hash.u64(kv.fingerprint());
        }
        for event in self.events().take_while(|event| event.revision <= revision) {
            hash.u64(event.revision);
            hash.str(event.key());
            hash.u64(event.now.as_ref().map_or(0, |kv| kv.fingerprint()));
        }
        let hash = hash.finish();
        Ok(KeyHash { hash: (hash >> 32) as u32 ^ hash as u32, revision, compacted })
    }
}
