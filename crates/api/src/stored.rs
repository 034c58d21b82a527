//! Values stored in etcd.
//!
//! Models staging/src/k8s.io/apiserver/pkg/storage/etcd3: a value is an encoded object written by
//! an apiserver, or any other data. Invariant: objects are stored unserialized, so the log, store,
//! watches and caches share one allocation.

use std::sync::Arc;

use orrery_sim::{Fingerprint, StoredValue};

use super::{Change, Object, Str};

/// A value in the store.
#[derive(Clone, PartialEq, Debug)]
pub enum Stored {
    Object(Object),
    /// Any other value: apiserver bookkeeping, or data that users write directly.
    Text(Str),
}

impl StoredValue for Stored {
    /// The change that the caches of all apiservers share, built by the first that needs it.
    type Derived = Option<Arc<Change>>;

    fn encoded_len(&self) -> usize {
        match self {
            Self::Object(object) => object.encoded_len(),
            Self::Text(text) => text.len(),
        }
    }

    fn hash(&self) -> u64 {
        match self {
            Self::Object(object) => object.hash(),
            Self::Text(text) => Fingerprint::of_str(text),
        }
    }

    fn text(&self) -> String {
        match self {
            Self::Object(object) => object.to_value().to_json(),
            Self::Text(text) => text.to_string(),
        }
    }

    fn from_text(text: &str) -> Self {
        Self::Text(text.into())
    }
}
