//! etcd leases: attached keys are deleted unless the lease is kept alive.
//!
//! Models etcd's server/lease/lessor.go. Key attachments are replicated; only the leader tracks
//! expiry, and it expires a lease by proposing a revoke.

use super::mvcc::{Event, Key, StoredValue};
use orrery_sim::{Duration, Map, Set, Time};

/// The minimum TTL: 1.5 election timeouts, rounded up, as in etcd.
const TTL_SECS_MIN: u64 = 2;
/// The maximum TTL. Models MaxLeaseTTL.
pub(crate) const TTL_SECS_MAX: u64 = 9_000_000_000;

/// All leases and their attached keys.
#[derive(Clone, Debug, Default)]
pub struct Lessor {
    leases: Map<i64, Lease>,
}

#[derive(Clone, Debug)]
struct Lease {
    ttl_secs: u64,
    keys: Set<Key>,
}

impl Lessor {
    /// Grants a lease and returns its effective TTL in seconds.
    pub fn grant(&mut self, id: i64, ttl_secs: u64) -> u64 {
        let ttl_secs = ttl_secs.max(TTL_SECS_MIN);
        self.leases.insert(id, Lease { ttl_secs, keys: Set::new() });
        ttl_secs
    }

    /// Revokes a lease and returns its attached keys, or `None` if it does not exist.
    pub fn revoke(&mut self, id: i64) -> Option<Vec<Key>> {
        self.leases.remove(&id).map(|lease| lease.keys.keys().cloned().collect())
    }

    pub fn exists(&self, id: i64) -> bool {
        self.leases.contains_key(&id)
    }

    /// Updates key attachments to reflect `event`.
    pub fn observe<V: StoredValue>(&mut self, event: &Event<V>) {
        let lease = |kv: Option<i64>| kv.filter(|&lease| lease != 0);
        let before = lease(event.before.as_ref().map(|kv| kv.lease));
        let now = lease(event.now.as_ref().map(|kv| kv.lease));
        if before == now {
            return;
        }
        if let Some(lease) = before.and_then(|id| self.leases.get_mut(&id)) {
            lease.keys.remove(event.key());
        }
        if let Some(lease) = now.and_then(|id| self.leases.get_mut(&id)) {
            lease.keys.add(event.key().clone());
        }
    }

    pub fn len(&self) -> usize {
        self.leases.len()
    }

    pub fn is_empty(&self) -> bool {
        self.leases.is_empty()
    }

    /// Returns the lease IDs in ascending order.
    pub fn ids(&self) -> impl Iterator<Item = i64> {
        self.leases.keys().copied()
    }

    /// Returns each lease's expiry as `now` plus its full TTL plus `extension`. A new leader uses
    /// this because it cannot know the remaining TTLs. Models Lessor.Promote.
    pub fn expiries(&self, now: Time, extension: Duration) -> impl Iterator<Item = (i64, Time)> {
        let expiry = move |lease: &Lease| now + Duration::from_secs(lease.ttl_secs) + extension;
        self.leases.iter().map(move |(id, lease)| (*id, expiry(lease)))
    }

    /// Returns the granted TTL of lease `id`.
    pub fn ttl_secs(&self, id: i64) -> Option<u64> {
        self.leases.get(&id).map(|lease| lease.ttl_secs)
    }

    /// Returns the keys attached to lease `id`.
    pub fn keys(&self, id: i64) -> impl Iterator<Item = &Key> {
        self.leases.get(&id).into_iter().flat_map(|lease| lease.keys.keys())
    }
}
