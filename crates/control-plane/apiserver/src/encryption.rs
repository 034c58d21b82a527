//! Encryption at rest: the stored values that an apiserver has no key for.
//!
//! Models apiserver/pkg/storage/value. Departure: only the values that are there when the apiserver
//! starts are checked.

use std::sync::Arc;

use super::Options;
use super::cache::WatchCache;
use super::storage::{self, Stored};
use orrery_api::rpc::Call;
use orrery_api::{Object, Status, Str, quote};
use orrery_etcd::mvcc::KeyValue;

/// Returns the objects that cannot be read with these options, each with the reason.
pub(crate) fn undecryptable(
    kvs: &[Arc<KeyValue<Stored>>],
    options: &Options,
) -> Arc<[(Object, &'static str)]> {
    let check = |kv: &Arc<KeyValue<Stored>>| {
        let prefix = storage::encryption_of(kv).map_or("", Str::as_str);
        let known: Vec<&Str> = options.keys_of(kv.value.object()?.resource()).collect();
        let shares = |parts: usize| {
            known.iter().any(|it| it.split(':').take(parts).eq(prefix.split(':').take(parts)))
        };
        let reason = match () {
            () if known.iter().any(|it| *it == prefix) || known.is_empty() && prefix.is_empty() => {
                return None;
            }
            () if shares(5) && prefix.contains(":aescbc:") => "invalid padding on input",
            () if shares(5) => "cipher: message authentication failed",
            () if shares(4) => "no matching key was found for the provided AES transformer",
            () if known.is_empty() => "identity transformer tried to read encrypted data",
            () => "no matching prefix found",
        };
        Some((storage::object_at(kv)?, reason))
    };
    kvs.iter().filter_map(check).collect()
}

impl WatchCache {
    /// Returns the error of a call that has to read an object which cannot be decrypted.
    pub(crate) fn decryption_error(&self, call: &Call) -> Option<Status> {
        let is_read = |object: &Object| {
            let current = self.get(object.resource(), &object.key());
            object.resource() == call.resource()
                && !matches!(call, Call::Create { .. })
                && ["", object.namespace()].contains(&call.namespace())
                && ["", object.name()].contains(&call.name())
                && current.is_some_and(|it| it.revision == object.revision)
        };
        let (object, reason) = self.undecryptable.iter().find(|(object, _)| is_read(object))?;
        let key = quote(&storage::key_of(object.resource(), &object.key()));
        Some(Status::internal_error(&match call.name() {
            "" => format!("unable to transform key {key}: {reason}"),
            _ => (*reason).to_owned(),
        }))
    }
}
