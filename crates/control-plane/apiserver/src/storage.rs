//! The etcd storage layout: keys, values and guarded transactions.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/etcd3/store.go. An object is stored without its
//! resourceVersion; a read sets it to the key's mod revision.
//!
//! Departure: a value under `/registry` that is no object is ignored, where a real API server
//! reports a decoding error.

use std::sync::Arc;

pub use orrery_api::Stored;
use orrery_api::{Change, Key, Object, Resource, Str};
use orrery_etcd::mvcc::Event;
use orrery_etcd::mvcc::{self, Compare, CompareOp, CompareTarget, KeyRange, KeyValue, Op, Txn};

/// The etcd key prefix of all Kubernetes objects.
pub const PREFIX: &str = "/registry/";

/// The expected number of apiservers watching etcd. A wrong guess costs memory or time, never
/// correctness.
const APISERVERS: u32 = 3;

/// Returns the etcd key of an object, such as `/registry/pods/default/web`.
pub fn key_of(resource: Resource, key: &Key) -> mvcc::Key {
    let parts = [PREFIX, resource.info().storage, "/", key.as_str()];
    let mut text = String::with_capacity(parts.iter().map(|part| part.len()).sum());
    text.extend(parts);
    text.into()
}

/// Returns the key range of a resource, optionally limited to a namespace.
pub fn range_of(resource: Resource, namespace: &str) -> KeyRange {
    let slash = if namespace.is_empty() { "" } else { "/" };
    KeyRange::prefix(&[PREFIX, resource.info().storage, "/", namespace, slash].concat())
}

/// Returns the object in a key-value pair, or `None` if the value is not an object.
pub(crate) fn object_at(kv: &KeyValue<Stored>) -> Option<Object> {
    Some(kv.value.object()?.at_revision(kv.mod_revision))
}

/// Converts an etcd event to an object change, or returns `None` if it is not about an object.
pub(crate) fn change_of(event: &Event<Stored>) -> Option<Arc<Change>> {
    event.derived.follow(0, APISERVERS, || {
        let before = event.before.as_deref().and_then(object_at);
        let after = event.now.as_deref().and_then(object_at);
        let is_object = before.is_some() || after.is_some();
        is_object.then(|| Change::new(event.revision, before, after))
    })
}

/// Builds a transaction that runs `ops` if `key` has mod revision `revision` (0: does not exist)
/// and all `guards` hold, and otherwise reads `key`.
pub(crate) fn guarded_txn(
    key: mvcc::Key,
    revision: u64,
    guards: Vec<(mvcc::Key, u64)>,
    ops: Vec<Op<Stored>>,
) -> Txn<Stored> {
    let range = KeyRange::one(key.clone());
    let written_at = |key, revision| {
        let target = CompareTarget::ModRevision(revision);
        Compare { key, op: CompareOp::Equal, target }
    };
    let guards = guards.into_iter().map(|(key, revision)| written_at(key, revision));
    Txn {
        compare: std::iter::once(written_at(key, revision)).chain(guards).collect(),
        success: ops,
        failure: vec![Op::Range { range, revision: 0, limit: 0 }],
    }
}

/// Builds a put of `object` at `key`, attached to `lease` (0 for none).
pub(crate) fn put(key: mvcc::Key, object: &Object, lease: i64) -> Op<Stored> {
    Op::Put { key, value: Stored::Object(object.at_revision(0)), lease }
}

/// Builds a put that encrypts `object` with the provider and key that `prefix` names, if any.
pub(crate) fn put_encrypted(
    key: mvcc::Key,
    object: &Object,
    lease: i64,
    prefix: Option<&Str>,
) -> Op<Stored> {
    let Some(prefix) = prefix else { return put(key, object, lease) };
    let value = Stored::Encrypted(Arc::new((object.at_revision(0), prefix.clone())));
    Op::Put { key, value, lease }
}

/// Returns the prefix of the value in a key-value pair, if it is encrypted.
pub(crate) fn encryption_of(kv: &KeyValue<Stored>) -> Option<&Str> {
    if let Stored::Encrypted(encrypted) = &kv.value { Some(&encrypted.1) } else { None }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_match_the_upstream_layout() {
        let key = |resource, namespace, name| key_of(resource, &Key::new(namespace, name));
        assert_eq!(key(Resource::PODS, "default", "web"), "/registry/pods/default/web");
        assert_eq!(key(Resource::NODES, "", "a"), "/registry/minions/a");
        assert_eq!(key(Resource::SERVICES, "d", "s"), "/registry/services/specs/d/s");
        assert!(range_of(Resource::PODS, "d").contains("/registry/pods/d/x"));
        assert!(!range_of(Resource::PODS, "d").contains("/registry/pods/d2/x"));
        assert!(range_of(Resource::PODS, "").contains("/registry/pods/d2/x"));
    }
}
